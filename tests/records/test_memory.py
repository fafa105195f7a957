# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-6: reading a file takes at most 20 times its size of memory, in the library and in the second verifier."""

from __future__ import annotations

import subprocess
import sys
import tracemalloc
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote import Office
from evote.cli import main
from evote.errors import EncodingError
from evote.manifest import Draft, Manifest
from records.memory_bombs import FILES, KINDS
from support.second_verifier import SECOND
from support.simulator import PLAN

MEBIBYTE = 1 << 20


@pytest.mark.parametrize("read", [Manifest.from_bytes, Draft.from_edited_text])
def test_document_parsing_stops_at_first_invalid_item(read) -> None:
    with pytest.raises(EncodingError, match="contest 1, list 1, candidate 1, 'name': missing") as caught:
        read(FILES["nested empty objects"]("manifest", MEBIBYTE))
    assert caught.value.check == "ENC-5"


@pytest.mark.parametrize("name", ["empty objects", "deep lists"])
def test_second_verifier_rejects_malformed_file_in_bounded_memory(name: str) -> None:
    data = FILES[name]("end", MEBIBYTE)
    tracemalloc.start()
    try:
        with pytest.raises(SECOND.Refused, match="ENC-5"):
            SECOND.parse(data, "end", 512, "end.json")
        assert tracemalloc.get_traced_memory()[1] < len(data)
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("command", ["seal", "inspect"])
def test_commands_reject_malformed_draft_in_bounded_memory(tmp_path, command: str) -> None:
    draft = Office.create(tmp_path / "election", PLAN).folder / "manifest.json"
    size = draft.write_bytes(FILES["empty objects"]("draft", MEBIBYTE))
    arguments = [command, str(draft if command == "inspect" else draft.parent)]
    CliRunner().invoke(main, arguments)  # imports are not counted
    tracemalloc.start()
    try:
        result = CliRunner().invoke(main, arguments)
        assert tracemalloc.get_traced_memory()[1] < 20 * size
    finally:
        tracemalloc.stop()
    assert (result.exit_code, "ENC-" in result.output) == (1, True)


def _cases() -> list:
    sample = {("library", "manifest", "nested empty objects"), ("second", "manifest", "deep lists")}
    return [
        pytest.param(*case, marks=pytest.mark.e2e if case in sample else pytest.mark.exhaustive)
        for kind in KINDS
        for reader in ("library", "second")[: 1 + (kind != "draft")]
        for name in FILES
        if name != "well-formed" or kind in ("draft", "manifest", "close", "paper", "seats")
        for case in [(reader, kind, name)]
    ]


@pytest.mark.skipif(sys.platform != "linux", reason="reads the peak memory from /proc")
@pytest.mark.parametrize(("reader", "kind", "name"), _cases())
def test_parsing_maximum_size_file_uses_at_most_20_times_its_size_in_memory(
    tmp_path, reader, kind, name
) -> None:
    size = (tmp_path / "file").write_bytes(FILES[name](kind, KINDS[kind].max_bytes))
    command = [sys.executable, "-m", "records.memory_bombs", reader, kind, str(tmp_path / "file")]
    done = subprocess.run(command, cwd=Path(__file__).parents[1], capture_output=True, text=True, check=True)
    (tmp_path / "file").unlink()
    growth, was_read = done.stdout.split()
    print(f"{reader}, {kind}, {name}: {size / MEBIBYTE:.1f} MiB, {int(growth) / size:.1f} times its size")
    assert was_read == str(name == "well-formed")
    assert int(growth) <= 20 * max(size, MEBIBYTE)
