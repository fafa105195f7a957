# SPDX-License-Identifier: GPL-3.0-or-later
"""Accounts are loaded and erased in batches. Interrupted work resumes, and nothing goes on with half a roll."""

from __future__ import annotations

import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from io import StringIO
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core import mail
from django.core.management import CommandError, call_command

from desk.test_close_file import CLOSE, ERASED, holding
from desk.test_hosted_election import SUBMIT, prepare_meeting, sealed, site  # noqa: F401 - fixtures
from evote.errors import StateError
from evote.storage.election.replaced_folder import mark_replaced
from evote.storage.election.spare_folder import REPLACED_FILE
from evote.web._hosting.jobs.advance import advance_vote
from support.hosted_desk import OPENS, Site
from support.waiting import DEADLINE

# ruff: noqa: F811
LOADING, NOT_CLOSED = "The loading of the voters’ accounts is unfinished", "The file is not closed yet"


class Killed(BaseException):
    pass


@pytest.fixture(autouse=True)
def small_batches(english: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("voting_site.batches.BATCH_SIZE", 2)


@contextmanager
def stopped_between_batches(is_due: Callable[[], object]) -> Iterator[None]:
    from django.db import connection

    def paced(items):
        for item in items:
            if not connection.in_atomic_block and is_due():
                raise Killed
            yield item

    with (
        patch("voting_site.batches.paced", paced),
        patch("voting_site.office.account_import.paced", paced),
        pytest.raises(Killed),
    ):
        yield


def identifiers() -> dict[str, str]:
    from voting_site.accounts.models import Account

    return dict(Account.objects.values_list("user__last_name", "identifier"))


def table_of_accounts() -> dict[str, dict[str, str]]:
    from voting_site.accounts.models import active_accounts
    from voting_site.accounts.voter_usernames import voter_id
    from voting_site.office.account_import import stored_fields

    return {voter_id(one.user): dict(stored_fields(one.user)) for one in active_accounts().order_by("pk")}


def invitations() -> int:
    return sum(message.to[0].endswith("@example.org") for message in mail.outbox)


@pytest.fixture
def vote(sealed: Site) -> Iterator[object]:
    from voting_site.votes import find_vote, using_vote

    with using_vote(find_vote("club")) as found:
        yield found


def test_desk_neither_opens_nor_invites_on_half_a_roll_and_resumes(site: Site) -> None:
    from voting_site.desk.election_folders import DeskElection
    from voting_site.desk.hosted.steps import SiteSteps
    from voting_site.mailings import control
    from voting_site.votes import find_vote, using_vote

    election = DeskElection(prepare_meeting(site.desk).press(SUBMIT).office.folder)
    with stopped_between_batches(lambda: len(identifiers()) == 4):
        advance_vote(SiteSteps(election))
    assert f"{LOADING}: 4 of 7" in site.desk.step().text
    assert LOADING in site.desk.step("identifiers.csv").alert
    with using_vote(find_vote("club")):
        control.change_invitation(stage="scheduled")
    site.clock.move_to(OPENS)
    election.exchange.advance()  # as after a trustee's signature
    with patch.object(site.scheduler, "start_due", list):
        site.tick()
    assert (election.was_opened, invitations()) == (False, 0)
    assert advance_vote(SiteSteps(election)) == []
    assert (len(identifiers()), DeskElection(election.folder).was_opened) == (7, True)
    site.tick()
    assert invitations() == 7


def test_reload_leaves_each_voter_their_old_or_new_identifier_between_batches(vote) -> None:
    from voting_site.accounts.models import Account
    from voting_site.office.account_import import sync_accounts
    from voting_site.office.corrections import correct

    table, old, seen = table_of_accounts(), identifiers(), []
    # Three pass their identifiers round, and a newcomer takes that of a voter who leaves.
    for voter, giver in (("1", "4"), ("4", "7"), ("7", "1")):
        table[voter]["identifier"] = old[f"M{giver}"]
    table["8"] = table.pop("2") | {"last_name": "M8"}
    table["5"]["first_name"] = table["6"]["first_name"] = "Ada"

    def look(done: int, _total: int) -> None:
        seen.append(identifiers())
        if len(seen) == 1:  # the help desk goes on meanwhile
            correct(Account.objects.get(user__last_name="M6"), {"email": "new@example.org"})

    assert sync_accounts(table, partial=False, complete=False, progress=look) == (5, 1)
    new = identifiers()
    assert [(state["M2"], state["M8"]) for state in seen] == [(None, old["M2"])] * 4
    assert all(state[name] in (old[name], new[name]) for state in seen for name in old)
    assert (new["M1"], new["M4"], new["M7"]) == (old["M4"], old["M7"], old["M1"])
    assert [table_of_accounts()["6"][name] for name in ("first_name", "email")] == ["Ada", "new@example.org"]


def test_reminder_waits_for_the_whole_roll(sealed: Site, vote) -> None:
    from voting_site.mailings import control
    from voting_site.models import UnfinishedWork

    sealed.move_to(OPENS)
    mail.outbox.clear()
    work = UnfinishedWork.objects.create(vote=vote.key, kind="import")
    control.schedule(control.draft("reminder"))
    sealed.tick()
    assert invitations() == 0
    work.delete()
    sealed.tick()
    assert invitations() == 7


def test_of_two_imports_at_once_only_one_goes_on(vote) -> None:
    from voting_site.office.account_import import sync_accounts
    from voting_site.office.import_batches import ImportOvertaken
    from voting_site.unfinished_work import unfinished_work

    def load(name: str, **more: object) -> None:
        table = {voter: row | {"first_name": name} for voter, row in table_of_accounts().items()}
        sync_accounts(table, partial=False, complete=True, **more)

    with pytest.raises(ImportOvertaken):
        load("Ada", progress=lambda *_: load("Bo"))
    assert ({row["first_name"] for row in table_of_accounts().values()}, unfinished_work()) == ({"Bo"}, None)


def test_interrupted_commands_hold_everything_back_and_say_that_they_resume(
    sealed: Site, vote, tmp_path: Path
) -> None:
    from voting_site.backup.site_rows import dump_rows
    from voting_site.command.production_readiness_check import _unfinished_problems
    from voting_site.desk.election_folders import DeskElection
    from voting_site.mailings import control
    from voting_site.unfinished_work import unfinished_work

    def run(*words: object) -> str:
        call_command(*map(str, words), stdout=(said := StringIO()), stderr=StringIO())
        return said.getvalue()

    rows = [
        "voter,identifier,number,name,email",
        *(f"{n},SECRETWORD{n},{n},M{n},n{n}@example.org" for n in range(1, 8)),
    ]
    (whole := tmp_path / "whole.csv").write_text("\n".join(rows))
    (one := tmp_path / "one.csv").write_text("\n".join(rows[:2]))
    with stopped_between_batches(lambda: (work := unfinished_work()) and work.done == 3):
        run("load_accounts", whole)
    assert "(3 of 7), so do not open the vote" in next(_unfinished_problems([vote]))
    assert any(b"UnfinishedWork" in line for line in list(dump_rows()))
    with pytest.raises(CommandError, match="earlier loading or erasure of these accounts is unfinished"):
        run("load_accounts", one, "--add")
    with pytest.raises(CommandError, match=LOADING):
        run("mail_merge", tmp_path / "letters.csv")
    page = sealed.desk.visit("/e/club/help-desk/identifiers/")
    assert (LOADING in page.text, "Download the letters" in page.text) == (True, False)
    control.change_invitation(stage="scheduled")
    sealed.move_to(OPENS)
    assert (DeskElection(vote.folders[0]).was_opened, invitations()) == (False, 0)
    assert "had stopped after 3 of 7. It is now complete." in run("load_accounts", whole)
    sealed.tick()
    assert (DeskElection(vote.folders[0]).was_opened, invitations()) == (True, 7)

    with stopped_between_batches(lambda: len(identifiers()) == 5):
        run("forget_voters")
    assert "Resuming an erasure that had stopped after 2 of 7" in run("forget_voters")
    assert (identifiers(), unfinished_work()) == ({}, None)


def test_half_closed_file_is_not_called_closed_and_any_worker_finishes_it(sealed: Site) -> None:
    from voting_site.desk.election_folders import DeskElection
    from voting_site.desk.hosted import file_closing
    from voting_site.desk.hosted.close_file import closure_of
    from voting_site.desk.hosted.status import HostedStatus

    (election := DeskElection(sealed.desk.office.folder)).exchange.cancel_vote(reason="Wrong lists")
    sealed.tick()
    status = HostedStatus(election)
    with stopped_between_batches(lambda: len(identifiers()) == 3):
        file_closing.close(status, closure_of(status), by="organiser")
    assert sealed.desk.step("close/progress/").response.json() == 4 / 7
    text = sealed.desk.step().text + sealed.desk.step("close/").text
    assert (text.count(NOT_CLOSED), "unfinished: 4 of 7" in text, "erased from this site" in text) == (
        2,
        True,
        False,
    )
    sealed.tick()
    assert (ERASED in sealed.desk.step("close/").text, identifiers(), election.is_being_erased) == (
        True,
        {},
        False,
    )


def test_interrupted_removal_of_a_vote_is_finished_unless_the_site_is_replaced(vote) -> None:
    from voting_site.backup.replaced_site import finish_own_removals
    from voting_site.backup.spare import election_folders
    from voting_site.models import UnfinishedWork
    from voting_site.vote_removal import take_offline

    with stopped_between_batches(lambda: len(identifiers()) == 5):
        take_offline(vote)
    private = election_folders()[0] / "private"
    mark_replaced(private)
    with pytest.raises(StateError, match="restored elsewhere"):
        finish_own_removals()
    assert len(identifiers()) == 5
    (private / REPLACED_FILE).unlink()
    finish_own_removals()
    assert (identifiers(), UnfinishedWork.objects.count()) == ({}, 0)


def test_invitation_that_is_started_again_during_its_recall_reaches_everybody(vote) -> None:
    from voting_site.mailings import control, scheduling
    from voting_site.outbox.models import Message

    def paced(items):
        for item in items:
            if control.invitation().stage == "stopped":
                control.change_invitation(stage="scheduled")
                scheduling.start_due_mailings()
            yield item

    control.change_invitation(stage="scheduled")
    with patch("voting_site.outbox.queue.wake_sender"):
        scheduling.start_due_mailings()
        with patch("voting_site.batches.paced", paced):
            control.recall(control.invitation())
        scheduling.start_due_mailings()
    assert Message.objects.filter(account__isnull=False).count() == 7


def test_first_mailing_spares_a_voter_whom_the_help_desk_has_invited(vote) -> None:
    from voting_site.accounts.models import active_accounts
    from voting_site.mailings import control, individual, scheduling
    from voting_site.outbox.models import Message

    with patch("voting_site.outbox.queue.wake_sender"):
        individual.invite_again(account := active_accounts().first())
        invited = Message.objects.get(account=account).reference
        control.change_invitation(stage="scheduled")
        scheduling.start_due_mailings()
    assert Message.objects.filter(account__isnull=False).count() == 7
    assert Message.objects.get(account=account).reference == invited


def test_erasure_takes_what_a_voter_causes_while_it_runs(vote) -> None:
    from django.contrib.sessions.models import Session
    from django.test import Client

    from voting_site.accounts.models import active_accounts
    from voting_site.outbox.models import Message, Priority
    from voting_site.vote_removal import forget_voters

    def sign_in(_done: int, _total: int) -> None:
        if account := active_accounts().last():
            Client().force_login(account.user)
            Message.objects.create(vote=vote.key, channel="email", priority=Priority.CODE)

    officers = Session.objects.count()
    forget_voters(vote, keep_officers=True, progress=sign_in)
    assert (Message.objects.filter(priority=Priority.CODE).count(), Session.objects.count()) == (0, officers)


def test_command_shows_its_progress_only_on_a_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    from voting_site.management.terminal_progress import showing_progress

    monkeypatch.setenv("TERM", "xterm")
    for is_terminal in (True, False):
        monkeypatch.setattr(sys, "stderr", said := StringIO())
        said.isatty = lambda answer=is_terminal: answer
        with showing_progress("Loading") as progress:
            progress(1, 4)
        assert "25%" in said.getvalue() if is_terminal else not said.getvalue()


def test_sqlite_finds_an_account_by_its_index_and_visits_a_roll_in_order(vote) -> None:
    from voting_site.accounts.models import active_accounts
    from voting_site.batches import rows_in_batches

    for name in ("professional_number", "rpps", "openid_subject", "link_digest", "identifier"):
        assert f"(vote=? AND {name}=?)" in active_accounts().filter(**{name: "1"}).explain()
    assert "(vote=?)" not in active_accounts().filter(user__username="1").explain()
    assert "accounts_of_a_vote" in active_accounts().explain()
    assert "(vote=?)" not in next(rows_in_batches(active_accounts())).explain()


SITE = """
import asyncio, os, signal, sys, time_machine
now, fatal_count, goal = float(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
time_machine.travel(now).start()
from voting_site import batches

def paced(items, paced=batches.paced):
    from voting_site.accounts.models import Account

    for item in paced(items):
        if Account.objects.count() == fatal_count:
            os.kill(os.getpid(), signal.SIGKILL)
        yield item

batches.BATCH_SIZE, batches.paced = 2, paced
os.environ["DJANGO_SETTINGS_MODULE"] = "voting_site.settings"
from voting_site.asgi import application, lifespan
from voting_site.desk.election_folders import find_election

def is_reached():
    election = find_election("club")
    if goal == "press":
        from django.conf import settings
        from django.test import Client

        client = Client(headers={"host": settings.HOST})
        client.cookies[settings.SESSION_COOKIE_NAME] = sys.argv[4]
        sys.exit(str(client.post(election.page("close"), {"action": "close", "confirm": "on"}, secure=True)))
    return election.was_opened if goal == "open" else not election.is_being_erased

async def serve():
    async with lifespan(application):
        while not await asyncio.to_thread(is_reached):
            await asyncio.sleep(0.1)

asyncio.run(serve())
"""
"""The site with all its background tasks. It runs until a goal, or is killed between two batches."""


@pytest.mark.exhaustive
def test_site_that_is_killed_between_two_batches_resumes_its_import_and_its_closing(
    site: Site, tmp_path: Path
) -> None:
    from django.conf import settings

    from voting_site.desk.election_folders import DeskElection
    from voting_site.outbox.models import Message

    def run(goal: str, *, killed_at: int = -1) -> None:
        session = site.desk.http.cookies.get(settings.SESSION_COOKIE_NAME) or ""
        command = [sys.executable, "-c", SITE, str(time.time()), str(killed_at), goal, session]
        done = subprocess.run(command, capture_output=True, text=True, timeout=DEADLINE, check=False)
        assert done.returncode == (-signal.SIGKILL if killed_at > 0 else 0), done.stderr

    folder = prepare_meeting(site.desk).press(SUBMIT).office.folder
    site.clock.move_to(OPENS)
    run("open", killed_at=4)
    DeskElection(folder).exchange.advance()
    assert (len(identifiers()), DeskElection(folder).was_opened, Message.objects.count()) == (4, False, 0)
    run("open")
    assert len(identifiers()) == 7

    DeskElection(folder).exchange.cancel_vote(reason="Wrong lists")
    desk = site.return_at(OPENS + 60).go("elections/club/close/")
    desk.fetch_archive()
    assert CLOSE in desk.text
    run("press", killed_at=3)
    assert (len(identifiers()), NOT_CLOSED in desk.step("close/").text, ERASED in desk.text) == (
        3,
        True,
        False,
    )
    run("closed")
    assert ERASED in desk.step("close/").text
    assert holding(tmp_path, [f"m{number}@example.org" for number in range(1, 8)]) == set()
