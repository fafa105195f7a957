# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' pages. No view is ever told a choice, a reference or a code: these stay on the voter's device."""

from __future__ import annotations

import json
import logging

from django.contrib.auth.decorators import login_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.crypto import salted_hmac
from django.views.decorators.http import require_GET, require_POST

from evote.errors import REFUSALS
from voting_site.box import Place, places
from voting_site.context import Scrutin, scrutins
from voting_site.offline import has_whole_log

log = logging.getLogger("voting_site")


def place_of(name: str) -> Place:
    """Return the election with this name in addresses."""
    for place in places():
        if place.name == name:
            return place
    raise Http404


@require_GET
def home(request: HttpRequest) -> HttpResponse:
    """Hours, a countdown before the opening, and the way in."""
    return render(request, "home.html")


@require_GET
@login_required
def dashboard(request: HttpRequest) -> HttpResponse:
    """The voter's scrutins with their states."""
    return render(request, "dashboard.html")


@require_GET
@login_required
def vote(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The three steps: list, recap, acknowledgement. All that follows the first happens on the device."""
    mine = [one for one in scrutins(request) if (one.place.name, one.contest.id) == (place, contest)]
    if not mine:
        raise Http404
    scrutin = mine[0]
    others = [one for one in scrutins(request) if one.state != "voted" and one.url != scrutin.url]
    settings = {
        "api": scrutin.place.api,
        "election": scrutin.place.box.public.id.hex(),
        "contest": scrutin.contest.id,
        "voter": request.user.get_username(),
        "voted": scrutin.state == "voted",
        "place": kept_ballots("place", scrutin, request.user.get_username()),
        "key": kept_ballots("key", scrutin, request.user.get_username()),
    }
    return render(request, "vote.html", {"scrutin": scrutin, "next": others[:1], "settings": settings})


def kept_ballots(what: str, scrutin: Scrutin, voter: str) -> str:
    """Return place or key of the ballots that a browser keeps for a voter; it tells nobody whose they are."""
    whose = json.dumps([scrutin.place.box.public.id.hex(), scrutin.contest.id, voter])
    return salted_hmac(f"{what} of kept ballots", whose, algorithm="sha256").hexdigest()


@require_GET
def lists(request: HttpRequest) -> HttpResponse:
    """All contests, to be read by everybody from the sealing on."""
    return render(request, "lists.html", {"places": places()})


@require_GET
def contest_lists(request: HttpRequest, place: str, contest: str) -> HttpResponse:
    """The lists of one contest with candidates and professions de foi."""
    found = place_of(place)
    try:
        return render(request, "contest.html", {"place": found, "contest": found.contest(contest)})
    except REFUSALS as error:
        raise Http404 from error


@require_GET
def proof(request: HttpRequest, status: int = 200) -> HttpResponse:
    """«Preuve de vote»: the device checks a reference; this page reads no cookie."""
    settings = [{"api": place.api, "election": place.box.public.id.hex()} for place in places()]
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
