# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from django.core.management.base import BaseCommand, CommandError

from voting_site.ballot_boxes import places
from voting_site.page_context import phase
from voting_site.result_files import publish


class Command(BaseCommand):
    """Makes the files that the page of results offers."""

    help = (
        "After the count: verify every record, and make minutes, tables and an archive of it for everybody."
    )

    def handle(self, **_: object) -> None:
        """Make them for all elections."""
        if phase() != "counted":
            raise CommandError("The record is not ended: there are no results yet.")
        for place in places():
            if not publish(place.folder):
                raise CommandError("The record is not verified. See: evote verify")
            self.stdout.write(f"{place.published}")
