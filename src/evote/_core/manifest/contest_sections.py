# SPDX-License-Identifier: GPL-3.0-or-later
"""Which section of its body a contest elects, where a body has a contest for each.

The contest's `body` then ends in « – » and the section. A dash alone proves nothing, as in «CSE – Titulaires». So the
doctors' bodies are known by name, and any other contest also has the section as the name of its only `Section`.

Spec: MAN-16
"""

from __future__ import annotations

import re
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.hospital_election_drafts import known_body

_ACRONYM: Final = re.compile(r"(.+) \(([A-Z]{2,12})\)")


def split_acronym(name: str) -> tuple[str, ...]:
    """Return a name without the acronym that ends it in parentheses, and that acronym; nothing if it has none."""
    return found.groups() if (found := _ACRONYM.fullmatch(name)) else ()


def short_body(body: str) -> str:
    """Return the acronym that ends a body's name in parentheses, or else the name."""
    return (body, *split_acronym(body))[-1]


def body_and_section(contest: AnyContest) -> tuple[str, str]:
    """Return a contest's body, and its section or "". Retitling the contest changes neither."""
    if known_body(contest.body):
        body, _, section = contest.body.partition(" – ")
        return body, section
    first, *others = contest.sections
    ending = f" – {first.name}"
    if others or first.name == contest.college or not contest.body.endswith(ending):
        return contest.body, ""
    return contest.body.removesuffix(ending), first.name


def section_in_title(body: str, title: str) -> tuple[str, str]:
    """Return body and section as releases up to 0.4.0 found them: the section ends both the body and the title."""
    for dash in re.finditer(" – ", body):
        name, section = body[: dash.start()], body[dash.end() :]
        if title == f"{short_body(name)}, {section}":
            return name, section
    return body, ""


def keep_sections(before: Draft, after: Draft) -> Draft:
    """Return a changed draft with the sections written down that only its former titles gave.

    A draft in which no such title has changed stays as it is, since it may be the sealed one.
    """
    former = {contest.id: contest for contest in before.contests}
    pairs = [(former.get(contest.id, contest), contest) for contest in after.contests]
    if all(old.title == new.title or _with_section_of(old, new) == new for old, new in pairs):
        return after
    return after.replace(contests=[_with_section_of(old, new) for old, new in pairs])


def _with_section_of(old: AnyContest, new: AnyContest) -> AnyContest:
    if new.body != old.body or len(new.sections) > 1 or body_and_section(new)[1]:
        return new
    _body, section = section_in_title(old.body, old.title)
    return new.replace(sections=[new.sections[0].replace(name=section)]) if section else new
