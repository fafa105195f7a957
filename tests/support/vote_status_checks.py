# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the vote status shown on the site's English pages against the ballot box."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable
from dataclasses import dataclass

from bs4 import Tag

from evote._core.encoding.base64url import encode_base64url
from evote.box import BallotBox
from support.form_client import text_of

UNKNOWN = "cannot tell whether your vote"


@dataclass(frozen=True)
class Facts:
    """What is so, for one ballot page.

    Attributes:
        sent: The page has sent a ballot.
        own: The box holds that ballot.
        in_box: For each ballot that the browser has sent, in order, whether the box holds it.
        voted: The register has the voter's mark.
        voted_before: It had the mark when the page was loaded.
    """

    sent: bool
    own: bool
    in_box: tuple[bool, ...]
    voted: bool
    voted_before: bool


CLAIMS: dict[str, Callable[[Facts], bool]] = {
    "You have voted!|Your ballot is recorded": lambda so: so.own,
    "This choice was not recorded|Your vote is not recorded yet|Started, not recorded": lambda so: not so.own,
    "Nothing was sent": lambda so: not so.sent,
    "already voted|sent earlier from this browser is recorded": lambda so: any(so.in_box) and not so.own,
    "Your vote is recorded|ballot that you sent from": lambda so: any(so.in_box) and not so.sent,
    "The attendance list shows that you have voted|Voted$": lambda so: so.voted and any(so.in_box),
    "the attendance list does not show it": lambda so: not so.voted_before,
    "The last choice sent from this browser was not": lambda so: any(so.in_box[:-1]),
    "Only the last one was recorded": lambda so: any(so.in_box[1:]),
    "Another choice, sent from this browser, was not": lambda so: not all(so.in_box),
    UNKNOWN: lambda _: True,
}


def holds(box: BallotBox, ballot: bytes) -> bool:
    """Look into the store itself, whatever the register and the web API say."""
    return box._context.ballots.get(hashlib.sha256(ballot).digest()) is not None


def commitment_to(box: BallotBox, ballot: bytes) -> str:
    """Return a ballot's commitment code (CHK-2), computed without the client."""
    entry = f"evote/ballot/v1 {encode_base64url(hashlib.sha256(ballot).digest())}\n"
    leaf = hashlib.sha256(b"\0" + entry.encode()).digest()
    return "evote-c:" + encode_base64url(b"\1" + box.public.id[:8] + leaf)


def check_sentences(said: str, facts: Facts) -> None:
    for pattern, is_true in CLAIMS.items():
        assert not re.search(pattern, said) or is_true(facts), f"«{said}» is false: {facts}"


def check_outcome_is_told(said: str) -> None:
    """Check that a voter who has confirmed reads that the choice is recorded, is not, or may be."""
    assert re.search(f"Your ballot is recorded|not recorded( yet)?\\.|{UNKNOWN}", said), (
        f"«{said}» does not say what became of the confirmed choice"
    )


def check_signed_out_page(main: Tag, voted: dict[str, bool] | None) -> None:
    """Check that it names each ballot as the register had it, by title; or claims nothing, if that is None."""
    named = {
        text_of(one): kind == "recorded"
        for kind in ("recorded", "missing")
        for one in main.select(f".{kind} li")
    }
    assert named == (voted or {}), f"«{text_of(main)}» is false: {voted}"
    assert (UNKNOWN in text_of(main)) == (voted is None), text_of(main)
    assert "confirmed votes are recorded" not in text_of(main)
