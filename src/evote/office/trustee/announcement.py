# SPDX-License-Identifier: GPL-3.0-or-later
"""The text with which each trustee tells the electors how the election has ended.

A server that holds signatures on two sets of minutes can publish either, and both records verify. Any two quorums that
share a trustee share a memory, so electors can rely on minutes that a quorum has announced without reservation.

Spec: RMT-25
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from evote._core.record.amendments import CANCELLED
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import MinutesAct
from evote.errors import TooEarly
from evote.languages import translate
from evote.office.ceremony.replaced_keys import KeyNotes
from evote.office.trustee.history import ShownRecord, remember_record
from evote.office.trustee.memory import TrusteeMemory
from evote.office.trustee.unrecorded_acts import UnrecordedAct, find_unrecorded
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import LocationLike, as_location
from evote.verify.audit import run_audit
from evote.verify.local_workers import options_with_cache
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress, raise_first_finding


@dataclass(frozen=True, slots=True)
class EndAnnouncement:
    """What a trustee sends to the electors once the log has ended, from `announce_end`.

    Attributes:
        text: To send as it is, in the election's first language.
        digest: Of the adopted minutes, in hexadecimal, as verifiers print it.
        lacking: The reservations in the text: what was signed or tested on this machine, and is not in the record.
        has_memory: Whether this machine remembers a part in the count. If not, it knows of no reservation.
    """

    text: str
    digest: str
    lacking: tuple[str, ...]
    has_memory: bool


def announce_end(
    folder: LocationLike,
    share_file: LocationLike | None = None,
    *,
    workers: int | None = 1,
    progress: Progress = no_progress,
) -> EndAnnouncement:
    """Verify an ended record against what this machine has seen and signed, and return the text for the electors.

    It needs no share, which may be destroyed by then. Nothing is sent.

    Args:
        folder: The election folder, or a copy; untrusted.
        share_file: Only for one that was not on a disk, since the memory is then beside its place.

    Raises:
        TooEarly: The log has not ended, or the vote was cancelled (END-1).
        VerificationError: The record is invalid, or contradicts one that this machine has seen.
        CouldNotCheck: This machine has seen a longer log (BRD-15).

    Spec: RMT-25
    """
    folder = as_location(folder)
    with options_with_cache(folder, workers) as means:
        report, state = run_audit(ElectionFolder(folder).record.path, "end", means, progress)
    raise_first_finding(report)
    if state is None or state.minutes is None:
        raise TooEarly(CANCELLED, check="END-1")
    election = state.election
    adopted = state.minutes
    shown = ShownRecord(folder, election)
    share_file = None if share_file is None else as_location(share_file)
    memory = TrusteeMemory(election, share_file)
    has_memory = bool(memory.shown or memory.signed_acts)
    remember_record(shown, memory)
    reservations = [
        found.sentence
        for found in find_unrecorded(shown, memory)
        if not _is_settled(found, adopted, shown, memory)
    ]
    reservations += _other_minutes(election, adopted, memory)
    if KeyNotes(folder, election.keys, share_file).is_replaced:  # the others can count without this trustee
        reservations.append(
            Phrase(
                "A newer key was made for this election, yet the vote was opened under the earlier one (rule KEY-16)."
            )
        )
    digest = adopted.signed_bytes().hex()
    language = election.manifest.languages[0]
    first = Phrase(
        "Election {id} has ended. The digest of its minutes is {digest}.", id=election.id.hex(), digest=digest
    )
    lacking = tuple(translate(language, sentence) for sentence in reservations)
    checked = Phrase("The seats and winners were checked against the votes.")
    lines = [
        first,
        checked,
        *(Phrase("Reservation: {sentence}", sentence=sentence) for sentence in reservations),
    ]
    return EndAnnouncement(
        "\n".join(translate(language, line) for line in lines), digest, lacking, has_memory
    )


def _signed_by(trustee: str, memory: TrusteeMemory) -> list[bytes]:
    """Return the digests that a trustee has signed, in order. The dates of acts are the server's, and prove none."""
    return [act.signed_bytes() for signer, act in memory.signed_acts if signer == trustee]


def _is_settled(found: UnrecordedAct, adopted: MinutesAct, shown: ShownRecord, memory: TrusteeMemory) -> bool:
    """Minutes that mention a paper act still have doubtful figures, unless its signer went on to sign those."""
    if found.statement not in adopted.remarks:
        return False
    if not isinstance(found.act, PaperAct):
        return True
    signed = _signed_by(found.trustee, memory)
    later = signed[signed.index(found.act.signed_bytes()) :]
    return any(act.signed_bytes() in later for act in shown.paper_acts[-1:])


def _other_minutes(election: PublicElection, adopted: MinutesAct, memory: TrusteeMemory) -> Iterator[Phrase]:
    """Name the minutes that were signed after the adopted ones, or that said more than minutes never signed here."""
    for signer, act in memory.signed_acts:
        if not isinstance(act, MinutesAct):
            continue
        signed = _signed_by(signer, memory)
        says = act.remarks.split("\n")
        if adopted.signed_bytes() in signed:
            is_lacking = signed.index(act.signed_bytes()) > signed.index(adopted.signed_bytes())
        else:
            is_lacking = act.minutes != adopted.minutes or any(line not in adopted.remarks for line in says)
        if is_lacking:
            yield Phrase(
                "{name} signed other minutes, which are not in this record (act {digest}).",
                name=election.keys.trustee(signer)[1].name,
                digest=act.signed_bytes().hex()[:16],
            )
