# SPDX-License-Identifier: GPL-3.0-or-later
"""What a machine did is never said of a person, a ballot or a record (ANS-1), and how that is reported (ANS-2)."""

from __future__ import annotations

import asyncio
import json
import os
import shutil
import subprocess
import sys
from concurrent.futures.process import BrokenProcessPool
from dataclasses import replace
from importlib.metadata import entry_points
from io import FileIO
from pathlib import Path

import click
import httpx
import pytest

from answers.course import FIRST, NOW, Step, command
from answers.faults import Faults
from answers.sweep import ACCUSING
from evote import BallotBox, CouldNotCheck, audit_record
from evote.board import lookup
from evote.crypto import sealing
from evote.office import trustee
from evote.verify.work import certificate
from evote.web import create_app
from support.second_verifier import SECOND
from support.witnesses import answering, reply

DAY = 86_400


def failing(name: str, call: str = "open", error: str = "EMFILE", within: str = "") -> Faults:
    return Faults(lambda point: point.call == call and name in point.what and within in str(point.way), error)


@pytest.mark.parametrize(
    ("step", "fault"),
    [
        ("BallotBox.cast, suspended", ("amendments/1.json", "stat")),
        ("verify e/record --json", ("to_bytes Ballot", "document", "MemoryError")),
        ("verify e/record --json", ("to_bytes Ballot", "document", "KeyboardInterrupt")),
        ("withdraw e minutes", ("destroyed.json",)),
        ("verify e/record --until open --since", ("older/checkpoint",)),
        ("integrity", ("record/drill.json",)),
        ("integrity", ("record/tile/0",)),
        ("witness cosign", ("witness.json",)),
        ("tally start", ("log.key",)),
        ("check @code", ("record/ballots",)),
        ("share status", ("checked.json",)),
        ("archive verify", ("", "read", "EIO")),
        ("collect", ("stick/inbox/moreau/one-all.json",)),
    ],
    ids=str,
)
def test_one_fault_is_the_third_answer_and_leaves_no_trace(before, step, fault) -> None:
    step = before(step)
    with failing(*fault).armed():
        ending = step.run()
    assert ending.status == 3, ending
    assert not ACCUSING.search(ending.out + ending.err)
    assert step.run().status == step.status
    assert "alert" not in command("events e --json").out


def test_programs_are_told_in_json(before) -> None:
    step = before("verify e/record --json")
    with failing("seal.json").armed():
        told = json.loads(step.run().out)
    assert told == {
        "unchecked": "e/record/seal.json: cannot be read (Too many open files).",
        "verified": None,
    }


@pytest.mark.parametrize("moment", ["grows", "goes"])
def test_a_record_that_changes_while_it_is_read_is_not_wrong(before, moment) -> None:
    step = before("publish")
    change = step.run if moment == "grows" else lambda: Path("e").rename("elsewhere")
    with pytest.raises(CouldNotCheck, match="changed"):
        audit_record("e/record", until="open", progress=lambda *_: change())


def test_another_users_state_folder_changes_no_verdict(before, monkeypatch) -> None:
    step = before("verify e/record --json")

    def refusing(real):
        def call(path, *rest, **options):
            if str(path).startswith("state/"):
                raise PermissionError(13, "Permission denied", str(path))
            return real(path, *rest, **options)

        return call

    with monkeypatch.context() as patch:
        for name in ("stat", "open", "scandir", "mkdir"):
            patch.setattr(os, name, refusing(getattr(os, name)))
        ending = step.run()
    assert ending.status == 0
    assert "could not be checked against what you verified before" in ending.out


def test_the_evidence_of_a_fork_outlasts_upgrades_and_faults(before, monkeypatch) -> None:
    before("integrity")
    shutil.copytree("e", "fork")
    for folder in ("e", "fork"):
        Step(f"integrity {folder} --reason {folder}").run()
    assert "ANOTHER" not in command("verify e/record --until open").out
    with failing("record/tile", within="verify.work.certificate").armed() as faults:
        assert "ANOTHER" not in command("verify e/record --until open").out
    assert faults.struck
    monkeypatch.setattr(certificate, "software_digest", lambda: b"n" * 32)
    with failing("state/verified", within="verify.work.certificate").armed():
        command("verify fork/record --until open")
    for _ in range(2):
        assert "ANOTHER HISTORY" in command("verify fork/record --until open").out


