# SPDX-License-Identifier: GPL-3.0-or-later
"""Store the RPPS number beside the professional number, and tie sign-in codes to a browser."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """Add the RPPS number to accounts, and the browser to sign-in codes."""

    dependencies = (("accounts", "0001_initial"),)
    operations = (
        migrations.AddField("account", "rpps", models.CharField(blank=True, db_index=True, max_length=11)),
        migrations.AlterField(
            "account", "professional_number", models.CharField(blank=True, db_index=True, max_length=11)
        ),
        migrations.AlterField(
            "account", "identifier", models.CharField(blank=True, max_length=20, null=True, unique=True)
        ),
        migrations.AddField("code", "browser", models.CharField(db_index=True, default="", max_length=64)),
        migrations.AddField("code", "long", models.BooleanField(default=False)),
        migrations.AddField(
            "code",
            "news",
            models.CharField(
                blank=True, choices=[("mailed", "Mailed"), ("not sent", "Not Sent")], max_length=8
            ),
        ),
    )
