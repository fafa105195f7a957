# SPDX-License-Identifier: GPL-3.0-or-later
"""Base classes of all published objects: typed, frozen, with exactly one encoding each.

Reading checks the size, parses strictly, then re-encodes the object and compares the bytes.

Spec: ENC-1, ENC-5
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import TYPE_CHECKING, Any, ClassVar, Final, Self, TypeVar

from pydantic import VERSION, BaseModel, ConfigDict, Discriminator, Tag, ValidationError

from evote._core.encoding.recent_documents import parsed_once
from evote._core.encoding.streaming import (
    Place,
    WrongPiece,
    canonical_text,
    is_small,
    read_in_pieces,
    write_in_pieces,
)
from evote.errors import EncodingError, EvoteError, ParameterError, verify_type
from evote.phrases import Joined, Phrase

_Model = TypeVar("_Model", bound=BaseModel)
_MEGABYTE: Final = 1 << 20
_BUILDS_LATE: Final = tuple(map(int, VERSION.split(".")[:2])) >= (2, 14)
"""Commands start a quarter sooner if only the types that they use are built. Older pydantic has no lock around that."""


def canonical_json(value: object) -> bytes:
    """Encode plain JSON values (no floats, no null) canonically: sorted keys, no white space, UTF-8.

    Spec: ENC-1
    """
    return canonical_text(value).encode()


_ERROR_MESSAGES: Final = {
    "extra_forbidden": Phrase("unknown key"),
    "missing": Phrase("missing"),
    "string_pattern_mismatch": Phrase(
        "lower-case letters, digits and hyphens only (file names and origins: dots too)"
    ),
    "too_long": Phrase("too many items (at most {max_length})"),
    "too_short": Phrase("too few items (at least {min_length})"),
    "string_too_long": Phrase("more than {max_length} characters"),
    "string_too_short": Phrase("empty"),
    "greater_than_equal": Phrase("must be at least {ge}"),
    "less_than_equal": Phrase("must be at most {le}"),
    "less_than": Phrase("must be less than {lt}"),
    "int_type": Phrase("must be a whole number"),
    "string_type": Phrase("must be text"),
    "bool_type": Phrase("must be true or false"),
    "value_error": Phrase("{error}"),
    "literal_error": Phrase("must be {expected}"),
    "unknown_kind": Phrase("'{key}' must be one of {kinds}"),
    "json_invalid": Phrase("not JSON ({error})"),
}
_ITEM_NAMES: Final = {
    "contests": Phrase("contest {number}"),
    "lists": Phrase("list {number}"),
    "questions": Phrase("question {number}"),
    "options": Phrase("option {number}"),
    "candidates": Phrase("candidate {number}"),
    "unions": Phrase("union {number}"),
    "sections": Phrase("section {number}"),
    "groups": Phrase("group {number}"),
    "members": Phrase("member {number}"),
    "units": Phrase("counting unit {number}"),
    "witnesses": Phrase("witness {number}"),
}
"""Key of an editable list -> the name of one item; items of other lists are named by key and number."""
_TAGS: Final[set[str]] = set()  # pydantic puts union tags in error locations; users never see them in a file
_MAX_SHOWN: Final = 5
_MAX_ERRORS: Final = 10_000


def tagged(kind: str) -> Tag:
    """Return the pydantic tag for one member of a discriminated union; see `discriminated_by`."""
    _TAGS.add(f"<{kind}>")
    return Tag(f"<{kind}>")


def discriminated_by(key: str, *kinds: str) -> Discriminator:
    """Return a pydantic discriminator that picks a `tagged` union member by the value of the field `key`."""

    def kind_of(value: Any) -> str:
        kind = value.get(key) if isinstance(value, dict) else getattr(value, key, None)
        return f"<{kind}>" if kind in kinds else ""

    context = {"key": key, "kinds": ", ".join(kinds)}
    return Discriminator(kind_of, "unknown_kind", "unknown kind", custom_error_context={**context})


def _location(steps: Sequence[int | str]) -> Phrase:
    """Describe where in a JSON document an error lies, such as "contest 1, list 2, 'name'", counting from 1."""
    parts: list[Phrase] = []
    for key, following in zip(steps, (*steps[1:], ""), strict=True):
        if isinstance(key, int):
            continue
        if not isinstance(following, int):
            parts.append(Phrase("'{key}'", key=key))
        elif key in _ITEM_NAMES:
            parts.append(_ITEM_NAMES[key].filled(number=following + 1))
        else:
            parts.append(Phrase("'{key}' {number}", key=key, number=following + 1))
    return Joined(", ", parts)


def _describe(kind: str, error: ValidationError, within: Place = ()) -> Phrase:
    """Describe each pydantic validation error and its location in words, for an error message.

    `kind` names the document, and is "" if the reader knows what is being read.
    """
    if error.error_count() > _MAX_ERRORS:  # listing them would take 100 times the input's memory
        return Phrase("{kind}: not a valid object.", kind=kind or error.title)
    problems = error.errors(include_url=False, include_input=False)
    around = {problem["loc"][:length] for problem in problems for length in range(len(problem["loc"]))}
    problems = [  # do not call a list too short because its items are invalid
        problem for problem in problems if problem["type"] != "too_short" or problem["loc"] not in around
    ]
    problems.sort(key=lambda problem: problem["type"] != "extra_forbidden")  # a typo explains what is missing
    parts = []
    for problem in problems[:_MAX_SHOWN]:
        steps = [step for step in (*within, *problem["loc"]) if step not in _TAGS]
        known = _ERROR_MESSAGES.get(problem["type"])
        words = known.filled(**problem.get("ctx", {})) if known else problem["msg"]
        parts.append(Phrase("{place}: {words}", place=_location(steps), words=words) if steps else words)
    left = len(problems) - _MAX_SHOWN
    more = Phrase("; and {number} more", number=left) if left > 0 else ""
    found = Phrase("{problems}{more}.", problems=Joined("; ", parts), more=more)
    return Phrase("{kind}: {problems}", kind=kind, problems=found) if kind else found


def _verify_unique_keys(pairs: list[tuple[str, object]]) -> None:
    """Raise `EncodingError` if a JSON object repeats a key; an `object_pairs_hook` for `json.loads`."""
    keys = [key for key, _ in pairs]
    for key in keys:
        if keys.count(key) > 1:
            raise EncodingError("The key '{key}' appears twice.", key=key, check="ENC-5")


def _with_tuples(value: Any) -> Any:
    """Recursively convert lists to tuples, which strict validation requires."""
    if isinstance(value, dict):
        return {key: _with_tuples(item) for key, item in value.items()}
    return tuple(map(_with_tuples, value)) if isinstance(value, list | tuple) else value


def _without_cached_properties(copy: _Model) -> _Model:
    """Strip a new copy of its cached properties: `model_copy` then changes the fields that they were derived from."""
    for name in vars(copy).keys() - type(copy).model_fields.keys():
        del vars(copy)[name]
    return copy


class Part(BaseModel):
    """Base class of immutable, strictly validated JSON objects that are nested in a `Document`."""

    model_config = ConfigDict(
        frozen=True, extra="forbid", strict=True, hide_input_in_errors=True, defer_build=_BUILDS_LATE
    )
    optional: ClassVar[frozenset[str]] = frozenset()
    """The fields of versions 3 and 4. Each is None, and is left out of the encoding, unless it is used."""
    _is_made_from_forms: ClassVar[bool] = False
    """Whether a wrong field is a `ParameterError` that names it as its `argument`."""

    def __init__(self, /, **fields: Any) -> None:
        with suppress(ValidationError):
            super().__init__(**fields)
            return
        try:
            super().__init__(**_with_tuples(self.usual(fields) | fields | self._converted(fields)))
        except ValidationError as error:
            if self._is_made_from_forms:
                wrong = [str(key) for problem in error.errors() for key in problem["loc"][:1]]
                # A default may repeat the mistake of the field from which it derives.
                argument = min(wrong, key=lambda name: name not in fields, default="")
                raise ParameterError(_describe("", error), argument=argument, check="ENC-5") from None
            raise EncodingError(_describe("", error), check="ENC-5") from None

    # Without this mark pydantic would parse JSON through `__init__`, and fill in what a file leaves out.
    __init__.__pydantic_base_init__ = True  # type: ignore[attr-defined]

    if not TYPE_CHECKING:  # a type checker would allow any attribute

        def __setattr__(self, name: str, _value: object = None) -> None:
            raise ParameterError("This object is frozen; derive another with replace({name}=…).", name=name)

        __delattr__ = __setattr__

    def __copy__(self) -> Self:
        return _without_cached_properties(super().__copy__())

    def __deepcopy__(self, memo: dict[int, Any] | None = None) -> Self:
        return _without_cached_properties(super().__deepcopy__(memo))

    # The types that programs write by hand declare `make` and `replace` again, with a `TypedDict` of their fields.
    @classmethod
    def make(cls, **fields: Any) -> Self:
        """Build the object from its fields. Lists are accepted for tuples; fields that `usual` covers are optional.

        Raises:
            EncodingError: A field is missing, unknown or out of its range (ENC-5).
            ParameterError: The same, for a draft, its timetable, policy, contests and questions. `argument` names it.
        """
        return cls(**fields)

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults that `make` uses for omitted fields, given the other fields."""
        return {}

    @classmethod
    def _converted(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the stored form of the fields that a caller gave in another. No file is parsed through this."""
        return {}

    @classmethod
    def from_edited_text(cls, data: bytes) -> Self:
        """Parse hand-edited JSON. Any layout is accepted, but not unknown or repeated keys or wrong types.

        Raises:
            EncodingError: Not JSON of this object (ENC-5).
        """
        found = cls._from_json(data, "")
        text = data.decode("latin-1")  # valid keys are ASCII, and this takes one byte a character
        json.loads(text, object_pairs_hook=_verify_unique_keys)
        return found

    @classmethod
    def _from_json(cls, data: bytes, kind: str) -> Self:
        """Parse and validate JSON, in pieces if it is large; raise `EncodingError`, prefixed with `kind`."""
        try:
            return cls.model_validate_json(data) if is_small(data) else read_in_pieces(cls, bytes(data))
        except WrongPiece as wrong:
            raise EncodingError(_describe(kind, wrong.error, wrong.place), check="ENC-5") from None
        except ValidationError as error:
            raise EncodingError(_describe(kind, error), check="ENC-5") from None
        except RecursionError:
            raise EncodingError("{kind}: nested too deeply.", kind=cls.__name__, check="ENC-5") from None

    def to_bytes(self) -> bytes:
        """Encode the object as canonical JSON bytes.

        Spec: ENC-1
        """
        try:
            return self._serialise()
        except ValueError as error:  # pydantic wraps any exception in one, and may keep only its name
            for kind in (KeyboardInterrupt, MemoryError):
                if not isinstance(error, UnicodeError) and kind.__name__ in str(error):
                    raise kind from None
            raise

    def _serialise(self) -> bytes:
        """Encode the object as canonical JSON, omitting fields that are None."""
        return canonical_json(self.model_dump(mode="json", exclude_none=True))

    def replace(self, **changes: Any) -> Self:
        """Return a validated copy with some fields changed."""
        fields = {name: getattr(self, name) for name in type(self).model_fields}
        return type(self).make(**{**fields, **changes})


class Document(Part):
    """Base class of published JSON documents, which have a `type` and a `version` and are read from untrusted bytes."""

    max_bytes: ClassVar[int] = _MEGABYTE
    later: ClassVar[bool] = False
    """Whether version 2 of this object adds fields to version 1."""
    _is_read_often: ClassVar[bool] = False
    """Whether a process keeps the last few that it has parsed; see `parsed_once`."""

    if TYPE_CHECKING:
        version: int

    @classmethod
    def make(cls, **fields: Any) -> Self:
        """Build and validate the document from its fields.

        Raises:
            EncodingError: A field is missing, unknown, out of its range, or of another version (ENC-5).
            ParameterError: The same, for a draft. `argument` names the field.
        """
        made = super().make(**fields)
        _verify_version(made)
        return made

    def fits_version(self) -> bool:
        """Tell whether the document's format version allows its field values; subclasses override this."""
        return True

    def _serialise(self) -> bytes:
        """Encode the document as canonical JSON, in pieces if it is large."""
        # Writing in pieces bounds the memory, but takes several times as long.
        if self.max_bytes > _MEGABYTE and len(self.__pydantic_serializer__.to_json(self)) > _MEGABYTE // 2:
            return write_in_pieces(self)
        return super()._serialise()

    def digest(self) -> bytes:
        """Return the SHA-256 of the document's canonical JSON bytes."""
        return self._digest

    @cached_property
    def _digest(self) -> bytes:
        return hashlib.sha256(self.to_bytes()).digest()

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Parse and validate a document from its canonical JSON bytes.

        Args:
            data: Untrusted.

        Raises:
            EncodingError: Too long (ENC-6), not this object (ENC-5), or not its canonical bytes (ENC-1).
            ParameterError: `data` is not bytes.
        """
        verify_type("data", data, bytes, bytearray)
        if not data:
            raise EncodingError("{kind}: it is empty; get a complete copy.", kind=cls.__name__, check="ENC-5")
        if len(data) > cls.max_bytes:
            raise EncodingError(
                "{kind}: {length} bytes exceed the limit of {limit}.",
                kind=cls.__name__,
                length=len(data),
                limit=cls.max_bytes,
                check="ENC-6",
            )
        return (
            parsed_once(cls._from_canonical, bytes(data)) if cls._is_read_often else cls._from_canonical(data)
        )

    @classmethod
    def _from_canonical(cls, data: bytes) -> Self:
        try:
            document = cls._from_json(data, cls.__name__)
            _verify_version(document)
        except EvoteError:
            raise
        except (ValueError, RecursionError):
            raise EncodingError("{kind}: not a valid object.", kind=cls.__name__, check="ENC-5") from None
        if document.to_bytes() != data:  # parsed data always encodes, so an exception is a machine fault
            raise EncodingError("{kind}: not in canonical form.", kind=cls.__name__, check="ENC-1")
        return document


def _version_2_fields(part: Part) -> Iterator[tuple[str, bool]]:
    """Recursively yield each document field that format version 2 introduced, and whether it is set.

    These fields default to None, which is omitted from the encoding.
    """
    for name, field in type(part).model_fields.items():
        value = getattr(part, name)
        if field.default is None and name not in part.optional:
            yield name, value is not None
        items = value if isinstance(value, tuple) else (value,)
        for item in items:
            if not isinstance(item, Part):
                break
            yield from _version_2_fields(item)


def _verify_version(document: Document) -> None:
    """Check that the fields added in format version 2 are set in a version 2 document, and absent in version 1.

    Spec: ENC-5
    """
    if not document.fits_version():
        raise EncodingError(
            "{kind}: it holds something that version {version} does not allow.",
            kind=type(document).__name__,
            version=document.version,
            check="ENC-5",
        )
    if not document.later:
        return
    wanted = document.version > 1
    for name, present in _version_2_fields(document):
        if present != wanted:
            raise EncodingError(
                "{kind}: '{key}': {problem}.",
                kind=type(document).__name__,
                key=name,
                problem=_ERROR_MESSAGES["missing" if wanted else "extra_forbidden"],
                check="ENC-5",
            )
