# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's page: turnout, scheduled integrity checks, email alerts and attendance lookups."""

from __future__ import annotations

import os
import re
import shutil
import sqlite3
import subprocess
import time
from collections.abc import Callable
from contextlib import closing, nullcontext
from pathlib import Path
from unittest.mock import Mock, patch

import pytest
from django.core import mail

from evote import BallotBox
from evote.errors import InvalidBallot
from evote.office.box.integrity_problem_types import AlertKind, make_alert
from evote.storage.election.operations_journal import Journal
from evote.web._hosting.integrity import examination, schedule
from evote.web._hosting.screens.time_formatting import from_timestamp as time_at
from support import honest_server
from support.form_client import text_of
from support.local_site import LocalSite
from support.message_providers import providers
from support.ports import reserved_port
from support.site_browser import PEOPLE, open_election, voting_site
from support.site_client import Stranger, officer, signed_in, words
from support.site_stages import (
    CLOSES,
    CROWD,
    DAY_BEFORE,
    NOW,
    OPENS,
    cast,
    close,
)
from support.waiting import DEADLINE
from voting_site.demo import VOTERS

LOOKS = "/bureau/attendance/"
BUREAU = "bureau@example.org"


@pytest.fixture
def member(site: LocalSite) -> Stranger:
    return officer(site, "member")


def page_of(member: Stranger) -> str:
    return member.visit("/bureau/").text


def checked(member: Stranger) -> str:
    """Press the button, and return the page once the check is over."""
    member.site.clock.shift(1)  # reports are ordered by time
    return member.visit("/bureau/").press("Run a check now").text


def operations(election: Path) -> list[tuple[str, str]]:
    return [(one.actor, one.operation) for one in Journal(election / "private").events()]


@pytest.mark.e2e
def test_bureau_page_shows_turnout_and_integrity_check_findings(site: LocalSite, member: Stranger) -> None:
    folder = site.election
    assert "CSN, Médecine 0.0% 0 of 3" in page_of(member)
    cast(folder, "1001", "csn")
    assert "CSN, Médecine 33.3% 1 of 3" in page_of(member)
    assert '<li class="now" aria-current="step"><strong>Voting</strong>' in member.response.text
    key = folder / "private" / "register.key"
    key.rename(folder / "away")
    assert "Restore it" in checked(member)
    (folder / "away").rename(key)
    assert "a key of the service is missing" in site.mails_to(BUREAU)[0].body
    sound = checked(member)
    assert "No anomaly found" in sound
    assert "Restore it" in sound  # what was found stays to be read
    assert len(site.mails_to(BUREAU)) == 1
    assert ("member", "integrity-checked") in operations(folder)
    max((folder / "record" / "tile" / "0").glob("*/*"), key=lambda tile: int(tile.name)).unlink()
    assert "rewritten" in checked(member)


def test_hourly_turnout_is_hidden_below_ten_voters(site: LocalSite, member: Stranger) -> None:
    def columns(page: Stranger) -> list[int]:
        return [*map(int, re.findall(r"<b>(\d+)</b><svg", page.response.text))]

    def vote(voters: list[str]) -> Stranger:
        with BallotBox.open(site.election) as box:
            for voter in voters:
                box.cast(voter, honest_server.encrypt(box, voter, "cd", "blank").to_bytes())
        return member.visit("/bureau/")

    assert columns(vote(CROWD[:9])) == []
    assert columns(vote(CROWD[9:])) == columns(member.visit("/bureau/?contest=cd&day=nonsense")) == [20]
    assert columns(member.fill(contest="csn").press("Show")) == []
    assert columns(member.fill(contest="cd").press("Show")) == [20]


def test_copied_ballot_emails_one_alert_without_voter_name(site: LocalSite, member: Stranger) -> None:
    with BallotBox.open(site.election) as box:
        ballot = honest_server.encrypt(box, "1002", "cspm-2", "blank").to_bytes()
        box.cast("1002", ballot)
        with pytest.raises(InvalidBallot):
            box.cast("1004", ballot)
    paul = signed_in(site, PEOPLE["paul"])
    for _ in range(3):
        refusal = paul.http.post(
            f"/vote/{site.place}/v1/ballot", content=ballot, headers={"Content-Type": "application/json"}
        )
        assert "BAL-4" in refusal.text
    (alert,) = site.mails_to(BUREAU)
    assert "a copy of a ballot was refused" in alert.body
    assert page_of(member).count("was cast again") == 2  # for attention, and in the log
    assert "Besson" not in alert.body


