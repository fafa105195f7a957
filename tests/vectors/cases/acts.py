# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of what the bureau does: acts and their signatures, amendments, operations, turnout, attendance."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import asdict
from typing import Any

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record.amendments import (
    Amendment,
    CancelChange,
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.attendance import unit_trees
from evote._core.record.attendance_list import write_attendance_list
from evote._core.record.ballot import Slot
from evote._core.record.operations_audit_log import Event
from evote._core.record.signed_acts import ContestMinutes, MinutesAct
from support.sealed_roll import attendance_proof
from vectors.cases.elections import CLOSES, OPENS, ORIGIN, ROLL_SALT, TOY
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import SOURCE
from vectors.library_outputs import plain, text_of


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield acts()
    yield closings()
    yield amendments()
    yield events()
    yield turnout()
    yield attendance()
    yield attendance_proofs()
    yield places()
    yield attendance_lists()


def acts() -> VectorFile:
    """Acts and what is signed of them."""
    file = VectorFile(
        "acts",
        "An act and the name of its proposal; the 32 bytes that trustees sign, those that the register's key signs, "
        "and what an event says that takes the act back.",
        ("ACT-2", "ACT-3", "ACT-8", "ACT-9", "ACT-11", "PRX-4"),
    )
    _, closing = TOY.log
    file.accept("opening", election="toy-512", name="open", act=plain(TOY.opening))
    file.reject("ACT-2", "of another election", ["act", "election"], text_of(bytes(32)))
    file.reject("ACT-2", "another time than the register signed", ["act", "time"], OPENS + 1)
    file.reject("ACT-2", "without the register's signature", ["act", "register_signature"], "")
    file.reject("ACT-8", "one signature less than a quorum", ["act", "signatures", 2])
    other = plain(TOY.opening)["signatures"][1]
    file.reject("ACT-8", "a trustee twice", ["act", "signatures", 2], other)
    file.reject("ACT-8", "the signature of another trustee", ["act", "signatures", 1, "trustee"], "petit")
    file.reject("ACT-8", "a signature of nobody in the bureau", ["act", "signatures", 1, "trustee"], "nobody")
    file.accept("closing", election="toy-512", name="close", act=plain(closing))
    file.reject("ACT-3", "one mark more than was signed", ["act", "marks", 0, "voters"], 4)
    file.reject("ACT-3", "early, and not before the hour", ["act"], _closing(early=True))
    swapped = closing.replace(marks=(closing.marks[1], closing.marks[0], closing.marks[2]))
    file.reject("ACT-3", "units in another order", ["act"], _signed(swapped))
    crowd = closing.marks[0].replace(voters=5)
    file.reject("ACT-3", "more marks than voters", ["act"], _closing(marks=(crowd, *closing.marks[1:])))
    heavy = closing.marks[0].replace(weight=TOY.manifest.roll[0].weight)
    file.reject(
        "ACT-3", "no weight is left for the absent", ["act"], _closing(marks=(heavy, *closing.marks[1:]))
    )
    file.reject("ACT-9", "turnout without a contest", ["act"], _closing(turnout=closing.turnout[:1]))
    by_proxy = [turnout.replace(represented=0) for turnout in closing.turnout]
    file.reject("PRX-4", "ballots by proxy, though none are allowed", ["act"], _closing(turnout=by_proxy))
    minutes = MinutesAct.make(
        election=TOY.election.id,
        time=CLOSES + 60,
        minutes=tuple(ContestMinutes.make(contest=one.id, digest=bytes(32)) for one in TOY.manifest.contests),
        remarks="Une observation :\naucune.",
        signatures=(),
    )
    file.accept("minutes", election="toy-512", name="minutes", act=plain(TOY.signed(minutes)))
    return file


def _closing(**changes: Any) -> Any:
    return _signed(TOY.log[1].replace(**changes))


def _signed(act: Any) -> Any:
    """Return an act as register and bureau would sign it."""
    return plain(TOY.registered(act.replace(signatures=())))


def closings() -> VectorFile:
    """A closing and the ballots that it closes."""
    file = VectorFile(
        "closings",
        "Opening and closing, all ballots of the log, and the log's size and root up to the last of them.",
        ("ACT-3", "ACT-4", "ACT-9", "ACT-10"),
    )
    closing = TOY.log[1]
    head = plain(closing.ballots)
    ballots = [plain(vote.made.ballot) for vote in TOY.votes]
    given = {"opening": plain(TOY.opening), "closing": plain(closing), "ballots": ballots, "head": head}
    file.accept("toy-512", election="toy-512", **given)
    late = TOY.opening.replace(time=OPENS + 3600)
    file.reject("ACT-3", "closed before it was opened", ["closing"], _closing(time=OPENS - 1, early=True))
    file.reject("ACT-4", "a ballot is missing", ["ballots", 5])
    file.reject("ACT-9", "turnout from an hour before the opening", ["opening"], _signed(late))
    file.reject("ACT-10", "another root", ["head", "root"], text_of(bytes(32)))
    return file


def amendments() -> VectorFile:
    """What holds after amendments."""
    file = VectorFile(
        "amendments",
        "An election with its amendments in order, and what holds after them. An act that is replaced is signed.",
        ("ACT-7", "ACT-8", "AMD-1", "AMD-2", "AMD-3", "AMD-4", "CAN-1", "ENC-5"),
    )
    SOURCE.begin("amendments")
    key, other = (
        NoteSigner.generate(f"{ORIGIN}/{name}").note_key.to_text() for name in ("reference", "other")
    )
    software = TOY.manifest.software
    changes = (
        ReferenceKeyChange.make(key=key, cause="stolen"),
        HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 4800),
        SoftwareChange.make(software=software.replace(release="vectors-2")),
        SuspendChange.make(contests=("committee",)),
    )
    made = [_amendment(number, change) for number, change in enumerate(changes, 1)]

    def refuse(check: str, change: str, place: int, with_: Any) -> None:
        file.reject(check, change, ["amendments", place], _amendment(place + 1, with_))

    file.accept("none", election="toy-512", amendments=[])
    file.reject("ACT-7", "the second one alone", ["amendments", 0], made[1])
    file.accept("one of each kind", election="toy-512", amendments=made)
    file.reject("ACT-8", "another reason than was signed", ["amendments", 0, "reason"], "Another.")
    file.reject("ACT-8", "without signatures of a quorum", ["amendments", 0, "signatures", 2])
    refuse("ACT-7", "a reference key of another name", 0, changes[0].replace(key=other))
    refuse("ACT-7", "the reference key again", 0, changes[0].replace(key=TOY.election.seal.reference_key))
    refuse("AMD-1", "an earlier closing", 1, HoursChange.make(closes=CLOSES - 60, grace_ends=CLOSES + 1200))
    refuse("AMD-1", "31 minutes of grace", 1, HoursChange.make(closes=CLOSES + 60, grace_ends=CLOSES + 1920))
    refuse("AMD-2", "the software that is in force", 2, SoftwareChange.make(software=software))
    refuse("AMD-3", "a contest that there is not", 3, SuspendChange.make(contests=("senate",)))
    refuse("AMD-3", "going on with what was not suspended", 3, ResumeChange.make(contests=("committee",)))
    earlier = _amendment(2, HoursChange.make(closes=CLOSES - 60, grace_ends=CLOSES + 1140), 4)
    file.reject("AMD-1", "an early closing that the manifest does not allow", ["amendments", 1], earlier)
    file.reject("AMD-1", "a postponement of version 4", ["amendments", 1], _amendment(2, changes[1], 4))
    file.reject("ENC-5", "a suspension of version 4", ["amendments", 3, "version"], 4)
    file.accept("a cancellation", election="toy-512", amendments=[_amendment(1, CancelChange.make(), 4)])
    file.reject("ENC-5", "a cancellation of version 1", ["amendments", 0, "version"], 1)
    refuse("CAN-1", "an amendment after the cancellation", 1, changes[1])
    return file


