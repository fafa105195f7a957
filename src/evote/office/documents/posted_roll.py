# SPDX-License-Identifier: GPL-3.0-or-later
"""The roll to print and post. It has names only: voters' numbers help them to sign in."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from html import escape
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.model import Election
from evote._core.record.roll import RegisteredVoter
from evote.office.documents.building_blocks import DateTime
from evote.office.documents.formatting import LocaleFormatter
from evote.phrases import Phrase
from evote.storage.tables.people.email_addresses import masked_email

_STYLE: Final = (
    "body { font-family: sans-serif } h2 { break-after: avoid } ul { columns: 16rem; padding: 0; list-style: none } "
    "li { padding: 0.25rem 0; border-bottom: 1px solid #ccc; break-inside: avoid }"
)


def posted_names(
    election: Election, voters: Iterable[RegisteredVoter], last_names: Mapping[str, str]
) -> dict[str, list[str]]:
    """Return each college's electors in alphabetical order. Those of `last_names`, by id, have that name first."""
    college_of = {contest.id: contest.college for contest in election.contests}
    electors: dict[str, list[str]] = {college: [] for college in college_of.values()}
    for voter in voters:
        name, last = voter.name, last_names.get(voter.id, "")
        if "@" in name and " " not in name:  # anybody can read a posted roll
            name = masked_email(name)
        elif name.endswith(f" {last}"):
            name = f"{last} {name.removesuffix(last)}".strip()
        for college in {college_of[slot.contest] for slot in voter.slots if slot.contest in college_of}:
            electors[college].append(name)
    return {college: sorted(names, key=plain_words) for college, names in electors.items()}


def posted_roll_html(
    election: Election, colleges: Mapping[str, list[str]], formatter: LocaleFormatter, now: int
) -> bytes:
    """Return the result of `posted_names` as a page to print. Unlike a `Printout`, it needs no sealed election."""

    def element(tag: str, *parts: object) -> str:
        return f"<{tag}>{escape(' – '.join(map(formatter.write, parts)))}</{tag}>"

    title = Phrase("Electoral roll"), election.event
    opens, closes = DateTime(election.timetable.opens), DateTime(election.timetable.closes)
    lines = [
        f'<!doctype html><html lang="{formatter.language}"><meta charset="utf-8"><style>{_STYLE}</style>',
        element("title", *title),
        element("h1", *title),
        element("p", Phrase("The vote is held from {opens} to {closes}.", opens=opens, closes=closes)),
        element("p", Phrase("As of {day}.", day=DateTime(now))),
        element("p", Phrase("If your name is missing or wrong, tell the organiser before the vote opens.")),
    ]
    for college, names in colleges.items():
        count = Phrase("{number} elector", "{number} electors", len(names))
        lines += [element("h2", college, count), "<ul>", *(element("li", name) for name in names), "</ul>"]
    return "\n".join([*lines, "</html>\n"]).encode()
