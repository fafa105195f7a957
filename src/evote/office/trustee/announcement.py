# SPDX-License-Identifier: GPL-3.0-or-later
"""The text with which each trustee tells the electors how the election has ended.

A server that holds signatures on two sets of minutes can publish either, and both records verify. Any two quorums that
share a trustee share a memory, so electors can rely on minutes that a quorum has announced without reservation.

Spec: RMT-25
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from evote.board.record_folder import ElectionFolder
from evote.errors import TooEarly
from evote.languages import translate
from evote.office.trustee.history import ShownRecord, remember_record
from evote.office.trustee.memory import TrusteeMemory
from evote.office.trustee.unrecorded_acts import find_unrecorded
from evote.phrases import Phrase
from evote.record import MinutesAct, PaperAct
from evote.record.amendments import CANCELLED
from evote.record.sealed_election_data import PublicElection
from evote.storage.file_location_type import LocationLike, as_location
from evote.verify.audit import run_audit
from evote.verify.local_workers import options_with_cache, workers_for
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress, raise_first_finding


@dataclass(frozen=True, slots=True)
class EndAnnouncement:
    """What a trustee sends to the electors once the log has ended, from `announce_end`.

    Attributes:
        text: To send as it is, in the election's first language.
        digest: Of the adopted minutes, in hexadecimal, as verifiers print it.
        lacking: The reservations in the text: what was signed on this machine, and is not in the record.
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
    with options_with_cache(workers_for(folder, workers)) as means:
        report, state = run_audit(ElectionFolder(folder).record.path, "end", means, progress)
    raise_first_finding(report)
    if state is None or state.minutes is None:
        raise TooEarly(CANCELLED, check="END-1")
    election, adopted = state.election, state.minutes
    shown = ShownRecord(folder, election)
    memory = TrusteeMemory(election, None if share_file is None else as_location(share_file))
    has_memory = bool(memory.shown or memory.signed_acts)
    remember_record(shown, memory)
    # The minutes may mention a correction, but their figures are then in doubt all the same.
    reservations = [
        found.sentence
        for found in find_unrecorded(shown, memory)
        if isinstance(found.act, PaperAct) or found.statement not in adopted.remarks
    ]
    reservations += _other_minutes(election, adopted, memory)
    digest, language = adopted.signed_bytes().hex(), election.manifest.languages[0]
    first = Phrase(
        "Election {id} has ended. The digest of its minutes is {digest}.", id=election.id.hex(), digest=digest
    )
    lacking = tuple(translate(language, sentence) for sentence in reservations)
    return EndAnnouncement("\n".join([translate(language, first), *lacking]), digest, lacking, has_memory)


def _other_minutes(election: PublicElection, adopted: MinutesAct, memory: TrusteeMemory) -> Iterator[Phrase]:
    """Name the signed minutes that said more than the adopted ones. Their dates, the server's, prove no order."""
    signed = [(signer, act) for signer, act in memory.signed_acts if isinstance(act, MinutesAct)]
    for index, (signer, act) in enumerate(signed):
        later = {other.signed_bytes() for by, other in signed[index:] if by == signer}
        has_other_results = act.minutes != adopted.minutes and adopted.signed_bytes() not in later
        if has_other_results or any(line not in adopted.remarks for line in act.remarks.split("\n")):
            yield Phrase(
                "{name} signed minutes with other results or remarks, which are not in this record (act {digest}).",
                name=election.keys.trustee(signer)[1].name,
                digest=act.signed_bytes().hex()[:16],
            )
