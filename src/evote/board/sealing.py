# SPDX-License-Identifier: GPL-3.0-or-later
"""Sealing an election on a board: the files that trustees review, and the first ones of the record.

Spec: BBD-5, ACT-1
"""

from __future__ import annotations

from evote._core.encoding.canonical_document_base import Document
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.signatures import SignedAct
from evote.board.context import Context, act_path
from evote.board.log import log_documents, record_rows
from evote.board.state import State
from evote.board.tables import RECORD
from evote.keys.sealed_election import SealedElection, attachments_of, dkg_record_of, verify_attachments


def _set_up_files(board: Context) -> dict[str, Document]:
    proposed = board.secret.election
    files: dict[str, Document] = {
        paths.MANIFEST: proposed.manifest,
        paths.KEYS: proposed.keys,
        paths.DRILL: board.secret.drill,
    }
    if circle := dkg_record_of(board.secret):
        files[paths.CIRCLE] = circle
    return files


def verify_can_propose(secret: SealedElection) -> None:
    """Raise `ParameterError` if a secret lacks the attachments that a new board must publish."""
    if not attachments_of(secret):  # those that it has were checked when it was made or read
        verify_attachments(secret.election.manifest, {})


def propose_seal(board: Context, state: State) -> None:
    """Show the trustees the seal, with all that it commits to."""
    board.tables.verify_new()
    attachments = attachments_of(board.secret)
    verify_attachments(board.secret.election.manifest, attachments)
    rows = {f"acts/proposed/{name}": document.to_bytes() for name, document in _set_up_files(board).items()}
    # Straight into the record, so that no later step has to move them.
    rows |= {RECORD + paths.profession_path(file): data for file, data in attachments.items()}
    board.propose(state, "seal", board.secret.election.seal, rows)


def log_seal(board: Context, state: State, act: SignedAct) -> None:
    """Begin the record with the signed seal."""
    set_up = _set_up_files(board)
    rows = {
        **record_rows(set_up),
        RECORD + paths.README: paths.README_TEXT,
        **log_documents(board, state, {Kind.SEAL: {paths.SEAL: act}}),
        **dict.fromkeys([act_path("seal"), *(f"acts/proposed/{name}" for name in set_up)]),
    }
    board.tables.commit(state, rows, stage="sealed", pending=b"", election=act.digest())
