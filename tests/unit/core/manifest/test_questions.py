# SPDX-License-Identifier: GPL-3.0-or-later
"""QST: which questions a manifest may have, and which answers they take."""

from __future__ import annotations

import json
import tarfile
from collections import Counter

import pytest

from evote._core.manifest.candidate_checks import without_candidates
from evote._core.manifest.questions import Answer
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.templates import QUESTION_TEMPLATES as TEMPLATES
from evote._core.manifest.validation import verify_election, verify_manifest
from evote._core.record.ballot import Ballot
from evote.ballot import Choice
from evote.errors import EncodingError, ParameterError
from evote.manifest import (
    CountsRule,
    Draft,
    MostVotesRule,
    ReservedSeats,
    Section,
    Threshold,
    drawn_by_hand,
)
from evote.verify.lot_drawing_summary import SAME_ORDER, is_copied_drawing
from support import simulator
from support.forgery import refused
from support.questions import KINDS, contest, question
from support.simulator import ORIGIN, draft, sealed_manifest

COUNCIL = question([3, 2], strike=True)
SEATS = COUNCIL.result
TOO_MUCH = Threshold(numerator=3, denominator=2)


@pytest.mark.parametrize(
    ("check", "questions"),
    [
        ("QST-1", [question([0, 0]), question([0, 0])]),
        ("QST-1", [question([0, 0], most=3)]),
        ("QST-1", [question([0] * 3, least=3, most=2)]),
        ("QST-2", [question([0, 0], least=0, blank=True)]),
        ("QST-3", [question([0], blank=False)]),
        ("QST-3", [question([0, 0], least=2, most=2, blank=False)]),
        ("QST-4", [COUNCIL.replace(blank=False)]),
        ("QST-4", [COUNCIL.replace(result=CountsRule.make())]),
        ("QST-4", [COUNCIL.replace(result=SEATS.replace(method="largest-remainder"))]),
        ("QST-4", [COUNCIL.replace(result=SEATS.replace(struck=""))]),
        ("QST-4", [COUNCIL.replace(strike=False)]),
        ("QST-4", [question([1] * 254, strike=True)]),
        ("QST-6", [question([200], strike=True)]),
        ("QST-6", [question([0] * 201, least=0, most=201)]),
        ("QST-6", [question([0] * 15, f"q{number}") for number in range(47)]),
        ("QST-6", [question([0] * 250, f"q{number}") for number in range(9)]),
        ("QST-7", [COUNCIL.replace(most=2)]),
        ("QST-7", [COUNCIL.replace(result=SEATS.replace(quorum=TOO_MUCH))]),
        ("QST-7", [question([1, 0], strike=True)]),
        ("QST-7", [question([0, 0], most=2, result=AnswerRule.make())]),
        ("QST-7", [question([0, 0], result=AnswerRule.make(majority=TOO_MUCH))]),
        ("QST-7", [question([0, 0], most=2, result=CountsRule.make(grades=True))]),
        ("QST-7", [question([1, 0], result=MostVotesRule.make(seats=1, tie_rule=["oldest-candidate"]))]),
        ("MAN-10", [COUNCIL.replace(result=SEATS.replace(tie_rule=["most-votes"]))]),
        ("MAN-1", [COUNCIL.replace(options=[COUNCIL.options[0]] * 2)]),
        ("MAN-1", [COUNCIL.replace(options=[COUNCIL.options[0].replace(id="blank")])]),
    ],
)
def test_draft_with_invalid_questions_is_rejected(check: str, questions) -> None:
    with refused(ParameterError, check):
        verify_election(draft([contest(*questions)]))


@pytest.mark.parametrize(
    "questions",
    [
        [question([0] * 200, least=0, most=200)],
        [question([0] * 14, f"q{number}") for number in range(50)],
        [question([0] * 250, f"q{number}") for number in range(8)],
        [question([1] * 253, strike=True)],
    ],
    ids=["200 ciphertexts", "750 forms", "8 sums", "254 places"],
)
def test_draft_with_questions_at_size_limits_is_accepted(questions) -> None:
    verify_election(draft([contest(*questions)]))


