# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and writing large objects piece by piece, so that memory stays a small multiple of their size.

pydantic builds a tree of all its input, then collects every error with a copy of what it concerns. That takes up to
thousands of times the input's size, so it only ever sees small pieces. Reading stops at the first wrong piece, and at
the first item that a list has too many.

Spec: ENC-6
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import cache, cached_property
from types import UnionType
from typing import Annotated, Any, Final, Union, get_args, get_origin

from pydantic import AfterValidator, BaseModel, TypeAdapter, ValidationError

Place = tuple[int | str, ...]

_PIECE_BYTES: Final = 128 << 10
_PIECE_COMMAS: Final = 1024
_PIECE_OBJECTS: Final = 256  # each can lack some twenty fields, and every one is an error
_PIECE_DEPTH: Final = 14
_MAX_OBJECTS: Final = 10_000  # in a list whose type sets no limit; the longest has 5,100 unions
_MAX_VALUES: Final = 1000  # likewise; the longest has a value for each name of a list
_LONGEST_KEY: Final = 100
_BATCH: Final = 100  # objects that are written at once
_STRING: Final = rb'"[^"\\\n]*+(?>\\.[^"\\\n]*+)*+"'
_SPACE: Final = re.compile(rb"[ \t\r\n]*+")
_SCALAR: Final = re.compile(_STRING + rb"|[-+.\w]++")
_UNTYPED: Final = Annotated[Any, AfterValidator(lambda value: tuple(value) if type(value) is list else value)]

canonical_text: Final = json.JSONEncoder(
    sort_keys=True, separators=(",", ":"), ensure_ascii=False, allow_nan=False
).encode


class WrongPiece(Exception):
    """A validation error in one piece of a large JSON document, with the path to that piece."""

    def __init__(self, place: Place, error: ValidationError) -> None:
        self.place = place
        self.error = error


def is_small(data: bytes) -> bool:
    """Tell whether JSON is short and has few values, so that it can be parsed at once."""
    return (
        len(data) <= _PIECE_BYTES and data.count(b",") <= _PIECE_COMMAS and data.count(b"{") <= _PIECE_OBJECTS
    )


def read_in_pieces(kind: type[BaseModel], data: bytes) -> Any:
    """Parse large untrusted JSON of any layout piece by piece into the model `kind`.

    Raises `WrongPiece` at the first fault.

    Of a repeated key the last value counts, as in pydantic; the caller refuses such input afterwards.
    """
    reader = _Reader(data)
    value = reader.value(_schema_of(kind), ())
    if reader.peek():
        raise reader.not_json()
    return value


def write_in_pieces(whole: BaseModel) -> bytes:
    """Encode a large model as canonical JSON piece by piece, without building a second tree of all its values."""
    data = bytearray()
    for text in _json_chunks(whole):
        data += text.encode()
    return bytes(data)


def _json_chunks(value: Any) -> Iterator[str]:
    """Yield the canonical JSON of a model, or of a tuple of models, as consecutive strings."""
    if not isinstance(value, tuple):
        nested = _nested_fields(value.__class__)
        plain = _dump(value, nested) | {name: getattr(value, name) for name in nested}
        for index, name in enumerate(sorted(name for name in plain if plain[name] is not None)):
            yield f'{"," if index else "{"}"{name}":'
            yield from _json_chunks(plain[name]) if name in nested else (canonical_text(plain[name]),)
        yield "}"
        return
    yield "["
    flat = not any(map(_nested_fields, set(map(type, value))))
    for start in range(0, len(value), _BATCH if flat else 1):
        yield "," if start else ""
        if flat:
            yield canonical_text([_dump(item) for item in value[start : start + _BATCH]])[1:-1]
        else:
            yield from _json_chunks(value[start])
    yield "]"


def _dump(value: BaseModel, without: set[str] | None = None) -> dict[str, Any]:
    """Convert a model to plain JSON values, omitting None and the fields in `without`."""
    return value.model_dump(mode="json", exclude_none=True, exclude=without)


