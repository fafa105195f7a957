# SPDX-License-Identifier: GPL-3.0-or-later
"""The Python API accepts ordinary argument types, or its error says which type is expected."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from evote import BallotBox, Draft, EncodingError, ParameterError, audit_record
from evote._core.manifest.validation import verify_election
from evote.manifest import Timetable
from evote.office.setup.election_folder_creation import import_roll
from evote.office.setup.sealing import seal_election
from evote.storage.election.manifest_draft_file import read_draft
from support.honest_server import ROLL

from .conftest import present_draft, run


def test_python_api_accepts_paths_and_election_id_as_strings(at, tmp_path) -> None:
    folder = str(at("ready"))
    (file := tmp_path / "roll.csv").write_text(ROLL)
    assert {import_roll(folder, one).voters for one in (ROLL, ROLL.encode(), file, str(file))} == {4}
    election = seal_election(folder)
    assert read_draft(folder).title == election.manifest.title
    for given, same in ((election.id.hex(" ", 2).upper(), True), ("aa" * 32, False)):
        assert audit_record(f"{folder}/record", until="sealed", election=given).verified == same
    with pytest.raises(ParameterError, match="64 hexadecimal"):
        audit_record(f"{folder}/record", election="aa")
    with BallotBox.open(folder) as box, pytest.raises(ParameterError, match="as a str"):
        box.status(1001)


def test_election_draft_constructor_accepts_python_lists_and_datetimes_and_fills_defaults() -> None:
    model, now = present_draft(), datetime(2036, 6, 1, tzinfo=UTC)
    hours = Timetable.make(opens=now, closes=now + timedelta(hours=8))
    draft = Draft.make(
        title="Council",
        origin="vote.example.org",
        timetable=hours,
        contests=[*model.contests],
        policy=model.policy,
    )
    verify_election(draft)
    assert (draft.mode, draft.counting.minimum, hours.grace_ends) == ("TEST", 10, now.timestamp() + 8 * 3600)
    with pytest.raises(ParameterError, match="needs its zone"):
        hours.replace(opens=datetime(2036, 6, 1))
    with pytest.raises(EncodingError, match="missing"):  # no default for what is read
        Draft.from_edited_text(draft.to_bytes().replace(b'"mode":"TEST",', b""))


@pytest.mark.parametrize("kind", ["nfs4", "ext4"])
def test_election_folder_on_network_file_system_gives_warning(tmp_path, monkeypatch, kind) -> None:
    table = f"server:/ / cifs rw 0 0\nx {tmp_path.resolve()}/my\\040disk {kind} rw 0 0\n".encode()
    read = Path.read_bytes
    monkeypatch.setattr(
        Path, "read_bytes", lambda path: table if str(path) == "/proc/self/mounts" else read(path)
    )
    for command in ("new", "status"):
        assert ("network file system" in run(command, tmp_path / "my disk" / "election").stderr) == (
            kind == "nfs4"
        )
