# SPDX-License-Identifier: GPL-3.0-or-later
"""RNK-1, RNK-2, RNK-5, RNK-9: which rankings and judgments can be asked, answered and counted."""

from __future__ import annotations

from collections import Counter

import pytest

from evote import Choice, ballot, keys, tally
from evote._core.manifest.answers import Answer
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.preference_rules import MAX_GRADES
from evote._core.manifest.question_validation import max_options, verify_size
from evote._core.manifest.validation import verify_election, verify_manifest
from evote._core.protocol.outcome_derivation import find_ties
from evote.errors import ParameterError, StateError
from evote.manifest import Contest, JudgmentRule, Option, RankingRule, Section, drawn_by_hand, toy_draft
from support.forgery import refused
from support.outcomes import derive_outcomes
from support.questions import contest, judgment, question, ranking
from support.simulator import draft, sealed_manifest

RANKING, JUDGMENT = contest(ranking(3)), contest(judgment(2))
TIED = Answer(ranks=(("o1", 2), ("o2", 1), ("o3", 2)))
GRADED = Answer(grades=(("o1", "Poor"), ("o2", "Good")))


@pytest.mark.parametrize(
    "asked",
    [
        ranking(1),
        judgment(1),
        ranking(2, seats=3),
        ranking(3).replace(most=2),
        judgment(3).replace(blank=False),
        judgment(2, grades=["Good", "Good"]),
    ],
)
def test_meaningless_question_is_refused(asked) -> None:
    with refused(ParameterError, "RNK-1"):
        verify_election(draft([contest(asked)]))


def test_only_a_ranking_needs_one_unit_and_equal_weights() -> None:
    sections, weights = [Section.make(id=one, name=one) for one in "xy"], {"one-all": Counter({1: 20, 2: 20})}
    for check in (
        lambda asked: verify_election(draft([asked.replace(sections=sections)])),
        lambda asked: verify_manifest(sealed_manifest(draft([asked]), weights)),
    ):
        check(JUDGMENT)
        with refused(ParameterError, "QST-5"):
            check(RANKING)


@pytest.mark.parametrize(
    ("rule", "parameters", "most"),
    [
        (RankingRule.make(), "evote-3072", 17),
        (RankingRule.make(), "evote-4096", 15),
        (RankingRule.make(), "evote-2048", 16),
        (RankingRule.make(), "toy-512", 8),
        (JudgmentRule.make(grades=list(map(str, range(MAX_GRADES)))), "evote-3072", 66),
    ],
)
def test_stated_number_of_options_fits_small_and_large_rolls(rule, parameters: str, most: int) -> None:
    election = draft([RANKING]).replace(parameters=parameters)
    assert max_options(rule, election.sizes) == most
    for voters in (1, 100, 4000, 100_000):
        verify_size(election, contest(question([0] * most, result=rule)), voters)
    with pytest.raises(ParameterError, match=f"at most {most} options"):
        verify_size(election, contest(question([0] * (most + 1), result=rule)), 4000)


@pytest.mark.parametrize("asked", [ranking(5), judgment(2, grades=list("abcde"))])
def test_row_that_no_sum_can_hold_is_refused(asked) -> None:
    with refused(ParameterError, "QST-6"):
        verify_size(toy_draft(RANKING), contest(asked), 2**52)


def answers(asked, given):
    return (Choice.from_text(given, asked) if isinstance(given, str) else given).answers_to(asked)


@pytest.mark.parametrize(
    ("asked", "meant", "ways"),
    [
        (RANKING, TIED, ["o2,o1=o3", " O2 > o3 = o1\n", "q=o2,o3=o1", Choice.ranking(["o2", {"o1", "o3"}])]),
        (RANKING, TIED, [Choice.answers({"q": Choice.ranking({"o3": 70, "o1": 70, "o2": 9})})]),
        (contest(ranking(3, "o1")), Answer(ranks=(("o1", 1), ("o2", 1))), ["o1=o2"]),
        (RANKING, Answer(), ["blank", "q=blanc", "o1=o2=o3", Choice.ranking([]), Choice.blank()]),
        (JUDGMENT, GRADED, ["o2:good", "q=o1: POOR, o2: #1", Choice.grades({"o2": "Good"})]),
        (JUDGMENT, Answer(), ["blank", Choice.grades({})]),
        (
            contest(judgment(3, grades=["Très bien", "1", "-1"])),
            Answer(grades=(("o1", "Très bien"), ("o2", "1"), ("o3", "-1"))),
            ["o1:tres-bien,o2:1,o3:-1", "o1:très bien,o2:#2"],
        ),
    ],
)
def test_every_way_to_give_an_answer_means_the_same(asked, meant: Answer, ways) -> None:
    assert [answers(asked, way) for way in ways] == [(meant,)] * len(ways)
    assert asked.questions[0].lawful(meant) == meant


def test_typed_ballot_mixes_kinds_of_question() -> None:
    asked = contest(ranking(3, "a"), judgment(2, "b"), question([0, 0], "c"))
    assert answers(asked, "b=o2:good a=o2, o1=o3 c=o1") == (TIED, GRADED, Answer(("o1",)))


