# SPDX-License-Identifier: GPL-3.0-or-later
"""The web implementation of the guided sessions' user interface."""

# ruff: noqa: D102, ARG002 - `WizardUI` documents the methods
from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path

from django.utils.translation import gettext_lazy as _

from evote._core.manifest.model import Mode
from evote._core.record.remarks import publishable_remarks, tidy_remarks
from evote.errors import REFUSALS, EvoteError
from evote.frontend.files import make_folder, remove_tree, write_durably
from evote.keys import random_code
from evote.languages import Language
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.ui import GoBack, PathPurpose, RemarksDraft, ShareFinder, WizardUI
from evote.phrases import Phrase, printable
from evote.storage.files import is_file, is_folder
from evote.verify import Report
from evote.verify.log_audit import Progress
from voting_site.desk.election_folders import desk_file
from voting_site.desk.laptop.usb_drives import mounted_drives
from voting_site.desk.laptop.wizard_thread import Answer, WizardThread
from voting_site.form_validation import translated

_MISMATCH = Phrase("The entries do not match; type both again.")
_YES_OR_NO = (_("Yes"), _("No"))
_PAGE_BY_PURPOSE = {"roll": "electors", "paper": "paper"}  # the desk has its own forms for these
_SHAPES_TO_ACKNOWLEDGE = ("digest", "list", "right", "wrong")


