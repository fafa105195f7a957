# SPDX-License-Identifier: GPL-3.0-or-later
"""What a record says of its result. Reading is not verifying.

Spec: RES-4, SEA-9
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeVar

from evote._core.encoding.canonical_document_base import Document
from evote._core.protocol.tally import TallyResult
from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import AnyOutcome, DecryptionShare, Result, Sum, outcome_kind
from evote.errors import NoRecord, TooEarly, VerificationError, verify_type

_Document = TypeVar("_Document", bound=Document)


def read_result(record: Mapping[str, bytes]) -> TallyResult:
    """Return the votes that a record states, unverified: call `verify_record` first. Paper votes are not included.

    Args:
        record: File name -> contents, such as `Board.record`, or `evote.storage.read_files(folder)`.

    Raises:
        TooEarly: No result is published yet (RES-3).
        NoRecord: This is no record (ACT-1).
        VerificationError, EncodingError: A file is missing or malformed.
    """
    election = _counted_election(record)
    names = sorted(record)
    sums = {
        name: _read(record, paths.sum_path(name), Sum)
        for name in election.sum_names
        if paths.sum_path(name) in record
    }
    results = {name: _read(record, paths.result_path(name), Result) for name in sums}
    shares = [_read(record, name, DecryptionShare) for name in names if name.startswith("shares/")]
    return TallyResult.of(election, sums, results, shares)


def read_outcomes(record: Mapping[str, bytes]) -> dict[str, AnyOutcome]:
    """Return the seats and winners that a record states, by contest id, unverified; see their `questions`.

    The argument and the errors are those of `read_result`.
    """
    contests = _counted_election(record).manifest.contests
    return {
        contest.id: _read(record, paths.seats_path(contest.id), outcome_kind(contest)) for contest in contests
    }


def _counted_election(record: Mapping[str, bytes]) -> PublicElection:
    verify_type("record", record, Mapping)
    if paths.SEAL not in record:
        raise NoRecord("This is no record: it has no {file}.", file=paths.SEAL, check="ACT-1")
    seal, manifest, keys = (_bytes(record, name) for name in (paths.SEAL, paths.MANIFEST, paths.KEYS))
    election = PublicElection.from_bytes(seal, manifest, keys)
    if paths.seats_path(election.manifest.contests[-1].id) not in record:
        raise TooEarly("This record has no result yet.", check="RES-3")
    return election


def _bytes(record: Mapping[str, bytes], name: str) -> bytes:
    if (data := record.get(name)) is None:
        raise VerificationError("{name} is missing.", name=name, check="REC-2", subject=name)
    return data


def _read(record: Mapping[str, bytes], name: str, kind: type[_Document]) -> _Document:
    return kind.from_bytes(_bytes(record, name))
