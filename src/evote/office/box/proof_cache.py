# SPDX-License-Identifier: GPL-3.0-or-later
"""What the integrity check remembers, so that it verifies each ballot's proof only once.

It issues no certificate, which would let a verification skip the ballots' bytes. Its folder and its key are not those
of a user's cache, so neither the count nor a trustee relies on it.

Spec: BOX-13
"""

from __future__ import annotations

import hmac
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from evote.errors import EvoteError
from evote.software import first_software_digest
from evote.storage.election.log_reader import LogReader
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.files import paths_in, read_bounded, remove_file
from evote.verify.parallel.cache import (
    RUNNING,
    Certificate,
    PartJournal,
    VerificationCache,
    VerifiedPart,
    part_name,
)
from evote.verify.parallel.engine import LogPart, PartResult

FOLDER: Final = "checked-proofs"
"""In `private/`. No snapshot has it."""


class ProofCache(VerificationCache):
    """The verified parts of one election's log. The caller holds the sequencer lock."""

    def __init__(self, private: Path) -> None:
        super().__init__(private / FOLDER, first_software_digest())
        self._private = private

    @contextmanager
    def journal(self, election: bytes) -> Iterator[PartJournal]:
        """Yield the parts that earlier checks have verified."""
        yield _KeptParts(self, self.home(election))

    def _mac_key(self) -> bytes:
        return hmac.digest(read_bounded(self._private / LOG_KEY, 4096), b"evote/checked-proofs/1", "sha256")


@dataclass(frozen=True)
class _KeptParts(PartJournal):
    """Parts that outlast their verification. Whatever cannot be read or written is simply verified again."""

    _new: list[str] = field(default_factory=list)

    def ends(self) -> dict[int, int]:
        return {}  # one process always divides the log at the same entries

    def find(self, election: bytes, first: int, end: int, root: bytes) -> None:
        """Leave even a whole part to `find_beginning`, whose result is read only once."""

    def find_beginning(self, election: bytes, first: int, end: int, reader: LogReader) -> VerifiedPart | None:
        with suppress(EvoteError):  # a cache that fails only costs time
            found = paths_in(self.home / RUNNING, f"{first}-*", leftovers=True)
            # The longest first: a check that was killed leaves a shorter one beside it.
            for path in sorted(found, key=lambda path: (len(path.name), path.name), reverse=True):
                saved = self.certificates.read_part(election, path)
                if saved and saved.end <= end and saved.root == reader.root_at(saved.end):
                    return saved
        return None

    def save(self, part: LogPart, root: bytes, result: PartResult) -> None:
        self._new.append(part_name(part.first, part.end, root))
        super().save(part, root, result)

    def certify(self, certificate: Certificate, reader: LogReader) -> None:  # noqa: ARG002
        with suppress(EvoteError):  # a cache that fails only costs time
            for path in paths_in(self.home / RUNNING, leftovers=True):
                if path.name not in certificate.parts:
                    remove_file(path)

    def forget(self) -> None:
        """Discard only what this check has saved, or one damaged byte would make the next verify every proof."""
        with suppress(EvoteError):  # a cache that fails only costs time
            for name in self._new:
                remove_file(self.home / RUNNING / name)