def test_attendance_lookup_needs_exact_number_and_is_logged_and_rate_limited(
    site: LocalSite, member: Stranger
) -> None:
    cast(site.election, "1003", "cspm-3")
    member.follow("Look up whether a voter has voted")
    for partial in ("100", "Garcia", "%", "3456"):
        assert "No voter has this number" in member.fill(wanted=partial).press("Find the voter").text
    found = member.fill(wanted="75/34567").press("Find the voter").text
    assert "Lina Garcia (1003) Show attendance" in found
    assert "Nobody has been looked up" in found
    assert "Voted" not in found + member.visit(f"{LOOKS}?voter=1003").text
    cell = officer(site, "cell").visit(LOOKS).fill(wanted="1003").press("Find the voter")
    assert "CSPM, collège 3 Voted" in cell.press("Show attendance").text
    assert "CSPM, collège 1 Not voted yet" in words(cell.post(LOOKS, voter="1001"))
    answers = [cell.post(LOOKS, voter="v0") for _ in range(29)]
    assert [one.status_code for one in answers] == [200] * 28 + [429]
    assert "CD, Médecine" not in words(answers[-1])
    assert "cell looked up Lina Garcia (1003)" in member.visit(LOOKS).text
    assert "look-ups in the last 24 hours: 30" in page_of(member)
    assert officer(site, "helper").post(LOOKS, voter="1003").status_code == 403
    for anybody in (Stranger(site), signed_in(site, PEOPLE["anna"])):
        assert anybody.post(LOOKS, voter="1003").url.path == "/office/sign-in/"


@pytest.mark.e2e
def test_attendance_lookup_is_rejected_after_closing(site: LocalSite, member: Stranger) -> None:
    close(site.folder)
    told = words(member.post(LOOKS, voter="1003"))
    assert "only while voting is open" in told
    assert "Nobody has been looked up" in told


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("stage", "moment", "step", "point"),
    [
        ("sealed", DAY_BEFORE, "Opening", "Nothing needs attention."),
        ("sealed", OPENS, "Opening", "The opening time has passed, but the vote is not open."),
        ("open", CLOSES - 1, "Voting", "Nothing needs attention."),
        ("open", CLOSES + 1, "Closing", "The committee has yet to close the vote."),
        ("counted", CLOSES, "Minutes published", "The results are online, but not the minutes."),
        ("published", CLOSES, None, "Nothing needs attention."),
    ],
)
def test_bureau_page_highlights_current_election_step(
    start_site: Callable[..., LocalSite], stage: str, moment: int, step: str | None, point: str
) -> None:
    site = start_site(stage)
    site.clock.move_to(moment)
    member = officer(site, "member")
    assert point in member.text
    assert [one.text for one in member.page.select(".way .now strong")] == ([step] if step else [])


