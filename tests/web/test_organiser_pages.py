# SPDX-License-Identifier: GPL-3.0-or-later
"""What staff see and decide on the organiser's pages (BBD-36)."""

from __future__ import annotations

from collections import Counter
from datetime import datetime
from pathlib import Path
from unittest.mock import patch
from zoneinfo import ZoneInfo

import pytest

from evote import verify_record
from evote.board.api import context_of
from evote.board.gaps import note_row, read_note
from evote.errors import CouldNotCheck
from evote.storage.sql_board.database import Database
from evote.testing.simulated_trustees import SimulatedTrustees
from support.embedded import page_of
from support.embedded_database import SERVER_HELD
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft
from support.hosted_archives import KEEPERS, audited
from support.organiser import ROOT, StaffedHost, text_of
from support.paper_on_board import station_draft

HOUR = 3600
CODES = {
    f"{field}-{number}": name if field == "name" else code
    for number, (name, code) in enumerate(KEEPERS.items(), 1)
    for field in ("name", "code", "again")
}


@pytest.fixture
def host(tmp_path: Path) -> StaffedHost:
    return StaffedHost(f"sqlite:///{tmp_path}/votes.db")


def typed_time(seconds: int) -> str:
    return f"{datetime.fromtimestamp(seconds, ZoneInfo('Europe/Paris')):%Y-%m-%dT%H:%M}"


def open_with_trustees(host: StaffedHost, folder: Path) -> SimulatedTrustees:
    host.create(draft=hosted_draft())
    host.play(trustees := SimulatedTrustees(folder / "trustees"))
    host.at(OPENS)
    return trustees


def test_staff_take_a_vote_from_a_tie_to_its_closed_file(host, tmp_path) -> None:
    vote = host.open()
    host.cast("1", "together")
    host.cast("2", "renewal")
    assert "The vote is open. It is the voters' turn." in host.text()
    assert "Voted: 2 of 4." in host.text()
    assert {"attendance/", "archive/", "close-file/"}.isdisjoint(host.offered())

    host.at(GRACE_ENDS + 1)
    assert "It is your turn." in host.text("")
    assert host.told[-1].text.endswith(f"Lots must be drawn.\n\n{host.url}{ROOT}agm/")
    lots = {"place-together": "2", "place-renewal": "2", "witnesses": "Ann\r\nBen"}
    assert "a different number, from 1 to 2" in text_of(host.submit("lots/council/", **lots))
    host.decide("lots/council/", **lots | {"place-renewal": "1"})
    host.votes.tick()
    assert [one["name"] for one in vote.export_results()["contests"][0]["lists"] if one["elected"]] == [
        "Renewal"
    ]

    minutes = page_of(host.staff.get(f"{ROOT}agm/")).select_one("a[href*='/minutes-']")["href"]
    assert host.browser().get(minutes).status_code == 200
    for kind in ("csv", "html"):
        response = host.submit("attendance/", format=kind, reason="For the committee.")
        assert f"agm-attendance.{kind}" in response.headers["Content-Disposition"]
        assert "Roy" in response.text
    assert "is too long" in text_of(host.submit("attendance/", format="csv", reason="a\0b"))
    assert (vote.events()[-1].operation, vote.events()[-1].actor) == ("attendance-exported", "organiser")

    refusal = host.submit("archive/", **CODES | {"again-2": "a slip of the finger"})
    assert (refusal.status_code, KEEPERS["Ada"] in refusal.text) == (400, False)
    assert [host.submit("archive/", **CODES | {"name-1": x}).status_code for x in ("\0", "Bea ")] == [400] * 2
    (tmp_path / "archive.tar").write_bytes(host.submit("archive/", **CODES).content)
    names, attendance = audited(tmp_path / "archive.tar")
    assert ("documents/minutes-en.html" in names, b"Ada Roy" in attendance) == (True, True)
    verify_record(tmp_path / "archive.tar")

    assert "Tick this box" in text_of(host.submit("close-file/", sure=""))
    host.decide("close-file/")
    assert "are erased" in host.text()
    assert host.offered() == []
    host.votes.tick()
    assert "Council election agm The vote is over." in host.text("")


