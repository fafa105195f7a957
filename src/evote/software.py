# SPDX-License-Identifier: GPL-3.0-or-later
"""The digest of the running software, as recorded in seals and verification certificates.

Spec: BOX-12
"""

from __future__ import annotations

import sys
from functools import cache, lru_cache
from importlib import metadata
from pathlib import Path
from typing import Final, NamedTuple

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.manifest.model import Election
from evote._core.manifest.regime import regime_of
from evote._core.manifest.sealed_manifest import Software
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote.storage.files import is_file, is_folder, is_leftover, read_bounded
from evote.storage.installed_files import InstalledFile, list_installed

_PACKAGE: Final = Path(__file__).parent
_MAX_SOURCE_BYTES: Final = 16 << 20
_SPECIFICATION_PAGES: Final = "specification"  # inside the package in a wheel, outside it in a clone


def software() -> Software:
    """Return the name, release and digest of the installed software.

    Spec: BOX-12
    """
    return Software.make(name="evote", release=release(), digest=software_digest())


def software_for_database(draft: Election) -> Software:
    """Return the software that the seal of a vote in a database names.

    Spec: BBD-34
    """
    if not regime_of(draft).seals_software:
        return UNSPECIFIED_SOFTWARE
    clear_software_cache()
    return software()


def release() -> str:
    """Return the installed version, which is also `evote.__version__`."""
    try:
        return metadata.version("evote")
    except metadata.PackageNotFoundError:
        return "unreleased"


def software_digest() -> bytes:
    """Return the digest that identifies the installed software: a hash of each source file's path and SHA-256, sorted.

    The files are read again only if one was added or removed, or has another inode, size, mtime or ctime.

    Spec: BOX-12
    """
    first_software_digest()
    return _digest_of(_sources())


def has_source_files() -> bool:
    """Tell whether the digest covers the code. A bundle, such as PyInstaller's, holds only compiled modules."""
    return is_file(_PACKAGE / "software.py")


def clear_software_cache() -> None:
    """Make the next digest read every file. Whatever seals, accepts or checks the installation calls this first.

    A failing disk, or somebody with enough privileges, can change a file and leave its metadata as it was.
    """
    _digest_of.cache_clear()


class _Start(NamedTuple):
    """The installation as this process first saw it, and the paths of the modules that it had imported by then."""

    software: Software
    files: tuple[InstalledFile, ...]
    imported: set[str]


@cache
def _start() -> _Start:
    files = _sources()
    return _Start(
        Software.make(name="evote", release=release(), digest=_digest_of(files)), files, _imported()
    )


def _imported() -> set[str]:
    return {
        getattr(module, "__file__", "")
        for name, module in sys.modules.copy().items()
        if name.startswith("evote.")
    }


def first_software() -> Software:
    """Return the software as this process first saw it, without another look at the disk."""
    return _start().software


def first_software_digest() -> bytes:
    """Return the first digest that this process computed: an upgrade on the disk does not change loaded code."""
    return first_software().digest


def running_software() -> Software:
    """Return the software that this process started with, even if its files have been replaced since."""
    return software() if _sources() == _start().files else first_software()


def loaded_software() -> list[Software]:
    """Return the running software, and also the installed one if a late import may have loaded a part of it."""
    installed = software()
    if installed == first_software():
        return [installed]
    files = _sources()
    running = installed if files == _start().files else first_software()
    replaced = {file.path for file in set(files) - set(_start().files)}
    is_mixed = running != installed and replaced & (_imported() - _start().imported)
    return [running, installed] if is_mixed else [running]


def client_folder() -> Path:
    """Return the folder of the JavaScript voting client, in the installed package or else the source tree."""
    installed = _PACKAGE / "client"
    return installed if is_folder(installed) else _PACKAGE.parents[1] / "clients" / "js" / "src"


@cache
def read_trustee_page() -> bytes:
    """Return `trustee.html` as released: the page of trustees, in which anybody can also verify a record offline."""
    return read_bounded(_PACKAGE / "web" / "trustee.html", _MAX_SOURCE_BYTES)


@lru_cache(maxsize=1)
def _digest_of(files: tuple[InstalledFile, ...]) -> bytes:
    return framed_digest(
        "evote/v1/software", (item for file in files for item in (file.name.encode(), file.digest()))
    )


def _sources() -> tuple[InstalledFile, ...]:
    """List the source files, sorted by name. In a wheel both folders hold the client, which counts once."""
    folders = {"": _PACKAGE, "client/": client_folder()}
    files = {
        file.name: file
        for prefix, folder in folders.items()
        for file in list_installed(str(folder), prefix, _is_source)
    }
    return tuple(sorted(files.values()))


@lru_cache(maxsize=4096)
def _is_source(name: str) -> bool:
    """Tell whether a file or folder counts. What never runs does not, and a wheel has only the compiled catalogues."""
    return not (
        name == _SPECIFICATION_PAGES
        or "__pycache__" in name
        or name.endswith((".pyc", ".pyo", ".po"))
        or is_leftover(name)
    )
