# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's site in each framework's own test client."""

from __future__ import annotations

import json
import re
import warnings
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from datetime import datetime, timedelta
from importlib import import_module
from pathlib import Path
from types import ModuleType
from unittest.mock import patch
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

import django.test
import pytest
from django.apps import apps
from django.db import OperationalError, transaction

from evote import Choice, ParameterError, PublicElection, Slot, StateError, encrypt_ballot
from evote.errors import CouldNotCheck
from evote.manifest import Contest
from evote.testing import Sandbox
from support.club_example import club_in_django, imported_voting
from support.guide_blocks import DOCS, block

with warnings.catch_warnings():
    warnings.filterwarnings("ignore", "Using `httpx`")  # Starlette prefers a fork, and works with both
    from fastapi.testclient import TestClient

DAY = timedelta(days=1)
FRAMEWORKS = ("flask", "django", "fastapi")
COUNCIL = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Ben"]}, seats=1)


@pytest.fixture
def place() -> str:
    return "address"


@pytest.fixture
def voting(place: str, tmp_path: Path) -> Iterator[ModuleType]:
    with imported_voting(tmp_path, place) as module:
        yield module


@pytest.fixture
def sandbox(voting: ModuleType) -> Iterator[Sandbox]:
    with Sandbox(voting.votes) as entered:
        yield entered


@pytest.fixture
def client(framework: str, voting: ModuleType, tmp_path: Path) -> Iterator:
    """The framework's own test client."""
    with ExitStack() as stack:
        if framework == "flask":
            yield import_module("flask_site").app.test_client()
        elif framework == "fastapi":
            yield stack.enter_context(TestClient(import_module("fastapi_site").app, follow_redirects=False))
        else:
            stack.enter_context(club_in_django(tmp_path))
            yield django.test.Client(enforce_csrf_checks=True)


def submit(client, address: str, **fields: object):
    hidden = re.findall(r'type="hidden" name="(\w+)" value="(\w+)"', client.get(address).text)
    form = urlencode(fields | dict(hidden)).encode()  # as a browser sends it; Django's client would not
    return post_body(client, address, form, "application/x-www-form-urlencoded")


def sign_in(client, member: str, address: str = "/login"):
    return submit(client, address, member=member)


def post_body(client, address: str, data: bytes, kind: str = "application/json"):
    if isinstance(client, TestClient):
        return client.post(address, content=data, headers={"Content-Type": kind})
    return client.post(address, data=data, content_type=kind)


def open_vote(voting: ModuleType, sandbox: Sandbox) -> None:
    draft = voting.make_draft("agm", COUNCIL, sandbox.now, sandbox.now + timedelta(hours=1))
    voting.votes.create("agm", draft, voters=voting.club.names_by_id())
    sandbox.open("agm")


@pytest.mark.sample("flask-address", "django-address", "fastapi-address")
@pytest.mark.e2e
@pytest.mark.parametrize("place", ["address", "folder"])
@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_member_signs_in_votes_and_reads_the_result(voting, sandbox, client, capsys) -> None:
    open_vote(voting, sandbox)
    login = client.get("/votes/agm/").headers["Location"]
    assert sign_in(client, "7", login).status_code == 403
    assert post_body(client, "/votes/agm/v1/slot", b'{"contest":"council"}').status_code == 401
    assert sign_in(client, "2", "/login?next=//elsewhere.example").headers["Location"] == "/"
    assert sign_in(client, "1", login).headers["Location"] == "/votes/agm/"
    assert "Ada Roy" in client.get("/votes/agm/").text
    assert f'href="{voting.votes["agm"].url}"' in client.get("/").text
    assert "please vote" in client.get("/").text.lower()
    logo = client.get("/static/logo.svg")
    logo.close()
    assert logo.status_code == 200

    slot = post_body(client, "/votes/agm/v1/slot", b'{"contest":"council"}').text
    files = (client.get(f"/votes/agm/v1/{name}.json").text.encode() for name in ("seal", "manifest", "keys"))
    public = PublicElection.from_bytes(*files, election=voting.votes["agm"].election_id)
    ballot = encrypt_ballot(public, Slot(**json.loads(slot)), Choice.list("green"))
    assert ballot.code in post_body(client, "/votes/agm/v1/ballot", ballot.to_bytes()).text
    assert "please vote" not in client.get("/").text.lower()
    for member in "2345":
        sandbox.cast("agm", member, Choice.list("green"))
    sandbox.count("agm")
    assert capsys.readouterr().out.count("Results of agm: {") == 1
    assert "Elected: Ben" in re.sub("<.*?>", "", client.get("/votes/agm/results/").text)
    assert client.get("/votes/agm/published/record.tar").status_code == 200