def test_server_held_key_extends_closes_and_cancels_at_once(host) -> None:
    vote = host.open(draft=hosted_draft(SERVER_HELD, early_closing=True))
    host.cast("1", "together")
    unchanged = host.submit("extend/", reason="<b>A strike</b>")
    assert page_of(unchanged).select_one("[aria-invalid]")["name"] == "closes"
    assert page_of(unchanged).select_one("[name=reason]")["value"] == "<b>A strike</b>"
    host.decide("extend/", closes=typed_time(CLOSES + HOUR), reason="A strike.")
    assert vote.closes.timestamp() == CLOSES + HOUR

    assert "the result may show how they voted" in host.text("agm/close-early/")
    host.decide("close-early/", reason="Everybody has left.")
    assert vote.closes.timestamp() < OPENS + HOUR

    host.open("other", hosted_draft(SERVER_HELD, origin="club.example.org/other"))
    stale = host.filled("extend/", "other", closes=typed_time(CLOSES + HOUR), reason="Too late.")
    host.decide("cancel/", "other", reason="A wrong ballot.")
    assert host.votes["other"].status().stage == "cancelled"
    assert host.staff.post(f"{ROOT}other/extend/", data=stale).status_code == 409
    assert host.submit("archive/", "other", **CODES).status_code == 200
    assert "To print" not in host.text("other/attendance/")  # that needs a closing


def test_decision_that_fails_does_not_show_its_cause(host) -> None:
    host.open()
    with patch("evote.web._board.organiser.run_pass", side_effect=CouldNotCheck("db7.internal is away.")):
        response = host.submit("extend/", closes=typed_time(CLOSES + HOUR), reason="A strike.")
    assert (response.status_code, "db7" in response.text) == (409, False)


def test_turn_is_the_same_in_the_list_and_ends_with_the_voting(host) -> None:
    host.open().suspend(reason="A doubt.")
    assert ["only they can" in host.text(path) for path in ("", "agm/")] == [True, True]
    host.at(CLOSES)
    assert "only they can" not in host.text()
    host.clock.now = GRACE_ENDS
    assert "The vote is over. The server takes the next step" in host.text()


def test_decision_waits_for_the_trustees_and_can_be_taken_back(host, tmp_path) -> None:
    trustees = open_with_trustees(host, tmp_path)
    host.decide("cancel/", reason="A mistake.")
    assert "The cancellation holds only once a quorum has signed it." in host.text()
    assert "Alice Martin Is awaited." in host.text()
    assert {"extend/", "cancel/"}.isdisjoint(host.offered())
    host.decide("withdraw/amend-1/")
    host.decide("extend/", closes=typed_time(CLOSES + HOUR), reason="A strike.")
    assert host.votes["agm"].closes.timestamp() == CLOSES
    host.play(trustees)
    assert host.votes["agm"].closes.timestamp() == CLOSES + HOUR


def test_buttons_invite_remind_and_announce_once(host) -> None:
    host.open()
    host.cast("1", "together")
    for path in ("invitation/", "reminder/"):
        form = host.filled(path)
        assert [host.staff.post(f"{ROOT}agm/{path}", data=form).status_code for _ in range(2)] == [303, 409]
    assert (host.text().count("It is being sent."), host.kinds("voters")) == (2, [])
    host.votes.tick()
    assert host.text().count(", and sent.") == 2
    host.at(GRACE_ENDS + 1)
    host.decide("result/")
    host.votes.tick()
    assert Counter(host.kinds("voters")) == {"invitation": 4, "reminder": 3, "result-for-voters": 4}


def test_extension_allows_another_reminder_at_once(host) -> None:
    host.open()
    host.decide("reminder/")
    host.votes.tick()
    assert ("reminder/" in host.offered(), "Another is possible" in host.text()) == (False, True)
    host.decide("extend/", closes=typed_time(CLOSES + HOUR), reason="A strike.")
    host.decide("reminder/")


def test_vote_that_has_missed_its_hours_says_so(host) -> None:
    host.create()
    assert "The vote is being prepared." in host.text()
    host.at(CLOSES + 1)
    assert "Give it new hours. It is your turn." in host.text()


