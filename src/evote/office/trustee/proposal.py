# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying what a trustee is asked to sign or to decrypt, against their own copy of the record.

Spec: ACT-7, ACT-8, ACT-12
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import Self

from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.protocol.record_building.acts import MAX_CLOCK_SKEW
from evote._core.protocol.seal_verification import verify_proposed_seal
from evote._core.protocol.sum_verification import VerifiedClosing
from evote._core.record import paths
from evote._core.record.amendments import Amendment, amendment_deadline
from evote._core.record.log_entry import Kind
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, MinutesAct, Opening
from evote._internal.clock import Clock, system_clock
from evote.errors import StateError, VerificationError
from evote.languages import Language, translate
from evote.office.count.proposed_paper_act import is_obsolete, with_unlogged_paper
from evote.office.documents.signed_act_text import describe_act
from evote.office.trustee.decisions import read_decisions
from evote.phrases import Phrase, utc
from evote.storage.election.acts_awaiting_signatures import MINUTES, SEAL, ActsFolder, paper_name
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.verify.audit import verify_closing
from evote.verify.claims.proposed_acts import (
    verify_proposed_closing,
    verify_proposed_minutes,
    verify_proposed_opening,
    verify_proposed_paper,
)
from evote.verify.local_workers import options_with_cache
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions
from evote.verify.report import no_progress
from evote.verify.signed_acts import verify_amendment_in_time, verify_amendment_order


@dataclass(frozen=True, slots=True)
class Proposal:
    """An act awaiting the trustees' signatures (seal, opening, amendment, closing or minutes), already verified.

    It was checked against the record. Show the trustee its `summary` before they sign.

    Attributes:
        name: `seal`, `open`, `amend-1`, `close`, `paper-1` or `minutes`.
        act: What would be signed.
        election: For a seal, the election that it would seal.
        lines: Sentences and digests that describe the act.
    """

    name: str
    act: SignedAct = field(repr=False)
    election: PublicElection = field(repr=False)
    lines: tuple[Phrase | bytes, ...] = field(repr=False)
    _is_verified: bool = field(default=False, init=False, repr=False, compare=False)

    @classmethod
    def read(
        cls,
        folder: LocationLike,
        name: str,
        *,
        workers: int | None = 1,
        progress: Progress = no_progress,
        clock: Clock = system_clock,
    ) -> Self:
        """Read and verify an act that awaits the trustees' signatures, by name (such as `seal` or `close`).

        Its date is checked against `clock`. This needs no key share.

        Raises:
            StateError: No such act is pending (ACT-8), or it is dated in the future (ACT-12).
            VerificationError: The act or the record is invalid.
        """
        acts = ActsFolder(as_location(folder))
        verify_is_election(acts.directory)
        with options_with_cache(acts.directory, workers) as means:
            act, election = verify_pending_act(acts, name, clock(), means=means, progress=progress)
        circle = acts.proposed_circle() if name == SEAL else None
        closing = acts.closing() if isinstance(act, PaperAct) else None
        lines = list(describe_act(act, election, acts.record, circle, closing=closing))
        if isinstance(act, MinutesAct):  # whoever failed the check also proposes the minutes
            omitted = read_decisions(acts.directory, election, missing_from=act.remarks)
            lines += (Phrase("Warning: these minutes omit a decision. {line}", line=line) for line in omitted)
        proposal = cls(name, act, election, tuple(lines))
        object.__setattr__(proposal, "_is_verified", True)  # the constructor and `replace` leave it unset
        return proposal

    def summary(self, language: Language = "en") -> str:
        """Describe the act that a trustee is asked to sign, in English or French, as the command line does."""
        return lines_as_text(self.lines, language)


def lines_as_text(lines: Iterable[Phrase | bytes], language: Language) -> str:
    """Return sentences and digests as a text, one on each line."""
    return "\n".join(
        line.hex(" ", 2) if isinstance(line, bytes) else translate(language, line) for line in lines
    )


def is_cancellation(proposal: Proposal) -> bool:
    """Tell whether a proposed act would cancel the vote."""
    return isinstance(proposal.act, Amendment) and proposal.act.change.what == "cancel"


def is_verified(proposal: Proposal) -> bool:
    """Tell whether `Proposal.read` made this proposal, and not the caller."""
    return proposal._is_verified  # noqa: SLF001 - not for integrators


