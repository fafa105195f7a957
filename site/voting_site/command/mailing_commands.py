# SPDX-License-Identifier: GPL-3.0-or-later
"""What `evote-site invite`, `remind`, `announce` and `letters` do. Import it after Django is set up."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Final

import click
from django.conf import settings
from django.utils.translation import override

from evote._core.encoding.text_decoding import decode_text_file
from evote.cli.terminal.i18n import language_in_use, translated
from evote.frontend.files import write_durably
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.files import read_bounded
from evote.web._hosting.screens.time_formatting import time_with_zone
from voting_site.accounts.models import Account
from voting_site.mailings import control, individual, reach, scheduling, wording
from voting_site.mailings.forms import MailingForm
from voting_site.management.terminal_progress import showing_progress
from voting_site.management.vote_option import chosen_vote
from voting_site.models import HelpDeskAction
from voting_site.outbox import status as outbox
from voting_site.outbox.models import Mailing
from voting_site.unfinished_work import unfinished_notice
from voting_site.votes import Vote, using_vote

_MAX_TEXT_BYTES: Final = 1 << 16
_LETTERS_PER_FILE: Final = 2000  # a file takes about 50 kB of memory for each


def order_mailing(
    kind: str, *, vote: str, text: Path | None, preview: bool, **fields: str | bool | None
) -> None:
    """Schedule a mailing, or only print it. `fields` are those of `MailingForm`; None keeps what is stored."""
    with using_vote(_online_vote(vote)) as chosen, override(language_in_use()):
        mailing = control.draft(kind)
        stored = {
            "subject": mailing.subject,
            "text": decode_text_file(read_bounded(text, _MAX_TEXT_BYTES), str(text), "ANS-6")
            if text
            else mailing.text,
            "language": mailing.language or settings.LANGUAGE_CODE,
        }
        form = MailingForm(
            stored | {name: value for name, value in fields.items() if value is not None}, mailing
        )
        for name, errors in form.errors.items():
            option, example = (
                ("at", translated(" For example: 2027-03-17 09:00")) if name == "start" else (name, "")
            )
            raise click.ClickException(
                translated("--{option}: {error}{example}", option=option, error=errors[0], example=example)
            )
        if preview:
            email = wording.routes_for(mailing, wording.example_account())[0]
            click.echo(f"{email.subject}\n\n{email.body}")
            return
        try:
            scheduling.order(mailing)
        except control.MailingRefused as error:
            raise click.ClickException(translated(error)) from None
        if kind == Mailing.Kind.INVITATION:
            click.echo(
                translated("Voters who have yet to be invited: {count}.", count=reach.totals()["uninvited"])
            )
        condition = (
            ""
            if scheduling.when_allowed(kind) == "now"
            else translated(", or as soon after as the election allows")
        )
        click.echo(
            translated(
                "Scheduled for {time}{condition}.", time=time_with_zone(mailing.start), condition=condition
            )
        )
        click.echo(
            translated(
                "The running site sends it, and shows totals at {url}", url=f"{chosen.url}bureau/messages/"
            )
        )
        for sentence in filter(None, [unfinished_notice(language=language_in_use()), *outbox.problems()]):
            click.echo(translated("Note: {sentence}", sentence=sentence), err=True)


def write_letters(file: Path, *, vote: str, everybody: bool) -> None:
    """Write voters' letters to a PDF that only its owner can read; if they are many, to numbered files beside it."""
    verify_outside_record(file)
    with using_vote(_online_vote(vote)) as chosen:
        if notice := unfinished_notice(language=language_in_use()):
            raise click.ClickException(notice)
        accounts = individual.letter_accounts(everybody=everybody)
        if not (keys := list(accounts.values_list("pk", flat=True))):
            advice = (
                translated("No voter has an account.")
                if everybody
                else translated("No voter needs a letter. For everybody, add --all.")
            )
            raise click.ClickException(advice)
        for number, start in enumerate(range(0, len(keys), _LETTERS_PER_FILE), 1):
            path = file.with_stem(f"{file.stem}-{number:03}") if len(keys) > _LETTERS_PER_FILE else file
            _write_letter_file(
                path, list(accounts.filter(pk__in=keys[start : start + _LETTERS_PER_FILE])), chosen
            )


def _write_letter_file(file: Path, accounts: Sequence[Account], vote: Vote) -> None:
    with showing_progress(translated("Making the letters")):
        write_durably(file, individual.letters_of(accounts), mode=0o600)
    HelpDeskAction.objects.create(vote=vote.key, deed=HelpDeskAction.Kind.LETTERS, detail=str(len(accounts)))
    individual.mark_letters_made(accounts)
    click.echo(
        translated(
            "Letters in {file}: {count}. The file is secret; delete it once it is printed.",
            file=file,
            count=len(accounts),
        )
    )


def _online_vote(name: str) -> Vote:
    if not (vote := chosen_vote(name)).folders:
        raise click.ClickException(translated("No vote is online on this site."))
    return vote
