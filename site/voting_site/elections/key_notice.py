# SPDX-License-Identifier: GPL-3.0-or-later
"""The library's notice for an exposed key, as the site's pages, emails and checks show it.

Spec: KEY-15
"""

from __future__ import annotations

from pathlib import Path

from evote import Office
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.form_validation import translated


def key_notice_of(folder: Path) -> str:
    """Return an election's notice in the current language, or "" if it has none."""
    try:
        notice = Office(folder).key_notice()
    except ELECTION_FAILURES:  # a damaged election must still get the page or the alert that says so
        return ""
    return translated(notice) if notice else ""
