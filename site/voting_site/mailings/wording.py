# SPDX-License-Identifier: GPL-3.0-or-later
"""The wording of mailings. An organiser's text is only ever joined to ours, and never read as a template."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager
from urllib.parse import quote

from django.conf import settings
from django.contrib.auth.models import User
from django.utils.translation import gettext as _
from django.utils.translation import override

from voting_site.accounts.models import Account
from voting_site.accounts.voter_usernames import username_of, voter_id
from voting_site.elections.registry import served_elections
from voting_site.letters import Letter, letters_pdf
from voting_site.outbox.content import Route
from voting_site.outbox.messaging import by_mail, by_text
from voting_site.outbox.models import Mailing
from voting_site.page_context import has_voting_codes, overall_status
from voting_site.sign_in.codes import letter_password
from voting_site.time_formatting import day_and_time, in_language, time_with_zone, zone_words
from voting_site.votes import current_vote


def in_its_language(mailing: Mailing) -> AbstractContextManager[None]:
    """Write in the language that was chosen for a mailing, whatever the officer reads."""
    return override(mailing.language or settings.LANGUAGE_CODE)


def example_account(email: str = "voter@example.org", phone: str = "+33600000000") -> Account:
    """Return an unsaved account for a preview or a test, so that neither shows a real identifier."""
    return Account(
        user=User(username=username_of("000"), email=email, last_name="…"),
        phone=phone,
        identifier="XXXXXXXXXX",
    )


def personal_link(account: Account) -> str:
    """Return the sign-in page with the identifier after `#`, where no server or proxy logs it."""
    return f"{current_vote().url}sign-in/#id={quote(account.identifier or '', safe='')}"


def routes_for(mailing: Mailing, account: Account, *, is_personal: bool = True) -> list[Route]:
    """Return a mailing's email to a voter, then its text message, as far as the voter can get them.

    Without `is_personal` a reminder leaves the identifier out, as it must if that came by letter.
    """
    with in_its_language(mailing):
        values = {"event": _event(), "link": personal_link(account) if is_personal else current_vote().url}
        if mailing.kind == Mailing.Kind.INVITATION:
            subject, lines, short = _invitation(mailing, account, values)
        elif mailing.kind == Mailing.Kind.REMINDER:
            subject = _("Reminder: %(event)s") % values
            short = _("Voting closes on %(time)s.") % {"time": time_with_zone(overall_status().closes)}
            lines = [
                short,
                _("To vote: %(link)s") % values,
                _voting_code_notice(),
                _("If you have already voted, ignore this message."),
            ]
            short = " ".join(filter(None, (short, _voting_code_notice(), values["link"])))
        else:
            subject = _("Results: %(event)s") % values
            short = _("The results of the vote are published: %(link)s") % {
                "link": f"{current_vote().url}results/"
            }
            lines = [short]
        name = account.user.get_full_name()  # two voters may share a mailbox
        heading = "\n".join(filter(None, (values["event"], name and _("For %(name)s") % {"name": name})))
        body = "\n\n".join(filter(None, (heading, mailing.text, *lines)))
        return by_mail(account, mailing.subject or subject, body) + by_text(account, short)


def _invitation(mailing: Mailing, account: Account, values: dict[str, str]) -> tuple[str, list[str], str]:
    """Return an invitation's subject, its paragraphs, and its wording as a text message."""
    field = {
        "name": in_language(current_vote().number_name) or _("RPPS or Ordre number"),
        "number": voter_id(account.user),
    }
    number = _("%(name)s: %(number)s") % field if mailing.gives_number else ""
    update = _("The election has changed: check its hours. This message replaces any earlier one.")
    lines = [
        update if mailing.is_update else "",
        _hours(),
        _("Your personal link: %(link)s") % values,
        _("Your voter ID is %(identifier)s.") % {"identifier": account.identifier},
        number or _("To sign in, you will also need to fill in the field “%(name)s”.") % field,
        _voting_code_notice(),
    ]
    short = "\n".join(filter(None, (*lines[1:3], number, lines[-1])))
    return _("Your voter ID: %(event)s") % values, lines, short


def letters_for(invitation: Mailing, accounts: Sequence[Account]) -> bytes:
    """Return an invitation as a PDF with one page for each voter."""
    letters = [
        Letter(
            account.user.get_full_name(),
            account.identifier or "",
            personal_link(account),
            letter_password(account),
            # With the password beside it, the letter alone would be enough to vote.
            voter_id(account.user) if invitation.gives_number and not account.is_reached_by_letter else "",
            account.postal_address,
        )
        for account in accounts
    ]
    with in_its_language(invitation):
        return letters_pdf(
            letters,
            event=_event(),
            hours=_hours(),
            text=invitation.text,
            needs_voting_code=has_voting_codes(),
        )


def _voting_code_notice() -> str:
    notice = _("You also need the voting code that the election committee sends by letter.")
    return notice if has_voting_codes() else ""


def _event() -> str:
    return served_elections()[0].public.manifest.event


def _hours() -> str:
    status = overall_status()
    values = {
        "opens": day_and_time(status.opens),
        "closes": day_and_time(status.closes),
        "zone": zone_words(),
    }
    return _("You can vote from %(opens)s to %(closes)s (%(zone)s).") % values