@cache
def _nested_fields(kind: type) -> set[str]:
    """Return the names of a model's fields that hold a nested JSON object, or a list of objects."""
    fields = _schema_of(kind).fields
    return {name for name, field in fields.items() if field.fields or (field.items and field.items[0].fields)}


class _Schema:
    """A type annotation, with the schemas of its fields if it is an object, or of its items if it is a list."""

    def __init__(self, annotation: Any) -> None:
        self._annotation = annotation

    @cached_property
    def adapter(self) -> TypeAdapter[Any]:
        """The pydantic validator for the type."""
        return TypeAdapter(self._annotation)

    @cached_property
    def fields(self) -> dict[str, _Schema]:
        """The schema of each field of this JSON object type, over all members if it is a union.

        A field whose type varies is validated later.
        """
        found: dict[str, Any] = {}
        for kind, _ in _alternatives(self._annotation):
            for name, field in getattr(kind, "model_fields", {}).items():
                annotation = field.rebuild_annotation()
                found[name] = annotation if found.get(name, annotation) == annotation else _UNTYPED
        return {name: _Schema(annotation) for name, annotation in found.items()}

    @cached_property
    def items(self) -> tuple[_Schema, int] | None:
        """The item schema and maximum length of this JSON array type, or None if the type is not a tuple."""
        for kind, constraints in _alternatives(self._annotation):
            if get_origin(kind) is tuple:
                item = _Schema(get_args(kind)[0])
                limits = (bound.max_length for bound in constraints if hasattr(bound, "max_length"))
                return item, min(limits, default=_MAX_OBJECTS if item.fields else _MAX_VALUES)
        return None


_schema_of: Final = cache(_Schema)


def _alternatives(
    annotation: Any, constraints: tuple[Any, ...] = ()
) -> Iterator[tuple[Any, tuple[Any, ...]]]:
    """Yield each bare type that an annotation allows, with its constraints."""
    origin = get_origin(annotation)
    arguments = get_args(annotation)
    if origin is Annotated:
        added = (bound for note in arguments[1:] for bound in getattr(note, "metadata", (note,)))
        yield from _alternatives(arguments[0], (*constraints, *added))
    elif origin in (Union, UnionType):
        for argument in arguments:
            yield from _alternatives(argument, constraints)
    else:
        yield annotation, constraints


@cache
def _brackets() -> re.Pattern[bytes]:
    """Return a regular expression that finds the end of a JSON array or object, without checking its syntax."""
    inner = b"(?!)"
    for _ in range(_PIECE_DEPTH):
        inner = rb'[\[{](?>[^"\[\]{}]++|%b|%b)*+[\]}]' % (_STRING, inner)
    return re.compile(inner)


def _piece_error(place: Place, name: str, **context: Any) -> WrongPiece:
    """Build the validation error for one piece of a large JSON document, from the pydantic error type `name`."""
    details: Any = {"type": name, "input": None, "ctx": context}
    return WrongPiece(place, ValidationError.from_exception_data("", [details]))


