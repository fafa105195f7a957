# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-19, DOC-10: women and men on a works council's lists, and the details for its forms."""

from __future__ import annotations

from fractions import Fraction

import pytest

from evote import Office
from evote._core.manifest.templates import works_council
from evote.errors import ParameterError
from evote.office.documents.works_council_details import (
    COLLEGE_FIELDS,
    EMPLOYER_FIELDS,
    CouncilDetails,
    DetailField,
)
from evote.office.review.checklist import check_set_up
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE, FirstRound
from evote.office.setup.list_balance import judge_list
from evote.office.setup.works_council import WorksCouncil
from evote.storage import MemoryStorage
from evote.storage.files import write_durably

COLLEGE = "Collège unique"


@pytest.mark.parametrize(
    ("seats", "women", "right", "wrong", "unknown"),
    [
        pytest.param(
            5, "36.13", "MFMFM FMFMM MFMM FM", "MMFMF MFMMF FMFMF MFMF", "M?", id="rounding, alternation"
        ),
        pytest.param(3, "50", "FMF MFM", "FFM FFF", "", id="equal, with odd seats"),
        pytest.param(2, "10", "MM MF M", "FM F FF", "", id="excluded sex"),
        pytest.param(3, "15.9", "MMM MFM", "FMF MFF", "MMF", id="excluded sex, three seats"),
        pytest.param(4, "20", "MF FM MFM", "MM M F", "", id="a short list keeps both sexes"),
        pytest.param(2, "25", "FM MF", "MM", "", id="a half is rounded up"),
        pytest.param(5, "30", "", "MMMMM FMFMF", "MFMMM MFMFM", id="two halves"),
        pytest.param(1, "10", "F M ?", "", "", id="one seat"),
    ],
)
def test_list_is_judged_alike_for_either_sex(
    seats: int, women: str, right: str, wrong: str, unknown: str
) -> None:
    share, swap = Fraction(women) / 100, str.maketrans("FM", "MF")
    for answer, lists in {"right": right, "wrong": wrong, "unknown": unknown}.items():
        for sexes in lists.split():
            assert (
                judge_list(sexes, seats, share)[0]
                == judge_list(sexes.translate(swap), seats, 1 - share)[0]
                == answer
            ), sexes


@pytest.fixture
def office() -> Office:
    made = Office.create(MemoryStorage(), works_council(1_900_000_800))
    rows = ("Nord,,Al,1,H", "Sud,CGT,Bo,2,H", "Est,Sans étiquette,Cy,3,H", "Ouest,,Di,4,H")
    made.import_lists(
        "contest,list,affiliation,candidate,age,sex\n" + "".join(f"titulaires,{row}\n" for row in rows)
    )
    return made


def answers(office: Office) -> list[str]:
    return [balance.answer for balance in WorksCouncil(office.folder).balance()]


def test_share_comes_from_a_complete_roll_unless_set_by_hand_and_never_blocks(office: Office) -> None:
    office.import_roll("id,name,sex\n1,A,F\n2,B,H\n3,C,\n")
    assert answers(office) == ["unknown"] * 4
    office.import_roll("id,name,sex\n1,A,F\n2,B,H\n")
    lists = check_set_up(office.folder)[0]
    assert (lists.right, sum("breaks the rule" in str(doubt) for doubt in lists.doubts)) == (True, 4)
    details = (council := WorksCouncil(office.folder)).details()
    details.colleges[COLLEGE, "share"] = "10,5 %"
    council.save(details)
    assert "4 lists meet the rule" in str(check_set_up(office.folder)[0].found)


def test_second_round_binds_only_the_lists_of_unions(office: Office) -> None:
    write_durably(office.folder / FIRST_ROUND_FILE, FirstRound.make(seated=()).to_bytes())
    council = WorksCouncil(office.folder)
    council.save(CouncilDetails({}, {(COLLEGE, "share"): "50"}, council.details().sexes, {"Nord"}))
    assert answers(office) == ["wrong", "wrong", "right", "unknown"]


@pytest.mark.parametrize(
    ("name", "typed", "stored", "bad"),
    [
        ("siret", "123 456 782 00010", "12345678200010", "12345678200011"),
        ("idcc", "16; 1486", "0016, 1486", "Syntec"),
        ("previous-date", "2023-05-31", "31/05/2023", "31/02/2023"),
        ("share", "42,5 %", "42.5", "101"),
        ("name", " Ateliers  Tilleul", "Ateliers Tilleul", "a" * 1001),
    ],
    ids=lambda text: text[:20],
)
def test_detail_is_normalised_or_refused(name: str, typed: str, stored: str, bad: str) -> None:
    field: DetailField = (EMPLOYER_FIELDS | COLLEGE_FIELDS)[name]
    assert field.parse(typed) == field.parse(stored) == stored
    with pytest.raises(ParameterError) as caught:
        field.parse(bad)
    assert caught.value.check == "DOC-10"
