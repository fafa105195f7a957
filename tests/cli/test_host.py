# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote host`, and the folders that are meant for it."""

from __future__ import annotations

import secrets

import pytest

from cli.conftest import TRUSTEES, run
from evote.web import Elections

SITE = "https://example.org/votes"
URL = f"{SITE}/agm"


@pytest.fixture(autouse=True)
def votes(tmp_path, monkeypatch) -> Elections:
    address = f"sqlite:///{tmp_path}/votes.db"
    monkeypatch.setenv("EVOTE_DATABASE", address)
    monkeypatch.setenv("EVOTE_KEY", secrets.token_hex(32))
    return Elections(address, url=SITE, sign_in="/")


def tokens(printed: str) -> dict[str, str]:
    return dict(line.split(f" {URL}/trustee/#") for line in printed.splitlines())


def test_folder_with_tested_key_gets_a_board_and_links(at, votes) -> None:
    result = run("host", at("ready"), URL)
    links = tokens(result.stdout)
    assert tuple(links) == TRUSTEES, result.output
    assert [votes["agm"].identify(token) for token in links.values()] == list(TRUSTEES)
    assert votes["agm"].status().stage == "seal"
    assert "id on the roll, such as ada, bea" in result.stderr
