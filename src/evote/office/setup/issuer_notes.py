# SPDX-License-Identifier: GPL-3.0-or-later
"""Accepting the issuer's notes: replacement letters and proxies.

The register has the note in force at each place, and the proxies are derived from it. A private file keeps every
note received, because a proxy's note hides the giver's own newest key, which a second round needs.

Spec: ELG-9, ELG-12
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from operator import attrgetter
from typing import Final

from evote._core.manifest.validation import issuer_key
from evote._core.record.issuer_note import IssuerNote, stored_note
from evote._core.record.roll import RegisteredVoter
from evote.board.proxies import Proxy, ProxyChecker
from evote.errors import ParameterError, StateError
from evote.office.box import locks
from evote.office.box.election_phase import Phase
from evote.office.box.proxies import read_proxies, write_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance, Entitlement
from evote.phrases import Phrase, printable
from evote.storage.credentials.files import MAX_FILE_BYTES, read_notes, verify_numbering, write_notes
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

_NUMBER: Final = attrgetter("number")


@dataclass(frozen=True, slots=True)
class AcceptedNotes:
    """What became of the issuer's notes; those that were accepted earlier are left out.

    Attributes:
        accepted: The notes that have come into force.
        refused: The voter's id and the reason, for each new note that was refused.
        still_refused: The same for notes that were refused earlier; the issuer's file keeps them for ever.
    """

    accepted: tuple[IssuerNote, ...]
    refused: tuple[tuple[str, Phrase], ...]
    still_refused: tuple[tuple[str, Phrase], ...] = ()

    def describe(self) -> Iterator[Phrase]:
        """Say how many notes were accepted, and why each other one was refused."""
        proxies = sum(bool(note.holder) for note in self.accepted)
        yield Phrase(
            "New letters accepted: {letters}. Proxies accepted: {proxies}.",
            letters=len(self.accepted) - proxies,
            proxies=proxies,
        )
        for voter, reason in self.refused:
            yield Phrase("Refused for {voter}: {reason}.", voter=printable(voter), reason=reason)
        for voter, reason in self.still_refused:
            yield Phrase("Refused earlier for {voter}: {reason}.", voter=printable(voter), reason=reason)


def notes_file(private: Location, issuer: str) -> Location:
    """Return where an issuer's notes are kept. Each has its own file, which outlasts a change of issuer."""
    return private / f"notes-{issuer_key(issuer).public.hex()[:16]}.csv"


def received_notes(private: Location, issuer: str) -> dict[IssuerNote, bytes]:
    """Return all the issuer's notes that the election has received, accepted or not."""
    path = notes_file(private, issuer)
    return read_notes(read_bounded(path, MAX_FILE_BYTES), issuer) if is_file(path) else {}


def accept_notes(context: BoxContext, data: bytes, actor: str) -> AcceptedNotes:
    """Put the new notes of a `notes.csv` into force; see `Office.accept_notes`."""
    with locks.sequencer_lock(context.private):  # the roll and the notes stay as they are, but casts go on
        verify_not_handed_over(context.private)
        is_open = context.phase in (Phase.OPEN, Phase.GRACE)
        if not is_open and context.phase not in (Phase.DRAFT, Phase.SEALED):
            raise StateError("The vote is closed.", check="ELG-9")
        election = context.manifest if is_open else read_draft(context.directory)
        if not election.issuer:
            raise StateError("This election uses no voting codes.", check="ELG-4")
        given, known = read_notes(data, election.issuer), received_notes(context.private, election.issuer)
        signed = {note: given[note] for note in sorted(given, key=_NUMBER) if note.origin == election.origin}
        misdirected = _misdirected_letters(election.origin, given, known)
        verify_numbering(known | signed)
        voters = {voter.id: voter for voter in context.register.voters()}
        with context.exclusive_lock():  # each cast is clearly before or after
            accepted, refused = _decide(context, voters, signed, election.proxy_limit or 0, is_open=is_open)
            refused |= misdirected
            result = AcceptedNotes(
                tuple(accepted),
                tuple((note.voter, reason) for note, reason in refused.items() if note not in known),
                tuple((note.voter, reason) for note, reason in refused.items() if note in known),
            )
            if result.accepted or result.refused:  # a refusal may tell that somebody has voted (ATT-11)
                detail = f"Accepted: {len(result.accepted)}. Refused: {len(result.refused)}."
                context.record_operation("notes-received", actor=actor, detail=detail)
            write_durably(
                notes_file(context.private, election.issuer), write_notes(known | signed), mode=0o600
            )
            letters = {note.voter: signed[note].decode() for note in result.accepted}
            context.register.set_letters(letters)
            for voter in letters:
                slots = tuple(right.slot for right in context.rights(voter).values())
                voters[voter] = RegisteredVoter(voter, voters[voter].name, slots)
            update_proxies(context, voters)  # always: an earlier call may have been interrupted here
    return result


