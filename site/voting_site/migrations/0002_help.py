# SPDX-License-Identifier: GPL-3.0-or-later
"""Record blocking and unblocking of accounts in the help desk's audit log."""

from __future__ import annotations

from django.db import migrations, models

DEEDS = [
    ("sent", "voter ID sent again"),
    ("stopped", "account stopped"),
    ("opened", "account opened again"),
]


class Migration(migrations.Migration):
    """Rename the log of resent identifiers, and add the kind of action to it."""

    dependencies = (("voting_site", "0001_initial"), ("accounts", "0002_both_numbers"))
    operations = (
        migrations.RenameModel("Reissue", "Help"),
        migrations.AddField("help", "deed", models.CharField(choices=DEEDS, default="sent", max_length=10)),
    )
