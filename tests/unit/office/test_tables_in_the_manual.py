# SPDX-License-Identifier: GPL-3.0-or-later
"""The example tables of the manual's page on files are imported as it says (BOX-1, MAN-16, PRX-2)."""

from __future__ import annotations

import re
from inspect import getdoc
from pathlib import Path
from textwrap import dedent

import pytest

from evote import Contest, Office
from evote._core.manifest.templates import small_list_election
from evote.storage import MemoryStorage

DOCS = Path(__file__).parents[3] / "docs"
on_both_pages = pytest.mark.parametrize("page", ["files.md", "fr/fichiers.md"])


def small_election() -> Office:
    return Office.create(MemoryStorage(), small_list_election(1_900_000_000))


def blocks(page: str, kind: str) -> list[bytes]:
    text = (DOCS / page).read_text(encoding="utf-8")
    return [block.encode() for block in re.findall(rf"(?s)```{kind}\n(.*?)```", text)]


def candidates(office: Office) -> list[list[str]]:
    lists = (one for contest in office.draft.contests for one in contest.lists)
    return [[candidate.name for candidate in one.candidates] for one in lists]


@on_both_pages
def test_candidates_replace_those_of_the_template(page: str) -> None:
    office = small_election()
    office.import_lists(blocks(page, "csv")[0])
    assert candidates(office) == [["Ada Roy", "Bo Rey"], ["Cy Li"]]


@on_both_pages
def test_bodies_replace_the_contest_of_the_template(page: str) -> None:
    office = small_election()
    office.import_lists(blocks(page, "csv")[1])
    seats = {contest.id: contest.seats for contest in office.draft.contests}
    assert seats == {"csa": 4, "cap-categorie-a-technique": 2}


@pytest.mark.parametrize(
    ("heading", "giver", "holder"),
    [
        ("Proxy given to", "1", "2"),
        ("Pouvoir donné à", "1", "2"),
        ("Pouvoir", "1", "2"),
        ("Proxies received from", "2", "1"),
        ("Pouvoir reçu de", "2", "1"),
    ],
)
def test_heading_tells_who_gives_the_proxy(heading: str, giver: str, holder: str) -> None:
    assert f"`{heading}`" in (DOCS / "files.md").read_text(encoding="utf-8")
    office = small_election()
    office.import_roll(b"voter_id,name\n1,Ada Roy\n2,Bo Rey\n")
    office.allow_proxies(1)
    (proxy,) = office.import_proxies(f"Name,{heading}\nAda Roy,Bo Rey\n".encode())
    assert (proxy.giver, proxy.holder) == (giver, holder)


def test_example_of_a_threshold_and_a_tie_by_age_runs() -> None:
    names: dict[str, Contest] = {}
    exec(dedent(getdoc(Contest.of_lists).partition(":\n\n")[2]), names)
    assert (names["contest"].bonus_seats, names["contest"].tie_rule[-1]) == (1, "youngest-candidate")
