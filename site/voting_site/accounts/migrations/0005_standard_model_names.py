# SPDX-License-Identifier: GPL-3.0-or-later
"""Rename the models of sign-in codes and rate limits, keeping their tables."""

from __future__ import annotations

from django.db import migrations


class Migration(migrations.Migration):
    """Pin each table's name first, so that no table changes."""

    dependencies = (("accounts", "0004_passkeys"),)
    operations = (
        migrations.AlterModelTable("code", "accounts_code"),
        migrations.AlterModelTable("trial", "accounts_trial"),
        migrations.RenameModel("Code", "SignInCode"),
        migrations.RenameModel("Trial", "RateLimitCounter"),
    )
