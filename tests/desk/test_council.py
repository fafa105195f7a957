# SPDX-License-Identifier: GPL-3.0-or-later
"""After a works council's first round: its shares, and its second round."""

from __future__ import annotations

from desk import council
from evote import Office
from evote.manifest.candidates import PLACEHOLDER
from evote.manifest.kinds import KINDS
from evote.office.second_round import create_second_round
from evote.office.setup import voter_ids
from support.desk_tab import NOW, Laptop, laptop
from voting_site.desk import electors
from voting_site.desk.shelf import Dossier


def addresses(at: Laptop) -> list[str]:
    return [one["email"] for one in electors.accounts_of(Dossier(at.office.folder)).values()]


def test_the_shares_are_kept_for_the_expert(stage) -> None:
    heard = ((machine := stage("council")) / "heard.txt").read_text()
    assert "Ask the independent expert before destroying any." in heard
    assert "to be destroyed" not in heard
    assert len(list(machine.rglob("*.share"))) == 3


def test_sessions_show_titles_and_no_ids(stage) -> None:
    heard = (stage("council") / "heard.txt").read_text()
    assert "Full members (Cadres) (2 voters)" in heard
    assert "full-members" not in heard


def test_the_second_round_has_the_addresses_and_keeps_the_lists(stage) -> None:
    with laptop(stage("council")) as at:
        assert "2 seats are vacant." in at.go(council.PAGE).text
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
        assert "Ready for the bureau" in at.save().press("This is correct").text
        assert "sign in" not in at.text
        second = at.path
        assert "has no ballots of its own" in at.step("electors/").read(council.ELECTORS.encode()).text
        assert voter_ids(at.office.folder) == ["2", "3"]
        assert at.go(council.PAGE).post("second-round/").path == second
        assert at.go(council.PAGE).follow("Go to the second round").path == second


def test_a_second_round_made_by_command_gets_the_addresses(stage) -> None:
    with laptop(stage("council")) as at:
        create_second_round(at.folder / "second", at.go(council.PAGE).office.folder)
        at.go("elections/second/")
        assert addresses(at) == ["b@example.org", "c@example.org"]
        assert Dossier(at.office.folder).notes.organiser == "Ateliers"


def test_an_election_whose_origin_only_ends_like_a_second_round_is_none(stage) -> None:
    with laptop(stage("council")) as at:
        origin = at.go(council.PAGE).office.draft.origin
        other = Office.create(at.folder / "other", KINDS["board"](NOW).replace(origin=f"{origin}/2"))
        other.import_roll([{"voter_id": "2", "name": "Ada"}])
        assert "first round" not in at.go("elections/other/ballots/").text
        assert electors.imported(Dossier(other.folder)) is None
        assert "Go to the second round" not in at.go(council.PAGE).text


def test_a_ballot_without_candidates_is_rehearsed(at: Laptop) -> None:
    council.prepare(at, {"b3-0-nobody": True})
    assert "The rehearsal is over" in at.press("Start a rehearsal").press("Close and count").text
    assert "Prepare the second round" not in at.text


def test_the_review_asks_for_the_candidates_that_a_second_round_lacks(at: Laptop) -> None:
    name, question = (draft := KINDS["board"](NOW)).question("conseil")
    options = [question.options[0].replace(id=PLACEHOLDER)]
    at.open("empty", draft.with_question(name, question.replace(options=options, most=1)))
    assert "has no candidates yet. Enter them" in at.step("review/").text
