# SPDX-License-Identifier: GPL-3.0-or-later
"""STO-1: no argument that takes a folder accepts an address, makes a folder of it, or quotes it."""

from __future__ import annotations

from pathlib import Path
from secrets import token_hex

import pytest
from click.testing import CliRunner

from evote import Office, ParameterError
from evote.box import BallotBox
from evote.cli import main
from evote.issuer import Issuer
from evote.office.remote.exchange import Exchange
from evote.office.spare import attach_spare
from evote.storage.folder import FolderStorage
from evote.storage.folder_or_address import is_address
from evote.web import Elections
from support.small_election import make_draft

ADDRESS = "postgresql://user:hunter2@host/votes"
SITE = {"url": "http://localhost/votes", "sign_in": "/login"}
CALLS = {
    "Office.create": lambda where: Office.create(where, make_draft()),
    "Office.open": Office.open,
    "Exchange": Exchange,
    "BallotBox.open": BallotBox.open,
    "use_stores": lambda where: Office.create("vote", make_draft()).use_stores("", "", where),
    "attach_spare": lambda where: attach_spare(Office.create("vote", make_draft()).folder, where),
    "FolderStorage": FolderStorage,
    "Issuer.open": lambda where: Issuer.open(
        where, "a long passphrase", create_for="a.example/b"
    ).__enter__(),
    "backup_to": lambda where: Elections("votes", **SITE, backup_to=where, backup_key="ab" * 32),
    "spare": lambda where: Elections("votes", **SITE, spare=where),
}


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("kind", [str, Path])
@pytest.mark.parametrize("call", CALLS)
def test_address_is_refused_as_a_folder(call: str, kind: type) -> None:
    with pytest.raises(ParameterError, match="An address was given") as caught:
        CALLS[call](kind(ADDRESS))
    assert "hunter2" not in repr(caught.value) + str(caught.value)
    assert not list(Path().glob("postgresql*"))


@pytest.mark.parametrize("text", [f'"{ADDRESS}"', f"'{ADDRESS}'", "host=db dbname=votes password=hunter2"])
def test_malformed_address_is_refused_and_becomes_no_folder(text: str) -> None:
    with pytest.raises(ParameterError, match="postgresql://") as caught:
        Elections(text, **SITE, key=token_hex(32)).create("agm", make_draft(), voters={"1": "Ann"})
    assert "hunter2" not in repr(caught.value) + str(caught.value)
    assert not list(Path().iterdir())


@pytest.mark.parametrize("command", ["setup", "demo", "status", "verify", "ceremony"])
def test_command_refuses_an_address_as_its_folder(command: str) -> None:
    result = CliRunner().invoke(main, [command, ADDRESS])
    assert result.exit_code == 2
    assert ("belongs in EVOTE_DATABASE" if command == "status" else "An address was given") in result.output
    assert "hunter2" not in result.output
    assert not list(Path().iterdir())


@pytest.mark.parametrize(
    "text", ["sqlite:///votes.db", " MariaDB+pymysql://host/name", "jdbc:mysql://host/name"]
)
def test_address_is_recognised_before_and_after_its_slashes_collapse(text: str) -> None:
    assert is_address(text)
    assert is_address(Path(text))


@pytest.mark.parametrize(
    "text", ["", "votes", "C:/votes", "C:\\votes", "agm:2027", "/srv/agm:/votes", "10:30/votes"]
)
def test_folder_is_no_address(text: str) -> None:
    assert not is_address(text)
