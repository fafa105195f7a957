# SPDX-License-Identifier: GPL-3.0-or-later
"""Voting codes on the desk: the issuer's files, and everything in an election that must follow them."""

from __future__ import annotations

import io
import shlex
import shutil
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch
from zipfile import ZipFile

import pytest
from click.testing import CliRunner

from desk import works_council
from desk.test_hosted_election import MEMBERS, SUBMIT, TWO_LISTS, deal_key, prepare_lists
from desk.test_late_elector import ADD, WITHDRAW, ZOE
from desk.test_paper_count import CONFIRM, COUNT, ENDS, ENTER, FIGURES, PAPER
from evote import BallotBox, Office
from evote.cli import main
from evote.office.setup.election_folder_creation import voters_without_key
from evote.storage.credentials.files import VoterKeys
from support.credentials import Issuer
from support.desk_client import Desk, Laptop, laptop, server
from support.desk_data import text_of_pdf
from support.hosted_desk import BUREAU, CLOSES, HOURS, OPENS, Bureau, Site, hosting, mails_to
from support.shared import built_once

PAGE, NEEDED = "voting-codes/", "You also need the voting code"
LETTERS = "\ufeffvoter_id,name,code,address,audit\n1,Zoé,DJJK-XMZX-XEQE,,no\n"


def issuer_of(desk: Desk, *more: str, seed: str = "") -> Issuer:
    return Issuer(desk.office.draft.origin, [*(voter.id for voter in desk.office.voters()), *more], seed=seed)


def give_keys(desk: Desk, issuer: Issuer) -> Desk:
    return desk.step(PAGE).fill(keys=("keys.csv", issuer.keys.to_csv())).press("Read the keys")


def give_notes(desk: Desk, notes: bytes) -> Desk:
    return desk.step(PAGE).fill(notes=("notes.csv", notes)).press("Read the changes")


def fetch(desk: Desk, button: str) -> bytes:
    """Press a button that downloads, and stay on the page."""
    page = desk.response
    data = desk.press(button).response.content
    desk._show(page)
    return data


def run_shown(desk: Desk, start: str, *more: str) -> str:
    """Run the command that the page shows, in the working directory."""
    (command,) = (code.text for code in desk.page.select("pre code") if code.text.startswith(start))
    result = CliRunner().invoke(main, [*shlex.split(command)[1:], *more])
    assert result.exit_code == 0, result.output
    return result.output


def unpack(data: bytes) -> list[str]:
    with ZipFile(io.BytesIO(data)) as archive:
        archive.extractall("received")
        return archive.namelist()


@pytest.fixture(autouse=True)
def bureau_computer(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "bureau").mkdir()
    monkeypatch.chdir(tmp_path / "bureau")


@pytest.fixture
def site(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Site]:
    """The review of a draft with voting codes, whose key the server is to hold."""

    def build(root: Path) -> None:
        with hosting(root / "site") as site:
            review = prepare_lists(site.desk, {"key_holder": "server", "ballot_audit": True})
            assert "Not used (optional)" in review.text
            assert "every elector has one" in give_keys(site.desk, issuer_of(site.desk)).text

    shutil.copytree(built_once(tmp_path_factory, "voting-codes", build), tmp_path, dirs_exist_ok=True)
    with hosting(tmp_path / "site") as running:
        running.desk.go("elections/conseil/review/")
        yield running


