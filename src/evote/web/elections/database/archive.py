# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive of a vote in a database, and its attendance list to sign. The office makes both from the rows.

Spec: BBD-35, ARC-1, ATT-11
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import BinaryIO, Final

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record import paths
from evote._core.record.key_share import ShareCheck, ShareDestruction, verify_statement
from evote._core.record.log_tiles import CHECKPOINT
from evote.board.api import context_of
from evote.board.context import Context
from evote.board.destruction import DESTROYED
from evote.board.endings import read_abandonment
from evote.board.operations import read_events
from evote.board.proxies import holder_of
from evote.board.stored_proxies import current_proxies
from evote.board.stored_shares import CHECKED
from evote.board.tables import RECORD, inbox_row
from evote.errors import REFUSALS
from evote.office.archive import writer
from evote.office.count.attendance_printing import verified_printout
from evote.office.documents.building_blocks import Printout
from evote.office.endings import end_of_voting
from evote.office.organiser_api import Archived
from evote.storage.credentials.files import write_notes
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.file_location_type import Location, StoragePath
from evote.storage.sql_board.named_votes import Superseded
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress
from evote.web._board.results import LAYOUTS, folder_of, record_of
from evote.web._board.row_storage import RowStorage
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.voting_codes import stored_codes

_SUPERSEDED: Final = "superseded/"

Export = Callable[..., bytes]
"""`Vote.export_attendance`, which logs the export."""


def list_to_sign(stage: OnBoard, export: Export, reason: str) -> Printout:
    """Return the attendance list, checked against the closing."""
    proxies = current_proxies(context_of(stage.board))
    return verified_printout(
        record_of(stage.rows.public),
        lambda: export(reason=reason),
        stage.read_names()[1],
        lambda line: holder_of(proxies, line.voter, line.contest),
    )


def archive_vote(
    stage: OnBoard,
    export: Export,
    out: Location,
    keepers: Mapping[str, str],
    *,
    actor: str,
    reason: str = "",
    progress: Progress = no_progress,
    verifies: bool = True,
) -> Archived:
    """Do `Vote.archive`. It holds no lock, and one row of the record at a time.

    Unless it `verifies` the record, it takes the documents that were published, and its result is false.
    """
    board, folder = context_of(stage.board), folder_of(stage.rows.public)
    state, manifest = board.tables.state(), board.secret.election.manifest
    abandonment = read_abandonment(board, state)
    if not (state.is_over or abandonment):
        raise writer.unfinished_error()
    writer.verify_request(manifest, out, keepers)
    if verifies:
        documents, verified = writer.verify_for_archive(folder, 1, progress, is_abandoned=bool(abandonment))
    else:
        results = stage.rows.results.rows("").items()
        documents, verified = {name: data for name, data in results if not name.startswith(LAYOUTS)}, False
    settings = writer.ArchiveSettings.of(
        manifest, keepers, documents, actor=actor, reason=reason, now=stage.votes.settings.clock()
    )

    def signer() -> tuple[str, NoteSigner]:
        # An abandoned vote's log may go on, and any database may be put back or have the file closed.
        stage.rows.current_entry()
        if board.tables.record.get(CHECKPOINT) != state.checkpoint:
            raise Superseded
        return "register", board.secret.service_keys.register

    is_closed = paths.CLOSE in board.tables.record
    source = writer.ArchiveSource(
        state.election,
        abandonment.time if abandonment and not is_closed else end_of_voting(folder),
        lambda: (export(reason=settings.reason), _issuer_files(stage)),
        lambda: {**dict(_files(board)), f"election/{DRAFT_FILE}": stage.draft.to_bytes()},
        signer,
    )
    return Archived(writer.write_archive(source, out, settings), verified)


def open_archive(stage: OnBoard, export: Export, keepers: Mapping[str, str], actor: str) -> BinaryIO:
    """Return the archive as a tar file that has no name left. A request cannot wait for the record's verification."""
    with TemporaryDirectory() as folder:
        out = Path(folder, f"{stage.name}-archive.tar")
        archive_vote(stage, export, out, keepers, actor=actor, verifies=False)
        return out.open("rb")


def _issuer_files(stage: OnBoard) -> dict[str, bytes]:
    keys, notes = stored_codes(stage)
    return {"keys.csv": keys.to_csv(), "notes.csv": write_notes(notes.parsed())} if keys else {}


def _files(board: Context) -> Iterator[tuple[str, Location | bytes]]:
    tables, election = board.tables, board.election
    public, private = folder_of(tables.public), StoragePath(RowStorage(tables.private))
    for row in tables.public.names(RECORD):
        yield row, public / row
    for row in tables.private.names(_SUPERSEDED):
        yield f"{_SUPERSEDED}record-{row.removeprefix(_SUPERSEDED)}", private / row
    for event in read_events(board):
        yield f"operations/{event.number}.json", event.to_bytes()
    for trustee in election.keys.trustees:
        for name, kind in ((CHECKED, ShareCheck), (DESTROYED, ShareDestruction)):
            if data := tables.private.get(inbox_row(trustee.id, name)):
                with suppress(*REFUSALS):  # it was made under a former seal
                    verify_statement(election.keys, election.id, kind.from_bytes(data), check="KEY-10")
                    yield f"statements/{trustee.id}/{name}", data
