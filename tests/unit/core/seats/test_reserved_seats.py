# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-23, QST-11: reserved seats, in both verifiers, in words, and in the second round."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import asdict
from types import SimpleNamespace

import pytest

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.reserved_seats import with_reserved_seats
from evote._core.manifest.validation import verify_election, verify_manifest
from evote._core.protocol.outcome_derivation import derive_outcome
from evote._core.protocol.sum_verification import ContestCount
from evote._core.seats.elected_candidates import elected_places
from evote.manifest import Manifest, ReservedSeats
from evote.office.documents import works_council_form_figures
from evote.office.documents.question_text import describe_winning_rule
from evote.office.documents.record_reader import QuestionResult
from evote.office.documents.works_council_results_text import describe_mandates
from evote.office.setup.second_round import second_draft
from support.second_verifier import judged, question_counts, seats_file
from vectors.cases.format_version_3 import _lists, _manifest, _reserving


def decide(manifest: Manifest, *votes: list[int], struck: str = "") -> dict:
    """Return the outcomes on which both verifiers agree. A name is struck out as often as it is in `struck`."""
    verify_manifest(manifest)
    election, judge, outcomes = (
        SimpleNamespace(id=bytes(32), manifest=manifest),
        judged(manifest.to_bytes()),
        {},
    )
    judge.election = election.id
    for contest, ballots in zip(manifest.contests, votes, strict=True):
        times = tuple(
            tuple(min(most, struck.count(person.name)) for person in option.candidates)
            for option, most in zip(contest.questions[0].options, ballots, strict=True)
        )
        count, second = QuestionCount(0, sum(ballots), tuple(ballots), times), judge.contests[contest.id]
        second.withheld = False
        counted = ContestCount(contest, (count,), 12, second.withheld)
        outcomes[contest.id] = derive_outcome(election, counted, {}, outcomes)
        assert (
            seats_file(judge, second, question_counts(second, [asdict(count)]), {})
            == outcomes[contest.id].to_bytes()
        )
    return outcomes


def elected(outcome) -> str:
    return "".join(name for party in outcome.questions[0].lists for name in party.elected)


@pytest.mark.parametrize(
    ("managers", "votes", "struck", "names"),
    [
        pytest.param("R", [6, 4, 1], "", "PR", id="ordinary rules suffice"),
        pytest.param("QST", [6, 4, 1], "", "QR", id="most votes"),
        pytest.param("QS", [6, 4, 1], "QQQ", "PS", id="strike-outs count"),
        pytest.param("QS", [6, 4, 1], "QQ", "QR", id="equal votes: the oldest"),
        pytest.param("ST", [5, 5, 2], "SSSS", "PS", id="a list with a seat comes first"),
        pytest.param("T", [6, 4, 1], "", "PT", id="a list without seats"),
        pytest.param("T", [6, 4, 0], "", "P", id="no vote"),
        pytest.param("", [6, 4, 1], "", "P", id="no candidate"),
        pytest.param("T", [2, 1, 1], "", "", id="no quorum"),
    ],
)
def test_reserved_seat_goes_to_its_category(managers: str, votes: list[int], struck: str, names: str) -> None:
    manifest = _manifest(_reserving(_lists("full", "PQ", "RS", "T"), managers))
    assert elected(decide(manifest, votes, struck=struck)["full"]) == names


def test_full_member_takes_no_reserved_substitute_seat_and_minutes_say_why() -> None:
    substitutes = _reserving(_lists("substitutes", "PQ", "RS", substitutes_of="full"), "PS")
    outcomes = decide(manifest := _manifest(_lists("full", "P"), substitutes), [9], [6, 4])
    assert elected(outcomes["substitutes"]) == "QS"
    first, second = (option.name for option in substitutes.questions[0].options)
    assert list(map(str, describe_mandates(manifest, outcomes, "substitutes"))) == [
        f"P ({first}) is elected as a full member, and so takes no substitute's seat.",
        f"A seat reserved for the category 'Cadres' goes to S ({second}). R ({second}) is therefore not elected.",
    ]


