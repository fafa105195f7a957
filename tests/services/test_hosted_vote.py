# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's database on PostgreSQL: the upgrade of existing accounts, and a hosted vote beside them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from io import StringIO
from pathlib import Path

import pytest
from django.core import mail
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor

from desk.test_hosted_election import SUBMIT, prepare_meeting
from support.django_in_process import messages_sent
from support.form_client import Tab
from support.hosted_desk import CLOSES, OPENS, hosting, mails_to
from support.outbox import refusing
from support.site_on_postgresql import create_service, using_service

EARLIER = [(app, "0005_standard_model_names") for app in ("accounts", "voting_site")]


@contextmanager
def upgraded_database() -> Iterator[None]:
    """Point Django at a new database, in which voter 5 had an account before accounts belonged to votes."""
    with using_service():
        call_command("migrate", "auth", verbosity=0)
        models = MigrationExecutor(connection).migrate(EARLIER).apps
        user = models.get_model("auth", "User").objects.create(username="5")
        account = models.get_model("accounts", "Account").objects.create(user=user, identifier="EARLIER")
        models.get_model("voting_site", "HelpDeskAction").objects.create(officer=user, account=account)
        call_command("migrate", verbosity=0)
        yield


@pytest.mark.resilience
def test_upgraded_site_on_postgresql_holds_a_vote_and_forgets_only_its_voters(
    tmp_path: Path, servers, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = create_service(servers, tmp_path, monkeypatch)
    monkeypatch.setattr("support.django_in_process._database", lambda _file: upgraded_database())
    with hosting(tmp_path / "site") as site:
        desk = prepare_meeting(site.desk).press(SUBMIT)
        with refusing("m5@example.org"):
            site.return_at(OPENS).follow("Correct addresses").fill(number="m5").press("Find the voter")
        desk.fill(email="new@example.org", identity_check="records").press(
            "Save, with a new voter ID"
        ).follow("Voters’ accounts").follow("Club")
        voter = Tab(desk.application).visit("https://vote.example.org/e/club/sign-in/")
        identifier = re.search(r"voter ID is (\w+)", mails_to("new@example.org")[0])[1]
        voter.fill({"Voter ID": identifier, "number": "5"}).press("Send me")
        messages_sent()
        voter.fill({"Sign-in code": re.search(r"\d{8}", mail.outbox[-1].body)[0]}).press("Sign in")
        assert "Voter: M5" in voter.text
        site.cast({"5": "comptes=yes comite=ada-roy"})
        desk.visit("/e/club/bureau/messages/reminder/").press("Send to the voters")
        site.tick()
        assert "Voters concerned: 6" in desk.follow("Refresh").text
        assert "are published" in site.return_at(CLOSES).text
        assert desk.http.get("/e/club/bureau/").status_code == 200
        assert cluster.sql("SELECT count(*) FROM accounts_account", database="site") == [(8,)]
        site.look().follow("Close the file").close_file()
        assert "was erased from this site" in desk.text
        assert cluster.sql("SELECT count(*) FROM accounts_account", database="site") == [(1,)]
        call_command("forget_voters", vote="club", stdout=StringIO())
    assert cluster.sql("SELECT vote, identifier FROM accounts_account", database="site") == [("", "EARLIER")]