def read_verified_closing(directory: Location, workers: int | None, progress: Progress) -> VerifiedClosing:
    """Verify the public record up to the closing of the vote, and add up its encrypted ballots; needs no key share."""
    with options_with_cache(directory, workers) as means:
        closing = verify_closing(ElectionFolder(directory).record.path, progress=progress, means=means)
    return with_unlogged_paper(directory, closing)


def verify_is_election(directory: Location) -> None:
    """Raise `StateError` if a folder holds no election (BOX-12).

    A mistyped path is then not reported as a fault of the key share or of the bureau.
    """
    has_election = ElectionFolder(directory).is_sealed or ActsFolder(directory).has(SEAL)
    if not has_election and not is_key_dealt(directory):
        read_draft(directory)


def verify_proposed_amendment(election: PublicElection, amendment: Amendment) -> None:
    """Check an untrusted amendment, apart from its signatures, against the trustee's copy of the record.

    Raises:
        StateError: It is already recorded, or the copy is out of date.
        VerificationError: It is invalid for this election.

    Spec: ACT-7
    """
    if amendment.number <= len(election.amendments):
        raise StateError(
            "Amendment {amendment} is already in the record.", amendment=amendment.number, check="ACT-7"
        )
    if amendment.number > len(election.amendments) + 1:
        raise StateError("This copy of the record lacks an earlier amendment; get the latest.", check="ACT-7")
    election.verify_proposed(amendment)


def verify_pending_act(
    folder: ActsFolder,
    name: str,
    now: float,
    *,
    means: VerifyOptions | None = None,
    progress: Progress = no_progress,
) -> tuple[SignedAct, PublicElection]:
    """Verify an act awaiting signatures (seal, opening, amendment, closing or minutes) before a trustee signs.

    It is checked against the trustee's untrusted copy of the record, before it is shown to them.
    Return the act and its election (for a seal, the proposed one). `now` comes from this machine's clock.

    Raises:
        StateError: The act is not pending (ACT-8), was withdrawn (ACT-11), is dated in the future (ACT-12), or comes
            too late (ACT-1, AMD-1).
        VerificationError: The act or the record is invalid.
        ParameterError: The proposed manifest breaks a rule (MAN).

    Spec: ACT-8, ACT-12, ACT-11
    """
    act = folder.read_any(name)
    record = folder.record
    if folder.is_in_force(name):
        raise StateError("The act {name} is already in force.", name=name, check="ACT-8", subject=name)
    folder.verify_not_withdrawn(name)
    verify_no_correction(folder, name)
    if record.is_cancelled():
        verify_not_cancelled(record.election())
    if isinstance(act, Opening):
        election = verify_proposed_opening(record.path, act, means=means, progress=progress)
        _verify_clock(election, name, act.time, election.timetable.opens, now)
    elif isinstance(act, Closing):
        election = verify_proposed_closing(record.path, act, means=means, progress=progress)
        _verify_clock(election, name, act.time, record.read(paths.OPEN, Opening).time, now)
    elif isinstance(act, PaperAct):
        if name != paper_name(act.number) or is_obsolete(folder, name) or not (closing := folder.closing()):
            raise StateError("This paper count is out of date; it can no longer be signed.", check="PAP-3")
        election = verify_proposed_paper(record.path, act, closing, means=means, progress=progress)
        _verify_clock(election, name, act.time, closing.time, now)
    elif isinstance(act, MinutesAct):
        election = verify_proposed_minutes(record.path, act, means=means, progress=progress)
        _verify_clock(election, name, act.time, record.read(paths.CLOSE, Closing).time, now)
    elif isinstance(act, Amendment):
        election = record.election()
        verify_proposed_amendment(election, act)
        verify_amendment_in_time(act, _verify_acts_match_log(record, election))
        _verify_clock(election, name, act.time, 0, now)
        verify_not_lapsed(election, act, now)
    else:
        election = _verify_pending_seal(folder)
    return act, election


def signable_acts(folder: ActsFolder) -> tuple[str, ...]:
    """Return the names of the proposed acts, without minutes that a proposed correction would replace."""
    return tuple(name for name in folder.proposed() if not _awaits_correction(folder, name))


