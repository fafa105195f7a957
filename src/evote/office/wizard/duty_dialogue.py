# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking for what a trustee's task needs: receipts, fingerprints, the issuer's files, and the bureau's decisions.

What is needed, and whether an answer will do, is decided in `office/trustee/`.

Spec: CKP-2, CKP-3, RMT-11, RMT-24, ELG-5, ELG-11
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Literal

from evote._core.manifest.voting_options import describe_period
from evote._core.record.sealed_election_data import verify_not_cancelled
from evote.errors import CouldNotCheck, EvoteError, ParameterError, VerificationError
from evote.languages import describe_error
from evote.office.organiser_api import Office
from evote.office.trustee.credentials import ListSource
from evote.office.trustee.duties import (
    MATCHES_SHEETS,
    NOBODY_DECRYPTED,
    SECOND_OPENING,
    describe_missing,
    describe_uncompared,
    no_complaints_statement,
)
from evote.office.trustee.list_export import export_list
from evote.office.trustee.task import (
    Task,
    facts_of,
    folder_of,
    following,
    may_decide_on_codes,
    meet_need,
    post_statements,
    verify_fingerprints,
    verify_paper_counted,
    verify_settled,
)
from evote.office.wizard.checking_period import ask_list, save_list
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.prompts import (
    ask,
    ask_folder,
    choose,
    confirm,
    progress_bar,
    show_failure,
    show_lines,
    tell,
    tell_each,
    wording_for_ui,
)
from evote.office.wizard.runner import LATER, QuitSession, choose_or_quit
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase
from evote.storage.files import is_folder

NONE_RECEIVED: Final = ("none", "aucune", "aucun")
_FINGERPRINT_DIGITS: Final = 64
CHECK_RECEIPTS: Final = Phrase("Check receipts: yours, and any you were given")
SAVE_LIST: Final = Phrase("Save the list of tracking codes, to send it to electors")
_OPEN: Final = Phrase("The deadline has passed: open the list as electors received it")
_CHECK: Final = Phrase("Check with the issuer's folder")
_COMPARE_AGAIN: Final = Phrase("Paste the fingerprints again")
_DECIDE: Final = Phrase("The committee has decided to go on regardless: enter its decision")


def ask_list_file() -> Path:
    """Ask for the bureau's list, which a trustee's copy lacks because it is secret."""
    path = current_ui().ask_path(Phrase("The committee's list attendance.csv, or its folder:"), "exchange")
    return path / "attendance.csv" if is_folder(path) else path


