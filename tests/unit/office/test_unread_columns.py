# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: a column that is not read is doubted if it may say who stands, or in which order."""

from __future__ import annotations

import pytest

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.notices import collect_notices
from evote.office.readers.candidates.reading import read_lists
from evote.office.readers.roll.reading import read_roll
from evote.storage.tables.reading import TableReader
from support.small_election import OPENS

PEOPLE = ["Alpha;Ada Roy", "Alpha;Bo Duc", "Alpha;Cy Lys", "Beta;Di Val", "Beta;Eve Ray", "Beta;Fay Ito"]


def read(cells: str, **choices) -> tuple[TableReader, list[str], str]:
    rows = (f"{person};{cell}" for person, cell in zip(PEOPLE, cells.split("|"), strict=True))
    return read_table("\n".join(["Liste;Nom;Autre", *rows]), **choices)


def read_table(text: str, **choices) -> tuple[TableReader, list[str], str]:
    draft, reader = small_list_election(OPENS), TableReader(text.encode(), **choices)
    with collect_notices():
        prepared = read_lists(reader, draft.replace(contests=[draft.contests[0].replace(tie_rule=["lot"])]))
    names = [person.name for option in prepared.draft.options for person in option.candidates]
    return reader, names, " ".join(doubt["en"] for doubt in prepared.doubts)


@pytest.mark.parametrize("cells", ["3|1|2|1|2|3", "4e|1er|2e|1|2|3", "2|1|3|4|5|6"])
def test_column_that_numbers_the_lists_in_another_order_is_asked_about(cells: str) -> None:
    reader, names, doubts = read(cells)
    assert (reader.questions[0].columns, names[0]) == ({"position": (2,)}, "Ada Roy")
    assert read(cells, choices={"position": "Autre"})[1][0] == "Bo Duc"
    reader, _names, doubts = read(cells, choices={"rang": ""})
    assert (reader.is_unclear, reader.questions, doubts) == (False, [], "")


@pytest.mark.parametrize(
    "cells", ["54|31|47|29|62|40", "5|3|4|7|8|6", "3|1|5|2|4|8", "||1|1||", "20|10|30|10|20|30"]
)
def test_any_other_column_of_small_numbers_is_asked_about(cells: str) -> None:
    assert read(cells)[0].questions[0].columns == {"position": (2,)}
    assert not read(cells, ignore_other_columns=True)[0].questions


@pytest.mark.parametrize(
    "cells",
    [
        "1|2|3|1|2|3",
        "1|2|3|4|5|6",
        "1954|1981|1977|1969|1962|1990",
        "Dr|Dr|Pr|Dr|Dr|Dr",
        "Tête de liste|||Tête de liste||",
        "1|||1||",
        "1|1|1|1|1|1",
        "75011|69002|13008|75011|59000|31000",
        "|01 23 45 67 89||||",
    ],
)
def test_other_columns_raise_no_doubt(cells: str) -> None:
    reader, _names, doubts = read(cells)
    assert (reader.is_unclear, reader.questions, doubts) == (False, [], "")


@pytest.mark.parametrize(
    "cells",
    [
        "|ne se présente plus||||",
        "un|Retirée|trois|quatre|cinq|six",
        "Validée|Candidature retirée|Validée|Validée|Validée|Validée",
    ],
)
def test_candidate_with_a_remark_stands_until_somebody_decides(cells: str) -> None:
    reader, names, doubts = read(cells)
    assert ([noted.line for noted in reader.lines.doubts], names[1]) == ([3], "Bo Duc")
    assert "Bo Duc" in doubts
    assert cells.split("|")[1] in doubts
    assert "Bo Duc" not in read(cells, skip_lines=[3])[1]
    assert "Bo Duc" not in read(cells, keep_lines=[3])[2]


@pytest.mark.parametrize(
    ("cells", "values"),
    [
        ("|x||||", "empty cell (5), x (1)"),
        ("Retiree|Nurse|Nurse|Cook|Cook|Cook", "Cook (3), Nurse (2), Retiree (1)"),
    ],
)
def test_column_with_few_values_is_noted_without_a_question(cells: str, values: str) -> None:
    reader, _names, doubts = read(cells)
    assert (reader.is_unclear, reader.lines.doubts) == (False, [])
    assert doubts.startswith("The column “Autre” was not read")
    assert values in doubts


