# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustee commands work without a network and with read-only or removed USB drives."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from cli.airgap import MachineApart, allows
from evote.office.trustee_usb_file_exchange import collect_posts, export_election
from support.honest_server import copy, tree
from support.ports import listening_socket

from .conftest import TRUSTEES, VOTES, code_of, run, succeed

pytestmark = pytest.mark.e2e

QUORUM = ("garnier", "moreau", "roux")


@pytest.fixture
def apart(tmp_path) -> MachineApart:
    return MachineApart(tmp_path / "own")


def shared(folder: Path, trustee: str) -> tuple[object, ...]:
    return "--share", folder / f"{trustee}.share", "--code-file", folder / f"{trustee}.code"


def test_airgap_fixture_blocks_and_logs_network_access(apart, record_property) -> None:
    """The means are real: not even a server of this test can be reached, and the attempt is noted."""
    record_property("means", apart.means)
    with listening_socket() as server:
        program = f"import socket; socket.create_connection({server.getsockname()})"
        assert "unreachable" in apart.python("-c", program).stderr
        assert "socket.getaddrinfo" in apart.attempts()
        if allows("-r", "-n", "-m"):  # -S leaves out the hook, so the namespace alone refuses
            assert "unreachable" in apart.python("-S", "-c", program).stderr
            interfaces = apart.python("-S", "-c", "import socket; print(len(socket.if_nameindex()))")
            assert interfaces.stdout.strip() == "1"  # the loopback, which is down


def test_ceremony_and_decryption_work_without_network(at, apart, tmp_path, record_property) -> None:
    """The dealer and one trustee work apart, the others in this process; the office's folder is not even there."""
    record_property("means", apart.means)
    office, stick, safe = at("ready"), tmp_path / "media" / "stick", tmp_path / "media" / "shares"
    shutil.rmtree(office / "ceremony")
    shutil.rmtree(office / "shares")
    codes = tmp_path / "codes"
    codes.write_text("".join(f"{trustee}\t{code_of(trustee)}\n" for trustee in TRUSTEES))

    def away(*commands: tuple[object, ...]) -> None:
        office.rename(tmp_path / "away")
        for command in commands:
            is_apart = "deal" in command or safe / "moreau.share" in command
            (apart.succeed if is_apart else succeed)(*command)
        (tmp_path / "away").rename(office)

    succeed("export", office, stick)
    away(("ceremony", "deal", stick, "--out", safe, "--codes", codes))
    for trustee in TRUSTEES:
        (safe / f"{trustee}.code").write_text(code_of(trustee))
    succeed("collect", office, stick)
    checks = [("ceremony", "check", stick, *shared(safe, trustee)) for trustee in TRUSTEES]
    away(*checks, *checks)
    succeed("collect", office, stick)
    succeed("ceremony", "drill", office)
    succeed("seal", office)
    succeed("open", office)
    for voter, contest, choice in VOTES:
        succeed("vote", office, "--voter", voter, "--contest", contest, "--choice", choice)
    succeed("close", office)
    succeed("tally", "start", office)
    succeed("export", office, stick)
    away(*(("tally", "decrypt", stick, *shared(safe, trustee)) for trustee in QUORUM))
    succeed("collect", office, stick)
    succeed("tally", "finish", office)
    succeed("verify", office / "record")
    assert apart.attempts() == ""
    minutes = json.loads((office / "record" / "minutes" / "one.json").read_bytes())
    assert {holder["machine"] for holder in minutes["key_holders"]} == {"own"}


# Media that are read-only


@pytest.fixture
def media(at, tmp_path) -> tuple[Path, Path, Path]:
    """An office after the closing, its stick, and a stick with the shares."""
    office, safe = at("closed"), tmp_path / "safe"
    succeed("tally", "start", office)
    shutil.move(office / "shares", safe)
    export_election(office, tmp_path / "stick")
    return office, tmp_path / "stick", safe


@pytest.mark.exhaustive
def test_key_share_check_and_decryption_work_with_read_only_media(media, tmp_path) -> None:
    office, stick, safe = media
    own = MachineApart(tmp_path / "own", read_only=(stick, safe))
    before, out = tree(stick) | tree(safe), tmp_path / "out"
    own.succeed("share", "show", safe / "moreau.share")
    own.succeed("share", "check", stick, *shared(safe, "moreau"), "--out", out)
    own.succeed("ceremony", "check", stick, *shared(safe, "petit"), "--out", out)
    for trustee in QUORUM:
        own.succeed("tally", "decrypt", stick, *shared(safe, trustee), "--out", out)
    assert tree(stick) | tree(safe) == before
    found = collect_posts(office, out)
    assert (len(found.brought), found.refused) == (8, [])
    assert (
        tmp_path / "own" / "state" / "served"
    ).is_dir()  # the memory of the shares is on the trustee's machine
    succeed("tally", "finish", office)