@pytest.mark.e2e
def test_bureau_page_warns_of_missing_alert_address_and_overdue_check(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site(ALERTS_TO="", CHECK_MINUTES="5")
    site.clock.move_to(NOW + 20 * 60)
    member = officer(site, "member")
    assert "No email address is set for alerts" in member.text
    assert "No integrity check has finished" not in member.text
    site.clock.shift(1)
    assert "No integrity check has finished" in page_of(member)


def test_interrupted_integrity_check_is_reported_as_inconclusive(
    site: LocalSite, member: Stranger, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupted(command: list[str], timeout: float, **_: object) -> None:
        raise subprocess.TimeoutExpired(command, timeout)

    monkeypatch.setattr(subprocess, "run", interrupted)
    monkeypatch.setattr(schedule, "examine_in_subprocess", examination.examine_in_subprocess)
    assert "could not be completed, which says nothing about the election" in checked(member)
    assert not member.page.select("main .notice.bad")
    assert site.mails_to(BUREAU)[0].subject.endswith("A check needs attention")


@pytest.mark.e2e
def test_integrity_check_runs_when_due_and_failed_alert_email_is_retried(
    start_site: Callable[..., LocalSite], monkeypatch: pytest.MonkeyPatch
) -> None:
    site = start_site(CHECK_MINUTES="10")
    from voting_site.elections import integrity_alert_emails
    from voting_site.elections.registry import served_elections

    def watched(seconds: int) -> tuple[int, int]:
        """Return how many checks and mails there have been, some seconds later."""
        site.clock.shift(seconds)
        integrity_alert_emails.mail_overdue()
        schedule.run_check(served_elections()[0])
        return operations(site.election).count(("service", "integrity-checked")), len(site.mails_to(BUREAU))

    assert served_elections()[0].box  # the site has started
    (site.election / "private" / "register.key").unlink()
    assert watched(599) == (0, 0)
    with monkeypatch.context() as away:
        away.setattr(mail.EmailMessage, "send", Mock(side_effect=ConnectionRefusedError))
        assert watched(1) == (1, 0)
    assert "An alert has not been emailed yet" in officer(site, "member").text
    assert [watched(seconds) for seconds in (59, 2, 120)] == [(1, 0), (1, 1), (1, 1)]


@pytest.mark.resilience
def test_two_workers_run_one_integrity_check_and_alert_survives_mail_outage(tmp_path: Path) -> None:
    """Two workers both find the check due; the first mail server is away."""
    election = shutil.copytree(open_election(), tmp_path / "election")
    (tmp_path / "voters.csv").write_text(VOTERS, encoding="utf-8")
    (election / "private" / "register.key").rename(tmp_path / "away")

    def in_the_database(statement: str) -> list[tuple]:
        with closing(sqlite3.connect(tmp_path / "site.db", timeout=DEADLINE)) as database, database:
            return database.execute(statement).fetchall()

    (election / "private" / "checking.lock").touch()
    os.utime(election / "private" / "checking.lock", (0, time.time() - 3660))  # when the last check began
    with providers() as (_, mails, settings):
        with voting_site(
            tmp_path, WEB_CONCURRENCY="2", **settings | {"EMAIL_PORT": str(reserved_port())}
        ) as site:
            site.wait_for("(A message could not be sent)", 0)
        in_the_database(
            "UPDATE voting_site_report SET mail_due = datetime('now', '-1 second') WHERE mail_due NOT NULL"
        )
        with voting_site(tmp_path, **settings):
            assert "a key of the service is missing" in mails.next_to("bureau@example.org")
    assert in_the_database("SELECT count(*) FROM voting_site_report") == [(1,)]
    assert operations(election).count(("service", "integrity-checked")) == 1


def test_integrity_check_runs_once_and_emails_alert_without_site_database(
    site: LocalSite, caplog: pytest.LogCaptureFixture
) -> None:
    from voting_site.elections.integrity_alert_emails import run_in_background
    from voting_site.elections.registry import served_elections

    (site.election / "private" / "register.key").unlink()
    os.utime(site.election / "private" / "checking.lock", (0, NOW - 3660))
    (site.folder / "site.db").write_bytes(b"")
    for _ in range(2):
        run_in_background(schedule.run_check, served_elections()[0]).join()
    assert "OperationalError" in caplog.text
    (alert,) = site.mails_to(BUREAU)
    assert "a key of the service is missing" in alert.body


def report(site: LocalSite, ago: int, *kinds: str, **fields: object) -> None:
    """Keep a report of some seconds ago, whose findings read as their kinds."""
    from voting_site.models import IntegrityReport

    findings = [{"kind": kind, "en": kind, "fr": kind} for kind in kinds]
    IntegrityReport.objects.create(
        **{"election": site.place} | fields, time=time_at(NOW - ago), findings=findings
    )


def points(member: Stranger) -> list[tuple[str, bool]]:
    """Return what needs attention, and whether it is grave."""
    return [(text_of(one), bool(one.strong)) for one in member.visit("/bureau/").page.select(".notice li")]


@pytest.mark.e2e
def test_bureau_page_lists_recent_findings_with_severe_ones_first(site: LocalSite, member: Stranger) -> None:
    report(site, 3 * 86_400, "of an earlier check", actor="member")
    report(site, 2 * 86_400, "notice", actor="member")
    report(site, 86_400, "of yesterday")
    report(site, 86_340, "of today")
    report(site, 120, "repeated")
    report(site, 60, "repeated")
    report(site, 0, "of another election", election="another")
    assert [one for one in points(member) if one[0].startswith("Found")] == [
        ("Found on Monday 16 March 2026 at 10:02: of today", True),
        ("Found on Tuesday 17 March 2026 at 10:00: repeated", True),
        ("Found on Sunday 15 March 2026 at 10:01: notice", False),
    ]
    assert "No integrity check has finished since Sunday 15 March" in member.text
    assert "The last check has something to report" in member.text
    report(site, 0, "unchecked", actor="member")
    assert "The last check could not be completed" in page_of(member)


def test_bureau_page_counts_unsent_sign_in_codes_and_recent_officer_actions(
    site: LocalSite, member: Stranger
) -> None:
    from voting_site.accounts.models import Account, SignInCode
    from voting_site.models import AttendanceLookup, HelpDeskAction

    account = Account.objects.first()
    for news in ("", "mailed", "not sent", "not sent"):
        SignInCode.objects.create(account=account, news=news)
    for ago in (86_400, 86_399):
        site.clock.move_to(NOW - ago)
        HelpDeskAction.objects.create(officer=account.user, account=account)
        AttendanceLookup.objects.create(officer=account.user, voter="1001")
    site.clock.move_to(NOW)
    assert points(member) == [
        ("2 sign-in codes could not be sent in the last 15 minutes.", False),
        ("Help desk actions on accounts in the last 24 hours: 1. See the log", False),
        ("Attendance look-ups in the last 24 hours: 1. See the log", False),
    ]


@pytest.mark.e2e
def test_bureau_timeline_and_turnout_chart_end_at_closing(site: LocalSite) -> None:
    from voting_site.elections.registry import served_elections
    from voting_site.office.turnout import by_hour

    def hours() -> list[int]:
        return [start.hour for start, _ in by_hour(served_elections()[0], "", "")["hours"]]

    assert hours() == [10]
    site.clock.move_to(CLOSES + 7200)
    assert hours() == [10, 11]  # the grace ends at 11:20
    site.clock.move_to(NOW + 600)
    close(site.folder)
    site.clock.move_to(CLOSES + 7200)
    assert hours() == [10]
    steps = officer(site, "member").page.select(".way li")
    assert [" ".join(one["class"]) for one in steps] == [*["done"] * 4, "now", ""]
    assert [text_of(one)[-5:] for one in steps[1:4]] == ["10:01", "11:00", "10:11"]


def test_integrity_check_does_not_start_when_disabled_or_already_running(
    start_site: Callable[..., LocalSite], monkeypatch: pytest.MonkeyPatch
) -> None:
    site = start_site(CHECK_MINUTES="0")
    from voting_site.elections.registry import served_elections
    from voting_site.office.bureau_dashboard import last_check

    (place,) = served_elections()
    monkeypatch.setattr(schedule, "time", Mock(wraps=time, sleep=Mock()))
    site.clock.shift(1200)
    schedule.run_check(place)
    assert not schedule.is_checking(place)
    with schedule._try_check_lock(place):
        assert schedule.is_checking(place)
        with patch.object(schedule, "hold_lock", lambda lock: nullcontext(os.utime(lock, (1, 1)))):
            schedule.run_check(place, "member")  # the holder was a check
        assert last_check(place) is None
        with patch.object(schedule, "hold_lock", nullcontext):
            schedule.run_check(place, "member")  # it was a backup
        assert last_check(place).actor == "member"
    assert "Nothing needs attention." in officer(site, "member").text


def test_identical_alerts_are_deduplicated_for_ten_minutes(site: LocalSite) -> None:
    from voting_site.elections.registry import served_elections
    from voting_site.models import IntegrityReport

    for seconds, contest, mails in ((59, "a", 1), (599, "a", 1), (0, "b", 2), (1, "a", 3)):
        site.clock.shift(seconds)
        served_elections()[0].alert(make_alert(AlertKind.COPY_REFUSED, contest, "A copy."))
        assert len(site.mails_to(BUREAU)) == mails
    assert site.mails_to(BUREAU)[0].subject.endswith("Alert on the voting site")
    assert set(IntegrityReport.objects.values_list("time", "mail_due")) == {
        (time_at(NOW), None),
        (time_at(NOW + 600), None),
    }


def test_attendance_lookup_works_in_grace_period_and_ignores_unknown_voter(site: LocalSite) -> None:
    site.clock.move_to(CLOSES + 1)
    member = officer(site, "member")
    assert "Nobody has been looked up" in words(member.post(LOOKS, voter="9999"))
    assert "CSPM, collège 3 Not voted yet" in words(member.post(LOOKS, voter="1003"))
