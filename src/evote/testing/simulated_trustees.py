# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees of a `Sandbox`: they make the key, and agree to all that they are asked.

The key is dealt, since making it together takes minutes. Every act is then verified and signed as in a real vote.
"""

from __future__ import annotations

from dataclasses import replace
from functools import reduce
from pathlib import Path
from typing import Final

from evote._core.crypto.password_encryption import TOY_COST
from evote._core.record.keys import KeyRecord
from evote.board.api import Board, context_of
from evote.keys.dealer import deal_keys
from evote.keys.share_encryption import open_key_share, seal_key_share
from evote.office.ceremony.share_files import read_share_file
from evote.office.remote.exchange import Exchange
from evote.office.remote.snapshot import RemoteDuty, Snapshot
from evote.office.remote.status import ExchangeStatus
from evote.office.trustee.api import Trustee
from evote.office.trustee.device import TrusteeDevice
from evote.office.trustee.duties import Need
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.task import Task, facts_of, meet_need, updated
from evote.storage.election.file_closure_markers import is_destruction_requested
from evote.storage.election.unsealed_key_record_reader import KEYS_FILE
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, write_durably

_CODE: Final = "plum orbit walnut cinder fable"
_AGREED: Final[tuple[Need, ...]] = (
    "second-opening",
    "fingerprints",
    "voting-codes",
    "nobody-decrypted",
    "no-complaints",
    "paper-sheets",
)
"""What real trustees settle on a call, or with papers in hand."""


class SimulatedTrustees:
    """Plays the trustees of any vote whose key it has made. Their shares lie in `folder`, apart from the votes."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def act(self, vote: Exchange) -> bool:
        """Have every trustee do their most urgent duty, and tell whether anybody had one."""
        snapshot = Snapshot(vote.office.folder, vote.office.clock())
        if snapshot.is_server_held:
            return False
        if snapshot.meeting:
            self._make_key(vote)
            return True
        keys = snapshot.keys
        if keys is None:
            return False
        has_acted = False
        for trustee in snapshot.trustees:
            duty = next(iter(snapshot.trustee_duties(trustee)), None)
            if duty is None or not is_file(file := self._share_file(keys, trustee)):
                continue
            if duty.step == "destroy" and not is_destruction_requested(snapshot.directory):
                continue
            office = vote.office
            _perform(Trustee.open(office.folder, file, _CODE, keys=keys, clock=office.clock), duty)
            has_acted = True
        return has_acted

    def act_on_board(self, board: Board, status: ExchangeStatus, now: float) -> bool:
        """Have the first trustee who is awaited sign or decrypt, and tell whether there was one."""
        keys = context_of(board).secret.election.keys
        # A device does that one.
        first = RemoteDuty("sign", status.act) if status.act else RemoteDuty("decrypt")
        for trustee in status.awaited:
            if first in status.duties[trustee] and is_file(file := self._share_file(keys, trustee)):
                device = TrusteeDevice(
                    open_key_share(keys, read_share_file(file), _CODE), file.parent / "memory"
                )
                task = device.review(dict(board.public.items()), now)
                board.receive(device.answer(_agreed(task, now, is_count=not status.act)))
                return True
        return False

    def _share_file(self, keys: KeyRecord, trustee: str) -> Path:
        return self._folder / keys.digest().hex() / trustee / "share.json"

    def _make_key(self, vote: Exchange) -> None:
        dealt = deal_keys(vote.office.draft)
        for trustee, secret in dealt.secrets.items():
            share = seal_key_share(dealt.record, trustee, secret, _CODE, TOY_COST)
            write_durably(self._share_file(dealt.record, trustee), share.to_bytes(), mode=0o600)
        vote.open_key_meeting(
            on_laptop=True, store_shares=vote.status().stores_shares, own_copy=vote.uses_own_copy()
        )
        vote.seat(Exchange.STATION).post_key({KEYS_FILE: dealt.record.to_bytes()})


def _perform(trustee: Trustee[Location], duty: RemoteDuty) -> None:
    if duty.step == "drill":
        trustee.drill()
    elif duty.step == "check":
        trustee.check()
    elif duty.step == "destroy":
        trustee.destroy(abandoned=True)
    else:
        task = prepare_duty(trustee.folder, duty.act or duty.step, trustee.file, clock=trustee.clock)
        trustee.perform(_agreed(task, trustee.clock(), is_count=duty.step == "decrypt"), common_machine=True)


def _agreed(task: Task, now: float, *, is_count: bool) -> Task:
    if is_count:  # any checking period ends now
        task = updated(task, (), replace(facts_of(task), deadline=int(now)))
    return reduce(meet_need, _AGREED, task)
