# SPDX-License-Identifier: GPL-3.0-or-later
"""The count on a board: the sums, their opening, ties, the minutes and the record's end.

Decryption shares stay in the private table until every tie is decided, since a quorum's shares reveal the result.

Spec: SUM-3, RES, SEA-6, MIN-2, END
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from hashlib import sha256
from typing import Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, verify_drawing
from evote._core.protocol.ballot_verification import BallotAuditor, invalid_ballot
from evote._core.protocol.minutes_derivation import MinutesContext, key_holders
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.record_building.acts import make_end, make_minutes_act
from evote._core.protocol.record_building.count import (
    Decided,
    decide,
    outcome_files,
    result_files,
    share_files,
    sum_files,
)
from evote._core.protocol.sum_verification import ClosingPoint, ContestCount, expected_sums, needs_opening
from evote._core.protocol.tally import TallyResult
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import election_detail
from evote._core.record.paper import PaperAct
from evote._core.record.quorum_text import describe_need
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, Opening
from evote._core.record.tally import DecryptionShare, Sum
from evote.board.context import Context, act_path
from evote.board.log import log_documents, published_ballots, record_rows
from evote.board.operations import due_events, step_event_rows
from evote.board.paper import paper_acts
from evote.board.remarks import collected_remarks
from evote.board.sealed_software import other_software_rows
from evote.board.state import State
from evote.board.tables import damaged_row
from evote.errors import ProtocolError, StateError
from evote.tally.combine import has_spare_share, open_sum


def publish_sums(board: Context, state: State) -> None:
    """Verify the published ballots again, add them up, and log the sums that the sealed plan opens."""
    auditor = BallotAuditor(board.election)
    for index, ballot in enumerate(published_ballots(board, state)):
        auditor.add(index, ballot)
    auditor.finish()
    if auditor.findings:
        raise invalid_ballot(auditor.findings[0])
    sums = expected_sums(
        board.election, _closing_point(board, board.tables.documents(state)), auditor.tallies
    )
    alerts = other_software_rows(board, state, "Counted")
    event = step_event_rows(board, "tally-started", election_detail(state.election), beside=alerts)
    board.tables.commit(
        state, log_documents(board, state, {Kind.SUM: sum_files(sums)}), event, stage="decrypt"
    )


def _closing_point(board: Context, files: Mapping[str, bytes]) -> ClosingPoint:
    key = board.secret.service_keys.log.note_key
    head = Checkpoint.from_note(files[paths.CLOSING_CHECKPOINT], key)
    state = board.tables.state()
    return ClosingPoint(head.size, head.root, (state.amendments or 0) - (state.late_amendments or 0))


def read_sums(board: Context, state: State) -> dict[str, Sum]:
    """Return the published sums by name."""
    files = board.tables.documents(state)
    names = {name: paths.sum_path(name) for name in board.election.sum_names}
    return {name: Sum.from_bytes(files[path]) for name, path in names.items() if path in files}


def _open_sums(board: Context, state: State) -> TallyResult | None:
    """Open the sums with the shares that have come; None if those are no quorum's, or fail while others may come."""
    election = board.election
    sums = read_sums(board, state)
    needed = [name for name, total in sums.items() if needs_opening(total)]
    if needed and describe_need(election.keys, state.decrypted):
        return None
    shares = {name: [_read_share(board, name, trustee) for trustee in state.decrypted] for name in needed}
    try:
        openings = {name: open_sum(election, total, shares.get(name, ())) for name, total in sums.items()}
    except ProtocolError as error:
        # Another trustee's shares may still open the sum (SHR-6).
        if error.check == "OPN-2" and has_spare_share(election.keys, state.decrypted):
            return None
        raise
    return TallyResult.of(election, sums, openings, [share for of_sum in shares.values() for share in of_sum])


def awaits_shares(board: Context, state: State) -> bool:
    """Tell whether another trustee's shares could help: there is no quorum yet, or its shares do not open a sum."""
    keys = board.secret.election.keys
    if describe_need(keys, state.decrypted):
        return True
    return has_spare_share(keys, state.decrypted) and _open_sums(board, state) is None


def _read_share(board: Context, unit: str, trustee: str) -> DecryptionShare:
    name = paths.share_path(unit, trustee)
    data = board.tables.private.get(name)
    if data is None:
        raise damaged_row(name)
    return DecryptionShare.from_bytes(data)


def lots_row(board: Context, name: str, tie: DrawingSubject) -> str:
    """Return the name of the private row that keeps the lots of a question's tie."""
    if not board.secret.election.manifest.paper:
        return paths.lots_path(name)
    # A correction may bring another tie, and then this one again, which is not drawn twice (PAP-3).
    return f"{paths.lots_path(name)}/{tie.context(1).hex()}"


