# SPDX-License-Identifier: GPL-3.0-or-later
"""`Task`: a trustee's duty that has been verified, and the inputs that a person gives before the share is used.

Spec: CKP-2 to CKP-5, CAN-3, RMT-11, RMT-24, ELG-5, ELG-11
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final, Literal

from evote._core.protocol.ballot_box_fingerprint import parse_fingerprint, verify_same_box
from evote._core.protocol.sum_verification import VerifiedClosing
from evote._core.record.ballot_reference import Receipt, Reference
from evote._core.record.remarks import publishable_remarks
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import CouldNotCheck, ParameterError, StateError, VerificationError, verify_type
from evote.languages import Language, hour_in_words, translate
from evote.office.documents.signed_act_text import describe_box, describe_election_id
from evote.office.trustee.checking_list import read_list, write_list
from evote.office.trustee.credentials import check_issuer_files
from evote.office.trustee.decisions import add_decisions
from evote.office.trustee.duties import (
    DECRYPT,
    DutyFacts,
    Need,
    OpenNeed,
    describe_missing,
    run_checks,
    verify_ready,
)
from evote.office.trustee.proposal import Proposal, lines_as_text
from evote.office.trustee.receipts import ClosedBox, ReceiptVerdict, describe_receipts
from evote.office.trustee.unrecorded_acts import complete_proposed_minutes
from evote.phrases import Joined, Phrase
from evote.storage.election.acts_awaiting_signatures import OPEN
from evote.storage.election.operations_journal import SERVICE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.verify.claims.credential_checks import CredentialReport
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress

NOT_REMEMBERED: Final = Phrase(
    "Your state folder cannot be written, so this record, what you sign and the outcome of these checks will not be "
    "remembered. Keep them yourself, with any fingerprint of the box."
)
_OF_ONE_ACT: Final[frozenset[Need]] = frozenset({"paper-sheets", "second-opening"})
_DECIDABLE: Final[tuple[Need, ...]] = ("missing-ballots", "uncompared", "voting-codes")


@dataclass(frozen=True, slots=True)
class Task:
    """An act to sign or a box to decrypt, as `TrusteeDevice.review` or `prepare_duty` has verified it.

    Show the trustee its `lines`, meet its `needs`, and pass it to `TrusteeDevice.answer` or `Trustee.perform`. Each
    `with_` method returns a new task, whose `lines` go on with what it found.

    Attributes:
        lines: Sentences and digests for the trustee, warnings included.
        proposal: The act to sign, if any.
        closing: The box to decrypt, if any.
        receipts: The verdict on each receipt given so far: `found`, `missing`, `unknown-key` or `invalid`.
        credentials: What the check of the voting codes found, once it has passed.
    """

    _facts: DutyFacts = field(repr=False)
    _folder: Location = field(repr=False)
    lines: tuple[Phrase | bytes, ...] = field(repr=False)
    proposal: Proposal | None = None
    closing: VerifiedClosing | None = field(default=None, repr=False)
    receipts: tuple[ReceiptVerdict, ...] = ()
    credentials: CredentialReport | None = None
    _ballots_of_receipts: tuple[bytes, ...] = field(default=(), repr=False)

    @property
    def needs(self) -> tuple[Need, ...]:
        """What only a person can supply, in order. The checks are made again, and raise `StateError` if one refuses.

        `missing-ballots` is met by `with_decision`; `difference` by `with_mistake_declared`; `fingerprints` by
        `with_fingerprints`; `uncompared` by that again or by `with_decision`; `voting-codes` by `with_issuer_files`
        or `with_decision`; `second-opening`, `nobody-decrypted`, `dispute`, `checking-list`, `no-complaints` and
        `paper-sheets` by the `with_` method of that name.
        Nothing meets `paper-act`: prepare the duty again once a quorum has signed the paper count.
        Nor `signed-acts`: `Trustee.perform` refuses, and adds the lines of `lacking` to the remarks for new minutes.
        """
        return tuple(found.need for found in _open_needs(self._facts))

    @property
    def election(self) -> PublicElection:
        """The election; for a seal, the one that it would seal."""
        return self._facts.election

    @property
    def fingerprint(self) -> str:
        """To sign the closing or to decrypt: the box's fingerprint, to send to all the other trustees. Otherwise ""."""
        return self._facts.fingerprint

    @property
    def asks_own_fingerprint(self) -> bool:
        """Whether to offer a field for the first fingerprint that this trustee sent, which this machine cannot know.

        Pass it to `with_fingerprints` with the others, unless the field is left empty.
        """
        return self._facts.closing is not None and not self._facts.memory.has_compared

    @property
    def lacking(self) -> tuple[str, ...]:
        """For the minutes: a line on each amendment or paper act that was signed here, and is not in the record."""
        return tuple(found.statement for found in self._facts.unrecorded())

    def summary(self, language: Language = "en") -> str:
        """Return the election, `lines` and what is still needed as a text, in English or French."""
        heading = [] if self.proposal else list(describe_election_id(self.election))
        if self.closing:
            ballots = sum(marks.voters for marks in self.closing.closing.marks)
            heading.append(
                Phrase("To decrypt: the totals of the closed box. Ballots: {number}.", number=ballots)
            )
            heading += describe_box(self.closing)
        needed = (need.sentence for need in _open_needs(self._facts))
        return lines_as_text([*heading, *self.lines, *needed], language)

    def with_receipts(
        self, receipts: str | Receipt | Reference | Iterable[str | Receipt | Reference]
    ) -> Task:
        """Look for the ballots of voters' receipts in this box. Each untrusted text may hold several.

        A receipt that is found is neither sent nor stored. One whose ballot is missing, or whose key is unknown
        too, is remembered and stops decryption (CKP-3).
        """
        if (box := self._facts.box) is None:
            raise ParameterError("This task concerns no ballot box.", check="CKP-2")
        given = (
            receipts
            if isinstance(receipts, Iterable) and not isinstance(receipts, str | bytes)
            else [receipts]
        )
        texts = map(_receipt_text, given)
        if not (checked := [receipt for text in texts for receipt in box.check(text)]):
            return self
        missing = [receipt.reference for receipt in checked if receipt.reference]
        self._facts.memory.add_missing(missing)
        verdicts = (*self.receipts, *(receipt.verdict for receipt in checked))
        earlier = self._ballots_of_receipts
        ballots = (*earlier, *(receipt.ballot for receipt in checked))
        task = replace(self, receipts=verdicts, _ballots_of_receipts=ballots)
        return updated(task, [*describe_receipts(checked, earlier), *describe_missing(self._facts, missing)])

    def with_fingerprints(
        self, received: str | bytes | Iterable[str | bytes] | Mapping[str, str | bytes]
    ) -> Task:
        """Compare the box with the first fingerprint that each other trustee has sent; [] states that none has come.

        If `asks_own_fingerprint`, add the first that this trustee has sent, if any. If none has come from somebody who
        has already decrypted, the task then needs `uncompared`.

        Args:
            received: All that have come, best by the id of their sender. Those without an id count for the trustees
                who have decrypted.

        Raises:
            ParameterError: One is no fingerprint.
            StateError: One is another box's. That is remembered, and the count stays stopped (RMT-11).
        """
        facts = self._facts
        if not facts.closing:
            raise ParameterError("This task concerns no ballot box.", check="RMT-11")
        decrypted = [trustee for trustee in facts.decrypted if trustee != facts.trustee]
        if isinstance(received, Mapping):
            given = list(received.values())
            uncompared = [trustee for trustee in decrypted if trustee not in received]
        else:
            given = [received] if isinstance(received, str | bytes) else list(received)
            uncompared = decrypted if len(given) < len(decrypted) else []
        verify_fingerprints(self, given)
        if facts.memory.has_difference:
            return self
        facts.memory.set_compared()
        # Whoever decrypts after this comparison has had this trustee's fingerprint, so it is not judged again.
        return meet_need(updated(self, (), replace(facts, uncompared=tuple(uncompared))), "fingerprints")

    def checking_list(self, language: Language | None = None) -> str:
        """Return the text file to send to electors: the box's tracking codes, and a deadline one period from now.

        The task must be to decrypt an election with `checking_minutes`; none of its needs has to be met (CKP-4).
        """
        return write_list(
            self._box_to_check(), self._facts.clock(), language or self.election.manifest.languages[0]
        )

    def with_checking_list(self, received: bytes | str) -> Task:
        """Compare the box with the untrusted contents of the list, as electors received it.

        Raises:
            StateError: It is not exactly this box's list or, in mode REAL, its deadline has not passed (CKP-5).
        """
        verify_type("received", received, bytes, str)
        deadline = read_list(self._box_to_check(), received)
        facts = replace(self._facts, deadline=deadline, met=self._facts.met - {"no-complaints"})
        run_checks(facts)
        lines = [
            Phrase("The list has exactly the tracking codes of this box."),
            Phrase("Its deadline: {deadline}.", deadline=hour_in_words(deadline)),
        ]
        return updated(self, lines, facts)

    def _box_to_check(self) -> ClosedBox:
        facts = self._facts
        if not facts.election.manifest.checking_minutes:
            raise ParameterError("This election has no checking period.", check="CKP-4")
        if facts.name != DECRYPT or facts.box is None:
            raise ParameterError("The list is made once the closing is in force.", check="CKP-4")
        return facts.box

    def with_no_complaints(self) -> Task:
        """State, after `with_checking_list`, that electors have had it for the period, and no complaint is open."""
        return meet_need(self, "no-complaints")

    def with_paper_sheets(self) -> Task:
        """To sign a paper count: state that the closing's digest and the figures both match the sheets."""
        return meet_need(self, "paper-sheets")

    def with_second_opening(self) -> Task:
        """To sign a seal or an opening: state that the committee opens a vote again, though ballots may be lost.

        Never call this without asking the trustee: an opening that they signed under this key may be in force (RMT-22).
        """
        return meet_need(self, "second-opening")

    def with_nobody_decrypted(self) -> Task:
        """To cancel: state that every trustee who sent this one a fingerprint says that they have not decrypted."""
        return meet_need(self, "nobody-decrypted")

    def with_dispute(self) -> Task:
        """To decrypt a cancelled vote: state that the trustee disputes the cancellation. No record takes the result."""
        return meet_need(self, "dispute")

    def with_mistake_declared(self) -> Task:
        """State that the fingerprint that differed was not the first one that its sender sent, but something else.

        The comparison then starts again. Never use this to accept a second, "corrected" fingerprint.
        """
        self._facts.memory.set_difference(found=False)
        return updated(self, (), replace(self._facts, met=self._facts.met - {"fingerprints"}))

    def with_issuer_files(
        self,
        letters: LocationLike,
        attendance: Callable[[], bytes | Location] | LocationLike | None = None,
        *,
        progress: Progress = no_progress,
    ) -> Task:
        """Check the voting codes: their keys before the opening (ELG-5), and the signatures before decrypting (ELG-11).

        Args:
            letters: The folder with `keys.csv` and `notes.csv`, from the issuer and never from the voting site.
            attendance: The committee's list as a file, or a function such as `RemoteElection.fetch_attendance`. The
                office's machine needs none.

        Raises:
            VerificationError: The check refuses. That is remembered until a check passes.
            CouldNotCheck: A file is wrong or unreadable; this is no verdict on the service.
        """
        facts = self._facts
        folder = as_location(letters)
        if not facts.election.manifest.issuer:
            raise ParameterError(
                "This election has no voting codes. If it should, stop and tell the whole committee.",
                check="ELG-5",
            )
        if facts.name not in (OPEN, DECRYPT):
            raise ParameterError(
                "Voting codes are checked to sign the opening, and to decrypt.", check="ELG-5"
            )
        get_list = attendance if callable(attendance) else partial(self._attendance_list, attendance)
        try:
            report = check_issuer_files(facts.election, facts.closing, folder, get_list, progress)
        except VerificationError as error:
            facts.memory.set_refusal(error.check)
            raise
        facts.memory.set_refusal("")
        return meet_need(replace(self, credentials=report), "voting-codes", report.describe())

    def _attendance_list(self, file: LocationLike | None) -> bytes | Location:
        facts = self._facts
        if file is not None:
            return as_location(file)
        if facts.export_list is None or facts.place == "server" or not ElectionFolder(self._folder).is_office:
            raise CouldNotCheck(
                "A copy of the election lacks the committee's list; give it too.", check="ATT-7"
            )
        actor = facts.election.keys.trustee(facts.trustee)[1].name if facts.trustee else "office"
        return facts.export_list(self._folder, actor, facts.clock, facts.election.manifest.languages[0])

    def with_decision(
        self,
        text: str,
        need: Literal["missing-ballots", "uncompared", "voting-codes"] | None = None,
        *,
        language: Language | None = None,
    ) -> Task:
        """State that the committee goes on despite a missing ballot or fingerprint, or unchecked voting codes.

        `Trustee.perform` keeps the statement for the minutes, and `Office.collect` or `RemoteElection.sync` passes it
        on. A task without a share file is the whole committee's, and keeps it at once.

        Args:
            text: The decision and its reason. It is published, so it must name no voter.
            need: What it is about; required if several are open.
            language: Of the sentence that introduces it; by default the election's first.

        Raises:
            StateError: The keys were refused before the opening, so the election must be sealed again (ELG-5).
        """
        verify_type("text", text, str)
        facts = self._facts
        about = [
            open_need for open_need in self.needs if open_need in _DECIDABLE and need in (None, open_need)
        ]
        if len(about) != 1 or not text.strip():
            raise ParameterError(
                "A decision needs its text, and must concern one open need: missing-ballots, uncompared or "
                "voting-codes.",
                check="MIN-2",
            )
        if about == ["missing-ballots"]:
            missing = facts.missing_receipts()
            found = _missing_ballots(facts, missing)
            facts = replace(facts, accepted=missing)
        elif about == ["uncompared"]:
            found = Phrase(
                "No fingerprint of the ballot box had come from trustees who had already decrypted: {names}.",
                names=facts.uncompared_names(),
            )
            facts = replace(facts, uncompared=())
        else:
            found = _unverified_codes(self)
            facts = facts_of(meet_need(self, "voting-codes"))
        remark = Phrase("{found} The bureau's decision: {text}", found=found, text=" ".join(text.split()))
        line = publishable_remarks(translate(language or facts.election.manifest.languages[0], remark))
        if not facts.trustee:  # the shares may be used elsewhere
            add_decisions(self._folder, facts.election, [line])
        facts = replace(facts, decisions=(*facts.decisions, line))
        return updated(self, [Phrase("For the minutes: {remark}", remark=remark)], facts)


