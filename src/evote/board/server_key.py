# SPDX-License-Identifier: GPL-3.0-or-later
"""A key that the server holds: its only share is a private row, encrypted under an erasable key.

From the closing on, the server verifies under the lease. While it takes several steps in a row, it verifies the proof
of a ballot with the same bytes only once.

Spec: BBD-17, RMT-21
"""

from __future__ import annotations

from typing import Final

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.manifest.trustee_threshold_policy import SERVER
from evote._core.record.key_share import KeyShare, KeyShareSecret
from evote.board.context import Context
from evote.board.erasable_keys import encrypted_rows, read_encrypted
from evote.board.running import needs_host_error
from evote.board.tables import Rows, damaged_row
from evote.keys.share_encryption import secret_of_share
from evote.phrases import Phrase

SERVER_SHARE: Final = "server-share"


def is_server_held(board: Context) -> bool:
    """Tell whether the server is the election's only trustee."""
    return board.secret.election.manifest.policy.is_server_held


def server_share_rows(board: Context, share: KeyShare) -> Rows:
    """Return the private rows that hold the server's secret share."""
    return encrypted_rows(board, SERVER_SHARE, secret_of_share(board.secret.election.keys, share).to_bytes())


def read_server_share(board: Context) -> bytes:
    """Return the secret of that share."""
    lasting = WrappingKey(board.slot_key.key)
    secret = read_encrypted(board, SERVER_SHARE, lambda old: lasting.decrypt(old, SERVER_SHARE.encode()))
    if secret is None:
        raise damaged_row(SERVER_SHARE)
    return secret


def answer_as_trustee(board: Context, duty: str, now: int) -> dict[str, bytes]:
    """Verify the public rows as a trustee would, and return the server's answer: to `decrypt`, or to an act's name."""
    if board.server_trustee is None:
        raise needs_host_error(Phrase("a server-held key"))
    secret = read_server_share(board)
    share = KeyShare.of(board.secret.election.keys, SERVER, KeyShareSecret.from_bytes(secret))
    return board.server_trustee(board.tables.public, duty, share, now)
