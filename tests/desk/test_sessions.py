# SPDX-License-Identifier: GPL-3.0-or-later
"""The key ceremony and the count on the session's pages, and every way to answer their questions."""

from __future__ import annotations

import shutil
from threading import Event

import pytest

from desk import meeting
from evote import Office
from evote.errors import StateError
from evote.keys.ceremony import is_key_dealt
from evote.manifest.kinds import KINDS
from evote.manifest.template import small
from support.candidates import renamed
from support.desk_data import ABSENT, FORGETFUL, HOLDERS, OBSERVATION, STICKS, text_of_pdf
from support.desk_tab import NOW, Laptop, laptop
from support.desk_traces import achieved, verify_nothing_in_clear
from support.waiting import DEADLINE


def start_ceremony(at: Laptop, **changed: str) -> Office:
    """Go to the first question about a small election."""
    office = at.open("small", renamed(small(NOW)).replace(**changed or {"parameters": "toy-512"}))
    office.import_roll([{"voter_id": "1", "name": "Ada"}])
    at.press("Start the session")
    return office


def test_the_ceremony_opens_the_vote_and_leaves_each_share_with_its_holder(stage) -> None:
    machine = stage("open")
    shares = sorted(str(one.parent.relative_to(machine)) for one in machine.rglob("*.share"))
    assert shares == ["Downloads", *sorted(f"sticks/{one}" for one in STICKS if one != "CLAIRE")]
    assert achieved(machine) >= {"key", "drill", "seal", "opening"}
    verify_nothing_in_clear(machine)
    with laptop(machine) as at:
        meeting.cast(at.go(meeting.PAGE).office.folder)
        assert "3 of 12" in at.step().text


def test_the_count_gives_the_votes_and_the_minutes_without_the_absent_holder(stage) -> None:
    heard = ((machine := stage("counted")) / "heard.txt").read_text()
    assert f"Your turn, {FORGETFUL}" in heard
    assert f"Your turn, {ABSENT}" not in heard
    assert "KEY-9" in heard
    verify_nothing_in_clear(machine)
    with laptop(machine) as at:
        assert "Finished" in at.text
        assert meeting.votes_in(at.follow(meeting.TITLE).office) == meeting.VOTES
        printed = text_of_pdf(at.download("Download the minutes (PDF)"))
        assert all(one in printed for one in (meeting.TITLE, OBSERVATION, "Trésorier", "Di Val"))
        assert (
            "default-src 'none'"
            in at.follow("Minutes in English (web").response.headers["Content-Security-Policy"]
        )


@pytest.mark.parametrize("damaged", [False, True])
def test_minutes_are_prepared_afterwards_only_of_a_record_that_verifies(stage, damaged: bool) -> None:
    with laptop(stage("counted")) as at:
        folder = at.go(meeting.PAGE).office.folder
        shutil.rmtree(folder / "published")
        at.step()
        if damaged:
            (result,) = (folder / "record" / "results").glob("*.json")
            result.write_bytes(result.read_bytes().replace(b'"counts":[0', b'"counts":[1'))
        at.press("Prepare the minutes")
        assert ("does not verify" in at.alert, (folder / "published").exists()) == (damaged, not damaged)


@pytest.mark.resilience
def test_the_desk_goes_on_after_a_restart_in_every_step(stage) -> None:
    machine, before = stage("prepared"), set()
    for stick in STICKS:
        (machine / "sticks" / stick).mkdir()
    while "end" not in before:
        with laptop(machine) as at:
            room = meeting.room_of(at.go(meeting.PAGE), counting="opening" in before)
            if "0 of 12" in at.text:
                meeting.cast(at.office.folder)
            at.press(at.page.select_one("#next button"))
            while room.answer() and achieved(machine) == before:
                pass
        verify_nothing_in_clear(machine)
        assert before < achieved(machine)
        before = achieved(machine)
    assert meeting.votes_in(at.office) == meeting.VOTES


