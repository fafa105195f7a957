# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-24: candidates are not imported while an unread column could say who stands, or in which order."""

from __future__ import annotations

from contextlib import suppress

import pytest

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.notices import collect_notices
from evote.office.readers.candidates.reading import read_lists
from evote.storage.tables.open_questions import OpenQuestionError
from evote.storage.tables.reading import TableReader
from support.small_election import OPENS

PEOPLE = ["Alpha;Ada Roy", "Alpha;Bo Duc", "Alpha;Cy Lys", "Beta;Di Val", "Beta;Eve Ray", "Beta;Fay Ito"]


def read(cells: str, heading: str = "Autre", **options) -> tuple[TableReader, list[str]]:
    rows = (f"{person};{cell}" for person, cell in zip(PEOPLE, cells.split("|"), strict=True))
    return read_table("\n".join([f"Liste;Nom;{heading}", *rows]), **options)


def read_table(text: str, **options) -> tuple[TableReader, list[str]]:
    """Return the reader, and the candidates unless it has a question."""
    draft, reader = small_list_election(OPENS), TableReader(text.encode(), **options)
    with collect_notices(), suppress(OpenQuestionError):
        prepared = read_lists(reader, draft.replace(contests=[draft.contests[0].replace(tie_rule=["lot"])]))
        return reader, [person.name for option in prepared.draft.options for person in option.candidates]
    assert len(reader.questions) == 1
    return reader, []


@pytest.mark.parametrize("heading", ["Listenplatz", "Place at closing date", "順位"])
@pytest.mark.parametrize("cells", ["3|1|2|1|2|3", "4e|1er|2e|1|2|3", "2|1|3|4|5|6"])
def test_column_that_numbers_the_lists_in_another_order_is_asked_about(cells: str, heading: str) -> None:
    reader, names = read(cells, heading)
    assert (reader.questions[0].columns, names) == ({"position": [2]}, [])
    assert read(cells, heading, choices={"position": "C"})[1][0] == "Bo Duc"
    assert read(cells, heading, choices={"rang": ""})[1][0] == "Ada Roy"


@pytest.mark.parametrize(
    "cells",
    [
        "54|31|47|29|62|40",
        "||1|1||",
        "3|1|2|||",
        "C|A|B|B|A|C",
        "III|I|II|ii|i|iii",
        "Deuxième|Tête de liste|Troisième|Tête de liste|Deuxième|Troisième",
        "|Tête de liste||Tête de liste||",
        "|ne se présente plus||||",
        "un|Retirée|trois|quatre|cinq|six",
        "Validée|Candidature retirée|Validée|Validée|Validée|Validée",
    ],
)
def test_column_that_orders_or_sorts_the_candidates_is_asked_about(cells: str) -> None:
    assert list(read(cells)[0].questions[0].samples) == [2]
    assert len(read(cells, ignore_other_columns=True)[1]) == 6


def test_places_in_words_on_one_long_list_are_asked_about() -> None:
    places = [
        "Zweiter",
        "Erster",
        "Dritter",
        "Vierter",
        "Fünfter",
        "Sechster",
        "Siebter",
        "Achter",
        "Neunter",
        "Zehnter",
    ]
    rows = (f"Alpha;Ada Roy{'a' * number};{place}" for number, place in enumerate(places))
    assert read_table("\n".join(["Liste;Nom;Platz", *rows]))[0].questions


@pytest.mark.parametrize(
    "cells",
    [
        "1|2|3|1|2|3",
        "1|2|3|4|5|6",
        "1|1|1|1|1|1",
        "|01 23 45 67 89||||",
        "Eva Blanc|Tom Vidal|Ida Marin|Lou Petit|Noam Colin|Iris Morel",
    ],
)
def test_other_columns_meet_no_question(cells: str) -> None:
    assert len(read(cells)[1]) == 6


def test_column_of_places_does_not_answer_for_a_numbered_status() -> None:
    cells = "3;1 - ok|1;2 - withdrawn|2;1 - ok|1;1 - ok|2;1 - ok|3;1 - ok"
    assert list(read(cells, "Platz;Status", choices={"position": "C"})[0].questions[0].samples) == [3]


def test_value_leaves_out_those_who_have_withdrawn() -> None:
    names = read("Validée|Retirée|Validée|Reçue|Validée|Validée", skip_values=[("Autre", "retirée")])[1]
    assert (len(names), "Bo Duc" in names) == (5, False)


@pytest.mark.parametrize(
    "cells", [["Chair", "Treasurer", "Secretary"], [1 + number // 2 for number in range(20)]]
)
def test_offices_and_pairs_of_people_without_lists_are_asked_about(cells: list) -> None:
    rows = (f"Ada Roy{chr(97 + number)};13/01/{1950 + number};{cell}" for number, cell in enumerate(cells))
    with collect_notices(), pytest.raises(OpenQuestionError, match=r"\[C\] Amt"):
        read_lists("\n".join(["Name;Born;Amt", *rows]).encode(), QUESTION_TEMPLATES["board"](OPENS))


@pytest.mark.parametrize("heading", ["Autre", "Ordre"])
def test_rival_of_the_column_of_places_is_asked_about(heading: str) -> None:
    cells = "1;3|2;1|3;2|1;2|2;1|3;3"
    assert read(cells, f"Rang;{heading}")[0].questions[0].columns == {"position": [3]}
    assert read(cells, f"Rang;{heading}", choices={"position": "C"})[1][0] == "Ada Roy"


def test_older_malayalam_spelling_gets_the_equal_letter() -> None:
    assert read_table("Liste;Nom\nAlpha;രാമന്\u200d നായര്\u200d\nBeta;Bo Duc")[1][0] == "രാമൻ നായർ"
    assert name_key("രാമൻ നായർ") == name_key("രാമന് നായര്")  # as the roll has it