def test_largest_allowed_ballot_fits_byte_limit() -> None:
    def of(names: int) -> Draft:
        return draft([contest(question([0] * names, most=names))], parameters="evote-3072")

    verify_election(of(192))
    with refused(ParameterError, "QST-6"):
        verify_election(of(193))
    forms = 2 * 193 + 192
    moves = {"a": [bytes(768)] * forms, "e": [bytes(32)] * forms, "z": [bytes(240)] * forms}
    place = {"election": bytes(32), "contest": "c" * 64, "unit": "u" * 64, "weight": 1}
    ballot = Ballot.make(version=2, ciphertexts=[bytes(768)] * 193, proof=moves, **place)
    assert Ballot.from_bytes(ballot.to_bytes()) == ballot


def test_manifest_is_rejected_when_roll_size_overflows_ballot_capacity() -> None:
    plan = draft([contest(question([2] * 30, strike=True))])
    verify_manifest(sealed_manifest(plan, {"one-all": Counter({1: 255})}))
    with refused(ParameterError, "QST-4"):
        verify_manifest(sealed_manifest(plan, {"one-all": Counter({1: 256})}))


def test_striking_out_candidates_requires_single_counting_unit_and_equal_vote_weights() -> None:
    sections = [Section.make(id=one, name=one) for one in "xy"]
    with refused(ParameterError, "QST-5"):
        verify_election(draft([contest(COUNCIL).replace(sections=sections)]))
    with refused(ParameterError, "QST-5"):
        verify_manifest(sealed_manifest(draft([contest(COUNCIL)]), {"one-all": Counter({1: 20, 2: 20})}))


def test_version_1_manifest_rejects_questions() -> None:
    with refused(EncodingError, "ENC-5"):
        sealed_manifest(draft([contest(COUNCIL)]), {"one-all": (5, 5)})


def test_real_election_requires_drawn_order_only_for_list_questions() -> None:
    def sealed(*questions):
        plan = draft(
            [contest(*questions).replace(accept_small=False)],
            mode="REAL",
            parameters="evote-3072",
            minimum=10,
        )
        return sealed_manifest(plan, {"one-all": Counter({1: 50})})

    with refused(ParameterError, "MAN-14", "one.q"):
        verify_manifest(sealed(COUNCIL))
    drawing = drawn_by_hand(COUNCIL.order_drawing(ORIGIN, "one.q"), COUNCIL.ids, ["Ada"], "")
    verify_manifest(sealed(COUNCIL.replace(drawing=[drawing]), question([0, 0], "motion")))
    with refused(EncodingError, "ENC-5"):
        drawing.replace(version=1)


@pytest.mark.parametrize("name", TEMPLATES)
def test_every_draft_template_is_valid_and_round_trips(name: str) -> None:
    made = TEMPLATES[name](simulator.OPENS)
    verify_election(made)
    assert Draft.from_edited_text(made.to_bytes()) == made


@pytest.mark.parametrize(
    ("edit", "told"),
    [
        (lambda one: one["questions"][0].pop("most"), "contest 1, question 1, 'most': missing."),
        (
            lambda one: one["questions"][0]["result"].pop("quorum"),
            "contest 1, question 1, 'result', 'quorum': missing.",
        ),
        (
            lambda one: one["questions"][0]["result"].update(rule="vote"),
            "contest 1, question 1, 'result': 'rule' must be one of seats, most-votes, answer, counts, ranking,",
        ),
        (lambda one: one.update(ballot=["list"]), "contest 1: 'ballot' must be one of list, questions."),
    ],
)
def test_error_in_edited_question_is_reported_with_location(edit, told: str) -> None:
    fields = json.loads(draft([contest(COUNCIL)]).to_bytes())
    edit(fields["contests"][0])
    with pytest.raises(EncodingError) as caught:
        Draft.from_edited_text(json.dumps(fields).encode())
    assert str(caught.value).startswith(told)


