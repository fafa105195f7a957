# SPDX-License-Identifier: GPL-3.0-or-later
"""The key ceremony and tally wizards on the desk's pages."""

from __future__ import annotations

import shutil
from threading import Event

import pytest

from desk import general_meeting
from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.errors import StateError
from evote.storage.election.unsealed_key_record_reader import is_key_dealt
from support.desk_client import NOW, Laptop, laptop
from support.desk_data import ABSENT, DOWNLOADER, FORGETFUL, HOLDERS, OBSERVATION, STICKS, text_of_pdf
from support.desk_disk_checks import achieved, verify_nothing_in_clear
from support.real_mode_drafts import renamed
from support.waiting import DEADLINE
from voting_site.desk.laptop.status import LaptopStatus


@pytest.fixture
def sealed_here_before(monkeypatch: pytest.MonkeyPatch) -> None:
    """Only real elections draw their lists' order, and the laptop reseals one that an earlier release sealed there."""
    monkeypatch.setattr(LaptopStatus, "may_be_sealed_here", True)


def start_ceremony(at: Laptop, **changed: str) -> Office:
    """Go to the first question about a small election."""
    office = at.open(
        "small", renamed(small_list_election(NOW)).replace(**changed or {"parameters": "toy-512"})
    )
    office.import_roll([{"voter_id": "1", "name": "Ada"}])
    at.press("Start the session")
    return office


@pytest.mark.e2e
@pytest.mark.merge
def test_desk_ceremony_opens_vote_and_gives_each_trustee_a_key_share(stage) -> None:
    machine = stage("open")
    shares = sorted(str(one.parent.relative_to(machine)) for one in machine.rglob("*.share"))
    assert shares == ["Downloads", *sorted(f"sticks/{one}" for one in STICKS if one != "CLAIRE")]
    assert achieved(machine) >= {"key", "drill", "seal", "opening"}
    verify_nothing_in_clear(machine)
    with laptop(machine) as at:
        general_meeting.cast(at.go(general_meeting.PAGE).office.folder)
        assert "3 of 12" in at.step().text


@pytest.mark.e2e
@pytest.mark.merge
def test_desk_tally_produces_results_and_minutes_without_absent_trustee(stage) -> None:
    heard = ((machine := stage("counted")) / "heard.txt").read_text()
    assert f"Your turn, {FORGETFUL}" in heard
    assert f"Signed by {ABSENT}" not in heard
    assert "Nobody else signs" in heard
    assert "The code is wrong" in heard
    verify_nothing_in_clear(machine)
    with laptop(machine) as at:
        assert "Past elections" in at.text
        assert general_meeting.votes_in(at.follow(general_meeting.TITLE).office) == general_meeting.VOTES
        printed = text_of_pdf(at.download("Download the minutes (PDF)"))
        assert all(one in printed for one in (general_meeting.TITLE, OBSERVATION, "Trésorier", "Di Val"))
        assert (
            "default-src 'none'"
            in at.follow("Minutes in English (web").response.headers["Content-Security-Policy"]
        )


def test_bureau_destroys_its_shares_in_a_session_after_the_count(stage) -> None:
    with laptop(stage("counted")) as at:
        assert list(at.machine.glob("sticks/*/*.share"))
        at.go(general_meeting.PAGE).press("Destroy the key shares")
        at.press("Continue").press("Every trustee in turn")
        room = general_meeting.room_of(at)
        while room.answer():
            pass
        assert not list(at.machine.glob("sticks/*/*.share"))
        assert f"Shares not yet destroyed: {DOWNLOADER} (trustee)." in room.heard[-1]
        assert general_meeting.votes_in(at.office) == general_meeting.VOTES


@pytest.mark.parametrize("damaged", [False, True])
def test_desk_regenerates_minutes_only_when_record_verifies(stage, damaged: bool) -> None:
    with laptop(stage("counted")) as at:
        folder = at.go(general_meeting.PAGE).office.folder
        shutil.rmtree(folder / "published")
        at.step()
        if damaged:
            (result,) = (folder / "record" / "results").glob("*.json")
            result.write_bytes(result.read_bytes().replace(b'"counts":[0', b'"counts":[1'))
        at.press("Prepare the minutes")
        assert ("does not verify" in at.alert, (folder / "published").exists()) == (damaged, not damaged)


