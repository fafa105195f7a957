# SPDX-License-Identifier: GPL-3.0-or-later
"""A second server that takes over when the first one fails; it needs PostgreSQL.

Spec: SRV
"""

from evote.standby.databases import DatabaseStatus, DatabaseWatch, fenced_connection_class
from evote.standby.lease import Lease, LeaseStatus, WrongClock
from evote.standby.losses import LossStatus, LossWatch, restrict_after_losses
from evote.standby.mirror import Mirror, ServerStatus
from evote.standby.takeover import has_lost_ballots, record_takeover
from evote.storage.mirror.catch_up import MirrorConflict
from evote.storage.server_term import NotActive, Term
from evote.storage.shared_folder import SharedFolder

__all__ = [
    "DatabaseStatus",
    "DatabaseWatch",
    "Lease",
    "LeaseStatus",
    "LossStatus",
    "LossWatch",
    "Mirror",
    "MirrorConflict",
    "NotActive",
    "ServerStatus",
    "SharedFolder",
    "Term",
    "WrongClock",
    "fenced_connection_class",
    "has_lost_ballots",
    "record_takeover",
    "restrict_after_losses",
]
