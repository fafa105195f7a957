# SPDX-License-Identifier: GPL-3.0-or-later
"""The one way to ask what is on a disk: only «no such file» means absent, and leftovers are passed over.

Every function raises `CouldNotCheck` where the system gives no answer.

Spec: ANS-1, ANS-3
"""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Iterator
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
    """Return the error for something that the system did not let us read."""
    name = printable(path)
    return storage_error(error, "{path}: cannot be read ({reason}).", path=name, subject=name)


def mode_of(path: Path, *, follow: bool = True) -> int:
    """Return kind and permissions of what is there, as `stat` reads them; 0 if nothing is."""
    try:
        return path.stat(follow_symlinks=follow).st_mode
    except ValueError:  # a name that no file can have
        return 0
    except OSError as error:
        if is_about_the_file(error):
            return 0
        raise unreadable(path, error) from None


def exists(path: Path) -> bool:
    """Tell whether anything has this name, be it a link that leads nowhere."""
    return bool(mode_of(path, follow=False))


def is_file(path: Path) -> bool:
    """Tell whether a plain file is there."""
    return stat.S_ISREG(mode_of(path))


def is_folder(path: Path) -> bool:
    """Tell whether a folder is there."""
    return stat.S_ISDIR(mode_of(path))


def is_link(path: Path) -> bool:
    """Tell whether a symbolic link is there."""
    return stat.S_ISLNK(mode_of(path, follow=False))


def is_leftover(name: str) -> bool:
    """Tell whether a relative path is, or lies in, something that systems and editors leave behind."""
    return any(map(_LEFTOVER.fullmatch, name.split("/")))


def entries_of(folder: Path, *, leftovers: bool = False, most: int | None = None) -> list[os.DirEntry[str]]:
    """Return what a folder holds, by name; nothing if there is no such folder.

    Args:
        folder: Untrusted.
        leftovers: Return them too; by default they are noted as left alone.
        most: How many are looked at.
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
    """Return what a folder holds under names that match a pattern of the shell; see `entries_of`."""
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