@pytest.mark.exhaustive
def test_wizard_resumes_after_desk_restart_at_every_step(stage) -> None:
    machine, before = stage("prepared"), set()
    for stick in STICKS:
        (machine / "sticks" / stick).mkdir()
    while "end" not in before:
        with laptop(machine) as at:
            room = general_meeting.room_of(at.go(general_meeting.PAGE), counting="opening" in before)
            if "0 of 12" in at.text:
                general_meeting.cast(at.office.folder)
            at.press(at.page.select_one("#next button"))
            while room.answer() and achieved(machine) == before:
                pass
        verify_nothing_in_clear(machine)
        assert before < achieved(machine)
        before = achieved(machine)
    assert general_meeting.votes_in(at.office) == general_meeting.VOTES


@pytest.mark.e2e
def test_remarks_for_minutes_are_autosaved_and_survive_desk_restart(stage) -> None:
    with laptop(machine := stage("open")) as at:
        general_meeting.cast(at.go(general_meeting.PAGE).office.folder)
        room = general_meeting.room_of(at.press("Close and count"), counting=True)
        while not at.page.find("textarea"):
            assert room.answer()
        serial = at.field("serial")["value"]
        at.post("session/", serial=serial, unfinished="", text="Un électeur")
        assert at.field("serial")["value"] == serial
    with laptop(machine) as at:
        room = general_meeting.room_of(at.press("Start the count"), counting=True)
        while not at.page.find("textarea"):
            assert room.answer()
        assert at.field("text").text.strip() == "Un électeur"


@pytest.mark.e2e
def test_wizard_ignores_stale_or_invalid_answer(at: Laptop) -> None:
    start_ceremony(at)
    first = at.response
    serial = at.press("Yes").field("serial")["value"]
    assert at._show(first).press("Yes").field("serial")["value"] == serial
    assert "Where do the share files go" in at.post("session/", serial=serial, way="7").text
    assert "Where do the share files go" in at.post("do/ceremony/").text


@pytest.mark.e2e
def test_declining_election_summary_ends_ceremony_without_key(at: Laptop) -> None:
    office = start_ceremony(at)
    assert "Start the session" in at.press("No").text
    assert not is_key_dealt(office.folder)


@pytest.mark.e2e
def test_desk_ignores_action_that_is_not_due(at: Laptop) -> None:
    at.open("early", small_list_election(NOW))
    for deed in ("tally", "minutes", "trustee", "count-rehearsal", "serve", "put-online", "unknown"):
        assert at.post(f"do/{deed}/").path.endswith("/early/")


def test_ceremony_without_roll_redirects_to_electors_page(at: Laptop) -> None:
    at.open("nobody", small_list_election(NOW))
    assert at.press("Start the session").press("Yes").path.endswith("/electors/")


def test_random_activation_code_is_shown_again_after_typo(at: Laptop) -> None:
    office = start_ceremony(at)
    at.press("Yes").press("To each trustee").press("Give me a random").press("No")
    assert not at.page.select("[data-secret]")
    shown = at.press("Give me a random").press("Yes").page.select_one("[data-secret]").text
    at.press("I have written it down").reply(".button", secret=shown.upper() + "x")
    assert at.page.select_one("[data-secret]").text == shown
    at.press("I have written it down").reply(".button", secret=shown)
    assert shown not in at.response.text
    assert list(office.draft.policy.members)[1][1].name in at.page.h1.text


def test_weak_or_mistyped_activation_code_is_asked_again_and_never_shown(at: Laptop) -> None:
    start_ceremony(at)
    at.press("Yes").press("To each trustee")
    code = HOLDERS["Anne Lefèvre"]
    for secret, again in (("trop court", "trop court"), (code, code + "s")):
        assert at.reply(".button", secret=secret, again=again).alert
        assert "Anne Lefèvre" in at.page.h1.text
        assert secret not in at.response.text
        assert [one.status_code for one in at.response.history] == [303]


