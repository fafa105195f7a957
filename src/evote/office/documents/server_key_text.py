# SPDX-License-Identifier: GPL-3.0-or-later
"""The wording of the minutes when the voting server held the key, so that there was no bureau and no trustee.

Spec: DOC-5, DOC-6, RMT-21
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from evote.office.documents.building_blocks import Block, DateTime, prose
from evote.office.documents.identifier_display_names import DESTRUCTIONS, display_name
from evote.office.documents.record_reader import RecordContents
from evote.phrases import Phrase

SERVER_OPERATIONS: Final = {"key-dealt": Phrase("Key created"), "share-destroyed": Phrase("Key destroyed")}
"""The operations of the log whose usual names speak of shares."""


def server_decryption_summary(*, is_only_ballot: bool, has_lone_ballot: bool) -> Phrase:
    """Say what the server decrypted in a contest. The record cannot show that it decrypted nothing else."""
    if is_only_ballot:
        return Phrase(
            "After it was closed, the server opened the only ballot cast, so the result shows how that person voted."
        )
    if has_lone_ballot:
        return Phrase(
            "After it was closed, the server opened the sum of the encrypted ballots of each counting unit. At least "
            "one unit had a single ballot, so the record shows how that person voted."
        )
    return Phrase(
        "After it was closed, the server opened the sum of the encrypted ballots, and published only totals."
    )


def server_destruction_blocks(reading: RecordContents) -> Iterator[Block]:
    """Yield the paragraph that says whether the server has declared its key destroyed."""
    for statement in reading.destroyed:
        yield prose(
            "The server declared its key destroyed on {time} ({method}).",
            time=DateTime(statement.time),
            method=display_name(DESTRUCTIONS, statement.method),
        )
    if not reading.destroyed:
        yield prose("The record holds no declaration that the server destroyed its key.")


def server_signature_blocks(reading: RecordContents) -> Iterator[Block]:
    """Yield the paragraph that takes the place of the bureau's signature boxes."""
    if reading.act is not None and reading.act.signers:
        yield prose(
            "The server signed these minutes automatically on {time}. No person has signed them.",
            time=DateTime(reading.act.time),
        )
    else:
        yield prose("The server has not signed the minutes.")
