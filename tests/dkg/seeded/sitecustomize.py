# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeds the secrets of a process that has this folder in its PYTHONPATH."""

from __future__ import annotations

import os

from support.seeding import seed_secrets

seed_secrets(os.environ["SEED"])