class _Reader:
    """A recursive-descent parser of untrusted JSON. Recursion follows the schema, so input cannot deepen it."""

    def __init__(self, data: bytes) -> None:
        self._data = data
        self._offset = 0
        self._name_sets: dict[frozenset[str], set[str]] = {}

    def peek(self) -> bytes:
        """Skip white space, and return the JSON input's next byte without consuming it; empty at the end."""
        if space := _SPACE.match(self._data, self._offset):
            self._offset = space.end()
        return self._data[self._offset : self._offset + 1]

    def not_json(self) -> WrongPiece:
        """Return a JSON syntax error for the parser's current position."""
        lines, column = self._position(self._offset)
        found = "unexpected character" if self._offset < len(self._data) else "unexpected end"
        return _piece_error((), "json_invalid", error=f"{found} at line {lines + 1} column {column + 1}")

    def value(self, schema: _Schema, place: Place) -> Any:
        """Parse and validate the next JSON value: at once if it is small, otherwise member by member."""
        first = self.peek()
        start = self._offset
        if first not in (b"[", b"{"):
            return self._piece(schema, place, self._scalar(), start)
        whole = _brackets().match(self._data, start, start + _PIECE_BYTES)
        if whole and is_small(piece := whole[0]):
            self._offset = whole.end()
            return self._piece(schema, place, piece, start)
        if first == b"{" and schema.fields:
            parts: Any = self._fields(schema.fields, place)
        elif first == b"[" and schema.items:
            parts = self._items(*schema.items, place)
        else:
            self._piece(schema, place, b"[]" if first == b"[" else b"{}", start)  # names the expected type
            raise self.not_json()
        try:
            return schema.adapter.validate_python(parts, strict=True)
        except ValidationError as error:
            raise WrongPiece(place, error) from None

    def _fields(self, fields: dict[str, _Schema], place: Place) -> dict[str, Any]:
        """Parse a JSON object field by field, stopping at the first unknown key."""
        found = {}
        for _ in self._members(b"}"):
            if self.peek() != b'"':
                raise self.not_json()
            start = self._offset
            name = self._piece(_schema_of(str), place, self._scalar(), start)
            if name not in fields:
                raise _piece_error((*place, name[:_LONGEST_KEY]), "extra_forbidden")
            self._expect(b":")
            found[name] = self.value(fields[name], (*place, name))
        return found

    def _items(self, item: _Schema, most: int, place: Place) -> tuple[Any, ...]:
        """Parse a JSON array item by item, stopping as soon as it has more than `most` items."""
        found = []
        for index in self._members(b"]"):
            if index == most:
                raise _piece_error(place, "too_long", field_type="Tuple", max_length=most, actual_length=None)
            found.append(self.value(item, (*place, index)))
        return tuple(found)

    def _members(self, closing: bytes) -> Iterator[int]:
        """Consume the brackets and commas of an array or object, yielding each index for the caller to parse."""
        self._offset += 1
        index = 0
        while self.peek() != closing:
            if index:
                self._expect(b",")
            yield index
            index += 1
        self._offset += 1

    def _expect(self, sign: bytes) -> None:
        """Consume one punctuation byte, or raise a syntax error."""
        if self.peek() != sign:
            raise self.not_json()
        self._offset += 1

    def _scalar(self) -> bytes:
        """Consume a string, number or literal, and return its raw bytes."""
        if not (found := _SCALAR.match(self._data, self._offset)):
            raise self.not_json()
        self._offset = found.end()
        return found[0]

    def _position(self, at: int) -> tuple[int, int]:
        """Return the line and column, from 0, of a byte offset."""
        return self._data.count(b"\n", 0, at), at - self._data.rfind(b"\n", 0, at) - 1

    def _piece(self, schema: _Schema, place: Place, piece: bytes, start: int) -> Any:
        """Validate a small piece of JSON that begins at offset `start`, or raise `WrongPiece`."""
        try:
            value = schema.adapter.validate_json(piece, strict=True)
        except ValidationError as error:
            if error.error_count() == 1 and error.errors(include_input=False)[0]["type"] == "json_invalid":
                lines, column = self._position(start)
                try:  # again at its place, so that the error has the file's line and column
                    schema.adapter.validate_json(b"\n" * lines + b" " * column + piece)
                except ValidationError as placed:
                    raise WrongPiece((), placed) from None
            raise WrongPiece(place, error) from None
        self._share_name_sets(value)
        return value

    def _share_name_sets(self, value: Any) -> None:
        """Save memory by letting parsed objects share one copy of pydantic's set of the field names that were given.

        That set takes more memory than the fields themselves.
        """
        items = value if isinstance(value, tuple) else (value,)
        for item in items:
            if (names := getattr(item, "__pydantic_fields_set__", None)) is None:
                return
            shared = self._name_sets.setdefault(frozenset(names), names)
            object.__setattr__(item, "__pydantic_fields_set__", shared)
            for name in _nested_fields(item.__class__):
                self._share_name_sets(getattr(item, name))
