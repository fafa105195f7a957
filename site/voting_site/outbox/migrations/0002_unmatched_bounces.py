# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the bounces that name none of the site's messages."""

from __future__ import annotations

from django.db import migrations, models


class Migration(migrations.Migration):
    """Add the count to the mailbox's health."""

    dependencies = (("outbox", "0001_initial"),)
    operations = (migrations.AddField("channel", "unmatched", models.PositiveIntegerField(default=0)),)
