# SPDX-License-Identifier: GPL-3.0-or-later
"""Caches of pure functions that thousands of tests would call again with the same arguments.

Nothing here computes with a key, or checks a proof, a signature or a rule of an election. The parsers' caches hold only
what the real parser made of the very same bytes, so whatever is refused is examined each time.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache, lru_cache, partial, wraps
from hashlib import pbkdf2_hmac
from importlib import import_module

import httpx
import pytest
import sqlalchemy
import typst

from evote._core.crypto import password_encryption as password_sealing
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.record.keys import Drill, KeyRecord
from evote.office.documents import pdf

_DOCUMENTS = 2048
_LARGE = 1 << 18  # bytes; the memory that larger documents take is itself tested
_is_bypassed = False
TYPESET_IN_CHILD = pdf._typeset_in_child  # for the tests that put it back


@contextmanager
def computing_once() -> Iterator[None]:
    """Install all the shortcuts."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("httpx._transports.default.create_ssl_context", cache(httpx.create_ssl_context))
        patch.setattr(password_sealing, "_derive_key", lru_cache(256)(password_sealing._derive_key))
        patch.setattr("hashlib.pbkdf2_hmac", lru_cache(256)(pbkdf2_hmac))
        patch.setattr(Document, "from_bytes", classmethod(_cached_parser(Document.from_bytes.__func__)))
        patch.setattr(Part, "from_edited_text", classmethod(_cached_parser(Part.from_edited_text.__func__)))
        patch.setattr(Part, "to_bytes", _cached_encoder(Part.to_bytes))
        patch.setattr(typst, "compile", partial(_with_fonts, typst.compile, typst.Fonts()))
        patch.setattr(pdf, "_typeset_in_child", lambda *_: None)  # typst's caches would end with it
        options = {"compiled_cache": _SharedStatements()}
        patch.setattr(
            sqlalchemy, "create_engine", partial(sqlalchemy.create_engine, execution_options=options)
        )
        _read_software_once(patch)
        yield


@contextmanager
def bypassed() -> Iterator[None]:
    """Parse and encode every document anew, except keys and drills."""
    global _is_bypassed  # noqa: PLW0603
    before, _is_bypassed = _is_bypassed, True
    try:
        yield
    finally:
        _is_bypassed = before


def _read_software_once(patch: pytest.MonkeyPatch) -> None:
    """Spare every seal, opening and check a reading of the clone. A package that a test makes is read as usual."""
    software = import_module("evote.software")
    package, list_files, hash_files = software._PACKAGE, software._sources, software._digest_of
    installed = list_files()
    digest = hash_files(installed)

    def digest_of(files: tuple) -> bytes:
        return digest if files is installed else hash_files(files)

    digest_of.cache_clear = hash_files.cache_clear
    patch.setattr(software, "_sources", lambda: installed if package == software._PACKAGE else list_files())
    patch.setattr(software, "_digest_of", digest_of)


def _with_fonts(render: Callable, fonts: typst.Fonts, *given: object, **named: object) -> object:
    """Spare typst a search for the system's fonts, unless a test hides them."""
    return render(*given, **named, **({} if named.get("ignore_system_fonts") else {"font_paths": fonts}))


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


class _SharedStatements(dict):
    """SQLAlchemy's cache of compiled statements, shared by all engines of one kind. A key starts with the dialect."""

    def get(self, key: tuple) -> object:
        return super().get((type(key[0]), *key[1:]))

    def __setitem__(self, key: tuple, compiled: object) -> None:
        super().__setitem__((type(key[0]), *key[1:]), compiled)
