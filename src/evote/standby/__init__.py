# SPDX-License-Identifier: GPL-3.0-or-later
"""A second server that takes over when the first one fails; it needs PostgreSQL.

Spec: SRV
"""

from evote.standby.lease import Lease, LeaseStatus, WrongClock
from evote.standby.mirror import Mirror, ServerStatus
from evote.storage.mirror.catch_up import MirrorConflict
from evote.storage.mirror.names import is_mirrored
from evote.storage.shared_folder import NotActive, SharedFolder, Term

__all__ = [
    "Lease",
    "LeaseStatus",
    "Mirror",
    "MirrorConflict",
    "NotActive",
    "ServerStatus",
    "SharedFolder",
    "Term",
    "WrongClock",
    "is_mirrored",
]
