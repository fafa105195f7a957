# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote check --complain` and `--dispute`: raising and settling a dispute over a missing ballot."""

from __future__ import annotations

import time
from pathlib import Path

import click

from evote.board.record_folder import RecordFolder
from evote.cli.terminal.console import say, say_json
from evote.cli.terminal.i18n import translated
from evote.record import layout
from evote.record.ballot import Ballot
from evote.record.dispute import Dispute
from evote.record.election import PublicElection
from evote.record.log_tiles import CHECKPOINT
from evote.record.reference import Reference
from evote.storage.files import read_document, write_durably
from evote.verify.claims.dispute import SENTENCES, settle_dispute


def write_dispute(
    folder: RecordFolder,
    election: PublicElection,
    text: str,
    ballot_file: Path | None,
    out: Path,
    *,
    as_json: bool,
) -> None:
    """Write a dispute file from a reference, the ballot saved by `evote vote --ballot` and the record's checkpoints.

    Spec: REF-9
    """
    if ballot_file is None:
        raise click.UsageError(translated("--complain needs --ballot: the file saved when voting."))
    dispute = Dispute.make(
        election=election.id,
        reference=str(Reference.parse(text)),
        ballot=read_document(ballot_file, Ballot),
        checkpoints=tuple(
            folder.bytes_of(name) for name in (CHECKPOINT, layout.CLOSING_CHECKPOINT) if folder.has(name)
        ),
    )
    write_durably(out, dispute.to_bytes(), mode=0o600)
    if not as_json:
        say(
            "{path} holds the reference, encrypted ballot and checkpoints: hand it to the bureau or an expert.",
            path=out,
        )


def judge_dispute(folder: RecordFolder, election: PublicElection, path: Path, *, as_json: bool) -> int:
    """Print the finding on an untrusted dispute file; return 0 if the ballot is in the box or not yet due.

    `folder` should be the latest available copy of the record.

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
    return 0 if found else 1
