# SPDX-License-Identifier: GPL-3.0-or-later
"""The keepers of a test's archive, and what it holds."""

from __future__ import annotations

from pathlib import Path

from evote.office.archive.reader import audit_bundle, open_bundle, open_sealed_roll

FORGOTTEN_DOCTOR = "99900009990;13/29999;Mme;ABADIE;Zoé;MCU-PH;En activité;;;Psychiatrie;zoe@hopital.example;06 39 98 99 99\n"
"""A line that the roll of `examples/hospital` lacks."""
KEEPERS = {"Ada": "quiet lantern plum violet meadow", "Bea": "gentle harbour orbit walnut cinder"}


def audited(path: Path) -> tuple[set[str], bytes]:
    """Return the names in an archive that the register has signed and that is whole, and its attendance list."""
    with open_bundle(path) as bundle:
        contents, problems = audit_bundle(bundle)
        assert (problems, contents.signer) == ([], "register")
        return {file.path for file in contents.files}, open_sealed_roll(bundle, KEEPERS["Bea"])[0]
