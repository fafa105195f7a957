# SPDX-License-Identifier: GPL-3.0-or-later
"""The digest of the software that runs here: sealed with an election, named in a verification certificate.

Spec: BOX-12
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from importlib import metadata
from pathlib import Path
from typing import Final

from evote.crypto.transcript import framed_digest
from evote.disk import is_folder, name_below, walk_files
from evote.files import read_bounded
from evote.manifest import Software

_PACKAGE: Final = Path(__file__).parent
_MAX_SOURCE_BYTES: Final = 16 << 20
_PAGES: Final = "specification/"  # to be read; a wheel has them in the package, a clone elsewhere


def software() -> Software:
    """Return name, release and digest of the software that runs here.

    Spec: BOX-12
    """
    try:
        release = metadata.version("evote")
    except metadata.PackageNotFoundError:
        release = "unreleased"
    return Software.make(name="evote", release=release, digest=software_digest())


def software_digest() -> bytes:
    """Return the digest over the sorted paths of the installed sources and their SHA-256.

    Spec: BOX-12
    """
    return framed_digest("evote/v1/software", _sources())


def client_folder() -> Path:
    """Return the folder of the client for browsers: of the installed package, or of the sources beside it."""
    installed = _PACKAGE / "client"
    return installed if is_folder(installed) else _PACKAGE.parents[1] / "clients" / "js" / "src"


def _files(folder: Path, prefix: str = "") -> dict[str, Path]:
    return {prefix + name_below(folder, found): Path(found.path) for found in walk_files(folder)}


def _sources() -> Iterator[bytes]:
    files = _files(_PACKAGE) | _files(client_folder(), "client/")
    for name in sorted(files):
        if not name.startswith(_PAGES) and "__pycache__" not in name and not name.endswith((".pyc", ".pyo")):
            yield name.encode()
            yield hashlib.sha256(read_bounded(files[name], _MAX_SOURCE_BYTES)).digest()
