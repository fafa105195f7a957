# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole election, in a folder or `in_memory()`, in which every party can be told to lie.

The world plays the server itself, without the ballot box, so that it can publish what an honest server would not.
Keys are dealt once a parameter set and shared by all worlds of a test run; they are toys.
"""

from __future__ import annotations

import dataclasses
import hashlib
import itertools
import json
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from functools import lru_cache
from pathlib import Path
from typing import Self, TypeVar
from unittest.mock import patch

import pytest

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.fixed_base_exponentiation import FixedBase, PowerOfBase, chain_power
from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.explicit_rule_defaults import format_version
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.model import Mode
from evote._core.manifest.roll_commitment import RollCommitment, UnitCommitment, total_weight
from evote._core.manifest.sealed_manifest import Software
from evote._core.manifest.templates import sample_key_policy
from evote._core.manifest.timetable import Publication
from evote._core.proofs.ballot_validity import exponent_bits
from evote._core.protocol.ballot_verification import BallotAuditor
from evote._core.record import paths
from evote._core.record.amendments import Amendment, Cause, Change, ReferenceKeyChange
from evote._core.record.ballot import Slot
from evote._core.record.key_share import KeyShare, sign_act
from evote._core.record.keys import Drill, KeyRecord
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import ActSignature, SignedAct
from evote._core.record.signed_acts import (
    Closing,
    ContestTurnout,
    Opening,
    Seal,
    TurnoutCell,
    UnitMarks,
    turnout_span,
)
from evote.ballot import Choice, encrypt_ballot
from evote.ballot import encrypt as encrypting
from evote.keys.dealer import Deal, deal_keys
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.manifest import (
    Candidate,
    CandidateList,
    Contest,
    Draft,
    KeyPolicy,
    Manifest,
    Profession,
    Section,
    Timetable,
    Unit,
    drawn_by_hand,
)
from evote.office.count.decryption_shares import post_decryption_shares
from evote.office.count.pipeline import finish_tally, start_tally
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.trustee.proposal import verify_pending_act, verify_proposed_amendment
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage import MemoryStorage, StoragePath, copy_files
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.log_reader import LogReader
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import Location
from evote.storage.files import make_folder, read_bounded, remove_file, remove_tree, write_durably
from evote.storage.signing_key_files import save_key
from evote.verify import Report, VerifyOptions, audit_record, verify_closing
from evote.verify.log_audit import DuplicateFinder
from support.folders import copy_folder
from support.seeding import seed_dealer
from support.unverified_setup import setup_unverified
from vectors.cases.seeded_random import PRIMES

OPENS = 1_718_089_200
CLOSES = OPENS + 86_400
ORIGIN = "vote.example.org/test"
PROFESSION = b"Profession de foi.\n"
LAWFUL = ("garnier", "moreau", "roux")
DRILL_ONCE = VerifyOptions(trusting=True)
"""As in the tally commands, a process verifies the same drill once. With no cache given, it skips nothing else."""
Commitment = TypeVar("Commitment", bound=UnitCommitment)


def in_memory() -> StoragePath:
    """Return a folder in a new memory storage, for a test that is not about the disk."""
    return StoragePath(MemoryStorage()) / "election"


def read_bytes(path: Location) -> bytes:
    return read_bounded(path, 1 << 30)


def write_bytes(path: Location, data: bytes) -> None:
    """Write a file and its folders; on a disk in place and without syncing."""
    if isinstance(path, Path):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    else:
        write_durably(path, data)


def signed_by(
    act: SignedAct, keys: KeyRecord, shares: Mapping[str, KeyShare], trustees: Sequence[str]
) -> SignedAct:
    """Return an act with the signatures of these trustees."""
    posted = [sign_act(keys, act, shares[one]).verify(keys, act) for one in trustees]
    return act.with_signatures(*posted)


def post_signatures(
    folder: Location,
    name: str,
    shares: Mapping[str, KeyShare],
    trustees: Sequence[str] = LAWFUL,
    *,
    looking: bool = True,
    now: float | None = None,
) -> None:
    """Let trustees sign an act that waits in an election folder, and post their signatures.

    Args:
        folder: The election folder.
        name: Of the act.
        shares: The trustees' shares.
        trustees: Who signs.
        looking: Whether they verify it first; a real election with toy keys is refused by that.
        now: What their clocks show, if not the hour.
    """
    waiting = ActsFolder(folder)
    act = verify_pending_act(waiting, name, now or time.time())[0] if looking else waiting.read_any(name)
    for trustee in trustees:
        share = shares[trustee]
        message = act.signed_bytes()
        posted = ActSignature.make(act=message, trustee=trustee, signature=share.signing_key.sign(message))
        waiting.post_signature(name, posted)


@lru_cache(16)
def _powers(key: PublicKey, bits: int) -> PowerOfBase:
    """A toy key serves thousands of ballots, which repay a whole table."""
    return FixedBase(key.base, key.n, bits) if key.parameters.name == "toy-512" else chain_power(key, bits)


def dealt(
    parameters: str = "toy-512", policy: KeyPolicy | None = None, mode: Mode = "TEST"
) -> tuple[Deal, dict[str, KeyShare], Drill]:
    """Deal a key for a policy, by default the bureau's, once and drill it.

    It is seeded: an election that one worker has built with it must fit the shares that another worker holds.
    """
    return _dealt(parameters, policy or sample_key_policy(), mode)


@lru_cache
def _dealt(parameters: str, policy: KeyPolicy, mode: Mode) -> tuple[Deal, dict[str, KeyShare], Drill]:
    with pytest.MonkeyPatch.context() as patches:
        seed_dealer(f"{parameters} {mode} {policy.to_bytes().hex()}", patches.setattr)
        if parameters == "evote-2048":  # the search for primes would take seconds, or by bad luck a minute
            primes = tuple(mpz(int(prime, 16)) for prime in PRIMES[parameters])
            patches.setattr("evote.keys.dealer.safe_prime_pair", lambda *_: primes)
        deal = deal_keys(draft((contest("one"),), parameters=parameters, policy=policy, mode=mode))
    shares = {}
    for trustee, secret in deal.secrets.items():
        position, public = deal.record.trustee(trustee)
        value = mpz(int.from_bytes(secret.key_share, "big"))
        shares[trustee] = KeyShare(position, public, value, SigningKey.from_seed(secret.signing_seed))
    return deal, shares, drilled(deal.record, shares)


def drilled(keys: KeyRecord, shares: Mapping[str, KeyShare]) -> Drill:
    """Hold the drill of a key."""
    holders = [share for share in shares.values() if share.trustee.role != "substitute"]
    contributions = [contribute_to_drill(keys, share) for share in holders]
    posted = [make_drill_shares(keys, share, contributions) for share in holders]
    return finish_drill(keys, contributions, posted)


def contest(
    contest_id: str,
    lists: int = 3,
    *,
    seats: int = 5,
    sections: Sequence[str] = ("all",),
    accept_small: bool = True,
) -> Contest:
    """Return a contest with lists a, b, c, … of `seats` candidates each; the first list has a profession de foi."""
    ranks = itertools.count(1)
    names = [chr(ord("a") + place) for place in range(lists)]
    return Contest.make(
        id=contest_id,
        title=f"Contest {contest_id}",
        body="CSPM",
        college="College 2",
        ballot="list",
        lists=tuple(
            CandidateList.make(
                id=name,
                name=f"List {name}",
                affiliation=f"Union {name}",
                unions=(),
                candidates=tuple(
                    Candidate.make(name=f"{name.upper()} {place}", age_rank=next(ranks))
                    for place in range(seats)
                ),
                professions=(Profession.make(file="a.txt", digest=hashlib.sha256(PROFESSION).digest()),)
                if name == "a"
                else (),
            )
            for name in names
        ),
        drawing=(),
        seats=seats,
        method="highest-average",
        tie_rule=("most-votes", "most-candidates", "oldest-candidate"),
        incomplete="vacant",
        sections=tuple(Section.make(id=section, name=f"Section {section}") for section in sections),
        accept_small=accept_small,
    )


def drawn(one: Contest) -> Contest:
    """Return a contest whose order of lists was drawn, as a real election's must be."""
    order = [each.id for each in one.lists]
    drawing = drawn_by_hand(one.list_drawing(ORIGIN), order, ("Paul Garnier",), "In public.")
    return one.replace(drawing=(drawing,))


