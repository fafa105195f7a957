# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's site in each framework's own test client, and the blocks of the guide that quotes it."""

from __future__ import annotations

import json
import re
import shutil
import sys
import warnings
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from functools import partial
from hashlib import sha256
from importlib import import_module
from pathlib import Path
from types import ModuleType, SimpleNamespace

import django.test
import pytest
from django.db import transaction
from django.urls import path

from evote import Choice, KeyPolicy, Slot, encrypt_ballot, verify_record
from evote.manifest import Contest
from support.django_in_process import configured, site_environment
from support.guide_blocks import DOCS, block, blocks
from support.hosted import hosted_draft
from support.web_api import EXAMPLES

with warnings.catch_warnings():
    warnings.filterwarnings("ignore", "Using `httpx`")  # Starlette prefers a fork, and works with both
    from fastapi.testclient import TestClient

CLUB, GUIDE = EXAMPLES / "club", DOCS / "how-to" / "embed.md"
FRAMEWORKS = ("flask", "django", "fastapi")
COUNCIL = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Ben"]}, seats=1).replace(accept_small=True)
TOY = {"mode": "TEST", "parameters": "toy-512"}


def close_boxes(voting: ModuleType) -> None:
    voting.votes._sealed._cache.close_idle(lambda _: False, idle_seconds=0)


