# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters are told about a vote that was restored from a backup, or whose database has lost data.

BAK-25: While a vote is halted, cancel-only or read-only, its pages say that it is interrupted and that ballots may be
lost. The exception is a vote without paper voting that had closed before its backup was made. No ballot is offered,
and no invitation or reminder is mailed.

BAK-26: Once a halt is lifted, the pages ask voters to sign in, and to vote again if they are not shown as having
voted. A voter without a mark is never told that they did not vote.

Spec: BAK-25, BAK-26, SRV-38
"""

from __future__ import annotations

from pathlib import Path
from typing import Literal

from evote._core.protocol.gap_answers import Gap
from evote._core.record.sealed_election_data import PublicElection
from evote.office.box.cast_stop import are_casts_stopped
from evote.storage.election.restore_marker import last_continuation, read_restored, restriction
from evote.storage.election.time_note import read_note
from evote.storage.files import is_file
from evote.web._hosting.screens.page_locale import gettext as _

RestoreState = Literal["", "halted", "stopped", "continued"]
"""The state "stopped" is read-only or cancel-only, except for an online-only vote that had closed before its backup."""


def restore_state(folder: Path, public: PublicElection) -> RestoreState:
    """Return what a restore means for an election's voters. If there was none, this looks for three files.

    Casts that are stopped (BAK-39) mean the same for them as a halt.
    """
    if are_casts_stopped(folder / "private") and not is_file(folder / "record/close.json"):
        return "halted" if restriction(folder) in ("", "halted") else "stopped"
    if restored := read_restored(folder):
        is_complete = not (restored.cause or public.in_force.paper) and is_file(folder / "record/close.json")
        if (imposed := restriction(folder)) and not is_complete:
            return "halted" if imposed == "halted" else "stopped"
        if restored.cause:  # also when it was noticed after the count, too late for a halt
            return "continued"
    return "continued" if last_continuation(public) or last_stated_loss(folder) else ""


def last_stated_loss(folder: Path) -> Gap | None:
    """Return the organiser's last answer to a gap which says that earlier data was put back."""
    note = read_note(folder)
    return next((gap for gap in reversed(note.gaps) if gap.restored), None) if note else None


def restore_notice(state: RestoreState, *, is_open: bool, is_signed_in: bool = False) -> str:
    """Return what happened, and what a voter is to do."""
    if not state:
        return ""
    if state == "halted":
        advice = _("Voting is interrupted until it is decided whether it continues. Come back later.")
    elif state == "stopped":
        advice = _("Voting cannot continue on this site. Keep your receipt, if you have one.")
    elif not is_open:
        advice = _(
            "The closing time has passed. If you voted, but are not shown as having voted when you sign in, "
            "keep your receipt and tell the organiser."
        )
    elif is_signed_in:
        advice = _("If you are not shown as having voted, vote again.")
    else:
        advice = _("Sign in. If you are not shown as having voted, vote again.")
    return _("After a technical failure, some ballots may have been lost.") + " " + advice
