# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds a voter's language from the roll."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """Existing accounts have none."""

    dependencies = [("accounts", "0009_sign_in_links")]
    operations = [
        migrations.AddField("account", "language", models.CharField(blank=True, default="", max_length=2))
    ]
