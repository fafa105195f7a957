# SPDX-License-Identifier: GPL-3.0-or-later
"""Voter credentials: the voting code, its key, and the issuer's files. Nothing here reads or writes a disk.

Spec: ELG
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.storage.credentials.credential import Credential
    from evote.storage.credentials.files import VoterKeys

__all__ = ["Credential", "VoterKeys"]
_HOMES = {
    "evote.storage.credentials.credential": ["Credential"],
    "evote.storage.credentials.files": ["VoterKeys"],
}
__getattr__ = lazy_exports(__name__, _HOMES)
