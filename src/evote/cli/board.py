# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote board`: adding witnesses' cosignatures to the public log, and monitoring the log."""

from __future__ import annotations

from pathlib import Path

import click

from evote._core.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote._core.record import paths
from evote._internal.translatable_count_phrases import entries_in_words
from evote.cli.terminal.console import say, say_digest, verify_not_a_record
from evote.cli.terminal.error_to_exit_status import converting_errors
from evote.cli.terminal.i18n import Misuse, Refusal
from evote.cli.terminal.options import FILE_PATH, OUT_FILE, OrderedGroup, folder_argument
from evote.errors import StateError
from evote.phrases import Joined
from evote.storage.election.checkpoint_monitor import record_fetcher, sealed_log_key, watch_log
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.witness.quorum import count_cosignatures, import_cosignatures
from evote.storage.files import read_bounded


@click.group(cls=OrderedGroup)
def board() -> None:
    """The public log: witnesses' cosignatures and monitoring."""


@board.command()
@folder_argument
@click.argument("file", type=FILE_PATH)
def cosign(directory: Path, file: Path) -> None:
    """Add to the record the cosignatures that a witness sent in a file.

    Each valid cosignature is added only to the checkpoint it signs.

    Example: evote board cosign election cosignature.txt
    """
    verify_not_a_record(directory)
    record = ElectionFolder(directory).record
    manifest = record.election().manifest
    if not manifest.witnesses:
        raise StateError("The manifest names no witnesses; there is nothing to add.", check="WIT-8")
    changed = import_cosignatures(
        record, manifest, ElectionFolder(directory).private, read_bounded(file, MAX_NOTE_BYTES)
    )
    if changed:
        say("Added to {files}.", files=Joined(" and ", changed))
    else:
        say("Everything was already there.")
    if record.has(paths.CLOSING_CHECKPOINT):
        found = count_cosignatures(record, manifest, paths.CLOSING_CHECKPOINT)
        say("{found}.", found=found)
        if found.complete:
            say("Next: evote tally start {directory}", directory=directory)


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
