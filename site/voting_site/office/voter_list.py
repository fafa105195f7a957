# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of voters for the organiser and the help desk: who was reached, by provider, and a search."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress
from functools import cache, lru_cache
from typing import Any, Final

from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_http_methods

from evote._core.encoding.csv_writing import write_table
from evote._core.encoding.text_decoding import name_key
from voting_site.accounts.models import (
    accounts_with,
    active_accounts,
    by_last_name,
    getting_texts,
    read_number,
)
from voting_site.accounts.voter_usernames import username_of
from voting_site.form_validation import FormError
from voting_site.mailings import reach
from voting_site.office import voter_letters, voter_page
from voting_site.office.officer_sign_in import help_desk_or_organiser
from voting_site.office.voter_corrections_upload import correct_from_upload
from voting_site.outbox import status as outbox
from voting_site.outbox.bounces import reads_bounces
from voting_site.outbox.models import CodeReports
from voting_site.providers.texts import phone_country
from voting_site.serving.downloads import download
from voting_site.unfinished_work import unfinished_notice
from voting_site.votes import current_vote

PAGE_SIZE: Final = 50
SMALLEST_COUNTRY: Final = 10
"""Reports on sign-in codes are shown for countries with this many voters; with fewer, they tell who signed in."""
_country_of = lru_cache(maxsize=1 << 18)(phone_country)


@require_http_methods(["GET", "POST"])
@help_desk_or_organiser
def voters(request: HttpRequest) -> HttpResponse:
    """Show the totals and a list of voters, or one voter. Searches are posted, so that no URL holds a name."""
    values = request.POST if request.method == "POST" else request.GET
    if account := voter_page.account_at(values.get("account", "")):
        return voter_page.act(request, account) if request.POST else voter_page.show(request, account.pk)
    is_organiser, upload_report, upload_error = voter_page.is_organiser(request), [], ""
    if is_organiser and "source" in request.POST:
        try:
            upload_report = correct_from_upload(request)
        except FormError as error:
            upload_error = str(error)
    wanted, status = request.POST.get("number", "").replace("\0", "").strip()[:100], values.get("status", "")
    found = _search(wanted) if wanted else []
    if len(found) == 1:
        return voter_page.show(request, found[0])
    (totals, providers), unfinished = reach.totals_and_providers(), unfinished_notice()
    if wanted:
        accounts, heading = _by_name().filter(pk__in=found[: PAGE_SIZE + 1]), _("Search results")
        count = len(found[: PAGE_SIZE + 1])
    elif status in reach.LABELS:
        accounts, heading = _by_name().filter(status=status), str(reach.LABELS[status])
        count = totals[status]
    elif totals.to_fix and status != "all":
        accounts, heading = _by_name().filter(status__in=reach.TO_FIX), _("Voters who have not been reached")
        count = totals.to_fix
    else:
        accounts, heading, count = _by_name(), _("All voters"), totals.total()
    # A paginator of the accounts would read the roll again to count them.
    page = Paginator(range(count), PAGE_SIZE).get_page(values.get("page"))
    shown = accounts[page.start_index() - 1 : page.end_index()] if count else []
    context = {
        "upload_report": upload_report,
        "upload_error": upload_error,
        "wanted": wanted,
        "status": status,
        "heading": heading,
        "page": page,
        "voters": [voter_page.describe(account, in_full=is_organiser) for account in shown],
        "totals": totals,
        "providers": providers,
        "counts": reach.channel_counts(),
        "code_reports": _code_reports(),
        "reads_bounces": reads_bounces(),
        "problems": list(outbox.problems()),
        "is_organiser": is_organiser,
        "shown": str(timezone.now().timestamp()),
        "batches": voter_letters.batches(timezone.now()) if is_organiser and not unfinished else {},
        "unfinished": unfinished,
    }
    return render(request, "office/voters.html", context)


@require_GET
@help_desk_or_organiser
def unreached(request: HttpRequest) -> HttpResponse:
    """Download the voters who have not been reached, for whoever keeps the organisation's addresses."""
    in_full, accounts = voter_page.is_organiser(request), _by_name().filter(status__in=reach.TO_FIX)
    headings = {
        "number": _("Number"),
        "name": _("Name"),
        "email": _("Email"),
        "phone": _("Phone"),
        "label": _("Status"),
    }
    described = (voter_page.describe(account, in_full=in_full) for account in accounts)
    rows = [list(headings.values()), *([str(voter[name]) for name in headings] for voter in described)]
    return download(write_table(rows, separator=";", mark=True), "not-reached.csv", "text/csv")


def _by_name() -> QuerySet[Any]:
    return by_last_name(reach.with_status())


def _search(typed: str) -> list[int]:
    """Return the accounts with this number or email address, or else whose names have words that begin so."""
    # Separate queries, so that each can use its index.
    exact = [active_accounts().filter(user__username=username_of(typed))]
    if "@" in typed:
        exact.append(active_accounts().filter(user__email__iexact=typed))
    with suppress(ValueError):
        exact.append(accounts_with(read_number(typed)).exclude(identifier=None))
    found = sorted({key for accounts in exact for key in accounts.values_list("pk", flat=True)})
    if found or not (beginnings := set(name_key(typed))):
        return found

    @cache  # names repeat; SQLite cannot ignore accents
    def matched_by(name: str) -> set[str]:
        return {part for word in name_key(name) for part in beginnings if word.startswith(part)}

    return [
        key
        for key, first, last in active_accounts().values_list("pk", "user__first_name", "user__last_name")
        if matched_by(first) | matched_by(last) == beginnings
    ]


def _code_reports() -> list[CodeReports]:
    reports = CodeReports.objects.filter(vote=current_vote().key).order_by("-undelivered", "country")
    phones = active_accounts().filter(getting_texts()).values_list("phone", flat=True) if reports else ()
    sizes = Counter(map(_country_of, phones))
    return [report for report in reports if sizes[report.country] >= SMALLEST_COUNTRY]
