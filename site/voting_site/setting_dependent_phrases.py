# SPDX-License-Identifier: GPL-3.0-or-later
"""Phrases of pages and messages that depend on the site's settings."""

from __future__ import annotations

from urllib.parse import urlsplit

from django.conf import settings
from django.utils.translation import gettext as _

from voting_site import site_settings
from voting_site.votes import current_vote


def organiser_name() -> str:
    """Return who organises the current vote: its own organiser, or else the site's."""
    return str(current_vote().organiser or site_settings.current().organiser)


def support_contact() -> str:
    """Return whom voters should contact: the help desk if it has a phone number, otherwise the organiser."""
    return _("the help desk") if site_settings.current().support_phone else _("the organiser")


def link_warning() -> str:
    """Return what every message says beside a link that signs in. A reply would quote the link."""
    return _("Whoever has this link can sign in as you. Do not forward it, or quote it in a reply.")


def provider_name() -> str:
    """Return the configured display name of the OpenID provider, or its host name if no name is configured."""
    return str(settings.OPENID_NAME or urlsplit(settings.OPENID).hostname)
