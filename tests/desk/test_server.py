# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk on the voting server: preparing, publishing, inviting voters and transferring an election."""

from __future__ import annotations

import csv
import json
import re
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine
from django.core import mail

from desk import general_meeting
from evote import NotOpen
from evote.manifest.templates import small_list_election
from support.desk_client import NOW, Desk, laptop, server
from support.desk_data import PDF
from support.form_client import Tab
from voting_site.configuration import ONLINE_FILE
from voting_site.desk import election_folders, voter_import
from voting_site.desk.election_templates import STAFF

TO_THE_SITE = "Hand over to the voting site"


@pytest.fixture
def machine(stage) -> Path:
    return stage("open")


@pytest.fixture
def site(machine: Path, tmp_path: Path) -> Path:
    """A server that has received the open election."""
    with laptop(machine) as at:
        parcel = at.go(general_meeting.PAGE).hand_over(TO_THE_SITE)
    with server(tmp_path / "site") as office:
        office.follow("Receive an election from the bureau").receive(*parcel)
    return tmp_path / "site"


@pytest.fixture
def office(site: Path) -> Iterator[Desk]:
    with server(site) as desk:
        yield desk.follow(general_meeting.TITLE)


def voters() -> list[str]:
    from voting_site.accounts.models import Account

    return sorted(Account.objects.filter(identifier__gt="").values_list("user__username", flat=True))


def test_server_desk_requires_signed_in_organiser(tmp_path: Path) -> None:
    with server(tmp_path, "bureau") as other:
        assert other.go().response.status_code == other.go("new/").response.status_code == 403
    with server(tmp_path) as office:
        office.begin("board")
        assert office.http.post(f"{office.home}/elections/essai/delete/").status_code == 403
        office.press("Sign out")
        for path in ("", "new/", "files/desk.js", "elections/essai/", "elections/essai/identifiers.csv"):
            assert office.go(path).path == "/office/sign-in/"
        assert office.elections == ["essai"]


def test_election_prepared_on_server_can_be_transferred_to_laptop(tmp_path: Path) -> None:
    with server(tmp_path / "site") as office:
        general_meeting.prepare(office)
        draft = office.office.draft
        assert (draft.title, draft.origin.partition("/")[0]) == ("Ateliers", "vote.example.org")
        for deed in ("ceremony", "rehearse", "put-online"):
            assert "Ready for the bureau" in office.post(f"do/{deed}/").text
        assert (office.elections, voters()) == ([general_meeting.NAME], [])
        assert office.step("session/").response.status_code == 404
        parcel = office.step().hand_over("Hand over to the bureau")
        assert office.step("name/").path.endswith(general_meeting.PAGE)
    with laptop(tmp_path / "laptop") as at:
        assert at.follow("Receive an election").receive(*parcel).office.draft == draft
        assert "Start the session" in at.text


def test_server_draft_can_be_renamed_previewed_downloaded_and_deleted(tmp_path: Path) -> None:
    with server(tmp_path) as office:
        made = office.open("small", small_list_election(NOW))
        assert office.step("name/").save({"title": "Autre"}).office.draft.event == "Autre"
        office.step("ballots/").save(
            {"b0-0-0-file": ("a.pdf", PDF + bytes(2 << 20))}
        )  # above the site's limit
        assert "Liste B" in office.step("preview/").text
        assert office.step(
            f"preview/{made.draft.options[0].professions[0].file}"
        ).response.content.startswith(PDF)
        assert json.loads(office.step("files/manifest.json").response.content)["event"] == "Autre"
        assert office.post("second-round/").elections == ["small"]
        assert "Email" in office.step("model/electors.csv").response.text
        assert not office.step("delete/").press("Delete this draft").elections
        assert office.go("files/desk.css").response.headers["Content-Type"] == "text/css"


def test_every_voter_is_invited_once_and_emailed_id_signs_in(site: Path) -> None:
    with server(site) as office:
        office.follow(general_meeting.TITLE).post("invite/")
        assert not mail.outbox
        office.press("Put it online")
        assert voters() == [str(one) for one in range(1001, 1013)]
    with server(site) as office:
        letters = (
            office.follow(general_meeting.TITLE).download("Download them, for letters").decode("utf-8-sig")
        )
        identifiers = {row[0]: row[3] for row in list(csv.reader(letters.splitlines(), delimiter=";"))[1:]}
        assert "Sent: 0 of 12." in office.follow("Send the voter IDs").text
        assert "Sent: 12 of 12." in send_all(office).text
        office.post("invite/", again="")
        sent = [(one.to[0], re.search(r"voter ID is (\w+)\.", one.body)[1]) for one in mail.outbox]
        assert sorted(sent) == [(f"e{voter}@example.org", one) for voter, one in identifiers.items()]
        assert len(set(identifiers.values())) == 12
        assert "also be asked for: Staff number." in mail.outbox[0].body
        voter = Tab(office.application).visit("/sign-in/")
        voter.fill({"Voter ID": identifiers["1005"], "Staff number": "1005"}).press("Send me")
        assert mail.outbox[-1].to == ["e1005@example.org"]
        voter.fill({"Sign-in code": re.search(r"\d{8}", mail.outbox[-1].body)[0]}).press("Sign in")
        assert general_meeting.TITLE in voter.text


