# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating a real election from a rehearsal, copying only the files that people edited.

Spec: BOX-19
"""

from __future__ import annotations

from evote.board.draft_file import read_draft
from evote.errors import StateError
from evote.manifest import Draft, verify_election
from evote.office.setup.candidate_lists import profession_files
from evote.office.setup.folder import create_election_folder
from evote.params import DEFAULT_PARAMETERS
from evote.phrases import printable
from evote.storage.location import Location


def create_from_rehearsal(directory: Location, rehearsal: Location) -> Draft:
    """Create a real election's folder from a rehearsal, and return its draft, whose times must still be set.

    The manifest and professions de foi are copied, in REAL mode, without drawings or `accept_small` (which a rehearsal
    needs for its few voters). The service keys are new, and the roll, key, drill, box and record are left behind, so
    that nothing from a rehearsal can count.

    Raises:
        StateError: The source is not in TEST mode, or the target holds an election (BOX-12, BOX-19).
        ParameterError: The manifest breaks a rule for real elections (MAN).

    Spec: BOX-19
    """
    rehearsed = read_draft(rehearsal)
    if rehearsed.mode != "TEST":
        raise StateError(
            "{folder} is a real election, not a rehearsal; create a new folder with: evote new",
            folder=printable(rehearsal),
            check="BOX-19",
        )
    draft = rehearsed.replace(
        mode="REAL",
        parameters=DEFAULT_PARAMETERS if rehearsed.sizes.toy else rehearsed.parameters,
        contests=tuple(contest.replace(accept_small=False) for contest in rehearsed.contests),
    )
    for name, question in draft.questions.items():
        draft = draft.with_question(name, question.replace(drawing=())) if question.drawing else draft
    verify_election(draft)
    create_election_folder(directory, draft, profession_files(rehearsal, draft))
    return draft
