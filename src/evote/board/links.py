# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees who reach a board by a link: their tokens, and their files, which come one at a time.

A link gets every proposed act without its signatures, so that a colleague's signature changes no file. `signers` in the
route `state` says who has signed.

BBD-10: A board serves trustees by the API of RMT-17. A trustee's token reads the public table, and posts only that
trustee's files. In mode REAL, unless the organiser has chosen otherwise, the link shows only how to save and check
the page (RMT-27).

Spec: BBD-10, RMT-17, RMT-19
"""

from __future__ import annotations

import secrets
from hashlib import sha256
from typing import Final

from evote._core.protocol.sum_verification import needs_opening
from evote._core.protocol.tally import verify_shares
from evote._core.record.amendments import CANCELLED
from evote._core.record.signatures import ActSignature, SignedAct
from evote._core.record.tally import DecryptionShare
from evote.board.answers import misfiled_error, receive_answer, signature_file
from evote.board.context import ACTS, Context, amendment_name, paper_name
from evote.board.count import read_sums
from evote.board.destruction import DESTROYED, receive_destruction
from evote.board.gaps import verify_not_held
from evote.board.paper import paper_acts
from evote.board.state import State
from evote.board.tables import inbox_row
from evote.errors import EncodingError, ParameterError, StateError, VerificationError
from evote.phrases import printable

_TOKEN: Final = "token/"  # noqa: S105 - the name of a row
_TOKEN_BYTES: Final = 32
_SIGNATURE: Final = "sign-"


def issue_token(board: Context, trustee: str) -> str:
    """Return a new token for a trustee, in place of their former one."""
    ids = [person.id for person in board.secret.election.keys.trustees]
    if trustee not in ids:
        raise ParameterError(
            "No trustee has the id {trustee!r}; choose one of {ids}.",
            trustee=printable(trustee),
            ids=", ".join(ids),
            check="RMT-19",
        )
    return replace_token(board, trustee)


def token_row(participant: str) -> str:
    """Return the name of the private row that holds the SHA-256 of a participant's token."""
    return _TOKEN + participant


def replace_token(board: Context, participant: str) -> str:
    """Return a new token, and store its hash in place of the former one's."""
    token = secrets.token_urlsafe(_TOKEN_BYTES)
    with board.tables.locked():
        board.tables.write(private={token_row(participant): _hash(token)})
        board.on_news()
    return token


def revoke_token(board: Context, participant: str) -> None:
    """Delete the hash of a participant's token."""
    with board.tables.locked():
        board.tables.write(private={token_row(participant): None})
        board.on_news()


def linked_ids(board: Context) -> set[str]:
    """Return the ids of the participants who have a token."""
    return {row.removeprefix(_TOKEN) for row in board.tables.private.names(_TOKEN)}


def holder_of(board: Context, token: str) -> str:
    """Return the id of the participant who has this untrusted token, or ""."""
    digest = _hash(token)
    for participant in linked_ids(board):
        if secrets.compare_digest(board.tables.private.get(token_row(participant), b""), digest):
            return participant
    return ""


def _hash(token: str) -> bytes:
    return sha256(token.encode(errors="replace")).digest()


def receive_file(board: Context, state: State, trustee: str, name: str, data: bytes) -> None:
    """Verify and store one untrusted file of a trustee's (EXC-1). One that is no longer needed changes nothing."""
    if name == DESTROYED:
        receive_destruction(board, state, trustee, data)
    elif not name.startswith(_SIGNATURE) or name.removesuffix(".json") in _sum_names(board):
        _receive_share(board, state, trustee, name, data)
    elif name in _awaited_signatures(state):
        receive_answer(board, state, {inbox_row(trustee, name): data})
    else:
        _verify_in_force(board, state, name.removeprefix(_SIGNATURE).removesuffix(".json"), data)


def _awaited_signatures(state: State) -> list[str]:
    names = []
    if state.pending:
        names.append(signature_file(state.stage))
    if state.amending:
        names.append(signature_file(amendment_name(state)))
    if state.paper:
        names.append(signature_file(paper_name(state)))
    return names


def _sum_names(board: Context) -> set[str]:
    return set(board.secret.election.sum_names)


def _verify_in_force(board: Context, state: State, act: str, signature: bytes) -> None:
    """Refuse a late signature unless its act is in the record: its signer must not believe in a dropped amendment."""
    if act in ACTS and f"{act}.json" in board.tables.record:
        return
    election = board.election_at(state)
    numbered: dict[str, SignedAct] = {f"amend-{one.number}": one for one in election.amendments}
    numbered |= {f"paper-{one.number}": one for one in paper_acts(board, state)}
    if act in numbered:  # one that was replaced had the same name
        ActSignature.from_bytes(signature).verify(election.keys, numbered[act])
        return
    # Not a `StateError`, after which a trustee's tool would send the file again at every visit.
    raise VerificationError("This act no longer awaits signatures, and is not in the record.", check="ACT-8")


def _receive_share(board: Context, state: State, trustee: str, name: str, data: bytes) -> None:
    """Verify one decryption share, and keep it until all of this trustee's have come."""
    # The file is named after a sum of this election (EXC-2).
    unit = name.removesuffix(".json")
    if not name.endswith(".json") or unit not in _sum_names(board):
        raise StateError("Trustees post no file of this name.", check="EXC-2")

    # A cancelled vote is never decrypted (CAN-4).
    if state.stage == "cancelled":
        raise StateError(CANCELLED, check="CAN-4")

    # A late or repeated share changes nothing (BBD-6).
    if state.is_counted or trustee in state.decrypted:
        return

    # The sums are in the log (SUM-3).
    if state.stage != "decrypt":
        raise StateError("The count has not started yet.", check="SUM-3")

    # The share is of the trustee and the sum that its name says (EXC-2).
    sums = read_sums(board, state)
    share = DecryptionShare.from_bytes(data)
    if (share.trustee, share.unit) != (trustee, unit):
        raise misfiled_error(trustee)

    # That sum is to be opened.
    row = inbox_row(trustee, name)
    needed = [inbox_row(trustee, f"{other}.json") for other, total in sums.items() if needs_opening(total)]
    if row not in needed:
        raise misfiled_error(trustee)

    # Its proof holds (SHR).
    verify_shares(board.election_at(state), sums, [share])
    _keep_share(board, row, data, needed)


def _keep_share(board: Context, row: str, data: bytes, needed: list[str]) -> None:
    """Store a verified share. Once all the `needed` rows are there, receive them as one answer, and delete them."""
    tables = board.tables
    with tables.locked() as state:  # so that of two files that come at once, the later one sees the earlier
        if state.stage == "cancelled":
            raise StateError(CANCELLED, check="CAN-4")
        tables.verify_url(state)
        verify_not_held(state)
        if state.amending:  # a cancellation that is being logged must see this share (CAN-4)
            tables.take_step(state)
        tables.write(private={row: data})
        if not all(name in tables.private for name in reversed(needed)):  # the last one usually comes last
            return
        files = {name: tables.private[name] for name in needed}

    # After a failure here, the trustee is still awaited, and their tool sends the files again.
    deleted = dict.fromkeys(needed)
    try:
        tables.retrying(lambda latest: _receive_all(board, latest, files))
    except (EncodingError, VerificationError):
        # Each was verified when it came, so the table has damaged an earlier one. That is no verdict on this file.
        del deleted[row]
    with tables.locked():
        tables.write(private=deleted)


def _receive_all(board: Context, state: State, files: dict[str, bytes]) -> None:
    if not state.is_counted:  # or else the others' shares were enough
        receive_answer(board, state, files)