def facts_of(task: Task) -> DutyFacts:
    """Return what a task's checks read."""
    return task._facts  # noqa: SLF001 - not for integrators


def folder_of(task: Task) -> Location:
    """Return the folder in which a task was verified."""
    return task._folder  # noqa: SLF001 - not for integrators


def verify_settled(task: Task) -> None:
    """Raise the `StateError` that `Trustee.perform` would, before anybody types an activation code in vain."""
    verify_ready(facts_of(task))


def verify_fingerprints(task: Task, received: Iterable[str | bytes]) -> None:
    """Compare some fingerprints, and raise as `Task.with_fingerprints` does; others may be yet to come."""
    facts = facts_of(task)
    mistakes = []
    for given in received:
        verify_type("received", given, str, bytes)
        try:
            digits = parse_fingerprint(given.hex() if isinstance(given, bytes) else given)
            verify_same_box(facts.fingerprint, digits)
        except ParameterError as error:  # raised below, so that it hides no difference
            mistakes.append(error)
        except StateError:
            facts.memory.set_difference(found=True)
            raise
    if mistakes:
        raise mistakes[0]


def verify_paper_counted(task: Task) -> None:
    """Raise `StateError` for the one need that no answer can meet, so that nothing is asked in vain."""
    for found in _open_needs(facts_of(task)):
        if found.need == "paper-act":
            raise StateError(found.sentence, check=found.check)


