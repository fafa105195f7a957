# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's ballot pages and session in each phase of the election, without a browser."""

from __future__ import annotations

import json
from collections.abc import Callable
from unittest.mock import Mock

import pytest

from evote import Office
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import Receipt
from evote.ballot import Choice, encrypt_ballot
from evote.box import BallotBox
from evote.errors import StorageError
from evote.storage.election.record_folder import RecordFolder
from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer, signed_in, words
from support.site_stages import (
    CLOSES,
    NOW,
    OPENS,
)
from support.voter_client import check_receipt

ANNA, HUGO, LINA = (PEOPLE[name] for name in ("anna", "hugo", "lina"))
GRACE_ENDS = CLOSES + 1200


def states(voter: Stranger) -> list[str]:
    return [one.text for one in voter.visit("/scrutins/").page.select("main .state")]


def vote(voter: Stranger, contest: str, choice: str = "blank") -> Receipt:
    """Cast a ballot through the web API, as the page's program does."""
    api = f"/vote/{voter.site.place}/v1"
    slot = Slot(**voter.http.post(f"{api}/slot", json={"contest": contest}).raise_for_status().json())
    ballot = encrypt_ballot(RecordFolder(voter.site.election / "record").election(), slot, Choice(choice))
    sent = voter.http.post(
        f"{api}/ballot", content=ballot.to_bytes(), headers={"Content-Type": "application/json"}
    )
    return check_receipt(ballot, sent)


def test_voter_casts_each_ballot_once_and_site_stores_no_receipt(
    site: LocalSite, caplog: pytest.LogCaptureFixture
) -> None:
    anna = signed_in(site, ANNA)
    assert states(anna) == ["Not voted yet"] * 2
    assert "You have 2 ballots to cast" in anna.text
    assert anna.follow("Vote – CSPM").page.select("#choice input")[-1]["value"] == "blank"
    assert anna.page.select_one("#receipt a.onward")["href"] == f"/scrutins/{site.place}/csn/"
    receipts = [vote(anna, "cspm-1", "olivier")]
    assert "Your vote is final." in anna.visit(anna.path).text
    assert not anna.page.select("#choice")
    assert states(anna) == ["Voted", "Not voted yet"]
    assert "you have cast 1 ballot out of 2" in anna.text
    receipts.append(vote(anna, "csn"))
    assert "You have finished voting." in anna.visit("/scrutins/").text
    kept = caplog.text.encode() + b"".join(file.read_bytes() for file in site.folder.glob("site.db*"))
    assert not [one for one in receipts if one.code.encode() in kept or str(one.reference).encode() in kept]
    assert anna.press(anna.page.select_one("main button.onward")).path == "/signed-out/"


@pytest.mark.e2e
def test_ballot_page_is_served_only_to_eligible_voters(site: LocalSite) -> None:
    address = f"/scrutins/{site.place}/csn/"
    assert Stranger(site).visit(address).path == "/sign-in/"
    lina = signed_in(site, LINA)
    assert lina.http.get(address).status_code == 404
    assert lina.http.get("/scrutins/0123456789ab/cspm-3/").status_code == 404
    anna, hugo = (
        json.loads(signed_in(site, one).visit(address).page.find(id="settings").string)
        for one in (ANNA, HUGO)
    )
    assert (anna["voter"], anna["contest"], anna["election"]) == ("1001", "csn", site.election_id)
    assert (
        len({anna["place"], anna["key"], hugo["place"], hugo["key"]}) == 4
    )  # of ballots that a browser keeps


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("stage", "moment", "told", "state"),
    [
        ("sealed", OPENS - 1, "Voting opens on Tuesday 17 March 2026 at 10:00 (Paris time)", "Not open yet"),
        ("sealed", OPENS, "It has not opened yet.", "Not open yet"),
        ("open", NOW, "Voting is open until Tuesday 17 March 2026 at 11:00 (Paris time)", "Not voted yet"),
        (
            "open",
            GRACE_ENDS,
            "It is too late to start a ballot.",
            "Closed; you did not vote",
        ),
        ("open", GRACE_ENDS + 1, "Voting has ended.", "Closed; you did not vote"),
        ("counted", CLOSES, "The votes have been counted.", "Closed; you did not vote"),
    ],
)
def test_home_and_ballot_pages_show_voting_phase_by_server_clock(
    start_site: Callable[..., LocalSite], stage: str, moment: int, told: str, state: str
) -> None:
    site = start_site(stage)
    site.clock.move_to(moment)
    hugo = signed_in(site, HUGO)
    assert told in hugo.visit("/").text
    assert states(hugo) == [state] * 3
    assert bool(hugo.visit(f"/scrutins/{site.place}/csn/").page.select("#choice")) == (
        state == "Not voted yet"
    )