def send_all(office: Desk, button: str = "Send them") -> Desk:
    """Press the button again for as long as the page's script would."""
    office.press(button)
    while office.page.select("button[data-at-once]"):
        office.press("Send them")
    return office


def test_only_failed_invitations_are_resent(office: Desk) -> None:
    office.press("Put it online").follow("Send the voter IDs")
    with patch("voting_site.desk.election_go_live_views._MAIL_BATCH_SECONDS", 0):
        assert office.press("Send them").page.select("button[data-at-once]")
    with patch(
        "voting_site.desk.election_go_live_views.mail_now", lambda one: one.to != ["e1001@example.org"]
    ):
        assert "Sent: 11 of 12." in send_all(office).text
    assert "Élise BLANC" in office.text
    assert "Sent: 12 of 12." in send_all(office, "Try those again").text
    assert [one.to for one in mail.outbox] == [["e1001@example.org"]]


def test_untallied_real_election_cannot_be_replaced_online(office: Desk) -> None:
    page = office.path
    office.open("real", small_list_election(NOW).replace(mode="REAL"))
    (office.folder / ONLINE_FILE).write_text(shown := json.dumps({"folder": "real"}))
    assert "The site still shows “Élection du comité”" in office.visit(page).press("Put it online").alert
    assert ((office.folder / ONLINE_FILE).read_text(), voters()) == (shown, [])


def test_putting_election_online_asks_for_manual_restart_when_restart_fails(office: Desk) -> None:
    with patch("voting_site.serve.restart", return_value=False):
        assert "administrator has restarted the site" in office.press("Put it online").alert
    assert len(voters()) == 12


def test_votes_transfer_to_laptop_and_outdated_server_copy_is_deleted_after_five_minutes(
    machine: Path, site: Path
) -> None:
    with server(site) as office:
        voted = office.press("Put it online").office.folder
        general_meeting.cast(voted)
        parcel, _ = office.step().hand_over("Stop the vote early")
        with pytest.raises(NotOpen):
            general_meeting.cast(voted, {"1002": general_meeting.BALLOTS["1001"]})
    with laptop(machine) as at:
        at.follow("Receive it back").receive(parcel)
        assert at.elections == [f"{general_meeting.NAME}-2"]
        assert all(one in at.text for one in ("3 of 12", "Start the count"))
        parcel = at.post("do/hand-over/").download("Download the file")
    with server(site) as office:
        office.follow("Receive it back").receive(parcel).post("do/put-online/")
    with server(site) as office:
        online = (office.folder / ONLINE_FILE).stat().st_mtime
        for seconds, kept in ((299, True), (301, False)):
            with time_machine.travel(online + seconds, tick=False):
                office.go()
            assert voted.exists() == kept


def test_tallied_election_put_online_shows_results(stage, tmp_path: Path) -> None:
    with laptop(stage("counted")) as at:
        parcel = at.go(general_meeting.PAGE).hand_over(TO_THE_SITE)
    with server(site := tmp_path / "site") as office:
        counted = office.go("receive/").receive(*parcel).press("Put it online").office
        assert general_meeting.votes_in(counted) == general_meeting.VOTES
    with server(site) as office:
        assert "record.tar" in office.visit("/results/").response.text
        assert "Di Val" in office.text
    assert not list(site.rglob("*.share"))


def test_putting_new_election_online_clears_old_sign_in_identifiers_and_account_blocks(office: Desk) -> None:
    from django.contrib.auth.models import User

    page = office.path
    office.open("trial", small_list_election(NOW))
    office.visit(page).press("Put it online")
    shown = json.loads((office.folder / ONLINE_FILE).read_text())
    assert (shown["folder"], shown["zone"], shown["number_name"]) == (office.name, "UTC", STAFF)
    User.objects.filter(username="1001").update(is_active=False)
    office.post("do/put-online/")
    assert not User.objects.get(username="1001").is_active
    (office.folder / ONLINE_FILE).write_text(json.dumps({"folder": "trial", "election": "another"}))
    with patch.object(voter_import, "accounts_of", return_value={}):
        office.post("do/put-online/")
    assert (voters(), User.objects.get(username="1001").is_active) == ([], True)


def test_transferred_election_cannot_be_put_online_or_transferred_again(office: Desk) -> None:
    office.post("do/hand-over/").post("do/hand-over/").post("do/put-online/")
    assert (election_folders.DeskElection(office.office.folder).notes.journey, voters()) == (2, [])
    assert not (office.folder / ONLINE_FILE).exists()
    assert "Receive it back" in office.begin("board").go().text
    assert office.go("elections/essai/").post("do/hand-over/").page.find(id="password") is None


def test_invitation_includes_generated_number_and_page_counts_postal_voters(office: Desk) -> None:
    table = voter_import.imported_table(dossier := election_folders.DeskElection(office.office.folder))
    ada, bo, *_ = table.rows.values()
    rows = {"1": ada, "2": bo | {"email": "", "phone": "0612345678"}}
    election_folders.write_json(
        dossier.desk_path(voter_import.IMPORTED_FILE), vars(table) | {"rows": rows, "numbered": True}
    )
    send_all(office.press("Put it online").follow("Send the voter IDs"))
    assert all(one in office.text for one in ("Sent: 1 of 1.", "who need a letter: 1."))
    (sent,) = mail.outbox
    assert all(one in sent.body for one in (": 1001\n", "https://vote.example.org", general_meeting.TITLE))
