# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has gained or lost a ballot because the ballots were edited. It stands until the organiser accepts the roll."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from django.utils.translation import gettext as _

from evote.frontend.files import remove_file
from evote.web._hosting.contest_titles import titles_of
from voting_site.desk.election_folders import DeskElection, read_json, write_json

_FILE: Final = "changed-rights.json"
_MAX_NAMES: Final = 10
_Right = tuple[str, str]
"""A contest's id, and a voter's."""


@dataclass
class _Note:
    """The contests whose electors the next import may change, and the rights that differ from the accepted roll."""

    edited: set[str]
    changed: set[_Right]


def _read(desk_election: DeskElection) -> _Note:
    edited, changed = read_json(path_of(desk_election)) or ((), ())
    return _Note(set(edited), {(contest, voter) for contest, voter in changed})


def _write(desk_election: DeskElection, note: _Note) -> None:
    if note.edited or note.changed:
        write_json(path_of(desk_election), [sorted(note.edited), sorted(note.changed)])
    else:
        forget(desk_election)


def _rights_in(desk_election: DeskElection, contests: AbstractSet[str]) -> set[_Right]:
    slots = ((slot.contest, voter.id) for voter in desk_election.office.voters() for slot in voter.slots)
    return {right for right in slots if right[0] in contests}


def path_of(desk_election: DeskElection) -> Path:
    """Return the file of the note."""
    return desk_election.desk_path(_FILE)


def note_edit(desk_election: DeskElection, contests: AbstractSet[str]) -> None:
    """Have the next import compare these contests' electors. It may come later, if the table first needs an answer."""
    note = _read(desk_election)
    _write(desk_election, _Note(note.edited | contests, note.changed))


@contextmanager
def comparing(desk_election: DeskElection) -> Iterator[None]:
    """Note whose rights the block's import changes, if it is the first since the ballots were edited."""
    note = _read(desk_election)
    before = _rights_in(desk_election, note.edited) if note.edited else set()
    yield
    if note.edited:
        changed = before and before ^ _rights_in(desk_election, note.edited)
        _write(
            desk_election, _Note(set(), note.changed ^ changed)
        )  # a second change of a right undoes the first


def await_acceptance(desk_election: DeskElection) -> bool:
    """Tell whether any right differs from what the organiser last accepted."""
    return bool(_read(desk_election).changed)


def carry_over(source: DeskElection, copy: DeskElection) -> None:
    """Have a copy ask for what its source has not had accepted."""
    _write(copy, _read(source))


def forget(desk_election: DeskElection) -> None:
    """Take the present roll as accepted."""
    remove_file(path_of(desk_election))


def describe(desk_election: DeskElection) -> Iterator[str]:
    """Yield a sentence for each ballot that has gained electors, and for each that has lost some."""
    titles = titles_of(desk_election.election)
    if not (changed := {right for right in _read(desk_election).changed if right[0] in titles}):
        return
    names = {voter.id: voter.name for voter in desk_election.office.voters()}
    present, groups = _rights_in(desk_election, titles.keys()), defaultdict(list)
    for contest, voter in sorted(changed):
        groups[contest, (contest, voter) in present].append(names.get(voter) or voter)
    for (contest, has_gained), people in groups.items():
        if has_gained:
            words = _("Since the ballots were changed, these electors also vote in “%(title)s”: %(names)s.")
        else:
            words = _(
                "Since the ballots were changed, these electors no longer vote in “%(title)s”: %(names)s."
            )
        shown = ", ".join(people[:_MAX_NAMES])
        if len(people) > _MAX_NAMES:
            shown = _("%(names)s and others, %(count)s in all") % {"names": shown, "count": len(people)}
        yield words % {"title": titles[contest], "names": shown}
