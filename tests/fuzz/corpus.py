# SPDX-License-Identifier: GPL-3.0-or-later
"""What the targets work on, made once a process: test vectors, a right record, and an office whose vote is open."""

from __future__ import annotations

import atexit
import json
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from fastapi import FastAPI

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Dispute, Receipt
from evote._core.record.sealed_election_data import PublicElection
from evote.box import BallotBox
from evote.office.setup.election_folder_creation import create_election_folder
from evote.storage.election.record_folder import RecordFolder
from records.selftest_archive import unpacked
from support import honest_server as office
from support.web_api import make_app
from vectors.library_outputs import ELECTIONS, read_election

VECTORS = Path(__file__).parents[1] / "vectors"
RIGHT_RECORD = "amended"


@cache
def workplace() -> Path:
    """Return a folder that is there until the process ends."""
    folder = tempfile.TemporaryDirectory(prefix="evote-fuzz-")
    atexit.register(folder.cleanup)
    return Path(folder.name)


@cache
def vectors(name: str) -> list[Any]:
    """Return what is given in the accepted cases of a file of test vectors."""
    return [case["given"] for case in json.loads((VECTORS / f"{name}.json").read_bytes())["accepted"]]


def texts(name: str, field: str) -> Iterator[bytes]:
    """Yield a field of every accepted case that has it."""
    return (given[field].encode() for given in vectors(name) if field in given)


@cache
def elections() -> dict[str, PublicElection]:
    """Return the elections of the test vectors."""
    for case in json.loads((VECTORS / "elections.json").read_bytes())["accepted"]:
        ELECTIONS[case["name"]] = read_election(case["given"])
    return ELECTIONS


def documents_in(value: Any) -> Iterator[dict[str, Any]]:
    """Yield every document in a JSON value."""
    if isinstance(value, dict) and str(value.get("type")).startswith("evote/"):
        yield value
    elif isinstance(value, dict | list):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from documents_in(inner)


@cache
def record() -> dict[str, bytes]:
    """Copy the right record and return its files."""
    folder = workplace() / "records"
    shutil.copytree(unpacked()[0] / RIGHT_RECORD, folder / RIGHT_RECORD)
    found = RecordFolder(folder / RIGHT_RECORD)
    return {name: (found.path / name).read_bytes() for name in sorted(found.files())}


def record_path() -> Path:
    """Return where the right record lies."""
    record()
    return workplace() / "records" / RIGHT_RECORD


@cache
def drafted() -> Path:
    """Return an election folder with a manifest to edit."""
    create_election_folder(workplace() / "draft", office.two_contests())
    return workplace() / "draft"


@dataclass(frozen=True)
class Site:
    """An open vote with a published ballot, one that waits, and one that was not cast.

    Attributes:
        published: The receipt of a ballot in the log.
        pending: The receipt of one that is not in it yet.
        cast: The bytes of that one.
        uncast: The bytes of a ballot of cyd in contest «one».
    """

    folder: Path
    box: BallotBox
    app: FastAPI
    published: Receipt
    pending: Receipt
    cast: bytes
    uncast: bytes

    @property
    def record(self) -> RecordFolder:
        """The record as it is published so far."""
        return RecordFolder(self.folder / "record")

    def complaint(self) -> Dispute:
        """Return the dispute file of the ballot that waits."""
        return Dispute.make(
            election=self.box.public.id,
            reference=str(self.pending.reference),
            ballot=Ballot.from_bytes(self.cast),
            checkpoints=(self.record.bytes_of("checkpoint"),),
        )


@cache
def site() -> Site:
    """Open a vote with toy keys and make the web API over it."""
    folder = office.open_office(workplace() / "election")
    stack = ExitStack()
    atexit.register(stack.close)
    box = stack.enter_context(office.enter(folder))
    published = box.cast("ada", office.encrypt(box, "ada", "one", "a").to_bytes())
    box.publish(forced=True)
    cast = office.encrypt(box, "bea", "one", "b").to_bytes()
    pending = box.cast("bea", cast)
    uncast = office.encrypt(box, "cyd", "one", "a").to_bytes()
    return Site(folder, box, make_app(folder, box), published, pending, cast, uncast)


def as_bytes(documents: Iterator[dict[str, Any]]) -> list[bytes]:
    """Return the canonical bytes of documents, each once."""
    return list(dict.fromkeys(map(canonical_json, documents)))
