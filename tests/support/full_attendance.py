# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's list of a large election with voting codes, made without ballots."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

from evote._core.record.attendance import mark_message, unit_trees
from evote._core.record.attendance_list import write_attendance_list
from evote._core.record.issuer_note import IssuerNote
from evote._core.record.roll import Roll
from evote._core.record.signed_acts import UnitMarks
from evote.keys import deal_keys, seal_draft
from evote.manifest import Contest, toy_draft
from support.credentials import Issuer

SALT, MINUTE = bytes(32), 1_718_098_440


def everybody_voted(voters):
    """Return issuer, election, the closing's id and marks, and the list. One letter in a hundred was replaced."""
    draft = toy_draft(Contest.of_lists("Council", {"A": ["First"], "B": ["Second"]}, seats=1))
    issuer = Issuer(draft.origin, map(str, range(voters)))
    draft, keys = draft.with_issuer(issuer.text), issuer.keys.keys
    small = seal_draft(draft, deal_keys(draft), Roll.of(draft, issuer.voters[:20]).with_keys(keys)).election
    roll = Roll.of(draft, issuer.voters).with_keys(keys)
    manifest = small.manifest.replace(roll=roll.commitments(draft, SALT))
    election = replace(small, manifest=manifest, seal=small.seal.replace(manifest=manifest.digest()))
    lines = []
    for index, line in enumerate(roll.lines(SALT)):
        number = 1 if index % 100 else 2
        credential = issuer.credential(line.voter, number)
        if number > 1:
            note = IssuerNote(draft.origin, line.voter, number, credential.public)
            issuer.notes[note] = note.sign(issuer.signer)
        signature = credential._key.sign(mark_message(election.id, line.entry("council")))
        lines.append(replace(line, minute=MINUTE + index % 10_080 * 60, number=number, signature=signature))
    tree = unit_trees(manifest, lines)["council"]
    marks = UnitMarks.of("council", tree.marked, tree.attendance_root(election.id), sealed=True)
    return (
        issuer,
        election,
        SimpleNamespace(election=election.id, marks=[marks]),
        write_attendance_list(lines),
    )
