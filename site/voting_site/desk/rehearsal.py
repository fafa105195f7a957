# SPDX-License-Identifier: GPL-3.0-or-later
"""Rehearsals: test copies of a draft in which the program acts as the bureau and as most voters."""

from __future__ import annotations

import random
import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import replace
from typing import Final

from django.utils.translation import gettext_lazy as _

from evote import Office
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.regime import SECOND_ROUND_SUFFIX, is_second_round
from evote._core.manifest.templates import invent_candidates
from evote._core.manifest.validation import check_capacity
from evote.box import Phase
from evote.errors import ParameterError
from evote.frontend.files import make_folder, move, remove_tree
from evote.manifest import Draft, Timetable
from evote.testing.demo.scripted_bureau import hold_ceremony, hold_tally, plan_answers
from evote.testing.demo.synthetic_voters import VotingPlan, cast_all
from evote.verify import Engine
from evote.verify.log_audit import Progress
from voting_site.desk.election_folders import DeskElection, desk_file
from voting_site.desk.election_templates import new_origin, parameters_for_tests
from voting_site.desk.encrypted_election_transfer import discard
from voting_site.desk.roll import voter_import
from voting_site.desk.roll.voter_table import VoterTable
from voting_site.votes import Vote, all_votes

Working = Callable[[object], AbstractContextManager[Progress]]
"""Is entered with the title of each long step."""
MANUAL_VOTERS: Final = 3
"""How many made-up voters are left for the organiser to try; they come first."""
_SYNTHETIC_VOTERS: Final = 12
_WEEK: Final = 7 * 86_400


def rehearsal_id(real: DeskElection) -> str:
    """Return the `desk_id` of the vote that is an election's rehearsal on the server."""
    return f"rehearsal of {real.notes.id or real.folder.name}"


def server_rehearsal_of(real: DeskElection) -> Vote | None:
    """Return the vote of an election's rehearsal on the server, or None if it has none."""
    wanted = rehearsal_id(real)
    return next((vote for vote in all_votes() if vote.rehearsal and vote.desk_id == wanted), None)


def discard_rehearsal(real: DeskElection) -> None:
    """Delete the rehearsal that a laptop made of an election, if there is one."""
    if real.rehearsal.exists and real.rehearsal.notes.rehearsal:
        discard(real.rehearsal.folder)


def rehearse(real: DeskElection, working: Working) -> DeskElection:
    """Create an election's rehearsal (a test copy for practice), open its vote and return it.

    It replaces any earlier rehearsal of that election.
    """
    rehearsal = DeskElection(desk_file("rehearsing") / real.name)
    remove_tree(rehearsal.folder)
    make_folder(rehearsal.folder.parent, mode=0o700)
    build_rehearsal(real, rehearsal, working, parameters_for_tests())
    discard_rehearsal(real)
    move(rehearsal.folder, real.rehearsal.folder)
    return real.rehearsal


def build_rehearsal(real: DeskElection, rehearsal: DeskElection, working: Working, parameters: str) -> None:
    """Make a test copy of an election in a new folder, open its vote, and let most of its made-up voters vote."""
    draft, notes = _rehearsal_draft(real.office.draft, parameters), real.notes
    Office.create(rehearsal.folder, draft, attachments=real.office.attachments())
    number_name = voter_import.number_name(real) or notes.number_name  # made-up voters are no doctors
    rehearsal.update_notes(
        rehearsal=True, zone=notes.zone, organiser=notes.organiser, number_name=number_name
    )
    table = _sample_voters(draft)
    voter_import.import_table(rehearsal, table)
    with working(_("Creating a key")):
        hold_ceremony(rehearsal.folder)
        rehearsal.office.seal()
        rehearsal.office.open_vote()
    crowd = [row["voter_id"] for row in table.rows.values()][MANUAL_VOTERS:]
    contested = draft.replace(
        contests=[contest for contest in draft.contests if contest.has_candidates] or draft.contests
    )
    choices = plan_answers(contested, _SYNTHETIC_VOTERS, random.Random()).choices.values()  # noqa: S311 - a crowd
    with working(_("Made-up voters are voting")) as progress:
        cast_all(rehearsal.folder, VotingPlan(dict(zip(crowd, choices, strict=True))), Engine(), progress)


