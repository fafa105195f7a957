# SPDX-License-Identifier: GPL-3.0-or-later
"""ANS-7: a mistyped path is a usage error, not a verdict. ANS-2: with --json, errors are JSON too."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator
from contextlib import chdir

import click
import pytest

from evote import StateError, Trustee
from evote.cli import main

from .conftest import code_of, contents, run, succeed

MISTYPED = (
    "verify recrod",
    "verify shares",
    "verify manifest.json",
    "verify .",
    "verify recrod --explain SEL",
    "verify record --since oldre",
    "check 4Z38-PVJZ-0000 --record recrod",
    "check zz --record record",
    "check --dispute dsipute.json --record record",
    "attendance check prof.json --record record",
    "attendance check manifest.json --record recrod",
    "attendance check-list lsit.csv --record record",
    "archive verify bundel.tar",
    "integrity elcetion",
    "integrity record",
    "seal elcetion --check",
    "share status elcetion",
)


def test_mistyped_argument_exits_with_2_and_changes_nothing(at) -> None:
    folder = at("closed")
    before = contents(folder)
    with chdir(folder):
        results = {line: run(*shlex.split(line)) for line in MISTYPED}
    assert {line: (one.exit_code, one.stdout, one.stderr.count("\n")) for line, one in results.items()} == (
        dict.fromkeys(MISTYPED, (2, "", 1))
    )
    assert "its record is record" in results["verify ."].stderr
    assert contents(folder) == before


def test_loading_trustee_from_mistyped_path_raises_not_an_election_folder_error(stages, tmp_path) -> None:
    with pytest.raises(StateError, match="elcetion is not an election folder"):
        Trustee.open(tmp_path / "elcetion", stages["sealed"] / "shares" / "moreau.share", code_of("moreau"))


def commands_with_json(command: click.Command = main, *path: str) -> Iterator[tuple[str, ...]]:
    if any("--json" in option.opts for option in command.params):
        yield path
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from commands_with_json(command.get_command(context, name), *path, name)


def test_every_json_command_prints_usage_error_as_json() -> None:
    paths = list(commands_with_json())
    assert {("verify",), ("results",), ("share", "status")} < set(paths)
    for path in paths:
        result = run(*path, "--no-such-option", "--json")
        answer = json.loads(result.stdout)
        assert (result.exit_code, answer["verified"]) == (2, None), path
        assert "--no-such-option" in answer["refused"]


@pytest.mark.parametrize(
    "command", ["status", "events", "roll show", "results", "purge", "integrity", "share status", "verify"]
)
def test_json_error_output_is_english_in_every_language(command, tmp_path) -> None:
    english, french = (run(*command.split(), tmp_path, "--json", "--lang", one) for one in ("en", "fr"))
    answer = json.loads(english.stdout)
    assert english.exit_code in (1, 2)
    assert (set(answer), answer["verified"]) == ({"refused", "check", "subject", "verified"}, None)
    assert answer["refused"] in english.stderr
    assert french.stdout == english.stdout


def test_invalid_attendance_proof_prints_json_with_verified_false(at, tmp_path) -> None:
    folder, proof = at("closed"), tmp_path / "proof.json"
    succeed("attendance", "prove", folder, "--voter", "cyd", "--contest", "one", "--out", proof)
    proof.write_bytes(proof.read_bytes().replace(b'"present":false', b'"present":true'))
    result = run("attendance", "check", proof, "--record", folder / "record", "--json")
    answer = json.loads(result.stdout)
    assert (result.exit_code, answer["verified"], answer["check"]) == (1, False, "ATT-6")


def test_applying_amendment_with_signed_flag_requires_bureau_signatures(at) -> None:
    folder = at("opened")
    succeed("suspend", folder, "--reason", "A mistake")
    assert "[ACT-8]" in run("amend", "apply", folder, "--signed").stderr


@pytest.mark.e2e
@pytest.mark.parametrize("name", ["close.json", "minutes.json", "end.json"])
def test_tally_finish_command_repairs_emptied_record_file_and_verifies(at, name) -> None:
    folder = at("ended")
    (folder / "record" / name).write_bytes(b"")
    assert "\nVERIFIED" in succeed("tally", "finish", folder)