def meet_need(task: Task, need: Need, lines: Iterable[Phrase] = ()) -> Task:
    """Count a need as met. Outside this module, only the exceptions of spec/duties.md may call it."""
    facts = facts_of(task)
    refusal = facts.memory.refusal if need == "voting-codes" else facts.known_refusal
    return updated(task, lines, replace(facts, met=facts.met | {need}, known_refusal=refusal))


def with_supplied(facts: DutyFacts, task: Task) -> DutyFacts:
    """Add to the facts what a person has supplied for a task, if that was for the same election and box."""
    given = facts_of(task)
    if (given.election.id, given.fingerprint) != (facts.election.id, facts.fingerprint):
        return facts
    supplied = {
        name: getattr(given, name)
        for name in ("met", "accepted", "uncompared", "known_refusal", "decisions", "deadline")
    }
    return replace(facts, **supplied)


def following(task: Task, earlier: Task) -> Task:
    """Spare the trustee the questions that they have just answered for an earlier task, except on its act."""
    facts = with_supplied(facts_of(task), earlier)
    met = (facts.met - _OF_ONE_ACT) | (facts_of(task).met & _OF_ONE_ACT)
    return updated(task, (), replace(facts, met=met))


def may_decide_on_codes(task: Task) -> bool:
    """Tell whether the bureau may go on without a passed check. Keys refused before the opening need a new seal."""
    facts = facts_of(task)
    return facts.name == DECRYPT or not facts.memory.refusal


