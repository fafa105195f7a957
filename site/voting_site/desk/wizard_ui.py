# SPDX-License-Identifier: GPL-3.0-or-later
"""How the guided sessions ask on a page."""

# ruff: noqa: D102, ARG002 - `WizardUI` documents the methods
from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path

from django.utils.translation import gettext_lazy as _

from evote.errors import REFUSALS, EvoteError
from evote.keys.activation_codes import random_code
from evote.languages import Language
from evote.manifest import Mode
from evote.office.count.remarks import Remarks, publishable_remarks, tidy_remarks
from evote.phrases import Phrase, printable
from evote.storage.files import exists, is_file, is_folder, make_folder, remove_tree, write_durably
from evote.verify.log_audit import Progress
from evote.verify.report import Report
from evote.wizard.runner import QuitSession
from evote.wizard.ui import GoBack, PathPurpose, ShareFinder, WizardUI
from voting_site.desk.elections import desk_file
from voting_site.desk.form_errors import said
from voting_site.desk.usb_drives import sticks
from voting_site.desk.wizard_thread import Answer, Conversation

_DIFFERENT = Phrase("The entries do not match; type both again.")
_YES_OR_NO = (_("Yes"), _("No"))
_TO_BE_READ = ("digest", "list", "right", "wrong")


def passing_folder() -> Path:
    """Return where a share file lies, still sealed by its code, on its way to or from the browser."""
    return desk_file("passing")


