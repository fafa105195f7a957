# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-13 to SEA-15 against figures that others have published for French works councils.

Three examples run from the votes to the final seats: Service-Public's, and the rulings of 1983 and 2008. Of most other pages
only the beginning was at hand. Each test says which figures are the publisher's, and which are supplied.
"""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from types import SimpleNamespace

import pytest

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.threshold import HALF
from evote._core.protocol.outcome_derivation import derive_outcome
from evote._core.protocol.sum_verification import ContestCount
from evote.manifest import SeatsRule
from support.questions import contest, question

ELECTION = SimpleNamespace(
    id=bytes(32), manifest=SimpleNamespace(origin="example.org/council", version=2, paper=None)
)


def council(seats: int, lists: Sequence[tuple[int, Sequence[int]]], *, registered: int = 0, blank: int = 0):
    """Return the result of a first round. A list is its ballots, and the votes of each of its names."""
    rule = SeatsRule.make(
        seats=seats,
        method="highest-average",
        tie_rule=["most-votes", "oldest-candidate"],
        incomplete="second",
        quorum=HALF,
        struck="behind",
    )
    asked = contest(question([len(names) for _, names in lists], strike=True, result=rule))
    votes = tuple(ballots for ballots, _ in lists)
    struck = tuple(tuple(ballots - name for name in names) for ballots, names in lists)
    count = QuestionCount(blank, sum(votes), votes, struck)
    counted = ContestCount(asked, (count,), registered or sum(votes) + blank, withheld=False)
    return derive_outcome(ELECTION, counted, {}).questions[0]


def order(ballots: int, votes: Sequence[int]) -> list[int]:
    """Return the places, from 1, of the names of a list in the order in which they are elected."""
    (only,) = council(len(votes), [(ballots, votes)]).lists
    return [int(name.rpartition(".")[2]) for name in only.elected]


@pytest.mark.parametrize("ballots", [(31, 21, 16), (30, 22, 16)])
def test_works_council_seats_match_french_government_example(ballots: tuple[int, int, int]) -> None:
    """Service-Public, the French State's guide, sheet F23513, https://entreprendre.service-public.fr/vosdroits/F23513

    Read in https://github.com/SocialGouv/fiches-vdd, data/professionnels/F23513.json, at commit 0573e5c85734.
    Published: 70 registered, 68 valid votes, 4 seats, the votes of each name, the seats by quotient, the averages and the
    winner of each further seat, and the final seats. It prints 10.375 as 10,37, and does not say who is elected.
    Supplied: how the 68 ballots divide among the lists; only these two ways fit.
    """
    names = ((30, 28, 15, 10), (21, 12), (16,))
    found = council(4, list(zip(ballots, names, strict=True)), registered=70)
    assert (found.quorum, found.votes_cast) == (True, 68)
    assert [one.by_quotient for one in found.lists] == [1, 0, 0]
    averages = [
        [Fraction(claim.numerator, claim.denominator) for claim in step.claims] for step in found.steps
    ]
    # For the last seat the sheet also gives the third list an average of 8. We give none to a list with no name left.
    assert averages == [[10.375, 16.5, 16], [10.375, 8.25, 16], [10.375, 8.25]]
    assert [step.winner for step in found.steps] == [found.lists[place].list for place in (1, 2, 0)]
    assert [one.seats for one in found.lists] == [2, 1, 1]


def test_seat_a_list_cannot_fill_goes_to_other_list_as_in_1983_court_ruling() -> None:
    """Cour de cassation, chambre sociale, 19 July 1983, 82-60.336, on a comité d'entreprise; read in full.

    https://juricaf.org/arret/FRANCE-COURDECASSATION-19830719-8260336
    Published: 137 registered, 111 voters, 4 seats, two lists of two names with 74 and 37 votes, and that all four are
    elected, the second name of the smaller list last and by the highest average. Supplied: no name is struck.
    """
    found = council(4, [(74, [74, 74]), (37, [37, 37])], registered=137)
    assert (found.quorum, found.votes_cast, found.vacant) == (True, 111, 0)
    assert [(step.seat, step.winner) for step in found.steps] == [(4, found.lists[1].list)]
    assert [(one.seats, len(one.elected)) for one in found.lists] == [(2, 2), (2, 2)]


def test_works_council_seats_match_2008_court_ruling() -> None:
    """Cour de cassation, chambre sociale, 16 April 2008, 07-60.408, on a health and safety committee (CHSCT).

    https://juricaf.org/arret/FRANCE-COURDECASSATION-20080416-0760408
    https://aglavocats.typepad.fr/travail_et_droit/2008/05/chsct.html
    Published: 6 seats, a list of six names with 8 votes and one of four with 7, and the lower court's count, which comes
    to three seats each. Supplied: no name is struck. Two seats were reserved for managers, which are left out here.

    The steps DISAGREE. The ruling reports 2 and 3 seats by quotient, and the sixth for the first list. With a quotient
    of 2.5, its own votes give 3 and 2, and the sixth to the second list.
    """
    found = council(6, [(8, [8] * 6), (7, [7] * 4)])
    assert [one.seats for one in found.lists] == [3, 3]
    assert [one.by_quotient for one in found.lists] == [3, 2]  # Ours, not the ruling's.


def test_list_with_two_votes_wins_leftover_seat_as_in_1974_court_ruling() -> None:
    """Cour de cassation, chambre sociale, 24 July 1974, 74-60.079, on délégués du personnel.

    https://juricaf.org/arret/FRANCE-COURDECASSATION-19740724-7460079
    Published: 36 registered, 23 voters, 1 void ballot, 2 seats, and two lists of one name with 20 and 2 votes. The lower
    court left the second seat vacant. Inferred: that it goes to the second list, for the copy at hand ends just as the
    Court begins to contradict that judgment.
    """
    found = council(2, [(20, [20]), (2, [2])], registered=36, blank=1)
    assert (found.quorum, found.vacant) == (True, 0)
    assert [one.seats for one in found.lists] == [1, 1]


@pytest.mark.parametrize("ballots", [(47, 31, 42), (47, 36, 37), (52, 31, 37), (49, 33, 38)])
def test_list_vote_averages_and_quotient_seats_match_published_union_example(
    ballots: tuple[int, int, int],
) -> None:
    """FO SNPEP, http://fosnpep.free.fr/Delegues/Calcul%20Resul%20Elect.htm

    Published: 6 seats, a quotient of 20, the votes of each name, the means, and the seats by quotient.
    Supplied: how the 120 ballots divide among the lists, which changes none of these.
    """
    names = ((47, 47, 47, 47, 47), (29, 29, 30, 31, 27), (35, 37, 30))
    found = council(6, list(zip(ballots, names, strict=True)))
    assert found.votes_cast == 6 * 20
    assert [one.by_quotient for one in found.lists] == [2, 1, 1]
    means = [
        Fraction(claim.numerator, claim.denominator) * (one.by_quotient + 1)
        for claim, one in zip(found.steps[0].claims, found.lists, strict=True)
    ]
    assert means == [47, Fraction("29.2"), 34]


@pytest.mark.parametrize(
    ("registered", "voters", "valid", "reached"), [(47, 45, 23, False), (60, 57, 30, True)]
)
def test_works_council_quorum_matches_published_union_example(
    registered: int, voters: int, valid: int, reached: bool
) -> None:
    """FO SNPEP, http://fosnpep.free.fr/Delegues/Calcul%20Resul%20Elect.htm

    Published: these figures, and that no single list needs to reach the quorum. The copy at hand has lost the
    headings of their columns. Supplied: seats and lists.
    """
    lists = [(12, [12]), (valid - 12, [valid - 12])]
    found = council(2, lists, registered=registered, blank=voters - valid)
    assert (found.quorum, found.vacant) == (reached, 0 if reached else 2)


def test_missed_turnout_quorum_gives_no_seats_as_in_published_example() -> None:
    """Leeto, https://www.leeto.co/blog/calculer-les-resultats-des-elections/

    Published: 18 valid votes of 37 registered miss the quorum, and no seat is given. Supplied: seats and list.
    """
    found = council(2, [(18, [18, 18])], registered=37)
    assert (found.quorum, found.vacant) == (False, 2)


def test_candidate_struck_out_by_ten_percent_ranks_last_as_in_published_example() -> None:
    """SolutionsCSE, as reproduced at https://frtips.com/organiser-les-elections-du-cse-solutionscse

    Published: 12 names, 100 ballots, 10 strike-outs of the second name, and its new place. Supplied: no other is struck.
    """
    assert order(100, [100, 90, *[100] * 10]) == [1, *range(3, 13), 2]


@pytest.mark.parametrize(("struck", "expected"), [(9, [1, 2, 3]), (10, [2, 3, 1])])
def test_candidate_strike_out_threshold_matches_published_example(struck: int, expected: list[int]) -> None:
    """Qiiro, https://www.qiiro.eu/actualites-cse/election-cse-ratures

    Published: of 100 ballots, 9 strike-outs keep the order, and a tenth puts the name last. Supplied: three names.
    """
    assert order(100, [100 - struck, 100, 100]) == expected


@pytest.mark.parametrize(("struck", "kept"), [(16, True), (17, False)])
def test_fractional_candidate_strike_out_threshold_matches_published_example(struck: int, kept: bool) -> None:
    """procesverbal.fr, https://www.procesverbal.fr/a-qui-reviennent-les-siges-obtenus-en-lection/

    Published: of 166 ballots, 16 is the most strike-outs that leave a name in its place. Supplied: three names.
    """
    assert (order(166, [166 - struck, 166, 166]) == [1, 2, 3]) == kept
