# SPDX-License-Identifier: GPL-3.0-or-later
"""REC-1: key shares, lists and documents are not written into a public record."""

from __future__ import annotations

import errno
import shutil
from functools import partial
from unittest.mock import patch

import click
import pytest

from evote import Office
from evote._core.manifest.templates import small_list_election
from evote.cli import main
from evote.cli.terminal.i18n import Misuse
from evote.errors import CouldNotCheck, ParameterError
from evote.office.ceremony.dealer_key_generation import RandomCodes
from evote.office.ceremony.share_handover import write_share
from evote.office.wizard.prompts import ask_folder
from evote.storage.election.outside_record import verify_outside_record
from support.honest_server import tree
from support.small_election import OPENS

from .conftest import run, write_codes
from .scripted_answers import answering


@pytest.fixture
def office(tmp_path):
    return Office.create(tmp_path / "e", small_list_election(OPENS).replace(parameters="toy-512"))


def commands_below(command):
    yield command
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from commands_below(command.get_command(context, name))


@pytest.mark.parametrize("by_link", [False, True])
@pytest.mark.parametrize("one_by_one", [False, True])
def test_shares_are_not_dealt_into_a_record_yet_to_be_sealed(office, tmp_path, by_link, one_by_one) -> None:
    folder = office.record / "shares"
    if by_link:
        office.record.mkdir(exist_ok=True)
        (tmp_path / "link").symlink_to(office.record)
        folder = tmp_path / "link" / "shares"
    with pytest.raises(ParameterError, match="public record"):
        office.deal_keys(
            RandomCodes(office.draft), partial(write_share, folder=folder) if one_by_one else folder
        )
    assert not list(tmp_path.rglob("*.share"))
    assert office.deal_keys(RandomCodes(office.draft), tmp_path / "record")  # a name alone makes no record


def test_every_option_that_writes_refuses_a_copy_of_a_record(stages, tmp_path) -> None:
    record = shutil.copytree(stages["ended"] / "record", tmp_path / "site")
    options = [
        option
        for command in commands_below(main)
        for option in command.params
        if isinstance(option, click.Option) and isinstance(option.type, click.Path)
        if {"--out", "--saved", "--medium", "--secret"} & set(option.opts)
        or (option.help or "").startswith(("Write ", "Save ", "Keep "))
    ]
    assert len(options) > 25
    for option in options:
        with pytest.raises(Misuse):
            option.type.convert(str(record / "new" / "list.csv"), option, None)
        option.type.convert(str(tmp_path / "list.csv"), option, None)


def test_command_refuses_before_it_changes_anything(at) -> None:
    folder = at("ended")
    before = tree(folder)
    said = run("minutes", folder, "--html", "--out", folder / "record" / "printed")
    assert (said.exit_code, "choose a place outside it" in said.stderr, tree(folder)) == (2, True, before)


def test_file_in_place_of_a_folder_is_named_as_the_cause(at, tmp_path) -> None:
    (plain := tmp_path / "plain").write_text("")
    codes = write_codes(tmp_path / "codes")
    said = run("ceremony", "deal", at("ready"), "--again", "--codes", codes, "--out", plain / "shares")
    assert f"{plain}: Not a directory" in said.stderr


def test_archive_is_not_written_into_the_record(at) -> None:
    office = Office.open(at("ended"))
    keepers = {"president": "what the president keeps", "secretary": "another good code"}
    with pytest.raises(ParameterError, match="public record"):
        office.archive(office.record / "archive.tar", keepers)


def test_session_asks_again_for_a_folder_in_a_record(office, tmp_path) -> None:
    with answering(office.record / "shares", tmp_path) as dialogue:
        assert ask_folder("Where?", "share") == tmp_path
    assert "public record" in dialogue.text


def test_folder_that_this_user_cannot_search_is_no_record(tmp_path) -> None:
    denied = PermissionError(errno.EACCES, "Permission denied")
    with patch("os.stat", side_effect=denied) as stat:
        verify_outside_record(tmp_path / "list.csv")
    assert stat.called


def test_failing_disk_does_not_pass_for_a_place_outside_the_record(tmp_path) -> None:
    with patch("os.stat", side_effect=OSError(errno.EIO, "I/O error")), pytest.raises(CouldNotCheck):
        verify_outside_record(tmp_path / "list.csv")
