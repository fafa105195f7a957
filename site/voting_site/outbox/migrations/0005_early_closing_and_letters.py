# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the mailing for an early closing, and keep the number for the letters of votes under way."""

from __future__ import annotations

from django.apps.registry import Apps
from django.db import migrations, models

KINDS = ("invitation", "reminder", "results", "resumption", "no-result", "closing")


def keep_numbers(apps: Apps, _editor: object) -> None:
    """Mark the votes whose organiser was told that a letter alone signs nobody in."""
    apps.get_model("outbox", "Mailing").objects.filter(gives_number=True).update(letters_need_number=True)


class Migration(migrations.Migration):
    """Add a kind and a field to Mailing."""

    dependencies = [("outbox", "0004_no_result")]

    operations = [
        migrations.AlterField(
            "mailing",
            "kind",
            models.CharField(
                choices=[(kind, kind.replace("-", " ").title()) for kind in KINDS], max_length=10
            ),
        ),
        migrations.AddField("mailing", "letters_need_number", models.BooleanField(default=False)),
        migrations.RunPython(keep_numbers, migrations.RunPython.noop),
    ]
