# SPDX-License-Identifier: GPL-3.0-or-later
"""Index accounts by their vote alone, and begin each of their other indexes with the vote."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """Changes no row."""

    dependencies = [("accounts", "0012_rpps_from_voter_id")]

    operations = [
        migrations.AlterField("account", "professional_number", models.CharField(blank=True, max_length=100)),
        migrations.AlterField("account", "rpps", models.CharField(blank=True, max_length=11)),
        migrations.AlterField("account", "openid_subject", models.CharField(blank=True, max_length=200)),
        migrations.AlterField(
            "account", "link_digest", models.CharField(blank=True, default="", max_length=64)
        ),
        migrations.AddIndex(
            "account", models.Index(fields=["vote", "professional_number"], name="account_by_number")
        ),
        migrations.AddIndex("account", models.Index(fields=["vote", "rpps"], name="account_by_rpps")),
        migrations.AddIndex(
            "account", models.Index(fields=["vote", "openid_subject"], name="account_by_subject")
        ),
        migrations.AddIndex("account", models.Index(fields=["vote", "link_digest"], name="account_by_link")),
        migrations.AddIndex("account", models.Index(fields=["vote"], name="accounts_of_a_vote")),
    ]
