# SPDX-License-Identifier: GPL-3.0-or-later
"""The digest of the running software, as recorded in seals and verification certificates.

Spec: BOX-12
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from importlib import metadata
from pathlib import Path
from typing import Final

from evote.crypto.fiat_shamir_transcript import framed_digest
from evote.manifest import Software
from evote.storage.file_location_type import name_below
from evote.storage.files import is_folder, read_bounded, walk_files

__all__ = ["client_folder", "software"]

_PACKAGE: Final = Path(__file__).parent
_MAX_SOURCE_BYTES: Final = 16 << 20
_SPECIFICATION_PAGES: Final = (
    "specification/"  # documentation: inside the package in a wheel, outside it in a clone
)


def software() -> Software:
    """Return the name, release and digest of the running software.

    Spec: BOX-12
    """
    return Software.make(name="evote", release=release(), digest=software_digest())


def release() -> str:
    """Return the installed version, which is also `evote.__version__`."""
    try:
        return metadata.version("evote")
    except metadata.PackageNotFoundError:
        return "unreleased"


def software_digest() -> bytes:
    """Return the digest that identifies the installed software: a hash of each source file's path and SHA-256, sorted.

    Spec: BOX-12
    """
    return framed_digest("evote/v1/software", _sources())


def client_folder() -> Path:
    """Return the folder of the JavaScript voting client, in the installed package or else the source tree."""
    installed = _PACKAGE / "client"
    return installed if is_folder(installed) else _PACKAGE.parents[1] / "clients" / "js" / "src"


def read_trustee_page() -> bytes:
    """Return `trustee.html` as released: the page of trustees, in which anybody can also verify a record offline."""
    return read_bounded(_PACKAGE / "web" / "trustee.html", _MAX_SOURCE_BYTES)


def _files(folder: Path, prefix: str = "") -> dict[str, Path]:
    """Map the relative path of each file below a folder, with `prefix` prepended, to its full path."""
    return {prefix + name_below(folder, found.path): found.path for found in walk_files(folder)}


def _sources() -> Iterator[bytes]:
    """Yield the name and then the SHA-256 of each source file, sorted by name, skipping what never runs."""
    files = _files(_PACKAGE) | _files(client_folder(), "client/")
    for name in sorted(files):
        if (
            not name.startswith(_SPECIFICATION_PAGES)
            and "__pycache__" not in name
            and not name.endswith((".pyc", ".pyo", ".po"))  # a wheel has only the compiled catalogue
        ):
            yield name.encode()
            yield hashlib.sha256(read_bounded(files[name], _MAX_SOURCE_BYTES)).digest()
