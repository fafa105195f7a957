# SPDX-License-Identifier: GPL-3.0-or-later
"""What a table of candidates told that the draft cannot hold: each list's women.

Each fact is stored under a digest of the candidates that it describes. So it lapses when they are changed, by whatever
means, and the file holds no name.

Spec: MAN-25
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from typing import ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Count, Digest
from evote._core.manifest.ballot_options import Option
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, write_durably

LIST_DETAILS_FILE: Final = "list-details.json"


class _Women(Part):
    names: Digest
    women: Count


class _Stored(Document):
    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/list-details"] = "evote/list-details"
    version: Literal[1] = 1
    age_orders: tuple[Digest, ...] = ()  # unused, but in the files of earlier releases
    lists: tuple[_Women, ...]


def _digest(names: Iterable[str]) -> bytes:
    return hashlib.sha256("\n".join(names).encode()).digest()  # no name holds a line break (ENC-4)


def _names(option: Option) -> bytes:
    return _digest(sorted(candidate.name for candidate in option.candidates))


class ListDetails:
    """The details of one election's lists. Additions last only once they are saved."""

    def __init__(self, directory: Location) -> None:
        self._file = ElectionFolder(directory).private / LIST_DETAILS_FILE
        self._women: dict[bytes, int] = {}
        if is_file(self._file):
            stored = read_document(self._file, _Stored)
            self._women = {entry.names: entry.women for entry in stored.lists}

    def women_on(self, option: Option) -> int | None:
        """Return the number of women on a list; None unless everybody's sex was given."""
        return self._women.get(_names(option))

    def add_sexes(self, option: Option, sexes: Mapping[str, str]) -> None:
        """Note the number of women on a list, if `sexes` has "F" or "M" for each of its names."""
        given = [sexes.get(candidate.name) for candidate in option.candidates]
        if all(given):
            self._women[_names(option)] = given.count("F")

    def update(self, other: ListDetails) -> None:
        """Add the details of another election."""
        self._women |= other._women

    def save(self) -> None:
        """Store the details, if there are any."""
        if self._women:
            lists = [_Women.make(names=names, women=women) for names, women in self._women.items()]
            stored = _Stored.make(lists=lists)
            write_durably(self._file, stored.to_bytes(), mode=0o600)


def carry_list_details(source: Location, target: Location) -> None:
    """Give an election what another with the same candidates knows of their sexes."""
    details = ListDetails(target)
    details.update(ListDetails(source))
    details.save()
