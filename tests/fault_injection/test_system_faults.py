# SPDX-License-Identifier: GPL-3.0-or-later
"""System faults are reported as "could not be checked", never as a verdict (ANS-1, ANS-2)."""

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

from evote import BallotBox, CouldNotCheck, audit_record
from evote._core.crypto import password_encryption
from evote.office.trustee import api as trustee_api
from evote.storage.election import ballot_lookup
from evote.verify.parallel import cache
from evote.web import create_app
from fault_injection.faults import Faults
from fault_injection.scenario import FIRST_TRUSTEE, NOW, Step, command
from fault_injection.sweep import ACCUSING
from support.second_verifier import SECOND
from support.witnesses import answering, reply

DAY = 86_400


def failing(name: str, call: str = "open", error: str = "EMFILE", within: str = "") -> Faults:
    """Return a fault for the first such call on a file whose name contains `name`, made from a module `within`."""
    return Faults(
        lambda point: point.call == call and name in point.what and within in str(point.stack), error
    )


@pytest.mark.resilience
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
def test_system_fault_exits_3_without_alert_and_retry_succeeds(before, step, fault) -> None:
    step = before(step)
    with failing(*fault).armed():
        result = step.run()
    assert result.status == 3, result
    assert not ACCUSING.search(result.out + result.err)
    assert step.run().status == step.status
    assert "alert" not in command("events e --json").out


def test_verify_json_reports_io_error_as_unchecked(before) -> None:
    step = before("verify e/record --json")
    with failing("seal.json").armed():
        output = json.loads(step.run().out)
    assert output == {
        "unchecked": "e/record/seal.json: cannot be read (Too many open files).",
        "verified": None,
    }


@pytest.mark.parametrize("moment", ["grows", "goes"])
def test_record_changing_during_audit_raises_could_not_check(before, moment) -> None:
    step = before("publish")
    change = step.run if moment == "grows" else lambda: Path("e").rename("elsewhere")
    with pytest.raises(CouldNotCheck, match="changed"):
        audit_record("e/record", until="open", progress=lambda *_: change())


def test_verify_succeeds_with_note_when_state_folder_is_unreadable(before, monkeypatch) -> None:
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
        result = step.run()
    assert result.status == 0
    assert "could not be checked against what you verified before" in result.out


def test_log_fork_evidence_survives_upgrades_and_io_faults(before, monkeypatch) -> None:
    before("integrity")
    shutil.copytree("e", "fork")
    for folder in ("e", "fork"):
        Step(f"integrity {folder} --reason {folder}").run()
    assert "ANOTHER" not in command("verify e/record --until open").out
    with failing("record/tile", within="verify.parallel.cache").armed() as faults:
        assert "ANOTHER" not in command("verify e/record --until open").out
    assert faults.injected
    monkeypatch.setattr(cache, "first_software_digest", lambda: b"n" * 32)
    with failing("state/verified", within="verify.parallel.cache").armed():
        command("verify fork/record --until open")
    for _ in range(2):
        assert "ANOTHER HISTORY" in command("verify fork/record --until open").out


def test_ballot_is_declared_missing_only_when_signed_log_time_is_past_its_deadline(before) -> None:
    check = before("check @reference")
    ahead, dispute = replace(check, at=NOW + DAY), Step("check --record e/record --dispute d", at=NOW + DAY)
    command(f"{check.name} --ballot ada.ballot --complain d")
    for result in (ahead.run(), dispute.run()):
        assert result.status == 3
        assert "Check your clock" in result.out + result.err
    Step("integrity e", at=NOW + DAY).run()  # the log now holds an event with that late time
    assert (ahead.run().status, check.run().status) == (1, 0)
    assert "THE BOX WAS ALTERED" in dispute.run().out


@pytest.mark.parametrize("moment", ["begin_destruction", "finish_destruction"])
def test_share_destroy_posts_no_statement_if_usb_drive_is_removed(before, monkeypatch, moment) -> None:
    step, real = before("share destroy"), getattr(trustee_api, moment)
    statement = Path(f"e/inbox/{FIRST_TRUSTEE}/destroyed.json")

    def pulled(*given):
        Path("shares").rename("pocket")
        Path("shares").mkdir()  # where it was mounted
        return real(*given)

    with monkeypatch.context() as patch:
        patch.setattr(trustee_api, moment, pulled)
        assert step.run().status == 3
    assert step.run().status != 0
    assert not statement.exists()
    Path("pocket").replace("shares")
    assert step.run().status == 0
    assert statement.exists()
    assert not list(Path("shares").glob(f"*{FIRST_TRUSTEE}*"))


def test_damaged_share_destruction_statement_blocks_withdrawing_minutes(before) -> None:
    step = before("withdraw e minutes")
    Path(f"e/inbox/{FIRST_TRUSTEE}/destroyed.json").write_bytes(b"")
    assert "may have been destroyed" in step.run().err


@pytest.mark.resilience
@pytest.mark.parametrize("act", ["open e", "amend apply", "close"])
def test_interrupted_opening_amendment_or_closing_raises_no_alert_and_can_be_rerun(before, act) -> None:
    step = before(act)
    written = {"open e": "open.json", "amend apply": "amendments/1.json", "close": "close.json"}[act]
    with Faults(lambda _: os.access(f"e/record/{written}", os.F_OK)).armed():
        assert step.run().status == 3
    assert f"run it again: evote {act}" in Step("integrity e").run().err
    assert step.run().status == 0
    assert "record-wrong" not in command("events e --json").out


