# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the mailing that tells voters of a cancelled or abandoned vote."""

from __future__ import annotations

from django.db import migrations, models

KINDS = ("invitation", "reminder", "results", "resumption", "no-result")


class Migration(migrations.Migration):
    """Add a kind to Mailing."""

    dependencies = [("outbox", "0003_proxies_and_resumption")]

    operations = [
        migrations.AlterField(
            "mailing",
            "kind",
            models.CharField(
                choices=[(kind, kind.replace("-", " ").title()) for kind in KINDS], max_length=10
            ),
        ),
    ]
