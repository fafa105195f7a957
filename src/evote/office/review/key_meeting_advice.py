# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the choices for a hosted election's key meeting depart from what is advised.

Spec: RMT-27
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.draft import Draft
from evote._core.manifest.regime import advises_stored_shares, is_own_copy_advised
from evote.office.remote.stored_state import read_state
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt
from evote.storage.file_location_type import Location


def key_meeting_warnings(directory: Location, draft: Draft) -> Iterator[Phrase]:
    """Judge the open meeting, or else that of the key. The defaults of a later one follow the advice."""
    if draft.policy.is_server_held or not ElectionFolder(directory).is_hosted:
        return
    state = read_state(directory)
    if not (state.meeting or is_key_dealt(directory)):
        return
    if is_own_copy_advised(draft) and not state.own_copy:
        yield Phrase(
            "In a real election, trustees should use their own copy of their page, since the server could "
            "alter the one that it sends. Open the key meeting with own_copy=True."
        )
    if not advises_stored_shares(draft) and state.stores_shares:
        yield Phrase(
            "For this kind of election, the server should not keep the trustees' encrypted shares. Open the key "
            "meeting with store_shares=False."
        )
