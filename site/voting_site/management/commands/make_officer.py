# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `make_officer`, which creates or resets an election officer's account."""

from __future__ import annotations

import io
import secrets
from argparse import ArgumentParser

import segno
from django.contrib.auth.models import Permission, User
from django.core.management.base import CommandError
from django.db import transaction
from django_otp.plugins.otp_totp.models import TOTPDevice

from evote.cli.terminal.i18n import translated
from voting_site.management.vote_option import VoteCommand, chosen_vote
from voting_site.models import OfficerVote
from voting_site.office.organisers.accounts import revoke_recovery
from voting_site.officer_permissions import BUREAU, HELP_DESK, ORGANISER
from voting_site.votes import Vote

ROLE_PERMISSIONS = {
    "bureau": "see_turnout",
    "supervision": "see_turnout",
    "help-desk": "help_voters",
    "organiser": "prepare_elections",
}


class Command(VoteCommand):
    """Makes an officer's account, or gives an officer a new password."""

    requires_system_checks = ()  # they would load the whole site
    help = "Make an account of the election office, and print its password once; it is good for the first sign-in."

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Declare the officer's name and the options."""
        parser.add_argument("name")
        super().add_arguments(parser)
        parser.add_argument("--all-votes", action="store_true", help="every vote, present and future")
        parser.add_argument("--role", choices=ROLE_PERMISSIONS, required=True)
        parser.add_argument(
            "--password-alone", action="store_true", help="no authenticator: for demonstrations"
        )

    @transaction.atomic
    def handle(
        self, *, name: str, role: str, password_alone: bool, vote: str, all_votes: bool, **_: object
    ) -> None:
        """Create or reset the account with its role's permission, and print its password and TOTP QR code."""
        if vote and role == "organiser":
            raise CommandError(
                translated("An organiser sees every election on the desk, and cannot be limited to one vote.")
            )
        if vote and all_votes:
            raise CommandError(translated("Give either --vote or --all-votes."))
        officer, created = User.objects.get_or_create(username=name, defaults={"is_staff": True})
        if not created and not officer.is_staff:
            raise CommandError(
                translated("{name} is a voter. An officer needs a name of their own.", name=name)
            )
        # A new password leaves an officer's votes as they are, but a former organiser does not keep them all.
        keeps_votes = officer.has_perm(BUREAU) or officer.has_perm(HELP_DESK)
        keeps_votes = keeps_votes and not officer.has_perm(ORGANISER)
        if all_votes or role == "organiser":
            OfficerVote.objects.filter(officer=officer).delete()
        elif vote or not keeps_votes:
            self._limit(officer, chosen_vote(vote))
        password = secrets.token_urlsafe(12)
        officer.set_password(password)
        officer.last_login, officer.is_active = None, True
        officer.save()
        if not created:
            revoke_recovery(officer)
        officer.user_permissions.set([Permission.objects.get(codename=ROLE_PERMISSIONS[role])])
        TOTPDevice.objects.filter(user=officer).delete()
        self.stdout.write(
            translated("Password of {name}, for the first sign-in: {password}", name=name, password=password)
        )
        if not password_alone:
            address = TOTPDevice.objects.create(user=officer, name="authenticator").config_url
            self.stdout.write(
                translated("For their authenticator, to be scanned once: {address}", address=address)
            )
            picture = io.StringIO()
            segno.make(address).terminal(picture, compact=True)
            self.stdout.write(picture.getvalue())

    def _limit(self, officer: User, vote: Vote) -> None:
        if not vote.folders:
            raise CommandError(
                translated("No vote is online yet. Make this officer afterwards, or add --all-votes.")
            )
        OfficerVote.objects.update_or_create(officer=officer, defaults={"vote": vote.key})
        self.stdout.write(translated("This officer sees only the vote at {path}", path=vote.path))