def verify_no_correction(folder: ActsFolder, name: str) -> None:
    """Refuse to sign the minutes while a correction of the paper count is proposed: their quorum would void it."""
    if _awaits_correction(folder, name):
        raise StateError(
            "A correction of the paper count is proposed. It must be counted or withdrawn before the minutes are "
            "signed.",
            check="PAP-3",
        )


def _awaits_correction(folder: ActsFolder, name: str) -> bool:
    paper = folder.paper_proposal() if name == MINUTES else ""
    return bool(paper) and not folder.is_in_force(paper) and not is_obsolete(folder, paper)


def _verify_acts_match_log(record: RecordFolder, election: PublicElection) -> set[Kind]:
    """Check that no logged opening or amendment is left out of the files; return the kinds of entry in the log.

    The tool remembers only the log, which would be no protection if the files could differ from it.
    """
    kinds = set()
    amendments = []
    for _, entry in record.log(election).entries():
        kinds.add(entry.kind)
        if entry.kind == Kind.AMEND:
            amendments.append(entry.digest)
    if Kind.OPEN in kinds:
        record.read(paths.OPEN, Opening)
    # After a crash, the last file may not be logged yet.
    verify_amendment_order(replace(election, amendments=election.amendments[: len(amendments)]), amendments)
    return kinds


def _logged_kinds(record: RecordFolder) -> set[Kind]:
    """Return the kinds of entry (seal, opening, ballot and so on) found in the election's public log."""
    return {entry.kind for _, entry in record.log(record.election()).entries()}


def _verify_pending_seal(folder: ActsFolder) -> PublicElection:
    """Verify a proposed seal, which freezes an election's set-up, and return the election that it would seal.

    It may replace an earlier seal only before the vote opens.
    """
    proposed, drill = folder.proposed_election()
    verify_proposed_seal(proposed, drill, folder.proposed_circle())
    if not folder.record.has(paths.SEAL):
        return proposed
    if proposed.seal.supersedes != (folder.record.election().id,):
        raise VerificationError(
            "The pending seal does not replace the one in force here; get the latest copy.",
            check="ACT-1",
            subject=paths.SEAL,
        )
    if Kind.OPEN in _logged_kinds(folder.record):
        raise StateError("The vote has been opened; the seal can no longer change.", check="ACT-1")
    return proposed


def _verify_clock(election: PublicElection, name: str, time: int, known: int, now: float) -> None:
    """Raise `StateError` if an act to be signed is dated in the future, beyond the allowed clock skew.

    The future begins after both this machine's clock and `known`, a time that the record already holds.

    Spec: ACT-12
    """
    if time <= max(known, now) + MAX_CLOCK_SKEW:
        return
    values = {"name": name, "time": utc(time), "now": utc(now)}
    if election.manifest.software == UNSPECIFIED_SOFTWARE:  # only a board, which has no such command
        sentence = Phrase(
            "The act {name} is dated {time}, but this machine's clock shows {now}. Correct whichever clock is wrong. "
            "If it was the service's, wait until it has proposed the act again.",
            **values,
        )
    else:
        sentence = Phrase(
            "The act {name} is dated {time}, but this machine's clock shows {now}. Correct whichever clock is wrong. "
            "If it was the service's, a vote in a database proposes the act again by itself. In a folder, withdraw it "
            "first: evote withdraw DIR {name}",
            **values,
        )
    raise StateError(sentence, check="ACT-12", subject=name)


def verify_not_lapsed(election: PublicElection, act: Amendment, now: float) -> None:
    """Refuse an amendment of the voting hours if, by the trustee's own clock, the vote has already closed.

    Spec: AMD-1
    """
    if (
        act.change.what == "hours"
        and act.closes_early
        and now >= amendment_deadline(election.timetable, act.change)
    ):
        raise StateError(
            "This early closing had to be signed before {closes}, and this machine's clock shows {now}. Ask the "
            "organiser to propose another time.",
            now=utc(now),
            closes=utc(act.change.closes),
            check="AMD-1",
        )
    if act.change.what == "hours" and now >= election.timetable.closes:
        raise StateError(
            "The vote closed {closes}, and this machine's clock shows {now}: the closing can no longer be "
            "postponed. If the clock is wrong, correct it and sign again.",
            now=utc(now),
            closes=utc(election.timetable.closes),
            check="AMD-1",
        )
