# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of `evote-site check`: what a site still lacks for a real election. Import it after Django is set up."""

from __future__ import annotations

from collections.abc import Iterator

import click
from django.conf import settings
from django.contrib.auth.models import User
from django.core.mail import send_mail
from django.utils.module_loading import import_string

from evote import Office, RecordFolder
from evote.software import software
from voting_site import site_settings
from voting_site.accounts.models import vote_accounts, voters_with_accounts
from voting_site.management.vote_option import chosen_vote
from voting_site.office.integrity_alert_emails import alert_recipients
from voting_site.office.officer_sign_in import BUREAU, has_permission
from voting_site.office.site_settings_forms import MAX_ORGANISER_LENGTH
from voting_site.pages.custom_pages import TITLES, page_text
from voting_site.served_election_registry import ELECTION_FAILURES
from voting_site.votes import Vote, all_votes, current_vote, using_vote

MAX_EMBLEM_BYTES = 15_000  # bytes; with more, a first visit weighs over 80 kB
TEST_MESSAGE = "This is a test message from your voting site."


def report(email: str = "", phone: str = "", vote: str = "") -> bool:
    """Print what the site still lacks for a real election, and return True if it lacks nothing.

    A test message is sent to `email` and to `phone`, if they are given. `vote` names the only vote to check.
    """
    votes = [chosen_vote(vote)] if vote else [one for one in all_votes() if not one.rehearsal]
    missing = [
        *(sentence for one in votes or [Vote()] for sentence in _vote_problems(one)),
        *_setting_problems(),
        *_appearance_problems(),
        *_messaging_problems(email, phone),
    ]
    click.echo("Before a real election:" if missing else "Nothing is missing.")
    for sentence in missing:
        click.echo(f"- {sentence}")
    if not email:
        click.echo(f"Email goes through {_mail_server()}. Try it with: evote-site check --email")
    return not missing


def _mail_server() -> str:
    server = site_settings.current().mail
    return f"{server.host}:{server.port}"


def _vote_problems(vote: Vote) -> list[str]:
    """Return what a vote lacks. Each sentence names the vote, unless it is the root's."""
    with using_vote(vote):
        try:
            found = [*_election_problems(), *_account_problems()]
        except ELECTION_FAILURES as error:
            if not vote.name:
                raise
            found = [f"It cannot be read: {error}"]
    return [f"{vote.path}: {sentence}" if vote.name else sentence for sentence in found]


def _election_problems() -> Iterator[str]:
    for folder in current_vote().folders:
        election = RecordFolder(folder / "record").election()
        if election.manifest.mode == "TEST":
            yield f"{folder} is a test election, and every page says so."
        if election.software != software():
            yield f"{folder} was sealed with another version of evote than this one."


def _account_problems() -> Iterator[str]:
    vote = current_vote()
    roll = {voter.id for folder in vote.folders for voter in Office(folder).voters()}
    if without := len(roll - voters_with_accounts()):
        yield f"Voters without an account: {without} of {len(roll)}. See: evote-site load-accounts --help"
    by_text_only = vote_accounts().exclude(identifier=None).filter(user__email="")
    if not settings.SEND_TEXT and (unreachable := by_text_only.count()):
        yield f"Voters who have no email address, and so cannot receive a code: {unreachable}."
    if not any(has_permission(officer, BUREAU, vote) for officer in User.objects.filter(is_staff=True)):
        yield "The bureau has no account. See: evote-site make-officer --help"
    if not alert_recipients():
        yield "ALERTS_TO is empty, so nobody is emailed when a check finds something."


def _setting_problems() -> Iterator[str]:
    if settings.WITHOUT_TLS:
        yield "WITHOUT_TLS is on. Browsers encrypt ballots only over TLS, or on localhost."
    if not settings.SEND_TEXT:
        yield "SEND_TEXT is none, so a voter's mailbox receives both the sign-in code and a lost identifier."


def _appearance_problems() -> Iterator[str]:
    for name in ("ORGANISER", "SUPPORT_PHONE"):
        if not getattr(site_settings.current(), name.lower()):
            yield f"{name} is empty."
    if settings.OPENID and not settings.OPENID_NAME:
        yield "OPENID_NAME is empty, so the sign-in page calls the provider by its host name."
    if len(site_settings.current().organiser) > MAX_ORGANISER_LENGTH:
        yield f"ORGANISER is cut short on phones. Keep it within {MAX_ORGANISER_LENGTH} characters."
    if settings.EMBLEM and (size := settings.EMBLEM.stat().st_size) > MAX_EMBLEM_BYTES:
        yield f"The emblem weighs {size // 1000} kB, which slows every first visit. Aim for 15 kB."
    for page in TITLES:
        unfinished = {
            text.file.name
            for code, _ in settings.LANGUAGES
            if (text := page_text(page, code)).has_placeholders
        }
        if unfinished:
            yield f"Replace the text in square brackets in {' and '.join(sorted(unfinished))}, in the folder pages."


def _messaging_problems(email: str, phone: str) -> Iterator[str]:
    try:
        send = import_string(settings.SEND_TEXT) if settings.SEND_TEXT else None
        if send and phone:
            send(phone, TEST_MESSAGE)
            click.echo(f"A text message was sent to {phone}.")
    except Exception as error:  # noqa: BLE001 - the organiser's own code
        yield f"Text messages cannot be sent: {error}"
    try:
        if email:
            send_mail("Test", TEST_MESSAGE, None, [email])
            click.echo(f"An email was sent to {email}.")
    except (OSError, ValueError) as error:
        yield f"Email cannot be sent through {_mail_server()}: {error}"
