# SPDX-License-Identifier: GPL-3.0-or-later
"""A sealed roll and a closing without ballots, for testing attendance proofs."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from evote._core.crypto.merkle import EMPTY_ROOT, inclusion_proof
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record.attendance import (
    AttendanceLine,
    AttendanceProof,
    UnitTrees,
    credential_fields,
    unit_trees,
)
from evote._core.record.roll import voter_salt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import BallotsHead, Closing, Seal, UnitMarks, turnout_span
from evote.manifest import Draft
from support.simulator import CLOSES, OPENS, contest, dealt, draft, one_cell_each, sealed_manifest

SALT = bytes(range(32))


def plan() -> Draft:
    """Return a draft: «one» of one unit; «two» of two units, the first of which counts two sections."""
    base = draft((contest("one"), contest("two", sections=("x", "y", "z"))))
    one, x, _, z = base.counting.units
    units = (one, x.replace(sections=("x", "y")), z)
    return base.replace(counting=base.counting.replace(units=units))


def line(voter: str, contest_id: str = "one", section: str = "all", *, weight: int = 1, minute: int = 0):
    """Return a line of the list with the salt that the roll salt gives."""
    salt = voter_salt(SALT, contest_id, voter)
    return AttendanceLine(voter, voter.title(), contest_id, section, weight, minute, salt)


def crowd(size: int, voted: Iterable[int] = ()) -> list[AttendanceLine]:
    """Return `size` voters of contest «one», of whom some have voted, each at a minute of their own."""
    there = set(voted)
    return [
        line(f"v{number}", minute=OPENS + 60 * number if number in there else 0) for number in range(size)
    ]


def seal(lines: Sequence[AttendanceLine]) -> PublicElection:
    """Seal an election over a roll; a liar's roll too."""
    base, trees = plan(), unit_trees(plan(), lines)
    manifest = sealed_manifest(base, {unit.id: (0, 0) for unit in base.counting.units}).replace(
        version=2,
        roll=tuple(
            RollCommitment.of(unit, one.weights, one.roll_root, sealed=True) for unit, one in trees.items()
        ),
    )
    deal, _, drill = dealt(manifest.parameters, manifest.policy, manifest.mode)
    names = {"log_key": "", "reference_key": "/reference", "register_key": "/register"}
    keys = {
        field: NoteSigner.generate(manifest.origin + suffix).note_key.to_text()
        for field, suffix in names.items()
    }
    sealed = Seal.make(
        manifest=manifest.digest(),
        keys=deal.record.digest(),
        drill=drill.digest(),
        supersedes=(),
        reason="",
        signatures=(),
        **keys,
    )
    return PublicElection(sealed, manifest, deal.record)


def close(election: PublicElection, lines: Sequence[AttendanceLine], **claimed: Counter[int]) -> Closing:
    """Return an unsigned closing over a list; `claimed` are marks (weight -> voters) of a unit that are not the list's."""
    trees = unit_trees(election.manifest, lines)
    marks = [
        UnitMarks.of(
            unit,
            claimed.get(unit.replace("-", "_"), one.marked),
            one.attendance_root(election.id),
            sealed=True,
        )
        for unit, one in trees.items()
    ]
    return Closing.make(
        version=2,
        election=election.id,
        time=CLOSES,
        early=False,
        signatures=(),
        register_signature=b"",
        ballots=BallotsHead.make(size=0, root=EMPTY_ROOT),
        marks=tuple(marks),
        turnout=one_cell_each(
            election.manifest,
            {one.unit: one.voters for one in marks},
            turnout_span(OPENS, CLOSES, CLOSES + 1200),
        ),
    )


def held(lines: Sequence[AttendanceLine]) -> tuple[PublicElection, Closing, dict[str, UnitTrees]]:
    """Seal and close honestly over a list."""
    election = seal(lines)
    return election, close(election, lines), unit_trees(election.manifest, lines)


def marked(lines: Sequence[AttendanceLine], voter: str, minute: int) -> list[AttendanceLine]:
    """Return the list with a voter marked at another minute, in every contest of theirs."""
    return [replace(one, minute=minute) if one.voter == voter else one for one in lines]


def attendance_proof(trees: UnitTrees, election: bytes, voter: str) -> AttendanceProof:
    """Return the Merkle proof that a voter has voted, or that they have not, without a ballot box."""
    place = [one.voter for one in trees.lines].index(voter)
    found = trees.lines[place]
    return AttendanceProof.make(
        election=election,
        contest=found.contest,
        section=found.section,
        voter=found.voter,
        weight=found.weight,
        present=found.voted,
        salt=found.salt,
        place=place,
        roll_path=tuple(inclusion_proof(trees.roll_leaves, place)),
        attendance_path=tuple(inclusion_proof(trees.attendance_leaves(election), place)),
        **credential_fields(found.key, b"", found.signature),
    )