def draft(
    contests: Sequence[Contest], *, parameters: str = "toy-512", minimum: int = 1, **changes: object
) -> Draft:
    """Return a valid draft in mode TEST: one unit a section, each merging into the contest's first."""
    units = []
    for one in contests:
        first = f"{one.id}-{one.sections[0].id}"
        for section in one.sections:
            unit = f"{one.id}-{section.id}"
            units.append(
                Unit.make(
                    id=unit, contest=one.id, sections=(section.id,), merge_into="" if unit == first else first
                )
            )
    fields = {
        "mode": "TEST",
        "parameters": parameters,
        "origin": ORIGIN,
        "event": "Election of the tests",
        "title": "CSPM",
        "languages": ("fr",),
        "timetable": Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES + 1200),
        "publication": Publication.make(times=(OPENS + 3600,), audience="bureau", delay=600),
        "eligibility": "register",
        "contests": tuple(contests),
        "policy": sample_key_policy(),
        "counting": CountingPlan.make(minimum=minimum, units=tuple(units)),
        "witnesses": (),
        "witness_quorum": 0,
    }
    return Draft.make(**{**fields, **changes})


PLAN = draft((contest("one"),))


People = tuple[int, int] | Counter[int]
"""Voters of a unit: (how many, total weight) as version 1 seals them, or weight -> voters, as version 2 does."""


