# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote check --complain` and `--dispute`: a missing ballot's evidence, made and settled."""

from __future__ import annotations

import time
from pathlib import Path

import click

from evote.board.record_folder import RecordFolder
from evote.board.tiles import CHECKPOINT
from evote.cli.terminal.console import say, say_json
from evote.cli.terminal.voice import spoken_text
from evote.files import read_document, write_durably
from evote.record import layout
from evote.record.ballot import Ballot
from evote.record.dispute import Dispute
from evote.record.election import PublicElection
from evote.record.reference import Reference
from evote.verify.claims.dispute import SENTENCES, settle_dispute


def complain(
    folder: RecordFolder, election: PublicElection, text: str, ballot_file: Path | None, out: Path
) -> None:
    """Write a dispute file for a reference.

    Args:
        folder: The copy of the record in which the ballot was looked for.
        ballot_file: What `evote vote --ballot` kept.
        out: Where it is written.

    Spec: REF-9
    """
    if ballot_file is None:
        raise click.UsageError(spoken_text("--complain needs --ballot: the file saved when voting."))
    dispute = Dispute.make(
        election=election.id,
        reference=str(Reference.parse(text)),
        ballot=read_document(ballot_file, Ballot),
        checkpoints=tuple(
            folder.bytes_of(name) for name in (CHECKPOINT, layout.CLOSING_CHECKPOINT) if folder.has(name)
        ),
    )
    write_durably(out, dispute.to_bytes(), mode=0o600)
    say(
        "{path} holds the reference, encrypted ballot and checkpoints: hand it to the bureau or an expert.",
        path=out,
    )


def settle(folder: RecordFolder, election: PublicElection, path: Path, *, as_json: bool) -> int:
    """Print what a dispute file comes to; return 0 if the ballot is in the box, or not due yet.

    Args:
        folder: A copy of the record, as new as can be had.
        path: The dispute file; untrusted.
        as_json: For programs.

    Spec: REF-9
    """
    dispute = read_document(path, Dispute)
    found = settle_dispute(folder, election, dispute, time.time())
    if as_json:
        say_json({"finding": found.finding, "reasons": found.reasons, "reference": found.reference.to_dict()})
    else:
        for reason in found.reasons:
            say(reason)
        say(SENTENCES[found.finding])
    return int(found.finding not in ("unfounded", "early"))
