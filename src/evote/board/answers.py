# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying and storing what a trustee sends to a board: a signature, or decryption shares with any decisions.

Spec: BBD-6, EXC-1 to EXC-3
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeVar

from evote._core.protocol.record_building.count import share_files
from evote._core.protocol.sum_verification import needs_opening
from evote._core.protocol.tally import verify_shares
from evote._core.record.paper import PaperAct
from evote._core.record.remarks import MAX_DECISIONS_BYTES, decisions_name, publishable_remarks
from evote._core.record.signatures import ActSignature, SignedAct
from evote._core.record.tally import DecryptionShare
from evote.board.context import Context, act_path, amendment_name, paper_name
from evote.board.count import awaits_shares, read_sums
from evote.board.gaps import verify_not_held
from evote.board.paper import are_minutes_final, is_paper_signed
from evote.board.remarks import decision_rows
from evote.board.state import State
from evote.board.tables import inbox_row
from evote.errors import EncodingError, StateError, VerificationError

Act = TypeVar("Act", bound=SignedAct)


def receive_answer(board: Context, state: State, answer: Mapping[str, bytes]) -> None:
    """Store the untrusted files of one or more trustees, all or none."""
    files = {name: data for name, data in answer.items() if not name.startswith(("record/", "acts/"))}

    # An amendment awaits signatures beside the stage's own duty, so only the files' names tell which is answered.
    name = amendment_name(state)
    if _signs(files, name):
        amendment = board.pending_amendment(state)
        if amendment:
            signed = _with_signatures(board, amendment, name, files)
            if signed != amendment and not board.has_quorum(amendment):  # as for the other acts
                board.propose_amendment(state, signed)
            return

    # So does a paper act.
    if _signs(files, paper_name(state)) and (paper := board.pending_paper(state)):
        _receive_paper_signatures(board, state, paper, files)
    elif state.pending:
        _receive_signatures(board, state, files)
    elif state.stage == "decrypt":
        verify_not_held(state)  # a quorum's shares would give the result to the server
        _receive_shares(board, state, files)
    else:
        raise _not_awaited()


def signature_file(act: str) -> str:
    """Return the name of the file in which a trustee signs the act of this name (EXC-1)."""
    return f"sign-{act}.json"


def _signs(files: Mapping[str, bytes], act: str) -> bool:
    return any(row.endswith(f"/{signature_file(act)}") for row in files)


def _not_awaited() -> StateError:
    return StateError("The board does not await this answer. Has a quorum answered already?", check="ACT-8")


def _senders(board: Context, files: Mapping[str, bytes], names: list[str]) -> list[str]:
    """Return the trustees who have sent files with these names."""
    # Some file is awaited.
    if not names:
        raise _not_awaited()

    # It comes from a trustee of this election (EXC-2).
    trustees = board.secret.election.keys.trustees
    senders = [trustee.id for trustee in trustees if inbox_row(trustee.id, names[0]) in files]
    if not senders:
        raise _not_awaited()

    # Each sender has sent all the files, and the answer holds nothing else (BBD-6).
    if files.keys() != {inbox_row(trustee, name) for trustee in senders for name in names}:
        raise _not_awaited()
    return senders


def misfiled_error(trustee: str) -> VerificationError:
    """Return the error for a trustee's file that is another's, or is about something else."""
    return VerificationError("The file is not the one that its name says.", check="EXC-2", subject=trustee)


def _with_signatures(board: Context, act: Act, name: str, files: Mapping[str, bytes]) -> Act:
    signed = act
    file = signature_file(name)
    for trustee in _senders(board, files, [file]):
        signature = ActSignature.from_bytes(files[inbox_row(trustee, file)])
        # It is this trustee's (EXC-2), and is valid for this act (ACT-8).
        if signature.trustee != trustee:
            raise misfiled_error(trustee)
        signed = signed.with_signatures(signature.verify(board.secret.election.keys, act))
    return signed


def _receive_signatures(board: Context, state: State, files: dict[str, bytes]) -> None:
    act, decided = board.pending(state), b""
    if state.stage == "open" and board.election.manifest.issuer:  # to go on without checking the keys (ELG-5)
        decided = files.pop(decisions_name(state.election), b"")
    signed = _with_signatures(board, act, state.stage, files)
    # After a quorum the act must not change: a step that failed to commit may have signed a checkpoint over it.
    # Over the minutes it signs none until the remarks are closed.
    # Of the minutes and a correction of their figures, only one ever gets a quorum (BBD-30).
    if state.stage == "minutes":
        is_fixed = state.remarks_closed or is_paper_signed(board, state)
    else:
        is_fixed = board.has_quorum(act)
    if signed != act and not is_fixed:
        board.propose(state, state.stage, signed, private=decision_rows(board, _decisions_in(decided)))


def _receive_paper_signatures(
    board: Context, state: State, act: PaperAct, files: Mapping[str, bytes]
) -> None:
    signed = _with_signatures(board, act, paper_name(state), files)
    if signed != act and not (board.has_quorum(act) or are_minutes_final(board, state)):
        board.tables.commit(state, {act_path(paper_name(state)): signed.to_bytes()}, paper=signed.digest())


def _receive_shares(board: Context, state: State, files: dict[str, bytes]) -> None:
    """Verify all of an answer before any of it is stored (BBD-6)."""
    sums = read_sums(board, state)
    needed = [name for name, total in sums.items() if needs_opening(total)]
    decisions = _decisions_in(files.pop(decisions_name(board.election.id), b""))
    senders = _senders(board, files, [f"{name}.json" for name in needed])

    # Each share is of the trustee and the sum that its name says (EXC-2).
    shares = []
    for trustee in senders:
        for name in needed:
            share = DecryptionShare.from_bytes(files[inbox_row(trustee, f"{name}.json")])
            if (share.trustee, share.unit) != (trustee, name):
                raise misfiled_error(trustee)
            shares.append(share)

    # Each is proved to be a share of its sum (SHR).
    verify_shares(board.election, sums, shares)

    # Shares beyond the first quorum change nothing, and nor does a repeated answer (BBD-6).
    new = _still_needed(board, state, senders)
    kept = share_files(share for share in shares if share.trustee in new)
    rows: dict[str, bytes | None] = {name: share.to_bytes() for name, share in kept.items()}
    is_repeated = set(senders) <= set(state.decrypted)
    if not is_repeated:
        rows.update(decision_rows(board, decisions))
    if rows:
        board.tables.commit(state, private=rows, decrypted=tuple(sorted({*state.decrypted, *new})))


def _still_needed(board: Context, state: State, senders: list[str]) -> list[str]:
    """Return the senders whose shares count: none once sums open, and only one of a trustee and their substitute."""
    keys = board.election.keys
    if not awaits_shares(board, state):
        return []
    held = {keys.trustee(trustee)[0] for trustee in state.decrypted}
    return [trustee for trustee in senders if keys.trustee(trustee)[0] not in held]


def _decisions_in(data: bytes) -> list[str]:
    """Return the lines of an untrusted file of decisions; raise `EncodingError` if the minutes could not hold them."""
    if len(data) > MAX_DECISIONS_BYTES:
        raise _unreadable_decisions()
    try:
        text = data.decode()
    except UnicodeDecodeError:
        raise _unreadable_decisions() from None
    return [line for line in map(str.strip, publishable_remarks(text).splitlines()) if line]


def _unreadable_decisions() -> EncodingError:
    return EncodingError("The file of decisions is too long, or is not UTF-8.", check="EXC-2")
