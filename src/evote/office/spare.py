# SPDX-License-Identifier: GPL-3.0-or-later
"""Giving an election a subfolder of the spare folder, which holds what backups must not.

Spec: BAK-1, BAK-3
"""

from __future__ import annotations

import os
import re
import secrets
from collections.abc import Iterable
from contextlib import ExitStack
from pathlib import Path

from evote.errors import StorageError
from evote.office.box import locks
from evote.office.box.election_phase import Phase, phase_of
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles, mark_spare, slot_keys_in
from evote.office.remote.host_key import HostKey
from evote.office.remote.key_changes import copy_key_changes
from evote.office.remote.seat import advance_lock
from evote.office.remote.server_key import (
    copy_to_spare,
    erase_server_key_in,
    is_in_spare,
    may_replace_spare_copy,
    server_key_names,
)
from evote.office.remote.stored_state import exchange_folder, make_private_folder
from evote.office.spare_erasure import erase_spare
from evote.phrases import printable
from evote.storage.election.file_closure_markers import is_destruction_requested, is_voter_data_purged
from evote.storage.election.handed_over_marker import is_handed_over
from evote.storage.election.log_writer_state import writer_lock
from evote.storage.election.operations_journal import Journal
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import restriction
from evote.storage.election.spare_folder import (
    SPARE_FILE,
    SPARE_MARK,
    configured_spare,
    copy_log_head,
    read_log_head,
    verify_spare_not_ahead,
    writable_spare,
)
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, is_folder, paths_in, write_durably
from evote.storage.folder_or_address import checked_path
from evote.storage.inherit_folder_owner import give_to_owner_of


def attach_spare(directory: Location, spare: Path, host_key: HostKey | None = None) -> None:
    """Keep an election's keys, log state and ballot counter in a subfolder of `spare` from now on.

    It works at any stage. Call it before each backup: it repairs a spare folder that was unmounted, and stops no cast
    if all is up to date. An election that is handed over, or cannot continue after a restore, is left alone.
    `host_key`, by default `EVOTE_KEY`, checks the code of a server-held share before it replaces a copy.

    Raises:
        StorageError: The folder is not mounted, or cannot be written (BAK-1).
        StateError: It knows a later log (BAK-2).
    """
    host_key = HostKey.of(host_key)
    private, spare = private_folder(directory), Path(os.path.abspath(checked_path(spare)))  # noqa: PTH100 - keeps links
    if (
        is_handed_over(private)
        or is_voter_data_purged(directory)
        or restriction(directory) not in ("", "halted")
    ):
        return
    own = writable_spare(private)
    if not (own and own.parent == spare and _is_up_to_date(own, private)):
        _update_spare(directory, spare, host_key)
    HighWaterMark(private).copy_to_spare()
    copy_key_changes(directory)
    if has_alert_awaiting_spare(directory):
        with BoxContext.open(directory) as context, locks.sequencer_lock(private):
            context.publish_operations()


def has_alert_awaiting_spare(directory: Location) -> bool:
    """Tell whether an integrity check found the spare away, and nothing was published since (BAK-1)."""
    folder = ElectionFolder(directory)
    waiting = Journal(folder.private).unpublished(folder.record)
    return any((event.operation, event.detail) == ("alert", AlertKind.SPARE_AWAY) for event in waiting)


def _update_spare(directory: Location, spare: Path, host_key: HostKey) -> None:
    private = private_folder(directory)
    with ExitStack() as held:
        if is_folder(exchange_folder(directory)):
            held.enter_context(advance_lock(directory))
        held.enter_context(locks.all_locks(private))
        held.enter_context(writer_lock(private))
        verify_spare_not_ahead(private)
        former, own = writable_spare(private), _subfolder(private, spare)
        write_durably(private / SPARE_FILE, os.fsencode(own), mode=0o600)
        copy_log_head(private)
        _update_keys(directory, own, host_key)
        if former and not former.samefile(own):
            erase_spare(former)


def _is_up_to_date(spare: Path, private: Location) -> bool:
    is_same = all(read(spare) == read(private) for read in (read_log_head, slot_keys_in))
    return is_same and is_in_spare(private, spare)


def _subfolder(private: Location, spare: Path) -> Path:
    """Return the marked subfolder. One that has vanished is never made again: it would lie on an empty mount point."""
    known = configured_spare(private)
    own = spare / (known.name if known else secrets.token_hex(16))
    if not is_folder(needed := own if own == known else spare):
        raise StorageError(
            "{folder} is missing: mount the recovery folder or, if its disk is new, create that folder.",
            folder=printable(needed),
            check="BAK-1",
        )
    if not is_file(own / SPARE_MARK):
        make_private_folder(own)
        if isinstance(private, Path):
            give_to_owner_of(private, own)
        mark_spare(own)
    return own


def _update_keys(directory: Location, spare: Path, host_key: HostKey) -> None:
    """Copy both keys. Erase a copy only when its time is over, since it may be all that is left of the key."""
    private, phase = private_folder(directory), phase_of(directory)
    is_over = phase in (Phase.TALLIED, Phase.CANCELLED) or is_destruction_requested(directory)
    if keys := slot_keys_in(private):
        if keys != slot_keys_in(spare):
            with BoxContext.open(directory) as context:  # only the box knows which copy is the damaged one
                context.ballots.settle()
    elif is_over or phase == Phase.CLOSED:
        SlotKeyFiles(spare).destroy()
    if server_key_names(private):
        if may_replace_spare_copy(directory, host_key):
            copy_to_spare(private, spare, host_key)
    elif is_over:
        erase_server_key_in(spare)


def unused_spares(spare: Path, directories: Iterable[Location]) -> list[Path]:
    """Return the subfolders of `spare` that hold a key and serve none of these elections.

    Nothing will erase them, and with the backups they link voters to ballots. But a later backup may need them.
    """
    used = {own.name for one in directories if (own := configured_spare(ElectionFolder(one).private))}
    others = (
        one for one in paths_in(spare) if re.fullmatch("[0-9a-f]{32}", one.name) and one.name not in used
    )
    return [one for one in others if slot_keys_in(one) or server_key_names(one)]
