# SPDX-License-Identifier: GPL-3.0-or-later
"""Accepting the issuer's notes: replacement letters and proxies.

A board keeps them all in one encrypted row, so no query tells whose letter was replaced. Only a step changes that row.
So a process reads it once for each state, and a restore that loses a note is a gap.

Spec: BBD-28, ELG-9, ELG-12
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from operator import attrgetter
from typing import Final, Self
from weakref import WeakKeyDictionary

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.manifest.model import Election
from evote._core.protocol.slot_key import SlotKey
from evote._core.record.issuer_note import IssuerNote, number_of, stored_note, verify_numbering
from evote._core.record.roll import RegisteredVoter
from evote.board.context import Context
from evote.board.proxies import Proxies, Proxy, ProxyChecker
from evote.board.state import State
from evote.board.tables import damaged_row
from evote.errors import ParameterError, StateError
from evote.phrases import Phrase, printable

ISSUER_NOTES: Final = "issuer-notes"
ProxyCheck = Callable[[IssuerNote], Phrase | None]
"""Accepts a proxy and returns None, or returns why it cannot be given after the earlier ones."""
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


@dataclass(frozen=True, slots=True)
class IssuerNotes:
    """The texts of the notes that an election has from an issuer. Their signatures were verified on their way in.

    Attributes:
        received: All of them, accepted or not: a proxy's note hides the giver's own key, which a second round needs.
        accepted: By voter, those that a mark may have been made under, and last the one in force.
    """

    issuer: str = ""
    received: Sequence[str] = field(default_factory=list, repr=False)
    accepted: Mapping[str, Sequence[str]] = field(default_factory=dict, repr=False)

    def to_bytes(self) -> bytes:
        """Return them for an encrypted row."""
        return json.dumps(asdict(self)).encode()

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Read such a row, once it is decrypted."""
        return cls(**json.loads(data))

    def parsed(self) -> dict[IssuerNote, bytes]:
        """Return each note that was received, with its signed bytes."""
        return {note: text.encode() for text in self.received if (note := stored_note(text))}

    def in_force(self, voter: str) -> str:
        """Return the note for the contests in which a voter has not voted, or ""."""
        return self.accepted.get(voter, [""])[-1]

    def numbered(self, voter: str, number: int) -> str:
        """Return a voter's accepted note of this number, or ""."""
        return next((text for text in self.accepted.get(voter, ()) if number_of(text) == number), "")


def issuer_of(election: Election) -> str:
    """Return an election's issuer; raise `StateError` if it has none (ELG-4)."""
    if not election.issuer:
        raise StateError("This election uses no voting codes.", check="ELG-4")
    return election.issuer


def too_late_error() -> StateError:
    """Return the refusal of notes that come once no ballot can (ELG-9)."""
    return StateError("The vote is closed.", check="ELG-9")


def receive_notes(
    origin: str,
    before: IssuerNotes,
    given: Mapping[IssuerNote, bytes],
    marks: Callable[[str], Sequence[bool]],
    add_proxy: ProxyCheck,
    *,
    is_open: bool,
) -> tuple[IssuerNotes, AcceptedNotes]:
    """Return an election's notes after it is given those of a `notes.csv`, and what has become of these.

    `marks` tells for each of a voter's contests whether they have voted.
    """
    known = before.parsed()
    signed = {note: given[note] for note in sorted(given, key=_NUMBER) if note.origin == origin}
    misdirected = _misdirected_letters(origin, given, known)
    verify_numbering(known | signed)
    in_force = {voter: note for voter in before.accepted if (note := stored_note(before.in_force(voter)))}
    accepted, refused = _decide(in_force, signed, marks, add_proxy, is_open=is_open)
    refused |= misdirected

    letters = dict(before.accepted)
    for note in accepted:
        letters[note.voter] = [*letters.get(note.voter, ()), signed[note].decode()]
    result = AcceptedNotes(
        tuple(accepted),
        tuple((note.voter, reason) for note, reason in refused.items() if note not in known),
        tuple((note.voter, reason) for note, reason in refused.items() if note in known),
    )
    return IssuerNotes(before.issuer, [one.decode() for one in (known | signed).values()], letters), result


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
    in_force: dict[str, IssuerNote],
    notes: Iterable[IssuerNote],
    marks: Callable[[str], Sequence[bool]],
    add_proxy: ProxyCheck,
    *,
    is_open: bool,
) -> tuple[list[IssuerNote], dict[IssuerNote, Phrase]]:
    """Decide on each voter's newest letter, and then on their newest proxy, for which a letter may have made room."""
    newest = {(note.voter, bool(note.holder)): note for note in sorted(notes, key=_NUMBER)}
    accepted, refused = [], {}
    for of_proxies in (False, True):
        for note in in_force.values() if of_proxies else ():
            if note.holder:
                add_proxy(note)
        for note in (note for note in newest.values() if bool(note.holder) == of_proxies):
            last = in_force.get(note.voter)
            if last and note.number <= last.number:
                continue
            fault = _place_fault(marks(note.voter))
            if not fault and note.holder and not (last and last.holder == note.holder):
                fault = Phrase("no proxy is given once the vote has opened") if is_open else add_proxy(note)
            if fault:
                refused[note] = fault
            else:
                accepted.append(note)
                in_force[note.voter] = note
    return accepted, refused


