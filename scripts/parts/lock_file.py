# SPDX-License-Identifier: GPL-3.0-or-later
"""Read `requirements.lock`, in which each package names the parts that need it.

    python scripts/parts/lock_file.py library site    print these parts, as a requirements file for pip

The parts are `library`, and the extras and dependency groups of `pyproject.toml`. This runs before anything is
installed, so it uses only the standard library.
"""

from __future__ import annotations

import re
import sys
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LOCK = "requirements.lock"

_PIN = re.compile(
    r"(?P<requirement>[\w.-]+(?:\[[\w, -]+\])?==[\w.!+]+(?: ; [\w .'()<>=!*]+)?)"
    r"(?P<hashes>(?: --hash=sha256:[0-9a-f]{64})+)"
    r"(?: # parts: (?P<parts>[\w -]+))?"
)


class LockError(Exception):
    """The lock is not as its generator writes it, or lacks a part."""


@dataclass(frozen=True)
class Pin:
    """One version of a package: its requirement with any marker, the hashes of its files, and who needs it."""

    requirement: str
    hashes: tuple[str, ...]
    parts: tuple[str, ...]

    def text(self) -> str:
        """Return the lines that stand for it in the lock."""
        return " \\\n    ".join([self.requirement, *self.hashes]) + f"  # parts: {' '.join(self.parts)}\n"


def parse(text: str) -> list[Pin]:
    """Return the pins of a lock. Anything else, such as an address or a package without a hash, is refused."""
    pins = []
    for line in text.replace("\\\n", " ").splitlines():
        entry = " ".join(line.split())
        if not entry or entry.startswith("#"):
            continue
        found = _PIN.fullmatch(entry)
        if not found:
            raise LockError(f"{LOCK} has a line that is not an exact version with hashes: {entry[:60]}")
        pins.append(
            Pin(found["requirement"], tuple(found["hashes"].split()), tuple((found["parts"] or "").split()))
        )
    return pins


def locked(root: Path, parts: Iterable[str]) -> str:
    """Return a requirements file of all that these parts need."""
    wanted = set(parts)
    pins = parse((root / LOCK).read_text(encoding="utf-8"))
    if unknown := wanted.difference(*(pin.parts for pin in pins)):
        raise LockError(f"{LOCK} has no part called {min(unknown)}.")
    return "".join(pin.text() for pin in pins if wanted.intersection(pin.parts))


def declared(root: Path) -> dict[str, list[str]]:
    """Return the requirements of each part, as the two `pyproject.toml` state them."""
    library, site = (
        tomllib.loads((folder / "pyproject.toml").read_text(encoding="utf-8"))
        for folder in (root, root / "site")
    )
    parts = {
        "library": library["project"]["dependencies"],
        **library["project"]["optional-dependencies"],
        **library["dependency-groups"],
    }
    parts["site"] += [one for one in site["project"]["dependencies"] if not one.startswith("evote==")]
    parts["build"] += [*library["build-system"]["requires"], *site["build-system"]["requires"]]
    return parts


if __name__ == "__main__":
    try:
        print(locked(ROOT, sys.argv[1:]), end="")
    except LockError as error:
        sys.exit(str(error))
