# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site runs in processes of its own, and people use it in real browsers."""

from support.browsing import browser  # noqa: F401 - a fixture
