# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' pages. No view is ever told a choice, a reference or a code: these stay on the voter's device."""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterator
from contextlib import suppress

from django.conf import settings
from django.contrib.auth.decorators import login_required
from django.core.exceptions import MiddlewareNotUsed
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.crypto import salted_hmac
from django.views.decorators.http import require_GET, require_POST

from evote.errors import REFUSALS, NotEligible
from evote.manifest.contests import AnyContest
from voting_site.accounts.views import SIGNED_OUT
from voting_site.ballot_boxes import Place, place_of, places
from voting_site.page_context import scrutins
from voting_site.pages.counting_units import has_whole_log
from voting_site.pages.custom_pages import text_of
from voting_site.pages.offline_check_page import page_settings
from voting_site.pages.opened_ballots import note_opened, opened
from voting_site.pages.signing_out import forget_marks
from voting_site.question_text import subject_of
from voting_site.time_formatting import language

log = logging.getLogger("voting_site")

_ALWAYS = ("/office/", "/sign-out/", "/emblem", "/legal-notice/", "/personal-data/", "/accessibility/")


@require_GET
def home(request: HttpRequest) -> HttpResponse:
    """Hours, a countdown before the opening, and the way in."""
    if (
        request.GET.get("state") in SIGNED_OUT
    ):  # back from the identity provider, which knows this address alone
        return redirect(SIGNED_OUT[request.GET["state"]])
    return render(request, "home.html", {"eligibility": text_of("eligibility", language())})


@require_GET
@login_required
def dashboard(request: HttpRequest) -> HttpResponse:
    """The voter's scrutins with their states."""
    own = list(scrutins(request))
    shown = {
        "done": sum(one.state == "voted" for one in own),
        "all": len(own),
        "opened": opened(request, own),
        "without_candidates": list(_without_candidates(request)),
    }
    response = render(request, "dashboard.html", shown)
    forget_marks(response)  # every sign-in leads here
    return response


def _without_candidates(request: HttpRequest) -> Iterator[AnyContest]:
    for place in () if getattr(request.user, "is_staff", False) else places():
        with suppress(NotEligible):
            yield from map(place.contest, place.box.without_candidates(request.user.get_username()))


@require_GET
@login_required
def vote(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The three steps: choice, recap, acknowledgement. All that follows the first happens on the device."""
    others = {(one.place.name, one.contest.id): one for one in scrutins(request)}
    scrutin = others.pop((place, contest), None)
    if scrutin is None:
        raise Http404
    if scrutin.open:
        note_opened(request, scrutin)
    settings = {
        "api": scrutin.place.api,
        "election": scrutin.place.box.public.id.hex(),
        "contest": scrutin.contest.id,
        "voter": request.user.get_username(),
        "open": scrutin.open,
        "voted": scrutin.state == "voted",
        "place": scrutin.kept_place,
        "key": scrutin.kept("key"),
        # Seals a choice while the language changes. Making it again takes the session's cookie.
        "draftKey": salted_hmac(
            scrutin.url, request.session.session_key or "", algorithm="sha256"
        ).hexdigest(),
    }
    shown = {
        "scrutin": scrutin,
        "next": next((one for one in others.values() if one.open), None),
        "last": all(one.state == "voted" for one in others.values()),
        "opened": opened(request, [scrutin, *others.values()]),
        "settings": settings,
    }
    return render(request, "vote.html", shown)


@require_GET
def lists(request: HttpRequest) -> HttpResponse:
    """All contests, to be read by everybody from the sealing on."""
    bodies: dict[str, list[tuple[Place, AnyContest]]] = {}
    for place in places():
        for contest in place.box.public.manifest.contests:
            bodies.setdefault(contest.body, []).append((place, contest))
    return render(request, "lists.html", {"bodies": list(bodies.items())})


@require_GET
def contest_lists(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The lists or questions of one contest, with candidates and professions de foi."""
    found = place_of(place)
    try:
        one = found.contest(contest)
    except REFUSALS as error:
        raise Http404 from error
    shown = {"place": found, "contest": one, "only_lists": subject_of([one]) == "lists"}
    return render(request, "contest.html", shown)


@require_GET
def proof(request: HttpRequest, status: int = 200) -> HttpResponse:
    """«Preuve de vote»: the device checks a reference; this page reads no cookie."""
    settings = [page_settings(place) for place in places()]
    early = not all(map(has_whole_log, places()))
    return render(request, "proof.html", {"settings": settings, "early": early}, status=status)


def scanned(request: HttpRequest) -> HttpResponse:
    """«Preuve de vote» from a QR code. Browsers leave what is «not found» out of the history that they show."""
    return proof(request, status=404)


@require_POST
@login_required
def copied(request: HttpRequest) -> HttpResponse:
    """Note that a voter's ballot was copied and cast by somebody else before it came (A47)."""
    log.error("A ballot was copied on its way, and encrypted afresh by its voter's device.")
    return HttpResponse(status=204)


@require_GET
def advice(request: HttpRequest) -> HttpResponse:
    """How to recognise this site, and to keep a device safe."""
    return render(request, "advice.html", {"places": places()})


def vacant(respond: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Until the desk has put an election online, the site has its office and its legal pages, and nothing else."""
    if settings.ELECTIONS:
        raise MiddlewareNotUsed

    def answer(request: HttpRequest) -> HttpResponse:
        return respond(request) if request.path.startswith(_ALWAYS) else render(request, "vacant.html")

    return answer
