# SPDX-License-Identifier: GPL-3.0-or-later
"""Caches of pure functions that thousands of tests would call again with the same arguments.

Only successes are cached, so whatever is refused is examined each time.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache, lru_cache, partial, wraps
from hashlib import pbkdf2_hmac, sha256
from types import ModuleType

import httpx
import pytest
import sqlalchemy
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from evote import software
from evote.board import manifest_draft_file
from evote.crypto import password_encryption as password_sealing
from evote.crypto import signing
from evote.encoding.canonical_document_base import Document, Part
from evote.office.ceremony import quorum_decryption_drill
from evote.office.setup import pre_sealing_checklist, sealing
from evote.proofs import ballot_validity, decryption
from evote.protocol import seal_verification
from evote.record.keys import Drill, KeyRecord
from evote.verify import audit

read_sources = software._sources
"""The original, for its own test."""
_DOCUMENTS = 2048
_LARGE = 1 << 18  # bytes; the memory that larger documents take is itself tested
_is_bypassed = False


@contextmanager
def computing_once() -> Iterator[None]:
    """Cache the digests of the sources, root certificates, keys from codes, drills, proofs, signatures, documents and SQL."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(software, "_sources", cache(lambda: tuple(read_sources())))
        patch.setattr("httpx._transports.default.create_ssl_context", cache(httpx.create_ssl_context))
        patch.setattr(password_sealing, "_derive_key", lru_cache(256)(password_sealing._derive_key))
        patch.setattr("hashlib.pbkdf2_hmac", lru_cache(256)(pbkdf2_hmac))
        remembering = lru_cache(64)(audit.verify_drill)
        for module in (audit, quorum_decryption_drill, pre_sealing_checklist, seal_verification, sealing):
            patch.setattr(module, "verify_drill", remembering)
        patch.setattr(Document, "from_bytes", classmethod(_cached_parser(Document.from_bytes.__func__)))
        patch.setattr(Part, "from_edited_text", classmethod(_cached_parser(Part.from_edited_text.__func__)))
        patch.setattr(Part, "to_bytes", _cached_encoder(Part.to_bytes))
        patch.setattr(Document, "digest", _by_identity(Document.digest))
        patch.setattr(
            manifest_draft_file, "verify_election", _by_identity(manifest_draft_file.verify_election)
        )
        patch.setattr(signing, "Ed25519PublicKey", _CachedVerifyingKey)
        for module in (ballot_validity, decryption):
            patch.setattr(module, "_batch_holds", _cached_batch_test(module))
        options = {"compiled_cache": _SharedStatements()}
        patch.setattr(
            sqlalchemy, "create_engine", partial(sqlalchemy.create_engine, execution_options=options)
        )
        yield


@contextmanager
def bypassed() -> Iterator[None]:
    """Examine every document, proof and signature anew, except keys and drills."""
    global _is_bypassed  # noqa: PLW0603
    before, _is_bypassed = _is_bypassed, True
    try:
        yield
    finally:
        _is_bypassed = before


def _is_cached(kind: type, data: object) -> bool:
    # The key and its drill are the largest files of a small election, and every test reads the same ones.
    return type(data) is bytes and (kind in (KeyRecord, Drill) or (len(data) < _LARGE and not _is_bypassed))


def _cached_parser(parse: Callable) -> Callable:
    cached = lru_cache(_DOCUMENTS)(parse)

    @wraps(parse)
    def parse_once(kind: type, data: bytes) -> Part:
        return (cached if _is_cached(kind, data) else parse)(kind, data)

    return parse_once


def _cached_encoder(encode: Callable) -> Callable:
    known: dict[int, tuple[Part, bytes]] = {}  # by identity: hashing a document costs as much as encoding it

    @wraps(encode)
    def encode_once(part: Part) -> bytes:
        if (found := known.get(id(part))) and _is_cached(type(part), found[1]):
            return found[1]
        if _is_cached(type(part), data := encode(part)):
            if len(known) > 4 * _DOCUMENTS:
                known.clear()
            known[id(part)] = part, data  # holding the object keeps its id from being reused
        return data

    return encode_once


def _by_identity(compute: Callable) -> Callable:
    known: dict[int, tuple[Part, object]] = {}

    @wraps(compute)
    def compute_once(part: Part) -> object:
        if _is_bypassed:
            return compute(part)
        if not (found := known.get(id(part))):
            if len(known) > _DOCUMENTS:
                known.clear()
            found = known[id(part)] = part, compute(part)
        return found[1]

    return compute_once


def _cached_batch_test(module: ModuleType) -> Callable:
    """Accept a batch whose every proof has passed before. One new proof has the whole batch tested."""
    holds, challenge, valid = module._batch_holds, module.challenge, set()

    @wraps(holds)
    def test_once(items: Sequence[tuple], *options: object) -> bool:
        if _is_bypassed or module.challenge is not challenge:  # a test has weakened the hash
            return holds(items, *options)
        # An item's `repr` has all fields of its statement and its proof.
        digests = {sha256(repr(item).encode()).digest() for item in items}
        if digests <= valid:
            return True
        if is_valid := holds(items, *options):
            valid.update(digests)
        return is_valid

    return test_once


def _verify_signature(public: bytes, signature: bytes, message: bytes) -> None:
    Ed25519PublicKey.from_public_bytes(public).verify(signature, message)


_verify_signature_once = lru_cache(_DOCUMENTS)(_verify_signature)


class _CachedVerifyingKey(bytes):
    """Stands in for `Ed25519PublicKey`."""

    @classmethod
    def from_public_bytes(cls, public: bytes) -> _CachedVerifyingKey:
        return cls(public)

    def verify(self, signature: bytes, message: bytes) -> None:
        verify = _verify_signature_once if _is_cached(bytes, message) else _verify_signature
        verify(bytes(self), signature, message)


class _SharedStatements(dict):
    """SQLAlchemy's cache of compiled statements, shared by all engines of one kind. A key starts with the dialect."""

    def get(self, key: tuple) -> object:
        return super().get((type(key[0]), *key[1:]))

    def __setitem__(self, key: tuple, compiled: object) -> None:
        super().__setitem__((type(key[0]), *key[1:]), compiled)
