# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches every byte that a vote leaves behind for slot keys, and for links between voters and ballots.

    search = ByteSearch()
    search.note_slot_keys(folder)                  # whenever there may be a new one
    search.note_cast([voter_id, name], ballot)     # in the order of arrival; at least MIN_CASTS in one slot
    search.add_backup(file, key)                   # oldest first, before the site deletes it
    search.add_folder(disk), search.add_postgresql(cluster)   # after the count
    assert search.findings() == []

`add(name, data)` takes anything else, such as decrypted rows. Names must be six characters or longer.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from hashlib import sha256
from itertools import combinations, pairwise
from pathlib import Path

from adversarial.disk_search import spellings, unpacked
from evote.web._hosting.backup.file import read_backup
from support.hosted_leftovers import Cast
from support.postgres import Cluster

MIN_CASTS = 16  # with fewer, even the exact order of arrival could be chance
_NEAR_BYTES = 256


class ByteSearch:
    """The truth about a vote, and the material that an attacker gets.

    Args:
        smallest_batch: The fewest ballots that were published together; by default all that are noted.
    """

    def __init__(self, smallest_batch: int = 0) -> None:
        self.slot_keys: set[bytes] = set()
        self._smallest_batch = smallest_batch
        self._casts: list[Cast] = []
        self._material: dict[bytes, tuple[str, bytes]] = {}  # by digest, since most files repeat
        self._backups: list[tuple[str, list[bytes]]] = []
        self._shared_logs: set[bytes] = set()

    def note_slot_keys(self, folder: Path) -> None:
        self.slot_keys |= {key for path in folder.rglob("slot.key*") if any(key := path.read_bytes())}

    def note_cast(self, names: Iterable[str], ballot: bytes, *receipt: str) -> None:
        self._casts.append(Cast(tuple(names), ballot, receipt))

    def add(self, name: str, data: bytes) -> list[bytes]:
        """Add some bytes and whatever is packed in them, such as SQLite's rows; return their digests."""
        parts = {sha256(part).digest(): (name, part) for part in unpacked(data)}
        self._material |= parts
        return list(parts)

    def add_folder(self, folder: Path) -> None:
        assert folder.is_dir()
        for path in sorted(folder.rglob("*")):
            self.add(f"the name {path}", bytes(path))
            try:
                added = self.add(str(path), path.read_bytes()) if path.is_file() else []
            except FileNotFoundError:  # a running server has removed it
                continue
            if len(path.name.removesuffix(".partial")) == 24 and path.name.startswith("0000"):
                self._shared_logs.update(added)

    def add_backup(self, file: Path, key: bytes) -> None:
        members: dict[str, bytearray] = defaultdict(bytearray)
        with file.open("rb") as opened:
            for name, chunk in read_backup(opened, key):
                members[name] += chunk
        self.add_snapshot(file.name, {"": file.read_bytes(), **members})

    def add_snapshot(self, name: str, files: dict[str, bytes]) -> None:
        """Add a copy that is also compared with the one before."""
        added = [one for member, data in files.items() for one in self.add(f"{name}:{member}", bytes(data))]
        self._backups.append((name, added + self.add(f"{name}: names", "\n".join(files).encode())))

    def add_postgresql(self, cluster: Cluster) -> None:
        """Add a running server's files and write-ahead log. Start it with `archive=True` to have all of that log."""
        cluster.sql("CHECKPOINT")
        self.add_folder(cluster.data)
        self.add_folder(cluster.archive)

    def findings(self) -> list[str]:
        """Return a sentence for each leak. Fail if the search could not have found one."""
        assert self.slot_keys
        assert len(self._casts) >= MIN_CASTS
        keys = _spelled(self.slot_keys)
        people = [_spelled(cast.person) for cast in self._casts]
        traces = [_spelled(cast.traces) for cast in self._casts]
        found, ballots_in, named = [], {}, set()
        for digest, (name, data) in self._material.items():
            found += [f"{name}: a slot key"] * any(key in data for key in keys)
            ballots = ballots_in[digest] = _places(data, traces)
            voters = _places(data, people) if ballots or len(named) < len(people) else {}
            named |= voters.keys()
            if _pairs(voters, ballots) if digest in self._shared_logs else voters and ballots:
                found.append(f"{name}: a voter beside a ballot")
            if any(_follows_arrival([*map(pick, ballots.values())]) for pick in (min, max)):
                found.append(f"{name}: ballots in the order of arrival")
        assert len(named) == len(people), "the material lacks the register"
        assert len(set().union(*ballots_in.values())) == len(traces), (
            "the material lacks the published ballots"
        )
        held = [(name, set().union(*map(ballots_in.get, digests))) for name, digests in self._backups]
        for (_, before), (name, after) in pairwise([("", set()), *held]):
            if 0 < len(after - before) < (self._smallest_batch or len(traces)):
                found.append(f"{name}: shows which ballots were cast since the backup before")
        return sorted(set(found))


def _spelled(facts: Iterable[str | bytes]) -> set[bytes]:
    return set().union(*map(spellings, facts))


def _places(data: bytes, wanted: list[set[bytes]]) -> dict[int, list[int]]:
    """Return every offset of each cast's spellings, by the number of the cast."""
    found = ([at for form in forms if form in data for at in _offsets(data, form)] for forms in wanted)
    return {number: places for number, places in enumerate(found) if places}


def _offsets(data: bytes, form: bytes) -> Iterator[int]:
    at = -1
    while (at := data.find(form, at + 1)) >= 0:
        yield at


def _pairs(voters: dict[int, list[int]], ballots: dict[int, list[int]]) -> bool:
    """One write-ahead log serves all of a server's databases, so there only nearness links a voter to their ballot."""
    return any(
        abs(one - other) < _NEAR_BYTES
        for number in voters.keys() & ballots.keys()
        for one in voters[number]
        for other in ballots[number]
    )


def _follows_arrival(places: list[int]) -> bool:
    """Tell whether Kendall's statistic is more than five standard deviations from chance."""
    count, pairs = len(places), [first < second for first, second in combinations(places, 2)]
    return abs(2 * sum(pairs) - len(pairs)) > 5 * (count * (count - 1) * (2 * count + 5) / 18) ** 0.5