def test_setting_that_needs_a_folder_is_refused_on_an_address(tmp_path) -> None:
    with (
        pytest.raises(ParameterError, match="backup_to is only for votes in a folder"),
        imported_voting(tmp_path, "address", VOTES_BACKUP_TO=str(tmp_path)),
    ):
        pass


class Admin:
    """The secretary's browser in Django's admin."""

    ADD, CHANGE, DELETE = (f"/admin/club_votes/vote/{page}/" for page in ("add", "agm/change", "agm/delete"))

    def __init__(self, client, now: datetime, zone: str) -> None:
        self.client, self.zone = client, ZoneInfo(zone)
        self.good = {"name": "agm", "title": "<b>Board</b>", "candidates": "Ann\r\n\r\nBen", "seats": 1}
        self.good |= {"opens": now + DAY, "closes": now + 2 * DAY}
        sign_in(client, "1")

    def save(self, address: str = ADD, **changes: object):
        fields = self.good | changes
        for name in ("opens", "closes"):
            local = fields.pop(name).astimezone(self.zone)
            fields |= {f"{name}_0": local.date(), f"{name}_1": local.time()}
        return submit(self.client, address, **fields)

    def save_despite_warnings(self, address: str = ADD, **changes: object):
        response = self.save(address, **changes)
        if warned := re.findall(r'name="evote_warned" value="(\w+)"', response.text):
            return self.save(address, evote_warned=warned[0], **changes)
        return response

    def faulty_fields(self, **changes: object) -> list[str]:
        return re.findall(r'id="id_(\w+)_error"', self.save(**changes).text)


@pytest.fixture
def admin(voting, sandbox, client) -> Admin:
    return Admin(client, sandbox.now, voting.club.ZONE)


@pytest.mark.parametrize("framework", ["django"])
def test_admin_shows_each_error_beside_its_field_and_creates_and_corrects_a_vote(
    voting, sandbox, admin
) -> None:
    mistakes = [
        ("name", {"name": "AGM"}),
        ("title", {"title": "long" * 1000}),
        ("candidates", {"candidates": "Ann\r\nB\u202een"}),
        ("seats", {"seats": 10**30}),
        ("closes", {"closes": sandbox.now}),
        ("closes", {"opens": sandbox.now - 2 * DAY, "closes": sandbox.now - DAY}),
        ("opens", {"opens": sandbox.now - DAY}),  # these two are warnings
        ("closes", {"closes": sandbox.now + 3650 * DAY}),
    ]
    assert [admin.faulty_fields(**changes) for _, changes in mistakes] == [[field] for field, _ in mistakes]
    assert list(voting.votes) == []

    assert admin.save_despite_warnings(closes=sandbox.now + 400 * DAY).status_code == 302
    assert admin.faulty_fields() == ["name"]
    voting.club.TRUSTEES["3"] = "Cy Lamb"
    assert admin.save_despite_warnings(admin.CHANGE, candidates="Anne\nBen").status_code == 302
    assert "Anne" in voting.votes["agm"].draft.to_bytes().decode()
    voting.club.TRUSTEES["4"] = "Di Li"
    assert admin.save_despite_warnings(admin.CHANGE).status_code == 200
    assert '/votes/_organiser/agm/"' in admin.client.get(admin.CHANGE).text
    assert "&lt;b&gt;Board" in admin.client.get("/").text
    voting.club.names_by_id = lambda: {"7": "A later member"}
    sign_in(admin.client, "7")
    assert "You are not on the roll." in admin.client.get("/").text
    assert admin.client.get(admin.ADD).status_code == 302


