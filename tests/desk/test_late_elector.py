# SPDX-License-Identifier: GPL-3.0-or-later
"""Adding an elector to a submitted election on the server's desk."""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest

from desk import works_council
from desk.test_hosted_election import SUBMIT, TWO_LISTS, deal_key, prepare_lists
from evote.office import Exchange
from evote.office.setup.roll_details import read_applied_rules
from evote.office.setup.works_council import WorksCouncil
from support.desk_client import Desk
from support.hosted_desk import BUREAU, HOURS, OPENS, Bureau, Site, hosting, mails_to
from support.shared import built_once
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import, voter_upload

ADD, WITHDRAW = "Add to the roll", "Withdraw this addition"
ZOE = {"voter_id": "8", "name": "Noël", "first_name": "Zoé", "email": "zoe@example.org"}
YVES = {"voter_id": "9", "name": "<b>Yves</b>"}


@pytest.fixture
def site(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Site]:
    """An election of seven electors and one proxy, whose seal and opening the trustees have signed."""

    def build(root: Path) -> None:
        with hosting(root / "site") as site:
            desk = prepare_lists(site.desk, BUREAU | {"key_holder": "laptop"})
            desk.office.allow_proxies(1)
            desk.office.add_proxy("1", "2")
            desk.word_invitation(invite=False).press(SUBMIT)
            deal_key(bureau := Bureau(desk.office.folder, root))
            bureau.sign_all()
            site.tick()
            (root / "codes.json").write_text(json.dumps(bureau.codes))

    shutil.copytree(built_once(tmp_path_factory, "late-elector", build), tmp_path, dirs_exist_ok=True)
    with hosting(tmp_path / "site") as running:
        running.desk.follow("Conseil").follow("Add an elector")
        yield running


@pytest.fixture
def bureau(site: Site, tmp_path: Path) -> Bureau:
    trustees = Bureau(site.desk.office.folder, tmp_path)
    trustees.codes = json.loads((tmp_path / "codes.json").read_text())
    return trustees


def add(desk: Desk, row: dict[str, str]) -> Desk:
    return desk.step("add-elector/").fill(row).press(ADD)


def roll(desk: Desk) -> str:
    return "".join(sorted(voter.id for voter in desk.office.voters()))


def accounts() -> set[tuple[object, ...]]:
    from voting_site.accounts.models import Account

    return set(Account.objects.values_list("pk", "identifier", "professional_number", "user__email"))


@pytest.mark.e2e
def test_additions_take_effect_once_the_trustees_have_signed(site: Site, bureau: Bureau) -> None:
    desk, before = site.desk, accounts()
    assert "does not open until the trustees have signed" in desk.text
    add(desk, ZOE)
    site.tick()
    assert "9 – <b>Yves</b>" in add(desk, YVES).text
    site.tick()
    assert all(name in mails_to("anne@home.example")[-1] for name in ("Zoé Noël", "<b>Yves</b>"))
    site.return_at(OPENS).follow("Add an elector")
    assert (bureau.stage, accounts()) == ("seal", before)
    bureau.sign_all()
    site.tick()
    assert (bureau.stage, len(accounts()), desk.office.proxies()) == ("voting", 9, {"1": "2"})
    assert before < accounts()
    assert (
        desk.office.election.seal.reason
        == "Electors added to the roll: 2. Registered after the roll was drawn up."
    )
    site.cast({"8": "avenir"})
    assert "The vote has opened" in desk.fill(voter_id="10", name="Late").press(ADD).alert
    assert "Add an elector" not in desk.step().text


@pytest.mark.e2e
def test_withdrawing_every_addition_restores_the_signed_seal(site: Site, bureau: Bureau) -> None:
    desk, sealed = site.desk, site.desk.office.election.id
    add(add(desk, ZOE), YVES)
    bureau.sign_all("anne")
    desk.office.add_proxy("8", "3")
    assert "Revoke it first" in desk.press(WITHDRAW).alert
    desk.office.revoke_proxy("8")
    first = desk.page.find("button", attrs={"name": "withdraw"})["value"]
    assert roll(desk.press(WITHDRAW)) == "12345679"
    assert "already sealed or withdrawn" in desk.post("add-elector/", withdraw=first).alert
    assert roll(desk.press(WITHDRAW)) == "1234567"
    site.move_to(OPENS)
    assert (bureau.stage, desk.office.election.id, len(accounts())) == ("voting", sealed, 7)
    site.cast({"3": "avenir"})


@pytest.mark.e2e
def test_refused_addition_changes_nothing(site: Site, bureau: Bureau) -> None:
    desk = site.desk
    for field, value in (
        ("voter_id", "007"),
        ("voter_id", ""),
        ("name", ""),
        ("name", "A\0B"),
        ("email", "none"),
        ("addition-reason", ""),
        ("addition-reason", "Mme NOEL was hired"),
    ):
        add(desk, ZOE | {field: value})
        assert [wrong["name"] for wrong in desk.page.select("[aria-invalid]")] == [field]
    assert "its country code" in add(desk, ZOE | {"phone": "639980001", "postal_country": "Belgique"}).alert
    assert "another tab" in desk.post("add-elector/", name="Roy").alert
    with patch(
        "voting_site.desk.hosted.late_roll_change.verify_submission",
        side_effect=OSError(5, "Input/output error"),
    ):
        assert add(desk, ZOE).alert
    assert (bureau.stage, roll(desk)) == ("scheduled", "1234567")


