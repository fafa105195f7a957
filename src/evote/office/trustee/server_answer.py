# SPDX-License-Identifier: GPL-3.0-or-later
"""The server as the only trustee of a key that it holds: the checks that it waives, and its answer to a board.

Spec: RMT-21, BBD-17
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import reduce
from typing import Final

from evote._core.record.key_share import KeyShare
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT, Need
from evote.office.trustee.proposal import Proposal, read_verified_closing
from evote.office.trustee.task import meet_need
from evote.office.trustee.task_building import make_task
from evote.storage.file_location_type import as_location
from evote.storage.files import read_files
from evote.storage.mapping import MappingStorage
from evote.storage.memory import MemoryStorage
from evote.verify.report import no_progress

WAIVED_NEEDS: Final[tuple[Need, ...]] = ("fingerprints", "voting-codes", "nobody-decrypted", "paper-sheets")
"""There is no other trustee, nobody brings the issuer's files or the sheets, and the server would only check itself."""


def answer_as_server(public: Mapping[str, bytes], duty: str, share: KeyShare, now: int) -> dict[str, bytes]:
    """Verify a board's public rows, reading one at a time, then sign the act named `duty`, or `decrypt`."""
    folder, out = as_location(MappingStorage(public)), as_location(MemoryStorage())
    file = as_location(MemoryStorage()) / "server.share"  # only names where the tool's memory would be

    def clock() -> int:
        return now

    subject = (
        read_verified_closing(folder, 1, no_progress)
        if duty == DECRYPT
        else Proposal.read(folder, duty, clock=clock)
    )
    task = make_task(
        folder, subject, file, share.trustee.id, clock=clock, is_from_server=True, has_share=True
    )
    trustee = Trustee(folder, file, subject.election.keys, share, out, clock)
    trustee.perform(reduce(meet_need, WAIVED_NEEDS, task), common_machine=True)
    return read_files(out)
