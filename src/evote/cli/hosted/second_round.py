# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote new --second-round` for a folder that was hosted."""

from __future__ import annotations

from pathlib import Path

from evote._core.manifest.draft import Draft
from evote.cli.hosted.address import VoteUrl
from evote.cli.hosted.site import opened_site
from evote.office.setup.second_round import create_second_round


def follow_hosted_round(directory: Path, first: Path, url: VoteUrl) -> Draft:
    """Create the second round's folder from the vote that the folder `first` has become."""
    with opened_site(url) as votes:
        from evote.web.elections.database.second_round import hosted_round

        return create_second_round(directory, first, hosted_round(votes, url.name, first))
