# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's check that the sealed keys are the issuer's, and that every mark was signed with one.

Spec: ELG-5, ELG-11
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from evote._core.record.attendance import AttendanceLine, is_mark_signed, units_by_section
from evote._core.record.issuer_note import IssuerNote
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._core.record.signed_acts import Closing
from evote.errors import VerificationError, verify_type
from evote.phrases import Phrase, printable
from evote.storage.credentials.files import VoterKeys, voter_with_unusable_key
from evote.verify.claims.attendance_proof_checks import verify_attendance_list, verify_roll
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress

_SEALED_KEY_NUMBER: Final = 1  # a voter's notes are numbered after it (ELG-9)
_MARKS_PER_PROGRESS: Final = 1000


@dataclass(frozen=True, slots=True)
class CredentialReport:
    """What the committee should know once the keys and signatures have passed its check.

    Attributes:
        closed: Whether the marks were checked too.
        marks: The number of marks, all with a valid signature.
        replaced: How many of them were made with a replacement letter.
        by_proxy: How many were made by proxy holders.
        to_ask: The ids of the voters whose mark was made with a letter or proxy that the issuer has replaced.
    """

    closed: bool = False
    marks: int = 0
    replaced: int = 0
    by_proxy: int = 0
    to_ask: tuple[str, ...] = ()

    def describe(self) -> Iterator[Phrase]:
        """Say what was checked, and what is left for the committee to do."""
        yield Phrase("Every sealed key is one that the issuer made for that voter.")
        if self.closed:
            yield Phrase("Votes signed with a voting code: {number} of {number}.", number=self.marks)
        if self.replaced or self.by_proxy:
            yield Phrase(
                "With a replacement letter: {replaced}. By proxy: {by_proxy}. Compare with requests and mandates.",
                replaced=self.replaced,
                by_proxy=self.by_proxy,
            )
        for voter in self.to_ask:
            yield Phrase(
                "Ask {voter} about their vote: it was cast with a letter or a proxy that has been replaced.",
                voter=printable(voter),
            )


def verify_credentials(
    election: PublicElection,
    closing: Closing | None,
    lines: Iterable[AttendanceLine],
    keys: VoterKeys,
    notes: Iterable[IssuerNote] = (),
    *,
    progress: Progress = no_progress,
) -> CredentialReport:
    """Check the committee's list against seal and closing, and its keys and signatures against the issuer's files.

    Args:
        election: Pinned by its id.
        closing: The verified closing; None before it, when only the keys are checked.
        lines: The list; untrusted.
        keys: Taken from the issuer, never from the service.
        notes: Likewise, oldest first.

    Raises:
        VerificationError: The list is not the sealed roll (ATT-8) or the closing's (ATT-9), a key is not the issuer's
            (ELG-5), or a mark is not signed (ELG-11). `subject` is the first voter concerned.

    Spec: ELG-5, ELG-11
    """
    verify_usable(election)
    verify_type("keys", keys, VoterKeys)
    lines = tuple(lines)
    notes = tuple(notes)
    manifest = election.manifest
    for name, items, kind in (("lines", lines, AttendanceLine), ("notes", notes, IssuerNote)):
        if items:
            verify_type(name, items[0], kind)

    # ELG-5 (1): the issuer is the manifest's.
    if keys.issuer != manifest.issuer:
        raise VerificationError(
            "The election was not sealed with this issuer's keys. Make sure that these are its files.",
            check="ELG-5",
            subject="issuer",
        )

    # ATT-8, ATT-9: the list is the sealed roll, with the closing's marks if there is one.
    if closing is None:
        verify_roll(manifest, lines)
    else:
        verify_attendance_list(election, closing, lines)

    # ELG-5 (2, 3): every sealed key is the issuer's. A second round seals the newest letters of the first.
    earlier_letters = [note for note in notes if note.origin != manifest.origin and not note.holder]
    issued = set(keys.keys.items())
    issued.update((note.voter, note.key) for note in earlier_letters)
    _verify_keys(lines, issued)
    if closing is None:
        return CredentialReport()

    # ELG-11: every mark is signed, with the sealed key or that of a note for this election.
    marks = [line for line in lines if line.voted]
    own = {(note.voter, note.number): note for note in notes if note.origin == manifest.origin}
    _verify_signatures(election, marks, own, progress)

    # ELG-11: the other findings refuse nothing, and are for the committee to follow up.
    used_notes = [own[line.voter, line.number] for line in marks if line.number > _SEALED_KEY_NUMBER]
    proxies = [note for note in used_notes if note.holder]
    return CredentialReport(
        closed=True,
        marks=len(marks),
        replaced=len(used_notes) - len(proxies),
        by_proxy=len(proxies),
        to_ask=_voters_to_ask(marks, own, notes),
    )