def test_voter_signed_in_just_before_closing_can_vote_in_grace_period(site: LocalSite) -> None:
    """BOX-8."""
    site.clock.move_to(CLOSES - 600)
    hugo = signed_in(site, HUGO)
    assert states(hugo) == ["Not voted yet"] * 3  # his session ends before the closing
    site.clock.shift(1)
    anna = signed_in(site, ANNA)
    assert states(anna) == ["Not voted yet"] * 2
    site.clock.move_to(CLOSES + 1)
    anna, hugo = signed_in(site, ANNA), signed_in(site, HUGO)
    vote(anna, "csn")
    assert states(anna) == ["Not voted yet", "Voted"]
    assert states(hugo) == ["Closed; you did not vote"] * 3
    site.clock.move_to(GRACE_ENDS + 1)
    assert states(signed_in(site, ANNA)) == ["Closed; you did not vote", "Voted"]


def colours(voter: Stranger, path: str = "/scrutins/") -> list[str]:
    return [one["class"][-1] for one in voter.visit(path).page.select("main li .state")]


@pytest.mark.e2e
@pytest.mark.parametrize("moment", [NOW, CLOSES - 60], ids=["early", "last minutes"])
def test_contest_is_marked_in_progress_only_after_ballot_page_is_opened(site: LocalSite, moment: int) -> None:
    site.clock.move_to(moment)
    anna = signed_in(site, ANNA)
    assert colours(anna) == ["todo", "todo"]
    assert colours(anna, f"/scrutins/{site.place}/csn/") == ["todo", "progress"]
    assert colours(anna) == ["todo", "progress"]
    assert colours(signed_in(site, ANNA))[0] == "todo"
    if moment == NOW:
        assert colours(signed_in(site, ANNA))[1] == "progress"


@pytest.mark.e2e
def test_ballot_page_after_voting_confirms_vote_and_explains_no_receipt_reissue(
    site: LocalSite,
) -> None:
    anna = signed_in(site, ANNA)
    vote(anna, "csn")
    told = anna.visit(f"/scrutins/{site.place}/csn/").page.select_one("main .notice.good").text
    assert "The attendance list shows that you have voted. Your vote is final." in told
    assert "Your receipt cannot be issued again." in told


def named_at_sign_out(voter: Stranger) -> dict[str, list[str]]:
    assert "confirmed votes are recorded" not in voter.text
    return {kind: [one.text for one in voter.page.select(f".{kind} li")] for kind in ("recorded", "missing")}


@pytest.mark.e2e
@pytest.mark.parametrize("meanwhile", ["nothing", "the session expires", "somebody else signs in"])
def test_sign_out_page_lists_recorded_and_missing_votes(site: LocalSite, meanwhile: str) -> None:
    anna = signed_in(site, ANNA).visit("/scrutins/")
    vote(anna, "csn")
    if meanwhile == "the session expires":
        site.clock.shift(600)
    elif meanwhile == "somebody else signs in":
        assert anna.enters(anna.code_of(HUGO))
    named = named_at_sign_out(anna.press("Sign out"))
    assert named["recorded"] == ["CSN, Médecine"]
    assert [title[:15] for title in named["missing"]] == ["CSPM, collège 1"]
    assert "Lemaire" not in anna.response.text


