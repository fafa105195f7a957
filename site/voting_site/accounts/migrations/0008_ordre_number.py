# SPDX-License-Identifier: GPL-3.0-or-later
"""Let an account require its Ordre number. Existing accounts do not."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """Add the flag, and an index of the accounts without it."""

    dependencies = (("accounts", "0007_contacts_and_delivery"),)
    operations = (
        migrations.AddField("account", "needs_ordre_number", models.BooleanField(default=False)),
        migrations.AddIndex(
            "account",
            models.Index(
                fields=["vote", "rpps"], condition=models.Q(needs_ordre_number=False), name="rpps_signs_in"
            ),
        ),
    )
