# SPDX-License-Identifier: GPL-3.0-or-later
"""Rename the office's models, keeping their tables."""

from __future__ import annotations

from django.db import migrations


class Migration(migrations.Migration):
    """Pin each table's name first, so that no table changes. Content types and their permissions follow the rename."""

    dependencies = (("voting_site", "0004_organisers"),)
    operations = (
        migrations.AlterModelTable("help", "voting_site_help"),
        migrations.AlterModelTable("look", "voting_site_look"),
        migrations.AlterModelTable("report", "voting_site_report"),
        migrations.RenameModel("Help", "HelpDeskAction"),
        migrations.RenameModel("Look", "AttendanceLookup"),
        migrations.RenameModel("Report", "IntegrityReport"),
    )
