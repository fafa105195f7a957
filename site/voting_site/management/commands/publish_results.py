# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `publish_results`, which writes the result files for download."""

from __future__ import annotations

from django.core.management.base import CommandError

from evote.cli.terminal.i18n import translated
from evote.web._hosting.result_publishing import publish
from voting_site.elections.registry import served_elections
from voting_site.management.terminal_progress import showing_progress
from voting_site.management.vote_option import VoteCommand, chosen_vote
from voting_site.presentation.page_context import overall_phase, overall_status
from voting_site.votes import using_vote


class Command(VoteCommand):
    """Writes the minutes, tables and record archive that the results page offers."""

    help = (
        "After the count: verify every record, and make minutes, tables and an archive of it for everybody."
    )

    def handle(self, *, vote: str, **_: object) -> None:
        """Verify the record of each of a vote's elections, and write its result files."""
        with using_vote(chosen_vote(vote)) as chosen:
            if not chosen.folders or overall_phase() != "counted" or overall_status().provisional:
                raise CommandError(translated("The record is not ended: there are no results yet."))
            for served in served_elections():
                if served.ending:
                    continue
                with showing_progress(translated("Verifying the record")):
                    is_verified = publish(served.folder)
                if not is_verified:
                    raise CommandError(
                        translated(
                            "The record is not verified. See: evote verify {record}",
                            record=str(served.folder / "record"),
                        )
                    )
                # Standard output holds only the path, for scripts.
                self.stderr.write(
                    translated("The record is verified. The site offers the files in:"), style_func=str
                )
                self.stderr.flush()
                self.stdout.write(f"{served.published}")
