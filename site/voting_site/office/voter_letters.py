# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads of voters' letters. They hold secrets, so only organisers get them, and the bureau sees each download."""

from __future__ import annotations

from datetime import datetime
from typing import Final

from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.http import require_POST

from evote.web._hosting.screens.time_formatting import from_timestamp
from voting_site.accounts.models import Account
from voting_site.mailings import individual
from voting_site.models import HelpDeskAction
from voting_site.office.officer_sign_in import help_desk_or_organiser, officer_required
from voting_site.office.voter_page import account_at, log_action
from voting_site.officer_permissions import ORGANISER
from voting_site.serving.downloads import download
from voting_site.unfinished_work import unfinished_work

BATCH_SIZE: Final = 500
"""Letters in one download, which a proxy must be willing to wait for."""


def batches(shown: datetime) -> dict[str, tuple[str, QuerySet[Account]]]:
    """Return by a key the batches of letters on offer, each with its label and voters.

    Letters made since the page was `shown` are still new, so that a second press gives the same file.
    """
    needed = individual.letter_accounts(everybody=False)
    groups = {
        "new": (
            _("Those who need one and have none yet"),
            needed.exclude(letter_made__lte=shown)[:BATCH_SIZE],
        ),
        "needed": (_("All who need one"), needed),
        "all": (_("All voters"), individual.letter_accounts(everybody=True)),
    }
    found = {}
    for key, (label, accounts) in groups.items():
        for start in range(0, count := accounts.count(), BATCH_SIZE):
            size = f"{start + 1}–{min(start + BATCH_SIZE, count)}" if count > BATCH_SIZE else count
            found[f"{key}-{start}"] = f"{label} ({size})", accounts[start : start + BATCH_SIZE]
    return found


@require_POST
@help_desk_or_organiser
@officer_required(ORGANISER)
def letters(request: HttpRequest) -> HttpResponse:
    """Download a batch of letters, or the one of the account whose primary key is given as `batch`."""
    if unfinished_work():  # that page says why there are no letters
        return redirect("callers")
    key = request.POST.get("batch", "")
    if account := account_at(key):
        accounts = [account]
    elif batch := batches(_time_shown(request)).get(key):
        accounts = list(batch[1])
    else:  # the page was out of date
        return redirect("callers")
    pdf = individual.letters_of(accounts)
    only = accounts[0] if len(accounts) == 1 else None
    log_action(request, HelpDeskAction.Kind.LETTERS, account=only, detail="" if only else str(len(accounts)))
    individual.mark_letters_made(accounts)
    return download(pdf, f"letters-{key}.pdf", "application/pdf")


def _time_shown(request: HttpRequest) -> datetime:
    try:
        return from_timestamp(float(request.POST.get("shown", "")))
    except (ValueError, OverflowError, OSError):
        return timezone.now()
