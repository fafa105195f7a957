# SPDX-License-Identifier: GPL-3.0-or-later
"""What the page that checks a ballot is told of an election.

That includes the counting unit of every entry of the public log, from which the page names a ballot's contest and
section. A browser reads the whole list, so the server does not learn which ballot it looks for. Like a tracking code,
the list is a label and no evidence.
"""

from __future__ import annotations

import json
import logging
from collections.abc import Iterable
from threading import Lock
from weakref import WeakKeyDictionary

from evote.errors import EvoteError
from evote.office.box.election_phase import Phase
from evote.office.documents.record_reader import read_contest_result
from evote.web._hosting.screens.shown_election import ShownElection

log = logging.getLogger("evote.web")
_reading = Lock()  # reading every ballot takes seconds, and many voters may ask at once
_units = WeakKeyDictionary[ShownElection, tuple[bytes, tuple[int, ...]]]()
"""With the log's head. An election holds its vote's secrets, which must not outlast the closing of its file."""


def page_settings(served: ShownElection) -> dict[str, object]:
    """Return the data about one election that the script of the page for checking a cast ballot needs."""
    counted = served.phase == Phase.TALLIED
    return {
        "api": served.api,
        "election": served.public.id.hex(),
        "counted": counted,
        "withheld": _withheld(served) if counted else [],
    }


def _withheld(served: ShownElection) -> list[str] | None:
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


def has_whole_log(served: ShownElection) -> bool:
    """Tell whether the vote is closed, so that the public log holds every ballot."""
    return served.phase in (Phase.CLOSED, Phase.TALLIED)


def units_of(served: ShownElection) -> tuple[int, ...]:
    """Return, for each entry of the public log, its ballot's counting unit (a group of ballots tallied together).

    A unit is given as an index into the manifest's units, and -1 marks an entry that is not a ballot.

    The list is empty while the log is not public (WEB-5), or if its ballots cannot be read.
    """
    if not has_whole_log(served) and served.public.manifest.publication.audience != "public":
        return ()
    try:
        with _reading:
            return served.record.while_still(lambda: _kept_units(served))
    except EvoteError as error:  # only labels are missing; ballots can still be checked
        log.error("The ballots of the log cannot be read: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        return ()


def _kept_units(served: ShownElection) -> tuple[int, ...]:
    """Read the log again only when it has grown."""
    head = served.record.head()
    if (kept := _units.get(served)) is None or kept[0] != head:
        kept = _units[served] = (head, _read_units(served))
    return kept[1]


def _read_units(served: ShownElection) -> tuple[int, ...]:
    election = served.public
    indexes = {unit.id: index for index, unit in enumerate(election.manifest.counting.units)}
    ballots = (item.ballot for item in served.record.log(election).items())
    return tuple(indexes[json.loads(ballot)["unit"]] if ballot else -1 for ballot in ballots)


def units_as_json(elections: Iterable[ShownElection]) -> str:
    """Return `units_of` each election by its id, as the page reads it from `proof/units.json`."""
    return json.dumps(
        {served.public.id.hex(): units_of(served) for served in elections}, separators=(",", ":")
    )
