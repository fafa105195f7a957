# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the mailing that announces an extension, and count what each mailing has sent."""

from __future__ import annotations

from typing import Any

from django.db import migrations, models

KINDS = ("invitation", "reminder", "results", "resumption", "no-result", "closing", "restore", "extension")


def count_from_the_start(apps: Any, _editor: Any) -> None:
    """Count for the mailings that have written to nobody yet. For the others, the number stays unknown."""
    apps.get_model("outbox", "Mailing").objects.filter(addressed=models.F("unconfirmed")).update(sent=0)


class Migration(migrations.Migration):
    """Add a kind and a field to Mailing."""

    dependencies = [("outbox", "0007_unblame_addresses")]

    operations = [
        migrations.AlterField(
            "mailing",
            "kind",
            models.CharField(
                choices=[(kind, kind.replace("-", " ").title()) for kind in KINDS], max_length=10
            ),
        ),
        migrations.AddField("mailing", "sent", models.PositiveIntegerField(null=True)),
        migrations.AlterField("mailing", "sent", models.PositiveIntegerField(default=0, null=True)),
        migrations.RunPython(count_from_the_start, migrations.RunPython.noop),
    ]