def _rehearsal_draft(draft: Draft, parameters: str = "") -> Draft:
    """Return a test copy of an election draft for a rehearsal, with the same contests and trustees.

    It is open for a week, and is counted however few people vote.
    """
    for name, question in draft.questions.items():
        draft = draft.with_question(name, question.replace(drawing=()))
    now = int(time.time())
    copy = Draft.make(  # type: ignore[call-arg]
        version=draft.version,
        parameters=parameters or parameters_for_tests(),
        origin=new_origin(draft.event) + SECOND_ROUND_SUFFIX * is_second_round(draft),
        event=draft.event,
        title=draft.title,
        languages=draft.languages,
        timetable=Timetable.make(opens=now - 60, closes=now + _WEEK),
        contests=[
            contest.replace(accept_small=None, sections=contest.sections[:1]) for contest in draft.contests
        ],
        policy=draft.policy,
        regime=draft.regime,
        round=draft.round,
    )
    return copy.replace(
        sign_in=draft.sign_in if draft.permits("sign_in") else None,
        ballot_audit=draft.ballot_audit,
        shuffled_names=draft.shuffled_names if draft.permits("shuffled_names") else None,
        contests=[_shortened(copy, contest) for contest in copy.contests],
    )


def _shortened(draft: Draft, contest: AnyContest) -> AnyContest:
    """Drop the last options of rankings and judgments that a small key cannot hold, and say so in their titles."""
    whole = {question.id: question for question in contest.questions if question.preferential}
    kept = {question.id: len(question.options) for question in whole.values()}
    while max(kept.values(), default=0) > 2 and not _fits(draft, contest):
        # Each option takes a counter per grade or, with this roll, four per ranked option (RNK-3).
        longest = max(
            (question for question in whole.values() if kept[question.id] > 2),
            key=lambda question: kept[question.id] * (len(question.scale) or 4 * kept[question.id]),
        )
        number = kept[longest.id] = kept[longest.id] - 1
        if longest.none_of_the_above not in longest.ids[:number]:
            longest = longest.with_none_of_the_above(None)
        words = _("%(title)s (rehearsal with the first %(number)s options only)")
        contest = contest.with_question(
            longest.replace(
                title=words % {"title": longest.title[:900], "number": number},
                options=longest.options[:number],
                result=longest.result.replace(seats=min(longest.seats, number)),
            )
        )
    return contest


def _fits(draft: Draft, contest: AnyContest) -> bool:
    try:
        check_capacity(draft, contest, MANUAL_VOTERS + _SYNTHETIC_VOTERS)
    except ParameterError:
        return False
    return True


def _sample_voters(draft: Draft) -> VoterTable:
    contests = ";".join(contest.id for contest in draft.contests)
    rows = {}
    for number, person in enumerate(invent_candidates(101, MANUAL_VOTERS + _SYNTHETIC_VOTERS), 101):
        first, last = person.name.split()
        row = {"voter_id": str(number), "first_name": first, "name": last, "contests": contests}
        rows[str(number)] = row | {"email": f"voter-{number}@example.org"}
    return VoterTable("", rows)


def close_and_count(rehearsal: DeskElection, progress: Progress, workers: int | None = None) -> None:
    """Take a rehearsal from wherever it stands to its count; `workers` is as for `Office`."""
    office = replace(rehearsal.office, workers=workers)
    if office.agenda().step in ("vote", "close_vote"):
        office.close_vote()
    if office.agenda().phase != Phase.TALLIED:
        hold_tally(office.folder, progress, workers)
