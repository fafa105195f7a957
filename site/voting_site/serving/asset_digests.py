# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's static files and their digests, by which anybody can compare them. Needs no Django settings."""

from __future__ import annotations

import hashlib
from functools import cache
from pathlib import Path

from evote.web._hosting.screens.assets import files_below, library_files

PACKAGE = Path(__file__).parents[1]


@cache
def static_files() -> dict[str, Path]:
    """Return the library's and the site's files under `/static/`, by names such as `site/vote.js`."""
    return library_files() | files_below(PACKAGE / "static", "site/")


@cache
def script_names() -> tuple[str, ...]:
    """Return the sorted names of all JavaScript files that a page can load."""
    return tuple(sorted(name for name in static_files() if name.endswith(".js")))


@cache
def site_digest() -> bytes:
    """Return the SHA-256 of the `sha256sum` listing of this package's files, sorted by path."""
    names = (path.relative_to(PACKAGE).as_posix() for path in PACKAGE.rglob("*") if path.is_file())
    lines = (
        f"{hashlib.sha256((PACKAGE / name).read_bytes()).hexdigest()}  {name}\n"
        for name in sorted(names)
        if "__pycache__" not in name and not name.endswith(".po")  # a wheel has only the compiled catalogue
    )
    return hashlib.sha256("".join(lines).encode()).digest()
