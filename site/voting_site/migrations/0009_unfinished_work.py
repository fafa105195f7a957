# SPDX-License-Identifier: GPL-3.0-or-later
"""Mark the votes whose accounts are being loaded or erased in batches."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """Adds an empty table: earlier releases did such work in one transaction."""

    dependencies = [("voting_site", "0008_organiser_recovery")]

    operations = [
        migrations.CreateModel(
            name="UnfinishedWork",
            fields=[
                ("vote", models.CharField(blank=True, max_length=12, primary_key=True, serialize=False)),
                (
                    "kind",
                    models.CharField(
                        choices=[
                            ("import", "Import"),
                            ("desk-import", "Desk Import"),
                            ("erasure", "Erasure"),
                            ("removal", "Removal"),
                        ],
                        max_length=11,
                    ),
                ),
                ("voters", models.CharField(blank=True, max_length=64)),
                ("revision", models.CharField(blank=True, max_length=16)),
                ("done", models.PositiveIntegerField(default=0)),
                ("total", models.PositiveIntegerField(default=0)),
            ],
            options={"default_permissions": ()},
        ),
    ]