@dataclass(slots=True)
class DutyDialogue:
    """Meets the needs of one session's tasks, and asks nothing twice for the same box.

    Attributes:
        get_list: Gives the bureau's list, for the check of the voting codes.
    """

    get_list: ListSource = ask_list_file
    _last: Task | None = None
    _receipts_asked_for: str = ""  # the fingerprint of the box

    @classmethod
    def at(cls, office: Office) -> DutyDialogue:
        """Return the dialogue of the office's own machine."""
        return cls(lambda: export_list(office.folder, office.actor, office.clock, current_ui().language))

    def settle(self, task: Task) -> Task:
        """Ask until the task needs nothing. Receipts come first: from a trustee for any box, from a bureau to decrypt.

        Raises:
            StateError: Another trustee has a different box, so the count must stop (RMT-11).
            QuitSession: The user does not go on.
        """
        verify_not_cancelled(task.election)  # whatever the server asks for; a dispute takes a command
        verify_paper_counted(task)
        verify_statements_made(task)
        is_new_box = task.fingerprint not in ("", self._receipts_asked_for)
        task = following(task, self._last) if self._last else task
        if "checking-list" in task.needs:  # first: whoever only saves the list needs nothing else
            task = self._ask_receipts(_settle_list(task))
        elif is_new_box and (facts_of(task).trustee or task.closing):
            task = self._ask_receipts(task)
        steps: dict[str, Callable[[Task], Task]] = {
            "second-opening": confirm_second_opening,
            "missing-ballots": _decide_on_missing_ballots,
            "difference": explain_difference,
            "fingerprints": compare_fingerprints,
            "uncompared": settle_uncompared,
            "voting-codes": self._check_voting_codes,
            "nobody-decrypted": confirm_nobody_decrypted,
            "no-complaints": confirm_no_complaints,
            "paper-sheets": confirm_paper_sheets,
        }
        while needs := task.needs:
            task = steps[needs[0]](task)
        if task.fingerprint or not (self._last and self._last.fingerprint):  # what was said of a box stays
            self._last = task
        return task

    def _ask_receipts(self, task: Task) -> Task:
        task = check_receipts(task)
        self._receipts_asked_for = task.fingerprint
        return task

    def _check_voting_codes(self, task: Task) -> Task:
        tell(
            "This election uses voting codes. Checking them needs the newest keys.csv and notes.csv, taken from the "
            "issuer and never from the voting site."
        )
        while "voting-codes" in task.needs:
            chosen = choose_or_quit([_CHECK, LATER, *([_DECIDE] if may_decide_on_codes(task) else [])])
            with suppress(GoBack):
                if chosen is _CHECK:
                    task = self._ask_issuer_files(task)
                elif confirm(
                    "Unless this check passes, the server could vote for abstainers. Go on regardless?"
                ):
                    task = _ask_decision(task, "voting-codes")
        return task

    def _ask_issuer_files(self, task: Task) -> Task:
        letters = current_ui().ask_path(Phrase("The issuer's folder:"), "exchange")
        try:
            checked = check_issuer_files(task, letters, self.get_list)
        except (VerificationError, CouldNotCheck) as error:
            close_shares()
            current_ui().show_failure(Phrase("{text}", text=describe_error(error)))
            return task
        report = checked.credentials
        needs_review = report and (report.to_ask or report.replaced or report.by_proxy)
        if needs_review and not confirm(
            "Has the committee reviewed these findings, and does it accept them?"
        ):
            return task
        return checked


def _settle_list(task: Task) -> Task:
    """Offer to save the list and to check receipts until a list passes; raise `QuitSession` if the user waits."""
    tell(
        "Electors have {period} to look for their tracking code before the count. One trustee sends them the list.",
        period=describe_period(task.election.manifest.checking_minutes or 0),
    )
    while "checking-list" in task.needs:
        chosen = choose_or_quit([SAVE_LIST, CHECK_RECEIPTS, _OPEN, LATER])
        try:
            with suppress(GoBack):
                if chosen is SAVE_LIST:
                    save_list(task, ask_folder("Folder for the list:", "exchange"))
                elif chosen is CHECK_RECEIPTS:
                    task = check_receipts(task)
                else:
                    task = show_news(task, task.with_checking_list(ask_list(task)))
        except (EvoteError, OSError) as error:  # shown as it is, and the menu comes again
            show_failure(error)
    return task


def add_statements(task: Task, out: Path | None = None) -> bool:
    """If minutes lack a line on a signed act, add it to the remarks and say so; return whether they did."""
    if "signed-acts" not in task.needs:
        return False
    post_statements(facts_of(task), out or folder_of(task))
    tell("This goes into the remarks, and the minutes must then be proposed again:")
    tell_each(facts_of(task).statements())
    return True


def verify_statements_made(task: Task, out: Path | None = None) -> None:
    """Raise `StateError` after `add_statements` has had to add a line; nothing is then asked in vain."""
    if add_statements(task, out):
        if facts_of(task).place == "server":
            tell("Next, send it to the server: evote sync {directory}", directory=folder_of(task))
        elif facts_of(task).place == "exported":
            tell(
                "Take {folder} back to the committee, and ask for a new copy.", folder=out or folder_of(task)
            )
        verify_settled(task)


