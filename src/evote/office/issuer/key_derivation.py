# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing voting codes and deriving their keys, with the work saved as it goes.

Spec: ELG-1, ELG-2
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from evote.errors import StateError
from evote.office.issuer.encrypted_store import EncryptedStore
from evote.office.issuer.threads import Progress, run_jobs
from evote.storage.credentials.credential import Credential, new_voting_code
from evote.storage.files import paths_in

UNFINISHED: Final = "unfinished"
_VOTERS_PER_FILE: Final = 25


def draw_codes(
    store: EncryptedStore, batch: int, voters: Sequence[str], progress: Progress | None
) -> tuple[dict[str, str], dict[str, bytes]]:
    """Return a new voting code and its key for each voter, reusing what an interrupted run for this batch saved."""
    folder, issuer = store.folder / UNFINISHED, store.signer.note_key.to_text()
    found: dict[str, Sequence[str]] = {}
    for path in paths_in(folder, f"{batch}-*.secret"):
        with suppress(StateError):  # nobody has seen the codes of a damaged file, so they can be drawn again
            found |= json.loads(store.read(path))

    def derive(some: Sequence[str]) -> int:
        codes = {voter: new_voting_code() for voter in some}
        made = {
            voter: (code, Credential.derive(code, issuer, voter).public.hex())
            for voter, code in codes.items()
        }
        store.write(folder / f"{batch}-{secrets.token_hex(8)}.secret", json.dumps(made).encode())
        found.update(made)
        return len(made)

    left = [voter for voter in voters if voter not in found]
    jobs = [left[start : start + _VOTERS_PER_FILE] for start in range(0, len(left), _VOTERS_PER_FILE)]
    run_jobs(derive, jobs, progress, len(voters) - len(left), len(voters))
    return {voter: found[voter][0] for voter in voters}, {
        voter: bytes.fromhex(found[voter][1]) for voter in voters
    }
