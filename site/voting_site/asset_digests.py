# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's static files and their digests, by which anybody can compare them. Needs no Django settings."""

from __future__ import annotations

import base64
import hashlib
import re
from functools import cache
from pathlib import Path

from evote.frontend.files import client_folder
from voting_site.theme_colour_contrast import DEFAULT, TINTS, tint

PACKAGE = Path(__file__).parent
FOLDERS = {"site": PACKAGE / "static", "client": client_folder()}
"""The folders served under `/static/`, by their name in the URL."""
FONT = "site/schibsted-grotesk.woff2"


def static_file(name: str) -> Path:
    """Return the path of a static file, given a name such as `site/vote.js`."""
    folder, _, path = name.partition("/")
    return FOLDERS[folder] / path


@cache
def static_names() -> frozenset[str]:
    """Return the names of all files that are served under `/static/`."""
    found = ((part, root, path) for part, root in FOLDERS.items() for path in root.rglob("*"))
    return frozenset(f"{part}/{path.relative_to(root)}" for part, root, path in found if path.is_file())


@cache
def script_names() -> tuple[str, ...]:
    """Return the sorted names of all JavaScript files that a page can load."""
    return tuple(sorted(name for name in static_names() if name.endswith(".js")))


@cache
def sha256_of(name: str) -> str:
    """Return the SHA-256 of a static file in hexadecimal, as `sha256sum` prints it."""
    return hashlib.sha256(static_file(name).read_bytes()).hexdigest()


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


def grouped_hex(digest: bytes) -> str:
    """Format a digest as hexadecimal in groups of four digits, for people to compare."""
    return digest.hex(" ", 2)


@cache
def style_sheet(accent: str) -> str:
    """Return the site's CSS with the organiser's accent colour filled in, without comments and indentation."""
    parts = (
        static_file(f"site/{name}.css").read_text(encoding="utf-8")
        for name in ("site", "questions", "results")
    )
    sheet = "".join(parts).replace(DEFAULT, accent)
    for name in TINTS:
        sheet = sheet.replace(tint(DEFAULT, name), tint(accent, name))
    return re.sub(r"\s*\n\s*", "\n", re.sub(r"(?s)/\*.*?\*/", "", sheet)).strip()


def sri_digest(data: bytes) -> str:
    """Return the Subresource Integrity digest (SHA-384) of some bytes, also used in Content Security Policies."""
    return f"sha384-{base64.b64encode(hashlib.sha384(data).digest()).decode()}"
