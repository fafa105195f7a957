# SPDX-License-Identifier: GPL-3.0-or-later
"""A site's folder with BACKUP_TO and SPARE beside it."""

from __future__ import annotations

import json
from pathlib import Path


def make_site(root: Path, **changed: object) -> dict[str, str]:
    """Make `site`, `backups` and `spare` in a folder; return the environment of the site's processes."""
    for name in ("site/elections", "backups", "spare"):
        (root / name).mkdir(parents=True, exist_ok=True)
    values = {
        "HOST": "localhost",
        "SECRET": "for this test alone",
        "SITE_DATABASE": "site.db",
        "DESK": "elections",
        "SEND_TEXT": "none",
        "BACKUP_TO": str(root / "backups"),
        "SPARE": str(root / "spare"),
        "ALERTS_TO": ["it@example.org"],
        "EMAIL_BACKEND": "django.core.mail.backends.locmem.EmailBackend",
    } | changed
    lines = (f"{name} = {json.dumps(value)}\n" for name, value in values.items())
    (root / "site/settings.toml").write_text("".join(lines), encoding="utf-8")
    return {"EVOTE_SITE": str(root / "site"), "DJANGO_SETTINGS_MODULE": "voting_site.settings"}


def backup_scheduler():
    """Return the scheduler of the site that Django is set up for, with no job but its backups."""
    from voting_site.desk.hosted.scheduler import Scheduler

    scheduler = Scheduler()
    scheduler.jobs = {"backup": scheduler.jobs["backup"]}
    return scheduler