def _voters_to_ask(
    marks: Sequence[AttendanceLine], own: dict[tuple[str, int], IssuerNote], notes: Sequence[IssuerNote]
) -> tuple[str, ...]:
    """Return the voters whose mark was made with a letter or proxy that the issuer has replaced (ELG-11).

    `own` holds this election's notes by voter and number, and `notes` those of every origin, oldest first.
    """
    last_number = dict(sorted(own))  # of each voter's numbers, the highest comes last and stays
    newest_key = {note.voter: note.key for note in notes if not note.holder}
    outdated = set()
    for line in marks:
        # The issuer has a later note for this origin and voter.
        if line.number < last_number.get(line.voter, _SEALED_KEY_NUMBER):
            outdated.add(line.voter)

        # The last letter of whoever signed, voter or holder, has another key.
        signer = line.voter
        key = line.key
        if used := own.get((line.voter, line.number)):
            signer = used.holder or used.voter
            key = used.key
        if key != newest_key.get(signer, key):
            outdated.add(line.voter)
    return tuple(sorted(outdated))


def _verify_keys(lines: Sequence[AttendanceLine], issued: set[tuple[str, bytes]]) -> None:
    """Without this, the service could seal keys of its own for likely abstainers, and pass every other check."""
    sealed = [(line.voter, line.key) for line in lines]

    # ELG-5 (3): the issuer made each key for that voter.
    strange = sorted({voter for voter, key in sealed if (voter, key) not in issued})
    if strange:
        raise VerificationError(
            "Voters whose sealed key is not in the issuer's files: {number}, such as {voter}. If these files are the "
            "newest, somebody else can vote for them.",
            number=len(strange),
            voter=printable(strange[0]),
            check="ELG-5",
            subject=strange[0],
        )

    # ELG-5 (2): no key is weak, or shared by two voters.
    if voter := voter_with_unusable_key(sealed):
        raise VerificationError(
            "The key of {voter} is weak, or is also another voter's.",
            voter=printable(voter),
            check="ELG-5",
            subject=voter,
        )


def _verify_signatures(
    election: PublicElection,
    marks: Sequence[AttendanceLine],
    notes: dict[tuple[str, int], IssuerNote],
    progress: Progress,
) -> None:
    """Refuse marks whose note is not in the issuer's files, or whose signature does not verify (ELG-11)."""
    units = units_by_section(election.manifest)
    unsigned = []
    unknown = []
    for done, line in enumerate(marks):
        if done % _MARKS_PER_PROGRESS == 0:
            progress("signatures", done, len(marks))
        note = notes.get((line.voter, line.number))
        entry = line.entry(units[line.contest, line.section])
        if line.number != _SEALED_KEY_NUMBER and note is None:
            unknown.append(line.voter)
            continue
        key = note.key if note else line.key
        if not is_mark_signed(election.id, entry, key, line.signature):
            unsigned.append(line.voter)
    if unsigned:
        raise VerificationError(
            "Votes cast without the voter's voting code: {number}, such as that of {voter}. Count nothing until the "
            "committee has decided.",
            number=len(unsigned),
            voter=printable(unsigned[0]),
            check="ELG-11",
            subject=unsigned[0],
        )
    if unknown:
        raise VerificationError(
            "Votes cast with a letter or a proxy that is not in the issuer's notes.csv: {number}, such as that of "
            "{voter}. If that file is the newest, count nothing until the committee has decided.",
            number=len(unknown),
            voter=printable(unknown[0]),
            check="ELG-11",
            subject=unknown[0],
        )
