# SPDX-License-Identifier: GPL-3.0-or-later
"""`Sandbox` redirects an `Elections` that is already mounted, and leaves nothing behind."""

from __future__ import annotations

import os
import subprocess
import sys
from contextlib import ExitStack
from datetime import timedelta
from hashlib import sha256
from pathlib import Path

import pytest

from evote import Choice, KeyPolicy, ParameterError, StateError
from evote.manifest import Contest
from evote.testing import Sandbox
from evote.web import Vote
from support.embedded import MEMBERS, Host
from support.hosted import START, hosted_draft

COUNCIL = Contest.of_lists("Council", {"Together": ["Ann Roy"]}, seats=1).replace(accept_small=True)
REAL = hosted_draft(KeyPolicy.server_held("The club")).replace(
    mode="REAL", parameters="evote-3072", contests=(COUNCIL,)
)


def strength(vote: Vote) -> tuple[str, str]:
    return vote.draft.mode, vote.draft.parameters


def test_whole_vote_touches_nothing_real(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("EVOTE_STATE_HOME", str(real := tmp_path / "real"))
    host = Host(
        real / "votes",
        databases=tuple(f"postgresql:///{name}?host={real}" for name in ("register", "box")),
        backup_to=real / "backups",
        backup_key=sha256(b"a backup key").hexdigest(),
        spare=real / "spare",
    )
    with Sandbox(host.votes) as sandbox:
        folder, vote = sandbox.folder, host.votes.create("agm", REAL, voters=MEMBERS)
        vote.change(draft=REAL, reason="A correction.")
        assert strength(vote) == ("TEST", "toy-512")
        sandbox.open("agm")
        sandbox.move_to(sandbox.now - timedelta(days=1))
        assert sandbox.now == vote.opens
        assert "Together" in host.browser("1").get("/agm/ballot/council/").text
        sandbox.cast("agm", 1, Choice.list("together"))
        assert host.votes.restore("agm", dry_run=True) == "halted"
        sandbox.count("agm")
        assert host.reports[-1] == ("agm", "ended")
    assert host.browser("1").get("/agm/").status_code == 404
    assert (real.exists(), folder.exists()) == (False, False)
    assert (host.clock.now, os.environ["EVOTE_STATE_HOME"]) == (START, str(real))


def test_nothing_of_a_sandbox_outlasts_its_block(tmp_path: Path) -> None:
    votes = Host(tmp_path, backups=False).votes
    with pytest.raises(KeyError), Sandbox(votes) as sandbox:  # noqa: PT012
        former = votes.create("agm", REAL)
        sandbox.open("other")
    assert strength(votes.create("agm", REAL, voters=MEMBERS)) == ("REAL", "evote-3072")
    assert former.state_of("1") == "unknown"
    for call in (sandbox.open, sandbox.count, lambda name: sandbox.cast(name, 1, Choice.list("together"))):
        with pytest.raises(StateError, match="only inside"):
            call("agm")
    with Sandbox(votes, quick_keys=False) as sandbox:
        with pytest.raises(ParameterError, match="toy"):
            votes.create("agm", REAL.replace(parameters="toy-512"))
        assert strength(votes.create("agm", REAL)) == ("REAL", "evote-3072")
        with pytest.raises(StateError, match="stage preparation"):
            sandbox.open("agm")


def test_toy_key_never_reaches_the_real_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    votes = Host(tmp_path / "real", backups=False).votes
    real = votes.create("real", REAL, voters=MEMBERS)

    def rows_that_outlast_the_block():
        block.close()
        yield from ({"voter_id": voter} for voter in MEMBERS)

    with ExitStack() as block:
        block.enter_context(Sandbox(votes))
        toy = votes.create("agm", REAL).draft
        votes.delete("agm")
        votes.create("again", toy)
        votes.delete("again")
        with pytest.raises(ParameterError, match="toy key in a Sandbox"):
            real.change(draft=toy, reason="A correction.")
        votes.create("late", REAL, voters=rows_that_outlast_the_block())
    with pytest.raises(ParameterError, match="toy key in a Sandbox"):
        votes.create("agm", toy)
    assert (list(votes), strength(real)) == (["real"], ("REAL", "evote-3072"))


DJANGO_TESTS = """
import sys
sys.modules["pytest"] = None
import unittest, datetime, django
from django.conf import settings
settings.configure(ROOT_URLCONF="__main__", ALLOWED_HOSTS=["*"], SECRET_KEY="test",
                   DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}})
django.setup()
from django.test import TestCase
from django.urls import path
from evote import KeyPolicy
from evote.manifest import Contest, real_draft
from evote.testing import Sandbox
from evote.web import Elections

votes = Elections("real", url="http://testserver/votes", sign_in="/login")
urlpatterns = [path("votes/", votes.django(authenticate=lambda request: "ada"))]

class Tests(TestCase):
    def test_first(self):
        sandbox = self.enterContext(Sandbox(votes))
        contest = Contest.of_lists("Council", {"Green": ["Ann"]}, seats=1).replace(accept_small=True)
        draft = real_draft(contest, title="Meeting", origin="club.example.org/agm", opens=sandbox.now,
                           closes=sandbox.now + datetime.timedelta(1), policy=KeyPolicy.server_held("Club"))
        votes.create("agm", draft, voters={"ada": "Ada", "bo": "Bo"})
        sandbox.open("agm")
        self.assertContains(self.client.get("/votes/agm/ballot/council/"), "Green")

    test_second = test_first

unittest.main()
"""


@pytest.mark.exhaustive
def test_django_test_case_needs_no_pytest(tmp_path: Path) -> None:
    subprocess.run([sys.executable, "-c", DJANGO_TESTS], cwd=tmp_path, check=True, timeout=300)
    assert not (tmp_path / "real").exists()
