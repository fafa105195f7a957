# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of a shared folder are mirrored, and which of those are secrets.

SRV-1: Every change that the library makes in a shared folder is mirrored, except to links, locks, temporary files,
SQLite files, backups and each server's own settings.

Spec: SRV-1, SRV-6
"""

from __future__ import annotations

import re
from typing import Final

_FLAGS: Final = re.VERBOSE | re.DOTALL
_LOCAL_TREE: Final = re.compile(
    r"""( \.server | backups | \.cache | \.local | \.?venv
        | (.*/)? ( \.[^/]*\.(tmp|part) | __pycache__ | lost\+found )
        | \.restoring | (.*/)? private/snapshot  # the rows of the other databases, during a restore
        ) (/.*)?""",
    _FLAGS,
)
_LOCAL_FILE: Final = re.compile(
    r"""settings\.toml | secret | backups?[.-][^/]* | \.pgpass | \.pg_service\.conf
    | Caddyfile | nginx\.conf | evote-site\.service | emblem\.\w+ | \w+\.py  # the operator edits these
    | (.*/)? ( lock | ballots\.most | \.nfs[^/]* )
    | .*\. ( lock | evote-backup | db(-wal|-shm|-journal)? )""",
    _FLAGS,
)
_SECRET: Final = re.compile(
    r""".*slot\.key[^/]* | (.*/)? exchange/(server-key|shares)/.* | .*\.share(\.[^/]*)? | .*\.evote""", _FLAGS
)


def is_mirrored(name: str, *, is_folder: bool = False) -> bool:
    """Tell whether a file or folder reaches the other servers, given its name relative to the shared folder."""
    return bool(name) and not _LOCAL_TREE.fullmatch(name) and (is_folder or not _LOCAL_FILE.fullmatch(name))


def is_valid(name: str, *, is_folder: bool) -> bool:
    """Tell whether a row may have this name: it is mirrored, and cannot lead out of the shared folder."""
    is_plain = "\0" not in name and {"", ".", ".."}.isdisjoint(name.split("/"))
    return is_plain and is_mirrored(name, is_folder=is_folder)


def is_secret(name: str) -> bool:
    """Tell whether a file's old versions must become unreadable, even with the site key."""
    return bool(_SECRET.fullmatch(name)) or is_guessable(name)


def is_guessable(name: str) -> bool:
    """Tell whether a secret has so few possible contents that its digest would reveal it."""
    return name.endswith("proxy-connections.json")  # its versions give the order in which voters came
