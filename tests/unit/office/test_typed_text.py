# SPDX-License-Identifier: GPL-3.0-or-later
"""Candidates as secretaries write them (MAN-16)."""

from __future__ import annotations

import pytest

from evote.notices import collect_notices
from evote.office.readers.agenda.lines import MAX_TITLE_LENGTH
from evote.office.readers.agenda.majority_words import majority_doubt
from evote.office.readers.candidates.table import read_candidates
from evote.office.readers.candidates.targets import CandidateTarget
from evote.office.readers.candidates.typed_candidates import TypedOffice, offices_in
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

PLAIN = "/0: Ada Roy, Bo Duc"
TWO = "Chair/0: Ada Roy, Bo Duc | Treasurer/0: Cy Lys"


def shown(office: TypedOffice) -> str:
    return f"{office.title}/{office.seats}: " + ", ".join(name for _, name in office.candidates)


def read(text: str) -> tuple[str, bool]:
    """Return the faults or else the reading, and whether a guess was reported."""
    faults = Faults("{reason}", "", "")
    with collect_notices() as noticed:
        found = offices_in(text, faults)
    return " | ".join([str(fault.phrase) for _, fault in faults.found] or map(shown, found)), bool(
        noticed.sentences
    )


@pytest.mark.parametrize(
    ("text", "meant", "is_guess"),
    [
        ("Ada Roy\r\n\r\nBo Duc", PLAIN, False),
        ("Candidates:\n1. Ada Roy\n2. Bo Duc", PLAIN, False),
        ("1 Ada Roy\n2 Bo Duc", PLAIN, False),
        ("Ada Roy (ada@example.org)\nBo Duc – 06 12 34 56 78", PLAIN, False),
        ("Nom\tPrénom\tEmail\nRoy\tAda\ta@example.org\nDuc\tBo\tb@example.org", PLAIN, False),
        ("No\tName\tSurname\n1\tAda\tRoy\n2\tBo\tDuc", PLAIN, False),
        ("Ada Roy\nBo Duc\n2 Femmes\n1 Hommes\nTotal: 3", PLAIN, True),
        ("Ada Roy, 12 rue Haute, Paris\nBo Duc (proposed by Cy Lys)", PLAIN, True),
        ("Ada Roy <a@example.org>; Bo Duc <b@example.org>", PLAIN, True),
        ("Chair:\nAda Roy\nBo Duc\n\nTreasurer:\nCy Lys", TWO, False),
        ("Chair: Ada Roy and Bo Duc\nTreasurer: Cy Lys", TWO, False),
        ("Chair – Ada Roy, Bo Duc\nTreasurer – Cy Lys", TWO, False),
        ("Office\tName\nChair\tAda Roy\n\tBo Duc\nTreasurer\tCy Lys", TWO, False),
        (
            "Riverside AGM\n1. Chair\n a) Ada Roy\n b) Bo Duc\n2. Treasurer\n a) Cy Lys\nSecretary: vacant",
            TWO,
            True,
        ),
        ("Ada Roy - Chair\nCy Lys - Treasurer\nBo Duc - Chair", TWO, True),
        (
            "Président(e)\xa0:\n-Ada Roy\nCA – trois sièges à pourvoir\n-Bo Duc",
            "Président(e)/0: Ada Roy | CA/3: Bo Duc",
            False,
        ),
        (
            "**Board (2)**\nAda Roy\nAuditors: 3 places\nBo Duc",
            "Board/2: Ada Roy | Auditors/3: Bo Duc",
            False,
        ),
        ("Bureau :\nNombre de sièges : 2\nAda Roy", "Bureau/2: Ada Roy", False),
        ("Board (2 seats, until 2030):\nAda Roy", "Board (until 2030)/2: Ada Roy", False),
        ("Chair (1 candidate):\nAl\nBar Manager\nBo", "Chair/0: Al | Bar Manager/0: Bo", True),
        ("Femmes :\nA. Ada Roy\n12 High Street\nHommes :\nB. Bo Duc\n2", PLAIN, True),
        ("Bosun\n• Ada Roy", "Bosun/0: Ada Roy", True),
        (
            "A. Board\n王伟\nדנה לוי\nदीपा शर्मा\nRoy, Ada",
            "/0: A. Board, 王伟, דנה לוי, दीपा शर्मा, Roy, Ada",
            False,
        ),
        (
            "Ada Roy (Lyon)\nAda Roy (2)\nBo Duc;31.05.1964",
            "/0: Ada Roy (Lyon), Ada Roy (2), Bo Duc ; 31.05.1964",
            False,
        ),
    ],
)
def test_candidates(text: str, meant: str, is_guess: bool) -> None:
    assert read(text) == (meant, is_guess)


