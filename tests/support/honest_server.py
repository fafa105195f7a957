# SPDX-License-Identifier: GPL-3.0-or-later
"""An honest server: an election folder set up with toy keys, a ballot box over it, and a clock that tests turn."""

from __future__ import annotations

import hashlib
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from evote import Office
from evote._core.record import paths
from evote._core.record.amendments import Change
from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
from evote.box import BallotBox
from evote.manifest import Draft
from evote.office.amendments import apply_amendment, propose_change
from evote.office.box.service_keys import create_service_keys
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.connect import open_stores
from evote.office.box.stores.database_locations import StoreLocations
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.setup import election_folder_creation as setup
from evote.office.setup import sealing, validation
from evote.office.setup.sealing import seal_election
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.credentials.files import VoterKeys
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.storage.file_location_type import Location
from evote.storage.files import AnyLocation, write_durably
from support.folders import copy_folder
from support.simulator import CLOSES, LAWFUL, OPENS, PROFESSION, contest, dealt, draft, signed_by

ROLL = """voter_id,name,contests
ada,Ada,one;two:x
bea,Bea,one;two:x
cyd,Cyd,one;two:y
dan,Dan,two:y:3
"""


class Clock:
    """Shows the time that it was set to."""

    def __init__(self, now: float = OPENS + 60) -> None:
        self.now = now

    def __call__(self) -> float:
        return self.now


def two_contests(**changes: object) -> Draft:
    """Return a draft with a contest «one» and a contest «two» of two sections."""
    return draft((contest("one"), contest("two", sections=("x", "y"))), **changes)


def set_up(
    folder: AnyLocation, plan: Draft | None = None, roll: str = ROLL, stores: tuple[str, str] = ("", "")
) -> AnyLocation:
    """Make an election folder with roll and ceremony, ready to be sealed; register and box at two URLs if given."""
    plan = plan or two_contests()
    setup.create_election_folder(folder, plan)
    if any(stores):
        setup.configure_stores(folder, *stores, spare="")
    write_durably(folder / "professions" / "a.txt", PROFESSION)
    setup.import_roll(folder, roll.encode())
    deal, _, drill = dealt(plan.parameters, plan.policy, plan.mode)
    write_durably(ceremony_folder(folder) / "keys.json", deal.record.to_bytes())
    write_durably(ceremony_folder(folder) / "drill.json", drill.to_bytes())
    return folder


def open_office(
    folder: AnyLocation,
    plan: Draft | None = None,
    roll: str = ROLL,
    stores: tuple[str, str] = ("", ""),
    now: float = OPENS + 60,
    keys: VoterKeys | None = None,
) -> AnyLocation:
    """Make an election folder in which the vote is open."""
    set_up(folder, plan, roll, stores)
    if keys:
        Office(folder).import_keys(keys)
    seal_election(folder)
    with enter(folder, now) as box:
        box.open_vote()
    return folder


def seal_past_the_rules(context: BoxContext, mode: str = "REAL", signers: tuple[str, ...] = LAWFUL) -> None:
    """Seal in mode REAL with toy keys, which the rules of manifests forbid; signed by trustees."""
    draft = read_draft(context.directory)
    deal, shares, drill = dealt(draft.parameters, draft.policy, draft.mode)
    manifest = validation.build_manifest(validation.StoredRoll(context, draft)).replace(mode=mode)
    prepared = sealing.VerifiedSetup(manifest, deal.record, drill, {}, None)
    keys = create_service_keys(context.private, manifest.origin)
    sealing._write_setup(context.record, prepared)
    context.register.assign_units(manifest.counting.units)
    seal = signed_by(sealing.make_seal(prepared.digests, keys), deal.record, shares, signers)
    sealing._start_log(context, keys, context.record.write(paths.SEAL, seal))


@contextmanager
def enter(folder: Location, now: float = OPENS + 60) -> Iterator[BallotBox]:
    """Open the ballot box at a time."""
    with BallotBox.open(folder, clock=Clock(now)) as box:
        yield box


def close_office(folder: Location, now: float = CLOSES) -> None:
    """Close the vote."""
    with enter(folder, now) as box:
        box.close_vote()


def amend(folder: Location, change: Change, now: float = OPENS + 60, reason: str = "why") -> None:
    """Propose a change and put it into force, in mode TEST without signatures."""
    propose_change(folder, change, reason=reason, now=now)
    apply_amendment(folder, actor="bea", now=now)


def encrypt(box: BallotBox, voter: str, contest_id: str, choice: str) -> EncryptedBallot:
    """Encrypt a voter's choice as their device does."""
    return encrypt_ballot(box.public, box.slot(voter=voter, contest=contest_id), Choice(choice))


def tree(folder: Path, *, without: tuple[str, ...] = ()) -> dict[str, str]:
    """Return the digest of every file under a folder; names that end in one of `without` are left out."""
    return {
        path.relative_to(folder).as_posix(): hashlib.sha256(path.read_bytes()).hexdigest()
        for path in sorted(folder.rglob("*"))
        if path.is_file() and not path.name.endswith(without or ("\0",))
    }


def copy(folder: Path, target: Path) -> Path:
    """Copy an election folder."""
    copy_folder(folder, target)
    return target


def copy_into_memory(folder: Path) -> StoragePath:
    """Copy an election folder into a new `MemoryStorage`, and its SQLite files into that storage's databases."""
    files = read_files(folder)
    copied = StoragePath(MemoryStorage({name: data for name, data in files.items() if ".db" not in name}))
    stores = open_stores(copied / "private", StoreLocations(), create=True)
    for store, name in zip(stores, ("register.db", "box.db"), strict=True):
        with closing(sqlite3.connect(folder / "private" / name)) as source, store.engine.connect() as target:
            source.backup(target.connection.driver_connection)
    return copied


def put(urn: SealedBallots, body: bytes, square: bytes, slot: int) -> str:
    """Put a ballot into the box, past every check of a cast."""
    key = urn.keys.current()
    return urn.put(key, key.seal(body, square, slot), body, square)
