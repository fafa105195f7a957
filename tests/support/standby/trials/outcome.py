# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts a lane's vote, and makes the checks with which every trial ends."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from evote.storage.mirror.names import is_mirrored
from evote.web._hosting.result_publishing import is_published
from support.standby.checks import violations
from support.standby.trials.lane import Lane


def _mirrored(root: Path) -> set[tuple[str, int, bytes]]:
    found = set()
    for folder, folders, files in os.walk(root):
        for entry in folders + files:
            path, is_folder = Path(folder, entry), entry in folders
            if is_mirrored(name := str(path.relative_to(root)), is_folder=is_folder):
                with suppress(FileNotFoundError):
                    found.add((name, path.stat().st_mode, b"" if is_folder else path.read_bytes()))
    return found


def _differences(lane: Lane) -> list[str]:
    first, second = (_mirrored(server.folder) for server in lane.servers.values())
    return sorted({name for name, *_ in first ^ second})


def _slot_keys_left(lane: Lane) -> list[str]:
    """Search every file of both disks for every slot key that this vote has had."""
    assert lane.slot_keys()
    keys, files = (
        lane.slot_keys(),
        (file for server in lane.servers.values() for file in server.folder.rglob("*")),
    )
    contents = {file: file.read_bytes() for file in files if file.is_file()}
    return [
        str(file)
        for file, data in contents.items()
        if "slot.key" in file.name or any(key in data for key in keys)
    ]


def broken_promises(lane: Lane) -> dict[str, list]:
    """Return the evidence for each check that fails. It stops the servers."""
    if (
        lane.without and not lane.is_closed()
    ):  # the closing would refuse a double vote before the log shows it
        lane.vote.publish()
        lane.wait(lane.is_published, "the publication")
    lane.vote.close()
    servers, found = lane.servers.values(), {}

    def is_level() -> bool:
        first, second = ((server.folder / ".server/mirror.json").read_text() for server in servers)
        return first == second and not _differences(lane)

    try:
        lane.wait(
            lambda: lane.has_refused() or any(is_published(lane.file(server, "")) for server in servers),
            "the count",
        )
        assert not lane.has_refused(), "the site refuses to go on"
        lane.wait(is_level, "identical folders")
    except AssertionError as error:
        found = {"unfinished": [str(error)], "folders differ": _differences(lane)}
    record = lane.file(lane.active(), "record")
    lane.stop()
    lane.note_checkpoints()
    found |= violations(record, lane.seen) | {"slot key left": _slot_keys_left(lane)}
    found["no receipt"] = sorted(set(lane.seen.sent.values()) - {one.voter for one in lane.seen.receipts})
    return {promise: evidence for promise, evidence in found.items() if evidence}
