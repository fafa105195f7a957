# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds what checks and revokes a link that signs in."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """Existing accounts have no such link."""

    dependencies = [("accounts", "0008_ordre_number")]
    operations = [
        migrations.AddField(
            "account", "link_digest", models.CharField(blank=True, db_index=True, default="", max_length=64)
        ),
        migrations.AddField("account", "link_version", models.PositiveIntegerField(default=0)),
    ]