@pytest.mark.parametrize(
    ("asked", "ways"),
    [
        (RANKING, ["", "o1,o1", "o1>o2,o3", "o1<o2", "o1:1", "o1,", "o1 o2", "secret=o1", "o1,blank"]),
        (RANKING, [Choice.list("o1"), Choice.answers({"q": ["o2", "o1"]}), Choice.grades({"o1": "Good"})]),
        (RANKING, [Choice.ranking({"o1": rank}) for rank in (0, -1, 1.0, True, "1", None, [])]),
        (
            JUDGMENT,
            ["", "o1", "o1:secret", "o1:#0", "o1:#4", "o1:1", "o1:good+", "o1:good,o1:fair", "secret:good"],
        ),
        (
            JUDGMENT,
            [Choice.list("o1"), Choice.ranking(["o1"]), Choice.grades({"o1": 0}), Choice.grades({"o1": []})],
        ),
        (contest(question([0, 0])), ["o1>o2", Choice.ranking(["o1"]), Choice.grades({"o1": "Good"})]),
        (Contest.of_lists("Lists", {"A": ["First"]}, seats=1), [Choice.ranking(["a"])]),
    ],
)
def test_unlawful_or_ambiguous_answer_is_refused_and_not_repeated(asked, ways) -> None:
    for way in ways:
        with pytest.raises(ParameterError) as caught:
            answers(asked, way)
        assert (caught.value.check, "secret" in str(caught.value)) == ("QST-8", False)


@pytest.mark.parametrize(
    ("asked", "ending"), [(ranking(2), ""), (judgment(2), ":good"), (question([0, 0]), "")]
)
def test_typed_name_never_votes_for_another_option(asked, ending: str) -> None:
    names = {"c": "C++", "c-2": "C"}
    asked = contest(asked.replace(options=[Option.make(id=key, name=name) for key, name in names.items()]))
    assert answers(asked, "C++" + ending) == answers(asked, "c" + ending)
    for typed in ("C", "c;2"):
        with refused(ParameterError, "QST-8"):
            answers(asked, typed + ending)


def test_choice_shows_nothing_of_itself() -> None:
    assert repr((Choice.ranking(["o1"]), TIED, GRADED)) == "(Choice(), Answer(), Answer())"


@pytest.mark.parametrize(
    ("asked", "table", "possible"),
    [
        (ranking(2), ((0, 2), (1, 0)), True),
        (ranking(2), ((0, 2), (2, 0)), False),
        (judgment(2), ((1, 1, 1), (0, 3, 0)), True),
        (judgment(2), ((1, 1, 1), (0, 2, 0)), False),
    ],
)
def test_opened_table_must_fit_the_valid_votes(asked, table, possible: bool) -> None:
    assert QuestionCount(1, 3, tuple(map(sum, table)), table=table).adds_up(asked) == possible


def test_seats_are_filled_by_tier_and_then_by_the_sealed_tie_rule() -> None:
    asked = contest(
        ranking(3, "schulze"),
        ranking(3, "borda", method="borda"),
        judgment(3, "lot", seats=2, tie_rule=["lot"]),
        ranking(2, "nobody", tie_rule=["lot"]),
    )
    votes = {"a": "o2,o1", "b": "o2,o1", "c": "o1,o3"}
    deal = keys.deal_keys(toy_draft(asked))
    sealed = keys.seal_draft(toy_draft(asked), deal, voters=list(votes))
    election, ballots = sealed.election, []
    for voter, order in votes.items():
        chosen = Choice.from_text(f"schulze={order} borda={order} lot=o3:good nobody=blank", asked)
        ballots.append(ballot.encrypt_ballot(election, sealed.slot(voter, "one"), chosen).to_bytes())
    sums, usage = tally.add_ballots(election, ballots), tally.MemoryUsageLog()
    result = tally.open_sums(sums, [tally.decrypt_sums(sums, share, usage) for share in deal.shares.values()])
    assert (election.manifest.version, result.votes) == (3, {})
    assert result.tables["one.lot"]["o1"] == {"Good": 0, "Fair": 0, "Poor": 3}
    with refused(StateError, "SEA-6"):
        derive_outcomes(election, result.counts)
    ((name, tie),) = find_ties(election, result.counts[0]).items()
    drawing = drawn_by_hand(tie, ["o2", "o1"], ["Chair", "Clerk"], "From a hat.")
    outcomes = derive_outcomes(election, result.counts, {name: drawing})["one"].questions
    assert [(one.order, one.winners, one.tied, one.vacant) for one in outcomes] == [
        ((("o2",), ("o1",), ("o3",)), ("o2",), (), 0),
        ((("o1", "o2"), ("o3",)), ("o1",), ("o1", "o2"), 0),
        ((("o3",), ("o1", "o2")), ("o3", "o2"), ("o1", "o2"), 0),
        ((("o1", "o2"),), (), (), 1),
    ]


@pytest.mark.parametrize(("asked", "answer"), [(RANKING, TIED), (JUDGMENT, GRADED)])
def test_names_cannot_be_struck_out_of_a_ranking_or_judgment(asked, answer: Answer) -> None:
    with refused(ParameterError, "QST-8"):
        asked.questions[0].lawful(Answer(struck=(1,), ranks=answer.ranks, grades=answer.grades))
