# SPDX-License-Identifier: GPL-3.0-or-later
"""Editing a draft's candidate lists: their order drawn by lot, campaign statements, and texts of questions.

Spec: MAN-14, REC-4
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from typing import Final

from evote._core.manifest.ballot_options import Profession
from evote._core.manifest.draft import Draft
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.questions import Question, in_drawn_order
from evote._core.manifest.validation import verify_election
from evote._core.params import MAX_PROFESSION_BYTES
from evote._core.record import paths
from evote.errors import ParameterError, StateError
from evote.office.count.tie_break_drawing_lookup import tie_subjects
from evote.office.lots.commit_reveal import DrawingTable
from evote.storage.election.manifest_draft_file import read_draft, verify_not_frozen, write_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location, LocationLike, as_location, suffix_of
from evote.storage.files import read_bounded, write_durably

_SUFFIX: Final = re.compile(r"\.[a-z0-9]{1,8}", re.ASCII)


def verify_lists_editable(directory: Location) -> None:
    """Raise `StateError` if the candidate lists cannot change: the vote was opened (BOX-3), or see RMT-15."""
    if ElectionFolder(directory).record.has(paths.OPEN):
        raise StateError(
            "The vote has been opened; its lists can no longer change.", check="BOX-3", subject="lists"
        )
    verify_not_frozen(directory)


def lists_to_draw(directory: Location, contests: Sequence[str]) -> list[DrawingSubject]:
    """Return the drawings of lots needed to order the candidate lists on the ballots of `contests`.

    If `contests` is empty, take all contests that still need such a drawing.

    Raises:
        StateError: The vote was opened (BOX-3).
        ParameterError: A contest is unknown or has only one list (MAN-1, MAN-14).

    Spec: MAN-14
    """
    verify_lists_editable(directory)
    draft = read_draft(directory)
    chosen = dict(map(draft.question, contests))
    for name, question in chosen.items():
        if len(question.options) < 2:
            raise ParameterError(
                "{contest} has only one list; there is nothing to draw.", contest=name, check="MAN-14"
            )
    chosen = chosen or {
        name: question
        for name, question in draft.questions.items()
        if question.needs_drawing and not question.drawing
    }
    return [question.order_drawing(draft.origin, name) for name, question in chosen.items()]


def apply_drawing(directory: Location, *drawings: Drawing) -> None:
    """Put contests' candidate lists in the order drawn by lot, and save them and the drawings in the draft.

    Give all drawings at once, since each call validates and writes the whole draft.
    It does nothing for a tie-break, which the count reads itself.

    Raises:
        StateError: The vote was opened (BOX-3).
        ParameterError: The resulting draft is invalid (MAN).

    Spec: MAN-14
    """
    if not (orders := [drawing for drawing in drawings if drawing.subject.purpose == "lists"]):
        return
    verify_lists_editable(directory)
    draft = read_draft(directory)
    contests = {contest.id: contest for contest in draft.contests}
    for drawing in orders:
        name, question = draft.question(drawing.subject.contest)
        contest = contests[name.partition(".")[0]]
        contests[contest.id] = contest.with_question(in_drawn_order(question, drawing))
    changed = draft.replace(contests=list(contests.values()))
    verify_election(changed)
    write_draft(directory, changed)


def bind_profession(
    directory: LocationLike, contest_id: str, list_id: str, file: Location | str
) -> Profession:
    """Attach a campaign statement (profession de foi) to a list: copy the file and add its digest to the draft.

    The file is untrusted, and at most 64 MiB long.

    Raises:
        StateError: The vote was opened (BOX-3).
        ParameterError: The contest or list is unknown (MAN-1).

    Spec: REC-4
    """
    directory, file = as_location(directory), as_location(file)
    verify_lists_editable(directory)
    draft = read_draft(directory)
    asked, question = draft.question(contest_id)
    if list_id not in question.ids:
        raise ParameterError("{contest} has no list {list}.", contest=contest_id, list=list_id, check="MAN-1")
    profession = _store_attachment(directory, list_id, file)

    options = tuple(
        option.replace(professions=(profession,)) if option.id == list_id else option
        for option in question.options
    )
    write_draft(directory, draft.with_question(asked, question.replace(options=options)))
    return profession


def attach_text(
    directory: LocationLike,
    question: str,
    file: Location | str | None = None,
    *,
    details: Sequence[str] | None = None,
) -> Question:
    """Attach the text that is voted on to a question, as a file or as paragraphs, and return the question.

    Args:
        question: `contest.question`, or the id of a contest that has only one.
        file: The full text, to which the ballot links; untrusted, at most 64 MiB. None keeps the one attached before.
        details: Paragraphs to show on the ballot. None keeps those given before.

    Raises:
        StateError: The vote was opened (BOX-3).
        ParameterError: The question is unknown, or is a contest of lists (MAN-1).

    Spec: REC-4
    """
    directory = as_location(directory)
    verify_lists_editable(directory)
    draft = read_draft(directory)
    name, asked = draft.question(question)
    if "." not in name:
        raise ParameterError(
            "{contest} is a contest of lists; attach a profession de foi to each list instead.",
            contest=name,
            check="MAN-1",
        )
    if details is not None:
        asked = asked.replace(details=((details,) if isinstance(details, str) else tuple(details)) or None)
    if file is not None:
        asked = asked.replace(attachment=_store_attachment(directory, asked.id, as_location(file)))
    write_draft(directory, draft.with_question(name, asked))
    return asked


def _store_attachment(directory: Location, stem: str, file: Location) -> Profession:
    """Copy an attachment into the election folder, under a name that includes its digest."""
    data = read_bounded(file, MAX_PROFESSION_BYTES)
    digest = hashlib.sha256(data).digest()
    suffix = suffix_of(file).lower()
    name = f"{stem}-{digest.hex()[:8]}{suffix if _SUFFIX.fullmatch(suffix) else ''}"
    write_durably(ElectionFolder(directory).professions / name, data)
    return Profession.make(file=name, digest=digest)


def profession_files(directory: Location, draft: Draft) -> dict[str, bytes]:
    """Read the campaign statements and attached texts that a draft manifest names, and return them by file name."""
    folder = ElectionFolder(directory).professions
    return {
        attachment.file: read_bounded(folder / attachment.file, MAX_PROFESSION_BYTES)
        for attachment in draft.attachments
    }


def drawing_tables(
    directory: Location, contests: Sequence[str], own: Location | None = None
) -> list[DrawingTable]:
    """Return the drawings of lots that are due: list orders before the vote closes, tie-breaks after it.

    `own` is a participant's private folder for their salt. Raises `StateError` if nothing is to be drawn (LOT-6).
    """
    record = ElectionFolder(directory).record
    if not record.has(paths.CLOSE):
        subjects = lists_to_draw(directory, contests)
    else:
        election = record.election()
        calls = tie_subjects(directory, election)
        contests = [election.manifest.question(name)[0] for name in contests]
        for contest in contests:
            if contest not in calls:
                raise StateError(
                    "No tie in {contest} is waiting for lots; evote tally finish says where one is.",
                    contest=contest,
                    check="LOT-6",
                )
        subjects = [subject for contest, subject in calls.items() if contest in (contests or calls)]
    if not subjects:
        raise StateError("There is nothing to draw.", check="LOT-6")
    return [DrawingTable(directory, subject, own) for subject in subjects]
