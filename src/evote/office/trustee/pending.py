# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that a trustee has yet to take."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from evote.board.acts_awaiting_signatures import MINUTES, ActsFolder, act_name
from evote.board.record_folder import ElectionFolder
from evote.office.ceremony.quorum_decryption_drill import position_of, read_drill_progress
from evote.phrases import Phrase
from evote.record import paths
from evote.record.keys import KeyRecord
from evote.storage.file_location_type import Location
from evote.storage.files import is_folder


@dataclass(frozen=True, slots=True)
class Duty:
    """A step that a trustee has yet to take, as `Trustee.duties` lists it.

    Attributes:
        step: The method of `Trustee` to call.
        text: A description for people.
        act: The name of the act to sign, if any.
    """

    step: Literal["drill", "sign", "decrypt", "destroy"]
    text: Phrase
    act: str = ""


def pending_duties(directory: Location, keys: KeyRecord, trustee: str) -> Iterator[Duty]:
    """Yield the steps that a trustee, given by id, has yet to take; this needs no key share."""
    record, acts = ElectionFolder(directory).record, ActsFolder(directory)

    def needs_signature(name: str) -> bool:
        signing = acts.signatures_received(name, keys)
        return bool(signing.need) and trustee not in signing.act.signers

    if not record.has(paths.SEAL) or record.election().keys != keys:
        position, progress = position_of(keys, trustee), read_drill_progress(directory, keys)
        if position in progress.without_contribution:
            yield Duty("drill", Phrase("the contribution to the drill"))
        elif not progress.without_contribution and position in progress.without_shares:
            yield Duty("drill", Phrase("the drill shares"))
    for name in acts.proposed():
        if acts.election_of(name).keys == keys and needs_signature(name):  # else proposed with an earlier key
            yield Duty("sign", Phrase("to sign {act}", act=act_name(name)), name)
    if record.has(paths.CLOSING_CHECKPOINT) and not is_folder(record.path / "shares"):
        yield Duty("decrypt", Phrase("to decrypt your part of the counts"))
    if record.has(paths.END) or (acts.has(MINUTES) and not needs_signature(MINUTES)):
        yield Duty("destroy", Phrase("to destroy your share, which is no longer needed"))
