# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot check page as one HTML file with its scripts and public data embedded, for use without a network."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from functools import cache

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.timezone import now
from django.views.decorators.http import require_GET

from evote._core.record import paths
from evote.web._hosting.screens.assets import FONT, bundle_name, library_files, style_sheet
from evote.web._hosting.screens.check_page import has_whole_log, page_settings, units_of
from voting_site.elections.registry import SiteElection, served_elections
from voting_site.pages.custom_pages import emblem_file


def saved_files(served: SiteElection) -> Iterator[tuple[str, bytes]]:
    """Yield the path and content of each web API response that the offline page for checking ballots embeds.

    The log and the closing (CKP-1) are included only once the vote is closed: an earlier copy would report later
    ballots as missing.
    """
    election = served.public
    record = served.record
    yield "election", json.dumps({"amendments": len(election.amendments), "phase": served.phase}).encode()
    for name in (paths.SEAL, paths.MANIFEST, paths.KEYS):
        yield name, record.bytes_of(name)
    names = [paths.amendment_path(number) for number in range(1, len(election.amendments) + 1)]
    if has_whole_log(served):
        files = record.while_still(lambda: list(record.log_files(election)))  # the count appends to the log
        yield from ((f"record/{name}", data) for name, data in files)
    for name in names:
        yield f"record/{name}", record.bytes_of(name)


@cache
def script_url() -> str:
    """Return the check page's bundle as a `data:` URL."""
    return data_url(library_files()[bundle_name("proof.js")].read_bytes(), "text/javascript")


def data_url(data: bytes, kind: str) -> str:
    """Encode bytes of a media type as a `data:` URL."""
    return f"data:{kind};base64,{base64.b64encode(data).decode()}"


@require_GET
def offline(request: HttpRequest) -> HttpResponse:
    """Serve as a download the self-contained HTML page with which voters can check their ballot offline."""
    elections = [
        page_settings(served)
        | {"files": {name: base64.b64encode(data).decode() for name, data in saved_files(served)}}
        | {"units": units_of(served) if has_whole_log(served) else ()}
        for served in served_elections()
    ]
    font = data_url(library_files()[FONT].read_bytes(), "font/woff2")
    page = {
        "settings": elections,
        "script": script_url(),
        "sheet": style_sheet(settings.ACCENT).replace(f"/static/{FONT}", font),
        "emblem": data_url(*emblem_file()),
        "served_elections": served_elections(),
        "saved": now(),
        "early": not all(map(has_whole_log, served_elections())),
    }
    response = render(request, "offline.html", page)
    response["Content-Disposition"] = 'attachment; filename="proof-of-vote.html"'
    return response