@pytest.mark.usefixtures("sealed_here_before")
def test_wizard_draws_list_order_by_commit_and_reveal(at: Laptop) -> None:
    office = start_ceremony(at, mode="REAL")
    at.press("Yes").press("Each participant types").reply(".button", text="Ada, Bo")
    for name in ("Ada", "Bo"):
        assert "do not match" in at.reply(".button", secret=name, again="x").alert
        at.reply(".button", secret=name, again=name)
    assert at.page.select(".fingerprint")
    at.reply(".button", secret="Ada").reply(".button", secret="Bo")
    at.press("Pause the session")
    (drawing,) = office.draft.drawings
    assert at.step("ballots/").save({"b0-0-seats": 2}).office.draft.drawings == (drawing,)
    assert not at.step("ballots/").press("Remove list 2").save().press("Take them off").office.draft.drawings


@pytest.mark.e2e
def test_abandoned_download_does_not_delete_key_share(dealt: Laptop) -> None:
    at, office = dealt, dealt.office
    at.press("Resume the session").press("Anne Lefèvre (president) takes their share").press(
        "Download it instead"
    )
    assert at.download("Download my share") == (office.folder / "shares" / "lefevre.share").read_bytes()
    assert "Pause it before" in at.step("hours/").alert
    at.step().follow("Return to the session").press("Pause the session")
    assert (office.folder / "shares" / "lefevre.share").exists()
    assert not list((at.folder / ".desk").rglob("*.share"))


def test_key_share_can_be_saved_to_newly_plugged_usb_drive_or_typed_folder(dealt: Laptop) -> None:
    at, office = dealt, dealt.office
    at.press("Resume the session").press("Anne Lefèvre").press("Back").press("Anne Lefèvre")
    assert "No USB stick is plugged in." in at.text
    at.plug_in("ANNE")
    at.post("session/", serial=at.field("serial")["value"], stick=str(at.machine))  # which is no stick
    at.press("I have just plugged one in").press("USB stick “ANNE”")
    at.press("Paul Garnier").fill(path="~/Downloads").press("Use this folder")
    (at.machine / "own").mkdir()
    at.press("Claire Petit").fill(path=f'"{at.machine}/own"').press_enter()
    taken = ["sticks/ANNE/lefevre.share", "Downloads/garnier.share", "own/petit.share"]
    left = [office.folder / "shares" / f"{one}.share" for one in ("moreau", "noel")]
    assert set(at.machine.rglob("*.share")) == {*left, *(at.machine / one for one in taken)}


def test_trustee_can_supply_key_share_by_upload_path_or_usb_drive(stage) -> None:
    with laptop(stage("open")) as at:
        at.go(general_meeting.PAGE).press("Close and count").press("Yes")
        assert "Next to sign: Anne Lefèvre" in at.text
        assert "Does the committee want everyone to use this one?" in at.text
        assert at.press("Yes").field("secret")
        at.press("Back").press("Claire Petit")
        at.give_share(("other.share", next(at.sticks.glob("ANNE/*.share")).read_bytes()))
        assert "is the share file of Anne Lefèvre, not of Claire Petit" in at.alert
        at.press("Try again").fill(path="Downloads/mine.share").press_enter()
        assert "Signed by Claire Petit" in at.reply(".button", secret=HOLDERS["Claire Petit"]).text
        assert "Next to sign: Paul Garnier" in at.text
        assert not list(at.machine.rglob("given.share"))
        (at.sticks / "SAMIR").rename(at.machine / "SAMIR")
        assert "Plug in the USB stick" in at.press("Back").press("Samir Roux").text
        (at.machine / "SAMIR").rename(at.sticks / "SAMIR")
        at.press("I have just plugged one in").reply(".button", secret=HOLDERS["Samir Roux"])
        assert "Signed by Samir Roux" in at.text


