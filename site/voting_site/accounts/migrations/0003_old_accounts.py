# SPDX-License-Identifier: GPL-3.0-or-later
"""Move existing RPPS numbers to their own field, and erase voters' last sign-in times."""

from __future__ import annotations

from django.apps.registry import Apps
from django.db import migrations
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.models import F
from django.db.models.functions import Length


def sort_numbers(apps: Apps, _: BaseDatabaseSchemaEditor) -> None:
    """Give RPPS numbers their own field."""
    accounts = apps.get_model("accounts", "Account").objects.annotate(digits=Length("professional_number"))
    accounts.filter(digits=11).update(rpps=F("professional_number"), professional_number="")


def forget_times(apps: Apps, _: BaseDatabaseSchemaEditor) -> None:
    """Erase the last sign-in of all who are no officers."""
    apps.get_model("auth", "User").objects.filter(is_staff=False).update(last_login=None)


class Migration(migrations.Migration):
    """Convert the data of existing accounts."""

    dependencies = (("accounts", "0002_both_numbers"), ("auth", "0012_alter_user_first_name_max_length"))
    operations = (
        migrations.RunPython(sort_numbers, migrations.RunPython.noop),
        migrations.RunPython(forget_times, migrations.RunPython.noop),
    )
