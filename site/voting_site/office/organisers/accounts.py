# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating, resetting and removing an organiser's account."""

from __future__ import annotations

from dataclasses import replace

from django.conf import settings
from django.contrib.auth.models import Permission, User
from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django_otp.plugins.otp_totp.models import TOTPDevice

from voting_site import site_settings
from voting_site.backup_state import request_backup
from voting_site.models import OrganiserLink
from voting_site.office.organisers import links, recovery_codes
from voting_site.office.organisers.forms import CredentialsForm, ResetForm


def organisers() -> QuerySet[User]:
    """Return the site's organisers."""
    officers = User.objects.filter(is_staff=True, is_active=True).order_by("pk")
    return officers.filter(user_permissions__codename="prepare_elections")


def organisers_called(name: str) -> QuerySet[User]:
    """Return the organisers who have this user name or email address."""
    return organisers().filter(Q(username__iexact=name) | Q(email__iexact=name))


def is_taken(address: str) -> bool:
    """Tell whether an address names an account already, to which an invitation must add no right."""
    named = User.objects.filter(username__iexact=address).exclude(is_staff=True, is_active=False)
    return named.exists() or organisers_called(address).exists()


@transaction.atomic
def create_organiser(address: str, credentials: CredentialsForm) -> User:
    """Create an account with no right but an organiser's. Somebody who was removed gets their former row."""
    removed = User.objects.filter(username=address, is_staff=True, is_active=False).first()
    organiser = removed or User(username=address, is_staff=True)
    organiser.email, organiser.is_active = address, True
    credentials.save(organiser)
    organiser.user_permissions.set([Permission.objects.get(codename="prepare_elections")])
    return organiser


def reset(organiser: User, form: ResetForm) -> None:
    """Apply a valid reset. Whoever needed no recovery code may have lost them, and gets new ones."""
    form.save(organiser)
    code = form.cleaned_data["recovery_code"]
    (recovery_codes.matching(organiser, code) if code else recovery_codes.codes_of(organiser)).delete()
    _revoke_links(organiser)
    text = _("The account of %(name)s was reset, and its other sessions were ended.")
    links.notify(organisers(), text % {"name": organiser.username})


def revoke_recovery(officer: User) -> None:
    """Void an officer's recovery codes and links, which an intruder may have made."""
    recovery_codes.codes_of(officer).delete()
    _revoke_links(officer)


def _revoke_links(officer: User) -> None:
    OrganiserLink.objects.filter(Q(organiser=officer) | Q(approver=officer)).delete()
    request_backup()  # every reset and removal of an officer comes here


def remove(organiser: User, by: User) -> None:
    """End an organiser's access, sessions and alerts. The row stays, since the audit logs name it."""
    text = _("%(other)s has removed the organiser %(name)s.")
    links.notify(organisers(), text % {"name": organiser.username, "other": by.username})
    redirect_alerts(organiser.email, by.email)
    revoke_recovery(organiser)
    TOTPDevice.objects.filter(user=organiser).delete()
    organiser.user_permissions.clear()
    organiser.set_unusable_password()
    organiser.is_active = False
    organiser.save()


def redirect_alerts(former: str, address: str) -> None:
    """Send the site's alerts that went to an organiser's former address to another."""
    saved = site_settings.current()
    if settings.SITE_SETTINGS_FILE and address and former in saved.alerts_to:
        addresses = dict.fromkeys(address if one == former else one for one in saved.alerts_to)
        site_settings.save(replace(saved, alerts_to=tuple(addresses)))
