# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each account a vote. Those that exist belong to the vote at the root."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """An identifier is now unique within its vote."""

    dependencies = (("accounts", "0005_standard_model_names"),)
    operations = (
        migrations.AddField("account", "vote", models.CharField(blank=True, default="", max_length=12)),
        migrations.AlterField(
            "account", "identifier", models.CharField(blank=True, max_length=20, null=True)
        ),
        migrations.AddConstraint(
            "account", models.UniqueConstraint(fields=("vote", "identifier"), name="identifier_once_a_vote")
        ),
    )
