# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the campaign statements (professions de foi) that a table of candidates names.

Spec: MAN-16
"""

from __future__ import annotations

import hashlib
import re
import unicodedata
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import PurePosixPath
from typing import Final, Self

from evote._core.manifest.ballot_options import Profession
from evote._core.manifest.ids_from_names import id_of
from evote._core.params import MAX_PROFESSION_BYTES
from evote.errors import ParameterError
from evote.office.readers.candidates.table import TableList
from evote.phrases import Phrase, printable
from evote.storage.file_location_type import Location, LocationLike, as_location, is_within
from evote.storage.files import entries_of, file_info, is_file, is_folder, read_bounded
from evote.storage.tables.row_errors import BadLine, Faults, UnknownName

# The file is published, so a cell must not be able to name the personnel export that lies beside the table.
_SUFFIXES: Final = (".pdf", ".png", ".jpg", ".jpeg")
_MAX_NAME: Final = 255
_File = Location | bytes


class ProfessionFiles:
    """The files among which the column «Profession de foi» chooses.

    Args:
        source: A folder, or uploaded files by name; untrusted.

    Attributes:
        is_required: Whether somebody gave these files for the table, rather than that they may lie near it.

    Raises:
        ParameterError: The folder does not exist (MAN-16).
    """

    def __init__(self, source: LocationLike | Mapping[str, bytes]) -> None:
        self.is_required = True
        self._uploads = source if isinstance(source, Mapping) else {}
        self._folders = [] if isinstance(source, Mapping) else [as_location(source)]
        if self._folders and not is_folder(self._folders[0]):
            raise ParameterError("{folder} does not exist.", folder=printable(source), check="MAN-16")
        self._listing = cache(_listing)
        self._found: dict[str, Profession] = {}
        self._cells: dict[str, str] = {}

    @classmethod
    def beside(cls, table: Location | str) -> Self:
        """Return the files that lie beside a table, or in a folder `professions` beside it."""
        files = cls({})
        files._folders, files.is_required = [as_location(table).parent], False
        return files

    def of_list(self, entered: TableList, faults: Faults) -> Profession | None:
        """Return the statement that a list's cells name, if any; add the lines at fault to `faults`."""
        first: tuple[int, Profession] | None = None
        for line, cell in entered.professions.items():
            try:
                profession = self._profession(cell)
            except BadLine as fault:
                faults.add(line, fault)
                continue
            first = first or (line, profession)
            if profession.digest != first[1].digest:
                faults.add(
                    line, BadLine("its list has another profession de foi on line {line}", line=first[0])
                )
        return first[1] if first else None

    @property
    def found(self) -> set[Profession]:
        """The statements that cells have named so far."""
        return set(self._found.values())

    def contents(self, profession: Profession) -> bytes:
        """Return the bytes of a statement that `of_list` has returned."""
        return self.read(self._cells[profession.file])[1]

    def read(self, cell: str) -> tuple[str, bytes]:
        """Return the name and the bytes of the one file that a cell names, or raise `BadLine`."""
        parts, shown = [part for part in re.split(r"[/\\]", cell) if part not in ("", ".")], cell[:100]
        if ".." in parts or re.match(r"[/\\~]|[A-Za-z]:[/\\]", cell):
            raise BadLine("{cell!r} leads out of the folder; write only the file's name", cell=shown)
        known = list(self._files_in(parts[:-1])) if parts and len(cell) <= _MAX_NAME else []
        for wanted in (name for part in parts[-1:] for name in (part, f"{part}.pdf")):
            alike = [(name, file) for name, file in known if _key(name) == _key(wanted)]
            if alike := [each for each in alike if _composed(each[0]) == _composed(wanted)] or alike:
                break
        else:
            names = [printable(name) for name, _ in known if name.lower().endswith(_SUFFIXES)]
            raise UnknownName(Phrase("file"), shown, names)
        if not alike[0][0].lower().endswith(_SUFFIXES):
            raise BadLine("{cell!r} would be published, so it must be a PDF, PNG or JPEG file", cell=shown)
        data = self._bytes(alike[0][1], shown)
        if any(self._bytes(file, shown) != data for _, file in alike[1:]):
            raise BadLine("several different files are named {cell!r}; keep one", cell=shown)
        return alike[0][0], data

    def _profession(self, cell: str) -> Profession:
        if cell not in self._found:
            name, data = self.read(cell)
            path, digest = PurePosixPath(name), hashlib.sha256(data).digest()
            stem = id_of(path.stem)[:40].rstrip("-") or "profession"
            file = f"{stem}-{digest.hex()[:8]}{path.suffix.lower()}"
            self._found[cell], self._cells[file] = Profession.make(file=file, digest=digest), cell
        return self._found[cell]

    def _files_in(self, subfolders: list[str]) -> Iterator[tuple[str, _File]]:
        """Yield the names and the files that a cell with these folders may mean."""
        keys = list(map(_key, subfolders))
        for path, data in self._uploads.items():
            *own, name = re.split(r"[/\\]", path)
            # A browser may send a file with its folder's name, or without.
            if all(_key(one) == other for one, other in zip(own[::-1], keys[::-1], strict=False)):
                yield name, data
        for top in self._folders:
            ways = [keys, keys[1:]] if keys[:1] == [_key(top.name)] else [keys]
            if not self.is_required:
                ways.append(["professions", *keys])
            for way in ways:
                folders = [top]
                for key in way:
                    folders = [each for folder in folders for each in self._listing(folder).get(key, ())]
                for folder in folders:
                    for files in self._listing(folder).values():
                        yield from ((file.name, file) for file in files)

    def _bytes(self, file: _File, cell: str) -> bytes:
        if isinstance(file, bytes):
            size = len(file)
        else:
            size = info.size if is_file(file) and (info := file_info(file)) else 0
            if size and not is_within(file, self._folders[0]):
                raise BadLine("{cell!r} leads out of the folder; write only the file's name", cell=cell)
        if size > MAX_PROFESSION_BYTES:
            raise BadLine(
                "{cell!r} exceeds the limit of {size} MiB", cell=cell, size=MAX_PROFESSION_BYTES >> 20
            )
        if not size:
            raise BadLine("{cell!r} is empty, or is not a file", cell=cell)
        return file if isinstance(file, bytes) else read_bounded(file, MAX_PROFESSION_BYTES)


def files_of_table(
    table: object, given: ProfessionFiles | LocationLike | Mapping[str, bytes] | None
) -> ProfessionFiles | None:
    """Return the files that were given for a table, or else those beside it, if it is a path."""
    if given is not None:
        return given if isinstance(given, ProfessionFiles) else ProfessionFiles(given)
    if isinstance(table, Location | str) and "\n" not in str(table):
        return ProfessionFiles.beside(table)
    return None


def _listing(folder: Location) -> dict[str, list[Location]]:
    found = defaultdict(list)
    for entry in entries_of(folder, leftovers=True):
        found[_key(entry.name)].append(entry.path)
    return found


def _composed(name: str) -> str:
    """Write a name as a cell has it: macOS stores accents apart from their letters."""
    return unicodedata.normalize("NFC", " ".join(name.split()))


def _key(name: str) -> str:
    return _composed(name).casefold()
