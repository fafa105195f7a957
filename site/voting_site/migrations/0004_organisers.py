# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the organisers' permission to prepare elections."""

from __future__ import annotations

from django.db import migrations

OPTIONS = {
    "default_permissions": (),
    "ordering": ("-time",),
    "permissions": (
        ("see_turnout", "Bureau: sees turnout, and checks the integrity of the service"),
        ("help_voters", "Help desk: sends identifiers again, and looks codes up"),
        ("prepare_elections", "Organiser: prepares elections on the desk, and puts them online"),
    ),
}


class Migration(migrations.Migration):
    """Add the permission."""

    dependencies = (("voting_site", "0003_reports_and_looks"),)
    operations = (migrations.AlterModelOptions("help", OPTIONS),)
