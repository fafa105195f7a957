# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the requests for a proof of voting wait, and how a vote in a folder keeps them."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections.abc import Iterator, MutableMapping
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from evote.storage.files import hold_lock, is_file, make_folder, open_plain, overwrite, remove_file

PREFIX: Final = "proof/"
"""How the name of every entry begins."""
_LINE: Final = re.compile(rf"^({PREFIX}[0-9a-f]+) ((?:[0-9a-f]{{2}})+)\n", re.MULTILINE)


class ProofQueue(ABC):
    """One vote's entries, which all processes share. It does not know what they mean."""

    @abstractmethod
    def read(self, prefix: str = PREFIX) -> dict[str, bytes]:
        """Return the entries whose names begin with a prefix, in the order of their names."""

    @abstractmethod
    def locked(self) -> AbstractContextManager[MutableMapping[str, bytes]]:
        """Return a context in which single entries can be read and changed, and that stores them at its end."""


@dataclass(frozen=True)
class ProofFile(ProofQueue):
    """The queue of a vote in a folder. No other lock is taken under its `lock`.

    Like `RecentVisits`, and for its reasons, it is one sorted file outside the vote's folder and its backups, which is
    overwritten in place.
    """

    file: Path
    lock: Path

    def read(self, prefix: str = PREFIX) -> dict[str, bytes]:
        """Return the entries whose names begin with a prefix."""
        if not is_file(self.file):
            return {}
        with self.locked() as entries:
            return {name: data for name, data in entries.items() if name.startswith(prefix)}

    @contextmanager
    def locked(self) -> Iterator[dict[str, bytes]]:
        """Yield all entries. An empty queue has no file."""
        make_folder(self.lock.parent, mode=0o700)
        with hold_lock(self.lock):
            stored = self._content()
            # A line that a crash has torn is skipped, so that the other voters get their proofs.
            found = {name: bytes.fromhex(data) for name, data in _LINE.findall(stored.decode("latin-1"))}
            yield (entries := dict(found))
            if entries != found or (not entries and is_file(self.file)):
                self._write(entries, len(stored))

    def erase(self) -> None:
        """Erase every entry."""
        if is_file(self.file):
            with self.locked() as entries:
                entries.clear()

    def _content(self) -> bytes:
        if not is_file(self.file):
            return b""
        with open_plain(self.file) as file:
            return file.read()

    def _write(self, entries: dict[str, bytes], former_size: int) -> None:
        lines = "".join(f"{name} {entries[name].hex()}\n" for name in sorted(entries))
        make_folder(self.file.parent, mode=0o700)
        overwrite(self.file, lines.encode().ljust(former_size, b"\0"), sync=True)
        if not entries:
            remove_file(self.file)