@pytest.mark.e2e
def test_sign_out_page_says_unknown_when_vote_status_is_unavailable(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    unknown = "This page cannot tell whether your votes were recorded."
    assert unknown in Stranger(site).visit("/signed-out/").text
    anna = signed_in(site, ANNA).visit("/scrutins/").press("Sign out")
    assert anna.enters(anna.code_of(HUGO))
    anna.visit("/scrutins/")
    site.clock.shift(600)
    assert unknown in words(anna.http.get("/signed-out/"))  # not the last voter's ballots
    site.clock.shift(3001)
    assert unknown in anna.press("Sign out").text  # the page is too old
    assert unknown in words(signed_in(site, ANNA).post("/sign-out/", page_voter="1001"))
    assert "recorded" not in words(officer(site, "member").post("/sign-out/"))
    hugo = signed_in(site, HUGO).visit("/scrutins/")
    monkeypatch.setattr(BallotBox, "status", Mock(side_effect=StorageError("The register is away.")))
    assert unknown in hugo.press("Sign out").text
    assert not hugo.is_signed_in()


@pytest.mark.e2e
def test_sign_out_page_lists_contests_once_and_never_to_whoever_comes_later(site: LocalSite) -> None:
    anna = signed_in(site, ANNA)
    assert "CSN, Médecine" in anna.post("/sign-out/").text
    assert "CSN, Médecine" not in anna.visit("/signed-out/").text
    assert "CSN, Médecine" not in signed_in(site, ANNA).post("/sign-out/", idle="").text
    anna = signed_in(site, ANNA)
    anna.http.post("/sign-out/", headers={"Origin": site.url}, follow_redirects=False)
    site.clock.shift(130)
    assert "CSN, Médecine" not in anna.visit("/signed-out/").text


def test_only_an_active_pages_question_prolongs_the_session(site: LocalSite) -> None:
    anna = signed_in(site, ANNA).visit("/scrutins/")
    who = anna.page.body["data-who"]
    for question, answer in (("?active", who), ("", who), ("", "")):
        site.clock.shift(400)
        assert anna.http.get(f"/state{question}").json()["who"] == answer


def test_kiosk_sign_out_page_lists_only_contests_not_voted_then_returns_home(
    start_site: Callable[..., LocalSite],
) -> None:
    anna = signed_in(start_site("voted", KIOSK="1"), ANNA).visit("/scrutins/")
    token = anna.page.select_one("[name=page_voter]")["value"]
    assert named_at_sign_out(anna.press("Sign out")) == {"recorded": [], "missing": ["CSN, Médecine"]}
    assert anna.response.headers["Clear-Site-Data"] == '"cache", "cookies", "storage"'
    assert anna.page.select_one("[http-equiv=refresh]")["content"] == "20;url=/"
    assert anna.press("Start again").path == "/"
    assert anna.post("/sign-out/", page_voter=token).url.path == "/"  # «back» sends the form again


def test_kiosk_explains_an_idle_sign_out_once_and_lists_no_ballots(
    start_site: Callable[..., LocalSite],
) -> None:
    anna = signed_in(start_site("voted", KIOSK="1"), ANNA).visit("/scrutins/")
    token = anna.page.select_one("[name=page_voter]")["value"]
    explained = anna.post("/sign-out/", page_voter=token, idle="").text
    assert "the session ended after a while without activity" in explained
    assert "at-sign-out" not in explained
    assert not anna.is_signed_in()
    assert anna.post("/sign-out/", idle="").url.path == "/"  # that page's own timer


@pytest.mark.e2e
def test_french_voter_pages_use_plain_voter_vocabulary(site: LocalSite) -> None:
    lina = signed_in(site, LINA).visit("/scrutins/?lang=fr")
    assert "Vous avez un vote à effectuer." in lina.text
    assert "Le vote est ouvert jusqu’au" in lina.text
    ballot = lina.follow("Voter").text
    assert "Électeur : Lina Garcia" in ballot
    assert "Enregistrer mon accusé de réception" in ballot
    assert "Copier le code de vérification" in ballot


@pytest.mark.e2e
def test_suspended_contest_hides_ballot_form_and_shows_on_bureau_page(site: LocalSite) -> None:
    office = Office(site.election)
    office.suspend("csn", reason="A list was shown with the wrong name")
    office.amend()
    anna = signed_in(site, ANNA)
    assert states(anna) == ["Not voted yet", "Suspended"]
    assert "This ballot is suspended." in anna.visit(f"/scrutins/{site.place}/csn/").text
    assert not anna.page.select("#choice")
    assert "Suspended: CSN, Médecine." in officer(site, "member").text


def test_copied_ballot_report_is_logged_without_voter_name(
    site: LocalSite, caplog: pytest.LogCaptureFixture
) -> None:
    assert Stranger(site).post("/copied/").url.path == "/sign-in/"
    assert "was copied" not in caplog.text
    assert signed_in(site, ANNA).post("/copied/").status_code == 204
    assert "A ballot was copied on its way" in caplog.text
    assert "Anna" not in caplog.text


@pytest.mark.e2e
def test_voter_session_expires_after_ten_idle_minutes(site: LocalSite) -> None:
    anna = signed_in(site, ANNA)
    for seconds, lasts in ((599, True), (599, True), (600, False)):
        site.clock.shift(seconds)
        assert anna.is_signed_in() == lasts
    assert anna.http.get(f"/vote/{site.place}/v1/voter").status_code == 401


def test_session_cookie_is_httponly_secure_and_not_persistent(site: LocalSite) -> None:
    cookie = signed_in(site, ANNA).http.get("/advice/").headers.get_list("Set-Cookie")[-1]
    assert cookie.split("; ")[1:] == ["HttpOnly", "Path=/", "SameSite=Lax", "Secure"]


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("fields", "told"), [({}, "You are signed out No vote of yours"), ({"idle": ""}, "without activity")]
)
def test_sign_out_ends_the_session_and_clears_the_cache(
    site: LocalSite, fields: dict[str, str], told: str
) -> None:
    anna = signed_in(site, ANNA)
    assert anna.visit("/signed-out/").path == "/"
    copied = {"Cookie": f"__Host-sessionid={anna.cookie('sessionid')}"}
    answer = anna.post("/sign-out/", **fields)
    assert told in words(answer)
    assert answer.history[0].headers["Clear-Site-Data"] == '"cache"'
    assert Stranger(site).http.get("/scrutins/", headers=copied).url.path == "/sign-in/"


def test_expired_session_cannot_end_other_sessions(site: LocalSite) -> None:
    here = signed_in(site, ANNA).visit("/profile/")
    site.clock.shift(600)
    elsewhere = signed_in(site, ANNA)
    assert "This session had already ended" in here.press("End all my sessions").text
    assert elsewhere.is_signed_in()


@pytest.mark.e2e
def test_profile_masks_phone_number_and_omits_voter_id(site: LocalSite) -> None:
    told = signed_in(site, ANNA).visit("/scrutins/").follow("My profile").text
    assert "+33 • •• •• •• 01" in told
    assert all(ANNA[known] in told for known in ("name", "email", "number", "rpps"))
    assert ANNA["identifier"] not in told
    assert officer(site, "member").visit("/profile/").path == "/bureau/"


def test_contest_without_candidates_is_listed_without_vote_button(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(BallotBox, "status", lambda *_: {})
    monkeypatch.setattr(BallotBox, "without_candidates", lambda *_: ("cspm-3",))
    lina = signed_in(site, LINA).visit("/scrutins/")
    assert "Nobody is standing, so there is no vote to cast." in lina.text
    assert not [one for one in ("finished voting", "not on the roll") if one in lina.text]
    assert not lina.page.select("main a.button")
