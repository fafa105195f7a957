# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council election after its first round: key share retention and the second round."""

from __future__ import annotations

import pytest

from desk import works_council
from evote import Office
from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.office.setup.second_round import create_second_round
from support.desk_client import NOW, Laptop, laptop
from support.rolls import voter_ids
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import


def addresses(at: Laptop) -> list[str]:
    return [one["email"] for one in voter_import.accounts_of(DeskElection(at.office.folder)).values()]


def test_works_council_tally_says_to_consult_expert_before_destroying_key_shares(stage) -> None:
    heard = ((machine := stage("council")) / "heard.txt").read_text()
    assert "Ask the independent expert before destroying any." in heard
    assert "to be destroyed" not in heard
    assert len(list(machine.rglob("*.share"))) == 3


def test_wizard_shows_contest_titles_instead_of_ids(stage) -> None:
    heard = (stage("council") / "heard.txt").read_text()
    assert "Full members (Cadres) (2 voters)" in heard
    assert "full-members" not in heard


@pytest.mark.exhaustive
def test_second_round_inherits_voter_emails_and_candidate_lists(stage) -> None:
    with laptop(stage("council")) as at:
        assert "2 seats are vacant." in at.go(works_council.PAGE).text
        assert "Avenir" in at.page.select_one(".audience").text
        at.press("Prepare the second round")
        assert (at.office.draft.event, addresses(at)) == (
            "CSE 2027, second round",
            ["b@example.org", "c@example.org"],
        )
        at.read(b"Scrutin;Liste;Nom;Naissance\nFull members;Libres;Di Val;1/1/1950\n")
        at.fill({"b0-0-0-people": "Cy Lys ; 1/1/1962", "b1-0-nobody": True})
        assert "Eva Nez (Ensemble)" in at.save({"b1-0-0-name": "", "b1-0-0-people": ""}).alert
        at.press("Take them off")
        assert [one.name for one in at.office.draft.options] == ["Ensemble", "Libres"]
        assert "Ready for the committee" in at.save().press("This is correct").text
        assert "sign in" not in at.text
        second = at.path
        assert "In which college" in at.step("electors/").read(works_council.ELECTORS.encode()).text
        assert voter_ids(at.office.folder) == ["2", "3"]
        assert at.go(works_council.PAGE).post("second-round/").path == second
        assert at.go(works_council.PAGE).follow("Go to the second round").path == second


@pytest.mark.exhaustive
def test_second_round_created_outside_desk_inherits_voter_emails(stage) -> None:
    with laptop(stage("council")) as at:
        create_second_round(at.folder / "second", at.go(works_council.PAGE).office.folder)
        at.go("elections/second/")
        assert addresses(at) == ["b@example.org", "c@example.org"]
        assert DeskElection(at.office.folder).notes.organiser == "Ateliers"


@pytest.mark.e2e
def test_unrelated_election_with_second_round_style_origin_is_not_treated_as_second_round(stage) -> None:
    with laptop(stage("council")) as at:
        origin = at.go(works_council.PAGE).office.draft.origin
        other = Office.create(
            at.folder / "other", QUESTION_TEMPLATES["board"](NOW).replace(origin=f"{origin}/2")
        )
        other.import_roll([{"voter_id": "2", "name": "Ada"}])
        assert "first round" not in at.go("elections/other/ballots/").text
        assert voter_import.imported_table(DeskElection(other.folder)) is None
        assert "Go to the second round" not in at.go(works_council.PAGE).text


@pytest.mark.exhaustive
def test_rehearsal_completes_with_contest_without_candidates(at: Laptop) -> None:
    works_council.prepare(at, {"b3-0-nobody": True})
    assert "The rehearsal is over" in at.press("Start a rehearsal").press("Close and count").text
    assert "Prepare the second round" not in at.text


def test_review_page_asks_to_replace_placeholder_candidate(at: Laptop) -> None:
    name, question = (draft := QUESTION_TEMPLATES["board"](NOW)).question("conseil")
    options = [question.options[0].replace(id=PLACEHOLDER_OPTION_ID)]
    at.open("empty", draft.with_question(name, question.replace(options=options, most=1)))
    assert "has no candidates yet. Enter them" in at.step("review/").text