def _amendment(number: int, change: Any, version: int = 1) -> Any:
    fields = {"election": TOY.election.id, "number": number, "time": OPENS + number, "reason": "Why."}
    return plain(TOY.signed(Amendment.make(**fields, version=version, change=change, signatures=())))


def events() -> VectorFile:
    """A chain of operations."""
    file = VectorFile(
        "events", "Operations in order; the digest that the next one would name.", ("ENC-5", "EVT-1")
    )
    chain: list[Event] = []
    for place, operation in enumerate(("sealed", "opened", "closed")):
        chain.append(
            Event.make(
                number=place + 1,
                previous=chain[-1].digest() if chain else bytes(32),
                time=OPENS + 60 * place,
                actor="Paul Garnier",
                operation=operation,
                reason="",
                detail="",
            )
        )
    file.accept("none", events=[])
    file.accept("three", events=[plain(one) for one in chain])
    file.reject("EVT-1", "one is missing", ["events", 1])
    file.reject("EVT-1", "another reason in the one before", ["events", 1, "reason"], "Another.")
    file.reject("EVT-1", "an earlier time", ["events", 2, "time"], OPENS)
    file.reject("ENC-5", "an abandonment of version 1", ["events", 2, "operation"], "abandoned")
    abandoned = chain[0].replace(version=4, operation="abandoned", reason="Too many codes are lost.")
    file.accept("an abandonment", events=[plain(abandoned)])
    file.reject("ENC-5", "another operation of version 4", ["events", 0, "operation"], "closed")
    return file


