# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracking and destroying election data, due two years after the closing unless the election is contested.

Only candidate lists, minutes and seats are kept. The voters' data may go earlier, which leaves the whole record.

Spec: ARC-5, ARC-6
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Final

from evote._core.manifest.model import Election
from evote._core.manifest.regime import regime_of
from evote._core.record import paths
from evote._core.record.archive import ARCHIVE_README, CONTENTS, PURGE_FILE, Purge, PurgeEntry
from evote._core.record.signed_acts import MinutesAct, Seal
from evote.errors import ParameterError, StateError
from evote.office.archive.declared_shares import SHARE_ITEM
from evote.office.archive.hold import verify_hold_reason, verify_no_hold
from evote.office.archive.reader import open_bundle, read_contents
from evote.office.box.service_keys import KEY_FILES
from evote.office.box.stores.database_locations import STORES_FILE
from evote.office.box.stores.schema_removal import drop_shared_stores
from evote.office.endings import (
    ABANDONED_FILE,
    end_of_voting,
    erase_slot_keys,
    read_abandonment,
    read_only_end,
)
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE
from evote.phrases import Phrase, printable
from evote.storage.election.file_closure_markers import (
    DESTRUCTION_REQUESTED,
    VOTER_DATA_PURGED,
    is_destruction_requested,
    is_voter_data_purged,
    provisional_result_time,
)
from evote.storage.election.log_writer_state import STATE_FILE
from evote.storage.election.lost_ballots import LOST_BALLOTS_FILE
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.operations_journal import Journal
from evote.storage.election.purged_election import BALLOTS_ITEM
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import RESTORED_FILE
from evote.storage.election.spare_folder import REPLACED_FILE, RESTORE_ID_FILE
from evote.storage.file_location_type import Location, name_below
from evote.storage.files import (
    entries_of,
    is_file,
    is_folder,
    paths_in,
    read_bounded,
    read_document,
    remove_empty_folder,
    remove_file,
    storing,
    walk_files,
    write_durably,
)
from evote.verify.parallel.cache import certificates_folder

YEARS: Final = 2
APPEAL_DAYS: Final = 15
"""The time in which a works council's election can be challenged, and the least that any real election gets."""
VOTER_DATA: Final = "voter-data"
# Listing what stays, and not what goes, also purges files that a front end adds.
_WITHOUT_VOTER_DATA: Final = (
    "*.lock", STATE_FILE, *KEY_FILES, STORES_FILE, "frozen", "events/*", "copies/*", "exchange/*",
    "works-council.json", "electorate.json", "list-details.json", "layouts/*",
    "distrusted-witnesses", ABANDONED_FILE, RESTORED_FILE, REPLACED_FILE, RESTORE_ID_FILE, LOST_BALLOTS_FILE,
)  # fmt: skip
_CERTIFICATES: Final = "certificates"
_KEPT: Final = (
    f"record/{paths.SEAL}",
    f"record/{paths.MANIFEST}",
    f"record/{paths.README}",
    "record/professions/",
    "record/lots/",
    "record/seats/",
    "record/minutes",  # the folder, and the bureau's act
    "documents/",
    "published/minutes",
    "published/results",
    CONTENTS,
    ARCHIVE_README,
    DRAFT_FILE,
    FIRST_ROUND_FILE,
    PURGE_FILE,
)


@dataclass(frozen=True, slots=True)
class PurgeItem:
    """A category of election data that must be destroyed when the retention period ends.

    Attributes:
        id: Its name on the command line.
        folders: The local subfolders that hold it.
        what: A description for people.
        who: Who destroys it, if it is stored elsewhere.
    """

    id: str
    what: Phrase
    folders: tuple[str, ...] = ()
    who: Phrase | None = None