@pytest.mark.exhaustive  # always: a step of the drill among all that a trustee does, above
def test_key_drill_passes_with_read_only_usb_drives(at, tmp_path) -> None:
    office, stick, safe, out = at("undrilled"), tmp_path / "stick", tmp_path / "safe", tmp_path / "out"
    shutil.rmtree(office / "inbox", ignore_errors=True)
    shutil.move(office / "shares", safe)
    for _ in range(2):
        export_election(office, stick)
        own = MachineApart(tmp_path / "own", read_only=(stick, safe))
        for trustee in TRUSTEES:
            own.succeed("ceremony", "check", stick, *shared(safe, trustee), "--out", out)
        collect_posts(office, out)
    assert "with every required quorum" in succeed("ceremony", "drill", office)


@pytest.mark.exhaustive
def test_writing_to_read_only_medium_exits_with_one_line_error(media, tmp_path) -> None:
    _, stick, safe = media
    own = MachineApart(tmp_path / "own", read_only=(stick, safe))
    before = tree(safe)
    (tmp_path / "new").write_text("some other long code")
    for command, check in (
        (("tally", "decrypt", stick, *shared(safe, "moreau")), ""),
        (("share", "check", stick, *shared(safe, "moreau")), ""),
        (
            ("share", "recode", safe / "moreau.share", "--code-file", safe / "moreau.code",
             "--new-code-file", tmp_path / "new"),
            "KEY-11",
        ),
    ):  # fmt: skip
        refused = own.evote(*command)
        assert refused.returncode == (1 if check == "KEY-12" else 3)
        assert refused.stderr.startswith("evote: ")
        assert refused.stderr.count("\n") == 1
        assert "Read-only" in refused.stderr
        assert f"[{check}]" in refused.stderr or not check
    assert tree(safe) == before


@pytest.mark.exhaustive
def test_destroying_key_share_on_read_only_drive_requires_manual_destruction_flag(at, tmp_path) -> None:
    office, safe = at("ended"), tmp_path / "safe"
    shutil.move(office / "shares", safe)
    own = MachineApart(tmp_path / "own", read_only=(safe,))
    refused = own.evote("share", "destroy", office, *shared(safe, "moreau"))
    assert (refused.returncode, "[KEY-12]" in refused.stderr) == (1, True)
    assert not (office / "inbox" / "moreau" / "destroyed.json").exists()
    assert "in front of the committee" in own.succeed(
        "share", "destroy", office, *shared(safe, "moreau"), "--by-hand"
    )
    assert (office / "inbox" / "moreau" / "destroyed.json").exists()


def test_collect_works_from_read_only_usb_drive(media, tmp_path) -> None:
    office, stick, safe = media
    for trustee in QUORUM:
        succeed("tally", "decrypt", stick, *shared(safe, trustee))
    before = tree(stick)
    own = MachineApart(tmp_path / "own", read_only=(stick,))
    assert own.succeed("collect", office, stick).count("Collected") == 6
    assert tree(stick) == before


# A stick that is pulled out


@pytest.mark.sample("9")
@pytest.mark.parametrize(
    "reads",
    [
        1,
        9,
        pytest.param(0, marks=pytest.mark.exhaustive),
        pytest.param(3, marks=pytest.mark.exhaustive),
        pytest.param(20, marks=pytest.mark.exhaustive),
    ],
)
def test_decryption_succeeds_on_rerun_after_usb_drive_removal(media, tmp_path, reads: int) -> None:
    """One sentence, nothing posted that is half; with the stick put back the same command goes on."""
    office, stick, safe = media
    pulled = MachineApart(tmp_path / "own", pulled=stick, reads=reads)
    refused = pulled.evote("tally", "decrypt", stick, *shared(safe, "moreau"), "--out", tmp_path / "out")
    if refused.returncode:
        assert refused.stderr.startswith("evote: ")
        assert "Traceback" not in refused.stderr
        assert refused.stderr.count("\n") == 1
    MachineApart(tmp_path / "own").succeed(
        "tally", "decrypt", stick, *shared(safe, "moreau"), "--out", tmp_path / "out"
    )
    found = collect_posts(office, tmp_path / "out")
    assert (len(found.brought), found.refused) == (2, [])


@pytest.mark.sample("5")
@pytest.mark.parametrize("reads", [0, 2, 5])
def test_collect_exits_with_3_on_usb_drive_removal_and_succeeds_on_rerun(media, tmp_path, reads: int) -> None:
    office, stick, safe = media
    for trustee in QUORUM:
        succeed("tally", "decrypt", stick, *shared(safe, trustee))
    refused = MachineApart(tmp_path / "own", pulled=stick, reads=reads).evote("collect", office, stick)
    assert refused.returncode == 3
    assert "is not responding" in refused.stdout + refused.stderr
    assert "Traceback" not in refused.stderr
    assert run("collect", office, stick).exit_code == 0
    succeed("tally", "finish", copy(office, tmp_path / "again"))
