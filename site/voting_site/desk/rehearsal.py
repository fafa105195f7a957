# SPDX-License-Identifier: GPL-3.0-or-later
"""A rehearsal: a copy of the draft in which the program plays the bureau and most voters."""

from __future__ import annotations

import random
import time
from typing import Final

from django.utils.translation import gettext_lazy as _

from evote.box import Phase
from evote.demo.scripted_bureau import hold_ceremony, hold_tally, plan_answers
from evote.demo.synthetic_voters import Plan, cast_all
from evote.errors import StateError
from evote.manifest import Draft, Timetable
from evote.manifest.candidate_checks import SECOND_ROUND, is_second_round
from evote.manifest.templates import made_up
from evote.office.count.ties import open_ties
from evote.office.setup.candidate_lists import profession_files
from evote.office.setup.folder import create_election_folder
from evote.storage.files import make_folder, remove_tree
from evote.verify.parallel.engine import Engine
from voting_site.desk import voter_import
from voting_site.desk.election_templates import new_origin, trial_parameters
from voting_site.desk.elections import Dossier, desk_file
from voting_site.desk.transfer_file import discard
from voting_site.desk.wizard_thread import Conversation

FOR_PEOPLE: Final = 3
"""How many made-up voters are left for the organiser to try; they come first."""
_CROWD: Final = 12
_WEEK: Final = 7 * 86_400


def rehearse(talk: Conversation) -> Dossier:
    """Replace an election's rehearsal with a new one, whose vote is open."""
    real, made = talk.dossier, Dossier(desk_file("rehearsing") / talk.dossier.name)
    if made.folder.exists():
        remove_tree(made.folder)
    make_folder(made.folder.parent, mode=0o700)
    draft, notes = _rehearsed(real.office.draft), real.notes
    create_election_folder(made.folder, draft, profession_files(real.folder, draft))
    number_name = voter_import.number_name(real) or notes.number_name  # made-up voters are no doctors
    made.note(rehearsal=True, zone=notes.zone, organiser=notes.organiser, number_name=number_name)
    table = _electors(draft)
    voter_import.take(made, table)
    with talk.working(_("Creating a key")):
        hold_ceremony(made.folder)
        made.office.seal()
        made.office.open_vote()
    crowd = [one["voter_id"] for one in table.rows.values()][FOR_PEOPLE:]
    contested = draft.replace(
        contests=[one for one in draft.contests if one.has_candidates] or draft.contests
    )
    choices = plan_answers(contested, _CROWD, random.Random()).choices.values()  # noqa: S311 - a crowd
    with talk.working(_("Made-up voters are voting")) as progress:
        cast_all(made.folder, Plan(dict(zip(crowd, choices, strict=True))), Engine(), progress)
    if real.rehearsal.exists and real.rehearsal.notes.rehearsal:
        discard(real.rehearsal.folder)
    made.folder.rename(real.rehearsal.folder)
    return real.rehearsal


def _rehearsed(draft: Draft) -> Draft:
    """Return the same ballots and bureau, open for a week from now; however few vote, they are counted."""
    for name, question in draft.questions.items():
        draft = draft.with_question(name, question.replace(drawing=()))
    now = int(time.time())
    return Draft.make(
        parameters=trial_parameters(),
        origin=new_origin(draft.event) + SECOND_ROUND * is_second_round(draft),
        event=draft.event,
        title=draft.title,
        languages=draft.languages,
        timetable=Timetable.make(opens=now - 60, closes=now + _WEEK),
        contests=[one.replace(accept_small=True, sections=one.sections[:1]) for one in draft.contests],
        policy=draft.policy,
    )


def _electors(draft: Draft) -> voter_import.Electors:
    contests = ";".join(one.id for one in draft.contests)
    rows = {}
    for number, person in enumerate(made_up(101, FOR_PEOPLE + _CROWD), 101):
        first, last = person.name.split()
        row = {"voter_id": str(number), "first_name": first, "name": last, "contests": contests}
        rows[str(number)] = row | {"email": f"voter-{number}@example.org"}
    return voter_import.Electors("", rows)


def count_rehearsal(talk: Conversation) -> None:
    """Close a rehearsal and count it, drawing lots for any tie."""
    office = talk.dossier.office
    with talk.working(_("Closing the vote and counting")) as progress:
        if office.agenda().step in ("vote", "close_vote"):
            office.close_vote()
        while office.agenda().phase != Phase.TALLIED:
            for tie in open_ties(office.folder, office.election):
                order = random.sample(tie.subject.items, len(tie.subject.items))
                tie.draw_by_hand(order, ["evote"], str(_("Drawn by the program, in a rehearsal.")))
            try:
                hold_tally(office.folder, progress)
            except StateError as error:
                if error.check != "SEA-6":
                    raise
