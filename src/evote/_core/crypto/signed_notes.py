# SPDX-License-Identifier: GPL-3.0-or-later
"""C2SP signed notes: a text and Ed25519 signature lines, readable on paper.

Spec: BRD-4, BRD-5, BRD-6
"""

from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import ClassVar, Final, LiteralString, Self, TypeVar

from evote._core.crypto.signing import SIGNATURE_BYTES, SigningKey, is_public_key, verify_signature
from evote._core.encoding.allowed_characters import is_one_word
from evote.errors import EncodingError, InvalidSignature, ParameterError
from evote.phrases import Phrase

ED25519: Final = b"\x01"  # the signature type of C2SP signed notes
COSIGNATURE: Final = b"\x04"  # the type of C2SP cosignatures: Ed25519 over a timestamped text
_MAX_NAME: Final = 255
MAX_NOTE_BYTES: Final = 128 << 10
MAX_SIGNATURES: Final = 100
_KEY_ID_BYTES: Final = 4
_MAX_KEY_TEXT: Final = 512
_DASH: Final = "\u2014 "
_CONTROLS: Final = re.compile(r"[\x00-\x09\x0b-\x1f]")


def decode_base64(text: str) -> bytes:
    """Decode standard padded base64; raise EncodingError unless it is canonical (BRD-4)."""
    try:
        data = base64.b64decode(text, validate=True)
    except ValueError:
        raise EncodingError("This is not base64 text.", check="BRD-4") from None
    if encode_base64(data) != text:  # unused bits that are not zero
        raise EncodingError("This is not canonical base64 text.", check="BRD-4")
    return data


def encode_base64(data: bytes) -> str:
    """Write bytes as standard base64 with padding."""
    return base64.b64encode(data).decode("ascii")


def is_key_name(name: str) -> bool:
    """Tell whether a text can name a signed note's key: not empty, no white space, control character or `+`.

    Spec: BRD-5
    """
    return 0 < len(name) <= _MAX_NAME and "+" not in name and is_one_word(name)


def key_id(name: str, public: bytes, kind: bytes = ED25519) -> bytes:
    """Return the 4-byte id of a key in the C2SP signed note format; it identifies but does not authenticate the key.

    Spec: BRD-5, WIT-1
    """
    return hashlib.sha256(name.encode() + b"\n" + kind + public).digest()[:4]


def _malformed(reason: LiteralString, /, **values: object) -> EncodingError:
    """Build the `EncodingError` for bytes that are not a signed note."""
    return EncodingError(
        "This is not a signed note: {reason}.", reason=Phrase(reason, **values), check="BRD-4"
    )


@dataclass(frozen=True, slots=True)
class NamedKey:
    """A named Ed25519 public key; each subclass stands for one C2SP signature type.

    Attributes:
        name: No white space, no `+`.
        public: 32 bytes, a key as in `is_public_key`.
    """

    kind: ClassVar[bytes]
    name: str
    public: bytes

    def __post_init__(self) -> None:
        if not is_key_name(self.name) or not is_public_key(self.public):
            raise ParameterError(
                "A note key is a name without white space and an Ed25519 public key.", check="BRD-5"
            )

    @property
    def id(self) -> bytes:
        """The 4-byte id that identifies this public key in the signature lines of signed notes."""
        return key_id(self.name, self.public, self.kind)

    def to_text(self) -> str:
        """Format the public key as `<name>+<key id>+<base64>`, the form in which keys are published and pinned."""
        return f"{self.name}+{self.id.hex()}+{encode_base64(self.kind + self.public)}"

    @classmethod
    def from_text(cls, text: str) -> Self:
        """Parse an untrusted public key from its published text form, `<name>+<key id>+<base64>`.

        Raises EncodingError unless it is canonical and of this signature type (BRD-5).
        """
        parts = text.split("+", 2) if len(text) <= _MAX_KEY_TEXT else []  # base64 may hold "+" itself
        try:
            name, _, encoded = parts
            key = cls(name, decode_base64(encoded)[1:])
        except (EncodingError, ParameterError, ValueError):
            raise EncodingError("This is not the text of a note key.", check="BRD-5") from None
        if key.to_text() != text:  # key id, signature type, letter case
            raise EncodingError("This text of a note key is not canonical.", check="BRD-5")
        return key


class NoteKey(NamedKey):
    """A public key that verifies C2SP signed notes, such as log checkpoints; a log's key is named after the log.

    Spec: BRD-5
    """

    __slots__ = ()
    kind = ED25519


@dataclass(frozen=True, slots=True)
class NamedSigner:
    """A named Ed25519 signing key; secret. Each subclass stands for one C2SP signature type."""

    kind: ClassVar[bytes]
    name: str
    key: SigningKey = field(repr=False)

    def __post_init__(self) -> None:
        if not is_key_name(self.name):
            raise ParameterError("A key name cannot contain white space or a plus sign.", check="BRD-5")

    @classmethod
    def generate(cls, name: str) -> Self:
        """Generate a new named Ed25519 signing key from the operating system's randomness."""
        return cls(name, SigningKey.generate())


