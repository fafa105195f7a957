# SPDX-License-Identifier: GPL-3.0-or-later
"""A real election needs backups, or the operator's word that the site has none.

Spec: BAK-43
"""

from __future__ import annotations

from django.conf import settings
from django.utils.translation import gettext as _

from evote.errors import StateError
from evote.web._hosting.trial_hosts import is_localhost
from voting_site import site_settings


def is_open_question() -> bool:
    """Tell whether the operator's settings neither provide for a lost disk nor decline to."""
    has_backups = bool(settings.BACKUP_TO and settings.SPARE)
    is_exempt = bool(settings.SHARED) or is_localhost(settings.SITE_ADDRESS)
    return not (has_backups or is_exempt or settings.BACKUPS == "none")


def verify_backups_chosen() -> None:
    """Raise `StateError` unless the site has backups or a standby, or does without them on purpose."""
    if not is_open_question() or site_settings.current().without_backups:
        return
    text = _(
        "A real election cannot be submitted yet, since a lost disk would lose it. Ask whoever runs the server to set "
        'BACKUP_TO = "/folder" and SPARE = "/another/folder" in settings.toml, as docs/backup.md describes, or '
        'to accept that risk with BACKUPS = "none", and then to restart the site.'
    )
    if settings.SITE_SETTINGS_FILE:
        text += " " + _("You can also accept the risk yourself, under “Settings”.")
    raise StateError("{text}", text=text, check="BAK-43")