def test_election_with_lost_letter_and_proxy_is_checked_by_the_bureau(site: Site, tmp_path: Path) -> None:
    desk, issuer = site.desk, issuer_of(site.desk)
    assert "Nobody independent checks" in desk.text
    desk.step("proxies/").fill(limit=1).press("Save the limit").step("review/").press(SUBMIT)
    assert "record/checkpoint" not in unpack(site.look().download("Download record.zip"))
    run_shown(desk, "evote checker")
    assert NEEDED in mails_to("m1@example.org")[0]
    assert "Proxies accepted: 1" in give_notes(desk, issuer.proxy("3", "4")).text
    Path("voters.csv").write_bytes(fetch(desk, "Download voters.csv"))
    unpack(fetch(desk, "Download attendance.zip"))
    issuer.write(Path("letters"))
    run_shown(desk, "evote attendance")
    assert "no longer possible" in desk.post(PAGE, action="off").alert
    assert "M4 (4) votes for M3" in desk.step("proxies/").text
    assert not desk.page.main.select("button")

    site.return_at(OPENS)
    with BallotBox.open(desk.office.folder) as box:
        issuer.vote(box, "1", box.public.manifest.contests[0].id)
    issuer.replace("1")
    assert "M1 (1)" in give_notes(desk, issuer.replace("2")).alert
    assert "New letters accepted: 1" in desk.text
    assert "no longer possible" in desk.post(PAGE, action="list").alert
    overview = desk.step().path
    assert NEEDED in desk.follow("Write a reminder").text
    assert "Lost voting code" in desk.visit(overview).follow("Help a voter").follow("M1").text
    letter = " ".join(text_of_pdf(fetch(desk, "Download the letter")).split())
    assert "except the one with your voting code" in letter

    unpack(site.return_at(CLOSES + 3600).download("Download record.zip"))
    assert "includes the public log" in run_shown(desk, "evote checker")
    assert "no longer possible" in desk.post(PAGE, action="notes").alert
    unpack(fetch(desk, "Download attendance.zip"))
    assert "1 marked as having voted" in run_shown(desk, "evote attendance")
    desk.step().press("Prepare the second round").save({})
    assert (
        "letters stay valid"
        in desk.save(HOURS | {"closes_day": "2030-04-02", "opens_day": "2030-04-01"}).text
    )
    sealed = desk.office.voters()
    assert "every elector has one" in give_keys(desk, issuer).text
    assert f"voters.csv --origin {issuer.origin} " in desk.text
    assert desk.office.voters() == sealed  # keys.csv still has the key of the lost letter


@pytest.mark.exhaustive
def test_paper_ballots_need_no_code_and_do_not_disturb_the_check(site: Site) -> None:
    desk, issuer = site.desk, issuer_of(site.desk)
    desk.step("hours/").save(HOURS | PAPER).step("review/").press(SUBMIT)
    site.return_at(OPENS)
    with BallotBox.open(desk.office.folder) as box:
        issuer.vote(box, "1", box.public.manifest.contests[0].id)
    site.return_at(ENDS)
    assert "Voted online" in text_of_pdf(fetch(desk, "Print the attendance"))
    desk.follow(ENTER).save(FIGURES).press(COUNT)
    site.look().press(CONFIRM)

    unpack(site.look().download("Download record.zip"))
    assert desk.office.verify().paper_ballots == 3
    desk.step(PAGE)
    Path("voters.csv").write_bytes(fetch(desk, "Download voters.csv"))
    unpack(fetch(desk, "Download attendance.zip"))
    issuer.write(Path("letters"))
    assert "1 marked as having voted" in run_shown(desk, "evote attendance")


def test_bureau_downloads_its_list_except_during_the_vote(site: Site) -> None:
    from django.contrib.auth.models import Permission, User

    User.objects.get(username="organiser").user_permissions.set(Permission.objects.all())
    desk = site.desk.press(SUBMIT)
    address = f"{site.look().page.find(id='address')['href']}bureau/"
    page = desk.visit(address).follow("Look up whether").path
    assert "attendance.csv" in unpack(fetch(desk, "Download attendance.zip"))
    site.return_at(OPENS - 1).visit(page)
    site.move_to(OPENS)
    assert "while the vote is open" in desk.press("Download attendance.zip").alert


@pytest.mark.exhaustive
def test_electors_are_invited_again_when_codes_are_switched_off(site: Site) -> None:
    desk = site.desk.press(SUBMIT)
    site.look().post("do/unfreeze/").step(PAGE).press("Switch voting codes off")
    desk.step("review/").fill(reason="No letters.").press(SUBMIT)
    site.tick()
    assert [NEEDED in text for text in mails_to("m1@example.org")] == [True, False]


def test_wrong_files_are_refused_and_letters_are_not_kept(site: Site, tmp_path: Path) -> None:
    desk, before = site.desk, site.desk.office.draft
    for page, field, button, data in (
        (PAGE, "keys", "Read the keys", LETTERS.encode()),
        (PAGE, "keys", "Read the keys", b"%PDF-1.7 DJJK-XMZX"),
        (PAGE, "notes", "Read the changes", LETTERS.replace(",", ";").encode("utf-16-le")),
        ("electors/", "table", "Read the file", LETTERS.encode()),
    ):
        assert "must be made again" in desk.step(page).fill({field: ("a.csv", data)}).press(button).alert
        assert "DJJK-XMZX" not in desk.response.text
    assert not [path for path in tmp_path.rglob("*") if path.is_file() and b"DJJK-XMZX" in path.read_bytes()]
    assert "another election" in give_keys(desk, Issuer("vote.example.org/other", "1234567")).alert
    assert "M7" in give_keys(desk, Issuer(before.origin, "123456")).alert
    other = issuer_of(desk, seed="other")
    assert "another issuer" in give_keys(desk, other).alert
    assert desk.office.draft == before
    desk.fill(keys=("keys.csv", other.keys.to_csv()), replace=True).press("Read the keys")
    assert desk.office.draft.issuer == other.text
    assert desk.press("Switch voting codes off").office.draft == before.with_issuer(None)


