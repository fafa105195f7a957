# SPDX-License-Identifier: GPL-3.0-or-later
"""From a rehearsal to the real election: what people edited is taken over, and nothing else.

Spec: BOX-19
"""

from __future__ import annotations

from pathlib import Path

from evote.board.record_folder import ElectionFolder
from evote.disk import printable
from evote.errors import StateError
from evote.files import read_bounded
from evote.manifest import Draft, verify_election
from evote.manifest.draft import read_draft
from evote.office.lists import MAX_PROFESSION_BYTES
from evote.office.setup import create_election_folder
from evote.params import DEFAULT_PARAMETERS


def create_from_rehearsal(directory: Path, rehearsal: Path) -> Draft:
    """Make the folder of a real election from that of its rehearsal.

    Manifest and professions de foi are copied, in mode REAL, without drawings of lots and without `accept_small`,
    which a rehearsal has for its few voters. The service's keys are new; there is no roll, no key, no drill, no box and
    no record: nothing of a rehearsal can count.

    Args:
        directory: A folder that holds no election yet.
        rehearsal: The folder of an election in mode TEST.

    Returns:
        What `manifest.json` holds now; its hours are still to be set.

    Raises:
        StateError: The other folder is none of a rehearsal, or there is an election here (BOX-12, BOX-19).
        ParameterError: The manifest breaks a rule for real elections (MAN).

    Spec: BOX-19
    """
    tried = read_draft(rehearsal)
    if tried.mode != "TEST":
        raise StateError(
            "{folder} is a real election, not a rehearsal; create a new folder with: evote new",
            folder=printable(rehearsal),
            check="BOX-19",
        )
    draft = tried.replace(
        mode="REAL",
        parameters=DEFAULT_PARAMETERS if tried.sizes.toy else tried.parameters,
        contests=tuple(contest.replace(drawing=(), accept_small=False) for contest in tried.contests),
    )
    verify_election(draft)
    files = {
        one.file: read_bounded(ElectionFolder(rehearsal).professions / one.file, MAX_PROFESSION_BYTES)
        for contest in draft.contests
        for item in contest.lists
        for one in item.professions
    }
    create_election_folder(directory, draft, files)
    return draft
