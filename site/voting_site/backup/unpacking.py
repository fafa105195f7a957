# SPDX-License-Identifier: GPL-3.0-or-later
"""Unpacks a backup into an empty folder, and fits its settings to that folder. Django is not set up yet.

Spec: BAK-17, BAK-18
"""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Final

from pydantic import ValidationError

from evote._core.encoding.text_decoding import decode_text
from evote.errors import EvoteError, WrongFile
from evote.frontend.files import make_folder, move, remove_file, remove_tree, write_durably
from evote.storage.files import is_file, is_folder, paths_in, read_bounded, try_lock
from evote.web._hosting.backup.file import DAMAGED, BackupError, read_backup, read_header, write_members
from voting_site.backup.index import INDEX_FILE, ROWS_FILE, WORK_FOLDER, Index
from voting_site.configuration import FILE
from voting_site.settings_file import statements

_UNPACKED: Final = f"{WORK_FOLDER}/unpacked"  # holds the backup's header, once every file is on the disk
_MAX_TEXT_BYTES: Final = 16 << 20


def is_unfinished(site: Path) -> bool:
    """Tell whether a restore into this folder has begun and not ended."""
    return is_folder(site / WORK_FOLDER)


def verify_restorable(site: Path) -> None:
    """Refuse a folder that is neither empty nor that of an unfinished restore."""
    if _contents(site) and not is_unfinished(site):
        refusal = f"{site} is not empty, and a restore overwrites nothing: name a new folder."
        if is_file(site / FILE):
            refusal += (
                " But if this is the site that stopped, serve it instead: it has the ballots cast since."
            )
        raise BackupError(refusal)


def _contents(site: Path) -> list[Path]:
    found = paths_in(site, leftovers=True)
    return [path for path in found if path.name not in ("lost+found", ".DS_Store", WORK_FOLDER)]


@contextmanager
def unpacked(
    file: IO[bytes], key: bytes, site: Path, mend: Callable[[Index], None], service: str = ""
) -> Iterator[Index]:
    """Unpack a backup, unless an interrupted restore did. The folder is a site only once the block has succeeded.

    `mend` may replace elections and the index.
    With `service`, the folder is prepared for the four databases of a shared site.
    """
    file.seek(0)
    header = read_header(file, key) + service.encode()
    verify_restorable(site)
    make_folder(site / WORK_FOLDER, mode=0o700)
    with try_lock(site / WORK_FOLDER / "lock") as is_alone:
        if not is_alone:
            raise BackupError(f"Another restore into {site} is running.")
        if not is_file(site / _UNPACKED):
            _unpack_or_empty(file, key, site, mend, service)
            write_durably(site / _UNPACKED, header)
        elif read_bounded(site / _UNPACKED, _MAX_TEXT_BYTES) != header:
            raise BackupError(
                f"{site} holds the unfinished restore of another backup, or into other databases: "
                "repeat that one, or name a new folder."
            )
        yield read_index(site)
        # In one step: a folder that had lost only its mark would be emptied by a repeated command.
        move(site / WORK_FOLDER, finished := site / f"{WORK_FOLDER}.tmp")
        remove_tree(finished)


def _unpack_or_empty(
    file: IO[bytes], key: bytes, site: Path, mend: Callable[[Index], None], service: str
) -> None:
    try:
        _empty(site)
        file.seek(0)
        write_members(_members(file, key), site)
        mend(read_index(site))
        _fit_to_folder(site, index := read_index(site))
        if service or index.is_shared:
            _forget_databases(site, index, service)
        os.sync()
    except BaseException as error:
        _empty(site)
        remove_tree(site / WORK_FOLDER)
        if isinstance(error, OSError) and not isinstance(error, EvoteError):
            raise BackupError(
                f"{site} cannot be filled ({error.strerror}), so nothing was restored."
            ) from None
        raise


def _empty(site: Path) -> None:
    for path in _contents(site):
        remove_tree(path)
        remove_file(path)


def _members(file: IO[bytes], key: bytes) -> Iterator[tuple[str, bytes]]:
    for name, chunk in read_backup(file, key):
        if name.partition("/")[0] in (WORK_FOLDER, ".server") and name not in (INDEX_FILE, ROWS_FILE):
            raise BackupError(DAMAGED)
        yield name, chunk


def read_index(site: Path) -> Index:
    """Return the index of an unpacked backup."""
    try:
        return Index.model_validate_json(read_bounded(site / INDEX_FILE, _MAX_TEXT_BYTES))
    except (ValidationError, WrongFile):
        raise BackupError(DAMAGED) from None


def _fit_to_folder(site: Path, index: Index) -> None:
    for election in index.elections:
        if election.problem and election.name != ".":
            remove_tree(site / election.name)
    change_settings(
        site, {str(name): value for name, value in (*index.paths.items(), *index.outside.items())}
    )
    fit_service_file(site, index.site)


def _forget_databases(site: Path, index: Index, service: str) -> None:
    """Keep the restored site away from the old one's databases, and a shared one from its spare folder.

    Spec: SRV-31, SRV-35
    """
    change_settings(site, {"SITE_POSTGRESQL": service and f"{service}_site", "SPARE": ""})
    for election in index.elections:
        remove_file(site / election.name / "private/stores.json")


def fit_service_file(site: Path, former: str) -> None:
    """Name this folder in the systemd unit that was written for another."""
    if is_file(service := site / "evote-site.service"):
        old, new = (os.fsencode(f'{folder}"') for folder in (former, site))
        write_durably(service, read_bounded(service, _MAX_TEXT_BYTES).replace(old, new))


def change_settings(site: Path, changes: Mapping[str, str | list[str]]) -> None:
    """Change values in `settings.toml`, and keep its other lines."""
    write_durably(site / FILE, with_settings(read_bounded(site / FILE, _MAX_TEXT_BYTES), changes), mode=0o600)


def with_settings(file: bytes, changes: Mapping[str, str | list[str]]) -> bytes:
    """Return the content of a `settings.toml` with some values changed."""
    rest, lines = dict(changes), []
    for statement, values in statements(decode_text(file)):
        lines.append(statement)
        for name, value in (values or {}).items():
            if name in changes and (wanted := rest.pop(name, "")) != value:  # a second line is emptied
                lines[-1] = _assignment(name, wanted)
    lines += [_assignment(name, value) for name, value in rest.items() if value]
    return "".join(lines).encode()


def _assignment(name: str, value: object) -> str:
    return f"{name} = {json.dumps(value, ensure_ascii=False)}\n"
