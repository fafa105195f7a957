# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes an election's archive (ARC-1 to ARC-4), and keeps it for download until the file is closed."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import BinaryIO, Final

from django.utils.translation import gettext as _

from evote.errors import EvoteError
from evote.frontend.files import make_folder, move, remove_file, remove_tree, write_durably
from evote.office.archive.purge import closure_times
from evote.office.box.election_phase import Phase, phase_of
from evote.office.endings import read_abandonment
from evote.storage.files import is_file, try_lock
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk_names import slug
from voting_site.form_validation import FormError

_SHARED_FOLDER: Final = "archive"
# The name keeps this second copy of the whole record out of backups, and off the standby.
_FOLDER: Final = f"{_SHARED_FOLDER}/.archive.tmp"
_NOTE: Final = "archive.json"
_FAILED: Final = "archive-failed"
_BLOCK_BYTES: Final = 1 << 16


@dataclass(frozen=True)
class MadeArchive:
    """What the desk remembers of the last archive that it made. The codes are never stored.

    Attributes:
        digest: The SHA-256 of its list of contents, in hexadecimal.
        phase: The election's at the time. An abandoned vote can still be counted, which outdates its archive.
        is_verified: Whether the record in it passed verification.
        is_downloaded: Whether the desk has sent all of it.
    """

    digest: str
    phase: str
    is_verified: bool
    is_downloaded: bool = False


def may_be_archived(desk_election: DeskElection) -> bool:
    """Tell whether this desk makes the election's archive now."""
    notes = desk_election.notes
    if desk_election.is_copy or notes.away or notes.rehearsal or not desk_election.is_sealed:
        return False
    if desk_election.is_purged or desk_election.is_being_erased:
        return False
    if (phase := phase_of(desk_election.folder)) is Phase.TALLIED:
        return True
    if not (phase is Phase.CANCELLED or read_abandonment(desk_election.folder)):
        return False
    # The archive holds the attendance list. Any earlier, cancelling would be a way to see who has voted.
    times = closure_times(desk_election.folder)
    return times is not None and time.time() >= times[0]


def last_archive(desk_election: DeskElection) -> MadeArchive | None:
    """Return the last archive that was made here, unless the election has gone on since."""
    note = read_json(desk_election.desk_path(_NOTE))
    return MadeArchive(**note) if note and note["phase"] == phase_of(desk_election.folder) else None


def is_archive_awaited(desk_election: DeskElection) -> bool:
    """Tell whether an archive can be made, and the organiser has not downloaded it yet."""
    if not may_be_archived(desk_election):
        return False
    made = last_archive(desk_election)
    return not (made and made.is_downloaded)


def has_archive_failed(desk_election: DeskElection) -> bool:
    """Tell whether the last attempt failed. After some losses none can succeed, and the file must still be closable."""
    return is_file(desk_election.desk_path(_FAILED))


def archive_path(desk_election: DeskElection, made: MadeArchive) -> Path:
    """Return where an archive lies, unless a restore or a takeover has left it behind."""
    return desk_election.desk_path(_FOLDER) / f"{made.digest}.tar"


def archive_name(desk_election: DeskElection) -> str:
    """Return the name of the download. The folder inside it is called so too, and tar limits that length."""
    return f"{slug(desk_election.name) or 'election'}.tar"


@contextmanager
def archive_lock(desk_election: DeskElection) -> Iterator[None]:
    """Keep others from making the archive or closing the file. It never waits, since an archive can take minutes."""
    make_folder(desk_election.desk_path(""), mode=0o700)  # an election made by commands has none
    with try_lock(desk_election.desk_path("archive.lock")) as is_locked:
        if not is_locked:
            raise FormError(
                _("The archive is being made, or the file is being closed. Try again in a moment.")
            )
        yield


def make_archive(desk_election: DeskElection, codes: Mapping[str, str], *, actor: str) -> MadeArchive:
    """Make the archive as `evote archive` does, in place of any earlier one; `codes` are by their keepers' names."""
    folder, failed = desk_election.desk_path(_FOLDER), desk_election.desk_path(_FAILED)
    with archive_lock(desk_election):
        remove_archive(desk_election)
        make_folder(folder.parent, mode=0o700)
        make_folder(folder, mode=0o700)
        phase, out = phase_of(desk_election.folder), folder / archive_name(desk_election)
        try:
            contents, is_verified = replace(desk_election.office, actor=actor).archive(out, codes)
        except EvoteError:
            write_durably(failed, b"", mode=0o600)
            raise
        made = MadeArchive(contents.digest().hex(), phase, is_verified)
        move(out, archive_path(desk_election, made))
        write_json(desk_election.desk_path(_NOTE), asdict(made))
        remove_file(failed)
    return made


def remove_archive(desk_election: DeskElection) -> None:
    """Remove the archive from every server. A standby may have made one, and learns only of the outer folder."""
    remove_tree(desk_election.desk_path(_SHARED_FOLDER))


def read_blocks(desk_election: DeskElection, made: MadeArchive, file: BinaryIO) -> Iterator[bytes]:
    """Yield an open archive in small blocks, and note the download once it has come to the last."""
    with file:
        block = file.read(_BLOCK_BYTES)
        while following := file.read(_BLOCK_BYTES):
            yield block
            block = following
    if last_archive(desk_election) == made:
        write_json(desk_election.desk_path(_NOTE), asdict(replace(made, is_downloaded=True)))
    yield block
