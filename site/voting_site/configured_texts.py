# SPDX-License-Identifier: GPL-3.0-or-later
"""Words of pages and messages that depend on the site's settings."""

from __future__ import annotations

from urllib.parse import urlsplit

from django.conf import settings
from django.utils.translation import gettext as _


def assistance() -> str:
    """Return whom voters are told to contact. There is a help desk only if it has a phone number."""
    return _("the help desk") if settings.SUPPORT_PHONE else _("the organiser")


def provider_name() -> str:
    """Return what voters call the identity provider; its host, if the organiser gave no name."""
    return str(settings.OPENID_NAME or urlsplit(settings.OPENID).hostname)
