# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of the voter's screens. No screen is ever told a choice, a reference or a code."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from evote._core.manifest.contests import AnyContest
from evote.web._hosting.screens.check_page import has_whole_log, page_settings
from evote.web._hosting.screens.counting_notices import counting_notices
from evote.web._hosting.screens.proxy_notices import proxy_notices
from evote.web._hosting.screens.question_text import subject_of
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.vote_state import VoteState
from evote.web._hosting.screens.vote_status import VoteStatus
from evote.web._hosting.screens.voter_contests import VoterContest, contests_without_candidates


def election_context(elections: Sequence[ShownElection], status: VoteStatus) -> dict[str, Any]:
    """Return what every screen knows of the elections that it shows together; `status` stands for them all."""
    manifests = [served.manifest for served in elections]
    is_over = status.ending or status.interrupted or status.phase == "counted"
    is_closed = bool(status.closed_early) or status.phase not in ("before", "open")
    return {
        "event": manifests[0].event,
        "phase": status.phase,
        "vote_status": status,
        "vote_state": VoteState(elections),
        "counting_notices": counting_notices(() if is_over else manifests, is_closed=is_closed),
        "is_test": manifests[0].mode == "TEST",
        "has_voting_codes": any(manifest.issuer for manifest in manifests),
        "has_witnesses": any(manifest.witnesses for manifest in manifests),
        "server_held_key": any(manifest.policy.is_server_held for manifest in manifests),
    }


def voter_context(ballots: Sequence[VoterContest]) -> dict[str, Any]:
    """Return what every screen knows of a signed-in voter's ballots."""
    may_finish = any(one.open and one.vote_status.phase == "grace" for one in ballots)
    return {"voter_contests": ballots, "may_finish": may_finish}


def dashboard_context(
    voter: str, ballots: Sequence[VoterContest], elections: Sequence[ShownElection]
) -> dict[str, Any]:
    """Return what `dashboard.html` shows besides the ballots."""
    ballots = [one for one in ballots if not one.vote_status.ending]
    return {
        "signed_in_as": voter,
        "done": sum(one.state == "voted" for one in ballots),
        "all": len(ballots),
        "without_candidates": list(contests_without_candidates(voter, elections)),
        "proxies": list(proxy_notices(voter, elections)),
    }


def ballot_context(
    ballot: VoterContest, ballots: Sequence[VoterContest], session_key: Callable[[str], str]
) -> dict[str, Any]:
    """Return what `vote.html` shows, and the settings of its script.

    Args:
        ballot: The one that the page casts.
        ballots: All of the voter's.
        session_key: Derives a key for a purpose, under which a tab encrypts something for its next page. The key must
            not outlast the voter's session.
    """
    served, others = ballot.served, [one for one in ballots if one is not ballot]
    issuer = served.manifest.issuer
    is_last = all(one.state == "voted" for one in others)
    settings = {
        "api": served.api,
        "election": served.public.id.hex(),
        "contest": ballot.contest.id,
        "voter": ballot.voter,
        "holder": ballot.holder,
        "open": ballot.open,
        "voted": ballot.state == "voted",
        "place": ballot.storage_name,
        "key": ballot.storage_secret("key"),
        "last": is_last,
        "audit": served.manifest.ballot_audit is not False,
        "needsCode": issuer is not None,
        "receiptKey": session_key(f"receipt of {ballot.storage_name}"),
        "draftKey": session_key(ballot.url),  # for a choice, while the language changes
        "credentialKey": session_key(f"credential of {issuer}"),
    }
    return {
        "voter_contest": ballot,
        "next": next((one for one in others if one.open), None),
        "weighted": served.manifest.is_weighted(ballot.contest.id),
        "shuffled_names": served.manifest.shuffled_names,
        "last": is_last,
        "settings": settings,
    }


def contest_page_context(served: ShownElection, contest: AnyContest) -> dict[str, Any]:
    """Return what `contest.html` shows: the candidates or questions of one contest."""
    return {
        "served": served,
        "contest": contest,
        "weighted": served.manifest.is_weighted(contest.id),
        "only_lists": subject_of([contest]) == "lists",
    }


def check_context(elections: Sequence[ShownElection]) -> dict[str, Any]:
    """Return what `proof.html` shows, and the settings of its script."""
    settings = [page_settings(served) for served in elections]
    return {"settings": settings, "early": not all(map(has_whole_log, elections))}
