# SPDX-License-Identifier: GPL-3.0-or-later
"""The options with which `evote sign` and `evote tally decrypt` meet the needs of a trustee's task.

Spec: ELG-5, ELG-11, CKP-2, CKP-3, RMT-11
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial, wraps
from pathlib import Path

import click

from evote._core.protocol.ballot_box_fingerprint import parse_fingerprint
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.clock import system_clock
from evote.cli.receipt_files import receipt_text
from evote.cli.remote.trustee_link import connecting
from evote.cli.terminal import options
from evote.cli.terminal.console import spinner
from evote.cli.terminal.i18n import Refusal, language_in_use
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.errors import VerificationError
from evote.office.trustee.checking_list import MAX_LIST_BYTES
from evote.office.trustee.duties import (
    MATCHES_SHEETS,
    NOBODY_DECRYPTED,
    describe_uncompared,
    no_complaints_statement,
)
from evote.office.trustee.list_export import export_list
from evote.office.trustee.receipts import MAX_RECEIPTS_BYTES
from evote.office.trustee.task import (
    Task,
    facts_of,
    may_decide_on_codes,
    meet_need,
    verify_paper_counted,
    verify_settled,
)
from evote.office.wizard.duty_dialogue import (
    NONE_RECEIVED,
    agrees_to_cancel,
    check_issuer_files,
    check_receipts,
    compare_fingerprints,
    confirm_no_complaints,
    confirm_nobody_decrypted,
    confirm_paper_sheets,
    confirm_second_opening,
    explain_difference,
    show_box_fingerprint,
    show_news,
)
from evote.office.wizard.prompts import tell
from evote.phrases import printable
from evote.storage.election.received_copy import is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import read_bounded


@dataclass(frozen=True, slots=True)
class CredentialOptions:
    """The values of `--letters`, `--attendance` and `--decision`."""

    letters: Path | None
    attendance: Path | None
    decision: str

    def verify_usable(self, election: PublicElection) -> None:
        """Refuse options that do not suit the election; whoever gives `--letters` believes that it has voting codes."""
        if not election.manifest.issuer:
            if self.letters or self.attendance or self.decision:
                raise Refusal(
                    "This election has no voting codes. If it should, stop and tell the whole committee."
                )
        elif not self.letters and not self.decision:
            raise Refusal(
                "This election uses voting codes. Give the issuer's folder with --letters, or the committee's decision "
                "to go on without their check with --decision."
            )

    def settle(self, task: Task, directory: Path) -> Task:
        """Check the voting codes or keep the bureau's decision; raise unless either meets the task's need."""
        self.verify_usable(task.election)
        if self.letters:
            try:
                return check_issuer_files(task, self.letters, partial(self._get_list, directory, task))
            except VerificationError as error:
                if not self.decision or not may_decide_on_codes(task):
                    raise
                tell(error.phrase)
        if not self.decision:
            return task
        return show_news(task, task.with_decision(self.decision, "voting-codes", language=language_in_use()))

    def _get_list(self, directory: Path, task: Task) -> bytes | Path:
        if self.attendance:
            return self.attendance
        if ElectionFolder(directory).is_office:
            _, trustee = task.election.keys.trustee(facts_of(task).trustee)
            return export_list(directory, trustee.name, system_clock, language_in_use())
        if not is_copy_from_server(directory):
            raise Refusal(
                "Give the committee's list with --attendance. The office writes it: evote attendance export"
            )
        with connecting(None) as (remote, _):
            remote.sync(directory)  # refuses the link of another election, whose list would read as a forgery
            return remote.fetch_attendance()


def credential_options(command: Callable[..., None]) -> Callable[..., None]:
    """Add the three options to a command, which gets them as its parameter `credentials`."""

    @click.option("--letters", type=options.FOLDER_PATH,
                  help="With voting codes: the issuer's folder, which has keys.csv and notes.csv.")  # fmt: skip
    @click.option("--attendance", type=options.FILE_PATH,
                  help="With voting codes: the committee's list, if neither DIR nor a server gives it.")  # fmt: skip
    @click.option("--decision", default="", metavar="TEXT",
                  help="The committee's decision to go on though the voting codes are unverified; "
                       "published.")  # fmt: skip
    @wraps(command)
    def with_options(letters: Path | None, attendance: Path | None, decision: str, **others: object) -> None:
        command(credentials=CredentialOptions(letters, attendance, decision.strip()), **others)

    return with_options


@dataclass(frozen=True, slots=True)
class BoxOptions:
    """What the options of `evote tally decrypt` give about the box, read before the slow verification.

    Attributes:
        fingerprints: Those that have come; None if the option was not used.
        compared_aloud: The trustee's statement, which stands for `fingerprints` on an exported copy.
        checking_list: The contents of the file that electors received, if it was given.
    """

    receipts: tuple[str, ...]
    accept_missing: str
    fingerprints: tuple[str, ...] | None
    checking_list: bytes | None
    no_complaints: bool
    compared_aloud: bool
    accept_uncompared: str

    def confirm(self, task: Task) -> Task:
        """Take the statement that ends a checking period."""
        if "no-complaints" not in task.needs or self.no_complaints:
            return task.with_no_complaints()
        if not is_interactive():
            raise Refusal(
                "{statement} To confirm this, add: {option}",
                statement=no_complaints_statement(task.election),
                option="--no-complaints",
            )
        return confirm_no_complaints(task)

    def settle(self, task: Task, *, at_office: bool) -> Task:
        """Check the list and the receipts, and compare the fingerprints; raise if one of them stops the count.

        `at_office` says that the trustees decrypt at the office's own machine, where all see the same box.
        """
        if self.checking_list is not None:
            with spinner("Checking the list of tracking codes"):
                checked = task.with_checking_list(self.checking_list)
            task = show_news(task, checked)
        asks = self.fingerprints is None and is_interactive() and facts_of(task).place == "server"
        if self.receipts:
            with spinner("Checking the receipts"):
                checked = task.with_receipts(self.receipts)
            task = show_news(task, checked)
        elif asks:
            task = check_receipts(task)
        else:
            tell(
                "No receipt is checked. To check yours, and any you were given, stop here and add: --receipts FILE"
            )
        if "missing-ballots" in task.needs:
            if not self.accept_missing:
                tell(
                    'Nothing is decrypted, unless the committee accepts the risk: --accept-missing "its decision"'
                )
                verify_settled(task)
            decided = task.with_decision(self.accept_missing, "missing-ballots", language=language_in_use())
            task = show_news(task, decided)
        verify_paper_counted(task)
        if "checking-list" in task.needs:  # only now, so that a receipt can be checked during the period
            raise Refusal(
                "This vote has a checking period. One trustee sends electors the file that evote tally list writes. "
                "After its deadline, give that file with --list."
            )
        is_compared = self.fingerprints is not None or self.compared_aloud or at_office
        if facts_of(task).place == "exported" and task.election.manifest.mode == "REAL" and not is_compared:
            raise Refusal(
                "Compare the fingerprint of the ballot box above with the other trustees'. If they have read out the "
                "same one, add: --compared-aloud. Or give each of theirs with: --fingerprint HEX"
            )
        task = _settle_fingerprints(task, self.fingerprints)
        if "uncompared" not in task.needs:
            return task
        if not self.accept_uncompared:
            raise Refusal(
                '{reason} Give the fingerprint with --fingerprint, or else add: --accept-uncompared "the decision"',
                reason=describe_uncompared(facts_of(task)),
            )
        return show_news(
            task, task.with_decision(self.accept_uncompared, "uncompared", language=language_in_use())
        )


def _settle_fingerprints(task: Task, received: tuple[str, ...] | None) -> Task:
    if "difference" in task.needs:
        if not is_interactive():
            verify_settled(task)
        task = explain_difference(task)
    if received is not None:
        show_box_fingerprint(task)
        return task.with_fingerprints(received)
    if facts_of(task).place == "server" and not is_interactive():
        show_box_fingerprint(task)
        raise Refusal(
            "Give each fingerprint that you have received with --fingerprint, or --fingerprint none."
        )
    return compare_fingerprints(task) if "fingerprints" in task.needs else task


def _parse_fingerprints(given: tuple[str, ...]) -> tuple[str, ...] | None:
    received = tuple(parse_fingerprint(text) for text in given if text.lower() not in NONE_RECEIVED)
    return received if given else None


_fingerprint_option = click.option(
    "--fingerprint",
    "fingerprints",
    multiple=True,
    metavar="HEX",
    help="The first fingerprint of the box that a trustee sent, you included; or none. Repeatable.",
)


def _read_receipts(path: Path) -> str:
    if not (text := receipt_text(read_bounded(path, MAX_RECEIPTS_BYTES))):
        raise Refusal("{file} holds no receipt.", file=printable(path))
    return text


def box_options(command: Callable[..., None]) -> Callable[..., None]:
    """Add the options to a command, which gets them as its parameter `box`."""

    @_fingerprint_option
    @click.option("--compared-aloud", is_flag=True,
                  help="On an exported copy: state that the other trustees read out this fingerprint.")  # fmt: skip
    @click.option("--receipts", "receipt_files", multiple=True, type=options.FILE_PATH,
                  help="A text file of voters' receipts; stop if a ballot is not in the box. Repeatable.")  # fmt: skip
    @click.option("--accept-missing", default="", metavar="TEXT",
                  help="The committee's decision to decrypt though ballots are missing; published.")  # fmt: skip
    @click.option("--accept-uncompared", default="", metavar="TEXT",
                  help="The committee's decision to go on without the fingerprint of a trustee who has decrypted; "
                       "published.")  # fmt: skip
    @click.option("--list", "list_file", type=options.FILE_PATH,
                  help="With a checking period: the list of tracking codes, as electors received it.")  # fmt: skip
    @click.option("--no-complaints", is_flag=True,
                  help="State that electors have had that list for the period, and no complaint is open.")  # fmt: skip
    @wraps(command)
    def with_options(
        fingerprints: tuple[str, ...],
        receipt_files: tuple[Path, ...],
        accept_missing: str,
        accept_uncompared: str,
        list_file: Path | None,
        *,
        no_complaints: bool,
        compared_aloud: bool,
        **others: object,
    ) -> None:
        received, receipts = _parse_fingerprints(fingerprints), tuple(map(_read_receipts, receipt_files))
        sent = read_bounded(list_file, MAX_LIST_BYTES) if list_file else None
        box = BoxOptions(
            receipts,
            accept_missing.strip(),
            received,
            sent,
            no_complaints,
            compared_aloud,
            accept_uncompared.strip(),
        )
        command(box=box, **others)

    return with_options


@dataclass(frozen=True, slots=True)
class SigningOptions:
    """What the options of `evote sign` give for a second opening, a closing, a paper count or a cancellation."""

    fingerprints: tuple[str, ...] | None
    cancel: bool
    nobody_decrypted: bool
    matches_sheets: bool
    second_opening: bool

    def settle(self, task: Task) -> Task:
        """Meet the needs of such an act, or raise."""
        if "second-opening" in task.needs:
            return self._settle_second_opening(task)
        if facts_of(task).cancels:
            return self._settle_cancellation(task)
        if "paper-sheets" in task.needs:
            return self._settle_paper(task)
        if task.fingerprint and (self.fingerprints is not None or task.election.manifest.checking_minutes):
            return _settle_fingerprints(task, self.fingerprints)
        if "fingerprints" not in task.needs:
            return task
        if facts_of(task).place == "server":
            show_box_fingerprint(task)
        return meet_need(task, "fingerprints")  # this command runs unattended; decrypting asks for them

    def _settle_second_opening(self, task: Task) -> Task:
        if self.second_opening:
            return task.with_second_opening()
        if not is_interactive():
            raise Refusal(
                "Nothing was signed. Add --second-opening only if the committee has decided to open the vote again, "
                "and to give up the ballots already cast."
            )
        return confirm_second_opening(task)

    def _settle_paper(self, task: Task) -> Task:
        if self.matches_sheets:
            return task.with_paper_sheets()
        if not is_interactive():
            raise Refusal(
                "{statement} To confirm this, add: {option}",
                statement=MATCHES_SHEETS,
                option="--matches-sheets",
            )
        return confirm_paper_sheets(task)

    def _settle_cancellation(self, task: Task) -> Task:
        # A script that signs whatever is pending must not give up its share's use.
        if not self.cancel and not (is_interactive() and agrees_to_cancel()):
            raise Refusal(
                "The cancellation was not signed. To sign it, add --cancel; to sign another act, use --act."
            )
        if not task.needs or self.nobody_decrypted:
            return task.with_nobody_decrypted()
        if not is_interactive():
            raise Refusal(
                "{statement} To confirm this, add: {option}",
                statement=NOBODY_DECRYPTED,
                option="--nobody-decrypted",
            )
        return confirm_nobody_decrypted(task)


def signing_options(command: Callable[..., None]) -> Callable[..., None]:
    """Add the options to a command, which gets them as its parameter `signing`."""

    @_fingerprint_option
    @click.option(
        "--cancel", is_flag=True, help="Agree to sign a cancellation: this share then never decrypts."
    )
    @click.option("--nobody-decrypted", is_flag=True,
                  help="To cancel a closed vote: state that the other trustees have not decrypted.")  # fmt: skip
    @click.option("--matches-sheets", is_flag=True,
                  help="To sign a paper count: state that fingerprint and figures match the sheets.")  # fmt: skip
    @click.option("--second-opening", is_flag=True,
                  help="State that the committee opens a vote again with this key; ballots may be lost.")  # fmt: skip
    @wraps(command)
    def with_options(
        fingerprints: tuple[str, ...],
        *,
        cancel: bool,
        nobody_decrypted: bool,
        matches_sheets: bool,
        second_opening: bool,
        **others: object,
    ) -> None:
        received = _parse_fingerprints(fingerprints)
        command(
            signing=SigningOptions(received, cancel, nobody_decrypted, matches_sheets, second_opening),
            **others,
        )

    return with_options
