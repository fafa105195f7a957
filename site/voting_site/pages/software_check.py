# SPDX-License-Identifier: GPL-3.0-or-later
"""«Check the software»: the digests of what runs here, and how to compare them."""

from __future__ import annotations

from functools import cache

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_GET

from evote.software import software
from voting_site.asset_digests import program_names, sha256_of, site_digest
from voting_site.ballot_boxes import places

running = cache(software)  # a later change on the disk is the integrity check's to find


@require_GET
def program(request: HttpRequest) -> HttpResponse:
    """The digests, for voters and the press."""
    shown = {
        "elections": [place.box.public for place in places()],
        "running": running(),
        "site_digest": site_digest(),
        "files": [(name, sha256_of(name)) for name in program_names()],
    }
    return render(request, "program.html", shown)


@require_GET
def checksums(request: HttpRequest) -> HttpResponse:
    """The scripts' digests, for `sha256sum --check`."""
    lines = (f"{sha256_of(name)}  static/{name}\n" for name in program_names())
    return HttpResponse("".join(lines), content_type="text/plain; charset=utf-8")
