# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking what a vote is made from. Each refusal names the argument at fault."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from types import NoneType
from typing import Any, Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.validation import undrawn, verify_election
from evote.errors import REFUSALS, EvoteError, ParameterError, about_argument, verify_type
from evote.keys.dkg.session_parameters import verify_dkg_size, verify_trustee_names
from evote.office.organiser_api import Office
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.program_rows import ProgramRows
from evote.office.readers.roll.reading import read_roll
from evote.office.readers.table_input import list_rows
from evote.office.remote.exchange import Exchange
from evote.office.setup.voter_numbers import made_up_numbers
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file
from evote.web.elections.callbacks import synchronous
from evote.web.elections.site_settings import SiteSettings, is_name
from evote.web.elections.votes import Votes

Voters = Mapping[Any, str] | Iterable[Mapping[str, object]]
_ARGUMENT_BY_RULE: Final = {
    "BOX-1": "voters",
    "PRX-2": "voters",
    "MAN-14": "prepare",
    "BAK-43": "backups",
    "REF-8": "url",
    "WGT-9": "voters",
}


def verify_name(name: object) -> None:
    """Raise `ParameterError` unless a vote could have this name."""
    if not is_name(name):
        raise ParameterError(
            "{name} cannot be a vote's name: use 1 to 64 small letters, digits, hyphens and underscores, "
            "and begin with a letter or digit.",
            name=repr(name)[:80],
            argument="name",
        )


def checked_draft(settings: SiteSettings, draft: Draft) -> Draft:
    """Return the draft to store, if the scheduler could run it."""
    with about_argument("draft"):
        verify_type("draft", draft, Draft)
        if not draft.policy.is_server_held:  # the scheduler will invite all the trustees, and nobody else
            verify_dkg_size(
                len(draft.policy.members),
                too_few=Phrase("name more trustees"),
                too_many=Phrase("name fewer trustees"),
            )
            verify_trustee_names([member.name for _, member in draft.policy.members])
        verify_election(draft)
        if settings.adapt_draft:
            return settings.adapt_draft(draft)
        if draft.origin in settings.weakened_origins and draft.parameters == "toy-512":
            raise ParameterError("This draft got a toy key in a Sandbox. Build it again for a real vote.")
        return draft


def checked_roll(voters: Voters, draft: Draft) -> PreparedRoll:
    """Return the roll, with every id exactly as it was given: a tidied one could be another member's account."""
    with about_argument("voters"):
        if isinstance(voters, Mapping):
            rows = list_rows({"voter_id": voter, "name": name} for voter, name in voters.items())
            is_well_formed = all(isinstance(row["name"], str | None) for row in rows)
        else:
            rows = list(voters) if isinstance(voters, Iterable) else [voters]
            is_well_formed = all(isinstance(row, Mapping) for row in rows)
        if not is_well_formed:
            raise ParameterError(
                "Give the voters as a dictionary of names by id, or as one dictionary for each."
            )
        prepared = read_roll(rows, draft)
        on_roll = {voter.id for voter in prepared.roll.entries}
        for given in ProgramRows(rows, ROLL_COLUMNS).given_ids:
            if given not in on_roll:
                raise ParameterError(
                    "The id {voter!r} cannot be put on the roll as it is. Use plain ids, such as account numbers.",
                    voter=given[:80],
                    check="BOX-1",
                )
        return prepared


def verify_own_ids(office: Office[Location]) -> None:
    """Refuse a roll that evote has numbered: whoever has the same number on the site would get that voter's ballot."""
    numbered = made_up_numbers(office.folder)
    voters = office.voters() if numbered else ()
    if voters and all(voter.id in numbered and numbered[voter.id].name == voter.name for voter in voters):
        raise ParameterError(
            "The ids of this roll, such as {voter}, were made up by evote, so the site cannot know them. Import a "
            "roll with a column of the ids that the site's authenticate returns.",
            voter=voters[0].id,
            argument="voters",
            check="BOX-1",
        )


def verify_own_origin(votes: Votes, name: str, draft: Draft) -> None:
    """Refuse a real vote the origin of another real one: witnesses and voting codes could not tell them apart."""

    def is_real(election: Election) -> bool:  # a `Sandbox` must refuse what the site will
        return election.mode == "REAL" or election.origin in votes.settings.weakened_origins

    if not is_real(draft):
        return
    for other in votes.names():
        election = None if other == name else _election_of(votes, other)
        if election and election.origin == draft.origin and is_real(election):
            raise ParameterError(
                "The vote {name} already has the origin {origin}. Give each vote its own.",
                name=other,
                origin=draft.origin,
                argument="origin",
            )


def _election_of(votes: Votes, name: str) -> Election | None:
    """Return None for a vote that cannot be read, whose trouble must not stop a new one."""
    with suppress(EvoteError):  # damaged, closed, or under another key
        return votes.vote(name).draft
    with suppress(EvoteError, KeyError):  # a closed file keeps only its record
        return votes.sealed(name).manifest
    return None


def checked_attachments(given: Mapping[str, bytes] | None, draft: Draft) -> dict[str, bytes]:
    """Return those of the files that the draft names. `prepare` may add the others, and the submission checks all."""
    with about_argument("attachments"):
        verify_type("attachments", given, Mapping, NoneType)
        files = {one.file: given[one.file] for one in draft.attachments if given and one.file in given}
        for data in files.values():
            verify_type("attachments", data, bytes)
        return files


def verify_attachments_given(staged: Office[Location]) -> None:
    """Refuse a new vote that lacks a file of its draft, once `prepare` has had its turn."""
    for attachment in staged.draft.attachments:
        if not is_file(ElectionFolder(staged.folder).professions / attachment.file):
            raise ParameterError(
                "The draft names the file {file}. Give its content in attachments, as Office.attachments returns it.",
                file=attachment.file,
                check="REC-4",
                argument="attachments",
            )


def finish_setup(vote: Exchange, prepare: Callable[..., object] | None, *, submit: bool = True) -> None:
    """Call `prepare` with a staged vote, and submit it. A past closing time is refused in mode TEST too."""
    if prepare is not None:
        synchronous("prepare", prepare)(vote)
    if not submit:
        return
    verify_future_closing(vote.office)
    try:
        vote.submit()
    except REFUSALS as error:
        raise submission_error(error, vote.office.draft) from None


def verify_future_closing(office: Office[Location]) -> None:
    """Refuse a closing time that has passed."""
    if office.draft.timetable.closes <= office.clock():
        raise ParameterError(
            "The closing time has passed; set future times.", check="ACT-1", argument="closes"
        )


def submission_error(error: EvoteError, draft: Draft) -> EvoteError:
    """Return a refusal of the submission, with the argument at fault."""
    if error.check == "MAN-14" and (names := undrawn(draft)):  # the office's advice is a command
        return ParameterError(
            "{contest}: the order of the lists has not been drawn by lot. Record it in prepare, with "
            "vote.draw_by_hand.",
            contest=next(iter(names)),
            check=error.check,
            subject=error.subject,
            argument="prepare",
        )
    error.argument = _ARGUMENT_BY_RULE.get(error.check, "draft")
    return error
