# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of a closed box's tracking codes, which trustees send to electors and open again before they decrypt.

The list has no free text. An elector's search finds a code that a tool would pass over, such as one with a soft hyphen
in it, so a list passes only if a tool could have written it.

Spec: CKP-4, CKP-5
"""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import UTC, datetime, timedelta, timezone
from typing import Final

from evote._core.encoding.text_decoding import decode_text
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import StateError
from evote.languages import Language, display_zone
from evote.office.trustee.deadline_in_words import is_deadline_in_words
from evote.office.trustee.receipts import ClosedBox

MAX_LIST_BYTES: Final = 64 << 20
# These words are part of the format. They are not in the catalogues, where an edit would void lists that were sent.
_HEADINGS: Final[dict[Language, str]] = {
    "en": (
        "Tracking codes of the ballots in the closed box\n"
        "If your code is not here, tell two trustees before the deadline.\n"
        "\n"
        "Election: {id}\n"
        "Deadline: {local} ({utc})\n"
    ),
    "fr": (
        "Codes de vérification des bulletins de l’urne close\n"
        "Si votre code n’y figure pas, prévenez deux détenteurs de la clé avant la date limite.\n"
        "\n"
        "Élection\u00a0: {id}\n"
        "Date limite\u00a0: {local} ({utc})\n"
    ),
}
_FIELDS: Final = {"id": "[0-9a-f]{64}", "local": ".{1,150}?", "utc": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"}
_WHITE_SPACE: Final = re.compile(r"[ \t\n\v\f\r]+")
_OFFSET: Final = re.compile(r".* ([+-])(0\d|1[0-4]):([0-5]\d)", re.ASCII)
_MAX_CLOCK_SKEW: Final = 300  # seconds by which a closing may be dated ahead of a trustee's clock (ACT-12)


def list_file_name(election: PublicElection) -> str:
    """Return the name under which tools save an election's list."""
    return f"tracking-codes-{election.id.hex()[:8]}.txt"


def _period(election: PublicElection) -> int:
    return 60 * (election.manifest.checking_minutes or 0)


def _in_digits(time: datetime) -> str:
    return f"{time:%Y-%m-%d %H:%M} {time.isoformat()[-6:]}"


def write_list(box: ClosedBox, now: float, language: Language) -> str:
    """Return the list, with a deadline one period from now, or from the closing if that is dated later."""
    deadline = datetime.fromtimestamp(max(int(now), box.closing.time) + _period(box.election), UTC)
    heading = _HEADINGS[language].format(
        id=box.election.id.hex(),
        local=_in_digits(deadline.astimezone(display_zone())),
        utc=f"{deadline:%Y-%m-%dT%H:%M:%SZ}",
    )
    return "\n".join([heading, *box.tracking_codes(), ""])


def read_list(box: ClosedBox, data: bytes | str) -> int:
    """Return the deadline of an untrusted list; raise `StateError` unless it is exactly this box's."""
    election = box.election
    text = _text_of(data) if len(data) <= MAX_LIST_BYTES else ""
    heading, deadline, is_in_words = _read_heading(text := _WHITE_SPACE.sub(" ", text).strip(" "))
    if heading["id"] != election.id.hex():
        raise StateError("This list of tracking codes belongs to another election.", check="CKP-5")
    if text[heading.end() :] != "".join(f" {code}" for code in box.tracking_codes()):
        raise StateError(
            "This list does not end with exactly the tracking codes of the box. If a mail program has added text, open "
            "the attached file itself. Otherwise tell every trustee, and send electors a new list.",
            check="CKP-5",
        )
    # Tools that wrote the deadline in words counted from their own clock alone.
    closed = box.closing.time - _MAX_CLOCK_SKEW if is_in_words else box.closing.time
    earliest = max(election.timetable.closes, closed) + _period(election)
    if election.manifest.mode == "REAL" and deadline < earliest:
        raise StateError(
            "This list's deadline left electors too little time. Send them a new list.", check="CKP-5"
        )
    return deadline


def _text_of(data: bytes | str) -> str:
    if isinstance(data, str):
        return data.removeprefix("\ufeff")
    try:
        return decode_text(data)
    except UnicodeDecodeError:
        raise StateError(
            "The encoding of this list of tracking codes is unclear. Open the very file that electors received, or "
            "save it as UTF-8.",
            check="CKP-5",
        ) from None


def _read_heading(text: str) -> tuple[re.Match[str], int, bool]:
    """Return the heading's fields, the deadline, and whether its local time is in words."""
    for language, template in _HEADINGS.items():
        pattern = re.escape(_WHITE_SPACE.sub(" ", template).strip(" "))
        for name, form in _FIELDS.items():
            pattern = pattern.replace(re.escape(f"{{{name}}}"), f"(?P<{name}>{form})")
        if not (heading := re.match(pattern, text, re.ASCII)):
            continue
        with suppress(ValueError, OverflowError):  # a date that does not exist
            deadline = datetime.fromisoformat(heading["utc"])
            is_in_words = is_deadline_in_words(heading["local"], deadline, language)
            if is_in_words or _is_deadline_in_digits(heading["local"], deadline):
                return heading, int(deadline.timestamp()), is_in_words
    raise StateError(
        "This is not a list of tracking codes as a trustee saved it. Open the very file that electors received, "
        "with nothing added or changed.",
        check="CKP-5",
    )


def _is_deadline_in_digits(local: str, deadline: datetime) -> bool:
    if not (found := _OFFSET.fullmatch(local)):
        return False
    offset = timedelta(hours=int(found[2]), minutes=int(found[3]))
    return local == _in_digits(deadline.astimezone(timezone(-offset if found[1] == "-" else offset)))
