# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of a trustee's checks 9 and 10, and of signing an early closing, written from the specification."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from typing import Final

from evote.record import CancelChange, HoursChange
from vectors.cases.elections import CLOSES, OPENS
from vectors.cases.file import VectorFile
from vectors.cases.trustee_copies import Copies
from vectors.cases.trustee_duties import COMPARED, OTHER, Cases

DEADLINE: Final = CLOSES + 900
NO_COMPLAINTS: Final = {"no_complaints": True}


def files() -> Iterator[VectorFile]:
    """Yield the file."""
    elections = {
        "period": Copies("period", endings=True),
        "real-period": Copies("real-period", mode="REAL", ballots=2, endings=True),
    }
    cases = Cases("trustee-endings", ("AMD-1", "CAN-3", "CKP-4", "CKP-5", "RMT-22"), elections)
    _early_closing(cases)
    _cancellation(cases)
    _list(cases)
    _deadline(cases)
    yield cases.file


def _early_closing(cases: Cases) -> None:
    closes = OPENS + 3600
    cases.elections["period"].propose(
        "amend-1/hours", "close", HoursChange.make(closes=closes, grace_ends=closes + 1200)
    )
    cases.add("sign an early closing in its last second", "period", "amend-1/hours", now=closes - 1, needs=[])
    cases.file.reject("AMD-1", "at the new closing time", ["now"], closes)


def _cancellation(cases: Cases) -> None:
    copies, tick = cases.elections["period"], ["nobody-decrypted"]
    copies.propose(voting := "amend-1/voting", "close", CancelChange.make())
    copies.propose(closed := "amend-1/closed", "closed", CancelChange.make())
    signed = {"election": copies.election.id.hex(), "root": "00" * 32}
    cases.add("9: cancel an open vote", "period", voting, now=CLOSES - 1, needs=[])
    cases.file.reject(
        "CAN-3", "9: the share has decrypted", ["remembered", "decrypted"], signed | {"root": copies.root}
    )
    cases.add("9: cancel a second time", "period", voting, now=OPENS, before={"decrypted": signed}, needs=[])
    cases.add("9: cancel at the closing time", "period", voting, now=CLOSES, needs=tick)
    cases.add(
        "9: cancel after a box was shown", "period", voting, now=OPENS, before={"shown": OTHER}, needs=tick
    )
    cases.add("9: cancel a closed vote", "period", closed, now=OPENS, needs=tick)
    cases.add(
        "9: cancel with the statement", "period", closed, {"nobody_decrypted": True}, now=CLOSES, needs=[]
    )
    cases.add("1: sign the seal of an election with a period", "period", "seal", needs=[])
    cases.file.reject("RMT-22", "1: the key has signed a cancellation", ["remembered", "decrypted"], signed)
    cases.add("10: decrypt without the list", "period", "closed", needs=["fingerprints", "checking-list"])
    cases.file.reject("CAN-3", "3: the share has signed a cancellation", ["remembered", "decrypted"], signed)


def list_text(copies: Copies, codes: Sequence[str] | None = None, deadline: int = DEADLINE) -> str:
    lines = [
        "If your code is not here, tell two trustees before the deadline.",
        f"Election: {copies.election.id.hex()}",
        f"Deadline: {datetime.fromtimestamp(deadline, UTC):%Y-%m-%dT%H:%M:%SZ}",
        *(copies.tracking_codes() if codes is None else codes),
    ]
    return "\n".join(lines)


def _list(cases: Cases) -> None:
    copies = cases.elections["period"]
    text, codes = list_text(copies), copies.tracking_codes()
    opened, quoted = {"checking_list": text}, {"checking_list": "\ufeff> " + text.replace("\n", "\r\n> ")}
    cases.add("10: sign the closing without the list", "period", "close", COMPARED, needs=[])
    cases.add(
        "10: the list without the statement", "period", "closed", COMPARED, opened, needs=["no-complaints"]
    )
    cases.add(
        "10: the statement without the list",
        "period",
        "closed",
        COMPARED,
        NO_COMPLAINTS,
        needs=["checking-list"],
    )
    cases.add("10: a quoted list", "period", "closed", COMPARED, quoted, NO_COMPLAINTS, needs=[])
    cases.add("10: a test does not wait", "period", "closed", COMPARED, opened, NO_COMPLAINTS, needs=[])
    for change, wrong in {
        "a code is left out": list_text(copies, codes[1:]),
        "a code is added": list_text(copies, [*codes, "ZZZZ-ZZZZ-ZZZZ"]),
        "a code is repeated": list_text(copies, [*codes, codes[-1]]),
        "the codes are not sorted": list_text(copies, codes[::-1]),
        "a code stands among the words": f"See also djjk-xmzx-xeqe.\n{text}",
        "a code is joined to another": f"{text}-ZZZZ-ZZZZ",
        "another election": text.replace(copies.election.id.hex(), OTHER),
        "two deadlines": f"{text}\n2031-01-01T00:00:00Z",
        "an empty file": "",
    }.items():
        cases.file.reject("CKP-5", f"10: {change}", ["inputs", 1, "checking_list"], wrong)


def _deadline(cases: Cases) -> None:
    copies = cases.elections["real-period"]
    inputs = COMPARED, {"checking_list": list_text(copies)}, NO_COMPLAINTS
    cases.add("10: a real election at the deadline", "real-period", "closed", *inputs, now=DEADLINE, needs=[])
    cases.file.reject("CKP-5", "10: one second before", ["now"], DEADLINE - 1)
    short = list_text(copies, deadline=DEADLINE - 1)
    cases.file.reject(
        "CKP-5", "10: a deadline that leaves less than the period", ["inputs", 1, "checking_list"], short
    )
