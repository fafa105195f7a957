# SPDX-License-Identifier: GPL-3.0-or-later
"""`prepare_duty` and `Trustee.perform`, their receipts (CKP-2) and memory."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from evote import (
    CouldNotCheck,
    ParameterError,
    Receipt,
    Reference,
    StateError,
    Trustee,
    VerificationError,
)
from evote.office import RemoteElection, Task, prepare_duty
from evote.office.trustee.decisions import read_decisions
from evote.office.trustee.memory import TrusteeMemory
from evote.office.trustee.proposal import Proposal
from evote.office.trustee.receipts import MAX_RECEIPTS_BYTES
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage import MemoryStorage, StoragePath
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from support.hosted import CODE, HostedElection
from support.remote_in_process import answering_with
from support.shared import built_once
from support.trustee_front_ends import DECISION, DUTY_AT, at, link

__all__ = ["at"]
OTHER_BOX = "b" * 64


def sync(hosted: HostedElection, copy: Path | str) -> None:
    with answering_with(hosted.app):
        RemoteElection(link(hosted, "alice")).sync(copy)


def alice(hosted: HostedElection, **options) -> Trustee:
    """Return Alice with a copy from the server."""
    sync(hosted, "copy")
    return Trustee.open("copy", hosted.share_file("alice"), CODE, **options)


@pytest.fixture
def trustee(at, tmp_path_factory) -> Trustee:
    """Alice with a copy of the closed election, which is downloaded once for all tests."""
    hosted = at("closed")
    synced = built_once(tmp_path_factory, "alices-copy", lambda root: sync(hosted, root / "copy"))
    shutil.copytree(synced / "copy", "copy")
    return Trustee.open("copy", hosted.share_file("alice"), CODE)


def decryption(trustee: Trustee) -> Task:
    return prepare_duty(trustee.folder, "decrypt", trustee.file)


def settled(task: Task) -> Task:
    return task.with_fingerprints([]).with_decision(DECISION, "voting-codes")


def refusal(action, *arguments, error=StateError, **options) -> str:
    with pytest.raises(error) as raised:
        action(*arguments, **options)
    return raised.value.check


def test_share_is_used_only_once_nothing_is_needed(at) -> None:
    trustee = alice(at("closed"))
    (duty,) = trustee.duties()
    task = prepare_duty(trustee.folder, duty, trustee.file)
    assert task.needs == ("fingerprints", "voting-codes")
    assert task.fingerprint in task.summary("fr")
    assert refusal(trustee.perform, task) == "RMT-11"
    assert refusal(trustee.perform, task.with_fingerprints(task.fingerprint)) == "ELG-11"
    assert trustee.duties()
    assert all(map(Path.is_file, trustee.perform(settled(task))))
    assert not trustee.duties()


def test_office_checks_the_voting_codes_with_its_own_list(at) -> None:
    task = prepare_duty((hosted := at("closed")).folder, "decrypt", None, clock=hosted.clock)
    assert task.needs == ("voting-codes",)
    assert task.with_issuer_files("letters").credentials.marks == 1


@pytest.mark.parametrize("finding", ["receipt", "fingerprint"])
def test_finding_in_another_window_stops_a_task_that_was_ready(trustee, finding: str) -> None:
    ready = settled(decryption(trustee))
    if finding == "receipt":
        decryption(trustee).with_receipts(Path("missing.txt").read_text())
    else:  # a text that is no fingerprint must not hide the difference
        assert refusal(decryption(trustee).with_fingerprints, ["oops", OTHER_BOX]) == "RMT-11"
    rule = "CKP-3" if finding == "receipt" else "RMT-11"
    assert refusal(trustee.perform, ready) == rule


def test_memory_beside_a_share_counts_for_a_task_that_was_prepared_without_it(trustee) -> None:
    file = StoragePath(MemoryStorage({"share": trustee.file.read_bytes()})) / "share"
    decryption(in_memory := Trustee.open("copy", file, CODE)).with_receipts(Path("missing.txt").read_text())
    assert refusal(in_memory.perform, settled(prepare_duty("copy", "decrypt", None))) == "CKP-3"


def test_only_the_decision_with_which_the_share_is_used_is_kept(trustee) -> None:
    task = decryption(trustee).with_fingerprints([])
    task.with_decision("With a typo.")
    trustee.perform(task.with_decision(DECISION, language="en"))
    assert [line.rpartition(": ")[2] for line in read_decisions(trustee.folder, task.election)] == [DECISION]


def test_receipts_may_be_given_as_objects(trustee) -> None:
    task, reference = decryption(trustee), Reference.parse(Path("found.txt").read_text())
    assert task.with_receipts(reference).with_receipts([Receipt(reference, "")]).receipts == (
        "found",
        "found",
    )


def test_remembered_receipt_stops_the_count_even_if_it_no_longer_verifies(trustee) -> None:
    task, reference = decryption(trustee), Reference.parse(Path("missing.txt").read_text())
    TrusteeMemory(task.election, None).add_missing([str(replace(reference, key_id=bytes(4)))])
    assert task.needs[0] == "missing-ballots"


def test_closing_root_is_no_fingerprint_on_a_copy_from_a_server(trustee) -> None:
    task = decryption(trustee)
    assert refusal(task.with_fingerprints, task.closing.root) == "RMT-11"


def test_found_receipt_is_stored_nowhere(trustee, tmp_path: Path) -> None:
    task, reference = decryption(trustee), Path("found.txt").read_text().split()[-1]
    before = {path: path.stat().st_mtime_ns for path in tmp_path.rglob("*")}
    task = task.with_receipts(f"{reference[:90]}\n{reference[:70]}\r\n> {reference[70:]}")
    assert task.receipts == task.with_receipts(" \n").receipts == ("invalid", "found")
    assert before == {path: path.stat().st_mtime_ns for path in tmp_path.rglob("*")}


def test_unwritable_state_folder_is_reported_and_hides_nothing(trustee, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "code"))  # a file
    task = decryption(trustee).with_receipts(Path("missing.txt").read_text())
    assert task.summary().count("will not be remembered") == 1
    assert refusal(task.with_fingerprints, OTHER_BOX) == "RMT-11"
    assert decryption(trustee).needs == ("missing-ballots", "difference", "voting-codes")


@pytest.mark.parametrize("suffix", ["", ".missing", ".differs"])
def test_damaged_memory_gives_no_verdict(trustee, tmp_path: Path, suffix: str) -> None:
    task = decryption(trustee)
    (tmp_path / "state/boxes" / f"{task.election.keys.digest().hex()}{suffix}").write_bytes(b"\xff")
    assert refusal(decryption, trustee, error=CouldNotCheck) == "RMT-11"


def test_callers_mistakes_are_no_verdict(trustee) -> None:
    task = decryption(trustee)
    both = task.with_receipts(Path("missing.txt").read_text())
    for action, argument in (
        (both.with_decision, "Which of the two?"),
        (task.with_decision, " "),
        (task.with_fingerprints, OTHER_BOX[:16]),
        (task.with_receipts, "A" * (MAX_RECEIPTS_BYTES + 1)),
        (task.with_receipts, [None]),
        (task.with_receipts, Path("found.txt")),
        (trustee.perform, task.closing),
        (lambda name: prepare_duty("copy", name, None), "destroy"),
    ):
        refusal(action, argument, error=ParameterError)
    assert refusal(task.with_issuer_files, "letters", error=CouldNotCheck) == "ELG-11"
    assert both.needs == ("missing-ballots", "fingerprints", "voting-codes")


def test_hand_made_closing_is_verified_again(at) -> None:
    task = settled(decryption(trustee := alice(at("closed"))))
    ((name, total),) = task.closing.sums.items()
    forged = replace(task.closing, sums={name: total.replace(ciphertext=total.ciphertext[::-1])})
    (posted,) = trustee.perform(replace(task, closing=forged))
    with answering_with((hosted := HostedElection(Path("server").absolute())).app):
        assert RemoteElection(link(hosted, "alice")).sync("copy").sent[-1] == f"inbox/alice/{posted.name}"


def test_hand_made_proposal_is_verified_again(at) -> None:
    trustee = alice(at("closing"))
    task = prepare_duty(trustee.folder, "close", trustee.file).with_fingerprints([])
    honest = task.proposal
    act = honest.act.replace(ballots=honest.act.ballots.replace(root=bytes(32)))
    ActsFolder(trustee.folder).path("close").write_bytes(act.to_bytes())
    forged = Proposal("close", act, honest.election, ())
    assert refusal(trustee.perform, replace(task, proposal=forged), error=VerificationError) == "ACT-3"


@pytest.mark.parametrize(
    ("stage", "rule"), [("seal", "RMT-22"), ("sealed", "ELG-5"), ("closing", "RMT-10"), ("closed", "RMT-11")]
)
def test_perform_makes_every_check_with_its_own_share_and_clock(at, stage, rule) -> None:
    hosted = at(stage)
    early = {"clock": lambda: hosted.office.election.timetable.closes - 1} if stage == "closing" else {}
    trustee = alice(hosted, **early)
    task = prepare_duty(trustee.folder, DUTY_AT.get(stage, "decrypt"), trustee.file)
    assert task.election.manifest.version <= 3
    if stage == "seal":
        keys = task.election.keys.digest()
        FileShareUsageLog.of_share_file(trustee.file, "alice", keys).bind(keys, bytes(32), b"r" * 32)
    assert refusal(trustee.perform, task) == rule