@pytest.mark.parametrize(
    ("page", "field", "button"), [(PAGE, "keys", "Read the keys"), ("electors/", "table", "Read the file")]
)
def test_codes_that_reached_the_server_must_be_made_again(
    site: Site, page: str, field: str, button: str
) -> None:
    desk = site.desk
    exposed = Issuer(desk.office.draft.origin, "1234567", typed="1")
    assert "every elector has one" in give_keys(desk, exposed).text
    letters = LETTERS.replace("DJJK-XMZX-XEQE", exposed.code("1"))
    assert (
        "must be made again" in desk.step(page).fill({field: ("a.csv", letters.encode())}).press(button).alert
    )
    assert "needs a voting code" in desk.step().text
    assert "needs a voting code" in desk.step("review/").press(SUBMIT).alert
    desk.step(PAGE).press("Switch voting codes off")
    assert "make them all again" in give_keys(desk, exposed).alert
    assert "every elector has one" in give_keys(desk, issuer_of(desk, seed="new folder")).text
    assert not desk.step("review/").press(SUBMIT).alert


@pytest.mark.e2e
def test_edits_keep_the_issuer_and_a_new_elector_blocks_the_submission(site: Site) -> None:
    desk, before = site.desk, site.desk.office.draft
    assert "Switch voting codes off first" in desk.step("name/").fill(trial=False).press("Save").alert
    desk.fill(trial=True, title="Autre").press("Save").step("ballots/").save().step("hours/").save()
    desk.step("bureau/").save(BUREAU)
    desk.step("electors/").read(f"{MEMBERS.replace('M1', 'Roy')}8;M8;m8@example.org\n".encode())
    assert (desk.office.draft.origin, desk.office.draft.issuer) == (before.origin, before.issuer)
    assert "needs a voting code" in desk.step().text
    assert "needs a voting code" in desk.step("review/").press(SUBMIT).alert
    assert all(words in desk.text for words in ("no voting code yet: M8 (8).", "1 (M1 → Roy)"))
    assert "Review and submit" in give_keys(desk, issuer_of(desk)).step().text


@pytest.mark.e2e
def test_rehearsal_and_copy_have_neither_the_issuer_nor_the_origin(site: Site) -> None:
    desk, real = site.desk, site.desk.office.draft
    assert "runs without voting codes" in desk.press("Start a rehearsal").text
    (rehearsal,) = desk.folder.glob(".desk/rehearsals/[0-9]*")
    desk.go("new/").fill(manifest=("manifest.json", real.to_bytes())).press(
        desk.page.select_one("[name=open]")
    )
    for draft in (Office(rehearsal).draft, desk.office.draft):
        assert (draft.issuer, draft.origin == real.origin) == (None, False)


def test_late_elector_needs_a_key_and_withdrawal_restores_the_seal(site: Site, tmp_path: Path) -> None:
    desk = (
        site.desk.step("bureau/")
        .save(BUREAU | {"key_holder": "laptop"})
        .word_invitation(invite=False)
        .press(SUBMIT)
    )
    deal_key(bureau := Bureau(desk.office.folder, tmp_path))
    bureau.sign_all()
    give_notes(site.look(), issuer_of(desk).replace("1"))
    before, keys = (desk.office.election.id, desk.office.voters()), issuer_of(desk, "8").keys
    assert "8;Zoé Noël" in fetch(desk.step("add-elector/").fill(ZOE), "Download voters.csv").decode()
    for wrong, words in (
        (issuer_of(desk).keys, "no key for this elector"),
        (issuer_of(desk, "8", seed="other").keys, "another issuer"),
        (VoterKeys(keys.issuer, {"8": bytes(32)}), "as the issuer wrote it"),
        (VoterKeys(keys.issuer, {"8": keys.keys["1"]}), "as the issuer wrote it"),
    ):
        assert words in desk.fill(ZOE, keys=("keys.csv", wrong.to_csv())).press(ADD).alert
    file = ("keys.csv", keys.to_csv())
    assert "letter of Zoé Noël" in desk.fill(name="Roy", keys=file).press(ADD).alert
    with patch.object(
        Office, "import_roll", side_effect=OSError
    ):  # the scheduler finishes it without the file
        desk.fill(ZOE, keys=file).press(ADD)
    site.tick()
    assert (bureau.stage, len(desk.office.voters()), voters_without_key(desk.office.folder)) == (
        "seal",
        8,
        [],
    )
    desk.step("add-elector/").press(WITHDRAW)
    site.tick()
    assert (bureau.stage, desk.office.election.id, desk.office.voters()) == ("scheduled", *before)


