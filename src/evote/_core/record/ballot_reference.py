# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's receipt: the signed ballot reference, its short code, and the complaint if the ballot goes missing.

Spec: REF
"""

from __future__ import annotations

import hashlib
import re
import string
import struct
from collections.abc import Callable, Iterator
from dataclasses import astuple, dataclass
from functools import partial
from typing import Annotated, ClassVar, Final, Literal, Self

from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.signed_notes import NoteKey, NoteSigner
from evote._core.crypto.signing import verify_signature
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes, Digest, Field, Text
from evote._core.record.amendments import ReferenceKey
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote.errors import EncodingError, ParameterError, VerificationError, verify_type

_VERSION: Final = 1
_FIELDS: Final = struct.Struct(">B4s8sH32sQ64s")  # the version, then the fields of `Reference` in order
_CHARACTERS: Final = -(-_FIELDS.size * 4 // 3)  # in base64url
_SYMBOLS: Final = frozenset(f"{string.ascii_letters}{string.digits}-_")
# In base64url, the version byte gives the first two characters, and the zero high bytes of the time give "AAA".
_REFERENCE: Final = re.compile(r"A[Q-Za-f][\w-]{61}AAA[\w-]{93}", re.ASCII)
_FORMS: Final = re.compile(f"(?=({_REFERENCE.pattern}))", re.ASCII)  # overlapping ones too
_FAR_FUTURE: Final = 1 << 34  # the 26th century
_LAST_SIGNATURE_BYTE: Final = 0x10  # an Ed25519 scalar is below the group's order, which is just over 2^252
_ALPHABET: Final = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"  # Crockford's base 32
_READ_AS: Final = str.maketrans("OIL", "011")
_CODE_BITS: Final = 55
_CODE: Final = re.compile(r"(?:.*[\W_])?((?:[^\W_][\W_]*){12})", re.ASCII | re.DOTALL)


@dataclass(frozen=True, slots=True)
class Reference:
    """A ballot reference: the voting service's signed promise to publish a ballot, which the voter keeps.

    Its compact form has 119 bytes, or 159 characters of base64url.

    Attributes:
        key_id: Id of the reference key, 4 bytes.
        election_prefix: First 8 bytes of the election id.
        contest_number: Place of the contest in the manifest, from 0.
        leaf_hash: RFC 6962 hash of the ballot's log entry, 32 bytes.
        publish_by: POSIX seconds by which the ballot is in the published log.
        signature: Ed25519 signature of the equivalent note, 64 bytes.

    Spec: REF-1
    """

    key_id: bytes
    election_prefix: bytes
    contest_number: int
    leaf_hash: bytes
    publish_by: int
    signature: bytes

    def to_bytes(self) -> bytes:
        """Serialize the ballot reference into its 119 bytes."""
        head = bytes([_VERSION]) + self.key_id + self.election_prefix + self.contest_number.to_bytes(2, "big")
        return head + self.leaf_hash + self.publish_by.to_bytes(8, "big") + self.signature

    def __str__(self) -> str:
        """Return the ballot reference as the compact base64url text that voters copy."""
        return encode_base64url(self.to_bytes())

    @classmethod
    def parse(cls, text: str) -> Self:
        """Extract the last ballot reference from pasted or scanned text, ignoring any label, URL or other text.

        Args:
            text: Untrusted.

        Raises:
            EncodingError: Not a reference (REF-1).
        """
        found = [reference for form in _FORMS.findall(_symbols_of(text)) if (reference := _decoded(form))]
        if not found:
            raise EncodingError("This is not a ballot reference; paste all of it.", check="REF-1")
        plausible = list(filter(_is_plausible, found))
        return cls(*astuple(plausible[-1] if plausible else found[-1]))


def _decoded(symbols: str) -> Reference | None:
    try:
        data = decode_base64url(symbols)
    except EncodingError:
        return None
    return Reference(*_FIELDS.unpack(data)[1:]) if len(data) == _FIELDS.size else None


def _is_plausible(reference: Reference) -> bool:
    """Tell a true reference, without its key, from a stretch that overlaps one and happens to have the same form."""
    return reference.publish_by < _FAR_FUTURE and reference.signature[-1] <= _LAST_SIGNATURE_BYTE


def signed_references(election: PublicElection, text: str) -> list[Reference]:
    """Return the references in an untrusted text that this election has signed, in their order."""
    found = find_references(text, election.id, partial(is_signed_by, election))
    return [reference for reference, is_signed in found if reference and is_signed]


def read_reference(election: PublicElection, text: str) -> Reference:
    """Return the last signed reference in an untrusted text; without one, as `Reference.parse`.

    Spec: REF-1
    """
    signed = signed_references(election, text)
    return signed[-1] if signed else Reference.parse(text)


def is_signed_by(election: PublicElection, reference: Reference) -> bool:
    """Tell whether one of an election's reference keys, withdrawn or not, has signed a reference."""
    try:
        verify_reference(election, reference)
    except VerificationError:
        return False
    return True