def _place_fault(marks: Sequence[bool]) -> Phrase | None:
    if not marks:
        return Phrase("they are not on the roll")
    if all(marks):
        return Phrase("a vote is already recorded at their place; tell them, and the committee")
    return None


def proxy_check(voters: Mapping[str, RegisteredVoter], election: Election) -> ProxyCheck:
    """Return the check of one proxy note after another (PRX-2), given at least the voters whom they name."""
    checker = ProxyChecker(voters.values(), election.proxy_limit or 0)
    return lambda note: checker.add(_proxy(voters, note))


def _proxy(voters: Mapping[str, RegisteredVoter], note: IssuerNote) -> Proxy:
    names = [voters[voter].name if voter in voters else "" for voter in (note.voter, note.holder)]
    return Proxy.make(giver=note.voter, holder=note.holder, names=names)


def proxies_under_notes(voters: Mapping[str, RegisteredVoter], stored: Proxies) -> dict[str, Proxy]:
    """Return the proxies that follow from the notes at these voters' places, in place of the `stored` ones (ELG-12)."""
    proxies = {}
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
    return proxies


def received_detail(result: AcceptedNotes) -> str:
    """Return what the log of operations says of a file of notes; "" if it has had no new one.

    A refusal is logged too, since it may tell that somebody has voted (ATT-11).
    """
    accepted, refused = len(result.accepted), len(result.refused)
    return f"Accepted: {accepted}. Refused: {refused}." if accepted or refused else ""


def verify_takes_notes(board: Context, state: State) -> None:
    """Raise `StateError` once a board takes no more ballots (ELG-9), or if it is a copy (GAP-1)."""
    board.tables.verify_url(state)
    if not state.is_opened:
        return
    if state.stage != "vote" or state.frozen >= board.election_at(state).timetable.grace_ends:
        raise too_late_error()


def issuer_notes_row(slot_key: SlotKey, notes: IssuerNotes) -> dict[str, bytes]:
    """Return the private row that holds the notes. A board with voting codes has it from its start."""
    return {ISSUER_NOTES: _key(slot_key).encrypt(notes.to_bytes(), b"")} if notes.issuer else {}


_copies: Final[WeakKeyDictionary[Context, tuple[State, IssuerNotes]]] = WeakKeyDictionary()


def read_issuer_notes(board: Context, state: State | None = None) -> IssuerNotes:
    """Return a board's notes. They are no older than `state`, by default the present one."""
    tables = board.tables
    state = state or tables.state()
    if (copy := _copies.get(board)) and copy[0] == state:
        return copy[1]
    stored = tables.private.get(ISSUER_NOTES)
    if stored is None and not board.secret.election.manifest.issuer:
        return IssuerNotes()

    # Without the row, a lost letter would be valid again.
    if (data := _key(board.slot_key).decrypt(stored or b"", b"")) is None:
        raise damaged_row(ISSUER_NOTES)
    notes = IssuerNotes.from_bytes(data)
    if tables.state() == state:
        _copies[board] = state, notes
    return notes


def _key(slot_key: SlotKey) -> WrappingKey:
    return WrappingKey(slot_key.combined_with(ISSUER_NOTES.encode()).key)