def test_reminder_that_fails_names_nobody(tmp_path) -> None:
    def notify(notification) -> None:
        if notification.kind == "reminder":
            raise ConnectionError("bo.duc@example.org was refused")

    host = StaffedHost(f"sqlite:///{tmp_path}/votes.db", notify=notify)
    host.open()
    host.decide("reminder/")
    host.votes.tick()
    assert ("could not be sent" in host.text(), "duc" in host.text().lower()) == (True, False)


def test_vote_is_extended_before_it_opens(host) -> None:
    vote = host.create()
    assert host.offered() == []
    host.at(START)
    host.decide("extend/", closes=typed_time(CLOSES + HOUR), reason="A holiday.")
    assert vote.closes.timestamp() == CLOSES + HOUR


@pytest.mark.parametrize("has_key", [False, True])
def test_new_link_goes_through_notify_once_and_the_others_are_told(host, tmp_path, has_key) -> None:
    if has_key:
        open_with_trustees(host, tmp_path)
    else:
        host.create(draft=hosted_draft())
        host.votes.tick()
    token = host.votes["agm"].issue_token("bruno")
    host.votes.tick()
    host.told.clear()
    form = host.filled("link/bruno/")
    answers = [host.staff.post(f"{ROOT}agm/link/bruno/", data=form) for _ in range(2)]
    assert [answer.status_code for answer in answers] == [303, 409]
    assert "A new link is waiting to be sent." in host.text()
    assert host.votes["agm"].identify(token) == "bruno"  # only the host's `notify` makes a token

    host.votes.tick()
    host.another().votes.tick()
    told = [(one.kind, *one.accounts) for one in host.told]
    assert told == [("link-replaced", "alice"), ("link-replaced", "chloe"), ("link", "bruno")]
    assert "Bruno Petit" in host.told[0].text
    assert "waiting to be sent" not in host.text()
    host.at(host.clock.now + 600)
    assert "link/bruno/" in host.offered()


@pytest.mark.parametrize("has_key", [False, True])
def test_new_link_waits_until_the_others_are_told(tmp_path, has_key) -> None:
    told, unreachable = [], {"chloe"}

    def notify(notification) -> None:
        if notification.kind == "link-replaced" and unreachable & {*notification.accounts}:
            raise ConnectionError
        told.append((notification.kind, *notification.accounts))

    host = StaffedHost(f"sqlite:///{tmp_path}/votes.db", notify=notify)
    open_with_trustees(host, tmp_path) if has_key else host.create(draft=hosted_draft())
    host.votes.tick()
    told.clear()
    host.decide("link/bruno/")
    host.votes.tick()
    assert ("link", "bruno") not in told
    unreachable.clear()
    host.at(host.clock.now + 60)
    assert [one for one in told if "link" in one[0]][-2:] == [("link-replaced", "chloe"), ("link", "bruno")]


def test_new_link_that_keeps_failing_is_given_up(tmp_path) -> None:
    def notify(notification) -> None:
        if notification.kind == "link" and host.clock.now >= OPENS:
            host.votes["agm"].issue_token(*notification.accounts)
            raise ConnectionError

    host = StaffedHost(f"sqlite:///{tmp_path}/votes.db", notify=notify)
    open_with_trustees(host, tmp_path)
    host.decide("link/bruno/")
    host.votes.tick()
    assert "could not be sent. The server keeps trying. Tell whoever runs this site" in host.text()
    by_hand = host.votes["agm"].issue_token("bruno")
    host.at(OPENS + 600)
    assert host.votes["agm"].identify(by_hand) == "bruno"
    assert ("but could not be sent." in host.text(), "keeps trying" in host.text()) == (True, False)


def test_no_link_is_offered_that_nobody_could_send(tmp_path) -> None:
    host = StaffedHost(f"sqlite:///{tmp_path}/votes.db", notify=None)
    host.create(draft=hosted_draft())
    host.votes.tick()
    assert host.offered() == []


