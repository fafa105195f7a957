# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of a trustee's checks 9 and 10, and of signing an early closing, written from the specification."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from typing import Final

from evote._core.record.amendments import CancelChange, HoursChange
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
        "late": Copies("real-period", mode="REAL", ballots=2, endings=True, closes=CLOSES + 86_400),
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


def list_text(
    copies: Copies,
    codes: Sequence[str] | None = None,
    deadline: int = DEADLINE,
    *,
    local: str = "",
    french: bool = False,
) -> str:
    time = datetime.fromtimestamp(deadline, UTC)
    times = f"{local or f'{time + timedelta(hours=2):%Y-%m-%d %H:%M} +02:00'} ({time:%Y-%m-%dT%H:%M:%SZ})"
    english = [
        "Tracking codes of the ballots in the closed box",
        "If your code is not here, tell two trustees before the deadline.",
        "",
        f"Election: {copies.election.id.hex()}",
        f"Deadline: {times}",
    ]
    translated = [
        "Codes de vérification des bulletins de l’urne close",
        "Si votre code n’y figure pas, prévenez deux détenteurs de la clé avant la date limite.",
        "",
        f"Élection\u00a0: {copies.election.id.hex()}",
        f"Date limite\u00a0: {times}",
    ]
    listed = copies.tracking_codes() if codes is None else codes
    return "\n".join([*(translated if french else english), "", *listed])


def _list(cases: Cases) -> None:
    copies = cases.elections["period"]
    text, codes = list_text(copies), copies.tracking_codes()
    opened = {"checking_list": text}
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
    for name, same in {
        "a byte order mark, and other white space": "\ufeff \n" + text.replace("\n", " \t\r\n"),
        "a list in French": list_text(copies, french=True),
        "a zone west of Greenwich": list_text(copies, local="2024-06-11 12:45 -02:30"),
        "words by Python": list_text(copies, local="11 June 2024 17:15 CEST"),
        "French words by Python": list_text(
            copies, local="12 juin 2024 à 02\u00a0h\u00a015 +11", french=True
        ),
        "words by the page": list_text(copies, local="Tuesday, 11 June 2024 at 17:15 (Paris time)"),
        "French words by the page": list_text(
            copies,
            local="mercredi 12 juin 2024 à 2\u00a0h\u00a015 (heure normale de la Nouvelle-Calédonie)",
            french=True,
        ),
    }.items():
        cases.add(
            f"10: {name}", "period", "closed", COMPARED, {"checking_list": same}, NO_COMPLAINTS, needs=[]
        )
    cases.add("10: a test does not wait", "period", "closed", COMPARED, opened, NO_COMPLAINTS, needs=[])
    for change, wrong in {
        "a code is left out": list_text(copies, codes[1:]),
        "a code is added": list_text(copies, [*codes, "ZZZZ-ZZZZ-ZZZZ"]),
        "a code is repeated": list_text(copies, [*codes, codes[-1]]),
        "the codes are not sorted": list_text(copies, codes[::-1]),
        "a code stands among the words": f"See also djjk-xmzx-xeqe.\n{text}",
        "a further code holds a zero-width space": f"{text}\nZZZZ-ZZ\u200bZZ-ZZZZ",
        "a further code holds a soft hyphen": f"{text}\nZZZZ-ZZ\u00adZZ-ZZZZ",
        "a further code has other hyphens": f"{text}\nZZZZ\u2010ZZZZ\u2010ZZZZ",
        "a further code stands in the heading": text.replace("box", "box ZZZZ\u2010ZZZZ\u2010ZZZZ"),
        "a further code stands for the local time": list_text(copies, local="ZZZZ\u2010ZZZZ\u2010ZZZZ"),
        "a further code names the zone": list_text(
            copies, local="Tuesday, 11 June 2024 at 17:15 (Zzzz-Zzzz-Zzzé time)"
        ),
        "the local time is a day later": list_text(copies, local="2024-06-12 17:15 +02:00"),
        "its words are a day later": list_text(copies, local="12 June 2024 17:15 CEST"),
        "the lines are quoted": "> " + text.replace("\n", "\n> "),
        "a no-break space ends the list": f"{text}\u00a0",
        "a second byte order mark": f"\ufeff\ufeff{text}",
        "a day that does not exist": text.replace("06-11", "06-31"),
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

    late = DEADLINE + 86_400
    inputs = COMPARED, {"checking_list": list_text(copies, deadline=late)}, NO_COMPLAINTS
    cases.add("10: a box that was closed a day late", "late", "closed", *inputs, now=late, needs=[])
    at, short = ["inputs", 1, "checking_list"], list_text(copies, deadline=late - 1)
    cases.file.reject("CKP-5", "10: less than the period after the closing", at, short)
    # A closing may be dated five minutes ahead of the clock from which an earlier release counted.
    in_words = list_text(copies, deadline=late - 300, local="12 June 2024 15:10 UTC")
    inputs = COMPARED, {"checking_list": in_words}, NO_COMPLAINTS
    cases.add("10: a list in words, from a slow clock", "late", "closed", *inputs, now=late, needs=[])
    short = list_text(copies, deadline=late - 301, local="12 June 2024 15:09 UTC")
    cases.file.reject("CKP-5", "10: slower still", at, short)
