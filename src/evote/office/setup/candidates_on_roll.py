# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether candidates are electors: in a works council, of the college for which they stand (L2314-19)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Final

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.candidate_checks import is_stand_in
from evote._core.manifest.draft import Draft
from evote._core.manifest.regime import council_contests, council_question
from evote._core.record.roll import RegisteredVoter
from evote.office.setup.body_rules import seat_rules
from evote.phrases import Phrase

_MAX_NAMES: Final = 10


def ineligibility_warnings(draft: Draft, voters: Callable[[], Iterable[RegisteredVoter]]) -> Iterator[Phrase]:
    """Yield warnings about a works council's candidates who are not on the roll, or vote in another college.

    They are no errors, since spellings differ. `voters` is called only if there are such candidates to look for.
    """
    standing = dict.fromkeys(
        (candidate.name, contest.college)
        for contest in council_contests(draft)
        for option in council_question(contest).options
        if not is_stand_in(option, second_round=False)
        for candidate in option.candidates
    )
    if not standing or not (roll := list(voters())):
        return
    college_of = {contest.id: contest.college for contest in draft.contests}
    keys, colleges = {name_key(name) for name, _ in standing}, defaultdict[object, set[str]](set)
    for voter in roll:
        if (key := name_key(voter.name)) in keys:
            colleges[key].update(
                college_of[slot.contest] for slot in voter.slots if slot.contest in college_of
            )
    for name, college in standing:
        if (own := colleges.get(name_key(name))) and college not in own:
            yield Phrase(
                "{name} stands in the college “{college}”, but votes in “{own}”",
                name=name,
                college=college,
                own=", ".join(sorted(own)),
            )
    if absent := dict.fromkeys(name for name, _ in standing if name_key(name) not in colleges):
        yield Phrase(
            "Candidates must be electors, but these are not on the roll, or are spelt otherwise there: {names}",
            names=", ".join(absent),
        )


def unlisted_candidate_warnings(
    draft: Draft, voters: Callable[[], Iterable[RegisteredVoter]]
) -> Iterator[Phrase]:
    """Yield one warning if candidates of a civil service election are not on the roll. Nothing else is checked."""
    standing = {
        name_key(candidate.name): candidate.name
        for contest, _rules in seat_rules(draft)
        for option in contest.questions[0].options
        if not is_stand_in(option, second_round=False)
        for candidate in option.candidates
    }
    if not standing or not (roll := list(voters())):
        return
    electors = {name_key(voter.name) for voter in roll}
    if absent := [name for key, name in standing.items() if key not in electors]:
        yield Phrase(
            "Candidates who are not on the roll, or are spelt otherwise there: {absent} of {total} ({names}). Whether "
            "the others are eligible is not checked",
            absent=len(absent),
            total=len(standing),
            names=", ".join(absent[:_MAX_NAMES]) + "…" * (len(absent) > _MAX_NAMES),
        )
