# SPDX-License-Identifier: GPL-3.0-or-later
"""Exporting public files to trustees on a removable medium, and collecting the files they post.

The medium is hostile: nothing on it is trusted, followed or run, and it never causes the loss of valid data.

A medium may be read-only. If it fails during reading, the files already imported are kept, and the command can be run
again.

Spec: EXC
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import nullcontext, suppress
from dataclasses import dataclass, field
from typing import Final

from evote._core.encoding.canonical_document_base import Document
from evote._core.record import paths
from evote._core.record.key_share import KeyShareFile
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import DrillContribution, KeyRecord
from evote._core.record.signed_acts import Seal
from evote._core.record.tally import DecryptionShare
from evote._internal.clock import Clock, system_clock
from evote._internal.progress import with_progress
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck, EvoteError, StateError, WrongFile
from evote.notices import notice
from evote.office.box import locks
from evote.office.ceremony.dealer_key_generation import dealing_lock, read_circle, save_deal, superseded_keys
from evote.office.ceremony.share_handover import read_share_files
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.lots.in_progress_drawing_files import FOLDER as DRAWS
from evote.office.trustee.decisions import add_decisions, decisions_file, has_decisions, read_decisions
from evote.office.trustee.unrecorded_acts import complete_proposed_minutes
from evote.office.trustee_file_checks import DEALT_KEYS, InboxValidator
from evote.phrases import Phrase, printable
from evote.storage.election.file_repair import damaged_file_error
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft
from evote.storage.election.operations_journal import SERVICE
from evote.storage.election.received_copy import (
    COPIED,
    verify_no_links,
    verify_not_shared,
    verify_safe_to_use,
)
from evote.storage.election.record_folder import MAX_FILE_BYTES, ElectionFolder, max_file_bytes
from evote.storage.election.trustee_inbox import DRILL_CONTRIBUTION, DRILL_SHARES, INBOX, inbox_folder
from evote.storage.election.unsealed_key_record_reader import CEREMONY_FILES, CIRCLE_FILES, ceremony_folder
from evote.storage.file_location_type import Location, is_within, name_below
from evote.storage.files import (
    FolderEntry,
    entries_of,
    exists,
    holds,
    is_file,
    is_folder,
    is_link,
    read_bounded,
    remove_file,
    walk_files,
    write_durably,
)
from evote.storage.shared_folder import SharedFolder

_MIRRORED_FOLDERS: Final = ("record", "acts")  # an export removes from these what the office no longer has
_MERGED_FOLDERS: Final = ("ceremony", DRAWS, INBOX)
EXPORTED_FOLDERS: Final = (*_MIRRORED_FOLDERS, *_MERGED_FOLDERS)
_MAX_ENTRIES: Final = 10_000


@dataclass(slots=True)
class Collected:
    """The files imported, skipped and refused when `Office.collect` reads trustees' files from a USB drive.

    It is truthy only if no file was refused.

    Attributes:
        brought: (trustee's name, file) for each imported file.
        kept: The same for each file whose local copy is identical or equally good.
        refused: (file, error) for each rejected file.
    """

    brought: list[tuple[str, str]] = field(default_factory=list)
    kept: list[tuple[str, str]] = field(default_factory=list)
    refused: list[tuple[str, EvoteError]] = field(default_factory=list)

    def __bool__(self) -> bool:
        return not self.refused


@dataclass(frozen=True, slots=True)
class Exported:
    """The result of exporting an election to a USB drive: how many `files` in all, and how many were `written`."""

    files: int
    written: int


def collect_posts(
    directory: Location,
    folder: Location,
    *,
    new_key: bool = False,
    actor: str = SERVICE,
    clock: Clock = system_clock,
) -> Collected:
    """Import the files that trustees wrote to a removable drive, and any election key that was generated there.

    Args:
        folder: Written by `export_election` or by commands with `--out`; untrusted.
        new_key: Let the medium's key replace the current one.
        clock: Dates the import of a key.

    Raises:
        StateError: This is not an election folder (BOX-12), or the vote was opened with the current key (KEY-8).
        StorageError: The medium holds no election files.

    Spec: EXC-2, EXC-3, EXC-5
    """
    collected = Collected()
    _verify_is_election(directory)
    _verify_has_posts(folder)
    if ElectionFolder(folder).is_office:
        notice(
            "{folder} has a folder named private, which no export writes. If it is a stick, find out who put it there.",
            folder=printable(folder),
        )
    key = _find_new_key(directory, folder, collected, new_key=new_key)
    if key is not None:
        with dealing_lock(directory, again=True):
            save_deal(directory, key, actor=actor, beside=_circle_files(folder, key), clock=clock)
        collected.brought.append(("", DEALT_KEYS))
    _collect_decisions(directory, folder, collected)
    for path, document in _find_new_posts(directory, folder, collected):
        write_durably(path, document.to_bytes())
    complete_proposed_minutes(directory, actor=actor, now=clock())
    return collected


def _collect_decisions(directory: Location, folder: Location, collected: Collected) -> None:
    """Import the bureau's decisions that trustees stated on their own machines (ELG-11, CKP-3)."""
    if not has_decisions(folder) or not ElectionFolder(directory).is_sealed:
        return
    election = ElectionFolder(directory).election()
    name = decisions_file(folder, election).name
    try:
        if add_decisions(directory, election, read_decisions(folder, election)):
            collected.brought.append(("", name))
            if Remarks(directory).are_final():
                notice(
                    "A decision in {name} comes too late for the minutes. Write it on the printed minutes, and sign "
                    "it by hand.",
                    name=name,
                )
    except REFUSALS as error:
        collected.refused.append((name, error))


def export_election(directory: Location, folder: Location) -> Exported:
    """Copy the files that trustees need to `folder`, skipping unchanged ones. Nothing in `private/` is read.

    Raises:
        StateError: The target is an office's own folder, or holds another election, a later or different log, or
            uncollected files (EXC-4).
        StorageError: The target is unwritable, or one of the two folders holds a symbolic link.

    Spec: EXC-4
    """
    home = ElectionFolder(directory)
    verify_safe_to_use(directory)
    # The lock keeps the export from running during a publication.
    with locks.sequencer_lock(home.private) if home.is_office else nullcontext():
        names = list(exported_names(directory))
        verify_no_links(directory, names)  # in an office's record too, a link could lead to a secret
        _verify_target(directory, folder)
        _verify_no_damage(directory, folder, names)
        if owners := sorted({file.header.name for file in _share_files_on(folder)}):
            notice(
                "{folder} also holds the share of {names}: do not give this stick to anyone else.",
                folder=printable(folder),
                names=", ".join(owners),
            )
        counted = with_progress(Phrase("Copying the files"), names, len(names))
        written = sum(_copy(directory / name, folder / name, max_file_bytes(name)) for name in counted)
        wanted = set(names)
        for top in _MIRRORED_FOLDERS:
            for name in _names_below(folder, top):
                if name not in wanted:
                    remove_file(folder / name)
        for name in _names_below(folder, INBOX):  # drill files for an earlier key
            if name not in wanted and name.endswith((f"/{DRILL_CONTRIBUTION}", f"/{DRILL_SHARES}")):
                remove_file(folder / name)
        for name in _names_below(
            folder, DRAWS
        ):  # calls for lots that a corrected paper count has made needless
            if name not in wanted and name.startswith(f"{DRAWS}/tie-") and name.count("/") == 1:
                remove_file(folder / name)
    return Exported(len(names), written)


def _share_files_on(folder: Location) -> Iterator[KeyShareFile]:
    """Yield the share files that lie beside an export, or in a folder that somebody has added to it."""
    added = (
        entry.path for entry in entries_of(folder) if entry.kind == "folder" and entry.name not in COPIED
    )
    for place in (folder, *added):
        with suppress(CouldNotCheck):  # another user's folder on the same stick
            yield from (file for _, file in read_share_files(place))


def _names_below(folder: Location, top: str) -> list[str]:
    """Return the paths of all files under `folder / top`, relative to `folder`."""
    return [name_below(folder, entry.path) for entry in walk_files(folder / top)]


def _verify_is_election(directory: Location) -> None:
    """Raise `StateError` if a folder holds neither a draft manifest nor a sealed election (BOX-12)."""
    if not is_file(directory / DRAFT_FILE) and not ElectionFolder(directory).is_sealed:
        read_draft(directory)  # raises: this is not an election folder


def exported_names(directory: Location, *, towards: str = "") -> Iterator[str]:
    """Yield the relative path of every file to export; trustees' decryption shares are left out.

    With `towards`, an untrusted path, only a folder that could hold it is listed.
    """

    def names_below(top: str) -> list[str]:
        return _names_below(directory, top) if not towards or towards.startswith(f"{top}/") else []

    _verify_is_election(directory)
    if is_file(directory / DRAFT_FILE):
        yield DRAFT_FILE
    validator = InboxValidator.of(directory, only=towards.rpartition("/")[2])
    for top in _MIRRORED_FOLDERS:
        yield from names_below(top)
    known = {f"ceremony/{name}" for name in CEREMONY_FILES}
    yield from (name for name in names_below("ceremony") if name in known)
    yield from (name for name in names_below(DRAWS) if name.endswith(".json"))
    for trustee in validator.trustees:
        for name in names_below(f"{INBOX}/{trustee}"):
            kind = validator.document_type(name.rpartition("/")[2])
            if kind not in (None, DecryptionShare):
                yield name


def _verify_target(directory: Location, folder: Location) -> None:
    """Refuse a folder where an export would destroy data, follow a symbolic link, or go to a database."""
    if is_within(folder, directory) or exists(ElectionFolder(folder).private):
        raise StateError(
            "{folder} is in the office's folder, or has a folder named private; choose an empty folder on the medium.",
            folder=printable(folder),
            check="EXC-4",
        )
    if SharedFolder.find(folder) != SharedFolder.find(directory):
        verify_not_shared(folder)
    verify_no_links(folder)
    if ElectionFolder(folder).is_sealed and not _holds_same_election(directory, folder):
        raise StateError(
            "{folder} holds another election; choose an empty folder.",
            folder=printable(folder),
            check="EXC-4",
        )
    waiting = Collected()
    key = _find_new_key(directory, folder, waiting, new_key=False) if is_folder(folder) else None
    posts = list(_find_new_posts(directory, folder, waiting)) if is_folder(folder) else []
    if key is not None or posts or any(error.check == "EXC-5" for _, error in waiting.refused):
        raise StateError(
            "{folder} holds files not yet collected; first run: evote collect {directory} {folder}",
            folder=printable(folder),
            directory=printable(directory),
            check="EXC-4",
            subject=INBOX,
        )


def _verify_no_damage(directory: Location, folder: Location, names: list[str]) -> None:
    """Refuse to export a damaged or outdated public record over what may be its last good copy.

    Spec: ANS-4
    """
    if not ElectionFolder(folder).is_sealed:
        return
    of_record = [name for name in names if name.startswith("record/")]
    for name in with_progress(Phrase("Comparing with the earlier copy"), of_record, len(of_record)):
        data = read_bounded(directory / name, max_file_bytes(name))
        exported = read_bounded(folder / name, max_file_bytes(name)) if is_file(folder / name) else data
        # Checkpoints may gain cosignatures.
        is_truncated = data != exported and exported.startswith(data) and "checkpoint" not in name

        if is_truncated or not data:
            raise damaged_file_error(directory / name)
    record = ElectionFolder(directory).record
    (log := record.log(election := record.election())).verify_log()
    there = ElectionFolder(folder).record
    if there.bytes_of(paths.SEAL) != record.bytes_of(paths.SEAL):  # a resealing starts a new log
        return
    try:
        earlier = there.log(election).checkpoint
    except REFUSALS:  # the export repairs a damaged copy
        return
    try:
        log.verify_extends(earlier)
    except BoardInconsistency:
        raise StateError(
            "{folder} holds a later or different log of this election; keep it, and choose an empty folder.",
            folder=printable(folder),
            check="EXC-4",
        ) from None


def _holds_same_election(directory: Location, folder: Location) -> bool:
    """Tell whether a removable drive holds this election, or an earlier sealed version of it."""
    try:
        there = ElectionFolder(folder).record.read(paths.SEAL, Seal).digest()
    except REFUSALS:  # a partial copy is indistinguishable from another election
        return False
    record = ElectionFolder(directory).record
    here = record.has(paths.SEAL) and record.read(paths.SEAL, Seal).digest() == there
    return here or is_folder(directory / f"record-{there.hex()[:8]}")


def _copy(source: Location, target: Location, limit: int) -> bool:
    """Copy a file durably unless the target is identical; return whether it was written."""
    data = read_bounded(source, limit)
    if holds(target, data):
        return False
    write_durably(target, data)
    return True


def _verify_has_posts(folder: Location) -> None:
    """Raise `WrongFile` if a removable drive has no inbox of trustees' files, decision or election key record."""
    if not (is_folder(folder / INBOX) or is_file(folder / DEALT_KEYS) or has_decisions(folder)):
        raise WrongFile(
            "{folder} holds nothing that trustees posted; is it the right folder, and is the medium plugged in?",
            folder=printable(folder),
            check="EXC-2",
        )


def _find_new_key(
    directory: Location, folder: Location, collected: Collected, *, new_key: bool
) -> KeyRecord | None:
    """Return the election key record on a removable drive if it is valid and should be imported, else None.

    A refusal is noted in `collected`.
    """
    source, here = folder / DEALT_KEYS, directory / DEALT_KEYS
    if not is_file(source) and not is_link(source):
        return None
    try:
        if is_link(source) or is_link(source.parent):
            raise WrongFile("It is a symbolic link.", check="EXC-2")
        data = read_bounded(source, KeyRecord.max_bytes)
        if holds(here, data):
            return None
        keys, draft = KeyRecord.from_bytes(data), read_draft(directory)
        if not new_key and keys.digest().hex() in superseded_keys(directory):
            return None  # it went out with an earlier export
        verify_key_record(keys, draft)
        _circle_files(folder, keys)
        if is_file(here) and not new_key:
            raise StateError(
                "Another key is already here; if this one replaces it, add --new-key.", check="EXC-5"
            )
    except REFUSALS as error:
        collected.refused.append((DEALT_KEYS, error))
        return None
    return keys


def _circle_files(folder: Location, keys: KeyRecord) -> dict[str, bytes]:
    """Return the files that distributed key generation leaves beside the key record, by name; none for a dealer's key.

    Absent trustees verify `sent.json` themselves.
    """
    circle_paths = [ceremony_folder(folder) / name for name in CIRCLE_FILES] if keys.is_distributed else []
    if any(map(is_link, circle_paths)):
        raise WrongFile("It is a symbolic link.", check="EXC-2")
    read_circle(folder, keys)
    return {path.name: read_bounded(path, MAX_FILE_BYTES) for path in circle_paths if is_file(path)}


def _find_new_posts(
    directory: Location, folder: Location, collected: Collected
) -> Iterator[tuple[Location, Document]]:
    """Yield the destination and content of each new trustee's file on a removable drive.

    Whether each file is imported, skipped or refused is recorded in `collected`.
    """
    validator = InboxValidator.of(directory)
    contributions = validator.read_contributions(directory)
    for trustee, name in _list_posts(validator, folder, collected):
        shown, path = f"{INBOX}/{trustee}/{printable(name)}", inbox_folder(directory, trustee) / name
        kind = validator.document_type(name)
        if validator.is_obsolete_signature(name):
            collected.kept.append((validator.trustees[trustee], printable(name)))
            continue
        try:
            if kind is None:
                raise StateError("Trustees post no file of this name.", check="EXC-2")
            data = read_bounded(inbox_folder(folder, trustee) / name, kind.max_bytes)
            if holds(path, data):
                collected.kept.append((validator.trustees[trustee], name))
                continue
            new = validator.verify_file(trustee, name, data)
        except REFUSALS as error:
            collected.refused.append((shown, error))
            continue
        old = validator.read_valid(directory, trustee, name)
        if old is not None and not validator.should_replace(new, old, contributions):
            collected.kept.append((validator.trustees[trustee], name))
            continue
        if isinstance(new, DrillContribution):
            contributions[trustee] = new
        collected.brought.append((validator.trustees[trustee], name))
        yield path, new


def _list_posts(validator: InboxValidator, folder: Location, collected: Collected) -> list[tuple[str, str]]:
    """Return (trustee id, file name) for each regular file in the trustees' inbox on a removable drive.

    Contributions to the test decryption come first.
    Dot files, left by operating systems and interrupted writes, are ignored.
    """
    posts = []
    for trustee in _visible_entries(folder / INBOX):
        shown = f"{INBOX}/{printable(trustee.name)}"
        if trustee.name not in validator.trustees or trustee.kind != "folder":
            collected.refused.append((shown, StateError("It is not a trustee's folder.", check="EXC-2")))
            continue
        for entry in _visible_entries(trustee.path):
            if entry.kind == "file":
                posts.append((trustee.name, entry.name))
            else:
                name = f"{shown}/{printable(entry.name)}"
                collected.refused.append((name, StateError("It is not a regular file.", check="EXC-2")))
    return sorted(posts, key=lambda post: (post[1] != DRILL_CONTRIBUTION, post))


def _visible_entries(folder: Location) -> list[FolderEntry[Location]]:
    """List a folder on a removable drive, without dot files and up to a maximum number of entries."""
    found = [] if is_link(folder) else entries_of(folder, most=_MAX_ENTRIES)
    return [entry for entry in found if not entry.name.startswith(".")]
