# SPDX-License-Identifier: GPL-3.0-or-later
"""The two elections that most vectors are about: one of toy size, one of 2048 bits, alike but for their keys."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Mapping
from contextlib import nullcontext
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any, Final

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.sealed_manifest import Software
from evote._core.record.attendance import AttendanceLine, unit_trees
from evote._core.record.ballot import Slot
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import Drill
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.roll import voter_salt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct, TrusteeSignature
from evote._core.record.signed_acts import (
    Closing,
    ContestTurnout,
    Opening,
    Seal,
    UnitMarks,
    merge_hours,
    turnout_span,
)
from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
from evote.keys.dealer import Deal, deal_keys
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.manifest import Draft, Manifest
from evote.storage.election.log_writer import LogWriter
from support.exposed_keys import earlier_dealer
from vectors.cases.seeded_random import SOURCE, Recorder

OPENS: Final = 1_718_089_200
CLOSES: Final = OPENS + 28_800
ORIGIN: Final = "vote.example.org/vectors"
ROLL_SALT: Final = bytes(range(32))
QUORUM: Final = ("garnier", "moreau", "roux")


def _list(name: str, unions: dict[str, int], *candidates: tuple[str, int]) -> dict[str, Any]:
    return {
        "id": name.lower(),
        "name": name,
        "affiliation": f"Union {name}",
        "unions": [{"name": union, "parts": parts} for union, parts in unions.items()],
        "candidates": [{"name": who, "age_rank": rank} for who, rank in candidates],
        "professions": [],
    }


def _contest(name: str, sections: tuple[str, ...], *lists: dict[str, Any]) -> dict[str, Any]:
    return {
        "id": name.lower(),
        "title": f"{name}, practitioners",
        "body": name,
        "college": "Practitioners",
        "ballot": "list",
        "lists": lists,
        "drawing": [],
        "seats": 3,
        "method": "highest-average",
        "tie_rule": ["most-votes", "lot"],
        "incomplete": "vacant",
        "sections": [{"id": section, "name": section.title()} for section in sections],
        "accept_small": False,
    }


def _member(index: int, name: str, role: str) -> dict[str, Any]:
    return {"index": index, "id": name.split()[1].lower(), "name": name, "role": role}


PLAN: Final = {
    "type": "evote/draft",
    "version": 1,
    "mode": "TEST",
    "parameters": "toy-512",
    "origin": ORIGIN,
    "event": "Élections de juin 2024",
    "title": "Test vectors",
    "languages": ["fr", "en"],
    "timetable": {"opens": OPENS, "closes": CLOSES, "grace_ends": CLOSES + 1200},
    "publication": {"times": [OPENS + 14_400], "audience": "public", "delay": 600},
    "eligibility": "register",
    "contests": [
        _contest(
            "Council",
            ("north", "south", "islands"),
            _list("Together", {"Union A": 2, "Union C": 1}, ("Alice Aubry", 2), ("Bruno Caron", 1)),
            _list("Renewal", {}, ("Camille Dumas", 3), ("Élise Étienne", 5), ("Farid Faure", 4)),
        ),
        _contest(
            "Committee",
            ("all",),
            _list("Red", {}, ("Gaëlle Gaillard", 1)),
            _list("Green", {}, ("Hugo Hubert", 2)),
            _list("Blue", {}, ("Inès Imbert", 3)),
        ),
    ],
    "policy": {
        "groups": [
            {
                "id": "bureau",
                "name": "President and secretary",
                "threshold": 1,
                "members": [_member(1, "Anne Lefevre", "president"), _member(2, "Paul Garnier", "secretary")],
            },
            {
                "id": "delegates",
                "name": "Delegates of the lists",
                "threshold": 2,
                "members": [
                    _member(1, "Philippe Moreau", "delegate"),
                    _member(1, "Claire Petit", "substitute"),
                    _member(2, "Samir Roux", "delegate"),
                    _member(3, "Lucie Fontaine", "delegate"),
                ],
            },
        ],
        "shape_rules": ["president-holds", "secretary-holds", "two-at-most", "no-technician"],
        "accept_disjoint_quorums": False,
    },
    "counting": {
        "minimum": 2,
        "units": [
            {"id": "mainland", "contest": "council", "sections": ["north", "south"], "merge_into": ""},
            {"id": "overseas", "contest": "council", "sections": ["islands"], "merge_into": "mainland"},
            {"id": "committee", "contest": "committee", "sections": ["all"], "merge_into": ""},
        ],
    },
    "witnesses": [],
    "witness_quorum": 0,
}

ROLL: Final = (
    # voter, contest, section, weight, choice; "" did not vote
    ("ada", "council", "north", 2, "together"),
    ("bea", "council", "north", 1, "blank"),
    ("cyd", "council", "south", 1, "renewal"),
    ("dan", "council", "islands", 3, "renewal"),
    ("eve", "council", "south", 1, ""),
    ("ada", "committee", "all", 1, "green"),
    ("fay", "committee", "all", 1, "blue"),
    ("eve", "committee", "all", 1, ""),
)


@dataclass(frozen=True)
class Vote:
    """A ballot with everything that it was made of."""

    slot: Slot
    choice: str
    draws: list[bytes]
    made: EncryptedBallot


@dataclass(eq=False)
class Stage:
    """An election that was held."""

    parameters: str
    signers: dict[str, NoteSigner] = field(default_factory=dict)

    @cached_property
    def lines(self) -> list[AttendanceLine]:
        """The roll with who has voted."""
        return [
            AttendanceLine(
                voter, voter.title(), contest, section, weight, OPENS + 60 if choice else 0,
                voter_salt(ROLL_SALT, contest, voter),
            )
            for voter, contest, section, weight, choice in ROLL
        ]  # fmt: skip

    @cached_property
    def draft(self) -> Draft:
        """What is edited."""
        return Draft.from_edited_text(json.dumps({**PLAN, "parameters": self.parameters}).encode())

    @cached_property
    def manifest(self) -> Manifest:
        """What is sealed."""
        fields = {name: getattr(self.draft, name) for name in Draft.model_fields if name != "type"}
        roll = tuple(
            RollCommitment.of(unit, one.weights, one.roll_root, sealed=False)
            for unit, one in unit_trees(self.draft, self.lines).items()
        )
        software = Software.make(name="evote", release="vectors", digest=bytes(32))
        return Manifest.make(**fields, roll=roll, software=software)

    @cached_property
    def deal(self) -> Deal:
        """The key, dealt from the public primes; the large one as by earlier releases, so that both B occur."""
        SOURCE.begin(f"deal/{self.parameters}")
        with nullcontext() if self.parameters == "toy-512" else earlier_dealer():
            return deal_keys(self.draft)

    @cached_property
    def shares(self) -> dict[str, KeyShare]:
        """Trustee id -> key share."""
        return {
            name: KeyShare(
                *self.deal.record.trustee(name),
                mpz(int.from_bytes(secret.key_share, "big")),
                SigningKey.from_seed(secret.signing_seed),
            )
            for name, secret in self.deal.secrets.items()
        }

    @cached_property
    def drill(self) -> Drill:
        """The drill of the toy key."""
        SOURCE.begin(f"drill/{self.parameters}")
        keys = self.deal.record
        holders = [one for one in self.shares.values() if one.trustee.role != "substitute"]
        given = [contribute_to_drill(keys, one) for one in holders]
        return finish_drill(keys, given, [make_drill_shares(keys, one, given) for one in holders])

    @cached_property
    def election(self) -> PublicElection:
        """The sealed election. Only the toy key was drilled; the other seal names 32 zero bytes."""
        drill = self.drill.digest() if self.parameters == "toy-512" else bytes(32)
        SOURCE.begin(f"seal/{self.parameters}")
        names = {"log_key": "", "reference_key": "/reference", "register_key": "/register"}
        self.signers.update({key: NoteSigner.generate(ORIGIN + suffix) for key, suffix in names.items()})
        seal = Seal.make(
            manifest=self.manifest.digest(),
            keys=self.deal.record.digest(),
            drill=drill,
            supersedes=(),
            reason="",
            signatures=(),
            **{key: signer.note_key.to_text() for key, signer in self.signers.items()},
        )
        return PublicElection(self.signed(seal), self.manifest, self.deal.record)

    def signed(self, act: SignedAct) -> Any:
        """Return an act with the signatures of a quorum."""
        message = act.signed_bytes()
        return act.with_signatures(
            *(
                TrusteeSignature.make(trustee=name, signature=self.shares[name].signing_key.sign(message))
                for name in QUORUM
            )
        )

    def encrypt(self, slot: Slot, choice: str, forced: Mapping[int, int] = {}) -> Vote:
        """Encrypt a choice and keep what was drawn."""
        with Recorder(dict(forced)) as recorder:
            made = encrypt_ballot(self.election, slot, Choice(choice))
        return Vote(slot, choice, recorder.draws, made)

    @cached_property
    def votes(self) -> list[Vote]:
        """The ballots of those who voted, in the order of the roll."""
        found = []
        for voter, contest, section, weight, choice in ROLL:
            SOURCE.begin(f"vote/{self.parameters}/{voter}/{contest}")
            unit = self.manifest.unit_of(contest, section).id
            if choice:
                found.append(self.encrypt(Slot(contest, section, unit, weight), choice))
        return found

    @property
    def opening(self) -> Opening:
        """`open.json`."""
        act = Opening.make(
            election=self.election.id,
            time=OPENS,
            early=False,
            signatures=(),
            register_signature=b"",
            ballots=0,
            marks=0,
        )
        return self.registered(act)

    def registered(self, act: Any) -> Any:
        """Return an act of the register, signed by its key and by a quorum."""
        key = self.signers["register_key"].key
        return self.signed(act.replace(register_signature=key.sign(act.register_bytes())))

    @cached_property
    def log(self) -> tuple[dict[str, bytes], Closing]:
        """The log's files up to the closing, and `close.json`."""
        with tempfile.TemporaryDirectory() as folder:
            record, private = Path(folder, "record"), Path(folder, "private")
            record.mkdir()
            private.mkdir()
            ballots = [one.made.to_bytes() for one in self.votes]
            lines = [(Entry.of(Kind.BALLOT, ballot), ballot) for ballot in ballots]
            lines.sort(key=lambda line: leaf_hash(line[0].to_bytes()))
            with LogWriter.create(record, private, self.signers["log_key"]) as log:
                log.append([(Entry.of(Kind.SEAL, self.election.seal.to_bytes()), b"")])
                log.append([(Entry.of(Kind.OPEN, self.opening.to_bytes()), b"")])
                head = log.append(lines)
                closing = self._closing(head.size, head.root)
                log.append([(Entry.of(Kind.CLOSE, closing.to_bytes()), b"")])
            files = sorted(path for path in record.rglob("*") if path.is_file())
            return {path.relative_to(record).as_posix(): path.read_bytes() for path in files}, closing

    def _closing(self, size: int, root: bytes) -> Closing:
        trees = unit_trees(self.manifest, self.lines)
        marks = {unit: one.marked for unit, one in trees.items()}
        span = turnout_span(OPENS, CLOSES, CLOSES + 1200)
        turnout = []
        for contest in self.manifest.contests:
            voters = sum(marks[unit.id].total() for unit in self.manifest.units_of(contest.id))
            cells = merge_hours({OPENS: voters}, span, self.manifest.counting.minimum)
            turnout.append(ContestTurnout.make(contest=contest.id, cells=cells))
        act = Closing.make(
            election=self.election.id,
            time=CLOSES,
            early=False,
            signatures=(),
            register_signature=b"",
            ballots={"size": size, "root": root},
            marks=tuple(
                UnitMarks.of(unit, marks[unit], one.attendance_root(self.election.id), sealed=False)
                for unit, one in trees.items()
            ),
            turnout=tuple(turnout),
        )
        return self.registered(act)


TOY: Final = Stage("toy-512")
LARGE: Final = Stage("evote-2048")
STAGES: Final = (TOY, LARGE)
