# SPDX-License-Identifier: GPL-3.0-or-later
"""The counting unit of every entry of a public log, from which the check page names a ballot's contest and section.

A browser reads the whole list, so the site does not learn which ballot it looks for. Like a tracking code, the list
is a label and no evidence.
"""

from __future__ import annotations

import json
import logging
from functools import lru_cache
from threading import Lock

from django.http import HttpRequest, JsonResponse
from django.views.decorators.http import require_GET

from evote.box import Phase
from evote.errors import EvoteError
from voting_site.elections.registry import ServedElection, served_elections

log = logging.getLogger("voting_site")
_reading = Lock()  # reading every ballot takes seconds, and many voters may ask at once


def has_whole_log(served: ServedElection) -> bool:
    """Tell whether the vote is closed, so that the public log holds every ballot."""
    return served.phase in (Phase.CLOSED, Phase.TALLIED)


def units_of(served: ServedElection) -> tuple[int, ...]:
    """Return, for each entry of the public log, its ballot's counting unit (a group of ballots tallied together).

    A unit is given as an index into the manifest's units, and -1 marks an entry that is not a ballot.

    The list is empty while the log is not public (WEB-5), or if its ballots cannot be read.
    """
    if not has_whole_log(served) and served.public.manifest.publication.audience != "public":
        return ()
    try:
        with _reading:
            return served.record.while_still(lambda: _read_units(served, served.record.head()))
    except EvoteError as error:
        log.error("The ballots of the log cannot be read: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        return ()


@lru_cache(maxsize=16)
def _read_units(served: ServedElection, _head: bytes) -> tuple[int, ...]:
    """Read `units_of`. `_head` is only the cache key, so the log is read again when it grows."""
    election = served.public
    indexes = {unit.id: index for index, unit in enumerate(election.manifest.counting.units)}
    ballots = (item.ballot for item in served.record.log(election).items())
    return tuple(indexes[json.loads(ballot)["unit"]] if ballot else -1 for ballot in ballots)


@require_GET
def units(request: HttpRequest) -> JsonResponse:
    """Return as JSON, by election id, the counting unit (group tallied together) of each ballot in the public log."""
    lists = {served.public.id.hex(): units_of(served) for served in served_elections()}
    return JsonResponse(lists, json_dumps_params={"separators": (",", ":")})
