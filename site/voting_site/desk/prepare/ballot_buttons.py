# SPDX-License-Identifier: GPL-3.0-or-later
"""The buttons of the ballot form that add, copy, move or remove one of its parts."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from voting_site.desk.prepare.ballot_form import (
    FULL,
    SUBSTITUTES,
    BallotForm,
    OptionForm,
    assign_keys,
    attachable_parts,
    ballot_like,
    new_question,
    questions_of,
)
from voting_site.desk.prepare.motion_box import read_boxes


def rearrange(ballots: list[BallotForm], command: str) -> str:
    """Apply a button of the ballot-editing form, which adds, copies, moves or removes one of its parts.

    `command` is such as «add b0-1» or «remove b0-1-2». Return the field-name prefix of the item to focus.
    """
    action, _space, key = command.partition(" ")
    if action == "motions":
        read_boxes(ballots)
        return f"{key}-exceptions"
    if action in ("up", "down"):
        return _move_question(ballots, key, -1 if action == "up" else 1)
    for ballot in ballots:
        if action == "copy" and key == ballot.key:
            copies = _copies(ballot)
            assign_keys([*ballots, *copies])
            ballots += copies
            return copies[0].key
        if action in ("answers", "names", "grades", "ranking", "judgment") and key == ballot.key:
            added = new_question(action)
            ballot.parts.insert(0 if added.is_motion else len(ballot.parts), added)
            assign_keys(ballots)
            return f"{key}-motions" if added.is_motion else added.key
    for question_form in questions_of(ballots):
        if action == "add" and key == question_form.key:
            question_form.parts.append(OptionForm())
            assign_keys(ballots)
            return question_form.parts[-1].key
    for part in attachable_parts(ballots):
        if action == "detach" and key == part.key:
            part.statement = ""
            return key
    if action == "remove":
        parents: list[Any] = [*ballots, *questions_of(ballots)]
        for parts in (ballots, *(parent.parts for parent in parents)):
            if len(parts) > 1:
                parts[:] = [part for part in parts if part.key != key]
        return key.rpartition("-")[0]
    return ""


def _move_question(ballots: list[BallotForm], key: str, step: int) -> str:
    """Swap a question with the one before or after it, motions aside, and return its new key."""
    for ballot in ballots:
        places = [place for place, part in enumerate(ballot.parts) if not part.is_motion]
        for here, there in pairwise(places[::step]):
            moved, other = ballot.parts[here], ballot.parts[there]
            if moved.key == key:
                ballot.parts[here], ballot.parts[there] = other, moved
                moved.after, other.after = other.after, moved.after
                assign_keys(ballots)
                return moved.key
    return ""


def _copies(ballot: BallotForm) -> list[BallotForm]:
    """Return the form of a new contest with the same rules as this one but no candidates, in a list.

    For a works council there are two: full members and substitutes, for another electoral college.
    """
    if ballot.role:
        return [ballot_like(ballot, role, "") for role in (FULL, SUBSTITUTES)]
    return [ballot_like(ballot, "", ballot.college)]
