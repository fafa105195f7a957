# SPDX-License-Identifier: GPL-3.0-or-later
"""Pairing a college's contests of full members and of substitutes, and finding candidates who stand in both.

Spec: MAN-17, MAN-24, MAN-27
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from typing import Final

from evote._core.encoding.text_decoding import name_key, plain_words
from evote._core.manifest.contests import AnyContest, refuse_contest
from evote._core.manifest.result_rules import SeatsRule

_FULL: Final = frozenset({"titulaire", "titulaires", "full"})
_SUBSTITUTE: Final = frozenset(
    {"suppleant", "suppleants", "suppleante", "suppleantes", "substitute", "substitutes"}
)
_ROLE_WORDS: Final = _FULL | _SUBSTITUTE | {"membre", "membres", "member", "members"}


def is_proportional(contest: AnyContest) -> bool:
    """Tell whether a contest has a single question, which allocates seats proportionally among lists."""
    first, *others = contest.questions
    return not others and isinstance(first.result, SeatsRule)


def candidate_names(contest: AnyContest) -> list[str]:
    """Return the names of all candidates of a contest, in ballot order."""
    options = (option for question in contest.questions for option in question.options)
    return [candidate.name for option in options for candidate in option.candidates]


def candidates_in_both(full: AnyContest, substitutes: AnyContest) -> list[str]:
    """Return the names of the candidates who stand in both contests."""
    others = set(candidate_names(substitutes))
    return [name for name in dict.fromkeys(candidate_names(full)) if name in others]


def _gives_seats_to_other_lists(contest: AnyContest) -> bool:
    rule = contest.questions[0].result
    return isinstance(rule, SeatsRule) and rule.incomplete == "second"


def could_pass_on(full: AnyContest, substitutes: AnyContest) -> bool:
    """Tell whether a full member could leave a substitute's seat that a competing list would take (SEA-29)."""
    has_rivals = len(substitutes.questions[0].options) > 1
    return (
        has_rivals
        and _gives_seats_to_other_lists(substitutes)
        and bool(candidates_in_both(full, substitutes))
    )


def spelling_variants(full: AnyContest, substitutes: AnyContest) -> list[tuple[str, str]]:
    """Return the candidates' names that two contests spell differently: in accents, case, punctuation or word order."""
    spellings = defaultdict(list)
    for name in candidate_names(full):
        spellings[name_key(name)].append(name)
    found = ((name, spellings.get(name_key(name))) for name in candidate_names(substitutes))
    return [(alike[0], name) for name, alike in found if alike and name not in alike]


def is_titled_substitutes(contest: AnyContest) -> bool:
    """Tell whether a contest's id or title says that it elects substitutes, and not full members too."""
    return _mentioned_roles(contest) == (False, True)


def _mentioned_roles(contest: AnyContest) -> tuple[bool, bool]:
    """Tell whether a contest's id or title mentions full members, and whether it mentions substitutes."""
    words = set(plain_words(f"{contest.id} {contest.title}"))
    return bool(words & _FULL), bool(words & _SUBSTITUTE)


def _without_role(text: str) -> tuple[str, ...]:
    """Return the normalised words of a contest's id or title, without those meaning "full member" or "substitute"."""
    return tuple(word for word in plain_words(text) if word not in _ROLE_WORDS)


def find_pairs(contests: Sequence[AnyContest]) -> dict[str, str]:
    """Map the id of each contest that elects substitutes to that of the contest that elects their full members.

    The pairs are declared, or inferred from the contests' titles.

    Titles are needed for drafts and records that were written before a pair could be declared.
    """
    pairs = {contest.id: contest.substitutes_of for contest in contests if contest.substitutes_of}
    paired = {*pairs, *pairs.values()}
    colleges = defaultdict(list)
    for contest in contests:
        if contest.id not in paired and is_proportional(contest):
            colleges[_without_role(contest.body), _without_role(contest.college)].append(contest)
    for college in colleges.values():
        if not (found := _infer_pair(college)):
            titles = defaultdict(list)
            for contest in college:
                titles[_without_role(contest.title)].append(contest)
            found = dict(pair for alike in titles.values() for pair in _infer_pair(alike).items())
        pairs |= found
    return pairs


def _infer_pair(contests: Sequence[AnyContest]) -> dict[str, str]:
    """Infer from their titles which contest elects the substitutes, and which the full members.

    Returns {substitutes' contest id: full members' contest id} if exactly one contest is titled as each; otherwise {}.
    """
    full = [contest.id for contest in contests if _mentioned_roles(contest) == (True, False)]
    substitutes = [contest.id for contest in contests if is_titled_substitutes(contest)]
    return {substitutes[0]: full[0]} if len(full) == len(substitutes) == 1 else {}


def verify_pairs(contests: Sequence[AnyContest]) -> None:
    """Check each declared pairing of a contest for substitutes with the contest for their full members.

    Raises `ParameterError` if a pairing is invalid (MAN-17).
    """
    free = {contest.id: contest for contest in contests if not contest.substitutes_of}
    for contest in contests:
        if not contest.substitutes_of:
            continue
        full = free.pop(contest.substitutes_of, None)
        if full is None or not (is_proportional(full) and is_proportional(contest)):
            raise refuse_contest(
                "MAN-17",
                contest.id,
                "{contest}: 'substitutes_of' must name a contest of full members that has no other substitutes, and "
                "both must only share seats among lists.",
            )
        times = Counter(candidate_names(full) + candidate_names(contest))
        for name in candidates_in_both(full, contest):
            if times[name] > 2:
                raise refuse_contest(
                    "MAN-17",
                    contest.id,
                    "Several candidates in {full} and {contest} are called {name}, so it is not clear who stands for "
                    "both seats; tell them apart, for example by a second first name.",
                    full=full.id,
                    name=name,
                )


def verify_passing_on(contests: Sequence[AnyContest]) -> None:
    """Raise `ParameterError` if a sealed contest has `passes_on` where that field means nothing (MAN-27)."""
    for contest in contests:
        if contest.passes_on and not (contest.substitutes_of and _gives_seats_to_other_lists(contest)):
            raise refuse_contest(
                "MAN-27",
                contest.id,
                "{contest}: 'passes_on' needs 'substitutes_of', and the rule 'second' for incomplete lists.",
            )


def verify_list_substitutes(contests: Sequence[AnyContest]) -> None:
    """Raise `ParameterError` if substitutes come from the same list where another rule picks its names (MAN-24)."""
    with_second_ballot = {contest.substitutes_of for contest in contests}
    for contest in contests:
        is_paired = bool(contest.substitutes_of) or contest.id in with_second_ballot
        for name, question in contest.by_name.items():
            # Reserved seats need strike-outs (QST-11), so this excludes them too.
            if question.substitutes_per_seat and (is_paired or question.strike):
                raise refuse_contest(
                    "MAN-24",
                    name,
                    "{contest}: substitutes cannot come from the same list where names can be struck out, or where "
                    "substitutes have a ballot of their own.",
                )
