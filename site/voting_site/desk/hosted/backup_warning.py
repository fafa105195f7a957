# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's warning that a real election could not be restored. Organisers do not see `evote-site check`."""

from __future__ import annotations

from django.conf import settings
from django.utils.translation import gettext as _

from voting_site.backup.unit import schedule_problems
from voting_site.desk.status import ElectionStatus


def backup_warning(status: ElectionStatus) -> str:
    """Return a warning if the election is real and the site's backups are missing or failing; otherwise ""."""
    if status.is_test:
        return ""
    if not settings.BACKUP_TO:
        return _(
            "Nothing backs up this election: if the site’s data is lost, so is the vote. Ask whoever runs the server "
            "to set up backups before the vote opens."
        )
    if any(schedule_problems()):
        return _(
            "The site’s backups are failing or incomplete: if its data is lost, the vote may be lost too. Ask whoever "
            "runs the server to check them before the vote opens."
        )
    return ""