@pytest.mark.parametrize(
    ("kind", "text", "choice", "answers"),
    [
        ("strike-outs", "o2:1,12", Choice.list("o2", struck=[1, 12]), [Answer(("o2",), (1, 12))]),
        (
            "strike-outs",
            "o2:" + ",".join(map(str, range(1, 13))),
            Choice.list("o2", struck=range(1, 13)),
            [Answer()],
        ),
        ("names", "o1, o9", Choice.answers({"q": ["o1", "o9"]}), [Answer(("o1", "o9"))]),
        ("strike-outs", " O2 : 1", Choice.list("o2", struck=[1]), [Answer(("o2",), (1,))]),
        ("names", "Blanc", Choice.blank(), [Answer()]),
        ("approval", "blank", Choice.answers({"q": []}), [Answer()]),
        ("referendum", "blank", Choice.blank(), [Answer()] * 3),
        (
            "referendum",
            "q3=o1 q2 = blank q1=o2\n",
            Choice.answers({"q1": "o2", "q2": "blank", "q3": Choice.list("o1")}),
            [Answer(("o2",)), Answer(), Answer(("o1",))],
        ),
    ],
)
def test_choice_parsed_from_text_equals_choice_built_in_code(
    kind: str, text: str, choice: Choice, answers
) -> None:
    asked = KINDS[kind]
    assert list(choice.answers_to(asked)) == list(Choice.from_text(text, asked).answers_to(asked)) == answers
    assert "o1" not in repr(choice) + repr(answers)


@pytest.mark.parametrize(
    ("kind", "text"),
    [
        *(
            ("strike-outs", text)
            for text in ("o1:0", "o1:2,2", "o1:13", "blank:1", "o1,o2", "secret", "", "o1:x", "o1 o2")
        ),
        *(("names", text) for text in ("o1,o2,o3,o4,o5,o6", "o1,o1", "o1:1", "blank,o1")),
        *(
            ("referendum", text)
            for text in ("o1", "q1=o1 q2=o1", "q1=o1 q2=o1 q4=o1", "q1=o1 q1=o2 q2=o1 q3=o1")
        ),
    ],
)
def test_invalid_choice_is_rejected_without_echoing_input(kind: str, text: str) -> None:
    with pytest.raises(ParameterError) as caught:
        Choice.from_text(text, KINDS[kind]).answers_to(KINDS[kind])
    assert caught.value.check == "QST-8"
    assert "secret" not in str(caught.value)


def test_strike_out_or_blank_vote_is_rejected_where_not_offered() -> None:
    with refused(ParameterError, "QST-8"):
        Choice.list("a", struck=[1]).answers_to(simulator.contest("one"))
    with refused(ParameterError, "QST-8"):
        Choice.blank().answers_to(contest(question([0, 0], blank=False)))


def test_question_id_too_long_for_tar_path_is_rejected() -> None:
    verify_election(draft([contest(question([0, 0], "q" * 44), id="c" * 50)]))
    tarfile.TarInfo(f"record/lots/{'n' * 95}.json").tobuf(tarfile.USTAR_FORMAT)
    with refused(ParameterError, "QST-1"):
        verify_election(draft([contest(question([0, 0], "q" * 45), id="c" * 50)]))


def test_with_question_replaces_question_of_same_id() -> None:
    first, second, third = KINDS["referendum"].questions
    changed = second.replace(title="Another title")
    assert KINDS["referendum"].with_question(changed).questions == (first, changed, third)


def test_too_few_marks_are_refused_even_where_a_blank_vote_is_allowed() -> None:
    asked = question([0] * 3, least=2, most=2, blank=True)
    assert asked.lawful(Answer()) == Answer()
    with refused(ParameterError, "QST-8"):
        asked.lawful(Answer(("o1",)))


@pytest.mark.parametrize("questions", [[COUNCIL, question([0, 0], "motion")], [question([0, 0])]])
def test_only_a_single_question_that_fills_seats_can_be_without_candidates(questions) -> None:
    with refused(ParameterError, "MAN-16"):
        without_candidates(contest(*questions))


def test_seats_can_be_reserved_only_where_names_can_be_struck_out() -> None:
    rule = SEATS.replace(reserved=[ReservedSeats.make(category="Cadres", seats=1)])
    verify_election(draft([contest(COUNCIL.replace(result=rule))]))
    with refused(ParameterError, "QST-11"):
        verify_election(draft([contest(COUNCIL.replace(strike=False, result=rule.replace(struck="")))]))


def test_only_a_drawing_of_lists_by_hand_with_the_remark_counts_as_copied() -> None:
    copied = drawn_by_hand(COUNCIL.order_drawing(ORIGIN, "one.q"), COUNCIL.ids, ["Ada"], SAME_ORDER + "two.q")
    assert is_copied_drawing(copied)
    assert not is_copied_drawing(copied.replace(remark="From a hat"))
    assert not is_copied_drawing(copied.replace(method="commit-reveal"))
