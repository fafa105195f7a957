# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the mailing that follows a restore."""

from __future__ import annotations

from django.db import migrations, models

KINDS = ("invitation", "reminder", "results", "resumption", "no-result", "closing", "restore")


class Migration(migrations.Migration):
    """Add a kind and a field to Mailing."""

    dependencies = [("outbox", "0005_early_closing_and_letters")]

    operations = [
        migrations.AlterField(
            "mailing",
            "kind",
            models.CharField(
                choices=[(kind, kind.replace("-", " ").title()) for kind in KINDS], max_length=10
            ),
        ),
        migrations.AddField("mailing", "amendment", models.CharField(blank=True, max_length=64)),
    ]
