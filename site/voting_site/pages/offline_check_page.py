# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot check page as one HTML file with its scripts and public data embedded, for use without a network."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterator
from functools import cache

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.safestring import SafeString, mark_safe
from django.utils.timezone import now
from django.views.decorators.http import require_GET

from evote.box import Phase
from evote.errors import EvoteError
from evote.frontend.text import read_contest_result
from evote.record import paths
from voting_site.asset_digests import FONT, script_names, static_file, style_sheet
from voting_site.elections.registry import ServedElection, served_elections
from voting_site.pages.ballot_counting_unit_lookup import has_whole_log, units_of
from voting_site.pages.custom_pages import emblem_file

_IMPORT = re.compile(r'(from |import\()"(\./|/static/)([^"]+\.js)"')


def page_settings(served: ServedElection) -> dict[str, object]:
    """Return the data about one election that the script of the page for checking a cast ballot needs."""
    counted = served.phase == Phase.TALLIED
    return {
        "api": served.api,
        "election": served.public.id.hex(),
        "counted": counted,
        "withheld": _withheld(served) if counted else [],
    }


def _withheld(served: ServedElection) -> list[str] | None:
    """Return the ids of the contests left undecrypted because too few ballots were cast to keep votes secret.

    Return None if the results cannot be read. Spec: SUM-2.
    """
    election = served.public
    at_risk = (contest for contest in election.manifest.contests if not contest.accept_small)
    try:
        return [
            contest.id
            for contest in at_risk
            if read_contest_result(served.record, election, contest).is_withheld
        ]
    except EvoteError:  # ballots can still be checked
        return None


def saved_files(served: ServedElection) -> Iterator[tuple[str, bytes]]:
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
def import_map() -> SafeString:
    """Return an import map that embeds every JavaScript module as a `data:` URL under its name."""
    modules = {}
    for name in script_names():
        source = import_by_name(
            static_file(name).read_text(encoding="utf-8"), folder=name[: name.rindex("/") + 1]
        )
        modules[name] = data_url(source.encode(), "text/javascript")
    return mark_safe(json.dumps({"imports": modules}))  # noqa: S308 - names of our files, and base64


def data_url(data: bytes, kind: str) -> str:
    """Encode bytes of a media type as a `data:` URL."""
    return f"data:{kind};base64,{base64.b64encode(data).decode()}"


def import_by_name(source: str, folder: str) -> str:
    """Rewrite a JavaScript module's relative imports to import map names, since `data:` modules cannot use them."""
    return _IMPORT.sub(lambda found: f'{found[1]}"{folder if found[2] == "./" else ""}{found[3]}"', source)


@require_GET
def offline(request: HttpRequest) -> HttpResponse:
    """Serve as a download the self-contained HTML page with which voters can check their ballot offline."""
    elections = [
        page_settings(served)
        | {"files": {name: base64.b64encode(data).decode() for name, data in saved_files(served)}}
        | {"units": units_of(served) if has_whole_log(served) else ()}
        for served in served_elections()
    ]
    font = data_url(static_file(FONT).read_bytes(), "font/woff2")
    page = {
        "settings": elections,
        "programs": import_map(),
        "sheet": style_sheet(settings.ACCENT).replace(f"/static/{FONT}", font),
        "emblem": data_url(*emblem_file()),
        "served_elections": served_elections(),
        "saved": now(),
        "early": not all(map(has_whole_log, served_elections())),
    }
    response = render(request, "offline.html", page)
    response["Content-Disposition"] = 'attachment; filename="proof-of-vote.html"'
    return response
