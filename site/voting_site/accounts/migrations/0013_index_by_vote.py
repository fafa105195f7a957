# SPDX-License-Identifier: GPL-3.0-or-later
"""Index accounts by their vote alone."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """Changes no row."""

    dependencies = [("accounts", "0012_rpps_from_voter_id")]

    operations = [
        migrations.AddIndex(
            model_name="account", index=models.Index(fields=["vote"], name="accounts_of_a_vote")
        ),
    ]
