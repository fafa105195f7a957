# SPDX-License-Identifier: GPL-3.0-or-later
"""QST-12, SEA-24: which option means "None of the above", and who can win beside it."""

from __future__ import annotations

import pytest

from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.candidate_checks import answer_errors, none_of_the_above_warnings
from evote._core.manifest.option_names import means_none_of_the_above
from evote.errors import ParameterError
from evote.manifest import Question
from evote.office.setup.second_round import second_draft
from support.questions import question
from support.sample_question_results import meeting, read, votes


def test_rejections_are_told_from_names_and_proposals() -> None:
    for name in (
        "Aucun de ces candidats", "AUCUN", "Aucun(e) des candidat(e)s", "Aucune de ces propositions", "Aucun d’entre eux",
        "Ni l'un ni l'autre", "Personne", "None of the above", "None of these", "Re-open nominations (RON)", "NOTA",
        "Keiner der Kandidaten", "Keine/r der Genannten", "Ninguno de los anteriores", "Ningún candidato", "Niemand",
        "Nessuno dei candidati", "Nessuna di queste", "Nenhum dos candidatos", "Geen van de kandidaten",
    ):  # fmt: skip
        assert means_none_of_the_above(name), name
    for name in ("Paul Personne", "Personne Paul", "Ron", "Ada Nota", "Aucune augmentation", "No", "Nonet"):
        assert not means_none_of_the_above(name), name
    for name in ("Keine Erhöhung", "Nessun aumento", "Ninguna subida", "Geen van Dijk", "Nadie Roy"):
        assert not means_none_of_the_above(name), name


def outcomes(seats: int, *numbers: int):
    asked = Question.of_candidates("Board", ["Ada", "Bo", "None of the above"], seats=seats)
    reading = read(meeting(20, (asked, votes(*numbers))), version=4)
    return reading.election.manifest, reading.outcomes


@pytest.mark.parametrize(
    ("numbers", "winners"),
    [((5, 4, 3), ("ada", "bo")), ((5, 2, 3), ("ada",)), ((5, 3, 3), ("ada",)), ((2, 2, 3), ())],
)
def test_only_those_with_more_votes_are_elected(numbers: tuple[int, ...], winners: tuple[str, ...]) -> None:
    (found,) = outcomes(2, *numbers)[1]["ag"].questions
    assert (found.winners, found.vacant, found.tied) == (winners, 2 - len(winners), ())


def test_second_round_awaits_candidates_if_only_none_of_the_above_is_left() -> None:
    (again,) = second_draft(*outcomes(3, 5, 4, 3)).questions.values()
    assert (again.ids, again.none_of_the_above) == ((PLACEHOLDER_OPTION_ID,), None)


def test_list_cannot_mean_none_of_the_above_and_gets_a_warning() -> None:
    lists = question([1, 1], strike=True)
    lists = lists.replace(options=[lists.options[0], lists.options[1].replace(name="Aucune de ces listes")])
    (warning,) = none_of_the_above_warnings({"council": lists})
    assert "'Aucune de ces listes' would win seats" in str(warning)
    with pytest.raises(ParameterError, match="needs an election by most votes"):
        lists.with_none_of_the_above("o2")


@pytest.mark.parametrize("name", ["Blanc", "Blank"])
def test_word_that_may_be_a_surname_or_a_blank_vote_only_raises_a_warning(name: str) -> None:
    questions = {"Chair": Question.of_candidates("Chair", ["Ada Roy", name], seats=1)}
    assert not list(answer_errors(questions))
    assert "could be elected" in str(next(none_of_the_above_warnings(questions)))
