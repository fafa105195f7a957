# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a member stands in a vote, and who has yet to vote. `VoterContest.open` decides, as on the voter's pages."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Final, Literal
from uuid import UUID

from evote.board.proxies import holder_of
from evote.office.box.attendance_reader import AttendanceReader, is_on_draft_roll
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.files import is_file
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.vote_status import vote_status_of
from evote.web._hosting.screens.voter_contests import VoterContest
from evote.web._hosting.served_election import ELECTION_FAILURES, ServedElection
from evote.web.elections.embedded_election import SealedVotes

VoterState = Literal[
    "not-eligible", "not-open", "can-vote", "voted", "represented", "missed", "cancelled", "unknown"
]
"""Where a member stands in a vote, as `Vote.state_of` returns it."""
ReadMarks = Callable[[str], Mapping[str, str]]
"""Returns a voter's status in each of their contests, and writes nothing; nothing for a stranger."""
_UNSTORABLE: Final = re.compile(r"[\x00\ud800-\udfff]")


def state_of(name: str, member: object, read: Callable[[str], VoterState]) -> VoterState:
    """Return what `read` says of a member, without ever raising; see `Vote.state_of`."""
    if not isinstance(member, str | int | UUID) or _UNSTORABLE.search(voter := str(member)):
        return "not-eligible"
    try:
        with one_page():
            return read(voter)
    except ELECTION_FAILURES as error:  # the host's page must not fail with the vote
        log_for_operator(f"A member's state in the vote {name} cannot be read: {error}")
        return "unknown"


def state_in_folder(sealed: SealedVotes, name: str, folder: Path, voter: str) -> VoterState:
    """Return a member's state in a vote that a folder holds."""
    if not is_file(folder / DRAFT_FILE):  # deleted or lost
        return "unknown"
    if not (served := sealed.get(name, read_only=True)):
        return "not-open" if is_on_draft_roll(folder / "private", voter) else "not-eligible"
    return "unknown" if served.is_purged else state_in(served, voter, AttendanceReader(served.box).status)


def state_in(served: ShownElection, voter: str, read_marks: ReadMarks) -> VoterState:
    """Return a member's state in a sealed vote."""
    status = vote_status_of(served)
    if status.phase == "before":  # a changed roll may name contests that the seal does not have yet
        return "not-open" if read_marks(voter) else "not-eligible"
    if not (ballots := list(_ballots_concerning(served, voter, read_marks))):
        return "not-eligible"
    if status.ending:
        return "cancelled"
    if status.restore == "stopped":  # marks are lost for good
        return "unknown"
    return _state_by_ballots(voter, ballots, is_open=status.phase == "open")


def _state_by_ballots(voter: str, ballots: list[VoterContest], *, is_open: bool) -> VoterState:
    to_cast = [ballot for ballot in ballots if ballot.holder in (None, voter)]
    if any(ballot.open for ballot in to_cast):
        return "can-vote"
    if is_open and any(ballot.state != "voted" for ballot in to_cast):  # suspended or halted
        return "not-open"
    if any(ballot.state == "voted" for ballot in to_cast):
        return "voted"
    if is_open or any(ballot.open or ballot.state == "voted" for ballot in ballots):
        return "represented"
    return "missed"


def _ballots_concerning(served: ShownElection, voter: str, read_marks: ReadMarks) -> Iterator[VoterContest]:
    """Yield a member's own ballots, also those given away, and those that they hold by proxy."""
    status = vote_status_of(served)
    proxies = {proxy.giver: proxy for proxy in served.proxies(voter)}
    for owner in {voter, *proxies}:
        for contest_id, state in read_marks(owner).items():
            contest, holder = served.contest(contest_id), holder_of(proxies, owner, contest_id)
            if contest.has_candidates and voter in (owner, holder):
                yield VoterContest(served, contest, state, status, owner, holder)


def open_contests(served: ShownElection) -> set[str]:
    """Return the ids of the contests in which a ballot can be begun now."""
    status = vote_status_of(served)
    return {
        contest.id
        for contest in served.manifest.contests
        if contest.has_candidates and VoterContest(served, contest, "not voted", status, "").open
    }


def yet_to_vote(served: ServedElection | None) -> list[str]:
    """Return the ids of those who could begin a ballot now; see `Vote.yet_to_vote`."""
    if served is None or served.is_purged:
        return []
    if not (contests := open_contests(served)):
        return []
    return casters_of(served, AttendanceReader(served.box).uncast(contests))


def casters_of(served: ShownElection, places: Iterable[tuple[str, str]]) -> list[str]:
    """Return the sorted ids of those who cast some ballots, given the voter and the contest of each."""
    proxies = served.all_proxies
    # The roll comes sorted, and keeping its order makes the sort nearly linear.
    return sorted(dict.fromkeys(holder_of(proxies, voter, contest) or voter for voter, contest in places))