class NoteSigner(NamedSigner):
    """A secret key that signs texts in the C2SP signed note format, such as log checkpoints."""

    __slots__ = ()
    kind = ED25519

    @property
    def note_key(self) -> NoteKey:
        """The public key that verifies the signed notes (C2SP format) made with this signing key."""
        return NoteKey(self.name, self.key.public)


AnySigner = TypeVar("AnySigner", bound=NamedSigner)


def signer_to_text(signer: NamedSigner) -> str:
    """Return a secret key, in clear, as a line in the text form of C2SP signed notes (BRD-5)."""
    identifier = key_id(signer.name, signer.key.public, signer.kind).hex()
    return f"PRIVATE+KEY+{signer.name}+{identifier}+{encode_base64(signer.kind + signer.key.seed_bytes())}\n"


def signer_from_text(text: str, kind: type[AnySigner]) -> AnySigner:
    """Read what `signer_to_text` wrote; raise `ValueError` if it is altered, or holds no key of this kind."""
    _, _, name, _, secret = text.removesuffix("\n").split("+", 4)
    signer = kind(name, SigningKey.from_seed(decode_base64(secret)[1:]))
    if signer_to_text(signer) != text:  # checks prefix, key id and kind at once
        raise ValueError
    return signer


def _check_text(text: str) -> None:
    """Raise `EncodingError` unless a signed note's text is LF-terminated lines without other control characters."""
    if not text.endswith("\n") or text.startswith("\n") or _CONTROLS.search(text):
        raise _malformed("its text must be lines that end in LF, without control characters")


def sign_note(text: str, signers: Sequence[NoteSigner]) -> bytes:
    """Sign a text with each key, in the order given, and return it as a C2SP signed note.

    Args:
        text: Lines that each end in LF; no other control character.
        signers: At least one; secret.

    Raises:
        EncodingError: The text cannot be the text of a note (BRD-4).
        ParameterError: No signer (BRD-4).

    Spec: BRD-4
    """
    _check_text(text)
    if not signers:
        raise ParameterError("A note needs a signer.", check="BRD-4")
    lines = [
        f"{_DASH}{signer.name} {encode_base64(signer.note_key.id + signer.key.sign(text.encode()))}\n"
        for signer in signers
    ]
    data = (text + "\n" + "".join(lines)).encode()
    if len(data) > MAX_NOTE_BYTES:
        raise _malformed("it is longer than {limit} bytes", limit=MAX_NOTE_BYTES)
    return data


def split_note(data: bytes) -> tuple[str, list[str]]:
    """Split an untrusted signed note into its text and unverified signature lines; raise EncodingError if malformed.

    Spec: BRD-4
    """
    if len(data) > MAX_NOTE_BYTES:
        raise _malformed("it is longer than {limit} bytes", limit=MAX_NOTE_BYTES)
    try:
        note = data.decode()
    except UnicodeDecodeError:
        raise _malformed("it is not UTF-8") from None
    head, separator, tail = note.rpartition("\n\n")
    if not separator or not tail.endswith("\n"):
        raise _malformed("it has no signatures")
    text = head + "\n"
    lines = tail[:-1].split("\n")
    _check_text(text)
    if len(lines) > MAX_SIGNATURES:
        raise _malformed("it has more than {limit} signatures", limit=MAX_SIGNATURES)
    return text, lines


def parse_signature(line: str) -> tuple[str, bytes, bytes]:
    """Parse a signed note's signature line, without its LF, into key name, key id and unverified signature.

    Raises:
        EncodingError: Not a signature line (BRD-4).
    """
    name, _, encoded = line.removeprefix(_DASH).partition(" ")
    if not line.startswith(_DASH) or not is_key_name(name):
        raise _malformed("a signature line is not a dash, a name and base64")
    blob = decode_base64(encoded)
    if len(blob) <= _KEY_ID_BYTES:
        raise _malformed("a signature is empty")
    return name, blob[:_KEY_ID_BYTES], blob[_KEY_ID_BYTES:]


def open_note(data: bytes, keys: Sequence[NoteKey]) -> str:
    """Verify a signed note and return its text.

    Signatures of unknown keys are ignored. A signature of a known key that does not verify rejects the
    note, even if another known key's signature verifies.

    Args:
        data: Untrusted.
        keys: The keys that are trusted for this note; one valid signature of any of them is enough.

    Raises:
        EncodingError: Not a signed note (BRD-4).
        InvalidSignature: A known key's signature is invalid or repeated, or no known key signed (BRD-6).

    Spec: BRD-4, BRD-6
    """
    text, lines = split_note(data)
    known = {(key.name, key.id): key for key in keys}
    seen = set()
    for name, identifier, signature in [parse_signature(line) for line in lines]:
        key = known.get((name, identifier))
        if key is None:
            continue
        if key in seen or len(signature) != SIGNATURE_BYTES:
            raise InvalidSignature(
                "The note's signature by {name} is malformed.", name=name, check="BRD-6", subject=name
            )
        what = Phrase("the note by {name}", name=name)
        verify_signature(key.public, text.encode(), signature, check="BRD-6", subject=name, what=what)
        seen.add(key)
    if not seen:
        raise InvalidSignature("No trusted key signed this note.", check="BRD-6")
    return text