def agrees_to_cancel() -> bool:
    """Ask whether to sign a cancellation that has been shown; whoever declines can still close and count."""
    return confirm("Sign the cancellation? Whoever signs must never decrypt this vote.")


def confirm_second_opening(task: Task) -> Task:
    """Ask for the statement of RMT-22; raise `StateError` if it is not made."""
    _require_statement(task, SECOND_OPENING)
    return task.with_second_opening()


def confirm_nobody_decrypted(task: Task) -> Task:
    """Ask for the statement of CAN-3; raise `StateError` if it is not made."""
    _require_statement(task, NOBODY_DECRYPTED)
    return task.with_nobody_decrypted()


def confirm_no_complaints(task: Task) -> Task:
    """Ask for the statement of CKP-5; raise `StateError` if it is not made."""
    _require_statement(task, no_complaints_statement(task.election))
    return task.with_no_complaints()


def confirm_paper_sheets(task: Task) -> Task:
    """Ask for the statement of PAP-3; raise `StateError` if it is not made."""
    _require_statement(task, MATCHES_SHEETS)
    return task.with_paper_sheets()


def _require_statement(task: Task, statement: Phrase) -> None:
    question = (
        Phrase("{statement} Do you confirm this?")
        if facts_of(task).trustee
        else Phrase("{statement} Does every trustee at this machine confirm this?")
    )
    if not confirm(question.filled(statement=statement)):
        verify_settled(task)


def show_news(before: Task, after: Task) -> Task:
    """Show the lines that an input has added to a task, and return the new task."""
    show_lines(after.lines[len(before.lines) :])
    return after


def check_issuer_files(task: Task, letters: Path, get_list: ListSource) -> Task:
    """Check the voting codes with the issuer's folder, and show what was found."""
    with progress_bar("Checking the voting codes") as progress:
        checked = task.with_issuer_files(letters, get_list, progress=progress)
    return show_news(task, checked)


def check_receipts(task: Task) -> Task:
    """Ask for receipts until there are no more, and show whether their ballots are in the box."""
    question = wording_for_ui(
        terminal=Phrase(
            "{offer}. Paste them, and finish with an empty line; with none, just press Enter.",
            offer=CHECK_RECEIPTS,
        ),
        page=Phrase("{offer}. Paste them here; with none, leave this empty.", offer=CHECK_RECEIPTS),
    )
    given = {"", *NONE_RECEIVED}
    while (text := current_ui().ask_receipts(question).strip()).lower() not in given:
        given.add(text.lower())
        try:
            task = show_news(task, task.with_receipts(text))
        except ParameterError as error:
            show_failure(error)
        question = wording_for_ui(
            terminal=Phrase("Paste more receipts, or just press Enter."),
            page=Phrase("Paste more receipts, or leave this empty."),
        )
    return task


def _decide_on_missing_ballots(task: Task) -> Task:
    close_shares()
    facts = facts_of(task)
    warning = describe_missing(facts, facts.missing_receipts() - facts.accepted)[-1]
    if task.lines[-1:] != (warning,):  # else it has just been shown
        tell(warning)
    tell(
        "A server that removes ballots can learn from the result how the remaining voters voted. Nothing is decrypted "
        "here unless the committee accepts that risk, and the minutes say so."
    )
    entries = [
        Phrase("Do not decrypt: quit now"),
        Phrase("The committee accepts the risk: enter its decision"),
    ]
    if choose("What now?", entries) == 0:
        raise QuitSession
    return _ask_decision(task, "missing-ballots")


def settle_uncompared(task: Task) -> Task:
    """Ask for the fingerprints again, or for the bureau's decision; raise `QuitSession` if the user waits."""
    tell(describe_uncompared(facts_of(task)))
    chosen = choose_or_quit([_COMPARE_AGAIN, LATER, _DECIDE])
    with suppress(GoBack):
        return compare_fingerprints(task) if chosen is _COMPARE_AGAIN else _ask_decision(task, "uncompared")
    return task


