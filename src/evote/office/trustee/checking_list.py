# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of a closed box's tracking codes, which trustees send to electors and open again before they decrypt.

Spec: CKP-4, CKP-5
"""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import UTC, datetime
from typing import Final

from evote.encoding.text_decoding import decode_text
from evote.errors import StateError
from evote.languages import Language, hour_in_words, translate
from evote.office.trustee.receipts import ClosedBox
from evote.phrases import Phrase
from evote.record.sealed_election_data import PublicElection

MAX_LIST_BYTES: Final = 64 << 20
_ELECTION: Final = re.compile(r"[0-9a-f]{64}")
_DEADLINE: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", re.ASCII)
# Searched in the whole text, as an elector would: a dropped ballot's code must not hide among the words.
_CODE: Final = re.compile(r"[0-9A-Za-z]{4}(?:-[0-9A-Za-z]{4}){2,}+")


def list_file_name(election: PublicElection) -> str:
    """Return the name under which tools save an election's list."""
    return f"tracking-codes-{election.id.hex()[:8]}.txt"


def _period(election: PublicElection) -> int:
    return 60 * (election.manifest.checking_minutes or 0)


def write_list(box: ClosedBox, now: float, language: Language) -> str:
    """Return the list, with a deadline one period from now. It holds no text that the server has chosen."""
    deadline = int(now) + _period(box.election)
    heading = (
        Phrase("Tracking codes of the ballots in the closed box"),
        Phrase("If your code is not here, tell two trustees before the deadline."),
        Phrase(""),
        Phrase("Election: {id}", id=box.election.id.hex()),
        Phrase(
            "Deadline: {local} ({utc})",
            local=hour_in_words(deadline),
            utc=f"{datetime.fromtimestamp(deadline, UTC):%Y-%m-%dT%H:%M:%SZ}",
        ),
    )
    return "\n".join([*(translate(language, line) for line in heading), "", *box.tracking_codes(), ""])


def read_list(box: ClosedBox, data: bytes | str) -> int:
    """Return the deadline of an untrusted list; raise `StateError` unless it is exactly this box's."""
    text = _text_of(data) if len(data) <= MAX_LIST_BYTES else ""
    election, deadline = _read_heading(text)
    if election != box.election.id.hex():
        raise StateError("This list of tracking codes belongs to another election.", check="CKP-5")
    if [code.upper() for code in _CODE.findall(text)] != box.tracking_codes():
        raise StateError(
            "The tracking codes in this list are not those of the box. Tell every trustee, and send electors a "
            "new list.",
            check="CKP-5",
        )
    if box.election.manifest.mode == "REAL" and deadline < box.election.timetable.closes + _period(
        box.election
    ):
        raise StateError(
            "This list's deadline left electors too little time. Send them a new list.", check="CKP-5"
        )
    return deadline


def _text_of(data: bytes | str) -> str:
    if isinstance(data, str):
        return data
    try:
        return decode_text(data)
    except UnicodeDecodeError:  # all that matters is ASCII
        return data.decode(errors="replace")


def _read_heading(text: str) -> tuple[str, int]:
    with suppress(ValueError):  # none, several, or a date that does not exist
        (election,), (deadline,) = _ELECTION.findall(text), _DEADLINE.findall(text)
        return election, int(datetime.fromisoformat(deadline).timestamp())
    raise StateError(
        "This is not a list of tracking codes. Open the file that electors received.", check="CKP-5"
    )
