# SPDX-License-Identifier: GPL-3.0-or-later
"""Voter credentials: the voting code, its key, and the issuer's files. Nothing here reads or writes a disk.

Spec: ELG
"""

from evote.credentials.credential import Credential, new_voting_code
from evote.credentials.files import (
    MAX_FILE_BYTES,
    VoterKeys,
    read_notes,
    voter_with_unusable_key,
    write_notes,
)
from evote.record.issuer_note import IssuerNote

__all__ = [
    "MAX_FILE_BYTES",
    "Credential",
    "IssuerNote",
    "VoterKeys",
    "new_voting_code",
    "read_notes",
    "voter_with_unusable_key",
    "write_notes",
]
