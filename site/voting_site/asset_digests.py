# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that browsers get, and the digests by which anybody can compare them. Needs no settings."""

from __future__ import annotations

import base64
import hashlib
import re
from functools import cache
from pathlib import Path

from evote.software import client_folder
from voting_site import colours

PACKAGE = Path(__file__).parent
FOLDERS = {"site": PACKAGE / "static", "client": client_folder()}
"""What is served under `/static/`."""
FONT = "site/schibsted-grotesk.woff2"


def static_file(name: str) -> Path:
    """Return where a file such as `site/vote.js` is."""
    folder, _, path = name.partition("/")
    return FOLDERS[folder] / path


@cache
def program_names() -> tuple[str, ...]:
    """Return every script that a page can load."""
    found = (
        f"{part}/{path.relative_to(root)}" for part, root in FOLDERS.items() for path in root.rglob("*.js")
    )
    return tuple(sorted(found))


@cache
def sha256_of(name: str) -> str:
    """Return a served file's digest as `sha256sum` prints it."""
    return hashlib.sha256(static_file(name).read_bytes()).hexdigest()


@cache
def site_digest() -> bytes:
    """Return the SHA-256 of the `sha256sum` listing of this package's files, sorted by path."""
    names = (path.relative_to(PACKAGE).as_posix() for path in PACKAGE.rglob("*") if path.is_file())
    lines = (
        f"{hashlib.sha256((PACKAGE / name).read_bytes()).hexdigest()}  {name}\n"
        for name in sorted(names)
        if "__pycache__" not in name
    )
    return hashlib.sha256("".join(lines).encode()).digest()


def in_groups(digest: bytes) -> str:
    """Write a digest as posters do."""
    return digest.hex(" ", 2)


@cache
def style_sheet(accent: str) -> str:
    """Return the style sheet in an organiser's colour, without comments and indentation."""
    parts = (static_file(f"site/{name}.css").read_text(encoding="utf-8") for name in ("site", "questions"))
    sheet = "".join(parts).replace(colours.DEFAULT, accent)
    for name in colours.TINTS:
        sheet = sheet.replace(colours.tint(colours.DEFAULT, name), colours.tint(accent, name))
    return re.sub(r"\s*\n\s*", "\n", re.sub(r"(?s)/\*.*?\*/", "", sheet)).strip()


def digest_for_browsers(data: bytes) -> str:
    """Return a digest as `integrity` attributes and security policies write it."""
    return f"sha384-{base64.b64encode(hashlib.sha384(data).digest()).decode()}"
