# SPDX-License-Identifier: GPL-3.0-or-later
"""Showing a summary of the draft for the bureau to check before the key is made."""

from __future__ import annotations

from evote.documents.act_text import describe_questions, group_by_lists
from evote.documents.bureau_text import describe_member, describe_quorum
from evote.languages import hour_in_words
from evote.manifest import Draft, QuestionContest
from evote.phrases import Phrase
from evote.wizard.prompts import tell, tell_each


def show_draft(draft: Draft) -> None:
    """Show a draft's title, voting times, contests, trustees and quorum."""
    same = draft.event == draft.title
    tell(
        Phrase("{text}", text=draft.event)
        if same
        else Phrase("{event}: {title}", event=draft.event, title=draft.title)
    )
    tell("Opens: {time}", time=hour_in_words(draft.timetable.opens))
    tell("Closes: {time}", time=hour_in_words(draft.timetable.closes))
    _show_contests(draft)
    tell("Trustees:")
    tell_each(describe_member(member) for _, member in draft.policy.members)
    tell("Opening the box requires: {quorum}.", quorum=describe_quorum(draft.policy))


def _show_contests(draft: Draft) -> None:
    """Print the contests, showing shared lists and candidates only once."""
    for contests, lists in group_by_lists(draft.contests):
        tell("Contests:")
        tell_each(
            Phrase("{title}, {college}: {seats}", title=contest.title, college=contest.college,
                   seats=Phrase("{number} seat", "{number} seats", contest.seats))
            for contest in contests
        )  # fmt: skip
        tell("Their lists, in the order of the ballot:")
        tell_each(lists)
    for contest in draft.contests:
        if isinstance(contest, QuestionContest):
            tell("{title}, {college}", title=contest.title, college=contest.college)
            tell_each(describe_questions(contest))