def find_references(
    text: str, election: bytes, is_signed: Callable[[Reference], bool]
) -> Iterator[tuple[Reference | None, bool]]:
    """Yield every reference in untrusted text and whether it is signed; None for a stretch that only looks like one.

    A stretch counts if it has a reference's form, or begins as this election's do. Stretches may overlap, since a
    reference that is cut short runs on into the next, which it must not hide.

    Spec: REF-1, CKP-2
    """
    symbols = _symbols_of(text)
    marker = encode_base64url(election[1:7])  # characters 8 to 15 of a reference
    candidates = re.compile(f"{_REFERENCE.pattern}|.{{8}}{re.escape(marker)}", re.ASCII)
    start = 0
    covered = 0
    is_pending = False
    while found := candidates.search(symbols, start):
        at = found.start()
        start = at + 1
        if is_pending and at >= covered:
            yield None, False
            is_pending = False
        reference = _decoded(found[0])
        if reference and is_signed(reference):
            yield reference, True
            start = found.end()
            is_pending = False
        elif symbols.startswith(marker, at + 8):
            yield reference, False
            covered = at + _CHARACTERS
            is_pending = False
        elif at >= covered:  # reported later, unless it turns out to be a label and the beginning of the next
            covered = at + _CHARACTERS
            is_pending = True
    if is_pending:
        yield None, False


def _symbols_of(text: str) -> str:
    return "".join(filter(_SYMBOLS.__contains__, text))


def is_incomplete(text: str) -> bool:
    """Tell whether untrusted pasted text looks like a truncated ballot reference, ignoring any label or URL.

    Where it was cut is not known.

    Spec: REF-1
    """
    if _REFERENCE.search(_symbols_of(text)):
        return False
    compact = re.split("[:#]", "".join(text.split()))[-1]
    return len(compact) < _CHARACTERS and _SYMBOLS.issuperset(compact)


@dataclass(frozen=True, slots=True)
class Receipt:
    """A voter's receipt, which confirms that their ballot is durably stored in the ballot box."""

    reference: Reference
    code: str


def _note_text(election: PublicElection, contest_id: str, leaf_hash: bytes, publish_by: int) -> bytes:
    """Return the text that the voting service signs in a ballot reference, its promise to publish the ballot."""
    election_id = encode_base64url(election.id)
    leaf = encode_base64url(leaf_hash)
    lines = ("evote/reference/v1", election.manifest.origin, election_id, contest_id, leaf, publish_by)
    return "".join(f"{line}\n" for line in lines).encode()


def sign_reference(
    election: PublicElection, signer: NoteSigner, contest_id: str, leaf_hash: bytes, publish_by: int
) -> Reference:
    """Sign a ballot reference, the promise to publish a ballot in time; equal arguments give equal bytes.

    Args:
        signer: The reference key; secret.
        leaf_hash: RFC 6962 hash of the ballot's log entry.

    Spec: REF-1
    """
    number = [contest.id for contest in election.manifest.contests].index(contest_id)
    signature = signer.key.sign(_note_text(election, contest_id, leaf_hash, publish_by))
    return Reference(signer.note_key.id, election.id[:8], number, leaf_hash, publish_by, signature)


def current_reference_key(election: PublicElection) -> NoteKey:
    """Return the public key that verifies newly issued ballot references; the amendments must be valid (ACT-7)."""
    return election.reference_keys[-1].key


@dataclass(frozen=True, slots=True)
class SignedReference:
    """The result of verifying a ballot reference: its contest's id, and the key that signed it."""

    contest: str
    key: ReferenceKey


