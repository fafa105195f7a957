# SPDX-License-Identifier: GPL-3.0-or-later
"""Showing a draft election to the bureau, for everybody to read before the ceremony."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from evote._core.manifest.contests import Contest, QuestionContest, title_with_college
from evote._core.manifest.draft import Draft
from evote._core.manifest.voting_options import describe_regime, describe_round
from evote._core.record.roll import RegisteredVoter, weighted_contests
from evote.languages import hour_in_words
from evote.office.documents.bureau_members_text import describe_quorum, describe_trustees
from evote.office.documents.question_text import seats_in_words
from evote.office.documents.seal_text import describe_questions, group_by_lists
from evote.office.review.consequences import describe_consequences, describe_list_rules
from evote.office.setup.body_rules import body_rules, describe_body_rules
from evote.office.wizard.prompts import tell, tell_each, tell_in_terminal
from evote.phrases import Phrase

_LISTS_ON_A_SCREEN: Final = 12


def show_draft(draft: Draft, voters: Sequence[RegisteredVoter] = ()) -> None:
    """Show the title, voting times, contests, trustees and quorum of an election that is not sealed yet.

    Candidates that fill several screens are only counted, since the act of sealing shows every name.
    """
    is_long = _is_long(draft)
    if is_long:
        show_body_rules(draft)
        _show_summary([contest for contest in draft.contests if isinstance(contest, Contest)])
    if draft.event == draft.title:
        tell(Phrase("{text}", text=draft.event))
    else:
        tell("{event}: {title}", event=draft.event, title=draft.title)
    for line in (*describe_regime(draft), *describe_round(draft)):
        tell(line)
    tell("Opens: {time}", time=hour_in_words(draft.timetable.opens))
    tell("Closes: {time}", time=hour_in_words(draft.timetable.closes))
    if not is_long:
        _show_lists(draft)
        show_body_rules(draft)
    _show_questions(draft, voters)
    show_consequences(draft, voters)
    tell("Trustees:")
    tell_each(describe_trustees(*draft.policy.groups))
    tell("Opening the box requires: {quorum}.", quorum=describe_quorum(draft.policy))


def show_consequences(draft: Draft, voters: Sequence[RegisteredVoter]) -> None:
    """Show what the draft and its roll come to; if its lists fill several screens, only its rules for lists."""
    for line in describe_list_rules(draft) if _is_long(draft) else describe_consequences(draft, voters):
        tell(line)


def _is_long(draft: Draft) -> bool:
    return sum(len(lists) for _, lists in group_by_lists(draft.contests)) > _LISTS_ON_A_SCREEN


def show_body_rules(draft: Draft) -> None:
    """Show the table of each body's rules, if the election has one, and the command that changes it."""
    if table := body_rules(draft):
        for line in describe_body_rules(table):
            tell(line)
        tell_in_terminal("To change these rules, see: evote lists rules --help")


def _describe_contest(contest: Contest) -> Phrase:
    seats = seats_in_words(contest.seats)
    return Phrase("{title}: {seats}", title=title_with_college(contest.title, contest.college), seats=seats)


def _show_lists(draft: Draft) -> None:
    """Show the list contests with their candidates; lists that contests share appear once."""
    for contests, lists in group_by_lists(draft.contests):
        if len(contests) == 1:
            tell(_describe_contest(contests[0]))
        else:
            tell("Contests:")
            tell_each(map(_describe_contest, contests))
            tell("Lists, in the order of the ballot:")
        tell_each(lists)


def _show_summary(contests: Sequence[Contest]) -> None:
    """Show how many lists and candidates there are, in all and in each contest."""
    number = Phrase("{number} contest", "{number} contests", len(contests))
    tell("In short: {contests}, {lists}.", contests=number, lists=_count_lists(contests))
    tell_each(
        Phrase("{contest}, {lists}", contest=_describe_contest(contest), lists=_count_lists([contest]))
        for contest in contests
    )
    tell("Every candidate is shown before the seal is signed. A name can be corrected until then.")


def _count_lists(contests: Sequence[Contest]) -> Phrase:
    sizes = [len(party.candidates) for contest in contests for party in contest.lists]
    return Phrase(
        "{lists}, {candidates}",
        lists=Phrase("{number} list", "{number} lists", len(sizes)),
        candidates=Phrase("{number} candidate", "{number} candidates", sum(sizes)),
    )


def _show_questions(draft: Draft, voters: Sequence[RegisteredVoter]) -> None:
    weighted = weighted_contests(voters)
    for contest in draft.contests:
        if isinstance(contest, QuestionContest):
            tell(Phrase("{text}", text=title_with_college(contest.title, contest.college)))
            # Without a roll, speak of votes: that is true whether or not they are weighted.
            may_weigh = not any(question.strike for question in contest.questions)
            tell_each(describe_questions(contest, weighted=contest.id in weighted if voters else may_weigh))
