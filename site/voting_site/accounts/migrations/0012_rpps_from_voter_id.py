# SPDX-License-Identifier: GPL-3.0-or-later
"""Give doctors the RPPS number that `load-accounts` left out when it was their id on the roll."""

from __future__ import annotations

from django.apps.registry import Apps
from django.conf import settings
from django.db import migrations
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.models import OuterRef, Subquery


def store_rpps(apps: Apps, _: BaseDatabaseSchemaEditor) -> None:
    """They still sign in with their Ordre number alone. The desk's votes always had both numbers."""
    if getattr(settings, "NUMBER_NAME", ""):
        return
    accounts = apps.get_model("accounts", "Account").objects.filter(
        vote="", rpps="", professional_number__gt="", user__username__regex="^[0-9]{11}$"
    )
    accounts = accounts.filter(professional_number__regex="^[0-9]{1,6}$")
    users = apps.get_model("auth", "User").objects.filter(pk=OuterRef("user_id"))
    accounts.update(rpps=Subquery(users.values("username")), needs_ordre_number=True)


class Migration(migrations.Migration):
    """Convert the data of existing accounts."""

    dependencies = (("accounts", "0011_long_numbers"),)
    operations = (migrations.RunPython(store_rpps, migrations.RunPython.noop),)
