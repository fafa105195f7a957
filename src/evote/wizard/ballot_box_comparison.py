# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking a trustee to exchange the ballot box's fingerprint with all the other trustees before decrypting.

Spec: RMT-11
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from evote.errors import ParameterError, StateError
from evote.office.trustee.memory import BallotBoxMemory
from evote.phrases import Phrase
from evote.protocol.ballot_box_fingerprint import verify_same_box
from evote.record.keys import KeyRecord
from evote.wizard.prompts import ask, confirm, tell, tell_each

NONE_RECEIVED: Final = ("none", "aucune", "aucun")


@contextmanager
def comparing_boxes(keys: KeyRecord, fingerprint: str, *, may_ask: bool = True) -> Iterator[None]:
    """Show the fingerprint, and remember it for later runs, with any difference that the block finds.

    Raises:
        StateError: An earlier run showed another box. Or it met a difference, and the user does not state that it was
            a mistake in pasting; without `may_ask` they cannot (RMT-11).
    """
    memory = BallotBoxMemory(keys)
    if not memory.bind(fingerprint):
        tell(
            "Your state folder cannot be written, so this fingerprint will not be remembered. Keep it yourself."
        )
    if memory.has_difference() and not (may_ask and _was_pasted_by_mistake()):
        raise StateError(
            "A fingerprint that was pasted earlier differed from this one, so the count stays stopped. Tell all the "
            "trustees. If something else was pasted by mistake, start again at a terminal and say so.",
            check="RMT-11",
        )
    _show_fingerprint(fingerprint)
    try:
        yield
    except StateError as error:
        if error.check == "RMT-11":
            memory.set_difference(found=True)
        raise
    memory.set_difference(found=False)


def _was_pasted_by_mistake() -> bool:
    tell(
        "Last time, another trustee's fingerprint differed from yours. Do not accept a second, corrected one."
    )
    return confirm("Did you paste something other than the first fingerprint that this person sent?")


def _show_fingerprint(fingerprint: str) -> None:
    """Show the ballot box's fingerprint, and say to whom it must be sent."""
    tell(
        "Send this fingerprint of the ballot box to all the other trustees, absent ones included. Use the bureau's own "
        "channel, such as the call's chat, and not the voting site:"
    )
    tell_each([fingerprint])
    tell("You will never be asked to count a different box. If you are, refuse.")


def compare_box_fingerprints(keys: KeyRecord, trustee: str, fingerprint: str) -> None:
    """Show the fingerprint to the trustee with this id, and ask for the one that each other trustee has sent.

    Raises:
        StateError: One is different; the count must stop (RMT-11).
    """
    with comparing_boxes(keys, fingerprint):
        _ask_for_fingerprints(keys, trustee, fingerprint)


def _ask_for_fingerprints(keys: KeyRecord, trustee: str, fingerprint: str) -> None:
    for other in keys.trustees:
        while other.id != trustee:
            pasted = ask(
                Phrase("Paste the first fingerprint that {name} sent, or type 'none':", name=other.name)
            )
            try:
                if pasted.lower() not in NONE_RECEIVED:
                    verify_same_box(fingerprint, pasted)
                break
            except ParameterError as error:
                tell(error.phrase)