def test_observations_are_saved_as_they_are_typed_and_survive_a_restart(stage) -> None:
    with laptop(machine := stage("open")) as at:
        meeting.cast(at.go(meeting.PAGE).office.folder)
        room = meeting.room_of(at.press("Close and count"), counting=True)
        while not at.page.find("textarea"):
            assert room.answer()
        serial = at.field("serial")["value"]
        at.post("session/", serial=serial, unfinished="", text="Un électeur")
        assert at.field("serial")["value"] == serial
    with laptop(machine) as at:
        room = meeting.room_of(at.press("Start the count"), counting=True)
        while not at.page.find("textarea"):
            assert room.answer()
        assert at.field("text").text.strip() == "Un électeur"


def test_an_answer_to_an_earlier_question_answers_nothing(at: Laptop) -> None:
    start_ceremony(at)
    first = at.response
    serial = at.press("Yes").field("serial")["value"]
    assert at._show(first).press("Yes").field("serial")["value"] == serial
    assert "Where do the share files go" in at.post("session/", serial=serial, way="7").text
    assert "Where do the share files go" in at.post("do/ceremony/").text


def test_the_bureau_may_say_that_the_election_is_not_correct(at: Laptop) -> None:
    office = start_ceremony(at)
    assert "Start the session" in at.press("No").text
    assert not is_key_dealt(office.folder)


def test_a_deed_that_is_not_due_is_ignored(at: Laptop) -> None:
    at.open("early", small(NOW))
    for deed in ("tally", "minutes", "trustee", "count-rehearsal", "serve", "put-online", "unknown"):
        assert at.post(f"do/{deed}/").path.endswith("/early/")


def test_a_missing_roll_leads_to_the_page_of_electors(at: Laptop) -> None:
    at.open("nobody", small(NOW))
    assert at.press("Start the session").press("Yes").path.endswith("/electors/")


def test_a_random_code_survives_a_slip(at: Laptop) -> None:
    office = start_ceremony(at)
    at.press("Yes").press("To each trustee").press("Give me a random").press("No")
    assert not at.page.select("[data-secret]")
    shown = at.press("Give me a random").press("Yes").page.select_one("[data-secret]").text
    at.press("I have written it down").reply(".button", secret=shown.upper() + "x")
    assert at.page.select_one("[data-secret]").text == shown
    at.press("I have written it down").reply(".button", secret=shown)
    assert shown not in at.response.text
    assert list(office.draft.policy.members)[1][1].name in at.page.h1.text


def test_a_weak_or_mistyped_code_is_asked_again_and_never_shown(at: Laptop) -> None:
    start_ceremony(at)
    at.press("Yes").press("To each trustee")
    code = HOLDERS["Anne Lefèvre"]
    for secret, again in (("trop court", "trop court"), (code, code + "s")):
        assert at.reply(".button", secret=secret, again=again).alert
        assert "Anne Lefèvre" in at.page.h1.text
        assert secret not in at.response.text
        assert [one.status_code for one in at.response.history] == [303]


def test_lots_for_the_order_of_lists_are_committed_and_revealed(at: Laptop) -> None:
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


def test_a_share_survives_a_download_that_is_abandoned(dealt: Laptop) -> None:
    at, office = dealt, dealt.office
    at.press("Resume the session").press("Anne Lefèvre (president) takes their share").press(
        "Download it instead"
    )
    assert at.download("Download my share") == (office.folder / "shares" / "lefevre.share").read_bytes()
    assert "Pause it before" in at.step("hours/").alert
    at.step().follow("Return to the session").press("Pause the session")
    assert (office.folder / "shares" / "lefevre.share").exists()
    assert not list((at.folder / ".desk").rglob("*.share"))


def test_a_share_goes_to_a_stick_plugged_in_late_or_to_a_typed_folder(dealt: Laptop) -> None:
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