_LOCAL_ITEMS: Final = (
    PurgeItem(
        BALLOTS_ITEM, Phrase("ballots, log and proof of the count, in this folder"), ("record", paths.OPENED)
    ),
    PurgeItem("published", Phrase("the archive of the record that the voting site offers"), ("published",)),
    PurgeItem("roll", Phrase("roll and attendance, sealed"), ("sealed",)),
    PurgeItem(
        "service",
        Phrase("the service's private folder: its keys, its log, and register and box if they are files"),
        ("private",),
    ),
    PurgeItem("operations", Phrase("log of operations"), ("operations",)),
    PurgeItem("posts", Phrase("trustees' files and statements"), ("inbox", "acts", "statements")),
    PurgeItem(
        "set-up",
        Phrase("files from before sealing: professions de foi, drawings of lots, the ceremony"),
        ("ceremony", "professions", "election", "draws"),
    ),
    PurgeItem("superseded", Phrase("records that were sealed again"), ("superseded",)),
    PurgeItem(_CERTIFICATES, Phrase("this user's verification certificates, with ballot digests")),
)
_OPERATOR: Final = Phrase("whoever runs the servers")
_BUREAU: Final = Phrase("the committee")
_EXTERNAL_ITEMS: Final = (
    PurgeItem(
        "share-media",
        Phrase("key shares with their envelopes and codes, if any was kept"),
        who=Phrase("each trustee"),
    ),
    PurgeItem(
        "stores",
        Phrase("register and box in database servers, with standby and write-ahead logs"),
        who=_OPERATOR,
    ),
    PurgeItem(
        "site",
        Phrase("accounts, sessions and SECRET of the voting site: evote-site forget-voters"),
        who=_OPERATOR,
    ),
    PurgeItem("web", Phrase("the record on other web servers and mirrors"), who=_OPERATOR),
    PurgeItem("backups", Phrase("server and folder backups, and web server logs"), who=_OPERATOR),
    PurgeItem("roll-files", Phrase("roll files, exported attendance lists, mail merges"), who=_BUREAU),
    PurgeItem(
        "copies",
        Phrase(
            "other copies of the record and bundle: archive media, evote export sticks, and state folders "
            "of other verifiers"
        ),
        who=_BUREAU,
    ),
)
ITEMS: Final = {item.id: item for item in (*_LOCAL_ITEMS, *_EXTERNAL_ITEMS)}


def two_years_after(moment: int) -> int:
    """Return the same date and time two years later; 29 February becomes 1 March."""
    then = datetime.fromtimestamp(moment, UTC)
    try:
        return int(then.replace(year=then.year + YEARS).timestamp())
    except ValueError:
        return int(then.replace(year=then.year + YEARS, month=3, day=1).timestamp())


def read_purge(folder: Location) -> Purge:
    """Read when an election's data must be destroyed, and what has been destroyed so far.

    Raises `StateError` unless `folder` is an archive or a closed, cancelled or abandoned election.

    Spec: ARC-5
    """
    path = folder / PURGE_FILE
    if is_file(path):
        return read_document(path, Purge)
    if is_file(folder) or is_file(folder / CONTENTS):
        with open_bundle(folder) as bundle:
            archive = read_contents(bundle)
        election, closed = archive.election, archive.closed
    else:
        record = ElectionFolder(folder).record
        if not (
            record.has(paths.CLOSE)
            or record.is_cancelled()
            or read_abandonment(folder)
            or read_only_end(folder)
        ):
            raise StateError(
                "{folder} is neither an archive bundle nor an election whose vote is closed.",
                folder=printable(folder),
                check="ARC-5",
            )
        election, closed = (record.read(paths.SEAL, Seal).digest(), end_of_voting(folder))
    return Purge.make(election=election, closed=closed, due=two_years_after(closed), hold="", done=())


def items_left(folder: Location, purge: Purge) -> tuple[PurgeItem, ...]:
    """Return the categories of election data still to be destroyed, whether in this folder or elsewhere.

    Spec: ARC-5
    """
    done = {entry.item for entry in purge.done}
    here = [item for item in _LOCAL_ITEMS if any(_item_files(folder, item, purge))]
    return (*here, *(item for item in _EXTERNAL_ITEMS if item.id not in done))


def unknown_files(folder: Location, purge: Purge) -> list[str]:
    """Return the names of stray files in an election folder: those neither to be kept nor listed for destruction.

    Spec: ARC-5
    """
    known = {path for item in _LOCAL_ITEMS for path in _item_files(folder, item, purge)}
    found = (entry.path for entry in walk_files(folder, leftovers=True))
    names = (name_below(folder, path) for path in found if path not in known)
    return sorted(name for name in names if not name.startswith(_KEPT))


