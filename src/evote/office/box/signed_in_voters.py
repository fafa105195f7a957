# SPDX-License-Identifier: GPL-3.0-or-later
"""Connecting a signed-in voter for all their ballots, so that they may cast each of them in the grace period.

Spec: BOX-8, PRX-3
"""

from __future__ import annotations

from evote._core.protocol.casting_rules import floor_to_minute
from evote.board.proxies import holder_of
from evote.office.box.election_phase import Phase, is_past_grace
from evote.office.box.proxies import read_proxies
from evote.office.box.proxy_connections import note_connection
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from evote.storage.election.restore_marker import restriction


def connect_signed_in(context: BoxContext, voter: str, signed_in_at: float) -> None:
    """Mark as in progress every ballot that a voter may still cast; see `BallotBox.connect`."""
    if context.phase not in (Phase.OPEN, Phase.GRACE) or restriction(context.directory):
        return
    election, now = context.election, context.clock()
    if signed_in_at >= election.timetable.closes or is_past_grace(election.timetable, now):
        return
    proxies = read_proxies(context.private)
    givers = [proxy.giver for proxy in proxies.values() if proxy.holder == voter]
    for elector in (voter, *givers):
        for contest, right in context.rights(elector).items():
            if election.is_suspended(contest) or not election.manifest.contest(contest).has_candidates:
                continue
            is_theirs_to_cast = (holder_of(proxies, elector, contest) or elector) == voter
            if elector == voter:  # even if they have given a proxy, which may yet be revoked
                note_connection(context, voter, contest, in_person=True)
            if is_theirs_to_cast and right.state == Attendance.NONE:
                if elector != voter:
                    note_connection(context, elector, contest, in_person=False)
                context.register.connect(elector, contest, floor_to_minute(now))
