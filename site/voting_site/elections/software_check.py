# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the installed software with an election's when the site starts, and says what to do if they differ.

Spec: RMT-15
"""

from __future__ import annotations

from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from typing import Final

from django.conf import settings
from django.db import DatabaseError
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote import PublicElection
from evote._core.manifest.sealed_manifest import Software
from evote._core.record.amendments import Amendment, SoftwareChange
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.remote.stored_state import retry_failed_steps
from evote.software import software
from evote.storage.files import hold_lock, read_bounded
from evote.web._hosting.integrity.findings import Finding
from evote.web._hosting.served_election import ELECTION_FAILURES, ServedElection
from voting_site.desk_names import desk_name
from voting_site.elections.integrity_alert_emails import file_report
from voting_site.elections.key_notice import key_notice_of
from voting_site.models import IntegrityReport
from voting_site.votes import Vote

_QUIET_TIME: Final = timedelta(hours=1)
"""Other workers and restarts do not repeat the alert within this time."""


def compare_software(served: ServedElection, vote: Vote) -> None:
    """Alert the bureau and the organiser if the installed software is not the one that the election must run."""
    if vote.rehearsal or served.ending:
        return
    # Only the desk has a proposal signed. It is read first, since it becomes the accepted software.
    proposed = proposed_software(served.folder, served.public) if vote.desk_id else None
    if software() in (proposed, served.public.software):
        return
    if vote.desk_id:
        retry_failed_steps(served.folder)  # for the organiser's and the trustees' pages
    findings, subject = [software_finding(served, vote)], {"vote": vote.key, "election": served.name}
    with hold_lock(served.folder / "private" / "software-alert.lock"):
        recent = IntegrityReport.objects.filter(time__gt=timezone.now() - _QUIET_TIME, **subject)
        with suppress(DatabaseError):  # then the bureau is emailed, at the risk of a duplicate
            if findings in recent.values_list("findings", flat=True):
                return
        file_report(IntegrityReport(findings=findings, **subject))


def proposed_software(folder: Path, election: PublicElection) -> Software | None:
    """Return the software that a pending amendment would accept, if there is one."""
    file = folder / "acts" / f"amend-{len(election.amendments) + 1}.json"
    with suppress(*ELECTION_FAILURES):
        change = Amendment.from_bytes(read_bounded(file, Amendment.max_bytes)).change
        if isinstance(change, SoftwareChange):
            return change.software
    return None


def software_finding(served: ServedElection, vote: Vote) -> Finding:
    """Return the finding that the software has changed, with both releases and the next step."""
    found, installed = {"kind": AlertKind.SOFTWARE_CHANGED.value}, software()
    for code, _name in settings.LANGUAGES:
        with override(code):
            if vote.desk_id:
                step = _("The organiser has it accepted on this page: %(address)s") % {
                    "address": settings.SITE_ADDRESS
                    + reverse("desk:election", args=[desk_name(served.folder)])
                }
            else:
                step = _("The administrator has it accepted with this command: evote amend software")
            found[code] = f"{describe_software_change(served.public.software, installed)} {step}"
            if notice := key_notice_of(served.folder):
                found[code] += f" {notice}"
    return found


def describe_software_change(approved: Software, installed: Software) -> str:
    """Name both releases, each with the start of its digest since two can share a number, and say what to do."""
    return _(
        "The election must run release %(approved)s of the software, but %(installed)s is installed. Unless the "
        "site’s administrator confirms an upgrade, treat this as an incident. After an upgrade, the new software must "
        "be accepted."
    ) % {
        name: f"{one.release} ({one.digest.hex()[:12]})"
        for name, one in (("approved", approved), ("installed", installed))
    }