def _kept_drawing(board: Context, name: str, tie: DrawingSubject) -> Drawing | None:
    data = board.tables.private.get(lots_row(board, name, tie))
    return None if data is None else Drawing.from_bytes(data)


def verify_not_drawn_otherwise(board: Context, drawings: Mapping[str, Drawing]) -> None:
    """Raise `StateError` if other lots have already decided one of these questions."""
    for name, drawing in drawings.items():
        kept = _kept_drawing(board, name, drawing.subject)
        if kept is not None and kept != drawing:
            raise StateError(
                "Other lots were already drawn for {name}.", name=name, check="LOT-6", subject=name
            )


def verify_lots_taken(board: Context, drawings: Mapping[str, Drawing]) -> None:
    """Raise `StateError` if one of these drawings has decided nothing."""
    for name, drawing in drawings.items():
        if not _kept_drawing(board, name, drawing.subject):
            raise StateError("No tie awaits a drawing for {name}.", name=name, check="LOT-6", subject=name)


def _totals(tally: TallyResult, paper: Sequence[PaperAct]) -> Sequence[ContestCount]:
    return add_paper(tally.counts, paper[-1]) if paper else tally.counts


def _decide(board: Context, counts: Sequence[ContestCount], given: Mapping[str, Drawing]) -> Decided:
    def find_drawing(name: str, subject: DrawingSubject) -> Drawing | None:
        drawing = _kept_drawing(board, name, subject) or given.get(name)
        if drawing:
            verify_drawing(drawing, subject)
        return drawing

    return decide(board.election, counts, find_drawing)


def open_ties(board: Context, state: State) -> dict[str, DrawingSubject]:
    """Return the subjects of the drawings that the count awaits, by question."""
    if state.stage != "decrypt":
        return {}
    tally = _open_sums(board, state)
    if tally is None:
        return {}
    return _decide(board, _totals(tally, paper_acts(board, state)), given={}).ties


def publish_result(
    board: Context, state: State, now: int, given: Mapping[str, Drawing]
) -> Literal["trustees", "lots", "advanced"]:
    """Publish shares, results, seats and minutes at once, and propose their adoption; or say what is still awaited."""
    tally = _open_sums(board, state)
    if tally is None:
        return "trustees"

    election = board.election
    tables = board.tables
    paper = paper_acts(board, state)
    counts = _totals(tally, paper)

    # Lots are stored as soon as they decide a tie, so that no others can replace them (LOT-6).
    decided = _decide(board, counts, given)
    rows = {lots_row(board, name, lots.subject): lots.to_bytes() for name, lots in decided.drawings.items()}
    if new := {row: data for row, data in rows.items() if row not in tables.private}:
        tables.commit(state, private=new)
        return "advanced"

    # Nothing is published before every tie is decided (SEA-6).
    if decided.ties:
        return "lots"

    # The software may have changed since the sums. Its alert precedes the result (EVT-2).
    if alerts := other_software_rows(board, state, "Counted"):
        tables.commit(state, private=alerts)
        return "advanced"

    files = tables.documents(state)
    opening = Opening.from_bytes(files[paths.OPEN])
    closing = Closing.from_bytes(files[paths.CLOSE])
    holders = key_holders(election, tally.shares)
    course = MinutesContext(opening, closing, _closing_point(board, files), holders, paper, counts)
    derived = outcome_files(election, course, decided.outcomes, decided.drawings)
    logged = {Kind.SHARE: share_files(tally.shares), Kind.RESULT: result_files(tally.openings)}
    if state.is_corrected:  # they are in the log already
        logged = {}
    act = make_minutes_act(election, closing, now, _digests(files, derived), collected_remarks(board))
    board.propose(state, "minutes", act, {**log_documents(board, state, logged), **record_rows(derived)})
    return "advanced"


def end_record(board: Context, state: State, act: SignedAct) -> None:
    """Publish the adopted minutes, and end the log."""
    minutes = {paths.MINUTES: act}
    board.tables.documents(state)  # the log must not end over a damaged file
    events = due_events(board, state)
    digests = board.tables.digests(state) | {
        name: one.digest() for name, one in {**events, **minutes}.items()
    }
    end = make_end(board.election, digests, digests.__getitem__)
    rows = {
        **record_rows(minutes),
        **log_documents(board, state, {Kind.EVENT: events, Kind.END: {paths.END: end}}),
    }
    board.tables.commit(state, {**rows, act_path("minutes"): None}, stage="ended", pending=b"")


def _digests(files: Mapping[str, bytes], unwritten: Mapping[str, Document]) -> Callable[[str], bytes]:
    """Return a function that hashes a file of the record, or one that is about to enter it."""
    return lambda name: unwritten[name].digest() if name in unwritten else sha256(files[name]).digest()