def test_a_ballot_is_late_only_by_a_date_that_the_log_has_signed(before) -> None:
    check = before("check @reference")
    ahead, dispute = replace(check, at=NOW + DAY), Step("check --record e/record --dispute d", at=NOW + DAY)
    command(f"{check.name} --ballot ada.ballot --complain d")
    for ending in (ahead.run(), dispute.run()):
        assert ending.status == 3
        assert "Check your clock" in ending.out + ending.err
    Step("integrity e", at=NOW + DAY).run()  # the service says itself that it is so late
    assert (ahead.run().status, check.run().status) == (1, 0)
    assert "THE BOX WAS ALTERED" in dispute.run().out


@pytest.mark.parametrize("moment", ["begin_destruction", "finish_destruction"])
def test_nothing_is_stated_of_a_share_whose_stick_was_pulled_out(before, monkeypatch, moment) -> None:
    step, real = before("share destroy"), getattr(trustee, moment)
    statement = Path(f"e/inbox/{FIRST}/destroyed.json")

    def pulled(*given):
        Path("shares").rename("pocket")
        Path("shares").mkdir()  # where it was mounted
        return real(*given)

    with monkeypatch.context() as patch:
        patch.setattr(trustee, moment, pulled)
        assert step.run().status == 3
    assert step.run().status != 0
    assert not statement.exists()
    Path("pocket").replace("shares")
    assert step.run().status == 0
    assert statement.exists()
    assert not list(Path("shares").glob(f"*{FIRST}*"))


def test_a_damaged_statement_of_destruction_keeps_the_minutes(before) -> None:
    step = before("withdraw e minutes")
    Path(f"e/inbox/{FIRST}/destroyed.json").write_bytes(b"")
    assert "may have been destroyed" in step.run().err


@pytest.mark.parametrize("act", ["open e", "amend apply", "close"])
def test_an_act_that_was_interrupted_is_no_alert(before, act) -> None:
    step = before(act)
    written = {"open e": "open.json", "amend apply": "amendments/1.json", "close": "close.json"}[act]
    with Faults(lambda _: os.access(f"e/record/{written}", os.F_OK)).armed():
        assert step.run().status == 3
    assert f"run it again: evote {act}" in Step("integrity e").run().err
    assert step.run().status == 0
    assert "record-wrong" not in command("events e --json").out


def test_the_right_code_is_not_called_wrong_when_memory_is_short(before, monkeypatch) -> None:
    step = before("archive open-roll")
    monkeypatch.setattr(sealing, "_derive_key", lambda *_: bytearray(1 << 60))
    assert (step.run().status, "not enough memory" in step.run().err) == (3, True)


def test_a_server_without_descriptors_does_not_say_not_found(before, monkeypatch) -> None:
    before("tally start")
    real = os.open

    def short(path, *rest, **options):
        if str(path).endswith("record/checkpoint"):
            raise OSError(24, "Too many open files")
        return real(path, *rest, **options)

    with BallotBox.open("e") as box, monkeypatch.context() as patch:
        app = create_app(box, authenticate=lambda _: "", record=Path("e/record"), host="vote.example.org")
        get = httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://vote.example.org").get
        assert asyncio.run(get("/v1/record/checkpoint")).status_code == 200
        patch.setattr(os, "open", short)
        assert asyncio.run(get("/v1/record/checkpoint")).status_code == 503


@pytest.mark.parametrize("status", [200, 404, 503])
@pytest.mark.e2e
def test_the_second_verifier_takes_no_web_page_for_a_record(status) -> None:
    with answering(lambda handler: reply(handler, status, b"<html>Sign in", "text/html")) as address:
        run = subprocess.run(
            [sys.executable, SECOND.__file__, address, "--json"], capture_output=True, check=False
        )
    assert (run.returncode, json.loads(run.stdout)["verified"]) == (3, None)


def test_the_second_verifier_says_nothing_when_a_worker_is_killed(before) -> None:
    before("verify e/record --json")

    def killed(*_):
        raise BrokenProcessPool

    verifier = SECOND.Verifier(SECOND.Record("e/record"), "end", b"", killed)
    assert (verifier.verify(), verifier.findings, "BrokenProcessPool" in verifier.unchecked) == (
        False,
        [],
        True,
    )


