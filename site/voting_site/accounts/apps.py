# SPDX-License-Identifier: GPL-3.0-or-later
"""Django application configuration for voter accounts."""

from __future__ import annotations

from django.apps import AppConfig
from django.contrib.auth import user_logged_in


class Accounts(AppConfig):
    """The Django application of voter accounts."""

    name = "voting_site.accounts"

    def ready(self) -> None:
        """Record `last_login` for officers only, so that the database does not show when a voter signed in."""
        from django.contrib.auth.models import AbstractUser, update_last_login

        def record_officer_login(sender: type[AbstractUser], user: AbstractUser, **_: object) -> None:
            if user.is_staff:
                update_last_login(sender, user)

        user_logged_in.disconnect(dispatch_uid="update_last_login")
        user_logged_in.connect(record_officer_login, weak=False)
