# SPDX-License-Identifier: GPL-3.0-or-later
"""The backend of the desk on a laptop."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from django.http import HttpRequest

from voting_site.desk.backend import DeskBackend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.encrypted_election_transfer import discard
from voting_site.desk.laptop import local_test_site
from voting_site.desk.laptop.status import LaptopStatus
from voting_site.desk.laptop.usb_drives import mounted_drives
from voting_site.desk.laptop.wizard_thread import running_wizard, wizards
from voting_site.desk.rehearsal import discard_rehearsal


class LaptopBackend(DeskBackend):
    """The desk by itself, without a database, but with USB drives and guided sessions."""

    status = LaptopStatus

    def page_context(self, request: HttpRequest) -> dict[str, Any]:
        """Choose the laptop's wording."""
        return {"local": True}

    def organiser(self, form: Mapping[str, str]) -> str:
        """Return the typed name."""
        return form.get("organiser", "")

    def delete(self, desk_election: DeskElection) -> None:
        """Stop the site that serves the election's rehearsal, and delete both folders."""
        local_test_site.stop(desk_election.rehearsal)
        discard_rehearsal(desk_election)
        discard(desk_election.folder)

    def drives(self) -> list[Path]:
        """Return the mounted USB drives."""
        return mounted_drives()

    def in_session(self) -> list[DeskElection]:
        """Return the elections whose wizard's thread has not ended."""
        return list(filter(running_wizard, list(wizards)))