def record_destruction(folder: Location, item: str, *, by: str, now: float, remark: str = "") -> Purge:
    """Record that a category of data kept outside this folder, or the share `share:<trustee id>`, was destroyed.

    Raises:
        ParameterError: The item is unknown.
        StateError: The item is still in the folder, or `folder` is a tar file.

    Spec: ARC-5
    """
    purge = _read_for_update(folder)
    kind, _, trustee = item.partition(":")
    if kind == SHARE_ITEM:
        _verify_share_item(folder, item)
        item, remark = SHARE_ITEM, f"{trustee} {remark}".strip()
    elif item not in ITEMS:
        raise ParameterError(
            "There is no item {item}; choose from {items}.", item=item, items=", ".join(ITEMS), check="ARC-5"
        )
    elif any(_item_files(folder, ITEMS[item], purge)):
        raise StateError(
            "{item} is still in {folder}; destroy it with --delete.",
            item=item,
            folder=printable(folder),
            check="ARC-5",
        )
    entry = PurgeEntry.make(item=item, time=int(now), by=by, how="by-hand", remark=remark)
    return _save(folder, purge.replace(done=(*purge.done, entry)))


def _verify_share_item(folder: Location, item: str) -> None:
    verify_no_hold(folder)
    known = [f"{SHARE_ITEM}:{trustee.id}" for trustee in ElectionFolder(folder).election().keys.trustees]
    if item not in known:
        raise ParameterError(
            "There is no item {item}; choose from {items}.", item=item, items=", ".join(known), check="ARC-5"
        )


def hold_purge(folder: Location, reason: str) -> Purge:
    """Suspend the destruction of an election's data while it is contested; an empty `reason` lifts the hold.

    A hold withdraws a request that the trustees destroy their shares, unless the voters' data is already purged.

    Spec: ARC-5, ARC-6
    """
    verify_hold_reason(reason)
    purge = _save(folder, _read_for_update(folder).replace(hold=reason))
    if reason and is_destruction_requested(folder) and not is_voter_data_purged(folder):
        remove_file(folder / DESTRUCTION_REQUESTED)
    return purge


def verify_due(folder: Location, now: float) -> Purge:
    """Check that an election's data may now be destroyed, and return the schedule and history of its destruction.

    Raises `StateError` if deletion is not yet due, is on hold, or `folder` is a tar file.

    Spec: ARC-5
    """
    purge = _read_for_update(folder)
    _verify_released(folder, purge.due, now)
    return purge


def delete_due(folder: Location, *, by: str, now: float) -> Purge:
    """Delete the election data in this folder once its retention period has ended, and record each deletion.

    `verify_due` must allow it. Safe to repeat after a crash.

    Spec: ARC-5
    """
    purge = _save(folder, verify_due(folder, now))  # save the dates before the closing is deleted
    erase_slot_keys(ElectionFolder(folder))  # an abandoned vote still has one
    drop_shared_stores(folder)
    for item in _LOCAL_ITEMS:
        if not any(_item_files(folder, item, purge)):
            continue
        _delete_item(folder, item, purge)
        entry = PurgeEntry.make(item=item.id, time=int(now), by=by, how="deleted", remark="")
        purge = _save(folder, purge.replace(done=(*purge.done, entry)))
    return purge


def closure_times(folder: Location) -> tuple[int, int] | None:
    """Return from when an election's shares may be destroyed, and from when its voters' data; None until it has ended.

    Spec: ARC-6
    """
    record = ElectionFolder(folder).record
    if not record.has(paths.SEAL):
        return None
    election = record.election()
    minutes = record.read(paths.MINUTES, MinutesAct) if record.has(paths.END) else None
    if ending := minutes or election.cancellation or read_abandonment(folder):
        # An act bears the time of its proposal, and may have been signed weeks later.
        logged = Journal(ElectionFolder(folder).private).last(
            "tally-finished" if minutes else "amended" if election.cancellation else "abandoned"
        )
        ended = max(ending.time, logged.time if logged else 0)
    elif not (
        ended := (record.has(paths.CLOSE) and provisional_result_time(folder)) or read_only_end(folder)
    ):
        return None
    return closure_delays(election.manifest, ended, lambda: read_purge(folder).due)


def closure_delays(election: Election, ended: int, retention_end: Callable[[], int]) -> tuple[int, int]:
    """Return those two times for an election that has ended at `ended`."""
    if election.mode == "TEST":
        return 0, 0
    appeals_end = ended + APPEAL_DAYS * 86_400
    return appeals_end, max(appeals_end, retention_end() if regime_of(election).keeps_voter_data else 0)


def verify_closure_due(folder: Location, now: float, *, voter_data: bool) -> Purge:
    """Raise `StateError` unless the shares may now be destroyed or, with `voter_data`, that data.

    Spec: ARC-6
    """
    if (times := closure_times(folder)) is None:
        raise StateError("A file is closed only once its vote has ended.", check="ARC-6")
    purge = _read_for_update(folder)
    _verify_released(folder, times[voter_data], now)
    return purge


