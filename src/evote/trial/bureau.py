# SPDX-License-Identifier: GPL-3.0-or-later
"""A bureau that is played by the program; its share files and codes lie in `shares/`."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote.files import write_durably
from evote.keys.codes import random_code
from evote.office.office import Office
from evote.office.trustee import Trustee
from evote.verify.log import Progress
from evote.verify.report import silent

QUORUM: Final = ("garnier", "moreau", "roux")  # of the templates: the secretary and two delegates


def hold_ceremony(folder: Path) -> None:
    """Deal the key and drill it."""
    office = Office.open(folder)
    codes = {member.id: random_code() for _, member in office.draft.policy.members}
    files = office.deal_keys(codes, folder / "shares")
    lines = "".join(f"{trustee}\t{code}\n" for trustee, code in codes.items())
    write_durably(folder / "shares" / "codes.tsv", lines.encode(), mode=0o600)
    office.drill(Trustee.open(folder, file, codes[one]) for one, file in files.items())


def hold_tally(folder: Path, progress: Progress = silent, workers: int | None = None) -> None:
    """Let a quorum decrypt, and count. All trust this machine, so a ballot is verified once."""
    office = Office.open(folder)
    root = office.start_count(progress=progress, workers=workers)
    codes = dict(line.split("\t") for line in (folder / "shares" / "codes.tsv").read_text().splitlines())
    for one in QUORUM:
        Trustee.open(folder, folder / "shares" / f"{one}.share", codes[one]).decrypt(root)
    office.count()
