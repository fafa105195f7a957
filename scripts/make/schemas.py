# SPDX-License-Identifier: GPL-3.0-or-later
"""JSON Schemas (draft 2020-12) of the documents of `evote/1`, from the classes that read them.

python scripts/make/schemas.py            write spec/schemas anew
python scripts/make/schemas.py --check    write nothing; exit with 1 if a file would change
"""

from __future__ import annotations

import inspect
import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pydantic.json_schema import GenerateJsonSchema, JsonSchemaValue
from pydantic_core.core_schema import BeforeValidatorFunctionSchema, BytesSchema, ModelSchema, NullableSchema

from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.record import (
    amendments,
    attendance,
    ballot,
    key_share,
    keys,
    minutes,
    operations_audit_log,
    signatures,
    signed_acts,
    tally,
)
from evote._core.record import key_share as share_statements
from evote._core.record.paper import PaperAct
from evote.keys.dkg.session_parameters import AbsentTrusteeKeys, Invitation
from evote.manifest import Draft, Manifest

FOLDER = Path(__file__).parents[2] / "spec" / "schemas"
DIALECT = "https://json-schema.org/draft/2020-12/schema"
DOCUMENTS: tuple[type[Document], ...] = (
    # files of a record
    signed_acts.Seal, Manifest, keys.KeyRecord, keys.CircleRecord, keys.Drill,
    signed_acts.Opening, amendments.Amendment, ballot.Ballot, signed_acts.Closing, PaperAct,
    tally.Sum, tally.DecryptionShare, tally.Result, Drawing, tally.SeatsRecord, minutes.Minutes, signed_acts.MinutesAct,
    tally.QuestionsRecord, minutes.QuestionMinutes, share_statements.ShareDestruction,
    operations_audit_log.Event, signed_acts.End,
    # what people hand to each other beside it
    Draft, keys.DrillContribution, keys.DrillShares, signatures.ActSignature, share_statements.ShareCheck,
    key_share.KeyShareFile,
    attendance.AttendanceProof, Invitation, AbsentTrusteeKeys,
)  # fmt: skip


WORDS = {"ge": "minimum", "le": "maximum", "multiple_of": "multipleOf"}
"""Bounds that pydantic leaves in its own words where a value is read by a function of ours."""
BALLOT_VERSIONS = {
    "oneOf": [
        {"properties": {"version": {"const": version}}, "required": [own], "not": {"required": [other]}}
        for version, own, other in ((1, "ciphertext", "ciphertexts"), (2, "ciphertexts", "ciphertext"))
    ]
}


class Generator(GenerateJsonSchema):
    """What pydantic says of a class, and what the specification adds: base64url, and no field may be left out.

    But for what version 2 alone has: those fields are None by default.
    """

    always_there: frozenset[str] = frozenset({"age_rank", "accept_small"})  # only a draft may leave them out

    def field_title_should_be_set(self, _: object) -> bool:
        """Leave out titles that only repeat the name of a field."""
        return False

    def bytes_schema(self, _: BytesSchema) -> JsonSchemaValue:
        """Return the texts that stand for bytes (ENC-3); their lengths come in `tidy`."""
        return {"type": "string", "pattern": "^[A-Za-z0-9_-]*$", "contentEncoding": "base64url"}

    def model_schema(self, schema: ModelSchema) -> JsonSchemaValue:
        """Return an object of which every field is there (ENC-5), described by the first part of its docstring."""
        found = super().model_schema(schema)
        text = inspect.getdoc(schema["cls"]) or ""
        description = " ".join(text.partition("\n\n")[0].split())
        later = {name for name, field in schema["cls"].model_fields.items() if field.default is None}
        later -= self.always_there
        return {**found, "description": description, "required": sorted(found["properties"].keys() - later)}

    def nullable_schema(self, schema: NullableSchema) -> JsonSchemaValue:
        """Return what a field of version 2 holds where it is there."""
        return self.generate_inner(schema["schema"])


class DraftGenerator(Generator):
    """Let people write times as ISO 8601: the only numbers of a draft that a function of ours reads."""

    always_there = frozenset[str]()

    def function_before_schema(self, schema: BeforeValidatorFunctionSchema) -> JsonSchemaValue:
        """Return a number or a text in the place of a number."""
        found = super().function_before_schema(schema)
        if found["type"] != "integer":
            return found
        return {"anyOf": [found, {"type": "string", "format": "date-time"}]}


def tidy(value: Any) -> Any:
    """Return a schema with bounds in its own words, lengths of texts and not of bytes, and no defaults."""
    if isinstance(value, list):
        return [tidy(one) for one in value]
    if not isinstance(value, dict):
        return value
    found = {WORDS.get(key, key): tidy(one) for key, one in value.items()}
    if found.get("contentEncoding") == "base64url":
        found |= {key: -(-found[key] * 4 // 3) for key in ("minLength", "maxLength") if key in found}
    return {key: one for key, one in found.items() if key not in ("default", "discriminator")}


def schema_files() -> Iterator[tuple[str, bytes]]:
    """Yield name and content of every file."""
    for kind in DOCUMENTS:
        name = kind.model_fields["type"].default.removeprefix("evote/")
        name += "-2" if kind.model_fields["version"].default == 2 and kind is not Draft else ""
        generator = DraftGenerator if kind is Draft else Generator
        schema = {"$schema": DIALECT, **tidy(kind.model_json_schema(schema_generator=generator))}
        schema |= BALLOT_VERSIONS if kind is ballot.Ballot else {}
        text = json.dumps(schema, indent=1, ensure_ascii=False) + "\n"
        yield f"{name}.json", text.replace("TrusteeRecord", "Trustee").encode()  # as it was published


def main(*arguments: str) -> int:
    """Write or compare the files; return the exit status."""
    made = dict(schema_files())
    before = {path.name: path.read_bytes() for path in FOLDER.glob("*.json")}
    if "--check" not in arguments:
        FOLDER.mkdir(exist_ok=True)
        for name in before.keys() - made.keys():
            (FOLDER / name).unlink()
        for name, data in made.items():
            (FOLDER / name).write_bytes(data)
        return 0
    changed = sorted(name for name in before.keys() | made.keys() if before.get(name) != made.get(name))
    for name in changed:
        print(f"{name} would change; run: python scripts/make/schemas.py")
    return 1 if changed else 0


if __name__ == "__main__":
    raise SystemExit(main(*sys.argv[1:]))