def delete_voter_data(folder: Location, *, by: str, now: float, keep: Collection[str] = ()) -> Purge:
    """Delete all of `private/` but what the record and the trustees still need, and the files `keep` in it.

    `verify_closure_due` must allow it. Safe to repeat after a crash.

    Spec: ARC-6
    """
    purge, private = verify_closure_due(folder, now, voter_data=True), ElectionFolder(folder).private
    entry = PurgeEntry.make(item=VOTER_DATA, time=int(now), by=by, how="deleted", remark="")
    markers = (folder / VOTER_DATA_PURGED, folder / DESTRUCTION_REQUESTED)
    # First, or a missing database would pass for a fault.
    write_durably(markers[0], json.dumps([by, *keep]).encode(), mode=0o600)
    erase_slot_keys(ElectionFolder(folder))
    drop_shared_stores(folder)
    with storing(folder):
        for path in [
            found.path for found in walk_files(private, leftovers=True) if found.path not in markers
        ]:
            if not any(
                fnmatchcase(name_below(private, path), kept) for kept in (*_WITHOUT_VOTER_DATA, *keep)
            ):
                remove_file(path)
    return _save(folder, purge.replace(done=(*purge.done, entry)))


def finish_deleting_voter_data(folder: Location, now: float) -> None:
    """Repeat an interrupted `delete_voter_data` with its own arguments, unless there is a hold.

    Spec: ARC-6
    """
    # Earlier releases left the marker empty, so what they meant to keep is unknown.
    if is_voter_data_purged(folder) and (arguments := read_bounded(folder / VOTER_DATA_PURGED, 1 << 20)):
        purge = read_purge(folder)
        if not (purge.hold or any(entry.item == VOTER_DATA for entry in purge.done)):
            by, *keep = json.loads(arguments)
            delete_voter_data(folder, by=by, now=now, keep=keep)


def _verify_released(folder: Location, due: int, now: float) -> None:
    verify_no_hold(folder)
    verify_time_has_come(due, now)


def verify_time_has_come(due: int, now: float) -> None:
    """Raise `StateError` while data must still be kept."""
    if now < due:
        day = datetime.fromtimestamp(due, UTC).date()
        raise StateError("Nothing is due before {day}.", day=day, check="ARC-5")


def _read_for_update(folder: Location) -> Purge:
    """Read the schedule and history of data destruction in order to change it; a tar file raises `StateError`."""
    if is_file(folder):
        raise StateError(
            "A tar file is destroyed as a whole; to keep minutes and lists, unpack it into a new, empty folder.",
            check="ARC-5",
        )
    return read_purge(folder)


def _save(folder: Location, purge: Purge) -> Purge:
    write_durably(folder / PURGE_FILE, purge.to_bytes())
    return purge


def _item_folders(folder: Location, item: PurgeItem, purge: Purge) -> list[Location]:
    """Return the existing folders that hold one category of election data to be destroyed."""
    tops = [folder / top for top in item.folders]
    if item.id == "superseded":
        tops += paths_in(folder, "record-????????")
    # Only an election on this machine has a verification cache; with a tar file nothing is deleted.
    if item.id == _CERTIFICATES and isinstance(folder, Path) and is_folder(folder):
        tops.append(certificates_folder(purge.election))
    return [top for top in tops if is_folder(top)]


def _item_files(folder: Location, item: PurgeItem, purge: Purge) -> Iterator[Location]:
    """Yield the remaining files of one category of election data to be destroyed, except those that must be kept."""
    for top in _item_folders(folder, item, purge):
        for entry in walk_files(top, leftovers=True):
            if item.id == _CERTIFICATES or not name_below(folder, entry.path).startswith(_KEPT):
                yield entry.path


def _delete_item(folder: Location, item: PurgeItem, purge: Purge) -> None:
    """Delete the files of one category of expired election data, then any folders left empty."""
    with storing(folder):
        for path in list(_item_files(folder, item, purge)):
            remove_file(path)
        for top in _item_folders(folder, item, purge):
            _remove_empty_folders(top)


def _remove_empty_folders(folder: Location) -> None:
    for entry in entries_of(folder, leftovers=True):
        if entry.kind == "folder":
            _remove_empty_folders(entry.path)
    if not entries_of(folder, leftovers=True):
        remove_empty_folder(folder)
