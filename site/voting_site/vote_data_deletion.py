# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes what the site's database holds about one vote."""

from __future__ import annotations

from voting_site.votes import Vote


def delete_vote_data(vote: Vote) -> None:
    """Delete a vote's accounts, sessions and logs."""
