# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading all files of a folder, and copying them from one storage to another."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from evote.errors import WrongFile
from evote.phrases import printable
from evote.storage.files import is_folder, read_bounded, walk_files, write_durably
from evote.storage.location import LocationLike, as_location, name_below

_MAX_FILE_BYTES: Final = 1 << 30


def _files_under(folder: LocationLike | Mapping[str, bytes]) -> Iterator[tuple[str, bytes]]:
    top = as_location(folder)
    if not is_folder(top):
        raise WrongFile("{folder} does not exist.", folder=printable(top))
    for entry in walk_files(top):
        if entry.kind != "file":  # a link in an untrusted record could lead to any secret on this machine
            raise WrongFile("{path}: is not a regular file.", path=printable(entry.path))
        yield name_below(top, entry.path), read_bounded(entry.path, _MAX_FILE_BYTES)


def file_names(folder: LocationLike) -> list[str]:
    """Return the relative names of all regular files under a folder, with slashes; links are left out."""
    top = as_location(folder)
    return [name_below(top, entry.path) for entry in walk_files(top) if entry.kind == "file"]


def read_files(folder: LocationLike) -> dict[str, bytes]:
    """Return the contents of every file under a folder, by relative name."""
    return dict(_files_under(folder))


def copy_files(source: LocationLike | Mapping[str, bytes], target: LocationLike) -> None:
    """Copy public files, such as a record, into a folder of any storage; files of the same name are replaced.

    It copies no database in memory, and no permissions: only what lies in a folder named `private` stays secret.
    """
    source = as_location(source)
    for name, data in _files_under(source):
        is_secret = "private" in (source.name, *name.split("/")[:-1])
        write_durably(as_location(target) / name, data, mode=0o600 if is_secret else 0o644)
