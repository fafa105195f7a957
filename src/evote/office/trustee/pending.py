# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that a trustee has yet to take."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from evote._core.record.keys import KeyRecord
from evote.office.election_facts import ElectionFacts
from evote.office.lifecycle import takes_decryptions, trustee_duties
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import act_name
from evote.storage.file_location_type import Location


@dataclass(frozen=True, slots=True)
class Duty:
    """A step that a trustee has yet to take, as `Trustee.duties` lists it.

    Attributes:
        step: For `sign` and `decrypt`, pass the duty to `prepare_duty`; otherwise, the method of `Trustee` to call.
        text: A description for people.
        act: The name of the act to sign, if any.
    """

    step: Literal["drill", "sign", "decrypt", "destroy"]
    text: Phrase
    act: str = ""


def pending_duties(
    directory: Location, keys: KeyRecord, trustee: str, *, out: Location | None = None, redo: bool = True
) -> Iterator[Duty]:
    """Yield the steps that a trustee, given by id, has yet to take; this needs no key share.

    Args:
        keys: The verified key of the trustee's share.
        out: Where the trustee posts, if the folder is read-only.
        redo: List a decryption that is already posted, too: until the count has verified it, it may be wrong.
    """
    # Only a server's reminder to `check` needs the time.
    facts = ElectionFacts(directory, 0, keys=keys, out=out)
    due = list(trustee_duties(facts, trustee))
    if redo and takes_decryptions(facts) and trustee in facts.decrypted:
        due.append(("decrypt", ""))
    for step, act in due:
        match step:
            case "drill" if facts.drill_progress.without_contribution:
                yield Duty(step, Phrase("the contribution to the drill"))
            case "drill":
                yield Duty(step, Phrase("the drill shares"))
            case "sign":
                yield Duty(step, Phrase("to sign {act}", act=act_name(act)), act)
            case "decrypt":
                yield Duty(step, Phrase("to decrypt your part of the counts"))
            case "destroy":
                yield Duty(step, Phrase("to destroy your share, which is no longer needed"))
