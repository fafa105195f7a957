# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking and describing an election's voting options and regime.

MAN-20: Sealing refuses `checking_minutes` if the server holds the key, since no trustee could stop the count. It
refuses `early_closing` and `sign_in` for a works council or the civil service, whose rules fix the hours and require
that voters be authenticated.

Spec: MAN-20, MAN-21, MAN-23
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Final

from evote._core.manifest.contests import refuse_contest
from evote._core.manifest.list_rule_validation import verify_list_rules
from evote._core.manifest.model import Election
from evote._core.manifest.regime import elects_council, regime_of
from evote._core.manifest.trustee_threshold_policy import refuse
from evote._core.manifest.validation import verify_paper_voting
from evote.errors import ParameterError
from evote.phrases import Phrase

SMALL_CHANNEL: Final = Phrase(
    "Electronic and paper votes are counted separately. If very few people vote the way you do, online or on paper, "
    "the result may show your choice."
)


def verify_voting_options(election: Election) -> None:
    """Raise `ParameterError` if the election has a voting option that it cannot be sealed with."""
    verify_paper_voting(election)
    _verify_council_quorums(election)
    verify_list_rules(election, is_sealing=True)
    if election.regime:  # otherwise only a server refuses, when the draft is submitted
        verify_key_holder(election)
    if election.checking_minutes and not election.permits("checking_minutes"):
        # Without trustees, nobody could stop the count.
        raise refuse(
            "MAN-20", "checking_minutes", "A checking period needs trustees, but the server holds the key."
        )
    # The rules of both French regimes fix the hours, and require that voters be authenticated.
    if election.early_closing and not election.permits("early_closing"):
        raise refuse(
            "MAN-20", "early_closing", "A works council or civil service election cannot close early."
        )
    if election.sign_in and not election.permits("sign_in"):
        raise refuse(
            "MAN-20",
            "sign_in",
            "In a works council or civil service election, a link alone cannot sign a voter in.",
        )
    if election.shuffled_names:
        _verify_shuffled_names(election)


def _verify_shuffled_names(election: Election) -> None:
    """Refuse a random order that would change nothing, or in which voters could not tell two candidates apart."""
    if not election.permits("shuffled_names"):
        raise refuse(
            "MAN-23",
            "shuffled_names",
            "A random order needs an election of individual candidates whose order was not drawn by lot.",
        )
    for question in election.questions.values():
        names = Counter(option.name for option in question.options if option.id in question.names_to_shuffle)
        for name, times in names.items():
            if times > 1:
                raise refuse(
                    "MAN-23",
                    "shuffled_names",
                    "Several candidates are called {name}. Voters could not tell them apart in a random order: add "
                    "something to their names, such as a second first name.",
                    name=name,
                )


def _verify_council_quorums(election: Election) -> None:
    """Refuse a quorum of turnout on a works council's ballot: the law sets its own, of valid votes (MAN-21)."""
    for contest in election.contests:
        if contest.quorum and any(elects_council(election, question) for question in contest.questions):
            raise refuse_contest(
                "MAN-21",
                contest.id,
                "{contest}: a works council election has only the quorum that the law sets; remove the quorum for "
                "the whole ballot.",
            )


def verify_key_holder(election: Election) -> None:
    """Refuse a key that the server holds where the regime forbids it, even if the policy lists no such rule."""
    if election.policy.is_server_held and not regime_of(election).allows_server_key:
        raise ParameterError(
            "The server may not hold the key of a works council election; name trustees.", check="RMT-21"
        )


def describe_regime(election: Election) -> Iterator[Phrase]:
    """Yield a sentence that names the rules under which an election is held, if it declares them."""
    if name := regime_of(election).name:
        yield Phrase("The election is held under {rules}.", rules=name)


def describe_round(election: Election) -> Iterator[Phrase]:
    """Yield a sentence that gives the round, if it is declared and is not the first."""
    if election.round and election.round > 1:
        yield Phrase("This is round {number}.", number=election.round)


def describe_voting_options(election: Election) -> Iterator[Phrase]:
    """Yield a sentence for each voting option that is set."""
    if minutes := election.checking_minutes:
        yield Phrase(
            "Electors have {period} to check the closed box before the count.",
            period=describe_period(minutes),
        )
    if election.early_closing:
        yield Phrase("The vote may be closed early.")
    if election.sign_in:
        yield Phrase("Voters sign in by their personal link alone: whoever gets the link can vote.")
    if election.ballot_audit is False:
        yield Phrase("Voters are not offered a ballot audit on a second device.")
    if election.shuffled_names:
        yield Phrase(
            "Each voter sees individual candidates in a random order, unless their order was drawn by lot."
        )
    if election.paper:
        if "station" in election.paper.channels:
            yield Phrase("Electors may also vote at a polling station.")
        if "post" in election.paper.channels:
            yield Phrase("Electors may also vote by post.")
        yield SMALL_CHANNEL


def describe_period(minutes: int) -> Phrase:
    """Return a duration in whole hours if it can be, and otherwise in minutes."""
    if minutes % 60:
        return Phrase("{number} minute", "{number} minutes", minutes)
    return Phrase("{number} hour", "{number} hours", minutes // 60)
