# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from django.apps import AppConfig
from django.contrib.auth import user_logged_in


class Accounts(AppConfig):
    """Voters' accounts."""

    name = "voting_site.accounts"

    def ready(self) -> None:
        """Let Django note the last sign-in of officers alone: when a voter was here is nobody's business."""
        from django.contrib.auth.models import AbstractUser, update_last_login

        def note(sender: type[AbstractUser], user: AbstractUser, **_: object) -> None:
            if user.is_staff:
                update_last_login(sender, user)

        user_logged_in.disconnect(dispatch_uid="update_last_login")
        user_logged_in.connect(note, weak=False)