@pytest.mark.e2e
def test_addition_is_refused_beside_a_change_made_elsewhere(site: Site, bureau: Bureau) -> None:
    desk = site.desk
    bureau.exchange.unfreeze()
    assert "in preparation" in desk.fill(ZOE).press(ADD).alert
    desk.office.import_roll([{"voter_id": str(number), "name": f"M{number}"} for number in range(1, 7)])
    bureau.exchange.submit("One has left.")
    assert "Another change" in desk.step("add-elector/").alert
    bureau.sign_all()
    assert "cannot be changed on this page" in add(desk, ZOE).alert
    assert roll(desk) == "123456"


@pytest.mark.sample("evote.Office.import_roll")
@pytest.mark.resilience
@pytest.mark.parametrize(
    "step",
    [
        "evote.office.Exchange.unfreeze",
        "evote.Office.import_roll",
        "voting_site.desk.hosted.late_roll_change.write_json",
        "evote.office.Exchange.submit",
        "voting_site.desk.hosted.election.HostedElection.open_key_meeting",
    ],
)
def test_scheduler_finishes_an_interrupted_addition(site: Site, bureau: Bureau, step: str) -> None:
    with patch(step, side_effect=OSError(28, "No space left on device")):
        assert "not finished yet" in add(site.desk, ZOE).text
    site.tick()
    assert (bureau.exchange.status().act, roll(site.desk)) == ("seal", "12345678")
    assert "8" in voter_import.accounts_of(DeskElection(bureau.folder))


@pytest.mark.resilience
def test_seal_signed_during_a_withdrawal_stands(site: Site, bureau: Bureau) -> None:
    desk, unfreeze = add(site.desk, ZOE), Exchange.unfreeze
    with patch.object(Exchange, "unfreeze", lambda exchange: (bureau.sign_all(), unfreeze(exchange))):
        assert "have just signed" in desk.press(WITHDRAW).alert
    site.tick()
    assert (bureau.stage, roll(desk), len(accounts())) == ("scheduled", "12345678", 8)


@pytest.mark.sample("publish")
@pytest.mark.e2e
@pytest.mark.parametrize("small", ["publish", "withhold"])
def test_server_seals_at_once_with_rules_weights_and_assigned_numbers(tmp_path: Path, small: str) -> None:
    rows = "".join(f"M{number};m{number}@example.org;2;actif\n" for number in range(20))
    with hosting(tmp_path / "site") as site:
        desk = site.desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS)
        voter_upload.set_rules(
            DeskElection(desk.office.folder), b"Position;Scrutins\nparti;aucun\nactif;tous"
        )
        desk.read(f"Nom;Mail;Poids;Position\n{rows}Ex;;2;parti".encode()).post("electors/", weighted="")
        desk.press("Continue").save({"key_holder": "server", "small": small})
        desk.word_invitation(invite=False).press(SUBMIT)
        site.tick()
        row = {"name": "Noël", "weight": "5", "position": "actif", "postal_street": "3 rue A"}
        row |= {"phone": "639 980 001", "postal_country": "Espagne"}
        assert "not an elector" in add(desk, row | {"position": "parti"}).alert
        assert "may show how they voted" in add(desk, row).alert
        if small == "publish":
            desk.fill({"rare-weight": True}).press(ADD)
        else:
            add(desk, row := row | {"weight": "2"})
        assert "has already been added" in add(desk, row).text
        assert "opens by itself" in site.look().text
        added = voter_import.accounts_of(DeskElection(desk.office.folder))["1022"]
        assert (added["postal_address"], added["phone"]) == ("3 rue A\nEspagne", "+34639980001")
        assert (len(accounts()), len(read_applied_rules(desk.office.folder).rules)) == (21, 2)


@pytest.mark.e2e
def test_college_and_sex_are_asked_and_no_reason_before_the_first_seal(tmp_path: Path) -> None:
    with hosting(tmp_path / "site") as site:
        desk = site.desk.begin("works-council", "CSE")
        while not desk.page.find(id="b3"):
            desk.press("Add another")
        desk.save(works_council.BALLOTS | works_council.LAST_LIST).save(HOURS)
        first, *_, last = desk.office.draft.contests
        desk.read(f"Matricule;Nom;Mail;Collège;Sexe\n1;A;;{first.college};H\n2;B;;{last.college};H".encode())
        desk.press("Continue").save(BUREAU).press(SUBMIT)
        assert "none of the colleges" in add(desk, ZOE).alert
        assert not desk.page.find(id="addition-reason")
        desk.fill(college=last.college, sex="F").press(ADD)
        electors = WorksCouncil(desk.office.folder).electors()
        assert (electors[first.id], electors[last.id]) == ((0, 1), (1, 1))


@pytest.mark.e2e
def test_addition_checks_the_table_once_and_the_overview_reads_no_roll(site: Site) -> None:
    from voting_site.desk.hosted import late_roll_change

    with patch.object(late_roll_change, "check_rows", wraps=late_roll_change.check_rows) as checked:
        add(site.desk, ZOE)
    assert (checked.call_count, roll(site.desk)) == (1, "12345678")
    with patch("evote.Office.voters", side_effect=AssertionError):
        assert "cannot sign in" not in site.desk.step().text
