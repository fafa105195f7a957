# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the help desk's audit log and the officers' permissions."""

from __future__ import annotations

import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    """Make the table of identifiers that were sent again."""

    initial = True
    dependencies = (("accounts", "0001_initial"), migrations.swappable_dependency(settings.AUTH_USER_MODEL))
    operations = (
        migrations.CreateModel(
            name="Reissue",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("time", models.DateTimeField(auto_now_add=True)),
                (
                    "account",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.PROTECT, related_name="+", to="accounts.account"
                    ),
                ),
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
                "permissions": (
                    ("see_turnout", "Bureau: sees turnout, and checks the integrity of the service"),
                    ("help_voters", "Help desk: sends identifiers again, and looks codes up"),
                ),
                "default_permissions": (),
            },
        ),
    )