def test_an_older_copy_is_no_evidence(before) -> None:
    before("close")
    assert command("verify older --until open --since e/record").status == 3
    Path("older/checkpoint").write_bytes(b"")
    assert command("verify e/record --until open --since older").status == 3


def test_a_user_without_a_home_verifies_and_decrypts(before, monkeypatch) -> None:
    step = before("tally decrypt")
    with monkeypatch.context() as patch:
        for name in ("HOME", "EVOTE_STATE_HOME", "XDG_STATE_HOME"):
            patch.delenv(name, raising=False)
        patch.setattr(os, "getuid", lambda: 54321)
        assert (command("verify e/record --until closed").status, step.run().status) == (0, 0)


@pytest.mark.parametrize(
    ("line", "status", "sentences"),
    [
        ("evote --help >/dev/full", 3, 1),
        ("evote verify e/record --json >/dev/full", 3, 1),
        ("evote results e --csv >&-", 0, 0),
        ("evote archive e --out b <&-", 1, 1),
        ("exec 3> >(true); wait $!; evote verify e/record >&3", 3, 0),
        ("ulimit -n 5; evote integrity e", 3, 1),
    ],
)
@pytest.mark.e2e
def test_streams_and_limits_of_a_real_process(before, line, status, sentences) -> None:
    before("archive e")
    script = line.replace("evote", str(Path(sys.executable).with_name("evote")))
    run = subprocess.run(["bash", "-c", script], capture_output=True, text=True, check=False)
    assert (run.returncode, run.stderr.count("evote: ")) == (status, sentences), run.stderr
    assert "Traceback" not in run.stderr
    assert "Exception" not in run.stderr


@pytest.mark.parametrize("file", ["record/.checkpoint", "entries/000.p/."])
@pytest.mark.parametrize("step", ["publish", "integrity"])
def test_an_interrupted_publication_is_no_wrong_record(before, step, file) -> None:
    step = before(step)
    with failing(file).armed():
        assert step.run().status == 3
    assert command("verify e/record --until open").status in (0, 3)
    Step("status e").run()
    assert command("verify e/record --until open").status == 0


def test_what_could_not_be_checked_hides_no_alert(before) -> None:
    step = before("integrity")
    Path("e/private/register.key").unlink()
    with failing("record/drill.json").armed():
        assert "service-key-missing" in step.run().out
    Path("e/record/close.json").write_text("junk")
    assert "record-wrong" in step.run().out


def test_a_share_that_was_only_moved_is_not_stated_to_be_destroyed(before) -> None:
    step, path = before("share destroy"), Path(f"shares/{FIRST}.share")
    assert Step(f"{step.name} --out words/x").run().status == 1
    with Faults(lambda point: (point.call, point.what) == ("replace", str(path))).armed():
        assert step.run().status == 3
    path.rename("pocket")
    assert step.run().status == 1
    assert not Path(f"e/inbox/{FIRST}/destroyed.json").exists()


def test_a_receipt_that_cannot_be_written_is_shown(before, monkeypatch) -> None:
    step = before("vote")
    with monkeypatch.context() as patch:
        patch.setattr("evote.cli.voter.say", lambda *_: Path("/dev/full").write_bytes(b"x"))
        Path("reference").write_text(step.run().err.partition("evote: ")[0])
    assert Step("check @reference --record e/record").run().status == 0


def test_a_program_that_loads_the_entry_point_gets_the_commands() -> None:
    assert isinstance(entry_points(group="console_scripts")["evote"].load(), click.Group)


def test_a_full_temporary_folder_gives_no_verdict(before, monkeypatch) -> None:
    step = before("verify e/record --json")
    monkeypatch.setattr(
        "evote.verify.work.ballots.SpooledTemporaryFile", lambda **_: FileIO("/dev/full", "r+")
    )
    assert step.run().status == 3


def test_a_reference_is_checked_while_a_publication_replaces_the_tiles(before, monkeypatch) -> None:
    step, real = before("publish"), lookup._place_of
    Path("e/record/tile/0/001").write_bytes(b"unfinished")
    assert Step("check @reference --record e/record").run().status == 3

    def overtaken(*given):
        monkeypatch.setattr(lookup, "_place_of", real)
        step.run()
        return real(*given)

    monkeypatch.setattr(lookup, "_place_of", overtaken)
    with BallotBox.open("e") as box:
        assert box.check_reference(Path("reference").read_text()).presence == "found"
