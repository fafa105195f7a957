# SPDX-License-Identifier: GPL-3.0-or-later
"""CKP-1 with three honest witnesses, of whom two must cosign, against a server and trustees who sign two closings."""

from __future__ import annotations

import json
import shutil
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from unittest.mock import patch

import pytest
from click.testing import CliRunner

from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Receipt, make_receipt
from evote._core.record.log_entry import _STEPS, Kind, LogPhase
from evote.cli import main
from evote.errors import VerificationError
from evote.manifest import Witness as NamedWitness
from evote.storage.election.ballot_lookup import check_reference_in, find_code_in
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.witness.client import cosign_record
from evote.storage.election.witness.quorum import count_cosignatures, import_cosignatures
from evote.storage.election.witness.server import Witness
from records.honest import sealed
from support.node import node, run
from support.simulator import contest

CLOSE = "checkpoints/close"
STATUS = {"confirmed": 0, "found": 0, "missing": 1, "wrong": 1, "unchecked": 3}
LONG = 128 * 256  # the browser proves a ballot in a longer log from a few tiles


@dataclass
class Case:
    name: str
    record: Path
    receipt: Receipt
    expected: str


class Witnessed:
    """An open election, its witnesses, and copies of its record as voters might be shown it."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.cases = folder, []
        keys = (Witness.create(folder / name, f"{name}.example/w").to_text() for name in ("w1", "w2", "w3"))
        self.counted = sealed(
            folder / "counted",
            {"one-all": Counter({1: 12})},
            (contest("one", seats=1),),
            witnesses=tuple(NamedWitness.make(key=key, url="") for key in keys),
            witness_quorum=2,
        )
        self.counted.open()
        self.election = self.counted.election

    def cosign(self, world, *names: str) -> None:
        for name in names:
            witness = Witness(self.folder / name, [log_key(self.election)])
            note = cosign_record(witness, world.record, self.election)
            import_cosignatures(world.record, self.election.manifest, world.private, note)

    def show(self, name: str, world, ballot: bytes, expected: str) -> None:
        due = self.election.publication_times[-1]
        receipt = make_receipt(self.election, self.counted.reference_signer, Ballot.from_bytes(ballot), due)
        record = shutil.copytree(world.record.path, self.folder / "shown" / str(len(self.cases)))
        self.cases.append(Case(name, record, receipt, expected))

    def close_twice(self, world, ballot: bytes, marks=None) -> None:
        """Go on after the closing. Witnesses read no entries, so they cosign this."""
        with patch.dict(
            _STEPS, {(LogPhase.CLOSED, kind): LogPhase.CLOSED for kind in (Kind.BALLOT, Kind.CLOSE)}
        ):
            (world.record.path / "close.json").unlink()
            world.publish([ballot])
            world.close(marks)
        self.cosign(world, "w1", "w2")
        assert count_cosignatures(world.record, self.election.manifest, CLOSE).complete


def short_logs(folder: Path) -> list[Case]:
    held = Witnessed(folder)
    counted, dropped = held.counted, held.counted.encrypt("one-all", "a")
    fork = counted.copy(folder / "fork")
    held.cosign(fork, "w1", "w2")
    before_the_fork = fork.record.bytes_of("checkpoint")
    counted.vote({"one-all": "abb"})
    counted.close()
    kept = counted.ballots[0]
    fork.publish([dropped, *counted.ballots[:2]])
    fork.close()

    held.show("no cosignature yet", counted, kept, "found")
    held.show("no cosignature yet, a dropped ballot", counted, dropped, "missing")
    held.cosign(counted, "w1")
    held.show("one cosignature", counted, kept, "found")
    (counted.private / "distrusted-witnesses").write_text("w3.example/w\n")
    held.cosign(counted, "w2")
    held.show("honest, the third witness distrusted", counted, kept, "confirmed")
    longer = counted.copy(folder / "longer")
    counted.finish()
    held.show("honest, counted", counted, kept, "confirmed")
    held.show("counted, the checkpoint withheld", counted, kept, "unchecked")
    (held.cases[-1].record / CLOSE).unlink()
    held.show("counted, a later checkpoint in its place", counted, kept, "wrong")
    shutil.copy(counted.record.path / "checkpoint", held.cases[-1].record / CLOSE)

    held.show("fork, not cosigned", fork, dropped, "found")
    fork.write(CLOSE, counted.record.bytes_of(CLOSE))
    held.show("fork, with the counted log's checkpoint", fork, dropped, "wrong")
    fork.write(CLOSE, before_the_fork)
    held.show("fork, with a checkpoint from before it", fork, dropped, "wrong")
    (fork.record.path / CLOSE).unlink()
    held.show("fork, the checkpoint withheld", fork, dropped, "found")

    held.close_twice(longer, dropped)
    held.show("a ballot between two closings", longer, dropped, "wrong")
    for name, world, ballot, expected in (
        ("honest, ballots withdrawn", counted, kept, "confirmed"),
        ("two closings, ballots withdrawn", longer, dropped, "wrong"),
    ):
        held.show(name, world, ballot, expected)
        shutil.rmtree(held.cases[-1].record / "ballots")
    return held.cases


def long_logs(folder: Path) -> list[Case]:
    held = Witnessed(folder)
    counted, dropped = held.counted, held.counted.encrypt("one-all", "a")
    counted.vote({"one-all": "abb"})
    kept, marks = counted.ballots[0], counted.count_ballots()
    counted.publish(
        [b"%d" % number for number in range(LONG)]
    )  # a check of a receipt reads only its own ballot
    counted.close(marks)
    held.show("long, no cosignature yet", counted, kept, "found")
    held.cosign(counted, "w1", "w2")
    held.show("long, honest", counted, kept, "confirmed")
    held.close_twice(counted, dropped, marks)
    held.show("long, a ballot between two closings", counted, dropped, "wrong")
    return held.cases


def in_python(case: Case) -> tuple[str, int]:
    record, text = RecordFolder(case.record), str(case.receipt.reference)
    status = CliRunner().invoke(main, ["check", text, "--record", str(case.record)]).exit_code
    try:
        verdict = check_reference_in(record, record.election(), text, 0)
    except VerificationError:
        return "wrong", status
    found = find_code_in(record, record.election(), case.receipt.code)
    assert [one.confirmed for one in found] == [verdict.confirmed] * (verdict.presence == "found")
    assert ("witnesses" in verdict.presence_sentence) == (
        verdict.presence == "found" and not verdict.confirmed
    )
    if verdict.closing_unread:
        return "unchecked", status
    return "confirmed" if verdict.confirmed else verdict.presence, status


@pytest.mark.smoke
@pytest.mark.parametrize("logs", [short_logs, pytest.param(long_logs, marks=pytest.mark.exhaustive)])
def test_library_command_client_and_checker_confirm_only_what_is_counted(tmp_path: Path, logs) -> None:
    cases = logs(tmp_path)
    assert {case.name: in_python(case) for case in cases} == {
        case.name: (case.expected, STATUS[case.expected]) for case in cases
    }
    given = [
        {
            "record": str(case.record),
            "texts": [str(case.receipt.reference)],
            "index": index_of(case),
        }
        for case in cases
    ]
    answers = json.loads(run(node(), "test/answer-receipts.js", "confirm", given=json.dumps(given)))
    assert dict(zip((case.name for case in cases), answers, strict=True)) == {
        case.name: [case.expected] * 2 for case in cases
    }


def index_of(case: Case) -> int:
    """Return the place that the service would name for a long log."""
    tiles = sorted(path for path in (case.record / "tile/0").rglob("*") if path.is_file())
    return b"".join(map(Path.read_bytes, tiles)).find(case.receipt.reference.leaf_hash) // 32