def post_statements(facts: DutyFacts, out: Location) -> bool:
    """Keep the lines of RMT-24 in a folder, from which they travel to the minutes; return whether there are any."""
    if lines := facts.statements():
        add_decisions(out, facts.election, lines)
        complete_proposed_minutes(out, actor=SERVICE, now=facts.clock())
    return bool(lines)


def _missing_ballots(facts: DutyFacts, missing: frozenset[str]) -> Phrase:
    """Say for the minutes how many receipts lack their ballot. One under an unknown key proves nothing."""
    unknown = len(facts.under_unknown_key(missing))
    sentences = []
    if signed := len(missing) - unknown:
        sentences.append(
            Phrase("Ballots that the server accepted are missing from the box: {number}.", number=signed)
        )
    if unknown:
        sentences.append(
            Phrase(
                "Receipts without a ballot, under a key that is not in this record: {number}.", number=unknown
            )
        )
    return Phrase("{text}", text=Joined(" ", sentences))


def _unverified_codes(task: Task) -> Phrase:
    """Say for the minutes what became of the check. A refusal may name a voter, so only its rule is given."""
    facts = facts_of(task)
    if not may_decide_on_codes(task):
        raise StateError(
            "The voters' keys have failed their check on this machine, so no decision can open this vote. Check them "
            "again with the issuer's newest files, or have the election sealed again.",
            check="ELG-5",
        )
    if rule := facts.memory.refusal:
        return Phrase("The check of the voting codes failed ({rule}).", rule=rule)
    if facts.name == OPEN:
        return Phrase("On at least one machine, the voting codes were not checked before the opening.")
    return Phrase("On at least one machine, the voting codes were not checked before the count.")


def updated(task: Task, added: Iterable[Phrase | bytes], facts: DutyFacts | None = None) -> Task:
    """Return a task with more lines, and a warning if the memory could not be written."""
    facts = facts or facts_of(task)
    lines = (*task.lines, *added)
    if not facts.memory.is_saved and not any(line is NOT_REMEMBERED for line in lines):
        lines = (*lines, NOT_REMEMBERED)
    return replace(task, _facts=facts, lines=lines)


def _receipt_text(receipt: object) -> str:
    verify_type("receipts", receipt, str, Receipt, Reference)
    return str(receipt.reference if isinstance(receipt, Receipt) else receipt)


def _open_needs(facts: DutyFacts) -> list[OpenNeed]:
    return [finding for finding in run_checks(facts) if isinstance(finding, OpenNeed)]
