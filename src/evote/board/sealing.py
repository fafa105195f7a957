# SPDX-License-Identifier: GPL-3.0-or-later
"""Sealing an election on a board: the files that trustees review, and the first ones of the record.

Until the opening, another seal can be proposed. The record keeps the former one until that takes effect, since trustees
compare the two, and then moves to the private rows `superseded/…`. New attachments wait in `proposed/…`.

Spec: BBD-5, BBD-26, ACT-1
"""

from __future__ import annotations

from hashlib import sha256
from typing import Final

from evote._core.encoding.canonical_document_base import Document
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import election_detail
from evote._core.record.signatures import SignedAct
from evote.board.context import Context, act_path
from evote.board.log import log_documents, record_rows
from evote.board.notes import notes_row
from evote.board.operations import due_events, step_event_rows
from evote.board.state import State
from evote.board.tables import DOCUMENTS, RECORD
from evote.keys.sealed_election import SealedElection, attachments_of, dkg_record_of, verify_attachments

_PROPOSED: Final = "proposed/"


def _set_up_files(secret: SealedElection) -> dict[str, Document]:
    proposed = secret.election
    files: dict[str, Document] = {
        paths.MANIFEST: proposed.manifest,
        paths.KEYS: proposed.keys,
        paths.DRILL: secret.drill,
    }
    if circle := dkg_record_of(secret):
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
    rows = _proposed_files(board.secret)
    # Straight into the record, so that no later step has to move them.
    rows |= {RECORD + paths.profession_path(file): data for file, data in attachments.items()}
    board.propose(state, "seal", board.secret.election.seal, rows)


def _proposed_files(secret: SealedElection) -> dict[str, bytes]:
    return {f"acts/proposed/{name}": document.to_bytes() for name, document in _set_up_files(secret).items()}


def propose_another_seal(
    board: Context, state: State, secret: SealedElection, identity: bytes, now: int
) -> None:
    """Hand a board that has not opened over to the next secret. The caller holds the lock, and stores that secret.

    It is a step like any other, so the links, the shares, the gaps and every process's memory stay valid.
    """
    tables, seal = board.tables, secret.election.seal
    withdrawn = tables.public.names("acts/" if seal.supersedes else "")
    tables.write(dict.fromkeys(withdrawn), dict.fromkeys(tables.private.names(_PROPOSED)))
    tables.write({**_proposed_files(secret), act_path("seal"): seal.to_bytes()})
    private = {
        **{_PROPOSED + file: data for file, data in attachments_of(secret).items()},
        **notes_row(board, submitted_at=now, sealed_at=0, lapsed="", lapsed_at=0),
        DOCUMENTS: None,
    }
    unsealed = {"election": b"", "amendments": None, "documents": sha256().digest()}
    tables.take_step(state, private, secret=identity, stage="seal", pending=seal.digest(), **unsealed)


def read_attachments(board: Context) -> dict[str, bytes]:
    """Return the attachments of the seal that is proposed or in force, by file name."""
    tables = board.tables
    return {
        one.file: tables.private.get(_PROPOSED + one.file) or tables.file(paths.profession_path(one.file))
        for one in board.secret.election.manifest.attachments
    }


def log_seal(board: Context, state: State, act: SignedAct) -> None:
    """Begin the record with the signed seal, in place of any that it supersedes."""
    tables, set_up = board.tables, _set_up_files(board.secret)
    superseded = b"".join(board.secret.election.seal.supersedes).hex()[:8]
    former = tables.record.rows("") if superseded else {}
    attachments = tables.private.rows(_PROPOSED)
    rows = {
        **dict.fromkeys(RECORD + name for name in former),
        **{
            RECORD + paths.profession_path(row.removeprefix(_PROPOSED)): data
            for row, data in attachments.items()
        },
        **record_rows(set_up),
        RECORD + paths.README: paths.README_TEXT,
        **log_documents(
            board,
            state.replace(checkpoint=b""),
            {Kind.SEAL: {paths.SEAL: act}, Kind.EVENT: due_events(board, state)},
        ),
        **dict.fromkeys([act_path("seal"), *(f"acts/proposed/{name}" for name in set_up)]),
    }
    private = {
        **step_event_rows(
            board, "sealed", election_detail(act.digest()), reason=board.secret.election.seal.reason
        ),
        **dict.fromkeys(attachments),
        **{f"superseded/{superseded}/{name}": data for name, data in former.items()},
    }
    tables.commit(state, rows, private, stage="sealed", pending=b"", election=act.digest())