@pytest.mark.parametrize(
    "text",
    ["Ada Roy\nBo Duc\n2 Femmes\n1 Hommes", "Candidates:\n- Ada Roy\n- Bo Duc", "Chair: Ada Roy, Bo Duc"],
)
def test_file_reads_like_typed_text(text: str) -> None:
    faults, target = Faults("{reason}", "", ""), CandidateTarget("q", ("Board",), "", "")
    found = read_candidates(TableReader(text.encode("utf-16")), [target], faults)
    assert ([each.name for each in found[target].candidates], faults.found) == (["Ada Roy", "Bo Duc"], [])


def test_markers_are_dropped() -> None:
    for marker in [
        "1. ",
        "2.",
        "3) ",
        "(4) ",
        "5° ",
        "6 - ",
        "7\t",
        "8/ ",
        "a) ",
        "- ",
        " * ",
        "•",
        "\uf0b7\t",
        "9.\xa0",
    ]:
        assert read(f"{marker}Ada  Roy \r\n\xa0\n-\n{marker}Bo Duc") == (PLAIN, False)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("Ada Roy\nADA ROY", "tells them apart"),
        (
            "Deputy:\nAl\nCoach:\nBo\nDeputy:\nCy",
            "Line 5 repeats the office “Deputy” of line 1",
        ),
        (
            "1. Vorsitzender: Ada Roy\n2. Vorsitzender: Bo Duc",
            "Line 2 repeats the office",
        ),
        ("al@example.org", "no name"),
        pytest.param("x" * (MAX_TITLE_LENGTH + 1), "has 1001 characters", id="long"),
    ],
)
def test_what_cannot_be_guessed_is_asked(text: str, words: str) -> None:
    assert words in read(text)[0]


@pytest.mark.parametrize("seats", ["up to 2", "up to two seats", "jusqu’à 2 postes", "2 max", "maximum 2"])
def test_seats_may_be_given_as_a_limit(seats: str) -> None:
    assert read(f"Board ({seats}):\nAda Roy") == ("Board/2: Ada Roy", False)


@pytest.mark.parametrize(
    "heading", ["Stewards (2 required)", "Bureau élargi (select two)", "Vorstand (3 Sitze)"]
)
def test_number_in_a_heading_is_not_ignored_in_silence(heading: str) -> None:
    with collect_notices() as noticed:
        offices_in(f"{heading}:\nAda Roy\nBo Duc", Faults("{reason}", "", ""))
    assert f"The number in “{heading}” was not read as its number of seats." in noticed.sentences


def test_line_of_several_candidates_is_not_also_said_to_be_one() -> None:
    with collect_notices() as noticed:
        offices_in("Ada Roy, Bo Duc et Cy Lys", Faults("{reason}", "", ""))
    assert ["several" in str(sentence) for sentence in noticed.sentences] == [True]


@pytest.mark.parametrize(
    ("text", "is_noted"),
    [
        ("Amend rule 4 (two-thirds majority required)", True),
        ("Statuts (majorité des 2/3)", True),
        ("Special resolution 1: Amend rule 4", True),
        ("Fees (simple majority)", False),
        ("Sell two thirds of the land", False),
    ],
)
def test_words_that_call_for_a_majority_are_pointed_out(text: str, is_noted: bool) -> None:
    assert bool(majority_doubt(text)) == is_noted
