# SPDX-License-Identifier: GPL-3.0-or-later
"""All queries of the file system. Only «no such file» counts as absent, and leftover files are skipped.

Every function raises `CouldNotCheck` if the system call fails.

Spec: ANS-1, ANS-3
"""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from fnmatch import fnmatchcase
from itertools import islice
from pathlib import Path
from typing import Final

from evote.errors import StorageError, is_about_the_file, storage_error
from evote.notices import leave_alone

_LEFTOVER: Final = re.compile(
    r"""\.(DS_Store|AppleDouble|Spotlight-V100|fseventsd|TemporaryItems|localized|directory|stfolder)
    | \.(_|Trash|nfs|~lock\.|dropbox).* | \..*\.(swp|tmp|icloud)
    | __MACOSX | Icon\r | (eh)?Thumbs\.db | desktop\.ini | \$RECYCLE\.BIN | System\ Volume\ Information
    | lost\+found | @eaDir | .*(~|:Zone\.Identifier) | ~\$.* | \#.*\# | .*\.sync-conflict-\d{8}-.*
    | .+(\([^()]+\)|\ (\d+|copy|copie))(\.\w+)*""",
    re.VERBOSE | re.IGNORECASE | re.ASCII,
)


def printable(path: Path | str) -> str:
    """Return a path as text that any terminal can show, whatever bytes the name holds."""
    name = os.fspath(path)
    try:
        data = name.encode("utf-8", "surrogateescape")  # whatever the locale is
    except UnicodeEncodeError:
        data = name.encode("utf-8", "surrogatepass")
    text = data.decode("utf-8", "backslashreplace")
    return "".join(character if character.isprintable() else f"\\x{ord(character):02x}" for character in text)


def unreadable(path: Path | str, error: OSError) -> StorageError:
    """Return the error for a path that could not be read."""
    name = printable(path)
    return storage_error(error, "{path}: cannot be read ({reason}).", path=name, subject=name)


@contextmanager
def storing(path: Path | str) -> Iterator[None]:
    """Convert an `OSError` into a `StorageError` that names the path."""
    try:
        yield
    except OSError as error:
        raise storage_error(
            error, "{path}: {reason}.", path=printable(path), subject=printable(path)
        ) from None


def mode_of(path: Path, *, follow: bool = True) -> int:
    """Return the `st_mode` of a path, or 0 if it does not exist."""
    try:
        return path.stat(follow_symlinks=follow).st_mode
    except ValueError:  # a name that no file can have
        return 0
    except OSError as error:
        if is_about_the_file(error):
            return 0
        raise unreadable(path, error) from None


def exists(path: Path) -> bool:
    """Tell whether a path exists, even as a broken link."""
    return bool(mode_of(path, follow=False))


def is_file(path: Path) -> bool:
    """Tell whether a path is a regular file."""
    return stat.S_ISREG(mode_of(path))


def is_folder(path: Path) -> bool:
    """Tell whether a path is a folder."""
    return stat.S_ISDIR(mode_of(path))


def is_link(path: Path) -> bool:
    """Tell whether a path is a symbolic link."""
    return stat.S_ISLNK(mode_of(path, follow=False))


def is_leftover(name: str) -> bool:
    """Tell whether any part of a relative path is a leftover of an operating system or editor."""
    return any(map(_LEFTOVER.fullmatch, name.split("/")))


def entries_of(folder: Path, *, leftovers: bool = False, most: int | None = None) -> list[os.DirEntry[str]]:
    """Return up to `most` entries of an untrusted folder, sorted by name; none if it does not exist.

    Leftover files are skipped with a notice, unless `leftovers` is set.
    """
    try:
        with os.scandir(folder) as listing:
            entries = sorted(islice(listing, most), key=lambda entry: entry.name)
    except (FileNotFoundError, NotADirectoryError):
        return []
    except OSError as error:
        raise unreadable(folder, error) from None
    left = set() if leftovers else {entry.path for entry in entries if is_leftover(entry.name)}
    leave_alone(map(printable, left))
    return [entry for entry in entries if entry.path not in left]


def paths_in(folder: Path, pattern: str = "*", *, leftovers: bool = False) -> list[Path]:
    """Return the paths in a folder whose names match a shell pattern; see `entries_of`."""
    entries = entries_of(folder, leftovers=leftovers)
    return [Path(entry.path) for entry in entries if fnmatchcase(entry.name, pattern)]


def walk_files(folder: Path, *, leftovers: bool = False) -> Iterator[os.DirEntry[str]]:
    """Yield everything under a folder that is not a folder itself; links are not followed. See `entries_of`."""
    waiting = [folder]
    while waiting:
        for entry in entries_of(waiting.pop(), leftovers=leftovers):
            if entry.is_dir(follow_symlinks=False):
                waiting.append(Path(entry.path))
            else:
                yield entry


def name_below(folder: Path, file: os.PathLike[str]) -> str:
    """Return a file's path relative to a folder, with slashes on every system."""
    return Path(file).relative_to(folder).as_posix()