@pytest.mark.e2e
def test_desk_on_trustee_machine_hides_organiser_pages_and_lets_trustee_sign(stage, tmp_path) -> None:
    office = Office(stage("dealt") / "Elections" / "dealt")
    with pytest.raises(StateError, match="Signatures are missing"):
        Office(office.folder, signed=True).seal()
    codes = dict(
        line.split("\t") for line in (office.folder / "shares" / "codes.tsv").read_text().splitlines()
    )
    with laptop(tmp_path / "trustee") as at:
        at.plug_in("BUREAU")
        office.export(stick := at.sticks / "BUREAU")
        at.go().follow("dealt")
        for page in ("ballots/", "review/", "send/", "delete/"):
            assert "See what is due from me" in at.step(page).text or at.response.status_code == 404
        at.step().press("See what is due from me")
        stick.rename(stick.with_name(".out"))  # to make room for their own
        assert "Plug in the USB stick" in at.visit(at.path).text
        stick.with_name(".out").rename(stick)
        assert (
            "to sign" in at.give_share(("mine", (office.folder / "shares" / "petit.share").read_bytes())).text
        )
        assert "Signed by Claire Petit" in at.press("Yes").reply(".button", secret=codes["petit"]).text
    assert [name for name, _ in office.collect(stick).brought] == ["Claire Petit"]


def test_wizard_shows_progress_and_crash_leaks_no_secret(at: Laptop, monkeypatch, caplog) -> None:
    from voting_site.desk.laptop import wizard_thread, wizard_views

    begun, go_on = Event(), Event()

    def work(talk: wizard_thread.WizardThread) -> None:
        with talk.working("Counting") as progress:
            progress("ballots", 2, 5)
            begun.set()
            go_on.wait(DEADLINE)
        raise ValueError(HOLDERS[ABSENT])

    monkeypatch.setitem(wizard_views._SESSIONS, "ceremony", ("Work", work))
    with monkeypatch.context() as patch:
        patch.setattr(wizard_thread, "_PROMPT_WAIT_SECONDS", 0)
        start_ceremony(at)
        assert begun.wait(DEADLINE)
        state = at.http.get(at.page.find(id="work")["data-from"]).json()
    go_on.set()
    assert state == {"busy": True, "lines": 0, "title": "Counting", "done": 2, "total": 5}
    assert "stopped unexpectedly" in at.wait().alert
    assert "ValueError" in caplog.text
    assert HOLDERS[ABSENT] not in caplog.text + at.response.text
    caplog.clear()
    assert at.press("Continue").step("session/progress").response.json() == {"busy": False}


def test_desk_warns_of_undistributed_key_shares_and_does_not_list_own_usb_export(dealt: Laptop) -> None:
    with pytest.raises(StateError, match="Signatures are missing"):
        Office(dealt.office.folder, signed=True).seal()
    dealt.plug_in("BUREAU")
    dealt.office.export(dealt.sticks / "BUREAU")
    warning = dealt.step().page.select_one(".notice.wait").text
    assert all(one.name in warning for _, one in dealt.office.draft.policy.members)
    assert len(dealt.go().page.select("article")) == 1
    assert "For a trustee" not in dealt.text


def test_desk_serves_result_documents_but_returns_404_for_other_files_and_key_shares(stage) -> None:
    with laptop(stage("counted")) as at:
        (at.go(general_meeting.PAGE).office.folder / "published" / "other.txt").touch()
        assert "Di Val" in at.text
        assert at.page.find("a", string="Download the minutes (PDF)")["href"].endswith("/minutes-en.pdf")
        assert at.step("files/other.txt").response.status_code == 404
        for file, shown in (("minutes-fr.html", "inline"), ("results.csv", "attachment")):
            assert at.step(f"files/{file}").response.headers["Content-Disposition"].startswith(shown)
        start_ceremony(at)
        assert at.step("session/share").response.status_code == 404


@pytest.mark.e2e
@pytest.mark.usefixtures("sealed_here_before")
def test_one_drawing_orders_lists_of_both_works_council_contests(at: Laptop) -> None:
    office = at.open("council", renamed(QUESTION_TEMPLATES["works-council"](NOW)).replace(mode="REAL"))
    office.import_roll([{"voter_id": "1", "name": "Ada", "contests": "titulaires;suppleants"}])
    at.press("Start the session").press("Yes")
    assert "Syndicat A, Syndicat B, Syndicat C, in Membres titulaires, Membres suppléants." in at.text
    at.press("Each participant types").reply(".button", text="Ada, Bo")
    for name in ("Ada", "Bo"):
        at.reply(".button", secret=name, again=name)
    assert "The order drawn by lot" in at.reply(".button", secret="Ada").reply(".button", secret="Bo").text
    full, substitutes = office.draft.drawings
    assert full.order == substitutes.order
