# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-24: a question that 0.7.0 stored stops the sealing, until its table is imported again."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.manifest.templates import small_list_election
from evote.errors import ParameterError
from evote.manifest import Draft
from evote.notices import collect_notices
from evote.office.organiser_api import Office
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.setup.election_folder_creation import create_from_rehearsal
from evote.office.setup.sealing import seal_election
from support.small_election import OPENS
from support.stored_questions import store_question

_TEMPLATE = small_list_election(OPENS)
DRAFT = _TEMPLATE.replace(parameters="toy-512", contests=[_TEMPLATE.contests[0].replace(tie_rule=["lot"])])
ROLL = b"voter_id,name\nA,Ada Roy\nB,Bo Duc\n"
LISTS = b"List,Name\nAvenir,Ada Roy\nAvenir,Bo Duc\n"


def open_questions(office: Office) -> list[str]:
    return [str(finding.text) for finding in office.review() if finding.kind == "open-question"]


@pytest.fixture
def office(tmp_path: Path):
    with collect_notices():
        office = Office.create(tmp_path / "vote", DRAFT)
        office.import_lists(LISTS)
        office.import_roll(ROLL)
        yield office


def test_roll_is_not_sealed_until_its_table_is_read_again(office: Office) -> None:
    roll = office.import_roll(ROLL)
    store_question(office, "roll")
    office.import_roll(PreparedRoll(roll, is_copy=True))
    with pytest.raises(ParameterError, match=r"Stimmen.*Import the table again") as caught:
        seal_election(office.folder)
    assert (caught.value.check, office.check_list()[0].failure.check) == ("BOX-24", "BOX-24")
    office.import_roll(ROLL)
    assert not open_questions(office)


def test_question_on_candidates_lasts_until_their_table_is_read_again(office: Office) -> None:
    store_question(office, "candidates")
    office.import_lists(b"List,Name\nEnsemble,Flo Ito\n", add=True)
    assert "Stimmen" in open_questions(office)[0]
    office.import_lists(LISTS)
    assert not open_questions(office)


def test_question_on_candidates_ends_when_they_leave_the_ballot(office: Office) -> None:
    store_question(office, "candidates")
    office.declare_no_candidates(DRAFT.contests[0].id)
    assert not open_questions(office)


def test_real_election_inherits_the_questions_on_its_rehearsals_candidates(
    office: Office, tmp_path: Path
) -> None:
    store_question(office, "candidates")
    store_question(office, "roll")
    create_from_rehearsal(tmp_path / "real", office.folder)
    assert len(open_questions(Office(tmp_path / "real"))) == 1


def test_damaged_questions_stay_open_until_the_next_import(office: Office, tmp_path: Path) -> None:
    (office.folder / "private" / "questions-candidates.json").write_text("[{")
    create_from_rehearsal(tmp_path / "real", office.folder)
    for each in (office, Office(tmp_path / "real")):
        assert "damaged" in open_questions(each)[0]
        each.import_lists(LISTS)
        assert not open_questions(each)


def test_question_on_candidates_outlasts_a_new_id_of_their_contest(office: Office) -> None:
    store_question(office, "candidates")
    contests = [office.draft.contests[0].replace(id=name, title=name) for name in ("council", "other")]
    office.revise(DRAFT.replace(contests=contests, counting=Draft.usual({"contests": contests})["counting"]))
    office.import_lists(b"contest,List,Name\nother,Ensemble,Flo Ito\n")
    assert open_questions(office)
    office.import_lists(b"contest,List,Name\ncouncil,Avenir,Bo Duc\n")
    assert not open_questions(office)
