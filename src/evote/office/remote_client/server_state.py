# SPDX-License-Identifier: GPL-3.0-or-later
"""What a server says about an election's stage and a trustee's duties, parsed strictly.

Spec: RMT-17, RMT-20
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Final, TypeVar

from evote._core.manifest.model import Mode
from evote._core.record.remarks import MAX_REMARKS_CHARACTERS, tidy_remarks
from evote.office.remote_client.http_connection import unusable_answer

MAX_STATE_BYTES: Final = 4 << 20
_MAX_ITEMS: Final = 1000
_ID: Final = "[a-z0-9][a-z0-9_-]{0,63}"
_STAGE: Final = (
    "preparation|key|drill|ready|seal|opening|scheduled|voting|closing|paper|decryption|tie|"
    "minutes|ended|cancelled"
)
_STEP: Final = "join|drill|sign|decrypt|check|end|destroy|print"
_ACT: Final = "|seal|open|close|minutes|paper-(?:[1-9]|10)|amend-[1-9][0-9]{0,2}"
Value = TypeVar("Value")


@dataclass(frozen=True, slots=True)
class RemotePerson:
    """The person to whom a link belongs, according to the server.

    Attributes:
        role: `trustee`, `observer`, or `station` for a laptop that several trustees use.
        chair: Whether they are participant 1, who may start key generation again and end the log.
    """

    id: str
    name: str
    role: str
    chair: bool


@dataclass(frozen=True, slots=True)
class RemoteState:
    """An election's stage and what is due, as its server claims. Texts are safe to print; nothing here is verified.

    Attributes:
        revision: Changes whenever this state or a file does.
        time: The server's clock, in POSIX seconds.
        zone: The election's time zone, or "".
        trustees: Their names, by id.
        stage: One of the stages of RMT-17, from `preparation` to `ended`, or `cancelled`.
        attempt: The name of the current attempt at key generation, or "".
        duties: (step, act) for each thing that `you` have to do; only the step `sign` has an act.
        awaited: The ids of those who have something to do.
        signers: The ids of those who have signed the pending act.
        meeting: `online` or `laptop` while the organiser has a key meeting open, else "".
        hold: Whether the organiser holds back the opening.
        stores_shares: Whether the server keeps the trustees' encrypted share files.
        share_stored: Whether it has yours.
        remarks: Each trustee's remarks for the minutes, by id.
        abandoned: The organiser's reason for declaring the vote abandoned, or "". It binds no trustee.
        destruction_requested: Whether the organiser has closed the file, and asks for the shares' destruction.
        sheets_fetched: Whether anybody has obtained the attendance list for the paper vote.
        paper: Whether the paper count is `awaited`, it or a correction is `proposed`, or it is `counted`; else "".
        legal_hold: Whether the election is challenged, so that no share may be destroyed.
    """

    revision: str
    time: int
    event: str
    mode: Mode
    zone: str
    you: RemotePerson
    trustees: Mapping[str, str]
    stage: str
    attempt: str
    duties: tuple[tuple[str, str], ...]
    awaited: tuple[str, ...]
    signers: tuple[str, ...]
    meeting: str
    hold: bool
    alerts: tuple[str, ...]
    stores_shares: bool
    share_stored: bool
    remarks: Mapping[str, str]
    remarks_closed: bool
    abandoned: str = ""
    destruction_requested: bool = False
    sheets_fetched: bool = False
    paper: str = ""
    legal_hold: bool = False


def is_over(state: RemoteState) -> bool:
    """Tell whether nothing is left to do but to destroy the shares. An abandoned vote keeps its stage."""
    return state.stage in ("ended", "cancelled") or state.destruction_requested


def have_decrypted(state: RemoteState) -> list[str]:
    """Return the ids of those who have decrypted, while others are asked to.

    The server then awaits everybody else, except the signers of a proposed cancellation.
    """
    if state.stage != "decryption" or not state.awaited:
        return []
    return [trustee for trustee in state.trustees if trustee not in (*state.awaited, *state.signers)]


def _of_type(value: object, kind: type[Value]) -> Value:
    if type(value) is not kind:
        raise TypeError
    return value


def _matching(value: object, pattern: str) -> str:
    if not re.fullmatch(pattern, text := _of_type(value, str)):
        raise ValueError
    return text


def _items(value: object) -> list[Any]:
    if len(items := _of_type(value, list)) > _MAX_ITEMS:
        raise ValueError
    return items


def parse_state(data: bytes, shown: Callable[[str], str]) -> RemoteState:
    """Parse the untrusted answer to `GET state`; `shown` makes a text safe to print. Unknown fields are ignored.

    Raises:
        CouldNotCheck: It is malformed, too large or of another version (RMT-20).
    """

    def text(value: object) -> str:
        return shown(_of_type(value, str))

    def remark(value: object) -> str:
        return tidy_remarks(_of_type(value, str)[:MAX_REMARKS_CHARACTERS])[0]

    try:
        found = _of_type(json.loads(data if len(data) <= MAX_STATE_BYTES else b""), dict)
        if _of_type(found["version"], int) != 1 or not 0 <= found["time"] < 1 << 40:
            raise unusable_answer("state")
        you = found["you"]
        return RemoteState(
            revision=text(found["revision"]),
            time=int(found["time"]),
            event=text(found["event"]),
            mode="REAL" if _matching(found["mode"], "REAL|TEST") == "REAL" else "TEST",
            zone=_matching(found["zone"], "[A-Za-z0-9_+/-]{0,64}"),
            you=RemotePerson(
                _matching(you["id"], _ID),
                text(you["name"]),
                _matching(you["role"], "trustee|observer|station"),
                _of_type(you["chair"], bool),
            ),
            trustees={_matching(one["id"], _ID): text(one["name"]) for one in _items(found["trustees"])},
            stage=_matching(found["stage"], _STAGE),
            attempt=_matching(found["attempt"], "|[0-9a-f]{16}"),
            duties=tuple(
                (_matching(duty["step"], _STEP), _matching(duty["act"], _ACT))
                for duty in _items(found["duties"])
            ),
            awaited=tuple(_matching(person, _ID) for person in _items(found["awaited"])),
            signers=tuple(_matching(person, _ID) for person in _items(found["signers"])),
            meeting=_matching(found["meeting"], "|online|laptop"),
            abandoned=text(found.get("abandoned", "")),
            destruction_requested=_of_type(found.get("destruction_requested", False), bool),
            paper=_matching(found.get("paper", ""), "|awaited|proposed|counted"),
            sheets_fetched=_of_type(found.get("sheets_fetched", False), bool),
            legal_hold=_of_type(found.get("legal_hold", False), bool),
            alerts=tuple(map(text, _items(found["alerts"]))),
            remarks={_matching(one["trustee"], _ID): remark(one["text"]) for one in _items(found["remarks"])},
            **{
                name: _of_type(found[name], bool)
                for name in ("hold", "stores_shares", "share_stored", "remarks_closed")
            },
        )
    except (ValueError, TypeError, KeyError, RecursionError):
        raise unusable_answer("state") from None
