# SPDX-License-Identifier: GPL-3.0-or-later
"""A55 with credentials: letters, keys and signatures are further names of a voter, and none may lead to a ballot.

The attacker has a copy of the election's folder after every cast, after the publication and after the closing, the
issuer's files, the bureau's list and every voting code. They do not use the slot key.
"""

from __future__ import annotations

import re
import sqlite3
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest

from adversarial.disk_search import spellings
from adversarial.linking_attack import Mark, Vote, chance, hold_vote, needles, published_order
from evote._core.record.attendance_list import read_attendance_list
from support.concurrent_voting import close, entered, name, polling_place
from support.credentials import Issuer
from support.postgres import files_under
from support.simulator import CLOSES, OPENS, ORIGIN

VOTERS = 16  # well above `chance(1)`
CONTEST = "one"


def offsets(data: bytes, needle: bytes) -> list[int]:
    return [found.start() for found in re.finditer(re.escape(needle), data)] if needle in data else []


@dataclass
class Seized:
    """An election's remains.

    Attributes:
        vote: The truth.
        folder: The election.
        files: Every version of every file.
        names: A kind of value -> each voter's.
    """

    vote: Vote
    folder: Path
    files: set[bytes]
    names: dict[str, dict[Mark, bytes]]

    def guesses_by_position(self, *more: bytes) -> dict[Mark, bytes]:
        """Give each voter the ballot whose trace lies nearest to one of their names, in any file that has both."""
        ballots = {
            digest: needles(self.vote.ballots[mark], digest) for mark, digest in self.vote.digests.items()
        }
        people = [
            (mark, spelled)
            for values in self.names.values()
            for mark, value in values.items()
            for spelled in spellings(value)
        ]
        pairs = []
        for data in (*self.files, *more):
            traces = [
                (at, digest)
                for digest, forms in ballots.items()
                for form in forms
                for at in offsets(data, form)
            ]
            for mark, spelled in people if traces else ():
                for place in offsets(data, spelled):
                    pairs += [(abs(at - place), mark, digest) for at, digest in traces]
        return {mark: digest for _, mark, digest in sorted(pairs, reverse=True)}

    def linked_by_order(self, published: list[bytes]) -> int:
        """Sort the voters by each kind of name, and lay them beside the published ballots."""
        return max(
            self.vote.by_order(sorted(values, key=values.get), published) for values in self.names.values()
        )


def seize(folder: Path, issuer: Issuer | None) -> Seized:
    polling_place(folder, VOTERS, contests=(CONTEST,), keys=issuer and issuer.keys)
    files: set[bytes] = set()

    def back_up() -> None:
        files.update(files_under(folder).values())

    arrivals = [(7 * place % VOTERS, OPENS + 60 * (place + 1)) for place in range(VOTERS)]
    vote = hold_vote(folder, (CONTEST,), arrivals, back_up, issuer=issuer)
    with entered(folder, OPENS + 3700) as box:
        box.publish()
    back_up()
    close(folder)
    with entered(folder, CLOSES + 2) as box:
        (folder / "list.csv").write_bytes(listed := box.export_attendance(actor="bureau", reason="check"))
    kinds = {
        "name": lambda line: line.name.encode(),
        "salt": lambda line: line.salt,
        "entry": lambda line: line.entry(f"{CONTEST}-all"),
    }
    if issuer:
        issuer.write(folder / "issuer")
        kinds |= {
            "code": lambda line: issuer.code(line.voter).encode(),
            "key": lambda line: line.key,
            "signature": lambda line: line.signature,
        }
    back_up()
    lines = read_attendance_list(listed)
    names = {kind: {(line.voter, line.contest): of(line) for line in lines} for kind, of in kinds.items()}
    return Seized(vote, folder, files, names)


@pytest.fixture(scope="module")
def seized(tmp_path_factory) -> Seized:
    return seize(tmp_path_factory.mktemp("letters") / "e", Issuer(ORIGIN, map(name, range(VOTERS))))


def test_credentials_link_no_more_ballots_than_an_election_without_them(seized, tmp_path) -> None:
    for one in (seize(tmp_path / "e", None), seized):
        assert one.guesses_by_position() == {}
        assert one.linked_by_order(published_order(one.folder)) <= chance(1) < VOTERS


@pytest.mark.parametrize(("database", "kind"), [("box.db", "signature"), ("register.db", "key")])
def test_attacker_links_every_ballot_if_a_database_keeps_it_beside_a_credential(
    seized, database, kind
) -> None:
    with (
        closing(sqlite3.connect(f"file:{seized.folder}/private/{database}?mode=ro", uri=True)) as real,
        closing(sqlite3.connect(":memory:")) as leaky,
    ):
        real.backup(leaky)
        leaky.execute("CREATE TABLE leak (ballot BLOB, credential BLOB)")
        rows = [(digest, seized.names[kind][mark]) for mark, digest in seized.vote.digests.items()]
        leaky.executemany("INSERT INTO leak VALUES (?, ?)", rows)
        leaky.commit()
        assert seized.guesses_by_position(leaky.serialize()) == seized.vote.digests


def test_attacker_links_every_ballot_if_they_are_published_in_the_order_of_the_signatures(seized) -> None:
    marks = sorted(seized.vote.digests, key=seized.names["signature"].get)
    assert seized.linked_by_order([seized.vote.digests[mark] for mark in marks]) == VOTERS
