# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's checks of what the law asks, above all of a works council.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator
from fractions import Fraction

from evote._core.manifest.regime import (
    REGIMES,
    elects_council,
    guessed_regimes,
    is_second_round,
    looks_like_works_council,
)
from evote._core.manifest.result_rules import SeatsRule
from evote.office.documents.works_council_details import is_free_list
from evote.office.review.set_up import SetUp
from evote.office.setup.first_round_winners import (
    follows_first_round,
)
from evote.office.setup.works_council import WorksCouncil
from evote.phrases import Phrase


def council_quorum(set_up: SetUp) -> Iterator[Phrase]:
    """Find a works council's quorum that is not the law's for its round."""
    is_second = _is_later_round(set_up)
    for title, question in set_up.questions.items():
        if not (elects_council(set_up.draft, question) and isinstance(question.result, SeatsRule)):
            continue
        quorum = question.result.quorum.fraction
        if is_second and quorum:
            yield Phrase(
                "“{title}” has a quorum, but the law sets none for a works council’s second round. Remove it",
                title=title,
            )
        elif not is_second and quorum != Fraction(1, 2):
            yield Phrase(
                "“{title}” does not have the quorum that the law sets for a works council’s first round. Set it to "
                "one half of the electors",
                title=title,
            )


def lists_without_union(set_up: SetUp) -> Iterator[Phrase]:
    """Find lists without a union in a works council's first round."""
    if _is_later_round(set_up):
        return
    for title, question in set_up.questions.items():
        if elects_council(set_up.draft, question):
            for option in filter(is_free_list, question.contenders):
                yield Phrase(
                    "In “{title}”, the list “{list}” has no union, but only unions may present lists in a works "
                    "council’s first round. Name its union, or keep it for a second round",
                    title=title,
                    list=option.name,
                )


def council_proxies(set_up: SetUp) -> Iterator[Phrase]:
    """Find proxies in a works council's election, which Cass. soc. 3 July 1984, 83-61.173 rules out."""
    draft = set_up.draft
    if draft.proxy_limit and any(elects_council(draft, question) for question in draft.questions.values()):
        yield Phrase(
            "Voting by proxy is allowed, but the Cour de cassation has ruled it out for the election of staff "
            "representatives (3 July 1984, 83-61.173). Allow no proxies"
        )


def _is_later_round(set_up: SetUp) -> bool:
    """Ask the folder too: a quorum makes a draft that declares no round look like a first one (MAN-22)."""
    return is_second_round(set_up.draft) or follows_first_round(set_up.directory, set_up.draft)


def list_balance(set_up: SetUp) -> Iterator[Phrase]:
    """Find lists that break the rule on women and men, or could not be checked."""
    for balance in WorksCouncil(set_up.directory).balance(set_up.draft):
        if not balance:
            yield balance.describe()


def guessed_regime(set_up: SetUp) -> Iterator[Phrase]:
    """Find a law that was applied by guess."""
    for regime in guessed_regimes(set_up.draft):
        yield Phrase(
            "The election does not declare its rules, so some of {rules} were applied by guess. Declare that regime "
            "(“{regime}”) to apply them all, or its own rules (“own-rules”) to apply none",
            rules=REGIMES[regime].name,
            regime=regime,
        )


def guessed_round(set_up: SetUp) -> Iterator[Phrase]:
    """Find a second round that only its origin declares."""
    draft = set_up.draft
    is_declared = draft.regime or draft.round
    if not is_declared and is_second_round(draft) and not follows_first_round(set_up.directory, draft):
        yield Phrase(
            "The election does not declare its round. Its origin ends in “/2”, so the minutes will call it a second "
            "round. If it is the first, set its round to 1"
        )


def council_under_own_rules(set_up: SetUp) -> Iterator[Phrase]:
    """Find what looks like a works council, but is declared to follow its own rules."""
    if set_up.draft.regime == "own-rules" and looks_like_works_council(set_up.draft):
        yield Phrase(
            "Full members and substitutes are elected on lists with strike-outs, as in a French works council, but "
            "the election is held under the organisation’s own rules. If it is a works council, declare that: "
            "otherwise its legal safeguards are not enforced, and there are no Cerfa sheets"
        )
