# SPDX-License-Identifier: GPL-3.0-or-later
"""The URLs of a vote's register and box in PostgreSQL. They hold passwords, so no message quotes one."""

from __future__ import annotations

from pathlib import Path

from evote.errors import ParameterError
from evote.office.box.stores.connect import read_url
from evote.office.box.stores.database_locations import STORES_FILE, StoresFile, has_stores_file
from evote.storage.files import read_document

Urls = tuple[str, str]
"""The register's and the box's; "" for one that is not in PostgreSQL."""


def checked_databases(databases: object) -> Urls | None:
    """Return the argument `databases`, without connecting."""
    match databases:
        case None:
            return None
        case (str(register), str(box)) if _in_postgresql(register) and _in_postgresql(box):
            if _address(register) != _address(box):
                return register, box
    raise ParameterError(
        "databases must be two different URLs, the register's and the box's, each like "
        "postgresql://ROLE:PASSWORD@HOST/DATABASE."
    )


def saved_urls(folder: Path) -> Urls:
    """Return the URLs that a vote uses."""
    if not has_stores_file(private := folder / "private"):
        return "", ""
    saved = read_document(private / STORES_FILE, StoresFile)
    return _in_postgresql(saved.register_url), _in_postgresql(saved.box_url)


def are_same_databases(one: Urls, other: Urls) -> bool:
    """Tell whether two pairs differ at most in their passwords."""
    return [*map(_address, one)] == [*map(_address, other)]


def _in_postgresql(url: str) -> str:
    try:
        return url if read_url(url).get_backend_name() == "postgresql" else ""
    except ParameterError:
        return ""


def _address(url: str) -> object:
    return url and read_url(url)._replace(password=None).difference_update_query(["password"])