@pytest.fixture
def voting(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[ModuleType]:
    """The example's module, imported anew over an empty folder."""
    monkeypatch.syspath_prepend(CLUB)
    monkeypatch.setenv("VOTES_FOLDER", str(tmp_path / "votes"))
    monkeypatch.setenv("SECRET", "for this test alone")
    module = import_module("voting")
    yield module
    close_boxes(module)
    for file in CLUB.glob("*.py"):
        sys.modules.pop(file.stem, None)


@pytest.fixture
def client(framework: str, voting: ModuleType, tmp_path: Path) -> Iterator:
    """The framework's own test client."""
    with ExitStack() as stack:
        if framework == "flask":
            yield import_module("flask_site").app.test_client()
        elif framework == "fastapi":
            yield stack.enter_context(TestClient(import_module("fastapi_site").app, follow_redirects=False))
        else:  # Django is set up once in a process, so its tables are the voting site's
            own = import_module("django_settings")
            stack.enter_context(configured(site_environment(tmp_path)))
            stack.enter_context(
                django.test.override_settings(
                    ROOT_URLCONF=own.ROOT_URLCONF,
                    MIDDLEWARE=own.MIDDLEWARE,
                    ALLOWED_HOSTS=["testserver"],
                    SECURE_SSL_REDIRECT=False,
                )
            )
            yield django.test.Client(enforce_csrf_checks=True)


def sign_in(client, member: str, address: str = "/login"):
    hidden = re.findall(r'type="hidden" name="(\w+)" value="(\w+)"', client.get(address).text)
    return client.post(address, data={"member": member, **dict(hidden)})


def post_json(client, address: str, data: bytes):
    if isinstance(client, TestClient):
        return client.post(address, content=data, headers={"Content-Type": "application/json"})
    return client.post(address, data=data, content_type="application/json")


def cast(voting: ModuleType, name: str, member: str, choice: Choice) -> None:
    box = voting.votes.box(name)
    slot = box.slot(member, box.public.manifest.contests[0].id)
    box.cast(member, encrypt_ballot(box.public, slot, choice).to_bytes())


def move_to(voting: ModuleType, now: float) -> None:
    voting.club.now = lambda: now
    voting.votes.tick()


@pytest.mark.e2e
@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_member_signs_in_votes_and_reads_the_result(voting, client, capsys) -> None:
    now = int(voting.club.now())
    voting.start("agm", COUNCIL, opens=now, closes=now + 600, **TOY)
    move_to(voting, now)
    assert 'href="/votes/agm/"' in client.get("/").text
    login = client.get("/votes/agm/").headers["Location"]
    assert sign_in(client, "eve", login).status_code == 403
    assert post_json(client, "/votes/agm/v1/slot", b'{"contest":"council"}').status_code == 401
    assert sign_in(client, "bo", "/login?next=//elsewhere.example").headers["Location"] == "/"
    assert sign_in(client, "ada", login).headers["Location"] == "/votes/agm/"
    assert "Ada Roy" in client.get("/votes/agm/").text

    slot = post_json(client, "/votes/agm/v1/slot", b'{"contest":"council"}').text
    public = voting.votes.box("agm").public
    ballot = encrypt_ballot(public, Slot(**json.loads(slot)), Choice.list("green"))
    assert ballot.code in post_json(client, "/votes/agm/v1/ballot", ballot.to_bytes()).text
    move_to(voting, now + 601)
    assert capsys.readouterr().out == "Result of agm, council: [(0, 1)]\n"
    assert "Elected: Ben" in re.sub("<.*?>", "", client.get("/votes/agm/results/").text)
    assert client.get("/votes/agm/published/record.tar").status_code == 200


@pytest.mark.e2e
@pytest.mark.parametrize("framework", ["flask"])
def test_guides_own_test_passes(client, monkeypatch) -> None:
    sign_in(client, "ada")
    exec(block(GUIDE, "def test_vote"), names := {})
    names["test_vote"](client, monkeypatch)


@pytest.mark.parametrize("framework", ["django"])
def test_hosts_rollback_does_not_undo_a_ballot_and_django_logs_no_vote(voting, client, caplog) -> None:
    """BOX-6."""
    now = int(voting.club.now())
    voting.start("agm", COUNCIL, opens=now, closes=now + 600, languages=["fr"], **TOY)
    move_to(voting, now)
    with suppress(ConnectionError), transaction.atomic():
        cast(voting, "agm", "ada", Choice.list("blue"))
        raise ConnectionError
    sign_in(client, "ada")
    assert client.get("/votes/agm/v1/voter").json()["contests"] == {"council": "voted"}
    assert client.get("/votes/agm/v1/record/checkpoint").status_code == 403
    assert "/votes/" not in caplog.text


@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_every_adapter_refuses_another_origin_a_members_paths(client) -> None:
    """The refusal comes before the vote is looked for, so 404 means that a request passed."""

    def status(page: str, site: str, mode: str = "cors", dest: str = "empty", send=client.get) -> int:
        headers = {"Sec-Fetch-Site": site, "Sec-Fetch-Mode": mode, "Sec-Fetch-Dest": dest}
        return send(f"/votes/agm/{page}", headers=headers).status_code

    for site in ("same-site", "cross-site"):
        for page in ("", "ballot/council/", "v1/voter", "v1/voter/attendance/council"):
            assert status(page, site) == status(page, site, "no-cors") == 403
            assert status(page, site, "navigate", "object") == 403
            assert status(page, site, "navigate", "document") == 404
        for page in ("v1/slot", "v1/ballot", "revoke-proxy", "copied/"):
            assert status(page, site, send=client.post) == 403
            assert status(page, site, "navigate", "document", client.post) == 403
        for page in ("results/", "v1/record/checkpoint", "trustee/"):
            assert status(page, site) == 404
    assert status("v1/voter", "same-origin") == status("v1/voter", "none") == 404
    assert client.get("/votes/agm/v1/voter").status_code == 404


def ordinary_lines(source: str) -> int:
    """Count the lines that are not blank, a comment or a docstring."""
    return sum(not re.match(r'\s*($|#|""")', line) for line in source.splitlines())


def test_guide_quotes_the_examples_which_need_at_most_35_lines() -> None:
    printed = blocks(GUIDE)
    assert len(printed) == 14  # a new block needs a test
    host, shared = ((CLUB / name).read_text().partition('"""\n\n')[2] for name in ("club.py", "voting.py"))
    assert printed[:2] == [host, shared]
    for framework, quoted in zip(FRAMEWORKS, printed[2:5], strict=True):
        assert quoted == (CLUB / f"{framework}_site.py").read_text().partition("# The votes\n")[2]
        assert ordinary_lines(f"{shared}from voting import votes\n{quoted}") <= 35


@pytest.mark.e2e
def test_guide_creates_a_vote_breaks_its_tie_and_deletes_it(voting, capsys) -> None:
    exec(block(GUIDE, 'start("agm"'), names := {})
    move_to(voting, names["now"])
    for member, choice in (("ada", "ann"), ("bo", "ben")):
        cast(voting, "agm", member, Choice.answers({"board": [choice]}))
    move_to(voting, names["now"] + 301)
    assert capsys.readouterr().out.startswith("To secretary: The vote agm needs you. Tie in ")
    exec(block(GUIDE, "open_ties"), names)
    voting.votes.tick()
    exec(block(GUIDE, "outcome.winners"), names)
    assert capsys.readouterr().out.splitlines() == [
        "('ann', 'ben')",
        "Result of agm, general-meeting: [(1, 1, 0)]",
        "{'ann': 1, 'ben': 1, 'cat': 0} ('ben',)",
    ]
    exec(block(GUIDE, "FileClosure"), names)
    assert list(voting.votes) == []

    exec(block(GUIDE, 'start("board"'), names)
    link = re.search(r"To bo: .*/votes/board/trustee/#(.*)", capsys.readouterr().out)
    assert voting.votes["board"].identify(link[1]) == "bo"
    move_to(voting, names["now"])
    voting.changed("board", voting.votes["board"].status())
    assert re.findall(r"To (\w+):", capsys.readouterr().out) == ["ada", "bo", "cy"]  # once each


@pytest.mark.e2e
def test_guide_restores_an_open_vote_after_the_loss_of_the_folder(voting, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr("os.sync", lambda: None)
    for disk in ("backups", "spare"):
        (tmp_path / "mnt" / disk / "votes").mkdir(parents=True)
    voting.club.BACKUP_KEY = sha256(b"a backup key").hexdigest()
    voting.Elections = partial(voting.Elections, clock=lambda: voting.club.now())  # noqa: PLW0108 - it is replaced
    exec(block(GUIDE, "backup_to=").replace("/mnt", str(tmp_path / "mnt")), vars(voting))
    votes, now = voting.votes, int(voting.club.now())
    vote = votes.create("agm", hosted_draft(KeyPolicy.server_held("The club"), opens=now))
    vote.office.import_roll({"voter_id": member} for member in voting.club.MEMBERS)
    vote.submit()
    votes.tick()
    cast(voting, "agm", "ada", Choice.list("together"))
    move_to(voting, voting.club.now() + 601)
    cast(voting, "agm", "bo", Choice.list("renewal"))
    close_boxes(voting)
    shutil.rmtree(voting.club.FOLDER)

    exec(block(GUIDE, "votes.restore"), vars(voting))
    assert votes.box("agm").turnout() == {"council": 1}
    cast(voting, "agm", "bo", Choice.list("renewal"))
    cast(voting, "agm", "cy", Choice.list("together"))
    move_to(voting, vote.office.election.timetable.grace_ends + 1)
    assert votes.results("agm")["council"].questions[0].outcome.votes == (2, 1)
    verify_record(vote.office.record)


@pytest.mark.e2e
@pytest.mark.parametrize("framework", ["django"])
@pytest.mark.usefixtures("client")
def test_readme_submits_a_vote(tmp_path) -> None:
    program = block(DOCS.parent / "README.md", "Elections").replace("/srv", str(tmp_path))
    members = [SimpleNamespace(username="ada")]
    exec(program, names := {"urlpatterns": [], "path": path, "draft": hosted_draft(), "members": members})
    assert names["votes"]["agm"].status().frozen