def test_vacant_reserved_seat_stays_reserved_in_second_round() -> None:
    manifest = _manifest(_reserving(_lists("full", "PQ", "RS"), ""))
    (again,) = second_draft(manifest, decide(manifest, [6, 4])).questions.values()
    assert (again.seats, again.result.reserved) == (1, (ReservedSeats.make(category="Cadres", seats=1),))
    assert [person.name for option in again.options for person in option.candidates] == ["Q", "R", "S"]
    assert again.reserved_to == "most-votes"  # as the first round was counted
    assert "1 seat is reserved for the category 'Cadres'." in map(str, describe_winning_rule(again))


def random_contest(source: random.Random, name: str, **fields: str):
    seats = source.randint(1, 5)
    lists = ("".join(source.sample(names, source.randint(1, seats))) for names in ("ADGJM", "BEHKN", "CFILO"))
    contest = _lists(name, *lists, seats=seats, **fields)
    (asked,) = contest.questions
    options = [
        option.replace(
            candidates=[person.replace(category=source.choice("xyzz")) for person in option.candidates]
        )
        for option in asked.options
    ]
    asked = asked.replace(
        options=options,
        result=asked.result.replace(
            incomplete=source.choice(("second", "vacant")),
            reserved_to=source.choice((None, "oldest-candidate")),
        ),
    )
    return contest.with_question(
        with_reserved_seats(asked, Counter(source.choices("xy", k=source.randint(1, seats))))
    )


@pytest.mark.parametrize("number", [25, pytest.param(1000, marks=pytest.mark.exhaustive)])
def test_both_verifiers_never_give_a_reserved_seat_to_another_category(number: int) -> None:
    for source in map(random.Random, range(number)):
        manifest = _manifest(
            random_contest(source, "full"), random_contest(source, "other", substitutes_of="full")
        )
        votes = [source.choices((0, 1, 2, 3, 4, 4, 4), k=3) for _ in range(2)]
        outcomes = decide(manifest, *votes, struck="".join(source.choices("ABCDEFGHIJKLMNO", k=4)))
        assert set(elected(outcomes["full"])).isdisjoint(elected(outcomes["other"]))
        if again := second_draft(manifest, outcomes):
            verify_election(again)
        for contest in manifest.contests:
            (asked,), (found,) = contest.questions, outcomes[contest.id].questions
            people = [
                option.candidates[place]
                for index, option in enumerate(asked.options)
                for place in elected_places(asked, found, index)
            ]
            assert "".join(person.name for person in people) == elected(outcomes[contest.id])
            lacking = Counter(asked.reserved) - Counter(person.category for person in people)
            assert lacking.total() <= found.vacant
            assert not found.vacant or again.question(contest.id)[1].reserved == lacking


def test_cerfa_figures_mark_a_full_member_where_seats_are_reserved(monkeypatch: pytest.MonkeyPatch) -> None:
    substitutes = _reserving(_lists("substitutes", "PQ", "RS", substitutes_of="full"), "PS")
    outcomes = decide(manifest := _manifest(_lists("full", "P"), substitutes), [9], [6, 4])
    result = QuestionResult(substitutes.questions[0], outcomes["substitutes"].questions[0], None, 12)
    counted = SimpleNamespace(
        contest=substitutes,
        questions=[result],
        is_withheld=False,
        minutes=SimpleNamespace(registered=12, voters=10, paper=None),
    )
    reading = SimpleNamespace(
        election=SimpleNamespace(manifest=manifest),
        contests=[counted],
        outcomes=outcomes,
        opened=0,
        all_closed=0,
        paper=(),
    )
    monkeypatch.setattr(works_council_form_figures, "cautions", lambda _: ())
    rows = works_council_form_figures.cerfa_csv(reading).decode().splitlines()
    assert [row[0] for row in rows if "non (élu(e) titulaire)" in row] == ["P"]