@pytest.mark.parametrize("framework", ["django"])
def test_admin_deletes_a_vote_only_until_it_opens(voting, sandbox, admin) -> None:
    admin.save_despite_warnings()
    assert admin.DELETE in admin.client.get(admin.CHANGE).text
    assert submit(admin.client, admin.DELETE).status_code == 302
    assert list(voting.votes) == []
    admin.save_despite_warnings()
    sandbox.open("agm")
    page = admin.client.get(admin.CHANGE).text
    assert (admin.DELETE in page, 'name="_save"' in page) == (False, False)


@pytest.mark.parametrize("framework", ["django"])
@pytest.mark.parametrize(
    "failure", [StateError("The name is taken."), OperationalError("database is locked")]
)
def test_admin_answers_a_save_that_fails_after_its_review_and_keeps_no_row(voting, admin, failure) -> None:
    with patch.object(voting.votes, "create", side_effect=failure):
        listed = admin.client.get(admin.save_despite_warnings()["Location"]).text
    assert ('class="error"' in listed, "0 votes" in listed) == (True, True)


@pytest.mark.parametrize("framework", ["django"])
def test_admin_with_its_own_fields_and_a_default_name_can_pass_a_warning(voting, sandbox, admin) -> None:
    name = apps.get_model("club_votes.Vote")._meta.pk
    with (
        patch.object(import_module("club_votes.admin").ClubVoteAdmin, "fields", list(admin.good)),
        patch.dict(vars(name), default="next", _get_default=lambda: "next"),
    ):
        assert admin.save_despite_warnings(closes=sandbox.now + 400 * DAY).status_code == 302
        assert "/votes/_organiser/agm/" in admin.client.get(admin.CHANGE).text
    assert list(voting.votes) == ["agm"]


@pytest.mark.parametrize("framework", ["django"])
def test_admin_creates_no_vote_if_its_related_rows_cannot_be_saved(voting, admin) -> None:
    with patch("django.contrib.admin.ModelAdmin.save_related", side_effect=OperationalError("It is locked.")):
        assert admin.save_despite_warnings().status_code == 302
    assert list(voting.votes) == []


@pytest.mark.parametrize("framework", ["django"])
def test_admin_answers_while_the_votes_are_away_and_keeps_the_row(voting, admin) -> None:
    admin.save_despite_warnings()
    with patch.object(voting.votes, "delete", side_effect=CouldNotCheck("It is away.")):
        listed = admin.client.get(submit(admin.client, admin.DELETE)["Location"]).text
    assert ('class="error"' in listed, "1 vote" in listed, "It is away." in listed) == (True, True, False)
    with patch("evote.storage.sql_board.database.Database.read", side_effect=CouldNotCheck("It is away.")):
        assert 'class="error"' in admin.client.get(admin.client.get(admin.CHANGE)["Location"]).text


@pytest.mark.parametrize("framework", ["django"])
def test_admin_shows_an_extension_and_asks_to_look_at_the_invitation(voting, sandbox, admin) -> None:
    with patch.object(voting.KeyPolicy, "of", return_value=voting.KeyPolicy.server_held("The club")):
        admin.save_despite_warnings()
        voting.votes.tick()
        voting.votes["agm"].extend_vote(sandbox.now + 300 * DAY, reason="A holiday.")
        assert str((sandbox.now + 300 * DAY).astimezone(admin.zone).day) in re.findall(
            r"\d+", re.search(r'readonly">([^<]*)<a', admin.client.get(admin.CHANGE).text)[1]
        )
        voting.votes["agm"].invite()
        saved = admin.save_despite_warnings(admin.CHANGE, candidates="Anne\nBen")
    assert 'class="warning"' in admin.client.get(saved["Location"]).text


