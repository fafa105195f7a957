# SPDX-License-Identifier: GPL-3.0-or-later
"""The help desk can stop accounts, too."""

from __future__ import annotations

from django.db import migrations, models

DEEDS = [
    ("sent", "voter ID sent again"),
    ("stopped", "account stopped"),
    ("opened", "account opened again"),
]


class Migration(migrations.Migration):
    """Let the table of identifiers that were sent again hold other help."""

    dependencies = (("voting_site", "0001_initial"), ("accounts", "0002_both_numbers"))
    operations = (
        migrations.RenameModel("Reissue", "Help"),
        migrations.AddField("help", "deed", models.CharField(choices=DEEDS, default="sent", max_length=10)),
    )
