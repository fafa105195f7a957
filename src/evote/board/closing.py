# SPDX-License-Identifier: GPL-3.0-or-later
"""Closing the vote on a board: the act that commits to the ballots and to who has voted.

Spec: BBD-4, ACT-3 to ACT-5, ACT-9, ACT-10
"""

from __future__ import annotations

from collections import Counter, defaultdict

from evote._core.protocol.record_building.acts import make_closing, make_turnout, verify_marks_match
from evote._core.record import paths
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Kind
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.operations_audit_log import election_detail
from evote._core.record.packed_tree import PackedTree, pack_tree
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import HOUR, Opening, turnout_span
from evote.board.attendance import read_marks
from evote.board.context import Context, act_path
from evote.board.copies import deleted_rows
from evote.board.grace import deleted_connections
from evote.board.log import ballots_head, log_documents, published_ballots
from evote.board.mark_signatures import minutes_of, verified_signatures
from evote.board.operations import step_event_rows
from evote.board.proxies import with_represented
from evote.board.roll_proofs import TREE
from evote.board.sealed_software import other_software_rows
from evote.board.state import State
from evote.board.stored_proxies import proxies_at
from evote.board.tables import RECORD
from evote.keys.sealed_election import roll_of


def propose_closing(board: Context, state: State, now: int) -> None:
    """Propose the closing of a vote whose ballots are all published; raise `StateError` if the marks differ (ACT-4)."""
    election = board.election
    marks = read_marks(board)
    minutes = minutes_of(marks)

    # With voting codes, each mark is signed (ELG-10).
    signatures = verified_signatures(board, marks)

    # Each unit has as many ballots of each weight as it has marks (ACT-4).
    units = roll_of(board.secret).hashes(minutes, election.id, signatures)
    ballots: defaultdict[str, Counter[int]] = defaultdict(Counter)
    for ballot in map(Ballot.from_bytes, published_ballots(board, state)):
        ballots[ballot.unit][ballot.weight] += 1
    head = ballots_head(board, state)
    for unit, hashes in units.items():
        verify_marks_match(unit, hashes.marked, ballots[unit])

    # The turnout by hour (ACT-9).
    hours: defaultdict[str, Counter[int]] = defaultdict(Counter)
    for (contest, _), minute in minutes.items():
        hours[contest][minute // HOUR * HOUR] += 1
    time = max(now, election.timetable.grace_ends)
    opened = Opening.from_bytes(board.tables.documents(state)[paths.OPEN]).time
    turnout = make_turnout(
        election.manifest, hours, turnout_span(opened, time, election.timetable.grace_ends)
    )

    # How many of them were represented (PRX-4).
    places = ((voter, contest) for contest, voter in minutes)
    turnout = with_represented(election.manifest, turnout, proxies_at(board, state), places)

    # The act commits to the log's ballots (ACT-10), and to the marks.
    trees, roots = {}, {}
    for unit, hashes in units.items():
        trees[TREE + unit] = tree = pack_tree(hashes.marks())
        roots[unit] = hashes.marked, PackedTree(tree.__getitem__, len(hashes.hashes)).root()
    act = make_closing(election, board.secret.service_keys.register, time, head, roots, turnout)
    board.propose(state, "close", act, private=trees)


def log_closing(board: Context, state: State, act: SignedAct) -> None:
    """Log the signed closing, and delete the rows that detect copies, and those of the grace period."""
    rows = {**log_documents(board, state, {Kind.CLOSE: {paths.CLOSE: act}}), act_path("close"): None}
    rows[RECORD + paths.CLOSING_CHECKPOINT] = rows[RECORD + CHECKPOINT]
    deleted = {**deleted_rows(board), **deleted_connections(board)}
    alerts = other_software_rows(board, state, "Closed")
    event = step_event_rows(board, "closed", election_detail(state.election), beside=alerts)
    board.tables.commit(state, rows, {**event, **deleted}, stage="closed", pending=b"")
