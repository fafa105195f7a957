# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares the hospital doctors' election on a desk, from the files in `examples/hospital`, one step at a time."""

from __future__ import annotations

from pathlib import Path

from support.desk_client import Desk, Laptop
from support.hosted_desk import HOURS

FILES = Path(__file__).parents[2] / "examples" / "hospital"
OPTIONS = {"small": "publish", "ballot_audit": "off"}
TRUSTEES = {name.lower(): name for name in ("Valette", "Ollivier", "Kessler", "Navarro", "Tissot", "Weiss")}
"""Id -> name: the president, the secretary and four delegates. Each has the address `ID@home.example`."""


def read_candidates(desk: Desk, table: bytes | None = None, *, statements: bool = True) -> Desk:
    """Choose a table, by default the example's, and the three PDFs; stay on the page."""
    desk.fill(table=("candidats.csv", table or (FILES / "candidats.csv").read_bytes()))
    for file in sorted((FILES / "professions").iterdir()) if statements else ():
        desk.fill(statements=(file.name, file.read_bytes()))
    return desk.press("Read the files")


def read_electors(desk: Desk, personnel: bytes | None = None) -> Desk:
    """Choose a personnel export, by default the example's; stay on the page."""
    return desk.read(("personnel.csv", personnel or (FILES / "personnel.csv").read_bytes()))


def name_bureau(desk: Desk, count: int = 6) -> Desk:
    """Type the names in the preset lines, and decline the audit; on a server, the trustees use their browsers."""
    fields: dict[str, object] = {f"name-{row}": name for row, name in enumerate([*TRUSTEES.values()][:count])}
    if not isinstance(desk, Laptop):
        fields |= {f"email-{row}": f"{trustee}@home.example" for row, trustee in enumerate(TRUSTEES)}
        fields["key_holder"] = "trustees"
    return desk.save(fields | OPTIONS)


def prepare(desk: Desk, personnel: bytes | None = None, title: str = "Praticiens") -> Desk:
    """Go from the template to the review of a test election, which has the hours of `hosted_desk`."""
    read_candidates(desk.begin("hospital", title)).press("Continue").save(HOURS)
    return name_bureau(read_electors(desk, personnel).press("Continue"))
