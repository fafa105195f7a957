# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's last step: the shares are destroyed, and no byte of a voter's data stays on the server."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from unittest.mock import patch

import pytest

from desk.test_hosted_election import SUBMIT, TWO_LISTS, deal_key, prepare_meeting, site  # noqa: F401 - a fixture
from evote import BallotBox, Choice, audit_record, encrypt_ballot
from evote._core.manifest.templates import referendum, sample_key_policy
from evote.errors import StateError
from evote.office.remote.file_closure import FileClosure
from evote.storage.election.file_closure_markers import record_provisional_result
from support.desk_archive import verify_archive
from support.folders import copy_folder
from support.form_client import Tab
from support.hosted import HostedElection, hosted_draft
from support.hosted_desk import BUREAU, CLOSES, DAY, HOUR, HOURS, OPENS, Bureau, Site, hosting, mails_to
from support.hosted_stages import HostedAt, hosted_at  # noqa: F401 - a fixture
from support.outbox import send_due
from support.second_verifier import second_report

# ruff: noqa: F811
CLOSE, ERASED = "Close the file for good", "was erased from this site"
VOTERS = [
    (f"77410093{n}", f"Zwingelstein{n}", f"Philomene{n}", f"voter{n}@private.example") for n in range(5)
]
ROLL = "Licence;Nom;Prénom;Mail\n" + "".join(";".join(voter) + "\n" for voter in VOTERS)


def holding(folder: Path, texts: list[str]) -> set[str]:
    files = {str(file.relative_to(folder)): file.read_bytes() for file in folder.rglob("*") if file.is_file()}
    return {name for name, data in files.items() if any(text.encode() in data for text in texts)}


def test_trustees_are_asked_and_shown_and_a_hold_keeps_everything(
    hosted_at: HostedAt, tmp_path: Path
) -> None:
    hosted = hosted_at("voting")
    hosted.exchange.cancel_vote(reason="Wrong lists")
    hosted.play(*hosted.exchange.status().awaited)
    folder = copy_folder(hosted.folder, tmp_path / "elections" / "club")
    with hosting(tmp_path, hosted.clock.now) as running:
        from voting_site.desk.election_folders import DeskElection
        from voting_site.outbox.models import Message
        from voting_site.votes import put_online

        first, second = (person.id for person in hosted.exchange.status().participants[:2])
        emails = {first: "a@home.example", second: "b@home.example"}
        (election := DeskElection(folder)).update_notes(key_holder="trustees", trustee_emails=emails)
        put_online("club", folder)
        desk = running.desk.go("elections/club/close/")
        assert "text/csv" in desk.press("Download the attendance list").response.headers["Content-Type"]
        assert "no archive can be made" in desk.go("elections/club/close/").text
        desk.fetch_archive()
        assert "Tick the box" in desk.press(CLOSE).alert
        desk.fill(reason="Case 12").press("Keep everything for now")
        assert "during a hold: Case 12" in desk.post("close/", action="close", confirm="on").alert
        assert "ARC-5" not in desk.alert
        assert ERASED in desk.press("The challenge is over").fill(confirm=True).press(CLOSE).text
        send_due()
        seat = election.exchange.seat(first)
        assert seat.state()["destruction_requested"]
        seat.post_file("destroyed.json", hosted.destruction_statement(first))
        assert desk.press("Remind them by email").text.count("Has declared their share destroyed") == 1
        send_due()
        assert ["".join(mails_to(to)).count("destroy your key share") for to in emails.values()] == [1, 2]
        without_address = desk.step("close/").text.count("may not have been sent")
        Message.objects.all().delete()  # as in a restore
        assert desk.step("close/").text.count("may not have been sent") == without_address + 1
        assert "no copy of any share" in desk.press("Erase the server’s copies").text