@pytest.mark.usefixtures("as_if_real")
def test_gap_has_no_preselected_answer(host) -> None:
    vote = host.open()
    host.clock.now = OPENS + HOUR
    host.votes.tick()
    path = f"gap/{vote.status().alerts[0].gap}/"
    assert host.offered() == ["cancel/", path]
    assert not page_of(host.staff.get(f"{ROOT}agm/{path}")).select("[checked]")
    for answer in ({}, {"restored": "perhaps"}):
        assert "Choose an answer." in text_of(host.submit(path, reason="A power cut.", **answer))
    host.decide(path, reason="A power cut.", restored="no")
    assert vote.status().alerts == ()


@pytest.mark.usefixtures("as_if_real")
def test_gap_in_which_the_server_may_have_counted_is_the_operator_s(host) -> None:
    vote = host.open()
    form = host.filled("cancel/", reason="A power cut.", restored="no")
    host.clock.now = GRACE_ENDS + HOUR
    host.votes.tick()
    (alert,) = vote.status().alerts
    assert "The vote is over. Tell whoever runs this site" in host.text()
    assert host.offered() == ["cancel/"]
    assert host.staff.post(f"{ROOT}agm/gap/{alert.gap}/", data=form).status_code == 409
    assert vote.status().alerts[0].gap == alert.gap


@pytest.mark.usefixtures("as_if_real")
def test_copy_of_the_database_offers_nothing(host) -> None:
    host.open()
    copy = StaffedHost(host.address, url="https://staging.example.org/votes")
    copy.clock.now = OPENS
    assert copy.offered() == []
    assert "The vote is open. Tell whoever runs this site" in copy.text()


@pytest.mark.parametrize("has_counters", [True, False])
def test_turnout_counts_people_and_reads_no_mark(host, has_counters) -> None:
    host.open()
    host.cast("1", "together")
    board = context_of(host.stage().board)
    if not has_counters:  # as on a board that an earlier release has opened
        with board.tables.locked():
            board.tables.write(private=note_row(read_note(board).replace(turnout=None)))
    host.cast("2", "together")
    with patch("evote.web._board.box.voted", side_effect=AssertionError) if has_counters else patch.dict({}):
        assert "Voted: 2 of 4." in host.text()


def test_turnout_says_that_it_leaves_out_paper_votes(host) -> None:
    host.open(draft=station_draft(SERVER_HELD))
    assert "Online votes Council Voted: 0 of 4." in host.text()


def test_stopped_scheduler_is_shown(host) -> None:
    host.open()
    assert "scheduler" not in host.text()
    host.clock.now += 301
    assert "The scheduler is not running" in host.text()


def test_scheduler_that_began_before_the_first_vote_is_not_called_stopped(host) -> None:
    (scheduler := host.another()).votes.tick()
    host.create()
    scheduler.votes.tick()
    assert "scheduler" not in host.text()


def test_pages_are_in_french_or_else_in_english(tmp_path) -> None:
    host = StaffedHost(f"sqlite:///{tmp_path}/votes.db", languages=["de"])
    host.open()
    assert "The vote is open." in text_of(
        host.browser("staff", **{"Accept-Language": "de"}).get(f"{ROOT}agm/")
    )
    assert "Le vote est ouvert." in host.text("agm/?lang=fr")
    assert "Écrivez la date" in text_of(host.submit("extend/", closes="soon", reason="?"))


def test_database_that_fails_is_no_refusal_and_its_error_is_not_shown(host) -> None:
    host.open()
    with patch.object(Database, "_using", side_effect=CouldNotCheck("db7.internal is away.")):
        for path in ("", "agm/", "agm/extend/"):
            response = host.staff.get(ROOT + path)
            assert (response.status_code, "db7" in response.text) == (503, False)


def test_vote_that_cannot_be_read_hides_no_other(host) -> None:
    host.open()
    host.create("other", hosted_draft(SERVER_HELD, origin="club.example.org/other"))
    rows = host.stage("other").rows
    with rows.locked():
        rows.plain["draft"] = b"damaged"
    text = StaffedHost(host.address).text("")
    assert ("other This vote cannot be read." in text, "Council election" in text) == (True, True)
