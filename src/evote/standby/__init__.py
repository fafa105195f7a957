# SPDX-License-Identifier: GPL-3.0-or-later
"""A second server that takes over when the first one fails; it needs PostgreSQL.

Spec: SRV
"""

from evote.standby.lease import Lease, LeaseStatus, WrongClock
from evote.storage.shared_folder import NotActive, SharedFolder, Term

__all__ = ["Lease", "LeaseStatus", "NotActive", "SharedFolder", "Term", "WrongClock"]
