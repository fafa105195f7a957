# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules under which an election is held, and its round: one table of what follows from each regime.

Other modules ask `regime_of` and `round_of`. Only this one guesses, for an election that declares nothing.

Spec: MAN-21, MAN-22
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final, Literal

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.substitute_contest_pairing import is_proportional, is_titled_substitutes
from evote.phrases import Phrase

if TYPE_CHECKING:
    from evote._core.manifest.model import Election

RegimeId = Literal["own-rules", "fr-works-council", "fr-civil-service"]
"""The rules under which an election is held: the organisation's own, or those of a French law."""

SECOND_ROUND_SUFFIX: Final = "/2"
"""The end of a second round's origin."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Regime:
    """What follows from the rules under which an election is held. Nothing here changes votes or seats.

    Attributes:
        name: How the seal and the minutes name the rules; None for an election that declares none.
        is_statutory: A law prescribes how the election is held, and what evidence is kept.
        allows_early_closing: The committee may bring the closing forward (MAN-20).
        allows_link_sign_in: A personal link alone may sign a voter in (MAN-20).
        allows_server_key: The server may hold the key (RMT-21).
        seals_software: The seal of a vote in a database names the software, as a folder's always does (BBD-34).
        has_full_minutes: Every contest has its own chapter of minutes, whatever the kind of ballot.
        keeps_shares: Trustees keep their shares after the count, until any dispute is settled (KEY-12).
        keeps_voter_data: The voters' data is kept for two years.
        has_council_forms: The Cerfa forms, the rule on women and men (L2314-30) and the unions' audience apply.
        offers_proxies: A front end offers proxies. Nothing refuses them.
        offers_second_round: A front end offers a second round for vacant seats. Nothing refuses one.
        advises_own_copy: Always true: trustees of a new real election should use their own copy of their page (RMT-27).
        stores_shares: The server should keep the encrypted shares of a new real election's trustees (RMT-7).
        advises_witnesses: A real election's log should have witnesses.
    """

    name: Phrase | None
    is_statutory: bool
    allows_early_closing: bool
    allows_link_sign_in: bool
    allows_server_key: bool
    seals_software: bool
    has_full_minutes: bool
    keeps_shares: bool
    keeps_voter_data: bool
    has_council_forms: bool
    offers_proxies: bool
    offers_second_round: bool
    advises_own_copy: bool = True
    stores_shares: bool
    advises_witnesses: bool


REGIMES: Final[Mapping[RegimeId, Regime]] = {
    "own-rules": Regime(
        name=Phrase("the organisation’s own rules"),
        is_statutory=False,
        allows_early_closing=True,
        allows_link_sign_in=True,
        allows_server_key=True,
        seals_software=False,
        has_full_minutes=False,
        keeps_shares=False,
        keeps_voter_data=False,
        has_council_forms=False,
        offers_proxies=True,
        offers_second_round=True,
        stores_shares=True,
        advises_witnesses=False,
    ),
    "fr-works-council": Regime(
        name=Phrase("the rules of French works council elections"),
        is_statutory=True,
        allows_early_closing=False,
        allows_link_sign_in=False,
        allows_server_key=False,
        seals_software=True,
        has_full_minutes=True,
        keeps_shares=True,
        keeps_voter_data=False,
        has_council_forms=True,
        offers_proxies=False,
        offers_second_round=True,
        stores_shares=True,
        advises_witnesses=False,
    ),
    "fr-civil-service": Regime(
        name=Phrase("the rules of French civil service elections"),
        is_statutory=True,
        allows_early_closing=False,
        allows_link_sign_in=False,
        allows_server_key=True,
        seals_software=True,
        has_full_minutes=True,
        keeps_shares=False,
        keeps_voter_data=True,
        has_council_forms=False,
        offers_proxies=True,
        offers_second_round=False,
        stores_shares=False,
        advises_witnesses=True,
    ),
}
"""What follows from each regime."""


def regime_of(election: Election) -> Regime:
    """Return what follows from an election's regime. If it declares none, each answer is guessed apart.

    Spec: MAN-21
    """
    if election.regime:
        return REGIMES[election.regime]
    # The guesses disagree with one another. They stay so, since elections were sealed and minutes signed under them.
    strikes = _has_strikes(election)
    council = _has_council_contest(election)
    civil = _has_delegates(election)
    return Regime(
        name=None,
        is_statutory=council or civil,
        allows_early_closing=not (council or civil),
        allows_link_sign_in=not (council or civil),
        allows_server_key=not (strikes and election.mode == "REAL"),
        seals_software=strikes or civil,
        has_full_minutes=civil,
        keeps_shares=strikes,
        keeps_voter_data=civil,
        has_council_forms=strikes,
        offers_proxies=True,
        offers_second_round=True,
        stores_shares=True,
        advises_witnesses=civil,
    )


def offered_regime(election: Election, template: str) -> Regime:
    """Return `regime_of`, narrowed to what a front end should offer: fewer elections get a key held by the server.

    Args:
        template: The name of the template from which the draft was made, or "". It is a sign only where no regime
            is declared.

    Spec: MAN-21
    """
    regime = regime_of(election)
    bars_technicians = "no-technician" in election.policy.shape_rules
    if election.regime == "fr-civil-service":
        return replace(regime, allows_server_key=not bars_technicians)
    if election.regime:
        return regime
    # Every template has the rule on technicians, though only a works council needs it.
    is_barred = template == "works-council" if template else bars_technicians
    return replace(
        regime,
        allows_server_key=not (is_barred or election.pairs or _has_strikes(election)),
        offers_proxies=template != "works-council",
    )


def guessed_regimes(election: Election) -> list[RegimeId]:
    """Return the laws of which an election that declares no regime shows a sign, and so gets some of the rules.

    The signs are strike-outs for a works council, and the key rule `delegates-two-thirds` for the civil service.

    Spec: MAN-21
    """
    found: list[RegimeId] = []
    if not election.regime and _has_strikes(election):
        found.append("fr-works-council")
    if not election.regime and _has_delegates(election):
        found.append("fr-civil-service")
    return found


def looks_like_works_council(election: Election) -> bool:
    """Tell whether full members and substitutes are elected on lists with strike-outs, whatever the regime."""
    return any(_has_only_struck_lists(election.contest(contest_id)) for contest_id in election.pairs)


def may_be_civil_service(election: Election) -> bool:
    """Tell whether an election has whole lists, as the civil service has, and nothing tells whether it is one."""
    is_unknown = not election.regime and regime_of(election).allows_link_sign_in
    return is_unknown and any(map(is_proportional, election.contests))


def round_of(election: Election) -> int:
    """Return an election's round, from 1. It is guessed only if neither round nor regime is declared.

    The guess is 2 if the origin ends in `/2` and no seats need a quorum.

    Spec: MAN-22
    """
    if election.round or election.regime:
        return election.round or 1
    has_quorum = any(map(_has_quorum, (question.result for question in election.questions.values())))
    return 2 if election.origin.endswith(SECOND_ROUND_SUFFIX) and not has_quorum else 1


def is_second_round(election: Election) -> bool:
    """Tell whether an election follows an earlier round (MAN-22)."""
    return round_of(election) > 1


def council_contests(election: Election) -> list[AnyContest]:
    """Return the contests that elect a works council: those with one vote for lists; see `council_question`.

    If no regime is declared, that vote must have strike-outs, and be alone on its ballot.
    """
    if not election.regime:
        return list(filter(_has_only_struck_lists, election.contests))
    return [
        contest
        for contest in election.contests
        if sum(elects_council(election, question) for question in contest.questions) == 1
    ]


def elects_council(election: Election, question: Question) -> bool:
    """Tell whether a question is a works council's vote for lists, whatever else is on its ballot."""
    if not election.regime:
        return question.strike
    return regime_of(election).has_council_forms and isinstance(question.result, SeatsRule)


