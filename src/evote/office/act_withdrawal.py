# SPDX-License-Identifier: GPL-3.0-or-later
"""Withdrawing a proposed act (seal, opening, amendment, closing or minutes) before it takes effect.

Spec: ACT-8
"""

from __future__ import annotations

import time
from typing import Final

from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.signed_acts import Closing
from evote.errors import StateError
from evote.office.amendments import is_appliable
from evote.office.box import locks
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.vote_opening_and_closing import is_pending_closing_valid
from evote.office.ceremony.share_check_and_destruction import read_destructions
from evote.office.count.proposed_paper_act import is_obsolete
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.setup.sealing import PROPOSED_KEYS
from evote.office.trustee.unrecorded_acts import complete_proposed_minutes, note_signers
from evote.storage.election.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    SEAL,
    ActsFolder,
    amendment_number,
    paper_number,
)
from evote.storage.election.operations_journal import SERVICE, Journal
from evote.storage.election.paper_sheets_marker import are_sheets_fetched
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_copies import copy_step_files
from evote.storage.file_location_type import Location
from evote.storage.files import remove_tree

_MAX_CLOCK_SKEW: Final = 300  # seconds; trustees refuse an act that is dated later (ACT-12)
_COMMANDS: Final = {SEAL: "seal", OPEN: "open", CLOSE: "close", MINUTES: "tally finish"}


def withdraw_act(
    directory: Location, name: str, *, actor: str = SERVICE, reason: str = "", now: float | None = None
) -> None:
    """Cancel a proposed seal, opening, amendment, closing or minutes, with its signatures; publish `reason`.

    Raises:
        StateError: The act is not pending, or a lawful quorum has signed it and it can still be put into force; or a
            signer of the minutes has destroyed their share and could not sign again (ACT-8).
        ParameterError: The name is unknown (ACT-8).

    Spec: ACT-8, ACT-11
    """
    folder, private = ActsFolder(directory), ElectionFolder(directory).private
    moment = time.time() if now is None else now
    with locks.all_locks(private):
        detail = withdrawal(name, folder.read_any(name))
        if folder.is_in_force(name):
            raise StateError("The act {name} is in force and final.", name=name, check="ACT-8", subject=name)
        signed = not folder.collect(name, folder.election_of(name).keys).need
        if signed and not folder.is_withdrawn(name) and _can_be_put_into_force(directory, name, moment):
            raise signed_by_quorum_error(name)
        if name == CLOSE:
            _verify_no_sheets(folder, moment)
        if name == MINUTES:
            _verify_no_share_destroyed(folder)
            Remarks(directory).save_for_next_proposal()
        Journal(private).record(
            "act-withdrawn",
            actor=actor,
            now=moment,
            reason=reason,
            detail=detail,
            once=True,
        )
        note_signers(folder, name)  # only now, or the act could still enter the record
        folder.clear(name)
        if name == SEAL:
            remove_tree(private / PROPOSED_KEYS)
        else:  # casts may resume, and a restore must not take the withdrawn closing for the last word
            copy_step_files(private)
    complete_proposed_minutes(directory, actor=actor, now=moment)


def signed_by_quorum_error(name: str) -> StateError:
    """Return the refusal to withdraw an act that can be put into force."""
    return StateError(
        "A lawful quorum has signed the act {name}; put it into force.",
        name=name,
        check="ACT-8",
        subject=name,
    )


def _verify_no_sheets(folder: ActsFolder, now: float) -> None:
    """Keep a closing whose digest is on the sheets of a paper vote, unless nobody could sign or apply it (PAP-2)."""
    closing, directory = folder.read(CLOSE, Closing), folder.directory
    if (
        are_sheets_fetched(ElectionFolder(directory).private, closing)
        and closing.time <= now + _MAX_CLOCK_SKEW
        and not folder.is_withdrawn(CLOSE)
        and _can_be_put_into_force(directory, CLOSE, now)
    ):
        raise StateError(
            "The attendance list for the paper vote was made from this closing, so it cannot be withdrawn.",
            check="PAP-2",
            subject=CLOSE,
        )


def _verify_no_share_destroyed(folder: ActsFolder) -> None:
    """Raise `StateError` if a trustee may have destroyed their key share, and so could not sign new minutes."""
    destroyed, unread = read_destructions(folder.directory, folder.record.election())
    if unread:
        raise StateError(
            "A share may have been destroyed, so the minutes stand until this statement is explained: {sentence}",
            sentence=unread[0],
            check="ACT-8",
            subject=MINUTES,
        )
    if destroyed:
        raise StateError(
            "{trustee} signed, then destroyed their share and cannot sign again, so the minutes must stand.",
            trustee=destroyed[0].trustee,
            check="ACT-8",
            subject=MINUTES,
        )


def _can_be_put_into_force(directory: Location, name: str, now: float) -> bool:
    """Tell whether an act that the bureau has signed, such as an amendment or the closing, can still take effect.

    If it cannot, it must be withdrawn.
    """
    if amendment_number(name):
        return is_appliable(directory, name, now)
    if paper_number(name):
        return not is_obsolete(ActsFolder(directory), name)
    if name != CLOSE:
        return True
    with BoxContext.open(directory, clock=lambda: now) as context:
        return is_pending_closing_valid(context)


def office_command(name: str) -> str:
    """Return the `evote` subcommand that makes a proposed act (seal, opening, closing and so on) take effect."""
    if paper_number(name):
        return "tally start"
    return _COMMANDS.get(name, "amend apply")
