# SPDX-License-Identifier: GPL-3.0-or-later
"""What a second round keeps of the first: kind, organisation, undecided motions and dates of birth."""

from __future__ import annotations

from pathlib import Path

import pytest

from desk import works_council
from desk.test_hosted_election import SUBMIT
from desk.test_late_elector import add
from support.desk_client import laptop
from support.hosted_desk import CLOSES, HOURS, OPENS, Site, hosting
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_upload

MEMBERS = "Licence;Nom;Mail\n" + "".join(
    f"{number};M{number};m{number}@example.org\n" for number in range(1, 31)
)
BALLOT = {
    "b0-motions": "Comptes ?",
    "b0-majority": "2/3",
    "b0-1-title": "Comité",
    "b0-1-lines": "Ada Roy ; 1/1/1960\nBo Duc ; 1/1/1980",
    "b0-1-tie": "oldest-candidate",
    "b0-1-seats": 1,
}
VOTE = "comptes=yes comite=ada-roy"


def hold_meeting(site: Site, small: str, ballot: dict[str, object], vote: str = VOTE) -> None:
    """One member of thirty votes."""
    site.desk.begin("association", "Club")
    if "b0-1-title" not in ballot:
        site.desk.press("Remove this from the ballot")
    site.desk.save(ballot).save(HOURS).read(MEMBERS.encode())
    site.desk.save({"key_holder": "server", "small": small}).word_invitation(invite=False).press(SUBMIT)
    assert not site.desk.alert
    site.tick()
    site.move_to(OPENS)
    site.cast({"1": vote})
    site.move_to(CLOSES)


def test_second_round_keeps_kind_and_organisation_and_ranks_a_newcomer_by_date(stage) -> None:
    with laptop(stage("council")) as at:
        at.go(works_council.PAGE).press("Prepare the second round")
        assert (at.office.draft.event, at.office.draft.title) == ("CSE 2027, second round", "Ateliers")
        at.read(b"Scrutin;Liste;Nom;Naissance\nFull members;Libres;Di Val;1/1/1950\n").save()
        ranks = {one.name: one.age_rank for option in at.office.draft.options for one in option.candidates}
        assert ranks == {"Cy Lys": 2, "Di Val": 1, "Eva Nez": 1}
        assert at.save().path.endswith("/review/")
        assert "Proxies" not in at.text


@pytest.mark.exhaustive
def test_withheld_motion_is_asked_again_and_dates_go_with_the_second_seal(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        hold_meeting(site, "withhold", BALLOT)
        desk = site.return_at(CLOSES)
        assert ("left unopened" in desk.text, "stay secret" in desk.text) == (True, False)
        motion = desk.office.draft.contests[0].questions[0]
        assert "Undecided questions are asked again" in desk.press("Prepare the second round").text
        assert desk.office.draft.contests[0].questions[0] == motion
        desk.save().save().press(SUBMIT)
        assert len(list(tmp_path.rglob("birth-dates.json"))) == 2
        site.tick()
        assert list(tmp_path.rglob("birth-dates.json")) == []


@pytest.mark.e2e
def test_dates_of_birth_go_when_the_result_leaves_no_seat_vacant(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        hold_meeting(site, "publish", BALLOT)
        assert list(tmp_path.rglob("birth-dates.json")) == []


@pytest.mark.exhaustive
def test_motion_that_missed_the_quorum_gets_a_second_call_whose_quorum_can_be_dropped(tmp_path: Path) -> None:
    with hosting(tmp_path) as site:
        ballot = {"b0-motions": "Comptes ?", "b0-quorum": "1/4"}
        hold_meeting(site, "publish", ballot, "yes")
        desk = site.return_at(CLOSES)
        assert desk.text.count("Voters: 1 of 30, 8 needed.") == 1
        assert ("1 question is undecided." in desk.text, "is vacant" in desk.text) == (True, False)
        assert "with the same quorum" in desk.press("Prepare the second round").text
        assert str(desk.office.draft.contests[0].quorum.fraction) == "1/4"
        assert desk.save({"b0-quorum": "0/1"}).office.draft.contests[0].quorum is None


@pytest.mark.e2e
def test_eligibility_rules_apply_to_the_newcomers_of_a_second_round(tmp_path: Path) -> None:
    members = "Licence;Nom;Mail;Position\n" + "".join(
        f"{n};M{n};m{n}@example.org;actif\n" for n in range(1, 31)
    )
    with hosting(tmp_path) as site:
        desk = site.desk.begin("association", "Club").save(BALLOT).save(HOURS)
        rules = f"Position;Scrutins\nparti;aucun\nactif;{desk.office.draft.contests[0].id}"
        voter_upload.set_rules(DeskElection(desk.office.folder), rules.encode())
        desk.read(members.encode()).press("Continue")
        desk.save({"key_holder": "server", "small": "withhold"}).word_invitation(invite=False).press(SUBMIT)
        site.tick()
        site.move_to(OPENS)
        site.cast({"1": VOTE})
        site.return_at(CLOSES).press("Prepare the second round").save()
        desk.step("electors/").read(f"{members}31;Ex;ex@example.org;parti\n".encode())
        assert len(desk.office.voters()) == 30
        assert not desk.press("Continue").step("hours/").save().step("review/").press(SUBMIT).alert
        site.tick()
        row = {"voter_id": "32", "name": "Noël", "email": "noel@example.org"}
        assert "not an elector" in add(desk, row | {"position": "parti"}).alert
        assert not add(desk, row | {"position": "actif"}).alert
        assert len(desk.office.voters()) == 31
