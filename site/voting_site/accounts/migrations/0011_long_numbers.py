# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets voters sign in with any id that a roll may have."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """Stored numbers keep their form."""

    dependencies = [("accounts", "0010_voter_language")]
    operations = [
        migrations.AlterField(
            "account", "professional_number", models.CharField(blank=True, db_index=True, max_length=100)
        )
    ]
