# SPDX-License-Identifier: GPL-3.0-or-later
"""The worked examples of SEA-27, under the rules of the doctors' template. A1 is the first name of list A."""

from __future__ import annotations

from itertools import count
from typing import NamedTuple

from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote.manifest import CandidateList, Contest, Section


class Example(NamedTuple):
    model: str
    sizes: tuple[int, ...]
    votes: tuple[int, ...]
    members: str
    substitutes: str

    def contest(self, name: str) -> Contest:
        ranks = count(1)
        lists = [
            CandidateList.make(
                id=letter.lower(),
                name=f"List {letter}",
                candidates=[
                    {"name": f"{letter}{place + 1}", "age_rank": next(ranks)} for place in range(size)
                ],
            )
            for letter, size in zip("ABCD", self.sizes, strict=False)
        ]
        sections = [Section.make(id="all", name="All")]
        return (
            cspm_2024(0)
            .contest(self.model)
            .replace(id=name, lists=lists, sections=sections, accept_small=True)
        )


EXAMPLES = {
    "lots": Example("cd-medecine", (12, 12, 12), (6, 6, 3), "A1 A2 B1 B2 B3 C1", "A3 A4 B4 B5 B6 C2"),
    "most-votes": Example("cd-biologie", (12, 12), (50, 20), "A1 A2 A3 A4 A5 B1", "A6 A7 A8 A9 A10 B2"),
    "college-2": Example(
        "cspm-2", (15,) * 4, (3608, 2290, 800, 591), "A1 A2 A3 B1 B2", "A4 A5 A6 A7 A8 A9 B3 B4 B5 B6"
    ),
    "short-list": Example("cspm-3", (10, 15), (80, 20), "A1 A2 A3 A4 B1", "A5 A6 A7 A8 A9 A10 B2 B3"),
}
