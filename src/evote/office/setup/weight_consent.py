# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's consent to weights so rare that a result shows their holders' votes.

`accept_small` lifts the sealed check of weights (WGT-1), but is chosen for a low turnout. Rare weights show votes even
when everybody votes, so a real election asks for them separately. The consent is private, and no part of the seal.

Spec: WGT-9
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.voter_anonymity_check import FEW, rare_weights
from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError
from evote.office.documents.question_text import contest_name
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, write_durably

_FILE: Final = "accepted-weights.json"


class AcceptedWeights(Document):
    """The rare weights to which the organiser has consented, each written `CONTEST WEIGHT`."""

    type: Literal["evote/accepted-weights"] = "evote/accepted-weights"
    version: Literal[1] = 1
    weights: tuple[str, ...]


def _exposed(election: Election, weights: Mapping[str, Counter[int]]) -> dict[str, set[str]]:
    """Return the rare weights that `accept_small` lets pass, by contest id."""
    enough = max(FEW, election.counting.minimum)
    return {
        contest.id: {f"{contest.id} {weight}" for weight in rare_weights(weights[contest.id], enough)}
        for contest in election.contests
        if contest.accept_small and contest.has_candidates
    }


def _weights_of(voters: Iterable[RegisteredVoter]) -> dict[str, Counter[int]]:
    found = defaultdict[str, Counter[int]](Counter)
    for voter in voters:
        for slot in voter.slots:
            found[slot.contest][slot.weight] += 1
    return found


def _accepted(directory: Location) -> set[str]:
    """Return what the organiser has accepted. So is what a real seal holds, which may be older than this rule."""
    folder = ElectionFolder(directory)
    accepted = set[str]()
    if is_file(folder.private / _FILE):
        accepted.update(read_document(folder.private / _FILE, AcceptedWeights).weights)
    if folder.is_sealed and (manifest := folder.election().manifest).mode == "REAL":
        sealed = defaultdict[str, Counter[int]](Counter)
        for unit, roll in zip(manifest.counting.units, manifest.roll, strict=True):
            sealed[unit.contest] += roll.voters_by_weight
        accepted.update(*_exposed(manifest, sealed).values())
    return accepted


def _add(directory: Location, weights: set[str]) -> None:
    if weights:
        consent = AcceptedWeights.make(weights=sorted(weights | _accepted(directory)))
        write_durably(ElectionFolder(directory).private / _FILE, consent.to_bytes(), mode=0o600)


def note_consent(directory: Location, draft: Draft, voters: Iterable[RegisteredVoter]) -> None:
    """Accept the weights that are rare on this roll. Others, on a later roll, need their own consent."""
    _add(directory, set[str]().union(*_exposed(draft, _weights_of(voters)).values()))


def carry_consent(source: Location, target: Location) -> None:
    """Give another folder of the same vote, or its second round, all that one has accepted."""
    _add(target, _accepted(source))


def unaccepted_weights(
    directory: Location, draft: Draft, voters: Iterable[RegisteredVoter]
) -> Iterator[Phrase]:
    """Yield a sentence for each contest of a real election whose rare weights lack consent."""
    if draft.mode != "REAL":
        return
    for contest, weights in _exposed(draft, _weights_of(voters)).items():
        if weights and not weights <= _accepted(directory):
            yield Phrase(
                "In “{title}”, so few electors share some weights that the result can show their votes, even if "
                "everybody votes. Change the weights, or tell the voters and accept that: run evote setup with "
                "--accept-rare-weights. In Python, call accept_rare_weights() on the office, or on the vote in prepare",
                title=contest_name(draft, contest),
            )


def verify_weights_accepted(directory: Location, draft: Draft, voters: Iterable[RegisteredVoter]) -> None:
    """Raise `ParameterError` for the first of `unaccepted_weights`."""
    for text in unaccepted_weights(directory, draft, voters):
        raise ParameterError("{text}.", text=text, check="WGT-9", subject="roll")