def _ask_decision(task: Task, need: Literal["missing-ballots", "uncompared", "voting-codes"]) -> Task:
    text = ask("The committee's decision and its reason (published; name no voter):")
    return show_news(task, task.with_decision(text, need, language=current_ui().language))


def explain_difference(task: Task) -> Task:
    """Let the user state that a fingerprint that differed was pasted by mistake; otherwise raise `StateError`."""
    tell(
        "Last time, another trustee's fingerprint differed from yours. Do not accept a second, corrected one."
    )
    if not confirm("Did you paste something other than the first fingerprint that this person sent?"):
        verify_settled(task)
    return task.with_mistake_declared()


def show_box_fingerprint(task: Task) -> None:
    """Show the ballot box's fingerprint, and say to whom it must be sent."""
    tell(
        "Send this fingerprint of the ballot box to all the other trustees, absent ones included. Use the "
        "committee's own channel, such as the call's chat, and not the voting site:"
    )
    tell_each([task.fingerprint])
    tell("You will never be asked to count a different box. If you are, refuse.")
    if task.asks_own_fingerprint:
        tell(
            "This machine remembers no earlier comparison. If you have already sent a fingerprint, from anywhere, "
            "give the first that you sent together with those that you received."
        )


def compare_fingerprints(task: Task) -> Task:
    """Have the box compared with the other trustees'; raise `StateError` if one differs (RMT-11)."""
    facts = facts_of(task)
    # The bureau is in one room, and reads the box's fingerprint aloud.
    if facts.place == "exported":
        if task.election.manifest.checking_minutes:  # the closing and the decryption are days apart
            tell(
                "Also compare the fingerprint of the ballot box with any that you have sent or read out before. If "
                "one differs, stop here."
            )
        return meet_need(task, "fingerprints")
    show_box_fingerprint(task)
    if not facts.trustee:
        return _compare_at_station(task)
    senders = []
    for other in task.election.keys.trustees:
        while other.id != facts.trustee:
            pasted = ask(
                Phrase("Paste the first fingerprint that {name} sent, or type 'none':", name=other.name)
            )
            try:
                verify_fingerprints(task, _split_fingerprints(pasted))
            except ParameterError as error:
                tell(error.phrase)
                continue
            if pasted.lower().split()[0] not in NONE_RECEIVED:  # what follows that word is the trustee's own
                senders.append(other.id)
            break
    return task.with_fingerprints(dict.fromkeys(senders, task.fingerprint))


def _split_fingerprints(pasted: str) -> list[str]:
    """Return the fingerprints in one answer, which may have the trustee's own after the other's, or after 'none'."""
    digits = "".join(word for word in pasted.split() if word.lower() not in NONE_RECEIVED)
    if len(digits) % _FINGERPRINT_DIGITS or not pasted.strip():
        return [pasted]  # to be refused
    return [digits[at : at + _FINGERPRINT_DIGITS] for at in range(0, len(digits), _FINGERPRINT_DIGITS)]


def _compare_at_station(task: Task) -> Task:
    """Those at this machine all see one box, so only a trustee who is elsewhere can have another."""
    others = list(task.election.keys.trustees)
    while others:
        pastes = [Phrase("Paste the fingerprint that {name} sent", name=trustee.name) for trustee in others]
        entries = [Phrase("Ours is sent, and no other has come"), *pastes, CHECK_RECEIPTS]
        chosen = choose("Has an absent trustee sent you a fingerprint?", entries)
        if chosen == 0:
            break
        if entries[chosen] is CHECK_RECEIPTS:
            task = check_receipts(task)
            continue
        try:
            verify_fingerprints(task, [ask("The fingerprint, in full:")])
        except ParameterError as error:
            show_failure(error)
        else:
            tell("{name} has the same ballot box.", name=others.pop(chosen - 1).name)
    senders = [trustee.id for trustee in task.election.keys.trustees if trustee not in others]
    return task.with_fingerprints(dict.fromkeys(senders, task.fingerprint))