class WebWizardUI(WizardUI):
    """Shows a guided session, such as the key ceremony or the count, as web pages with one prompt per page.

    Output that must be read aloud stays until it is acknowledged.
    """

    is_terminal = False

    def __init__(self, wizard: WizardThread) -> None:
        self._wizard = wizard
        self._transit = desk_file("passing") / wizard.desk_election.name  # for share files on their way
        self._failed = False

    @property
    def language(self) -> Language:
        return self._wizard.language

    def remove_transit_files(self) -> None:
        """Delete the temporary copy of a trustee's uploaded or downloaded key share file, if any."""
        remove_tree(self._transit)

    def begin_step(self, title: Phrase, description: Phrase, mode: Mode, steps: Sequence[Phrase]) -> None:
        wizard = self._wizard
        wizard.who, self._failed = "", False
        if any(failure.shape in _SHAPES_TO_ACKNOWLEDGE for failure in wizard.lines):
            wizard.ask("continue")
        wizard.title, wizard.does, wizard.steps, wizard.earlier = title, description, list(steps), []

    def set_current_person(self, who: Phrase) -> None:
        self._wizard.who = who
        self.remove_transit_files()  # one turn may follow another without a menu

    def show_text(self, text: Phrase) -> None:
        self._wizard.say("text", text)

    def show_list(self, items: Sequence[Phrase | str]) -> None:
        if items:
            self._wizard.say("list", items)

    def show_digest(self, digest: bytes) -> None:
        self._wizard.say("digest", digest.hex(" ", -2).split())

    def show_command(self, command: Phrase) -> None:
        self._wizard.say("command", command)

    def show_failure(self, sentence: Phrase) -> None:
        self._failed = True
        self._wizard.say("failure", sentence)

    def show_check(self, item: object, found: object, *, right: bool) -> None:
        self._wizard.say("right" if right else "wrong", (item, found))

    def show_report(self, report: Report) -> None:
        for step in report.steps:
            if step.is_checked or step.failures:
                self.show_check(Phrase(step.title), "", right=not step.failures)
            else:
                self.show_text(
                    Phrase("{place}: {detail}", place=Phrase(step.title), detail=Phrase("not checked"))
                )
            self.show_list([report.phrase for report in step.shortened])
        for remark in report.remarks:
            self.show_text(Phrase("Note: {note}", note=remark))
        for sentence in report.verdict:
            self.show_text(sentence)

    @contextmanager
    def waiting(self, title: Phrase) -> Iterator[None]:
        with self._wizard.working(title):
            yield

    def progress(self, title: Phrase) -> AbstractContextManager[Progress]:
        return self._wizard.working(title)

    def pause(self, seconds: float) -> None:
        self._wizard.rest(seconds)

    def confirm(self, question: Phrase) -> bool:
        return self._pick("confirm", question, _YES_OR_NO) == 0

    def choose(self, question: Phrase, entries: Sequence[Phrase]) -> int:
        self._wizard.who = ""
        self.remove_transit_files()
        return self._pick("choose", question, entries)

    def _pick(self, kind: str, question: object, entries: Sequence[object]) -> int:
        numbers = list(map(str, range(len(entries))))
        while (chosen := self._wizard.ask(kind, question, ways=entries).get("way")) not in numbers:
            pass
        return numbers.index(chosen)

    def ask(self, question: Phrase) -> str:
        return str(self._wizard.ask("text", question).get("text", ""))

    def ask_hidden(self, question: Phrase) -> str:
        answer = self._wizard.ask("secret", question, may_go_back=bool(self._wizard.who))
        self._failed = False  # a mistyped code is no fault of the file
        return "" if "back" in answer else _secret(answer, "secret")

    def ask_new_secret(self, question: Phrase) -> str:
        while True:
            answer = self._wizard.ask("secret", question, twice=True)
            if _secret(answer, "secret") == _secret(answer, "again"):
                return _secret(answer, "secret")
            self.show_failure(_MISMATCH)

    def ask_new_code(self, name: str, verify: Callable[[str], None]) -> str:
        question = Phrase("New activation code for {name} (hidden):", name=name)
        while True:
            answer = self._wizard.ask("secret", question, twice=True, new_code=True)
            code = self._as_new_code(_secret(answer, "secret"))
            again = _secret(answer, "again")
            if "random" in answer:
                if not self._is_alone(name):
                    continue
                again = self._confirm_written_down(code := random_code())
            try:
                verify(code)
            except REFUSALS as error:
                self.show_failure(error.phrase)
                continue
            if self._is_same_code(code, again):
                return code
            self.show_failure(_MISMATCH)

    def _confirm_written_down(self, code: str) -> str:
        """Show a trustee the random activation code (passphrase) for their key share until they type it back correctly.

        Return the code, or "" if they give up.
        """
        while True:
            self._wizard.ask("random", code=code)
            answer = self._wizard.ask("secret", _("Type the activation code that you have just written down"))
            typed = _secret(answer, "secret")
            if not typed or self._is_same_code(code, typed):
                return typed
            self._wizard.say("failure", _("That was not it. Compare with your paper."))

    def show_new_code(self, name: str, code: str) -> None:
        while not self._is_alone(name):
            pass
        self._wizard.ask("random", code=code)

    def _is_alone(self, name: str) -> bool:
        question = _("Is %(name)s the only one who can see this screen?") % {"name": name}
        return self._pick("confirm", question, _YES_OR_NO) == 0

    def ask_remarks(self, remarks: RemarksDraft) -> str:
        def keep(typed: str) -> None:
            remarks.save_draft(tidy_remarks("\n".join(filter(str.strip, typed.splitlines())))[0])

        while True:
            keep(self._wizard.ask("observations", read=remarks.load_draft, keep=keep).get("text", ""))
            try:
                return publishable_remarks(remarks.load_draft())
            except REFUSALS as error:
                self.show_failure(error.phrase)

    def ask_path(self, question: Phrase, purpose: PathPurpose) -> Path:
        if purpose in _PAGE_BY_PURPOSE:
            self._wizard.onward = self._wizard.desk_election, _PAGE_BY_PURPOSE[purpose]
            raise QuitSession
        while True:
            answer = self._wizard.ask("folder", question, wanted=purpose)
            if "download" in answer and purpose == "share":
                self.remove_transit_files()
                make_folder(self._transit, mode=0o700)
                return self._transit
            if path := self._chosen_folder(answer):
                return path

    def ask_share_file(self, question: Phrase, known: Path | None, find: ShareFinder) -> Path:
        found = (
            None if self._failed else _find_on_drives(find) or (known if known and is_file(known) else None)
        )
        self._failed = False
        while found is None:
            answer = self._wizard.ask("share", question)
            if answer.get("file"):
                make_folder(self._transit, mode=0o700)
                write_durably(found := self._transit / "given.share", answer["file"], mode=0o600)
            else:
                found = self._chosen_folder(answer) or ("again" in answer and _find_on_drives(find)) or None
        return found

    def _chosen_folder(self, answer: Answer) -> Path | None:
        """Return the USB drive or typed folder that the user chose at a prompt, or None if they chose neither.

        Raise GoBack if they pressed the back button.
        """
        if "back" in answer:
            raise GoBack
        if "stick" in answer:
            return next((drive for drive in mounted_drives() if printable(drive) == answer["stick"]), None)
        typed = str(answer.get("path", "")).strip().strip("\"'") if "typed" in answer else ""
        return Path.home() / typed.removeprefix("~/") if typed and "\0" not in typed else None

    def wait_for_usb_drive(self, who: Phrase) -> None:
        self.set_current_person(who)

    def deliver_share(self, who: Phrase, share: Path) -> None:
        if self.is_temporary_copy(share):
            self._wizard.ask("download", file=share)
            self.remove_transit_files()
        else:
            words = _("The share of %(who)s is written to “%(where)s”, which can now be ejected.")
            self._wizard.say("text", words % {"who": translated(who), "where": printable(share.parent.name)})

    def is_temporary_copy(self, share: Path) -> bool:
        return share.is_relative_to(self._transit)


def _secret(answer: Answer, name: str) -> str:
    return str(answer.get(name, ""))


def _find_on_drives(find: ShareFinder) -> Path | None:
    for drive in mounted_drives():
        with suppress(EvoteError):  # somebody else's drive may be unreadable
            if is_folder(drive) and (found := find(drive)):
                return found
    return None