@pytest.mark.parametrize("framework", ["django"])
@pytest.mark.usefixtures("client")
def test_guides_admin_makes_a_draft_without_errors(voting, sandbox) -> None:
    names: dict = {}
    with patch("django.contrib.admin.register", lambda _: lambda admin: admin):
        exec(block(DOCS / "embed.md", "(VoteAdmin)").replace("from .models", "from club_votes.models"), names)
    trustees = apps.get_model("auth.Group").objects.create(name="Trustees")
    for number in range(12):
        user = names["User"].objects.create(username=number, first_name=f"Member {number}")
        user.groups.set([trustees] * (number < 3))
    admin = names["OurVoteAdmin"](names["Vote"], None)
    data = {"name": "agm", "title": "Board", "candidates": "Ann\nBen", "seats": 1}
    data |= {"opens": sandbox.now + DAY, "closes": sandbox.now + 2 * DAY}
    assert voting.votes.review("agm", admin.draft(data), voters=admin.voters(data)).errors == ()


@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_only_the_secretary_invites_and_each_member_reads_their_language(
    voting, sandbox, client, capsys
) -> None:
    open_vote(voting, sandbox)
    address = "/votes/_organiser/agm/invitation/"
    assert client.get(address).status_code == 403
    sign_in(client, "2")
    assert client.get(address).status_code == 403
    sign_in(client, "1")
    capsys.readouterr()
    assert submit(client, address).status_code == 303
    voting.votes.tick()
    mails = dict(re.findall(r"(?s)To (\d): (.*?)(?=\nTo |$)", capsys.readouterr().out))
    assert [member for member in sorted(mails) if "élection" in mails[member]] == ["6"]
    assert len(mails) == 6


@pytest.mark.parametrize("place", ["address", "folder"])
@pytest.mark.parametrize("framework", ["django"])
def test_hosts_rollback_does_not_undo_a_ballot_and_django_logs_no_vote(
    voting, sandbox, client, caplog
) -> None:
    """BOX-6."""
    open_vote(voting, sandbox)
    with suppress(ConnectionError), transaction.atomic():
        sandbox.cast("agm", "1", Choice.list("blue"))
        raise ConnectionError
    sign_in(client, "1")
    assert client.get("/votes/agm/v1/voter").json()["contests"] == {"council": "voted"}
    assert client.get("/votes/agm/v1/record/checkpoint").status_code == 403
    assert "/votes/" not in caplog.text


@pytest.mark.parametrize("framework", ["django"])
@pytest.mark.parametrize(
    ("reader", "failure", "logged"),
    [
        ("evote.storage.sql_board.database.Database.read", CouldNotCheck("It is away."), "It is away."),
        ("django.contrib.auth.get_user", OperationalError("It is away."), "database: OperationalError."),
    ],
    ids=["votes", "members"],
)
def test_django_logs_no_members_request_while_the_database_is_away(
    voting, sandbox, client, caplog, reader, failure, logged
) -> None:
    """Django mails each request that it logs as an error to `ADMINS`, with its cookies and address."""
    open_vote(voting, sandbox)
    sign_in(client, "1")
    with patch(reader, side_effect=failure):
        assert [client.get(f"/votes/agm/{page}").status_code for page in ("", "v1/voter")] == [503, 503]
    assert logged in caplog.text
    assert [record.message for record in caplog.records if hasattr(record, "request")] == []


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
    for page in ("v1/ballot", "revoke-proxy"):  # as an old browser sends it
        assert client.post(f"/votes/agm/{page}", headers={"Origin": "https://blog.test"}).status_code == 403
    assert client.get("/votes/agm/v1/voter").status_code == 404
