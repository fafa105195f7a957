# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks an archive that was downloaded from the desk, as its keepers would."""

from __future__ import annotations

from pathlib import Path

from evote.office.archive.reader import audit_bundle, open_bundle, open_sealed_roll


def verify_archive(data: bytes, codes: list[str], folder: Path) -> bytes:
    """Save the archive as `archive.tar`, compare it with its signed contents, and return the list that both codes open."""
    (file := folder / "archive.tar").write_bytes(data)
    with open_bundle(file) as bundle:
        contents, faults = audit_bundle(bundle)
        first, second = (open_sealed_roll(bundle, code)[0] for code in codes)
    assert not faults
    assert contents.signer != "nobody"
    assert first == second
    return first
