# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages on which the organiser or the bureau writes to voters."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, Final

from django.core.exceptions import ValidationError
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import gettext as _
from django.views.decorators.http import require_http_methods

from evote.storage.tables.people.email_addresses import mail_address
from evote.web._hosting.screens.time_formatting import duration
from voting_site.accounts.models import sends_texts
from voting_site.accounts.rate_limits import MAX_TEST_MESSAGES, within_limit
from voting_site.mailings import control, reach, retries, scheduling, summary, wording
from voting_site.mailings.forms import MailingForm
from voting_site.mailings.progress import progress_of
from voting_site.office.officer_sign_in import bureau_or_organiser
from voting_site.outbox import status as outbox
from voting_site.outbox.letterhead import as_test
from voting_site.outbox.messaging import send_and_wait
from voting_site.outbox.models import PENDING, TEXT, Mailing, State
from voting_site.providers.texts import can_receive_texts, text_parts
from voting_site.unfinished_work import unfinished_notice
from voting_site.votes import current_vote

_WRITTEN_KINDS: Final = ("invitation", "reminder", "extension", "resumption", "results")
"""The site sends the other kinds by itself."""


@require_http_methods(["GET", "POST"])
@bureau_or_organiser
def mailings(request: HttpRequest) -> HttpResponse:
    """List the vote's mailings with their totals; stop or retry one, or try the providers again."""
    if request.method == "POST":
        if "resume" in request.POST:
            outbox.resume_all()
        if "repeat" in request.POST:
            control.repeat_invitations(bounced=request.POST["repeat"] == "bounced")
        outcome = "?not-retried" if "retry" in request.POST else ""
        for mailing in Mailing.objects.filter(vote=current_vote().key):
            if str(mailing.pk) == request.POST.get("stop") and progress_of(mailing).is_pending:
                control.recall(mailing)
            if str(mailing.pk) == request.POST.get("retry") and retries.can_retry(mailing):
                outbox.resume_all()
                retries.retry(mailing)
                outcome = "?retried"
        return redirect(reverse("mailings") + outcome)
    context = {
        "problems": list(outbox.problems()),
        "unfinished": unfinished_notice(),
        "invitation": _describe(control.invitation()),
        "totals": reach.totals(),
        "reminders": [*map(_describe, control.vote_mailings(Mailing.Kind.REMINDER))],
        "untold": scheduling.untold_news(),
        "news": [
            _describe(mailing)
            for kind in ("restore", "closing", "no-result", "extension", "resumption")
            for mailing in control.vote_mailings(kind)
        ],
        "announcements": [*map(_describe, control.vote_mailings(Mailing.Kind.RESULTS))],
    }
    return render(request, "office/mailings.html", context)


def _describe(mailing: Mailing) -> dict[str, Any]:
    shown, missed = summary.describe(mailing), summary.voters_without(mailing)
    unlisted = shown["progress"].unconfirmed + shown["progress"].unreachable - len(missed)
    return shown | {"can_retry": retries.can_retry(mailing), "missed": missed, "unlisted": unlisted}


@require_http_methods(["GET", "POST"])
@bureau_or_organiser
def compose(request: HttpRequest, kind: str) -> HttpResponse:
    """Write a mailing beside its preview, try it on oneself, and send it now or at a date."""
    if kind not in _WRITTEN_KINDS:
        raise Http404
    mailing = control.draft(kind)
    unsaved = f"mailing {mailing.vote} {kind}"  # what was previewed outlasts a change of language
    form = MailingForm(request.POST or request.session.get(unsaved), mailing)
    name = request.user.get_username()
    if form.is_valid():
        request.session[unsaved] = {field: form.data.get(field, "") for field in form.fields}
    recipient = request.POST.get("recipient", name if "@" in name else "").strip()[:254]
    context: dict[str, Any] = {
        "form": form,
        "kind": kind,
        "title": summary.TITLES[kind],
        "recipient": recipient,
    }
    if form.is_valid() and "test" in request.POST:
        context["is_sent"], context["test"] = _send_test(mailing, recipient, name)
    elif form.is_valid() and not {"send", "save"}.isdisjoint(request.POST):
        try:
            (scheduling.order if "send" in request.POST else control.save_wording)(mailing)
            del request.session[unsaved]
            return redirect(reverse("mailings") + "?saved" * ("save" in request.POST))
        except control.MailingRefused as error:
            form.add_error("start", str(error))
    counts = reach.channel_counts()
    email, *texts = wording.routes_for(mailing, wording.example_account())
    minutes = max(
        outbox.minutes_for(counts.both + counts.email_only), outbox.minutes_for(counts.text_only, TEXT)
    )
    context |= {
        "email": email,
        "texts": [(text.body, text_parts(text.body)) for text in texts if counts.text_only],
        "sends_texts": sends_texts(),
        "counts": counts,
        "totals": reach.totals(),
        "duration": minutes > 1 and duration(minutes),
    }
    return render(request, "office/compose.html", context)


def _send_test(mailing: Mailing, recipient: str, officer: str) -> tuple[bool, str]:
    """Send a mailing to one typed address or phone; return whether it was sent, and a sentence."""
    try:
        account = wording.example_account(mail_address(recipient), "")
    except (ValueError, ValidationError):
        account = wording.example_account("", recipient if can_receive_texts(recipient) else "")
    if not (routes := wording.routes_for(mailing, account)):
        return False, _("Nothing was sent. Type one email address, such as name@example.org.")
    if not within_limit(f"tests of {officer}", MAX_TEST_MESSAGES):
        return False, _("Too many attempts. Try again in an hour.")
    if current_vote().rehearsal:
        return False, _("A rehearsal sends no mailing.")
    state = send_and_wait(replace(routes[0], subject=as_test(routes[0].subject)))
    if state == State.SENT:
        return True, _("The test was sent to %(recipient)s.") % {"recipient": recipient}
    if state in PENDING:
        return False, " ".join((_("The test is waiting to be sent."), *outbox.problems()))
    if state != State.BOUNCED:
        return False, _("The provider did not confirm that it took the test.")
    return False, _("The provider did not confirm that it took the test. Check the address.")
