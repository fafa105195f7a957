# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the key by which an account follows its person to another id."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """Existing accounts are still under their first id."""

    dependencies = [("accounts", "0013_index_by_vote")]
    operations = [
        migrations.AddField("account", "person", models.TextField(blank=True, default="", db_default=""))
    ]