def verify_reference(election: PublicElection, reference: Reference) -> SignedReference:
    """Verify the signature on a voter's ballot reference, under the election's current key or a withdrawn one.

    Args:
        election: Pinned by the id that the committee announced, or by the device.
        reference: Untrusted.

    Returns:
        The contest, and which key signed: after a theft a signature alone proves nothing (REF-4).

    Raises:
        VerificationError: Another election, key or contest (REF-2); an amendment is invalid (ACT-7).
        InvalidSignature: This election's reference key did not sign it (REF-3).

    Spec: REF-2, REF-3
    """
    verify_usable(election)
    verify_type("reference", reference, Reference)
    keys = {entry.key.id: entry for entry in election.reference_keys}
    contests = election.manifest.contests
    used = keys.get(reference.key_id)
    known = reference.contest_number < len(contests)
    if used is None or reference.election_prefix != election.id[:8] or not known:
        raise VerificationError("The reference belongs to another election.", check="REF-2")
    contest = contests[reference.contest_number].id
    text = _note_text(election, contest, reference.leaf_hash, reference.publish_by)
    verify_signature(used.key.public, text, reference.signature, check="REF-3", subject="reference")
    return SignedReference(contest, used)


def short_code(election_id: bytes, leaf_hash: bytes) -> str:
    """Return the code `XXXX-XXXX-XXXX` by which voter and help desk identify a ballot; it proves nothing.

    Spec: REF-5
    """
    return format_code(code_bits(election_id, leaf_hash))


def format_code(bits: bytes) -> str:
    """Write the first 55 bits of 7 bytes as `XXXX-XXXX-XXXX`, the last symbol being a check (REF-5)."""
    number = int.from_bytes(bits, "big") >> 1
    digits = [number >> shift & 31 for shift in range(_CODE_BITS - 5, -1, -5)]
    symbols = "".join(_ALPHABET[digit] for digit in [*digits, _check_symbol(digits)])
    return "-".join(symbols[start : start + 4] for start in range(0, 12, 4))


def code_bits(election_id: bytes, leaf_hash: bytes) -> bytes:
    """Return a ballot's short code in binary form, which is quicker to compare: 55 bits and a 0, in 7 bytes.

    Spec: REF-5
    """
    digest = hashlib.sha256(b"evote/code/v1\x00" + election_id + leaf_hash).digest()
    return digest[:6] + bytes([digest[6] & 0xFE])


def bits_of_code(code: str) -> bytes:
    """Convert a ballot's short code, as normalised by `parse_code`, to its 7-byte binary form."""
    number = 0
    for symbol in code.replace("-", "")[:11]:
        number = number << 5 | _ALPHABET.index(symbol)
    return (number << 1).to_bytes(7, "big")


def parse_code(text: str) -> str:
    """Parse a ballot's short code as typed, and return its normal form.

    Case, separators and a leading label are ignored; O is read as 0, and I or L as 1.

    Raises:
        ParameterError: Not a code, or one symbol is wrong (REF-5).

    Spec: REF-5
    """
    found = _CODE.fullmatch(text)
    written = re.sub(r"[\W_]", "", found[1] if found else "", flags=re.ASCII)
    symbols = written.upper().translate(_READ_AS)
    digits = [_ALPHABET.find(symbol) for symbol in symbols]
    if len(digits) != 12 or min(digits) < 0 or _check_symbol(digits[:11]) != digits[11]:
        raise ParameterError("This is not a ballot code; check for a typo.", check="REF-5")
    return "-".join(symbols[start : start + 4] for start in range(0, 12, 4))


def _check_symbol(digits: list[int]) -> int:
    """Compute the check digit of a ballot's short code.

    It is the sum of alpha^(i+1) d_i over the digits d_i, in GF(32) = GF(2)[x]/(x^5 + x^2 + 1).

    It detects any single wrong symbol and any transposition.
    """
    total = 0
    for digit in reversed(digits):
        total = (total ^ digit) << 1  # Horner's rule: add the digit, multiply by alpha, reduce
        if total & 0b100000:
            total ^= 0b100101
    return total


MAX_CHECKPOINTS = 10


class Dispute(Document):
    """A voter's complaint that a ballot is missing from the log: its reference, the ballot, and checkpoints seen.

    Anyone who knows who submitted it learns whose ballot it is, but never the vote.
    """

    max_bytes: ClassVar[int] = 2 << 20

    type: Literal["evote/dispute"] = "evote/dispute"
    version: Literal[1] = 1
    election: Digest
    reference: Text
    ballot: Ballot
    checkpoints: Annotated[tuple[Bytes, ...], Field(max_length=MAX_CHECKPOINTS)]


def make_receipt(election: PublicElection, signer: NoteSigner, ballot: Ballot, due: int) -> Receipt:
    """Sign a ballot's receipt without checking the arguments: a ballot box must not fail once it has stored one."""
    leaf = leaf_hash(Entry.of(Kind.BALLOT, ballot.to_bytes()).to_bytes())
    publish_by = due + election.manifest.publication.delay
    return Receipt(
        sign_reference(election, signer, ballot.contest, leaf, publish_by), short_code(election.id, leaf)
    )
