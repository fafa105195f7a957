# SPDX-License-Identifier: GPL-3.0-or-later
"""Add integrity reports and the audit log of attendance lookups."""

import django.db.models.deletion
import django.utils.timezone
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    """Create the tables of integrity reports and attendance lookups."""

    dependencies = [
        ("voting_site", "0002_help"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name="Report",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("election", models.CharField(max_length=12)),
                ("actor", models.CharField(blank=True, max_length=150)),
                ("time", models.DateTimeField(default=django.utils.timezone.now)),
                ("seconds", models.PositiveIntegerField(default=0)),
                ("findings", models.JSONField(default=list)),
                ("mail_due", models.DateTimeField(blank=True, null=True)),
            ],
            options={
                "ordering": ("-time",),
                "default_permissions": (),
            },
        ),
        migrations.AlterField(
            model_name="help",
            name="deed",
            field=models.CharField(
                choices=[
                    ("sent", "voter ID sent again"),
                    ("stopped", "account blocked"),
                    ("opened", "account unblocked"),
                ],
                default="sent",
                max_length=10,
            ),
        ),
        migrations.CreateModel(
            name="Look",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("voter", models.TextField()),
                ("time", models.DateTimeField(auto_now_add=True, db_index=True)),
                (
                    "officer",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
            ],
            options={
                "ordering": ("-time",),
                "default_permissions": (),
            },
        ),
    ]