def test_out_of_memory_in_key_derivation_is_not_reported_as_wrong_password(before, monkeypatch) -> None:
    step = before("archive open-roll")
    monkeypatch.setattr(password_encryption, "_derive_key", lambda *_: bytearray(1 << 60))
    assert (step.run().status, "not enough memory" in step.run().err) == (3, True)


def test_web_api_returns_503_when_file_descriptors_run_out(before, monkeypatch) -> None:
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
def test_second_verifier_gives_no_verdict_on_html_response(status) -> None:
    with answering(lambda handler: reply(handler, status, b"<html>Sign in", "text/html")) as address:
        run = subprocess.run(
            [sys.executable, SECOND.__file__, address, "--json"], capture_output=True, check=False
        )
    assert (run.returncode, json.loads(run.stdout)["verified"]) == (3, None)


@pytest.mark.resilience
def test_second_verifier_gives_no_verdict_when_worker_is_killed(before) -> None:
    before("verify e/record --json")

    def killed(*_):
        raise BrokenProcessPool

    verifier = SECOND.Verifier(SECOND.Record("e/record"), "end", b"", killed)
    assert (verifier.verify(), verifier.findings, "BrokenProcessPool" in verifier.unchecked) == (
        False,
        [],
        True,
    )


def test_incremental_verification_is_inconclusive_on_stale_or_damaged_record_copy(before) -> None:
    before("close")
    assert command("verify older --until open --since e/record").status == 3
    Path("older/checkpoint").write_bytes(b"")
    assert command("verify e/record --until open --since older").status == 3


def test_user_without_home_folder_can_verify_and_decrypt(before, monkeypatch) -> None:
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
@pytest.mark.exhaustive
def test_cli_exits_without_traceback_on_broken_streams_or_descriptor_limit(
    before, line, status, sentences
) -> None:
    before("archive e")
    script = line.replace("evote", str(Path(sys.executable).with_name("evote")))
    run = subprocess.run(["bash", "-c", script], capture_output=True, text=True, check=False)
    assert (run.returncode, run.stderr.count("evote: ")) == (status, sentences), run.stderr
    assert "Traceback" not in run.stderr
    assert "Exception" not in run.stderr


@pytest.mark.exhaustive
@pytest.mark.parametrize("file", ["record/.checkpoint", "entries/000.p/."])
@pytest.mark.parametrize("step", ["publish", "integrity"])
def test_interrupted_publication_does_not_make_record_invalid(before, step, file) -> None:
    step = before(step)
    with failing(file).armed():
        assert step.run().status == 3
    assert command("verify e/record --until open").status in (0, 3)
    Step("status e").run()
    assert command("verify e/record --until open").status == 0


def test_unreadable_file_does_not_suppress_integrity_alerts(before) -> None:
    step = before("integrity")
    Path("e/private/register.key").unlink()
    with failing("record/drill.json").armed():
        assert "service-key-missing" in step.run().out
    Path("e/record/close.json").write_text("junk")
    assert "record-wrong" in step.run().out


def test_share_destroy_posts_no_statement_for_merely_moved_key_share(before) -> None:
    step, path = before("share destroy"), Path(f"shares/{FIRST_TRUSTEE}.share")
    assert Step(f"{step.name} --out words/x").run().status == 1
    with Faults(lambda point: (point.call, point.what) == ("replace", str(path))).armed():
        assert step.run().status == 3
    path.rename("pocket")
    assert step.run().status == 1
    assert not Path(f"e/inbox/{FIRST_TRUSTEE}/destroyed.json").exists()


def test_vote_prints_receipt_to_stderr_when_output_fails(before, monkeypatch) -> None:
    step = before("vote")
    with monkeypatch.context() as patch:
        patch.setattr("evote.cli.voter.say", lambda *_: Path("/dev/full").write_bytes(b"x"))
        Path("reference").write_text(step.run().err.partition("evote: ")[0])
    assert Step("check @reference --record e/record").run().status == 0


def test_console_entry_point_loads_as_click_group() -> None:
    assert isinstance(entry_points(group="console_scripts")["evote"].load(), click.Group)


def test_verify_gives_no_verdict_when_temporary_folder_is_full(before, monkeypatch) -> None:
    step = before("verify e/record --json")
    monkeypatch.setattr("evote.verify.log_audit.SpooledTemporaryFile", lambda **_: FileIO("/dev/full", "r+"))
    assert step.run().status == 3


def test_reference_check_finds_ballot_during_concurrent_publication(before, monkeypatch) -> None:
    step, real = before("publish"), ballot_lookup._index_of
    Path("e/record/tile/0/001").write_bytes(b"unfinished")
    assert Step("check @reference --record e/record").run().status == 3

    def overtaken(*given):
        monkeypatch.setattr(ballot_lookup, "_index_of", real)
        step.run()
        return real(*given)

    monkeypatch.setattr(ballot_lookup, "_index_of", overtaken)
    with BallotBox.open("e") as box:
        assert box.check_reference(Path("reference").read_text()).presence == "found"
