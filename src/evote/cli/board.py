# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote board`: adding witnesses' cosignatures to the public log, and monitoring the log."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

import click

from evote._core.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._internal.translatable_count_phrases import entries_in_words
from evote.cli.hosted.address import Place, VoteUrl, locate, place_argument
from evote.cli.hosted.site import opened_site
from evote.cli.terminal.console import say, say_digest, verify_not_a_record
from evote.cli.terminal.error_to_exit_status import converting_errors
from evote.cli.terminal.i18n import Misuse, Refusal
from evote.cli.terminal.options import FILE_PATH, OUT_FILE, OrderedGroup
from evote.errors import StateError
from evote.phrases import Joined
from evote.storage.election.checkpoint_monitor import record_fetcher, sealed_log_key, watch_log
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.witness.quorum import count_cosignatures, import_cosignatures
from evote.storage.files import read_bounded

if TYPE_CHECKING:
    from evote.web.elections.database.stage import Stage


@click.group(cls=OrderedGroup)
def board() -> None:
    """The public log: witnesses' cosignatures and monitoring."""


@board.command()
@place_argument
@click.argument("file", type=FILE_PATH)
def cosign(directory: Place, file: Path) -> None:
    """Add to the record the cosignatures that a witness sent in a file.

    Each valid cosignature is added only to the checkpoint it signs.

    Example: evote board cosign election cosignature.txt
    """
    place = locate(directory)
    if isinstance(place, VoteUrl):
        with opened_site(place) as votes:
            votes.act(place.name, lambda stage: _cosign_hosted(stage, file))
        return
    verify_not_a_record(place)
    folder = ElectionFolder(place)
    manifest = folder.record.election().manifest
    if _add_file(
        folder.record, manifest, file, partial(import_cosignatures, folder.record, manifest, folder.private)
    ):
        say("Next: evote tally start {directory}", directory=place)


def _cosign_hosted(stage: Stage, file: Path) -> None:
    from evote.web._board.results import record_of
    from evote.web.elections.database.closed_file import ClosedFile, file_closed_error
    from evote.web.elections.database.on_board import OnBoard
    from evote.web.elections.votes import not_sealed_error

    if not isinstance(stage, OnBoard):
        raise (file_closed_error if isinstance(stage, ClosedFile) else not_sealed_error)(stage.name)
    _add_file(record_of(stage.rows.public), stage.plan, file, stage.witnesses.import_file)


def _add_file(
    record: RecordFolder, manifest: Manifest, file: Path, add: Callable[[bytes], tuple[str, ...]]
) -> bool:
    """Say what the file has added, and tell whether the closing has its quorum."""
    if not manifest.witnesses:
        raise StateError("The manifest names no witnesses; there is nothing to add.", check="WIT-8")
    if changed := add(read_bounded(file, MAX_NOTE_BYTES)):
        say("Added to {files}.", files=Joined(" and ", changed))
    else:
        say("Everything was already there.")
    if not record.has(paths.CLOSING_CHECKPOINT):
        return False
    found = count_cosignatures(record, manifest, paths.CLOSING_CHECKPOINT)
    say("{found}.", found=found)
    return found.complete


@board.command()
@click.argument("place")
@click.option("--saved", required=True, type=OUT_FILE,
              help="Where the checkpoint is kept between runs; the first run creates it.")  # fmt: skip
@click.option("--key", "pinned", default="", metavar="KEY",
              help="Key of the log, as text; by default the one that the record's seal names.")  # fmt: skip
def monitor(place: str, saved: Path, pinned: str) -> None:
    """Check that a published log, in a folder or on the web, extends the checkpoint saved earlier.

    Exit status 1 if it does not; then both checkpoints are kept as evidence, in FILE and FILE.conflict. Exit status 2
    if it could not be compared: the source does not answer, or a file is invalid.

    Example: evote board monitor https://vote.example/record --saved checkpoint.saved
    """
    fetch = record_fetcher(place)
    try:
        with converting_errors():
            key = NoteKey.from_text(pinned) if pinned else sealed_log_key(fetch)
            found = watch_log(fetch, key, saved)
    except Refusal as answer:
        if getattr(answer.__cause__, "check", "") == "BRD-15":
            raise
        # Status 2: the log was not shown to be faulty.
        raise Misuse("{reason}", reason=answer.message) from answer
    head, entries = found.current, entries_in_words(found.current.size)
    if found.saved is None:
        say(
            "First run: {log} with {entries} is saved in {path}.",
            log=head.origin,
            entries=entries,
            path=saved,
        )
        say("Its key: {key}", key=key.to_text())
    else:
        say(
            "{log} has only grown: {entries}, {grown} more than before. Saved in {path}.",
            log=head.origin,
            entries=entries,
            grown=head.size - found.saved.size,
            path=saved,
        )
    say_digest(head.root, "Root, to compare aloud:")