def committed(kind: type[Commitment], unit: str, people: People, root: bytes) -> Commitment:
    """Return a commitment to voters."""
    if isinstance(people, Counter):
        return kind.of(unit, people, root, sealed=True)
    return kind.make(unit=unit, voters=people[0], weight=people[1], root=root)


def sealed_manifest(plan: Draft, people: Mapping[str, People]) -> Manifest:
    """Return the manifest with the roll of each unit, of the version that these are of."""
    fields = {
        name: getattr(plan, name) for name in type(plan).model_fields if name not in ("type", "version")
    }
    roll = tuple(
        committed(RollCommitment, unit.id, people[unit.id], b"r" * 32) for unit in plan.counting.units
    )
    software = Software.make(name="evote", release="test", digest=b"s" * 32)
    version = format_version(plan) if any(one.weights is not None for one in roll) else 1
    return Manifest.make(**fields, version=version, roll=roll, software=software)


def one_cell_each(
    manifest: Manifest, voters: Mapping[str, int], span: tuple[int, int]
) -> tuple[ContestTurnout, ...]:
    """Return a turnout that tells no hour: one cell a contest, of the voters of its units."""
    start, end = span
    return tuple(
        ContestTurnout.make(
            contest=one.id,
            cells=(
                TurnoutCell.make(
                    start=start, end=end, voters=sum(voters[unit.id] for unit in manifest.units_of(one.id))
                ),
            ),
        )
        for one in manifest.contests
    )


