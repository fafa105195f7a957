# SPDX-License-Identifier: GPL-3.0-or-later
"""A count that checks nothing: server and trustees lie together, and all that follows from a lie is made right again."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import TypeVar
from unittest.mock import patch

from evote._core.crypto.big_integer_arithmetic import power
from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.protocol.encrypted_unit_totals import Tallies, UnitTally, empty_tallies
from evote._core.protocol.minutes_derivation import MinutesContext, derive_minutes, key_holders
from evote._core.protocol.outcome_derivation import counting_order, derive_outcome
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.sum_verification import (
    ClosingPoint,
    VerifiedClosing,
    count_contests,
    expected_sums,
    mark_verified,
)
from evote._core.record import paths
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.signed_acts import Closing, ContestMinutes, End, MinutesAct, Opening
from evote._core.record.tally import DecryptionShare, Result, Sum
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage.election.log_writer import LogWriter
from evote.tally.combine import open_sum
from evote.tally.decrypt import decrypt_sums
from evote.verify.tally_checks import committed_files
from support.simulator import CLOSES, LAWFUL, World, signed_by

AnyDocument = TypeVar("AnyDocument", bound=Document)
Twist = Callable[[str, Document], Document | None]
"""Called with name and content of every file of the count before it is written; returns what is published instead,
or None for nothing. Whatever comes later follows from that."""


def as_it_is(_: str, document: Document) -> Document:
    """Lie about nothing."""
    return document


def tallies_of(world: World) -> Tallies:
    """Return what the ballots add up to that the world means to count, whatever the log holds."""
    key, tallies = world.election.key, empty_tallies(world.election)
    for data in world.ballots:
        one = Ballot.from_bytes(data)
        weighted = tuple(power(each, one.weight, key.square) for each in one.ciphertext_numbers(key))
        tallies[one.unit].add(UnitTally(Counter((one.weight,)), weighted), key.square)
    return tallies


def closing_point(world: World) -> ClosingPoint:
    """Return the log right after its closing."""
    reader, kinds = world.reader(), []
    for _, entry in reader.entries():
        kinds.append(entry.kind)
        if entry.kind == Kind.CLOSE:
            break
    return ClosingPoint(len(kinds), reader.root_at(len(kinds)), kinds.count(Kind.AMEND))


class Count:
    """The count of a closed world.

    Args:
        world: Closed; nothing of it is verified.
        twist: What is lied about.
    """

    def __init__(self, world: World, twist: Twist = as_it_is) -> None:
        self.world, self.record, self.election, self._twist = world, world.record, world.election, twist
        self.point = closing_point(world)
        self.acts = self.record.read(paths.OPEN, Opening), self.record.read(paths.CLOSE, Closing)

    def publish(
        self, documents: Mapping[str, AnyDocument], kind: Kind | None = None
    ) -> dict[str, AnyDocument]:
        """Write files, twisted, and append their entries if they have any; return what was written."""
        told = {name: self._twist(name, one) for name, one in documents.items()}
        written = {name: one for name, one in told.items() if one is not None}
        lines = [
            (Entry.of(kind or Kind.END, self.record.write(name, one)), b"") for name, one in written.items()
        ]
        if kind is not None:
            with LogWriter(self.record.path, self.world.private, self.world.log_signer) as log:
                log.append(lines)
        return written

    def run(
        self,
        trustees: Sequence[str] = LAWFUL,
        drawings: Mapping[str, Drawing] | None = None,
        after_decrypting: Sequence[Callable[[World], None]] = (),
    ) -> None:
        """Count to the end.

        Args:
            trustees: Who decrypts.
            drawings: Contest id -> lots that were drawn for a tie.
            after_decrypting: What happens between the results and the seats.
        """
        sums = {
            one.unit: one
            for one in self.publish(
                {
                    paths.sum_path(unit): total
                    for unit, total in expected_sums(
                        self.election, self.point, tallies_of(self.world)
                    ).items()
                },
                Kind.SUM,
            ).values()
        }
        # These trustees are in on the lie, and vouch for whatever was summed.
        closing = mark_verified(VerifiedClosing(self.election, self.point, *self.acts, sums))
        shares = [share for trustee in trustees for share in self._decrypt(closing, trustee)]
        named = {paths.share_path(one.unit, one.trustee): one for one in shares}
        told = tuple(self.publish(named, Kind.SHARE).values())
        results = {
            paths.result_path(unit): open_sum(
                self.election, total, [share for share in shares if share.unit == unit]
            )
            for unit, total in sums.items()
        }
        opened = tuple(self.publish(results, Kind.RESULT).values())
        for step in after_decrypting:
            step(self.world)
        self._allocate(sums, opened, told, drawings or {})
        self._end()

    def _decrypt(self, closing: VerifiedClosing, trustee: str) -> Sequence[DecryptionShare]:
        memory = FileShareUsageLog((self.world.folder / f"{trustee}.served",))
        with patch("evote.tally.decrypt.verify_paper_counted", lambda *_: None):
            return decrypt_sums(closing, self.world.shares[trustee], memory, CLOSES + 86_400)

    def _allocate(
        self,
        sums: Mapping[str, Sum],
        results: Sequence[Result],
        shares: Sequence[DecryptionShare],
        drawings: Mapping[str, Drawing],
    ) -> None:
        self.publish({paths.lots_path(contest): one for contest, one in drawings.items()})
        counts, outcomes = count_contests(self.election, sums, {one.unit: one for one in results}), {}
        if paper := self.record.paper_acts():
            counts = add_paper(counts, paper[-1])
        elif self.election.manifest.paper:  # pass the electronic counts off as totals
            counts = [replace(one, electronic=one.questions) for one in counts]
        course = MinutesContext(*self.acts, self.point, key_holders(self.election, shares), paper, counts)
        for counted in counting_order(counts, outcomes):
            contest, name = counted.contest, paths.seats_path(counted.contest.id)
            seats = derive_outcome(self.election, counted, drawings, outcomes)
            seats = outcomes[contest.id] = self.publish({name: seats})[name]
            self.publish(
                {paths.minutes_path(contest.id): derive_minutes(self.election, contest, course, seats)}
            )

    def _end(self) -> None:
        """Let the bureau adopt the minutes, whatever they say, and end the record."""
        contests = [one.id for one in self.election.manifest.contests]
        files = {one.path: one.digest for one in committed_files(self.record)}
        act = MinutesAct.make(
            election=self.election.id,
            time=max(one.time for one in (self.acts[1], *self.record.paper_acts())) + 3600,
            minutes=tuple(
                ContestMinutes.make(contest=one, digest=files[paths.minutes_path(one)]) for one in contests
            ),
            remarks="",
            signatures=(),
        )
        signed = signed_by(act, self.election.keys, self.world.shares, self.world.signers)
        self.publish({paths.MINUTES: signed})
        end = End.make(election=self.election.id, files=committed_files(self.record))
        self.publish({paths.END: end}, Kind.END)
