# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote verify` for scripts and for people, and `evote tally finish` interrupted, repeated, and without the log's key."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from support.kills import SLOW, deaths
from support.ports import reserved_port

from .conftest import contents, run, succeed

REPORT = {"left_alone", "verified", "stage", "until", "election", "notes", "steps", "failures"}
REPORT |= {"minutes", "cancelled", "abandoned", "paper", "paper_ballots"}
STEP = {"number", "title", "checks", "checked", "count", "seconds"}
FAILURE = {"check", "subject", "detail"}


def verdict(record: Path, *options: str) -> tuple[int, dict]:
    result = run("verify", record, "--json", *options)
    assert result.exception is None or isinstance(result.exception, SystemExit)
    assert result.stdout.count("\n") == 1
    return result.exit_code, json.loads(result.stdout)


def assert_shape(answer: dict) -> None:
    assert set(answer) == REPORT
    assert isinstance(answer["verified"], bool)
    assert all(isinstance(note, str) for note in answer["notes"])
    assert [step["number"] for step in answer["steps"]] == list(range(1, len(answer["steps"]) + 1))
    for step in answer["steps"]:
        assert set(step) == STEP
        assert all(re.fullmatch(r"[A-Z]+(-\d+)?", check) for check in step["checks"])
        assert step["seconds"] >= 0
    for failure in answer["failures"]:
        assert set(failure) == FAILURE
        assert re.fullmatch(r"[A-Z]+-\d+", failure["check"])


def test_verify_accepts_finished_record_without_changing_it(at) -> None:
    record = at("ended") / "record"
    before = contents(record)
    status, answer = verdict(record)
    assert_shape(answer)
    assert (status, answer["verified"], answer["stage"], answer["failures"]) == (0, True, "end", [])
    assert len(answer["steps"]) == 15
    assert re.fullmatch("[0-9a-f]{64}", answer["election"])
    counts = {step["title"]: step["count"] for step in answer["steps"]}
    assert counts["Every ballot is canonical, known, proved and unique"] == 3
    assert contents(record) == before


def test_verify_prints_verdict_on_last_line(at) -> None:
    record = at("ended") / "record"
    said = succeed("verify", record)
    assert said.splitlines()[-1] == "VERIFIED"
    assert "Note: This is a test election: it binds nobody." in said
    (record / "README.txt").write_bytes(b"")
    result = run("verify", record)
    assert result.exit_code == 1
    assert result.stdout.splitlines()[-1] == "NOT VERIFIED"
    assert "FAILED REC-5  README.txt: " in result.stdout


REACHED = {"sealed": 1, "opened": 2, "voted": 2, "closed": 3, "quorum": 3, "ended": 4}
UNTIL = {"sealed": 1, "open": 2, "closed": 3, "end": 4}


@pytest.mark.e2e
@pytest.mark.parametrize("until", UNTIL)
@pytest.mark.parametrize("stage", REACHED)
def test_verify_until_passes_only_for_stages_record_has_reached(stages, stage, until) -> None:
    status, answer = verdict(stages[stage] / "record", "--until", until)
    assert_shape(answer)
    assert answer["until"] == until
    reached = REACHED[stage] >= UNTIL[until]
    assert (status == 0) == answer["verified"] == reached
    assert [one["check"] for one in answer["failures"]] == ([] if reached else ["END-1"])


@pytest.mark.parametrize("stage", ["sealed", "opened", "voted", "closed", "quorum"])
def test_verify_without_until_rejects_unfinished_record(stages, stage) -> None:
    status, answer = verdict(stages[stage] / "record")
    assert status == 1
    assert not answer["verified"]
    assert answer["until"] == "end"


def changed_ballot(record: Path) -> None:
    path = next((record / "ballots").rglob("*.p/*"))
    path.write_bytes(path.read_bytes().replace(b'"weight":1', b'"weight":2', 1))


def changed_result(record: Path) -> None:
    path = record / "results" / "one-all.json"
    value = json.loads(path.read_bytes())
    value["counts"] = [value["counts"][0] + 1, *value["counts"][1:]]
    path.write_text(json.dumps(value, sort_keys=True, separators=(",", ":")))


def changed_share(record: Path) -> None:
    path = record / "shares" / "one-all" / "moreau.json"
    shutil.copy(record / "shares" / "one-all" / "roux.json", path)


def unchanged(record: Path) -> None:
    """Leave the record as it is."""


@pytest.mark.parametrize("change", [changed_ballot, changed_result, changed_share])
def test_verify_rejects_altered_ballot_result_or_decryption_share(at, change) -> None:
    record = at("ended") / "record"
    change(record)
    status, answer = verdict(record)
    assert_shape(answer)
    assert (status, answer["verified"], bool(answer["failures"])) == (1, False, True)


def test_verify_rejects_record_with_unexpected_election_id(stages) -> None:
    record = stages["ended"] / "record"
    assert verdict(record, "--election", verdict(record)[1]["election"].upper())[0] == 0
    assert verdict(record, "--election", "00" * 32)[0] == 1
    assert run("verify", record, "--election", "00" * 31).exit_code == 2


