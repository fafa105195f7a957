# SPDX-License-Identifier: GPL-3.0-or-later
"""The view that sends a lost identifier or link again. Its answer and its work are the same for everybody (A54)."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_http_methods

from voting_site.accounts.models import Account, accounts_with, active_accounts, has_both_kinds
from voting_site.accounts.rate_limits import MAX_RECOVERIES, MAX_RECOVERIES_PER_ADDRESS, within_limit
from voting_site.outbox.messaging import send_identifier
from voting_site.sign_in.forms import AddressForm, BothNumbersForm, NumberForm
from voting_site.sign_in.links import issue_link
from voting_site.sign_in.requirements import asks_number, signs_in_by_link
from voting_site.votes import current_vote


@require_http_methods(["GET", "POST"])
def recover(request: HttpRequest) -> HttpResponse:
    """Resend a lost identifier or link to the address on file, given the voter's numbers or else that address."""
    by_link = signs_in_by_link()
    by_address = by_link or not asks_number()
    by_both = not by_address and has_both_kinds()
    form = (AddressForm if by_address else BothNumbersForm if by_both else NumberForm)(request.POST or None)
    if request.method != "POST" or not form.is_valid():
        return render(request, "accounts/recover.html", {"form": form})
    address = f"recoveries from {request.META.get('REMOTE_ADDR')}"
    if not within_limit(address, MAX_RECOVERIES_PER_ADDRESS):  # bulk requests are abuse
        return render(request, "accounts/recover.html", {"form": form, "limit": True}, status=429)
    typed = form.cleaned_data
    if by_address:
        found, wanted = _accounts_at(typed["email"]), typed["email"]
    elif by_both:
        found, wanted = _doctors_with(typed["rpps"], typed["number"])
    else:
        found, wanted = list(accounts_with(typed["number"])), typed["number"]
    limit_key = current_vote().scoped(f"recoveries {wanted.lower()}")
    recipients: list[Account | None] = [*found] if within_limit(limit_key, MAX_RECOVERIES) else []
    # Also past the limit, or a quick answer would show that different requests have counted for one account.
    for account in recipients or [None]:
        send_identifier(account, limit_key, issue_link(account) if account and by_link else "")
    lacks_one = by_both and not (typed["rpps"] and typed["number"])
    return render(
        request,
        "accounts/recovered.html",
        {"by_address": by_address, "by_both": by_both, "lacks_one": lacks_one},
    )


def _doctors_with(rpps: str, ordre_number: str) -> tuple[list[Account], str]:
    """Return the accounts all of whose numbers were typed, and the numbers under which the request is counted.

    Those are the account's own, so that varying a number that it lacks cannot pass the limit.
    """
    by_rpps = list(accounts_with(rpps)) if rpps else []
    by_ordre_number = list(accounts_with(ordre_number)) if ordre_number else []
    found = [account for account in by_rpps if account.professional_number in (ordre_number, "")]
    # Doctors of different departments share Ordre numbers, so whoever has this RPPS number is the one who asks.
    if found := found or [account for account in by_ordre_number if not account.rpps]:
        rpps, ordre_number = found[0].rpps, found[0].professional_number
    return found, f"{rpps} {ordre_number}"


def _accounts_at(address: str) -> list[Account]:
    """PostgreSQL also takes a dotless i for an i, and each such spelling would have a rate limit of its own."""
    similar = active_accounts().filter(user__email__iexact=address)
    return [account for account in similar if account.user.email.lower() == address.lower()]