class Pages(WizardUI):
    """One question to a page. What must be read aloud stays until somebody goes on."""

    is_terminal = False

    def __init__(self, conversation: Conversation) -> None:
        self._talk = conversation
        self._passing = passing_folder() / conversation.dossier.name
        self._failed = False

    @property
    def language(self) -> Language:
        return self._talk.language

    def tidy(self) -> None:
        """Remove the share file that has passed through, if any."""
        if exists(self._passing):
            remove_tree(self._passing)

    def begin_step(self, title: Phrase, description: Phrase, mode: Mode, steps: Sequence[Phrase]) -> None:
        talk = self._talk
        talk.who = ""
        if any(one.shape in _TO_BE_READ for one in talk.lines):
            talk.ask("continue")
        talk.title, talk.does, talk.steps, talk.earlier = title, description, list(steps), []

    def set_current_person(self, who: Phrase) -> None:
        self._talk.who = who

    def show_text(self, text: Phrase) -> None:
        self._talk.say("text", text)

    def show_list(self, items: Sequence[Phrase | str]) -> None:
        if items:
            self._talk.say("list", items)

    def show_digest(self, digest: bytes) -> None:
        self._talk.say("digest", digest.hex(" ", -2).split())

    def show_command(self, command: Phrase) -> None:
        self._talk.say("command", command)

    def show_failure(self, sentence: Phrase) -> None:
        self._failed = True
        self._talk.say("failure", sentence)

    def show_check(self, item: object, found: object, *, right: bool) -> None:
        self._talk.say("right" if right else "wrong", (item, found))

    def show_report(self, report: Report) -> None:
        for step in report.steps:
            self.show_check(Phrase(step.title), "", right=not step.failures)
            self.show_list([one.phrase for one in step.shortened])
        for remark in report.remarks:
            self.show_text(Phrase("Note: {note}", note=remark))
        self.show_text(Phrase("VERIFIED") if report.verified else Phrase("NOT VERIFIED"))

    @contextmanager
    def waiting(self, title: Phrase) -> Iterator[None]:
        with self._talk.working(title):
            yield

    def progress(self, title: Phrase) -> AbstractContextManager[Progress]:
        return self._talk.working(title)

    def pause(self, seconds: float) -> None:
        self._talk.rest(seconds)

    def confirm(self, question: Phrase) -> bool:
        return self._pick("confirm", question, _YES_OR_NO) == 0

    def choose(self, question: Phrase, entries: Sequence[Phrase]) -> int:
        self._talk.who = ""
        self.tidy()
        return self._pick("choose", question, entries)

    def _pick(self, kind: str, question: object, entries: Sequence[object]) -> int:
        numbers = list(map(str, range(len(entries))))
        while (chosen := self._talk.ask(kind, question, ways=entries).get("way")) not in numbers:
            pass
        return numbers.index(chosen)

    def ask(self, question: Phrase) -> str:
        return str(self._talk.ask("text", question).get("text", ""))

    def ask_hidden(self, question: Phrase) -> str:
        answer = self._talk.ask("secret", question, may_go_back=bool(self._talk.who))
        self._failed = False  # a mistyped code is no fault of the file
        return "" if "back" in answer else _secret(answer, "secret")

    def ask_new_secret(self, question: Phrase) -> str:
        while True:
            answer = self._talk.ask("secret", question, twice=True)
            if _secret(answer, "secret") == _secret(answer, "again"):
                return _secret(answer, "secret")
            self.show_failure(_DIFFERENT)

    def ask_new_code(self, name: str, verify: Callable[[str], None]) -> str:
        question = Phrase("New activation code for {name} (hidden):", name=name)
        alone = _("Is %(name)s the only one who can see this screen?") % {"name": name}
        while True:
            answer = self._talk.ask("secret", question, twice=True, new_code=True)
            code, again = _secret(answer, "secret"), _secret(answer, "again")
            if "random" in answer:
                if self._pick("confirm", alone, _YES_OR_NO):
                    continue
                again = self._copied(code := random_code())
            try:
                verify(code)
            except REFUSALS as error:
                self.show_failure(error.phrase)
                continue
            if again == code:
                return code
            self.show_failure(_DIFFERENT)

    def _copied(self, code: str) -> str:
        """Show a random code until its holder types it back from their paper, or gives up."""
        while True:
            self._talk.ask("random", code=code)
            answer = self._talk.ask("secret", _("Type the activation code that you have just written down"))
            if (typed := _secret(answer, "secret")) in (code, ""):
                return typed
            self._talk.say("failure", _("That was not it. Compare with your paper, spaces included."))

    def ask_remarks(self, remarks: Remarks) -> str:
        def keep(typed: str) -> None:
            remarks.save_draft(tidy_remarks("\n".join(filter(str.strip, typed.splitlines())))[0])

        while True:
            keep(self._talk.ask("observations", read=remarks.load_draft, keep=keep).get("text", ""))
            try:
                return publishable_remarks(remarks.load_draft())
            except REFUSALS as error:
                self.show_failure(error.phrase)

    def ask_path(self, question: Phrase, purpose: PathPurpose) -> Path:
        if purpose == "roll":  # its page also makes the accounts
            self._talk.onward = self._talk.dossier, "electors"
            raise QuitSession
        while True:
            answer = self._talk.ask("place", question, wanted=purpose)
            if "download" in answer and purpose == "share":
                self.tidy()
                make_folder(self._passing, mode=0o700)
                return self._passing
            if path := self._place(answer):
                return path

    def ask_share_file(self, question: Phrase, known: Path | None, find: ShareFinder) -> Path:
        found = None if self._failed else _on_a_stick(find) or (known if known and is_file(known) else None)
        self._failed = False
        while found is None:
            answer = self._talk.ask("share", question)
            if answer.get("file"):
                make_folder(self._passing, mode=0o700)
                write_durably(found := self._passing / "given.share", answer["file"], mode=0o600)
            else:
                found = self._place(answer) or ("again" in answer and _on_a_stick(find)) or None
        return found

    def _place(self, answer: Answer) -> Path | None:
        if "back" in answer:
            raise GoBack
        if "stick" in answer:
            return next((one.folder for one in sticks() if printable(one.folder) == answer["stick"]), None)
        typed = str(answer.get("path", "")).strip().strip("\"'") if "typed" in answer else ""
        return Path.home() / typed.removeprefix("~/") if typed and "\0" not in typed else None

    def wait_for_usb_drive(self, who: Phrase) -> None:
        self.set_current_person(who)

    def deliver_share(self, who: Phrase, share: Path) -> None:
        if self.is_temporary_copy(share):
            self._talk.ask("download", file=share)
            self.tidy()
        else:
            words = _("The share of %(who)s is written to “%(where)s”, which can now be ejected.")
            self._talk.say("text", words % {"who": said(who), "where": printable(share.parent.name)})

    def is_temporary_copy(self, share: Path) -> bool:
        return share.is_relative_to(self._passing)


def _secret(answer: Answer, name: str) -> str:
    return str(answer.get(name, ""))


def _on_a_stick(find: ShareFinder) -> Path | None:
    for stick in sticks():
        with suppress(EvoteError):  # somebody else's stick may be unreadable
            if is_folder(stick.folder) and (found := find(stick.folder)):
                return found
    return None