def council_place(contest: AnyContest) -> int:
    """Return the place, from 0, of the vote for lists among the questions of one of the `council_contests`."""
    return [isinstance(question.result, SeatsRule) for question in contest.questions].index(True)


def council_question(contest: AnyContest) -> Question:
    """Return the vote for lists in one of the `council_contests`, whose ballot may also carry motions."""
    return contest.questions[council_place(contest)]


def audience_contests(election: Election) -> list[AnyContest]:
    """Return the contests that measure trade unions' vote shares: a works council's first round for full members.

    There are none in any other election.
    """
    pairs = election.pairs
    if election.round and election.round > 1:
        return []
    if election.regime:
        return [
            contest
            for contest in council_contests(election)
            if contest.id in pairs.values() or not (contest.id in pairs or is_titled_substitutes(contest))
        ]

    def is_included(contest: AnyContest) -> bool:
        question = contest.questions[0]
        alone = question.strike and contest.id not in pairs and not is_titled_substitutes(contest)
        is_first_round = is_proportional(contest) and _has_quorum(question.result)
        return is_first_round and (contest.id in pairs.values() or alone)

    return list(filter(is_included, election.contests))


def is_own_copy_advised(election: Election) -> bool:
    """Tell whether a front end should preselect the trustees' own copy of the page for a new election.

    Spec: RMT-27
    """
    return election.mode == "REAL"


def advises_stored_shares(election: Election) -> bool:
    """Tell whether a front end should preselect that the server keeps a new election's encrypted shares.

    Spec: RMT-27
    """
    return election.mode != "REAL" or regime_of(election).stores_shares


def _has_strikes(election: Election) -> bool:
    return any(question.strike for question in election.questions.values())


def _has_only_struck_lists(contest: AnyContest) -> bool:
    return is_proportional(contest) and contest.questions[0].strike


def _has_council_contest(election: Election) -> bool:
    return any(map(_has_only_struck_lists, election.contests))


def _has_delegates(election: Election) -> bool:
    return "delegates-two-thirds" in election.policy.shape_rules


def _has_quorum(rule: object) -> bool:
    return isinstance(rule, SeatsRule) and rule.quorum.numerator > 0