class World:
    """An election in `folder`; `record/` and `private/` as in a real one.

    Attributes:
        election: The sealed election.
        record: Its record.
        shares: The trustees' key shares.
        signers: Ids of the trustees who sign the acts.
    """

    def __init__(
        self,
        folder: Location,
        manifest: Manifest,
        signers: Sequence[str] = (),
        *,
        keyed: tuple[KeyRecord, Mapping[str, KeyShare], Drill] | None = None,
        **sealed: object,
    ) -> None:
        """Seal an election.

        Args:
            folder: Where.
            manifest: What is sealed.
            signers: Who signs its acts.
            keyed: A key with its shares and its drill; by default the one that all worlds share.
            sealed: Other fields of the seal.
        """
        self.folder, self.signers = folder, tuple(signers)
        self.record = RecordFolder(folder / "record")
        self.private = folder / "private"
        make_folder(self.private)
        if keyed is None:
            deal, shares, drill = dealt(manifest.parameters, manifest.policy, manifest.mode)
            keyed = deal.record, shares, drill
        keys, self.shares, drill = keyed
        self.log_signer = NoteSigner.generate(manifest.origin)
        self.register_signer = NoteSigner.generate(manifest.origin + "/register")
        self.reference_signer = NoteSigner.generate(manifest.origin + "/reference")
        save_key(self.private / "log.key", self.log_signer)
        seal = Seal.make(
            manifest=manifest.digest(),
            keys=keys.digest(),
            drill=drill.digest(),
            log_key=self.log_signer.note_key.to_text(),
            reference_key=self.reference_signer.note_key.to_text(),
            register_key=self.register_signer.note_key.to_text(),
            **{"supersedes": (), "reason": "", **sealed},
            signatures=(),
        )
        seal = signed_by(seal, keys, self.shares, self.signers)
        self.election = PublicElection(seal, manifest, keys)
        for name, document in (
            (paths.MANIFEST, manifest),
            (paths.KEYS, keys),
            (paths.DRILL, drill),
            (paths.SEAL, seal),
        ):
            self.record.write(name, document)
        self.write(paths.README, paths.README_TEXT)
        if any(one.professions for one in manifest.options):
            self.write(paths.profession_path("a.txt"), PROFESSION)
        with LogWriter.create(self.record.path, self.private, self.log_signer) as log:
            log.append([(Entry.of(Kind.SEAL, seal.to_bytes()), b"")])
        self.ballots: list[bytes] = []

    def write(self, name: str, data: bytes) -> None:
        """Write a file of the record."""
        write_bytes(self.record.path / name, data)

    def append(self, kind: Kind, data: bytes) -> None:
        """Append an entry."""
        with LogWriter(self.record.path, self.private, self.log_signer) as log:
            log.append([(Entry.of(kind, data), data if kind == Kind.BALLOT else b"")])

    def note(self, operation: str = "integrity-checked", now: int = OPENS, **texts: str) -> None:
        """Record an operation and publish it."""
        Journal(self.private).record(operation, now=now, **{"actor": "bureau", **texts})
        self.publish_events()

    def publish_events(self) -> int:
        """Bring record and log up to the journal."""
        with LogWriter(self.record.path, self.private, self.log_signer) as log:
            return publish_events(self.record, Journal(self.private), log)

    def amendment(self, cause: Cause, trustees: Sequence[str] = LAWFUL, **changes: object) -> Amendment:
        """Return a signed act that gives the election a new reference key; `changes` are made before signing."""
        signer = NoteSigner.generate(self.election.manifest.origin + "/reference")
        change = ReferenceKeyChange.make(key=signer.note_key.to_text(), cause=cause)
        self._next_signer = signer
        return self.act(changes.pop("change", change), trustees, **changes)

    def act(self, change: Change, trustees: Sequence[str] = LAWFUL, **changes: object) -> Amendment:
        """Return a signed act of any change; `changes` are made to the act before signing."""
        number = len(self.election.amendments) + 1
        fields = {
            "election": self.election.id,
            "number": number,
            "time": OPENS,
            "reason": "why",
            "change": change,
        }
        act = Amendment.make(**{**fields, **changes}, signatures=())
        if trustees:
            verify_proposed_amendment(self.election, act)
        return signed_by(act, self.election.keys, self.shares, trustees)

    def amend(self, act: Amendment) -> None:
        """Publish an act that was just made, whether it is right or not, and sign references by its key."""
        self.append(Kind.AMEND, self.record.write(paths.amendment_path(act.number), act))
        self.election = dataclasses.replace(self.election, amendments=(*self.election.amendments, act))
        if act.change.what == "reference-key":
            self.reference_signer = self._next_signer

    def _act(self, act: Opening | Closing) -> Opening | Closing:
        signed = act.replace(register_signature=self.register_signer.key.sign(act.register_bytes()))
        return signed_by(signed, self.election.keys, self.shares, self.signers)

    def open(self, time: int = OPENS) -> None:
        """Open the vote."""
        bare = Opening.make(
            election=self.election.id,
            time=time,
            early=time < OPENS,
            signatures=(),
            register_signature=b"",
            ballots=0,
            marks=0,
        )
        self.append(Kind.OPEN, self.record.write(paths.OPEN, self._act(bare)))

    @setup_unverified()
    def encrypt(self, unit: str, choice: str | Choice, weight: int = 1) -> bytes:
        """Encrypt a vote, on a device that does not ask whose place on the roll this is."""
        where = self.election.manifest.unit(unit)
        slot = Slot(where.contest, where.sections[0], unit, weight)
        choice = choice if isinstance(choice, Choice) else Choice(choice)
        key = self.election.key
        powers = _powers(key, exponent_bits(key, self.election.plan(where.contest).clauses) + 2)
        with patch.object(encrypting, "verify_slot", lambda *_: None):
            return encrypt_ballot(self.election, slot, choice, powers=powers).to_bytes()

    def publish(self, ballots: Sequence[bytes]) -> None:
        """Publish ballots, sorted by leaf hash, as one batch."""
        lines = [(Entry.of(Kind.BALLOT, ballot), ballot) for ballot in ballots]
        lines.sort(key=lambda line: leaf_hash(line[0].to_bytes()))
        with LogWriter(self.record.path, self.private, self.log_signer) as log:
            log.append(lines)
        self.ballots += ballots

    @setup_unverified()
    def close(
        self,
        marks: Mapping[str, People] | None = None,
        time: int = CLOSES,
        turnout: Sequence[ContestTurnout] = (),
        hours: Timetable | None = None,
    ) -> None:
        """Close the vote, by the sealed hours or by others, with marks and turnout of the ballots or with others."""
        if marks is None:
            marks = self.count_ballots()
        manifest = self.election.manifest
        units, hours = manifest.counting.units, hours or manifest.timetable
        opened = self.record.read(paths.OPEN, Opening).time if self.record.has(paths.OPEN) else OPENS
        span = turnout_span(opened, time, hours.grace_ends)
        bare = Closing.make(
            election=self.election.id,
            time=time,
            early=time < hours.closes,
            signatures=(),
            register_signature=b"",
            ballots=self.record.log(self.election).ballots_head(),
            version=manifest.closing_version,
            marks=(
                found := tuple(committed(UnitMarks, unit.id, marks[unit.id], b"a" * 32) for unit in units)
            ),
            turnout=turnout or one_cell_each(manifest, {one.unit: one.voters for one in found}, span),
        )
        self.append(Kind.CLOSE, self.record.write(paths.CLOSE, self._act(bare)))
        self.write(paths.CLOSING_CHECKPOINT, self.record.bytes_of("checkpoint"))

    def count_ballots(self) -> dict[str, People]:
        """Return the ballots of each unit as published, counted as this election seals its roll."""
        manifest = self.election.manifest
        totals = {unit.id: Counter[int]() for unit in manifest.counting.units}
        for data in self.ballots:
            ballot = json.loads(data)
            totals[ballot["unit"]][ballot["weight"]] += 1
        if manifest.seals_weights:
            return totals
        return {unit: (weights.total(), total_weight(weights)) for unit, weights in totals.items()}

    def audit(self, **options) -> Report:
        """Verify the record. The drill, which all worlds of a key share, would be most of the work."""
        return audit_record(self.record.path, means=DRILL_ONCE, **options)

    def verify_closing(self):
        """Verify the record up to the closing, and return the sums."""
        return verify_closing(self.record.path, means=DRILL_ONCE)

    def start_tally(self, **options):
        """Publish the sums."""
        return start_tally(self.folder, lambda *_: None, DRILL_ONCE, **options)

    def finish_tally(self, **options):
        """Open the sums with the shares that are posted, and go as far as these allow."""
        return finish_tally(self.folder, lambda *_: None, DRILL_ONCE, **options)

    def decrypt(self, trustees: Sequence[str] = LAWFUL) -> None:
        """Let trustees verify the record and post their shares."""
        closing = self.verify_closing()
        for trustee in trustees:
            memory = FileShareUsageLog((self.folder / f"{trustee}.served",))
            post_decryption_shares(
                self.folder,
                closing,
                self.shares[trustee],
                memory,
                CLOSES + 1,
                common=closing.election.manifest.mode == "REAL",
            )

    def tally(self, trustees: Sequence[str] = LAWFUL):
        """Run the tally to its end, under the name of the invented software that was sealed."""
        with patch("evote.office.box.other_software.loaded_software", lambda: [self.election.software]):
            self.start_tally()
            self.decrypt(trustees)
            outcome = self.finish_tally(signed=bool(self.signers))
            if self.signers:
                post_signatures(self.folder, "minutes", self.shares, self.signers)
                outcome = self.finish_tally()
        return outcome

    def reader(self) -> LogReader:
        """Open the log."""
        return self.record.log(self.election)

    def items(self) -> list[tuple[Kind, bytes]]:
        """Return kind and bytes, of the ballot or of the file, of every entry, as `carry_upwards` takes them."""
        files = {
            hashlib.sha256(data).digest(): data for data in map(self.record.bytes_of, self.record.files())
        }
        return [(one.entry.kind, one.ballot or files[one.entry.digest]) for one in self.reader().items()]

    def copy(self, folder: Location) -> Self:
        """Return the same world in another folder."""
        on_disk = isinstance(self.folder, Path) and isinstance(folder, Path)
        (copy_folder if on_disk else copy_files)(self.folder, folder)
        other = object.__new__(type(self))
        other.__dict__.update(self.__dict__)
        other.folder, other.record, other.private = (
            folder,
            RecordFolder(folder / "record"),
            folder / "private",
        )
        other.ballots = list(self.ballots)
        return other

    def carry_upwards(self, items: Sequence[tuple[Kind, bytes]], closing_size: int | None = None) -> None:
        """Sign a log of these entries, from scratch, with the world's own log key.

        Args:
            items: Kind and bytes of the ballot or file of every entry.
            closing_size: Size of the log right after `close`; its checkpoint is saved anew.
        """
        for name in ("tile", "ballots"):
            remove_tree(self.record.path / name)
        for path in (self.record.path / "checkpoint", self.private / "log.json"):
            remove_file(path)
        with LogWriter.create(self.record.path, self.private, self.log_signer) as log:
            lines = [(Entry.of(kind, data), data if kind == Kind.BALLOT else b"") for kind, data in items]
            closing = [place for place, (kind, _) in enumerate(items, 1) if kind == Kind.CLOSE]
            if closing:
                log.append(lines[: closing[0]])
                self.write(paths.CLOSING_CHECKPOINT, log.signed_checkpoint())
                log.append(lines[closing[0] :])
            else:
                log.append(lines)


