# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the office's logs a vote, and let an officer be limited to one. What exists belongs to the vote at the root."""

from __future__ import annotations

from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    """Officers who exist are limited to no vote."""

    dependencies = (
        ("voting_site", "0005_standard_model_names"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    )
    operations = (
        *(
            migrations.AddField(model, "vote", models.CharField(blank=True, default="", max_length=12))
            for model in ("attendancelookup", "integrityreport")
        ),
        migrations.CreateModel(
            "OfficerVote",
            [
                (
                    "officer",
                    models.OneToOneField(
                        settings.AUTH_USER_MODEL,
                        models.CASCADE,
                        primary_key=True,
                        related_name="+",
                        serialize=False,
                    ),
                ),
                ("vote", models.CharField(max_length=12)),
            ],
            options={"default_permissions": ()},
        ),
    )
