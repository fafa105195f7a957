# SPDX-License-Identifier: GPL-3.0-or-later
"""C2SP cosignatures: a witness's timestamped signature line under a checkpoint.

Spec: WIT-1, WIT-2, WIT-3
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final

from evote._core.crypto.signed_notes import (
    COSIGNATURE,
    MAX_NOTE_BYTES,
    MAX_SIGNATURES,
    NamedKey,
    NamedSigner,
    encode_base64,
    parse_signature,
    split_note,
)
from evote._core.crypto.signing import SIGNATURE_BYTES, verify_signature
from evote.errors import EncodingError, InvalidSignature, ParameterError
from evote.phrases import Phrase

_TIME_BYTES: Final = 8
_MAX_TIMESTAMP: Final = (1 << 63) - 1


class WitnessKey(NamedKey):
    """The public key of a witness, an outside party that cosigns the log's checkpoints; it serves nothing else.

    Spec: WIT-1
    """

    __slots__ = ()
    kind = COSIGNATURE


def _signed_message(text: str, time: int) -> bytes:
    """Return the bytes that a witness signs: the C2SP header, the timestamp and the checkpoint's text."""
    return f"cosignature/v1\ntime {time}\n{text}".encode()


class WitnessSigner(NamedSigner):
    """The secret key with which a witness cosigns the log's checkpoints."""

    __slots__ = ()
    kind = COSIGNATURE

    @property
    def witness_key(self) -> WitnessKey:
        """The witness's name and public key."""
        return WitnessKey(self.name, self.key.public)

    def cosign(self, text: str, time: int) -> str:
        """Cosign the text of a log checkpoint as a witness, and return the signature line without its line feed.

        Args:
            text: The checkpoint's lines, with the last LF; the caller has verified that the log only grew.
            time: POSIX seconds, 1 to 2^63 - 1.

        Raises:
            ParameterError: The time is out of range (WIT-2).

        Spec: WIT-2
        """
        if not 0 < time <= _MAX_TIMESTAMP:
            raise ParameterError("A cosignature needs a timestamp.", check="WIT-2")
        signature = self.key.sign(_signed_message(text, time))
        blob = self.witness_key.id + time.to_bytes(_TIME_BYTES, "big") + signature
        return f"\u2014 {self.name} {encode_base64(blob)}"


def _verify_line(text: str, key: WitnessKey, signature: bytes) -> int:
    """Verify one cosignature of a known witness on a log checkpoint, and return its timestamp."""
    time = int.from_bytes(signature[:_TIME_BYTES], "big")
    if len(signature) != _TIME_BYTES + SIGNATURE_BYTES or not 0 < time <= _MAX_TIMESTAMP:
        raise InvalidSignature(
            "The cosignature by {name} is malformed.", name=key.name, check="WIT-3", subject=key.name
        )
    verify_signature(
        key.public,
        _signed_message(text, time),
        signature[_TIME_BYTES:],
        check="WIT-3",
        subject=key.name,
        what=Phrase("the witness {name}", name=key.name),
    )
    return time


def _known_lines(lines: Iterable[str], keys: Iterable[WitnessKey]) -> Iterable[tuple[WitnessKey, str, bytes]]:
    """Yield (key, line, signature) for the signature lines that name one of these witness keys; nothing is verified."""
    known = {(key.name, key.id): key for key in keys}
    for line in lines:
        name, identifier, signature = parse_signature(line)
        if (name, identifier) in known:
            yield known[name, identifier], line, signature


def read_cosignatures(note: bytes, keys: Sequence[WitnessKey]) -> dict[WitnessKey, int]:
    """Verify the known witnesses' cosignatures on a signed log checkpoint; the log's own signature is not checked.

    Args:
        note: Untrusted.
        keys: The witnesses that count; lines of others are ignored.

    Returns:
        The timestamp of each witness's cosignature.

    Raises:
        EncodingError: Not a signed note (BRD-4).
        InvalidSignature: A known witness's line does not verify, or is repeated (WIT-3).

    Spec: WIT-3
    """
    text, lines = split_note(note)
    times: dict[WitnessKey, int] = {}
    for key, _, signature in _known_lines(lines, keys):
        if key in times:
            raise InvalidSignature(
                "The witness {name} cosigned twice in one note.",
                name=key.name,
                check="WIT-3",
                subject=key.name,
            )
        times[key] = _verify_line(text, key, signature)
    return times


def select_cosignatures(text: str, lines: Iterable[str], keys: Sequence[WitnessKey]) -> dict[WitnessKey, str]:
    """Pick, from untrusted signature lines, one valid cosignature of a checkpoint's text per known witness.

    Lines that are malformed, of unknown keys or over another text are left out.

    Spec: WIT-3
    """
    found: dict[WitnessKey, str] = {}
    for line in lines:
        try:
            for key, line_of_key, signature in _known_lines([line], keys):
                _verify_line(text, key, signature)
                found.setdefault(key, line_of_key)
        except (EncodingError, InvalidSignature):
            continue
    return found


def add_cosignatures(note: bytes, lines: Iterable[str], keys: Sequence[WitnessKey]) -> bytes:
    """Add witnesses' valid cosignatures to a signed checkpoint, at most one each, keeping its existing lines.

    Args:
        note: A signed checkpoint; its known cosignatures are verified first.
        lines: Untrusted; see `select_cosignatures`.

    Raises:
        EncodingError: Not a signed note, or it would become too long for one (BRD-4).
        InvalidSignature: An existing cosignature is invalid (WIT-3).

    Spec: WIT-3
    """
    existing = read_cosignatures(note, keys)
    text, present = split_note(note)
    new = [line for key, line in select_cosignatures(text, lines, keys).items() if key not in existing]
    data = note + "".join(f"{line}\n" for line in new).encode()
    if len(present) + len(new) > MAX_SIGNATURES or len(data) > MAX_NOTE_BYTES:
        raise EncodingError("The note would have too many signatures.", check="BRD-4")
    return data