def turnout() -> VectorFile:
    """Turnout by hour."""
    file = VectorFile(
        "turnout",
        "How many voted in the hours that begin at these times, and the cells that are published.",
        ("ACT-9",),
    )
    hour = OPENS // 3600 * 3600
    fields = {"opened": OPENS, "closed": CLOSES, "grace_ends": CLOSES + 1200, "minimum": 10}
    marks = [[hour, 4], [hour + 3600, 7], [hour + 7200, 10], [hour + 14_400, 30], [hour + 21_600, 3]]
    file.accept("hours that are merged", **fields, marks=marks)
    file.accept("fewer than the minimum in all", **fields, marks=marks[:1])
    file.accept("nobody", **fields, marks=[])
    file.accept("a clock that was wrong", **fields, marks=[[0, 12], [2 * hour, 12]])
    file.accept("closed after the end of grace", **{**fields, "closed": CLOSES + 86_400}, marks=marks)
    file.accept(
        "a vote of 900 hours",
        **{**fields, "closed": OPENS + 900 * 3600, "grace_ends": OPENS + 901 * 3600},
        marks=marks,
    )
    return file


def attendance() -> VectorFile:
    """Salts, entries on the roll, marks."""
    file = VectorFile(
        "attendance",
        "A voter's place on a roll: the voter's salt, the entry on the roll of the unit, the mark at the closing. "
        "`voted` says which mark.",
        ("ATT-1", "ATT-2", "ATT-3"),
    )
    fields = {
        "roll_salt": text_of(bytes(32)), "election_id": text_of(b"\x11" * 32), "voter": "ada", "contest": "council",
        "unit": "council-north", "section": "north", "weight": 2,
    }  # fmt: skip
    file.accept("who voted", **fields, voted=True)
    file.accept("who did not vote", **fields, voted=False)
    file.accept(
        "a name with an accent", **{**fields, "voter": "Zoé 7", "roll_salt": text_of(ROLL_SALT)}, voted=True
    )
    return file


