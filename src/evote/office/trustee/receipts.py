# SPDX-License-Identifier: GPL-3.0-or-later
"""Looking for the ballots of voters' receipts in the box that a trustee is about to decrypt.

Spec: CKP-2, BAK-23
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial
from itertools import islice
from typing import Final, Literal

from evote._core.crypto.merkle import leaf_hash, root_of
from evote._core.record.ballot_reference import Reference, find_references, is_signed_by, short_code
from evote._core.record.log_entry import Kind
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.errors import CouldNotCheck, ParameterError
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location

MAX_RECEIPTS_BYTES: Final = 4 << 20
"""Room for 25,000 references in one text."""
ReceiptVerdict = Literal["found", "missing", "unknown-key", "invalid"]
UNKNOWN_KEY: Final = Phrase("This receipt is forged, or a change of key is hidden. Ask every trustee.")


@dataclass(frozen=True, slots=True)
class CheckedReceipt:
    """The verdict on one receipt. Only one without its ballot keeps its reference.

    Attributes:
        ballot: The ballot's leaf hash, by which a second receipt for it is recognised; empty if it is invalid.
    """

    verdict: ReceiptVerdict
    reference: str = ""
    code: str = ""
    ballot: bytes = field(default=b"", repr=False, compare=False)


def describe_receipts(checked: Sequence[CheckedReceipt], earlier: Sequence[bytes] = ()) -> Iterator[Phrase]:
    """Say how many different ballots were found and which were not, and name any that is repeated or `earlier`."""
    given = Counter((receipt.ballot, receipt.code) for receipt in checked if receipt.ballot)
    found = {receipt.ballot for receipt in checked if receipt.verdict == "found"}
    numbers = Counter(receipt.verdict for receipt in checked)
    yield Phrase(
        "Receipts whose ballot is in this box: {found} of {number}.",
        found=len(found),
        number=len(given) + numbers["invalid"],
    )
    before = Counter(earlier)
    for (ballot, code), now in given.items():
        if (times := now + before[ballot]) > 1:
            yield Phrase(
                "The receipt of ballot {code} was given {number} times, and counts once. If different voters hold it, "
                "they were given the same ballot: tell every trustee.",
                code=code,
                number=times,
            )
    if numbers["invalid"]:
        yield Phrase(
            "Not a whole receipt of this election: {number}. That stops nothing. A receipt's reference has 159 "
            "characters; its tracking code is not enough.",
            number=numbers["invalid"],
        )
    for code in dict.fromkeys(receipt.code for receipt in checked if receipt.verdict == "missing"):
        yield Phrase("The receipt of ballot {code} is valid, but that ballot is NOT in this box.", code=code)
    for code in dict.fromkeys(receipt.code for receipt in checked if receipt.verdict == "unknown-key"):
        yield Phrase(
            "No key in this record has signed the receipt of ballot {code}, and that ballot is NOT in this box.",
            code=code,
        )


def describe_losses(election: PublicElection, missing: Iterable[str]) -> Iterator[Phrase]:
    """Say whether a signed loss of the reference key, as in a restore, may explain these missing references.

    A ballot that was accepted under a later key was not lost then. No explanation lifts a check.
    """
    signed_by = {Reference.parse(text).key_id for text in missing}
    changes = [act for act in election.amendments if act.change.what == "reference-key"]
    lost = {
        former.key.id: act.reason
        for former, act in zip(election.reference_keys, changes, strict=False)  # the last key is in use
        if former.withdrawn == "lost"
    }
    for key, reason in lost.items():
        if key in signed_by:
            yield Phrase("A signed amendment may explain a missing ballot: {reason}", reason=reason)
    if lost and signed_by - lost.keys():
        yield Phrase(
            "No restore or lost key explains this: at least one receipt is under a key that was not lost."
        )


@dataclass(frozen=True)
class ClosedBox:
    """The ballots that a verified closing, proposed or in force, commits to (ACT-10)."""

    folder: Location
    election: PublicElection
    closing: Closing

    @cached_property
    def _ballots(self) -> frozenset[bytes]:
        """Their leaf hashes. The files may have changed since they were verified, so the root is computed again."""
        log = ElectionFolder(self.folder).record.log(self.election)
        entries = islice(log.entries(), self.closing.ballots.size)
        leaves = [(leaf_hash(entry.to_bytes()), entry.kind) for _, entry in entries]
        if root_of([leaf for leaf, _ in leaves]) != self.closing.ballots.root:
            raise CouldNotCheck("The record has changed since it was verified; start again.", check="CKP-2")
        return frozenset(leaf for leaf, kind in leaves if kind == Kind.BALLOT)

    def tracking_codes(self) -> list[str]:
        """Return the tracking code of every ballot, sorted."""
        return sorted(short_code(self.election.id, leaf) for leaf in self._ballots)

    def check(self, text: str) -> list[CheckedReceipt]:
        """Return the verdict on each receipt in an untrusted text, or one `invalid` if it has only other words."""
        if len(text) > MAX_RECEIPTS_BYTES:
            raise ParameterError(
                "Give at most {most} MiB of receipts at a time.", most=MAX_RECEIPTS_BYTES >> 20, check="CKP-2"
            )
        found = list(find_references(text, self.election.id, partial(is_signed_by, self.election)))
        if not text.strip():
            return []
        if not found:
            return [CheckedReceipt("invalid")]
        return [self._verdict(*one) for one in found]

    def _verdict(self, reference: Reference | None, is_signed: bool) -> CheckedReceipt:
        if reference is None:
            return CheckedReceipt("invalid")
        leaf = reference.leaf_hash
        code = short_code(self.election.id, leaf)
        if leaf in self._ballots:
            return CheckedReceipt("found", code=code, ballot=leaf) if is_signed else CheckedReceipt("invalid")
        if is_signed:  # also under a key that was declared stolen: the server may have invented the theft
            return CheckedReceipt("missing", str(reference), code, leaf)
        # Anybody can forge this. But so look true receipts, if the server hides the amendment that names their key.
        # Only the sealed key's id is unique (ACT-7): a server can give two amendments' keys the same four bytes.
        is_sealed_key = reference.key_id == self.election.reference_keys[0].key.id
        if reference.election_prefix == self.election.id[:8] and not is_sealed_key:
            return CheckedReceipt("unknown-key", str(reference), code, leaf)
        return CheckedReceipt("invalid")
