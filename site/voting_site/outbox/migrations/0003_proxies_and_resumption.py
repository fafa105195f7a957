# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the proxies that voters were told of, and the mailing for a resumption."""

from __future__ import annotations

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    """Create AnnouncedProxy, and add a kind and a field to Mailing."""

    dependencies = [
        ("accounts", "0007_contacts_and_delivery"),
        ("outbox", "0002_unmatched_bounces"),
    ]

    operations = [
        # True for the mailings that exist, so that an upgrade drops none of their recipients.
        migrations.AddField("mailing", "includes_givers", models.BooleanField(default=True)),
        migrations.AlterField("mailing", "includes_givers", models.BooleanField(default=False)),
        migrations.AlterField(
            model_name="mailing",
            name="kind",
            field=models.CharField(
                choices=[
                    ("invitation", "Invitation"),
                    ("reminder", "Reminder"),
                    ("results", "Results"),
                    ("resumption", "Resumption"),
                ],
                max_length=10,
            ),
        ),
        migrations.CreateModel(
            name="AnnouncedProxy",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("origin", models.TextField()),
                ("giver", models.TextField()),
                ("holder", models.TextField()),
                (
                    "account",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE, related_name="+", to="accounts.account"
                    ),
                ),
            ],
            options={
                "default_permissions": (),
            },
        ),
    ]
