# SPDX-License-Identifier: GPL-3.0-or-later
"""Amendments and paper acts that a trustee has signed and a record lacks, and the line that says so in the minutes.

A withdrawal is only the server's word: it may have kept a quorum's signatures, and shown the act to the voters.
Refusing such a record would block honest votes, so the act is made public instead.

An honest office or server writes the minutes' line itself for each signature that it holds on a withdrawn or lapsed
act. That spares the committee a round of signatures, and no client relies on it.

Spec: RMT-24
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from evote._core.record.amendments import BEFORE_CLOSING, Amendment
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct
from evote.languages import translate
from evote.notices import notice
from evote.office.ceremony.share_check_and_destruction import read_destructions
from evote.office.count.remarks_for_minutes import Remarks, propose_with_remarks
from evote.office.trustee.decisions import add_decisions, has_decisions, read_decisions
from evote.office.trustee.history import ShownRecord
from evote.office.trustee.memory import TrusteeMemory
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import (
    MINUTES,
    ActsFolder,
    amendment_name,
    amendment_number,
    paper_name,
)
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location

_RULE: Final = "RMT-24"
_CHANGES: Final = {
    "reference-key": Phrase("a new key for receipts"),
    "hours": Phrase("new hours"),
    "software": Phrase("other software"),
    "suspend": Phrase("a suspension"),
    "resume": Phrase("a resumption"),
    "cancel": Phrase("a cancellation"),
}


@dataclass(frozen=True, slots=True)
class UnrecordedAct:
    """An act that a trustee has signed, and that a record lacks.

    Attributes:
        sentence: Says so. It has no text that the server has chosen since the seal.
        statement: The same in the election's first language, as a line of the minutes.
        is_proposed: Whether the act is still proposed, and could enter the record.
    """

    trustee: str
    act: Amendment | PaperAct
    sentence: Phrase
    statement: str
    is_proposed: bool = False

    @classmethod
    def of(
        cls, election: PublicElection, trustee: str, act: Amendment | PaperAct, *, is_proposed: bool = False
    ) -> UnrecordedAct:
        """Word the signature of the trustee with this id."""
        if isinstance(act, Amendment):
            what = Phrase(
                "amendment {number} ({change})", number=act.number, change=_CHANGES[act.change.what]
            )
        else:
            what = Phrase("paper count {number}", number=act.number)
        sentence = Phrase(
            "{name} signed {act}, which is not in this record (rule RMT-24, act {digest}).",
            name=election.keys.trustee(trustee)[1].name,
            act=what,
            digest=act.signed_bytes().hex()[:16],
        )
        return cls(trustee, act, sentence, translate(election.manifest.languages[0], sentence), is_proposed)


def find_unrecorded(
    shown: ShownRecord,
    memory: TrusteeMemory,
    trustee: str = "",
    known: Iterable[SignedAct] = (),
    *,
    duty: str = MINUTES,
) -> list[UnrecordedAct]:
    """Return what a trustee has signed on this machine and a record lacks; without an id, what any trustee has.

    Args:
        known: Further acts that do not count as lacking, such as the one that is being signed.
        duty: The name of the act to sign, or `decrypt`.
    """
    election = shown.election
    found = []
    present = {act.signed_bytes() for act in (*election.amendments, *known)}
    for signer, act in memory.signed_acts:
        if not isinstance(act, Amendment | PaperAct) or trustee not in ("", signer):
            continue
        if isinstance(act, PaperAct):
            present.update(logged.signed_bytes() for logged in shown.paper_acts)
        if act.signed_bytes() not in present:
            found.append(UnrecordedAct.of(election, signer, act, is_proposed=_may_enter(shown, act, duty)))
    return found


def _may_enter(shown: ShownRecord, act: Amendment | PaperAct, duty: str) -> bool:
    """Tell whether an act is still proposed. Its file alone will not do, since the server can leave it there."""
    if duty == MINUTES:
        return False
    if isinstance(act, PaperAct):
        return act.number == len(shown.paper_acts) + 1 and shown.is_proposed(paper_name(act.number), act)
    if act.change.what in BEFORE_CLOSING and not amendment_number(duty):  # the vote is being closed, or is
        return False
    is_next = act.number == len(shown.election.amendments) + 1
    return is_next and shown.is_proposed(amendment_name(act.number), act)


def note_signers(folder: ActsFolder, name: str) -> None:
    """At the office, keep the line of each trustee who has signed an act that is withdrawn or has lapsed.

    Their tools would ask for these lines later, at the cost of another round of signatures.
    """
    act = folder.read_any(name)
    if not isinstance(act, Amendment | PaperAct):
        return
    election = folder.record.election()
    if isinstance(act, Amendment) and act.closes_early and election.manifest.policy.is_server_held:
        return  # the server has only been too slow for its own deadline, and proposes it again (RMT-21)
    if act.election == election.id and _may_change_minutes(folder.directory, election):
        signers = folder.signatures_received(name, election.keys).act.signers
        lines = [UnrecordedAct.of(election, signer, act).statement for signer in signers]
        add_decisions(folder.directory, election, lines)


def note_lapsed_amendments(directory: Location, *, actor: str, now: float) -> None:
    """Do the same once there are minutes, for an amendment that nobody has withdrawn: it is now too late (AMD-4)."""
    folder = ActsFolder(directory)
    for name in filter(amendment_number, folder.proposed()):
        note_signers(folder, name)
        complete_proposed_minutes(directory, actor=actor, now=now)


def missing_statements(directory: Location, remarks: str) -> list[str]:
    """Return the lines of RMT-24 that a folder keeps for the minutes, and that these remarks lack."""
    if not has_decisions(directory):
        return []
    lines = read_decisions(directory, ElectionFolder(directory).election(), missing_from=remarks)
    return [line for line in lines if _RULE in line]


def complete_proposed_minutes(directory: Location, *, actor: str, now: float) -> None:
    """At the office, propose the minutes again if they lack such a line, since its trustee could not sign them."""
    office = ElectionFolder(directory)
    if not (office.is_office and ActsFolder(directory).has(MINUTES)):
        return
    remarks = Remarks(directory).proposed()
    missing = missing_statements(directory, remarks)
    if missing and _may_change_minutes(directory, election := office.election()):
        if ActsFolder(directory).is_signed(MINUTES, election.keys):
            notice(
                "The minutes must mention an act that is not in the record. They have changed, so "
                "everybody signs again."
            )
        propose_with_remarks(directory, "\n".join([*remarks.splitlines(), *missing]), actor=actor, now=now)


def _may_change_minutes(directory: Location, election: PublicElection) -> bool:
    """Whoever has destroyed their share could not sign again."""
    return not Remarks(directory).are_final() and not any(read_destructions(directory, election))
