# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's page: turnout, checks that start by themselves, alerts by email, and looks at the attendance list."""

from __future__ import annotations

import os
import re
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from evote import BallotBox
from evote.board.journal import Journal
from evote.errors import InvalidBallot
from support import honest_server
from support.browsing import PEOPLE, VotingSite, command, voting_site
from support.ports import reserved_port
from support.postgres import wait_until
from support.senders import providers
from support.stranger import Stranger, begin_an_hour
from support.visitors import Visitor, cast, signed_in, words
from voting_site.demo import VOTERS, make_election

CROWD = [f"v{number}" for number in range(20)]
LOOKS = "/bureau/attendance/"


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VotingSite]:
    folder = tmp_path_factory.mktemp("site") / "open"
    make_election(
        folder / "election", "toy-512", VOTERS + "".join(f"{one},,,A {one},,,,cd\n" for one in CROWD)
    )
    (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    with voting_site(folder, CHECK_MINUTES="0") as served:
        yield served


@pytest.fixture(scope="module")
def member(site: VotingSite) -> Iterator[Visitor]:
    yield from signed_in(site, "member", "bureau")


def page_of(member: Visitor, query: str = "") -> str:
    return words(member.get(f"/bureau/{query}").text)


def checked(member: Visitor) -> str:
    """Press the button, and return the page once the check is over."""
    member.fill("/bureau/")
    wait_until(lambda: "A check is running" not in page_of(member), "the check")
    return page_of(member)


def test_the_bureau_sees_turnout_and_checks_integrity(site: VotingSite, member: Visitor) -> None:
    folder = site.folder / "election"
    assert "CSN, Médecine 0.0% 0 of 3" in page_of(member)
    cast(folder, "1001", "csn")
    assert "CSN, Médecine 33.3% 1 of 3" in page_of(member)
    assert '<li class="now" aria-current="step"><strong>Voting</strong>' in member.get("/bureau/").text
    key, before = folder / "private" / "register.key", site.now()
    key.rename(folder / "away")
    try:
        assert "Restore it" in checked(member)
    finally:
        (folder / "away").rename(key)
    assert "a key of the service is missing" in site.wait_for(r"To: bureau@example.org(.+?)\n---", before)
    sound = checked(member)
    assert "No anomaly found" in sound
    assert "Restore it" in sound  # what was found stays to be read
    max((folder / "record" / "tile" / "0").glob("*/*"), key=lambda tile: int(tile.name)).unlink()
    assert "rewritten" in checked(member)


def test_hours_are_told_from_ten_voters_on(site: VotingSite, member: Visitor) -> None:
    def columns(query: str = "") -> list[int]:
        return [*map(int, re.findall(r"<b>(\d+)</b><svg", member.get(f"/bureau/{query}").text))]

    begin_an_hour()
    for voter in CROWD[:9]:
        cast(site.folder / "election", voter, "cd")
    assert columns() == []
    for voter in CROWD[9:]:
        cast(site.folder / "election", voter, "cd")
    assert columns() == columns("?contest=cd&day=nonsense") == [20]
    assert columns("?contest=csn") == []


def test_a_copied_ballot_is_reported_at_once_and_without_its_voter(site: VotingSite, member: Visitor) -> None:
    with BallotBox.open(site.folder / "election") as box:
        ballot = honest_server.encrypt(box, "1002", "cspm-2", "blank").to_bytes()
        box.cast("1002", ballot)
        with pytest.raises(InvalidBallot):
            box.cast("1004", ballot)
    paul = Stranger(site)
    assert paul.enters(paul.code_of(PEOPLE["paul"]))
    api, before = re.search(r'"api": "([^"]+)"', paul.http.get("/proof/").text)[1], site.now()
    for _ in range(3):
        refusal = paul.http.post(
            f"{api}/ballot", content=ballot, headers={"Content-Type": "application/json"}
        )
        assert "BAL-4" in refusal.text
    mail = site.wait_for(r"To: bureau@example.org(.+?)\n---", before)
    assert "a copy of a ballot was refused" in mail
    assert page_of(member).count("was cast again") == 2  # for attention, and in the log
    assert "Besson" not in mail


def test_attendance_is_looked_up_one_voter_at_a_time_and_each_look_is_logged(
    site: VotingSite, member: Visitor
) -> None:
    begin_an_hour()
    cast(site.folder / "election", "1003", "cspm-3")
    for partial in ("100", "Garcia", "%", "3456"):
        assert "No voter has this number" in member.fill(LOOKS, wanted=partial).text
    found = words(member.fill(LOOKS, wanted="75/34567").text)
    assert "Lina Garcia (1003) Show attendance" in found
    assert "Nobody has been looked up" in found
    assert "Voted" not in found + words(member.get(f"{LOOKS}?voter=1003").text)
    for cell in signed_in(site, "cell", "supervision"):
        assert "CSPM, collège 3 Voted" in words(cell.fill(LOOKS, voter="1003").text)
        assert "CSPM, collège 1 Not voted yet" in words(cell.fill(LOOKS, voter="1001").text)
        answers = [cell.fill(LOOKS, voter="v0") for _ in range(29)]
    assert [one.status_code for one in answers] == [200] * 28 + [429]
    assert "CD, Médecine" not in words(answers[-1].text)
    assert "cell looked up Lina Garcia (1003)" in words(member.get(LOOKS).text)
    assert "look-ups in the last 24 hours: 30" in page_of(member)
    for helper in signed_in(site, "helper", "help-desk"):
        assert helper.fill(LOOKS, voter="1003").status_code == 403
    with Visitor(site) as anybody:
        assert anybody.fill(LOOKS, voter="1003").url.path == "/office/sign-in/"


def test_one_check_starts_by_itself_and_its_alert_waits_for_the_mail_server(tmp_path: Path) -> None:
    """Two workers both find the check due; the first mail server is away."""
    election = tmp_path / "election"
    make_election(election, "toy-512")
    (tmp_path / "voters.csv").write_text(VOTERS, encoding="utf-8")
    (election / "private" / "register.key").rename(tmp_path / "away")

    def in_the_database(statement: str) -> list[tuple]:
        with closing(sqlite3.connect(tmp_path / "site.db", timeout=30)) as database, database:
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
    operations = [(one.actor, one.operation) for one in Journal(election / "private").events()]
    assert operations.count(("service", "integrity-checked")) == 1


def test_no_check_holds_up_a_publication_or_the_closing(site: VotingSite) -> None:
    program = (
        "from voting_site.office.watch import first_free; "
        "print([first_free(due, 200, (1000, 1200, 5000), 9000) for due in (700, 900, 1030, 4990, 8700, 8900)])"
    )
    assert command(site, "shell", "-c", program).stdout.endswith("[700, 1260, 1260, 5060, 8700, None]\n")


def test_a_check_runs_once_and_is_mailed_without_the_sites_database(site: VotingSite, tmp_path: Path) -> None:
    election = honest_server.copy(site.folder / "election", tmp_path / "election")
    (election / "private" / "register.key").unlink()
    (election / "private" / "checking.lock").touch()
    os.utime(election / "private" / "checking.lock", (0, time.time() - 3660))
    program = """from voting_site.box import places
from voting_site.office.watch import beside, check
for _ in range(2):
    beside(check, places()[0]).join()"""
    console = "django.core.mail.backends.console.EmailBackend"
    without_tables = VotingSite("", tmp_path, tmp_path)
    done = command(
        without_tables, "shell", "-c", program, ALERTS_TO="bureau@example.org", EMAIL_BACKEND=console
    )
    assert "OperationalError" in done.stderr
    assert done.stdout.count("a key of the service is missing") == 1
