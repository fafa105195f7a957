# SPDX-License-Identifier: GPL-3.0-or-later
"""Caches of pure functions that thousands of tests would call again with the same arguments, and quicker powers.

Only successes are cached, so whatever is refused is examined each time.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache, lru_cache, partial, wraps
from hashlib import pbkdf2_hmac
from pathlib import PurePath
from types import ModuleType

import gmpy2
import httpx
import pytest
import sqlalchemy
import typst
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from evote import software
from evote.board import manifest_draft_file
from evote.crypto import paillier_public_key, signing
from evote.crypto import password_encryption as password_sealing
from evote.crypto.modular_multiplication import PlainResidues
from evote.encoding.canonical_document_base import Document, Part
from evote.keys import dealer
from evote.manifest import Contest, validation
from evote.office.ceremony import quorum_decryption_drill
from evote.office.setup import pre_sealing_checklist, sealing
from evote.proofs import ballot_validity, decryption, modulus_certificate
from evote.protocol import drill_verification, seal_verification
from evote.record.keys import Drill, KeyRecord
from evote.verify import audit
from support import factored_powers

read_sources = software._sources
"""The original, for its own test."""
_DOCUMENTS = 2048
_LARGE = 1 << 18  # bytes; the memory that larger documents take is itself tested
_is_bypassed = False


@contextmanager
def computing_once() -> Iterator[None]:
    """Install all the shortcuts."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(software, "_sources", cache(lambda: tuple(read_sources())))
        patch.setattr(software, "framed_digest", lru_cache(4)(software.framed_digest))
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
        for module in (manifest_draft_file, validation):
            patch.setattr(module, "verify_election", _by_identity(module.verify_election))
        patch.setattr(signing, "Ed25519PublicKey", _CachedVerifyingKey)
        for module in (ballot_validity, decryption):
            patch.setattr(module, "_batch_holds", _cached_batch_test(module))
        _speed_up_arithmetic(patch)
        patch.setattr(Contest, "questions", property(_by_identity(Contest.questions.fget)))
        patch.setattr(PurePath, "__truediv__", _cached_join(PurePath.__truediv__))
        _replace(patch, typst, "compile", partial(_with_fonts, typst.compile, typst.Fonts()))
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


def _replace(patch: pytest.MonkeyPatch, owner: object, name: str, quicker: Callable) -> None:
    """Have a quicker function with the same results called, unless the shortcuts are bypassed."""
    original = getattr(owner, name)

    @wraps(original)
    def either(*given: object, **named: object) -> object:
        return (original if _is_bypassed else quicker)(*given, **named)

    patch.setattr(owner, name, either)


def _with_fonts(render: Callable, fonts: typst.Fonts, *given: object, **named: object) -> object:
    """Spare typst a search for the system's fonts, unless a test hides them."""
    return render(*given, **named, **({} if named.get("ignore_system_fonts") else {"font_paths": fonts}))


def _speed_up_arithmetic(patch: pytest.MonkeyPatch) -> None:
    self_test = dealer._self_test

    def registering(key: object, p: gmpy2.mpz, q: gmpy2.mpz) -> None:
        self_test(key, p, q)
        factored_powers.register(p, q)

    patch.setattr(dealer, "_self_test", registering)
    power = lru_cache(1 << 15)(factored_powers.power)
    strict = gmpy2.powmod_sec  # it must still raise for the arguments that it refuses
    _replace(patch, gmpy2, "powmod", power)
    _replace(patch, gmpy2, "powmod_sec", lambda x, e, n: (power if e > 0 and n % 2 else strict)(x, e, n))
    _replace(patch, decryption, "multi_power", _product_of_powers)
    hash_to_unit = lru_cache(1 << 14)(modulus_certificate.hash_to_unit)
    for module in (modulus_certificate, drill_verification, paillier_public_key):
        _replace(patch, module, "hash_to_unit", hash_to_unit)


def _product_of_powers(bases: Sequence, exponents: Sequence, residues: PlainResidues) -> gmpy2.mpz:
    """With toy keys, separate powers in C are quicker than shared squarings in Python."""
    product = gmpy2.mpz(1)
    for base, exponent in zip(bases, exponents, strict=True):
        assert exponent >= 0
        product = product * factored_powers.power(base, exponent, residues._modulus) % residues._modulus
    return product


def _cached_join(join: Callable) -> Callable:
    """Paths are immutable, and parsing them costs more than reading the small files that they name."""
    known: dict[tuple[type, str, str], PurePath] = {}

    def join_once(folder: PurePath, name: object) -> PurePath:
        if _is_bypassed or type(name) is not str:
            return join(folder, name)
        if not (found := known.get(key := (type(folder), str(folder), name))):
            if len(known) > _DOCUMENTS:
                known.clear()
            found = known[key] = join(folder, name)
        return found

    return join_once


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
        # A ballot's statement holds dictionaries, so its `repr`, which has all its fields, stands for it.
        claims = {
            (statement if module is decryption else repr(statement), proof) for statement, proof in items
        }
        if claims <= valid:
            return True
        if is_valid := holds(items, *options):
            valid.update(claims)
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
