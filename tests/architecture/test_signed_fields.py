# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification's table of what a trustee signs has every signed field, and agrees with the security page."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules
from typing import get_args

from evote._core import record
from evote._core.encoding.canonical_document_base import Part
from evote._core.record.key_share import ShareStatement
from evote._core.record.keys import CircleRecord, Drill, KeyRecord
from evote._core.record.minutes import Minutes, QuestionMinutes
from evote._core.record.signatures import SignedAct
from evote._core.record.tally import DecryptionShare
from evote.manifest import Manifest

DOCS = Path(__file__).parents[2] / "docs"
BOUND_BY_DIGEST = (Manifest, KeyRecord, Drill, CircleRecord, Minutes, QuestionMinutes)
LEFT_OUT = {"type", "version", "signatures"}
SERVERS_WORD = "the server's word"


def table_rows() -> list[list[str]]:
    table = (
        (DOCS.parent / "spec" / "signed.md")
        .read_text(encoding="utf-8")
        .partition("|---|---|---|---|---|\n")[2]
    )
    lines = table.partition("\n\n")[0].splitlines()
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines]


def kinds_of(base: type[Part]) -> Iterator[type[Part]]:
    """Yield the library's subclasses that are documents of their own, and not only common bases."""
    for kind in base.__subclasses__():
        if kind.__module__.startswith("evote.") and "type" in kind.model_fields:
            yield kind
        yield from kinds_of(kind)


def fields_in(annotation: object) -> Iterator[str]:
    """Yield `Class.field` for every object that a type can hold, at any depth."""
    if arguments := get_args(annotation):
        for argument in arguments:
            yield from fields_in(argument)
    elif isinstance(annotation, type) and issubclass(annotation, Part):
        for name, field in annotation.model_fields.items():
            if name not in LEFT_OUT:
                yield f"{annotation.__name__}.{name}"
                yield from fields_in(field.annotation)


def test_table_lists_every_signed_field_once() -> None:
    for module in iter_modules(record.__path__):  # the package loads lazily, which would hide a new act
        import_module(f"evote._core.record.{module.name}")
    documents = (*kinds_of(SignedAct), *kinds_of(ShareStatement), DecryptionShare, *BOUND_BY_DIGEST)
    signed = {field for document in documents for field in fields_in(document)}
    listed = Counter(
        f"{kind}.{field}"
        for row in table_rows()
        for group in row[1].split("; ")
        for kind in group.partition(": ")[0].split(", ")
        for field in re.findall(r"`(\w+)`", group)
    )
    assert not signed - set(listed), "say in spec/signed.md what each tool does with these fields"
    assert not listed - Counter(signed), "these fields are listed twice, or are not signed"


def test_every_row_gives_one_of_three_answers_for_each_tool() -> None:
    assert {cell for row in table_rows() for cell in row[2:4]} == {"derived", "shown", SERVERS_WORD}


def test_servers_word_that_can_change_a_result_is_on_the_security_page() -> None:
    security = (DOCS.parent / "proofs" / "security.md").read_text(encoding="utf-8")
    aims = [aim for row in table_rows() for aim in re.findall(r"Can change a result:\*\* \[(.+?)\]", row[4])]
    assert aims
    for aim in aims:
        assert re.search(rf"(?m)^\| \[?{re.escape(aim)}[^|]*\| \*\*can\*\*", security), aim