def test_assigned_numbers_stay_with_their_letters(at: Laptop) -> None:
    def numbers(*lines: str) -> dict[str, str]:
        at.step("electors/").read("\n".join(["Nom;Mail", *lines]).encode())
        if same := at.page.select_one("input[name^=who-]"):  # Roy, whose address changes
            at.fill({same["name"]: same["value"]}).press("Save the answers")
        if agree := at.page.select_one("button[name=agreed]"):
            at.press(agree)
        return {voter.name: voter.id for voter in at.office.voters()}

    assert "Add the electors first" in at.begin("lists").save(TWO_LISTS).step(PAGE).text
    first = numbers("Roy;r@example.org", "Duc;d@example.org")
    fetch(at.step(PAGE), "Download voters.csv")
    second = numbers("Abel;a@example.org", "Roy;new@example.org")
    assert (second["Roy"], second["Abel"] in first.values()) == (first["Roy"], False)
    assert numbers("Duc;d@example.org", "Roy;r@example.org") == first


@pytest.mark.exhaustive
def test_shown_commands_make_letters_for_a_draft_that_came_from_the_laptop(tmp_path: Path) -> None:
    Path("secret").write_text("four quite unrelated words")
    secret = ("--passphrase-file", "secret")
    with laptop(tmp_path / "laptop") as at:
        at.begin("lists", "L'été $HOME").save(TWO_LISTS).save(
            HOURS | {"closes_day": "2099-01-02", "opens_day": "2099-01-01"}
        )
        at.read(
            b"Matricule;Nom;Mail;Adresse;CP;Ville\n1;Roy;r@example.org;1 rue Haute;75001;Paris\n2;Duc;;;;\n"
        )
        at.step("bureau/").name_the_bureau().press("This is correct").office.allow_proxies(1)
        Path("voters.csv").write_bytes(fetch(at.step(PAGE), "Download voters.csv"))
        run_shown(at, "evote letters make", "--site", "vote.example.org", *secret)
        (letters,) = Path("letters").rglob("letters.csv")
        assert "1 rue Haute\n75001 Paris" in letters.read_text()
        assert (
            "must be made again" in at.fill(keys=("a.csv", letters.read_bytes())).press("Read the keys").alert
        )
        at.fill(keys=("keys.csv", Path("letters/keys.csv").read_bytes())).press("Read the keys")
        assert "make them all again" in at.alert
        shutil.rmtree("letters")
        run_shown(at, "evote letters make", "--site", "vote.example.org", *secret)
        at.fill(keys=("keys.csv", Path("letters/keys.csv").read_bytes())).press("Read the keys")
        parcel = at.step().hand_over("Hand over")
    with server(tmp_path / "site") as desk:
        desk.go("receive/").receive(*parcel).step(PAGE)
        Path("lost.csv").write_text("voter_id\n1\n")
        Path("mandates.csv").write_text("giver,holder\n2,1\n")
        for command in ("make", "replace", "proxy"):
            run_shown(desk, f"evote letters {command}", *secret)
        assert (
            "accepted: 1. Proxies accepted: 1"
            in give_notes(desk, Path("letters/notes.csv").read_bytes()).text
        )
        assert not voters_without_key(desk.office.folder)


def test_laptop_gives_the_record_for_the_checker(stage) -> None:
    with laptop(stage("council")) as at:
        unpack(at.go(works_council.PAGE).download("Download record.zip"))
        assert at.office.election.id.hex() in "".join(run_shown(at, "evote checker").split())