@pytest.mark.sample("changed_ballot")
@pytest.mark.e2e
@pytest.mark.parametrize(
    "change",
    [
        unchanged,
        changed_ballot,
        pytest.param(changed_result, marks=pytest.mark.exhaustive),
        pytest.param(changed_share, marks=pytest.mark.exhaustive),
    ],
)
def test_verify_gives_same_verdict_under_python_optimise_flag(at, change) -> None:
    record = at("ended") / "record"
    change(record)
    answers = []
    for flags in ([], ["-O"]):
        command = [sys.executable, *flags, "-m", "evote", "verify", str(record), "--json"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        answer = json.loads(done.stdout)
        for step in answer["steps"]:
            step.pop("seconds")
        answers.append((done.returncode, done.stderr, answer))
    assert answers[0] == answers[1]
    assert answers[0][0] == (change is not unchanged)
    assert answers[0][1] == ""


@pytest.mark.e2e
def test_tally_finish_ends_log_and_verifies_record(at) -> None:
    folder = at("quorum")
    said = succeed("tally", "finish", folder)
    assert said.splitlines()[-1] == "VERIFIED"
    assert verdict(folder / "record")[0] == 0


def test_repeating_tally_finish_changes_nothing(at) -> None:
    folder = at("ended")
    before = contents(folder)
    succeed("tally", "finish", folder)
    assert contents(folder) == before


def test_tally_without_log_signing_key_writes_results_outside_unchanged_record(at, stages) -> None:
    folder = at("quorum")
    shutil.rmtree(folder / "private")
    before = contents(folder / "record")
    said = succeed("tally", "finish", folder)
    assert "Opened, log not ended" in said
    assert "  Valid votes: 2. Blank: 0.\n" in said
    assert contents(folder / "record") == before
    counts = json.loads((folder / "opened" / "results" / "one-all.json").read_bytes())["counts"]
    assert counts == [0, 1, 1, 0]
    assert verdict(folder / "record", "--until", "closed")[0] == 0
    assert verdict(folder / "record")[0] == 1
    succeed("minutes", folder, "--html", "--out", folder / "paper", "--lang", "en")
    assert "the count is next to the record" in (folder / "paper" / "minutes-en.html").read_text()
    opened, ended = (succeed("results", one, "--csv") for one in (folder, stages["ended"]))
    assert opened == ended.replace(",TEST,yes,yes,", ",TEST,yes,no,")  # verified, and not ended

    (folder / "record" / "checkpoint").write_text("damaged")
    assert run("minutes", folder, "--html", "--out", folder / "later", "--lang", "en").exit_code == 1
    assert "the count is next to the record" in (folder / "later" / "minutes-en.html").read_text()


def test_status_suggests_tally_finish_when_results_are_half_written(at) -> None:
    folder = at("quorum")
    shutil.rmtree(folder / "private")
    succeed("tally", "finish", folder)
    assert " minutes " in json.loads(succeed("status", folder, "--json"))["next"]
    (folder / "opened" / "minutes" / "two.json").unlink()  # the last one that is written
    assert " tally finish " in json.loads(succeed("status", folder, "--json"))["next"]


def test_tally_without_log_key_gives_same_results_as_normal_tally(at, stages) -> None:
    folder = at("quorum")
    shutil.rmtree(folder / "private")
    succeed("tally", "finish", folder)
    ended = stages["ended"] / "record"
    for kind in ("results", "seats", "minutes", "shares"):
        assert contents(folder / "opened" / kind) == contents(ended / kind)


@pytest.mark.exhaustive
@pytest.mark.parametrize("every", [11, SLOW])
@pytest.mark.parametrize(("step", "stage", "least"), [("start", "closed", 36), ("finish", "quorum", 150)])
def test_tally_step_completes_on_rerun_after_kill_at_any_write(
    stages, tmp_path, step, stage, least, every
) -> None:
    found = deaths(step, stages[stage], tmp_path / "work", every)
    assert len(found) >= least // every
    for one in found:
        assert (one["failures"], one["temporary"]) == ([], []), one


# Workers, clusters, earlier verifications


def test_verify_verdict_is_independent_of_worker_count(at) -> None:
    record = at("ended") / "record"
    assert [verdict(record, "--workers", count)[0] for count in ("1", "2")] == [0, 0]
    changed_ballot(record)
    answers = [verdict(record, "--workers", count) for count in ("1", "2")]
    assert answers[0][0] == answers[1][0] == 1
    assert answers[0][1]["failures"] == answers[1][1]["failures"]


def test_incremental_verification_reuses_result_of_earlier_verified_record(at, stages) -> None:
    older, newer = stages["voted"] / "record", at("ended") / "record"
    assert verdict(older, "--until", "open")[0] == 0
    status, answer = verdict(newer, "--since", str(older))
    assert (status, answer["failures"]) == (0, [])
    assert any("verified before" in note for note in answer["notes"])
    assert run("verify", older, "--since", newer, "--until", "open").exit_code == 3


def test_verify_detects_ballot_altered_after_earlier_successful_run(at) -> None:
    record = at("ended") / "record"
    assert verdict(record)[0] == 0
    changed_ballot(record)
    status, answer = verdict(record)
    assert status == 1
    assert "BRD-12" in {one["check"] for one in answer["failures"]}


@pytest.mark.parametrize(
    "options",
    [
        ("--workers", "0"),
        ("--workers", "many"),
        ("--bundles-from", "."),
        ("--since",),
        ("--dask", f"tcp://127.0.0.1:{reserved_port()}", "--since", "."),
    ],
)
def test_verify_with_invalid_options_exits_with_2(at, options) -> None:
    result = run("verify", at("ended") / "record", *options)
    assert result.exit_code == 2
    assert "Traceback" not in result.output