def small_world(
    folder: Location, *, votes: Mapping[str, Sequence[str]], signers: Sequence[str] = (), **options
) -> World:
    """Return an open election with published votes: unit id -> choices."""
    contests = options.pop("contests", None) or (contest("one"), contest("two", sections=("x", "y")))
    plan = draft(contests, **options)
    rolls = {unit.id: (len(votes.get(unit.id, ())) + 2,) * 2 for unit in plan.counting.units}
    world = World(folder, sealed_manifest(plan, rolls), signers)
    world.open()
    world.publish([world.encrypt(unit, choice) for unit, choices in votes.items() for choice in choices])
    return world


def dated(world: World, now: int) -> World:
    """Let the log say that it is so late."""
    journal = Journal(world.private)
    journal.record("integrity-checked", actor="service", now=now)
    with LogWriter(world.record.path, world.private, world.log_signer) as log:
        publish_events(world.record, journal, log)
    return world


def audit_ballots(
    election: PublicElection, ballots: Sequence[bytes], **options
) -> tuple[BallotAuditor, list[tuple[str, int]]]:
    """Verify ballots as those of a log that holds nothing else; return (check, index) of what is wrong."""
    auditor = BallotAuditor(election, **options)
    for index, data in enumerate(ballots):
        auditor.add(index, data)
    auditor.finish()
    with DuplicateFinder() as squares:
        squares.add(bytes(auditor.squares))
        found = {one.index: one.check for one in [*auditor.findings, *squares.duplicates()]}
        return auditor, [(check, index) for index, check in sorted(found.items())]


def draw_lots(folder: Location, subject: DrawingSubject, names: Sequence[str] = ("Ada", "Bea")) -> Drawing:
    """Draw lots in an election folder, by secrets of several people."""
    table = DrawingTable(folder, subject)
    for name in names:
        table.commit(name, f"words of {name}")
    table.announce()
    for name in names:
        table.reveal(name, f"words of {name}")
    return table.finish()


def load_json(path: Location):
    """Read a JSON file as plain values."""
    return json.loads(read_bytes(path))


def save_json(path: Location, value: object) -> bytes:
    """Write plain values as canonical JSON."""
    data = canonical_json(value)
    write_bytes(path, data)
    return data
