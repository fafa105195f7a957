# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the voting site in this process, and for Chromium."""

from support.browsing import browser  # noqa: F401 - a fixture
from support.local_site import serve_site, served, site, start_site  # noqa: F401 - fixtures
