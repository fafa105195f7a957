# SPDX-License-Identifier: GPL-3.0-or-later
"""`Manifest`: an election's sealed definition, and the versions of its format."""

from __future__ import annotations

import re
from functools import cached_property
from typing import Annotated, Any, ClassVar, Final, Literal, Self, get_args

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Digest, Field, Text
from evote._core.manifest.ballot_encoding_plan import BallotPlan, plan_ballot
from evote._core.manifest.candidate_ages import with_numbered_candidates
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.model import (
    Election,
    with_accept_small_stated,
)
from evote._core.manifest.roll_commitment import RollCommitment
from evote.errors import CouldNotCheck, EncodingError


class Software(Part):
    """The software release that an election is sealed with, identified by a digest of its source files.

    The digest covers their sorted paths and SHA-256 hashes.
    """

    name: Text
    release: Text
    digest: Digest


# The bytes are searched and not parsed, since JSON of an unknown shape can take fifty times its size in memory.
# No text can match: its quotation marks are escaped.
_VERSION: Final = re.compile(rb'"type": ?"evote/manifest",\s*"version": ?([1-9][0-9]{0,14})\s*[,}]')


class LaterFormat(CouldNotCheck):
    """The manifest claims a later version. Whoever knows its digest can still tell that it was replaced.

    Spec: ANS-1
    """


def _refuse_later_version(data: bytes, newest: int) -> None:
    """Raise `LaterFormat` if these untrusted bytes claim to be a manifest of a version above `newest`."""
    found = _VERSION.search(data)
    if found and int(found[1]) > newest:
        raise LaterFormat(
            "The manifest has format version {version}, and this release reads versions up to {newest}: upgrade evote.",
            version=int(found[1]),
            newest=newest,
            check="ANS-1",
            subject="manifest.json",
        ) from None


class Manifest(Election):
    """An election's sealed definition: its draft, plus commitments to the voter roll and the software's digest."""

    max_bytes: ClassVar[int] = 4 << 20
    _is_read_often: ClassVar[bool] = True
    later: ClassVar[bool] = True

    type: Literal["evote/manifest"] = "evote/manifest"
    version: Literal[1, 2, 3, 4, 5, 6, 7, 8] = 1
    roll: Annotated[tuple[RollCommitment, ...], Field(max_length=1000)]
    software: Software

    @classmethod
    def make(cls, **fields: Any) -> Self:
        """Build a manifest, numbering the candidates without an age where no tie goes by age (MAN-30)."""
        contests = fields.get("contests")
        if isinstance(contests, list | tuple) and all(isinstance(each, AnyContest) for each in contests):
            contests = with_accept_small_stated(contests, fields.get("mode"))
            fields["contests"] = tuple(with_numbered_candidates(contests))
        return super().make(**fields)

    @classmethod
    def _from_canonical(cls, data: bytes) -> Self:
        try:
            return super()._from_canonical(data)
        except EncodingError:
            _refuse_later_version(data, max(get_args(cls.model_fields["version"].annotation)))
            raise

    def fits_version(self) -> bool:
        """Tell whether the manifest's format version allows its contents; version 1 has no questions."""
        if not all(person.age_rank for option in self.options for person in option.candidates):
            return False  # only a draft may leave one out
        if any(contest.accept_small is None for contest in self.contests):
            return False  # likewise
        if (self.version < 3 and self.needs_version_3) or (self.version < 4 and self.needs_version_4):
            return False
        if (self.version < 5 and self.needs_version_5) or (self.version < 6 and self.needs_version_6):
            return False
        if (self.version < 7 and self.needs_version_7) or (self.version < 8 and self.needs_version_8):
            return False
        return self.version > 1 or all(isinstance(contest, Contest) for contest in self.contests)

    @property
    def seals_weights(self) -> bool:
        """Whether the manifest fixes how many voters have each vote weight; format version 1 does not."""
        return self.version > 1

    @property
    def closing_version(self) -> int:
        """The format version of the election's closing document, `close.json`; later manifests did not raise it."""
        return min(self.version, 2)

    def weight_of(self, contest_id: str) -> int:
        """Return the total vote weight of all voters who are registered for a contest."""
        return sum(entry.weight for entry in self._roll_by_contest[self.contest(contest_id).id])

    def voters_of(self, contest_id: str) -> int:
        """Return the number of voters on a contest's roll."""
        return sum(entry.voters for entry in self._roll_by_contest[self.contest(contest_id).id])

    @cached_property
    def _roll_by_contest(self) -> dict[str, list[RollCommitment]]:
        units = {contest.id: {unit.id for unit in self.units_of(contest.id)} for contest in self.contests}
        return {name: [entry for entry in self.roll if entry.unit in own] for name, own in units.items()}

    def is_weighted(self, contest_id: str) -> bool:
        """Tell whether some voter of a contest has more than one vote."""
        return self.weight_of(contest_id) != self.voters_of(contest_id)

    def digit_bits(self, contest_id: str) -> int:
        """Return the bit length of one packed vote counter in a contest: enough for all its voters' total weight."""
        return max(1, self.weight_of(contest_id).bit_length())

    def ballot_plan(self, contest_id: str) -> BallotPlan:
        """Derive a contest's ballot layout: the validity conditions that a ballot proves, and the sums to decrypt."""
        return plan_ballot(self.contest(contest_id), self.digit_bits(contest_id), self.sizes.capacity_bits)

    @cached_property
    def _sum_names(self) -> tuple[str, ...]:
        """For `PublicElection.sum_names`. Each request has a new election object, but the same manifest."""
        units = self.counting.units
        plans = {contest: self.ballot_plan(contest) for contest in {unit.contest for unit in units}}
        return tuple(name for unit in units for name in plans[unit.contest].sums_of(unit.id))
