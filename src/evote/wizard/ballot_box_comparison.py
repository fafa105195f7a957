# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking a trustee to exchange the ballot box's fingerprint with all the other trustees before decrypting.

Spec: RMT-11
"""

from __future__ import annotations

from typing import Final

from evote.errors import ParameterError
from evote.phrases import Phrase
from evote.protocol.ballot_box_fingerprint import verify_same_box
from evote.record.keys import KeyRecord
from evote.wizard.prompts import ask, tell, tell_each

NONE_RECEIVED: Final = ("none", "aucune", "aucun")


def show_box_fingerprint(fingerprint: str) -> None:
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
    show_box_fingerprint(fingerprint)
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