def attendance_proofs() -> VectorFile:
    """A voter's proof."""
    file = VectorFile(
        "attendance-proofs",
        "The closing of an election, and a voter's proof that they are marked as having voted, or are not.",
        ("ATT-4", "ATT-5", "ATT-6", "BRD-2"),
    )
    election, closing = TOY.election, TOY.log[1]
    trees = unit_trees(election.manifest, TOY.lines)["mainland"]
    for voter, name in (("ada", "marked"), ("eve", "not marked")):
        proof = attendance_proof(trees, election.id, voter)
        file.accept(name, election="toy-512", closing=plain(closing), proof=plain(proof))
        file.reject("ATT-4", "of another election", ["proof", "election"], text_of(bytes(32)))
        file.reject("ATT-4", "a section of another contest", ["proof", "section"], "all")
        file.reject("ATT-5", "another weight", ["proof", "weight"], 9)
        file.reject("ATT-5", "another place", ["proof", "place"], proof.place ^ 1)
        file.reject("ATT-5", "another voter", ["proof", "voter"], "bob")
        file.reject("ATT-5", "a path without its last hash", ["proof", "roll_path", 1])
        file.reject("ATT-6", "the other answer", ["proof", "present"], not proof.present)
        file.reject(
            "ATT-6", "another path at the closing", ["proof", "attendance_path", 0], text_of(bytes(32))
        )
    return file


def places() -> VectorFile:
    """What shows a device that a place is its voter's."""
    file = VectorFile(
        "places",
        "What the service answers to a device that asks for a voter's place in a contest; it gives nothing, and the "
        "device encrypts for it.",
        ("WGT-4", "ATT-2", "BRD-2"),
    )
    trees = unit_trees(TOY.manifest, TOY.lines)
    for voter, unit in (("ada", "mainland"), ("eve", "mainland")):
        proof = attendance_proof(trees[unit], TOY.election.id, voter)
        slot = Slot(
            proof.contest,
            proof.section,
            unit,
            proof.weight,
            voter,
            text_of(proof.salt),
            proof.place,
            tuple(map(text_of, proof.roll_path)),
        )
        fields = {name: value for name, value in asdict(slot).items() if value != ""}
        file.accept(voter, election="toy-512", slot={**fields, "roll_path": list(slot.roll_path)})
        file.reject("WGT-4", "another weight", ["slot", "weight"], proof.weight + 1)
        file.reject("WGT-4", "another voter", ["slot", "voter"], "bob")
        file.reject("WGT-4", "another contest", ["slot", "contest"], "committee")
        file.reject("WGT-4", "another unit", ["slot", "unit"], "overseas")
        file.reject("WGT-4", "another place", ["slot", "place"], proof.place ^ 1)
        file.reject("WGT-4", "another salt", ["slot", "salt"], text_of(bytes(32)))
        file.reject("WGT-4", "a path without its last hash", ["slot", "roll_path", len(proof.roll_path) - 1])
        file.reject("WGT-4", "nothing that shows it", ["slot", "voter"], "")
    return file


def attendance_lists() -> VectorFile:
    """The bureau's list."""
    file = VectorFile(
        "attendance-lists",
        "The closing of an election and the bureau's list, whole; the voters who have voted in some contest.",
        ("ATT-7", "ATT-8", "ATT-9"),
    )
    text = write_attendance_list(TOY.lines).decode()
    file.accept("toy-512", election="toy-512", closing=plain(TOY.log[1]), list=text)
    first, eve = text.splitlines()[1], next(line for line in text.splitlines() if line.startswith("eve,"))
    minute = first.split(",")[5]
    file.reject("ATT-7", "an hour without its zone", ["list"], text.replace(minute, minute[:-1], 1))
    file.reject("ATT-7", "a column is missing", ["list"], text.replace(",minute", "", 1))
    file.reject("ATT-8", "another weight", ["list"], text.replace("north,2", "north,1"))
    file.reject("ATT-8", "a voter twice", ["list"], f"{text}{first}\n")
    file.reject("ATT-8", "a voter is missing", ["list"], text.replace(f"{eve}\n", ""))
    file.reject(
        "ATT-9", "an abstainer who voted", ["list"], text.replace(eve, eve.replace(",,", f",{minute},"))
    )
    return file
