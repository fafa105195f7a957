# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees' statements of share destruction, which enter the record before it ends.

Spec: KEY-12
"""

from __future__ import annotations

from evote.board.trustee_inbox import DESTROYED, inbox_folder
from evote.errors import REFUSALS, StateError
from evote.phrases import Phrase
from evote.record.election import PublicElection
from evote.record.share_statements import ShareDestruction, verify_statement
from evote.storage.files import is_file, read_document
from evote.storage.location import Location


def read_destructions(
    directory: Location, election: PublicElection
) -> tuple[list[ShareDestruction], list[Phrase]]:
    """Return the valid statements in the untrusted inbox, and a message for each invalid one.

    Spec: KEY-12
    """
    right: list[ShareDestruction] = []
    refused: list[Phrase] = []
    for trustee in election.keys.trustees:
        path = inbox_folder(directory, trustee.id) / DESTROYED
        if not is_file(path):
            continue
        try:
            statement = read_document(path, ShareDestruction)
            verify_statement(election.keys, election.id, statement, check="KEY-12")
            if statement.trustee != trustee.id:
                raise StateError("it is filed under another name", check="KEY-12")
            right.append(statement)
        except REFUSALS as error:
            refused.append(
                Phrase("{name}, {file}: {error} (KEY-12)", name=trustee.name, file=DESTROYED, error=error)
            )
    return right, refused
