# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of a trustee's checks in an election with paper votes, written from the specification."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Final

from evote._core.record.amendments import CancelChange
from vectors.cases.file import VectorFile
from vectors.cases.trustee_copies import PAPER_ENDS, Copies
from vectors.cases.trustee_duties import COMPARED, Cases
from vectors.cases.trustee_endings import NO_COMPLAINTS, list_text

MATCH: Final = {"paper_sheets": True}


def files() -> Iterator[VectorFile]:
    """Yield the file."""
    elections = {
        "paper": Copies("paper", paper=True),
        "paper-period": Copies("paper-period", ballots=2, paper=True, endings=True),
        "real-paper": Copies("real-paper", mode="REAL", ballots=1, paper=True),
    }
    cases = Cases("trustee-paper", ("CAN-3", "PAP-3"), elections)
    _signing(cases)
    _decrypting(cases)
    _cancellation(cases)
    yield cases.file


def _signing(cases: Cases) -> None:
    add = partial(cases.add, now=PAPER_ENDS)
    for act, what in (("paper-1", "the count"), ("paper-2", "a correction")):
        add(f"11: sign {what} without the statement", "paper", act, needs=["paper-sheets"])
        add(f"11: sign {what} with the statement", "paper", act, MATCH, needs=[])
    add(
        "11: a test does not wait for the paper vote", "paper", "paper-1", MATCH, now=PAPER_ENDS - 1, needs=[]
    )
    add("11: a real election at the end of the paper vote", "real-paper", "paper-1", MATCH, needs=[])
    cases.file.reject("PAP-3", "11: one second before", ["now"], PAPER_ENDS - 1)
    cases.add("11: sign the closing during the paper vote", "paper", "close", COMPARED, needs=[])


def _decrypting(cases: Cases) -> None:
    add, awaited = partial(cases.add, now=PAPER_ENDS), ["paper-act"]
    add("11: decrypt without a paper act", "paper", "closed", COMPARED, needs=awaited)
    add("11: decrypt when it is only proposed", "paper", "closed/proposed", COMPARED, MATCH, needs=awaited)
    add("11: decrypt when a quorum has signed it", "paper", "closed/counted", COMPARED, needs=[])
    copies = cases.elections["paper-period"]
    inputs = {"receipts": [copies.receipt(0)]}, COMPARED, {"checking_list": list_text(copies)}, NO_COMPLAINTS
    name = "11: a checking period during the paper vote"
    cases.add(name, "paper-period", "closed", *inputs, verdicts=[["found"]], needs=awaited)


def _cancellation(cases: Cases) -> None:
    cases.elections["paper"].propose("amend-1", "close", CancelChange.make())
    name, stated = "9: cancel in the last second of the paper vote", {"nobody_decrypted": True}
    cases.add(name, "paper", "amend-1", stated, now=PAPER_ENDS - 1, needs=[])
    cases.file.reject("CAN-3", "9: at its end", ["now"], PAPER_ENDS)
