# SPDX-License-Identifier: GPL-3.0-or-later
"""«Preuve de vote» as one file: page, programs and public files, to be opened without a network."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterator
from functools import cache, partial

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.safestring import SafeString, mark_safe
from django.utils.timezone import now
from django.views.decorators.http import require_GET

from evote.board.record_folder import log_key
from evote.box import Phase
from evote.documents.record_data import read_contest_result
from evote.errors import EvoteError
from evote.record import layout
from evote.record.checkpoint import Checkpoint
from evote.record.log_tiles import CHECKPOINT, entries_path, tile_path, tile_widths
from voting_site.asset_digests import FONT, program_names, static_file, style_sheet
from voting_site.ballot_boxes import Place, places
from voting_site.pages.counting_units import has_whole_log, units_of
from voting_site.pages.custom_pages import emblem_file

_IMPORT = re.compile(r'(from |import\()"(\./|/static/)([^"]+\.js)"')


def page_settings(place: Place) -> dict[str, object]:
    """Return what the page that checks ballots needs to know of an election."""
    counted = place.box.phase == Phase.TALLIED
    return {
        "api": place.api,
        "election": place.box.public.id.hex(),
        "counted": counted,
        "withheld": _withheld(place) if counted else [],
    }


def _withheld(place: Place) -> list[str] | None:
    """Return the ids of the contests with too few ballots to be opened (SUM-2); None if that cannot be read."""
    election = place.box.public
    at_risk = (one for one in election.manifest.contests if not one.accept_small)
    try:
        return [one.id for one in at_risk if read_contest_result(place.record, election, one).is_withheld]
    except EvoteError:  # ballots can still be checked
        return None


def saved_files(place: Place) -> Iterator[tuple[str, bytes]]:
    """Yield what the page asks the web API for, by its path there.

    The log is with it once the vote is closed. An earlier one would call ballots missing that came later.
    """
    election = place.box.public
    record = place.record
    yield "election", json.dumps({"amendments": len(election.amendments), "phase": place.box.phase}).encode()
    for name in (layout.SEAL, layout.MANIFEST, layout.KEYS):
        yield name, record.bytes_of(name)
    names = [layout.amendment_path(number) for number in range(1, len(election.amendments) + 1)]
    if has_whole_log(place):
        note = record.bytes_of(CHECKPOINT)
        yield f"record/{CHECKPOINT}", note
        size = Checkpoint.from_note(note, log_key(election)).size
        names += [
            path(number, width)
            for path in (partial(tile_path, 0), entries_path)
            for number, width in tile_widths(size)
        ]
    for name in names:
        yield f"record/{name}", record.bytes_of(name)


@cache
def programs() -> SafeString:
    """Return an import map that holds all modules of the page itself, each under its name."""
    modules = {}
    for name in program_names():
        source = import_by_name(
            static_file(name).read_text(encoding="utf-8"), beside=name[: name.rindex("/") + 1]
        )
        modules[name] = as_address(source.encode(), "text/javascript")
    return mark_safe(json.dumps({"imports": modules}))  # noqa: S308 - names of our files, and base64


def as_address(data: bytes, kind: str) -> str:
    """Return a file as a `data:` address."""
    return f"data:{kind};base64,{base64.b64encode(data).decode()}"


def import_by_name(source: str, beside: str) -> str:
    """Let a module import others by their names instead of their addresses, which it has none of."""
    return _IMPORT.sub(lambda found: f'{found[1]}"{beside if found[2] == "./" else ""}{found[3]}"', source)


@require_GET
def offline(request: HttpRequest) -> HttpResponse:
    """Return the page as a download."""
    elections = [
        page_settings(place)
        | {"files": {name: base64.b64encode(data).decode() for name, data in saved_files(place)}}
        | {"units": units_of(place) if has_whole_log(place) else ()}
        for place in places()
    ]
    font = as_address(static_file(FONT).read_bytes(), "font/woff2")
    page = {
        "settings": elections,
        "programs": programs(),
        "sheet": style_sheet(settings.ACCENT).replace(f"/static/{FONT}", font),
        "emblem": as_address(*emblem_file()),
        "places": places(),
        "saved": now(),
        "early": not all(map(has_whole_log, places())),
    }
    response = render(request, "offline.html", page)
    response["Content-Disposition"] = 'attachment; filename="proof-of-vote.html"'
    return response