def read_people(heading: str, cells: list[str]) -> tuple[TableReader, str]:
    rows = (f"Ada Roy{chr(97 + number)};13/01/{1950 + number};{cell}" for number, cell in enumerate(cells))
    reader = TableReader("\n".join([f"Name;Born;{heading}", *rows]).encode())
    with collect_notices():
        prepared = read_lists(reader, QUESTION_TEMPLATES["board"](OPENS))
    return reader, " ".join(doubt["en"] for doubt in prepared.doubts)


@pytest.mark.parametrize(
    ("heading", "cells"),
    [
        ("Office", ["Chair", "Treasurer", "Secretary"]),
        ("Title", ["Chair", "Chair", "Treasurer"]),
        ("Amt", ["Vorsitz", "Kasse"]),
        ("Nom du binôme", ["Nord", "Nord", "Sud", "Sud"]),
        ("Binôme", [str(1 + number // 2) for number in range(20)]),
    ],
)
def test_column_of_offices_or_pairs_is_noted_however_many_values_it_has(
    heading: str, cells: list[str]
) -> None:
    assert f"The column “{heading}” was not read" in read_people(heading, cells)[1]


def test_rejected_candidates_are_asked_about() -> None:
    reader, _doubts = read_people("Status", ["Approved", "Rejected", "Declined"])
    assert [noted.line for noted in reader.lines.doubts] == [3, 4]


@pytest.mark.parametrize("leavers", [9, 40])
@pytest.mark.parametrize("none", ["", "31/12/9999"])
@pytest.mark.parametrize("date", ["{year}-01-15", "15.01.{year}", "15 Jan {year}"])
def test_roll_notes_dates_that_only_some_people_have(date: str, none: str, leavers: int) -> None:
    cells = [*(date.format(year=1980 + number) for number in range(leavers)), none, none]
    rows = (f"E{number};Ada Roy{'a' * number};{cell}" for number, cell in enumerate(cells))
    with collect_notices():
        prepared = read_roll(
            "\n".join(["voter_id;name;Left", *rows]).encode(), QUESTION_TEMPLATES["board"](OPENS)
        )
    assert f"keeps nobody from voting: filled cell ({leavers}), empty cell (2)." in str(prepared.doubts)


@pytest.mark.parametrize("cells", ["3|1|2|1|2|2", "3|1|2|||"])
def test_slip_in_one_list_does_not_hide_the_order_of_another(cells: str) -> None:
    assert read(cells)[0].questions[0].columns == {"position": (2,)}


def read_with_ranks(ranks: str, cells: str, **choices) -> TableReader:
    rows = map(";".join, zip(PEOPLE, ranks.split("|"), cells.split("|"), strict=True))
    return read_table("\n".join(["Liste;Nom;Rang;Autre", *rows]), **choices)[0]


@pytest.mark.parametrize("cells", ["1|69|75|13|69|1", "1|2|3|14|5|26", "2|1|3|1|3|2"])
def test_other_numbers_meet_no_question_beside_a_column_that_gives_every_place(cells: str) -> None:
    assert not read_with_ranks("2|1|3|1|3|2", cells).questions


@pytest.mark.parametrize("ranks", ["1|2|3|4|5|6", "1|2|3|1|2|3"])
def test_question_on_rival_places_names_the_column_that_was_read_and_offers_it_first(ranks: str) -> None:
    (question,) = read_with_ranks(ranks, "3|1|2|2|1|3").questions
    assert question.columns == {"position": (2, 3)}
    assert "[C] Rang was read as position" in str(question.text)
    assert "--column position=C to evote lists import or evote setup" in str(question.how)
    assert not read_with_ranks(ranks, "3|1|2|2|1|3", choices={"position": "C"}).questions


def test_older_malayalam_spelling_gets_the_equal_letter() -> None:
    assert read_table("Liste;Nom\nAlpha;രാമന്\u200d നായര്\u200d\nBeta;Bo Duc")[1][0] == "രാമൻ നായർ"
    assert name_key("രാമൻ നായർ") == name_key("രാമന് നായര്")  # as the roll has it