@pytest.mark.sample("counted")
@pytest.mark.e2e
@pytest.mark.parametrize("ending", ["counted", "cancelled", "abandoned"])
def test_no_byte_of_voters_data_stays_and_the_record_is_unchanged(
    site: Site, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory, ending: str
) -> None:
    from voting_site.accounts.models import Account
    from voting_site.desk.election_folders import DeskElection, write_json

    desk = site.desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS).read(ROLL.encode())
    desk.save(BUREAU | {"key_holder": "laptop"} if ending == "abandoned" else {"key_holder": "server"})
    election = DeskElection(desk.choose(sign_in="link").press(SUBMIT).office.folder)
    if ending == "abandoned":
        deal_key(bureau := Bureau(election.folder, tmp_path))
        bureau.sign_all()
    site.tick()
    site.return_at(OPENS)
    site.cast({voter[0]: "avenir" for voter in VOTERS[:3]})
    with BallotBox.open(election.folder) as box:
        (contest,), voter = box.public.manifest.contests, VOTERS[3][0]
        ballot = encrypt_ballot(box.public, box.slot(voter, contest.id), Choice.from_text("avenir", contest))
        receipt = box.cast(voter, ballot.to_bytes())
    desk.post("missing-voter/", person="Anatole Oublie")
    assert desk.step("close/").path == election.url
    if ending == "cancelled":
        election.exchange.cancel_vote(reason="Wrong lists")
    site.return_at(CLOSES + HOUR)
    if ending == "abandoned":
        election.exchange.abandon_vote(reason="Lost codes")
    write_json(election.desk_path("birth-dates.json"), {"Ada Roy": "1971-02-03"})
    personal = [*(cell for voter in VOTERS for cell in voter), "Anatole Oublie", "1971-02-03"]
    personal += [secret for row in Account.objects.values_list("identifier", "link_digest") for secret in row]
    assert [text for text in personal if not holding(tmp_path, [text])] == []
    if ending != "counted":
        assert (
            VOTERS[0][0].encode()
            in site.look().follow("Close the file").press("Download the attendance list").response.content
        )
        desk.visit(election.url)
    assert ("have its key destroyed" in site.look().text) == (ending == "abandoned")
    assert not list(election.folder.glob("private/exchange/server-key/*"))
    assert "Get the archive" in desk.text
    assert CLOSE not in desk.follow("Close the file").text
    assert "First download the archive" in desk.post("close/", action="close", confirm="on").alert
    archive, codes = desk.fetch_archive()
    assert VOTERS[0][0].encode() in verify_archive(archive, codes, tmp_path_factory.mktemp("kept"))
    personal += codes
    site.look()
    record = election.folder / "record"
    before = {file: file.read_bytes() for file in record.rglob("*") if file.is_file()}

    assert ERASED in site.look().follow("Close the file").fill(confirm=True).press(CLOSE).text

    desk.post("missing-voter/", person="Anatole Oublie")  # from a tab that was left open
    site.scheduler = type(site.scheduler)()  # as after a restart
    assert site.look().alert == ""
    assert holding(tmp_path, personal) == set()
    assert holding(tmp_path, ["evote/sealed-roll"]) == set()  # nor does the archive's encrypted roll stay
    assert before == {file: file.read_bytes() for file in record.rglob("*") if file.is_file()}
    if ending != "abandoned":
        assert audit_record(record)
        assert second_report(record).findings == []
    for link in {link["href"] for link in desk.page.main.select("a[href^='/']")}:
        assert desk.http.get(link).status_code == 200, link
    visitor, api = Tab(desk.application), f"vote/{election.office.election.id.hex()[:12]}/v1"
    for page in (
        "",
        "results/",
        "lists/",
        "proof/",
        "proof/offline.html",
        f"{api}/election",
        f"{api}/seal.json",
    ):
        assert visitor.http.get(f"/e/conseil/{page}").status_code == 200, page
    if ending != "abandoned":  # that box was never closed, so its log was never public
        assert (
            visitor.http.get(f"/e/conseil/{api}/record/checkpoint").content == before[record / "checkpoint"]
        )
    if ending == "counted":
        verdict = visitor.http.post(f"/e/conseil/{api}/reference", json={"reference": str(receipt.reference)})
        assert verdict.json()["presence"] == "found"
    assert "have been erased" in visitor.visit("/e/conseil/sign-in/").text


@pytest.mark.exhaustive
def test_civil_service_waits_for_appeals_then_keeps_voters_data_two_years(tmp_path: Path) -> None:
    hosted = HostedElection.create(
        tmp_path,
        hosted_draft(
            sample_key_policy(), mode="REAL", contests=referendum(0).contests, parameters="evote-2048"
        ),
    ).run_until("voting")
    hosted.exchange.cancel_vote(reason="Wrong lists")
    hosted.clock.now += DAY  # appeals run from the signatures, not from the proposal
    hosted.play(*hosted.exchange.status().awaited)
    ended, register = hosted.clock.now, hosted.folder / "private" / "register.db"

    def close_after(days: int) -> tuple[bool, bool]:
        hosted.clock.now = ended + days * DAY
        with suppress(StateError):
            FileClosure.read(hosted.exchange).close(by="Anne")
        return FileClosure.read(hosted.exchange).is_requested, register.exists()

    assert [close_after(days) for days in (14, 15, 728)] == [(False, True), (True, True), (True, True)]
    FileClosure.read(hosted.exchange).set_hold("Case 12")
    assert close_after(732) == (False, True)
    FileClosure.read(hosted.exchange).set_hold("")
    assert close_after(732) == (True, False)


@pytest.mark.exhaustive
def test_time_for_appeals_runs_from_the_publication_however_late_the_minutes_are_signed(
    tmp_path: Path,
) -> None:
    draft = hosted_draft(mode="REAL", contests=referendum(0).contests, parameters="evote-2048")
    hosted = HostedElection.create(tmp_path, draft).run_until("minutes", votes=())
    record_provisional_result(hosted.folder, hosted.clock.now)
    assert FileClosure.read(hosted.exchange).closable_at == int(hosted.clock.now) + 15 * DAY
    hosted.clock.now += 20 * DAY
    hosted.run_until("ended")
    assert FileClosure.read(hosted.exchange).closable_at == int(hosted.clock.now) + 15 * DAY


@pytest.mark.e2e
def test_interrupted_closing_is_finished_and_leaves_another_vote_alone(site: Site, tmp_path: Path) -> None:
    from voting_site.accounts.models import Account

    prepare_meeting(site.desk).press(SUBMIT)
    site.tick()
    others = list(Account.objects.values())
    desk = site.desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS).read(ROLL.encode())
    desk.save({"key_holder": "server"}).press(SUBMIT)
    site.tick()
    site.return_at(OPENS).follow("Conseil").fill({"cancel-reason": "Wrong lists"}).press("Cancel this vote")
    assert "civil service" not in site.look().follow("Close the file").text
    desk.fetch_archive()

    def remove_until_the_register(file: Path) -> None:
        file.unlink()
        if file.name == "register.db":
            raise OSError("away")

    with patch("evote.office.archive.purge.remove_file", remove_until_the_register):
        assert ERASED not in desk.fill(confirm=True).press(CLOSE).text
    assert ERASED in site.look().follow("See the closed file").text  # the site has resumed by itself
    assert holding(tmp_path, [cell for voter in VOTERS for cell in voter]) == set()
    assert list(Account.objects.values()) == others
    desk.go("elections/club/")
    site.cast({"1": "comptes=yes comite=ada-roy"})
