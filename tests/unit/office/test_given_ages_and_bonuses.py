# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16, MAN-30: no age and no bonus that nobody gave reaches the seal."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from evote import Contest, Office, keys, toy_draft
from evote._core.manifest.candidate_ages import without_numbering
from evote.errors import EncodingError, ParameterError
from evote.manifest import Draft, Manifest
from support.spreadsheets import answered

LISTS = {"Blue": ["Ada Roy", "Bo Duc"], "Green": ["Cy Lys", "Di Fay"]}
COUNCIL = Contest.of_lists("Council", LISTS, seats=2)
YOUNGEST = ["youngest-candidate"]
VOTERS = [f"v{number}" for number in range(12)]


def ranks(election) -> list[int | None]:
    return [person.age_rank for option in election.options for person in option.candidates]


def ranked(*given: int, **rules: object) -> Contest:
    left = iter(given)
    lists = [
        one.replace(candidates=[person.replace(age_rank=next(left)) for person in one.candidates])
        for one in COUNCIL.lists
    ]
    return COUNCIL.replace(lists=lists, **rules)


def lacks_ages(office: Office) -> bool:
    return "ages" in {finding.kind for finding in office.review()}


def seal(draft: Draft) -> Manifest:
    deal = keys.deal_keys(draft)
    return keys.propose_seal(draft, deal.record, keys.run_drill(deal), VOTERS).election.manifest


@pytest.mark.parametrize(
    "table",
    [
        "List,Candidate\nBlue,Ada Roy\nGreen,Bo Duc\n",
        "Liste;Nom;Prénom;Rang\nBleu;Roy;Ada;2\nVert;Duc;Bo;1\nBleu;Lys;Cy;1\n",
        "List,Candidate,Date of birth\nBlue,Ada Roy,1970-05-31\nGreen,Bo Duc,1970-05-31\n",
        "List,Candidate,Geburtsdatum\nBlau,Ada Roy,31.05.1970\nGrün,Bo Duc,31.05.1960\n",
    ],
)
def test_tie_by_age_set_after_an_import_without_ages_blocks_the_review(tmp_path: Path, table: str) -> None:
    office = Office.create(tmp_path / "election", toy_draft(COUNCIL))
    office.import_lists(answered(table))
    assert set(ranks(office.draft)) == {None}
    assert not lacks_ages(office)
    file = tmp_path / "election" / "manifest.json"
    file.write_text(file.read_text().replace('"lot"', '"youngest-candidate"'))
    assert lacks_ages(office)
    office.import_lists(b"List,Candidate,Born\nBlue,Ada Roy,1960-05-31\nGreen,Bo Duc,1970-05-31\n")
    assert (ranks(office.draft), lacks_ages(office)) == ([1, 2], False)


@pytest.mark.parametrize(
    "draft",
    [
        toy_draft(COUNCIL.replace(tie_rule=YOUNGEST)),
        toy_draft(COUNCIL.replace(tie_rule=["oldest-candidate"])),
        toy_draft(ranked(1, 2, 3, 4, tie_rule=YOUNGEST)).replace(version=1),
    ],
)
def test_tie_by_age_cannot_be_sealed_without_ages(draft: Draft) -> None:
    with pytest.raises(ParameterError) as refusal:
        seal(Draft.from_bytes(draft.to_bytes()))
    assert refusal.value.check == "MAN-30"


def test_ranks_that_were_given_are_sealed_even_in_the_order_of_the_lists() -> None:
    assert ranks(seal(toy_draft(ranked(1, 2, 3, 4, tie_rule=YOUNGEST)))) == [1, 2, 3, 4]


def test_manifest_numbers_the_candidates_and_a_draft_made_from_it_forgets_that() -> None:
    draft = toy_draft(COUNCIL)
    manifest = seal(draft)
    assert ranks(manifest) == [1, 2, 3, 4]
    assert ranks(without_numbering(draft.replace(contests=manifest.contests))) == [None] * 4
    with pytest.raises(EncodingError):
        Manifest.from_bytes(manifest.to_bytes().replace(b'"age_rank":1,', b""))


@pytest.mark.parametrize(
    ("contest", "kept"),
    [
        (ranked(1, 2, 3, 4), False),
        (ranked(1, 2, 3, 4, tie_rule=YOUNGEST), False),
        (ranked(1, 3, 2, 4, tie_rule=YOUNGEST), False),
        (ranked(3, 1, 2, 4, tie_rule=YOUNGEST), True),
    ],
)
def test_draft_of_version_1_loses_the_ranks_that_may_be_line_numbers(
    tmp_path: Path, contest: Contest, kept: bool
) -> None:
    office = Office.create(tmp_path / "election", toy_draft(contest))
    file = tmp_path / "election" / "manifest.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"version": 1}))
    assert ranks(office.draft) == (ranks(toy_draft(contest)) if kept else [None] * 4)


COLLEGES = "College,Seats,List,Candidate\nTeachers,8,Blue,Ada Roy\nStaff,4,Blue,Bo Duc\n"


def with_bonus(tmp_path: Path, bonus: int | None = 4) -> Office:
    contest = COUNCIL.replace(college="Teachers", seats=8, bonus_seats=bonus)
    return Office.create(tmp_path / "election", toy_draft(contest))


def bonuses(office: Office) -> dict[str, int]:
    return {contest.college: contest.questions[0].bonus_seats for contest in office.draft.contests}


def test_new_contest_is_asked_for_its_bonus(tmp_path: Path) -> None:
    office = with_bonus(tmp_path)
    with pytest.raises(ParameterError, match="bonus_seats"):
        office.import_lists(COLLEGES.encode())
    office.import_lists(COLLEGES.encode(), bonus_seats={"Staff": 0})
    assert bonuses(office) == {"Teachers": 4, "Staff": 0}


def test_table_can_give_the_bonus(tmp_path: Path) -> None:
    office = with_bonus(tmp_path)
    table = (
        "Collège;Sièges;Prime majoritaire;Liste;Candidat\nTeachers;8;;Bleu;Ada Roy\nStaff;3;2;Bleu;Bo Duc\n"
    )
    office.import_lists(table.encode())
    assert bonuses(office) == {"Teachers": 4, "Staff": 2}


def test_new_contest_is_not_asked_for_a_bonus_where_there_is_none(tmp_path: Path) -> None:
    office = with_bonus(tmp_path, None)
    office.import_lists(COLLEGES.encode())
    assert bonuses(office) == {"Teachers": 0, "Staff": 0}


def test_ranks_that_were_sealed_under_a_lot_do_not_become_ages(tmp_path: Path) -> None:
    # Version 1 numbered a table's lines, which its column of positions then put in another order.
    draft = toy_draft(ranked(2, 1, 4, 3)).replace(version=1)
    office = Office.create(tmp_path / "election", draft)
    (office.folder / "record").mkdir(exist_ok=True)
    (office.folder / "record/manifest.json").write_bytes(seal(draft).to_bytes())
    assert ranks(office.draft) == [2, 1, 4, 3]
    file = office.folder / "manifest.json"
    file.write_text(file.read_text().replace('"lot"', '"youngest-candidate"'))
    assert ranks(office.draft) == [None] * 4