def _misdirected_letters(
    origin: str, given: Collection[IssuerNote], known: Collection[IssuerNote]
) -> dict[IssuerNote, Phrase]:
    """Find the newest letters that were made for another round. In this one, the lost letter is then still valid."""
    foreign = [note for note in given if note.origin != origin and note not in known]
    if foreign and len(foreign) == len(given):
        raise ParameterError(
            "These notes are for the election {other}. For this one, make them again with --origin {origin}",
            other=foreign[-1].origin,
            origin=origin,
            check="ELG-9",
        )
    newest = {note.voter: note for note in given if not note.holder}
    reason = Phrase(
        "their new letter is for another election; replace it again with --origin {origin}", origin=origin
    )
    return {note: reason for note in foreign if newest.get(note.voter) == note}


def _decide(
    context: BoxContext,
    voters: Mapping[str, RegisteredVoter],
    notes: Iterable[IssuerNote],
    limit: int,
    *,
    is_open: bool,
) -> tuple[list[IssuerNote], dict[IssuerNote, Phrase]]:
    """Decide on each voter's newest letter, and then on their newest proxy, for which a letter may have made room."""
    in_force = {voter.id: note for voter in voters.values() if (note := _newest_note(voter))}
    newest = {(note.voter, bool(note.holder)): note for note in sorted(notes, key=_NUMBER)}
    checker, accepted, refused = ProxyChecker(voters.values(), limit), [], {}
    for of_proxies in (False, True):
        for note in in_force.values() if of_proxies else ():
            if note.holder:
                checker.add(_proxy(voters, note))
        for note in (note for note in newest.values() if bool(note.holder) == of_proxies):
            last = in_force.get(note.voter)
            if last and note.number <= last.number:
                continue
            fault = _place_fault(context.rights(note.voter))
            if not fault and note.holder and not (last and last.holder == note.holder):
                fault = (
                    Phrase("no proxy is given once the vote has opened")
                    if is_open
                    else checker.add(_proxy(voters, note))
                )
            if fault:
                refused[note] = fault
            else:
                accepted.append(note)
                in_force[note.voter] = note
    return accepted, refused


def _place_fault(rights: Mapping[str, Entitlement]) -> Phrase | None:
    if not rights:
        return Phrase("they are not on the roll")
    if all(right.state == Attendance.VOTED for right in rights.values()):
        return Phrase("a vote is already recorded at their place; tell them, and the committee")
    return None


def _newest_note(voter: RegisteredVoter) -> IssuerNote | None:
    return max(
        (note for slot in voter.slots if (note := stored_note(slot.letter))), key=_NUMBER, default=None
    )


def _proxy(voters: Mapping[str, RegisteredVoter], note: IssuerNote) -> Proxy:
    names = [voters[voter].name if voter in voters else "" for voter in (note.voter, note.holder)]
    return Proxy.make(giver=note.voter, holder=note.holder, names=names)


def update_proxies(context: BoxContext, voters: Mapping[str, RegisteredVoter]) -> None:
    """Store the proxies that follow from the register's notes. The caller holds the exclusive lock."""
    proxies, stored = {}, read_proxies(context.private)
    for voter in voters.values():
        held = {
            slot.contest: note for slot in voter.slots if (note := stored_note(slot.letter)) and note.holder
        }
        if held:
            proxy, is_whole = _proxy(voters, next(iter(held.values()))), len(held) == len(voter.slots)
            if voter.id in stored and stored[voter.id].holder == proxy.holder:
                # A new roll may give the ids to others (PRX-2).
                proxy = proxy.replace(names=stored[voter.id].names)
            proxies[voter.id] = proxy if is_whole else proxy.replace(revoked=True, used=list(held))
    if proxies != stored:
        write_proxies(context, list(proxies.values()), None)
