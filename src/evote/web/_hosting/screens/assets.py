# SPDX-License-Identifier: GPL-3.0-or-later
"""The screens' scripts, styles and font: their names below the static address, their digests and their tags.

Browsers check the digests of what a page loads, but not of what a worker loads.
"""

from __future__ import annotations

import base64
import hashlib
import re
from functools import cache
from pathlib import Path
from typing import Final

from markupsafe import Markup

from evote.software import client_folder
from evote.storage.file_location_type import name_below
from evote.storage.files import paths_in, walk_files
from evote.web._hosting.screens.theme_colour_contrast import DEFAULT, TINTS, tint

FOLDER: Final = Path(__file__).parent / "static"
_BUNDLES: Final = Path(__file__).parent / "bundles"
FONT: Final = "site/schibsted-grotesk.woff2"


def files_below(folder: Path, prefix: str) -> dict[str, Path]:
    """Return a folder's files by their names below the static address, which begin with `prefix`."""
    return {prefix + name_below(folder, found.path): found.path for found in walk_files(folder)}


@cache
def bundle_name(script: str) -> str:
    """Return the name of a bundle such as `vote.js`. It holds a digest of all bundles, which load one another."""
    listing = "".join(f"{sha256_of(file)}  {file.name}\n" for file in paths_in(_BUNDLES, "*.js"))
    return f"bundles/{hashlib.sha256(listing.encode()).hexdigest()[:16]}/{script}"


@cache
def library_files() -> dict[str, Path]:
    """Return the library's static files by name: the bundles, and their sources. The sealed digest covers them all."""
    bundles = {bundle_name(file.name): file for file in paths_in(_BUNDLES, "*.js")}
    return bundles | files_below(FOLDER, "site/") | files_below(client_folder(), "client/")


@cache
def content_of(file: Path) -> bytes:
    """Return an installed file as this process first read it, so that its address, digests and bytes always agree."""
    return file.read_bytes()


@cache
def sha256_of(file: Path) -> str:
    """Return the SHA-256 of a static file in hexadecimal, as `sha256sum` prints it."""
    return hashlib.sha256(content_of(file)).hexdigest()


@cache
def integrity_of(file: Path) -> str:
    """Return the Subresource Integrity digest of a static file."""
    return sri_digest(content_of(file))


def sri_digest(data: bytes) -> str:
    """Return the Subresource Integrity digest (SHA-384) of some bytes, also used in Content Security Policies."""
    return f"sha384-{base64.b64encode(hashlib.sha384(data).digest()).decode()}"


def _tag(form: str, static: str, name: str) -> Markup:
    return Markup(form).format(f"{static}/{name}", integrity_of(library_files()[name]))  # noqa: S704 - a literal


@cache
def script_tag(script: str, static: str) -> Markup:
    """Return the tag that runs a bundle."""
    return _tag('<script type="module" src="{}" integrity="{}"></script>', static, bundle_name(script))


@cache
def preload_tag(script: str, static: str) -> Markup:
    """Return the tag that fetches a bundle for a worker, or for a later page."""
    return _tag('<link rel="modulepreload" href="{}" integrity="{}">', static, bundle_name(script))


@cache
def print_style_tag(static: str) -> Markup:
    """Return the link to the receipt's style sheet for printing, which does not block rendering."""
    return _tag('<link rel="stylesheet" media="print" href="{}" integrity="{}">', static, "site/receipt.css")


@cache
def style_sheet(accent: str, static: str = "/static", *further: str) -> str:
    """Return the CSS with the accent colour and the static address filled in, without comments and indentation."""
    parts = (
        content_of(FOLDER / f"{name}.css").decode() for name in ("site", "questions", "results", *further)
    )
    sheet = "".join(parts).replace(DEFAULT, accent)
    for name in TINTS:
        sheet = sheet.replace(tint(DEFAULT, name), tint(accent, name))
    sheet = re.sub(r"\s*\n\s*", "\n", re.sub(r"(?s)/\*.*?\*/", "", sheet)).strip()
    return sheet.replace(f"/static/{FONT}", f"{static}/{FONT}")


def default_emblem(accent: str) -> bytes:
    """Return the picture of a ballot box in the accent colour, as SVG."""
    return content_of(FOLDER / "emblem.svg").decode().replace(DEFAULT, accent).encode()