def test_a_holder_finds_their_share_in_every_way_and_can_go_back(stage) -> None:
    with laptop(stage("open")) as at:
        at.go(meeting.PAGE).press("Close and count").press("Yes").press("Anne Lefèvre")
        assert at.field("secret")
        at.press("Back").press("Claire Petit")
        at.give_share(("other.share", next(at.sticks.glob("ANNE/*.share")).read_bytes()))
        assert "KEY-8" in at.alert
        at.press("Try again").fill(path="Downloads/mine.share").press_enter()
        assert "Signed by Claire Petit" in at.reply(".button", secret=HOLDERS["Claire Petit"]).text
        (at.sticks / "SAMIR").rename(at.machine / "SAMIR")
        assert "Plug in the USB stick" in at.press("Samir Roux").text
        (at.machine / "SAMIR").rename(at.sticks / "SAMIR")
        at.press("I have just plugged one in").reply(".button", secret=HOLDERS["Samir Roux"])
        assert "Signed by Samir Roux" in at.text


def test_a_trustees_desk_shows_what_is_due_and_nothing_else(stage, tmp_path) -> None:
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


def test_long_work_shows_its_progress_and_a_crash_tells_no_secret(at: Laptop, monkeypatch, caplog) -> None:
    from voting_site.desk import conversation, sittings

    begun, go_on = Event(), Event()

    def work(talk: conversation.Conversation) -> None:
        with talk.working("Counting") as progress:
            progress("ballots", 2, 5)
            begun.set()
            go_on.wait(DEADLINE)
        raise ValueError(HOLDERS[ABSENT])

    monkeypatch.setitem(sittings._SITTINGS, "ceremony", ("Work", work))
    with monkeypatch.context() as patch:
        patch.setattr(conversation, "_PATIENCE", 0)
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


def test_the_bureau_is_warned_of_shares_left_together_and_its_own_copy_is_not_listed(dealt: Laptop) -> None:
    with pytest.raises(StateError, match="Signatures are missing"):
        Office(dealt.office.folder, signed=True).seal()
    dealt.plug_in("BUREAU")
    dealt.office.export(dealt.sticks / "BUREAU")
    warning = dealt.step().page.select_one(".notice.wait").text
    assert all(one.name in warning for _, one in dealt.office.draft.policy.members)
    assert len(dealt.go().page.select("article")) == 1
    assert "For a trustee" not in dealt.text


def test_only_a_download_serves_a_share_and_only_the_listed_documents_are_served(stage) -> None:
    with laptop(stage("counted")) as at:
        (at.go(meeting.PAGE).office.folder / "published" / "other.txt").touch()
        assert "Di Val" in at.text
        assert at.page.find("a", string="Download the minutes (PDF)")["href"].endswith("/minutes-en.pdf")
        assert at.step("files/other.txt").response.status_code == 404
        for file, shown in (("minutes-fr.html", "inline"), ("results.csv", "attachment")):
            assert at.step(f"files/{file}").response.headers["Content-Disposition"].startswith(shown)
        start_ceremony(at)
        assert at.step("session/share").response.status_code == 404


def test_a_works_councils_lists_are_drawn_once_in_six_screens_and_by_name(at: Laptop) -> None:
    office = at.open("council", renamed(KINDS["works-council"](NOW)).replace(mode="REAL"))
    office.import_roll([{"voter_id": "1", "name": "Ada", "contests": "titulaires;suppleants"}])
    at.press("Start the session").press("Yes")
    assert "Syndicat A, Syndicat B, Syndicat C, in Membres titulaires, Membres suppléants." in at.text
    at.press("Each participant types").reply(".button", text="Ada, Bo")
    for name in ("Ada", "Bo"):
        at.reply(".button", secret=name, again=name)
    assert "The order drawn by lot" in at.reply(".button", secret="Ada").reply(".button", secret="Bo").text
    full, substitutes = office.draft.drawings
    assert full.order == substitutes.order
