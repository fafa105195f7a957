# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site demo`, without its servers."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock, Mock

import pytest
import time_machine
from django.conf import settings

from evote import Office
from evote._core.manifest.hospital_election_drafts import replay_2024
from evote.box import BallotBox
from evote.credentials import Credential
from evote.notices import collect_notices
from support.django_in_process import site_application
from support.form_client import Tab
from support.site_commands import evote_site
from support.site_stages import (
    NOW,
    stage,
)
from voting_site import demo


@pytest.fixture
def mocks(monkeypatch: pytest.MonkeyPatch) -> Iterator[SimpleNamespace]:
    """What stands in for the site's server, for the provider's, and for the socket that finds their ports free."""
    mocks = SimpleNamespace(site=Mock(), provider=Mock(), sockets=MagicMock())
    monkeypatch.setattr("uvicorn.run", mocks.site)
    monkeypatch.setattr("voting_site.demo.openid_provider.serve_in_thread", mocks.provider)
    monkeypatch.setattr(demo, "socket", mocks.sockets)
    with time_machine.travel(NOW, tick=False):
        yield mocks


@pytest.mark.e2e
def test_site_demo_creates_and_serves_election(mocks: SimpleNamespace, tmp_path: Path) -> None:
    def visit(*_: object, host: str, port: int, **__: object) -> None:
        assert host == "127.0.0.1"
        pages.append(Tab(site_application(), f"http://localhost:{port}").visit("/sign-in/").text)

    pages: list[str] = []
    mocks.site.side_effect = visit
    said = evote_site("demo", tmp_path / "demo", "--template", "referendum", PARAMETERS="toy-512")
    assert "Staff number" in pages[0]
    assert "Use " not in pages[0].replace(
        "Use my passkey", ""
    )  # staff have no health professional's identity
    assert "Anna Lemaire: voter ID ANNA7K2M, number 12345" in said
    assert re.findall(r"Password of (\w+)", said) == ["president", "helper"]
    mocks.provider.assert_not_called()
    evote_site("demo", tmp_path / "demo")
    assert pages[1] == pages[0]  # the folder remembers its template
    with BallotBox.open(tmp_path / "demo" / "election") as box:
        assert box.status("1001") == {"referendum": "not voted"}
        assert box.turnout()["referendum"] > 10  # so that the result does not tell how the four voted
    evote_site("demo", tmp_path / "demo", "--count")
    record = tmp_path / "demo" / "election" / "record"
    for act in ("seal", "open", "close"):
        assert json.loads((record / f"{act}.json").read_bytes())["signatures"], act
    assert (record.parent / "published" / "record.tar").is_file()


@pytest.mark.e2e
def test_demo_with_credentials_prints_voting_codes_that_work_and_protect_nothing(
    mocks: SimpleNamespace, tmp_path: Path
) -> None:
    said = evote_site(
        "demo", tmp_path / "demo", "--credentials", "--template", "referendum", PARAMETERS="toy-512"
    )
    mocks.site.assert_called_once()
    assert "This server made these voting codes, so they protect nothing." in said
    code = re.search(r"number 12345, voting code (\S+)", said)[1]
    with BallotBox.open(tmp_path / "demo" / "election") as box:
        Credential.derive(code, box.public.manifest.issuer, "1001").verify_slot(
            box.public, box.slot("1001", "referendum")
        )
        assert box.turnout()["referendum"] > 10
    assert "The vote is closed and counted." in evote_site("demo", tmp_path / "demo", "--count")


def test_hospital_demo_offers_pro_sante_connect_sign_in(
    mocks: SimpleNamespace, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    def visit(*_: object, port: int, **__: object) -> None:
        assert (
            "Use Pro Santé Connect"
            in Tab(site_application(), f"http://localhost:{port}").visit("/sign-in/").text
        )

    folder = shutil.copytree(stage(tmp_path_factory, "open"), tmp_path / "demo")
    mocks.site.side_effect = visit
    evote_site("demo", folder)
    mocks.site.assert_called_once()
    mocks.provider.assert_called_once_with(demo.PROVIDER_PORT, folder / "voters.csv")


def test_restarted_demo_keeps_the_secret_under_which_browsers_hold_receipts(
    mocks: SimpleNamespace, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    found: list[str] = []
    mocks.site.side_effect = lambda *_, **__: found.append(settings.SECRET_KEY)
    for name in ("demo", "other"):
        shutil.copytree(stage(tmp_path_factory, "open"), tmp_path / name)
    for name in ("demo", "demo", "other"):
        evote_site("demo", tmp_path / name)
    assert found[0] == found[1] != found[2]
    assert (tmp_path / "demo" / "secret").stat().st_mode & 0o077 == 0


def test_demo_voting_codes_are_made_for_its_election(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for step in ("bind_professions", "hold_ceremony", "run_signed"):
        monkeypatch.setattr(demo, step, Mock())
    voters = "\n".join(demo.VOTERS.splitlines()[:2])
    with collect_notices() as noticed:
        demo.make_election(tmp_path / "election", "toy-512", voters, opens_in=60, credentials=True)
    assert "These keys were made for" not in " ".join(noticed.sentences)


def test_hospital_demo_names_no_real_trade_union(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for step in ("bind_professions", "hold_ceremony", "run_signed"):
        monkeypatch.setattr(demo, step, Mock())
    demo.make_election(tmp_path / "election", "toy-512", opens_in=60)
    lists = Office(tmp_path / "election").draft.contests[0].lists
    real = {name for one in replay_2024(0, "toy-512").contests[0].lists for name in (one.id, one.name)}
    assert not real & {name for one in lists for name in (one.id, one.name)}


def test_site_demo_fails_when_port_is_in_use(mocks: SimpleNamespace, tmp_path: Path) -> None:
    mocks.sockets.socket().__enter__().connect_ex.return_value = 0
    assert "is taken" in evote_site("demo", tmp_path / "demo", status=1)
    assert not (tmp_path / "demo").exists()


@pytest.mark.e2e
def test_site_demo_can_close_and_tally_vote_and_publish_results(
    mocks: SimpleNamespace, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    folder = shutil.copytree(stage(tmp_path_factory, "voted"), tmp_path / "demo")
    assert "--count needs the folder" in evote_site("demo", "--count", status=2)
    assert "The vote is closed and counted." in evote_site("demo", folder, "--count")
    assert (folder / "election" / "published" / "record.tar").is_file()
    mocks.site.assert_not_called()
