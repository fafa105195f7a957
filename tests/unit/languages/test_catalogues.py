# SPDX-License-Identifier: GPL-3.0-or-later
"""The French catalogue is complete, keeps the placeholders and matches its compiled form."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import click
import pytest
from babel.messages.catalog import Catalog

UNSPACED = re.compile(r"(?<=[^\s\u00a0\u202f:])[;!?](?=\s|$)|(?<=[a-zà-ÿ)])[:](?=\s|$)| [:;!?»]|« ")


@pytest.fixture(scope="module")
def texts(catalogues):
    return catalogues.extract()


@pytest.fixture(scope="module")
def french(catalogues) -> Catalog:
    return catalogues.read_catalogue("fr")


def _singular(message) -> str:
    return message if isinstance(message, str) else message[0]


def test_translatable_messages_are_literals_with_all_placeholders_supplied(texts) -> None:
    """LNG-1: no f-string or computed string is given where a text for people is due."""
    assert texts.faults == []
    assert len(texts.places) > 1000


def test_every_message_has_french_translation(catalogues, texts, french) -> None:
    """LNG-4"""
    assert catalogues.missing(french, texts) == []


def _whole(message) -> bool:
    return all(message.string) if message.pluralizable else bool(message.string)


def test_french_catalogue_has_no_unused_or_fuzzy_entries(texts, french) -> None:
    assert [one.id for one in french if one.id and one.fuzzy] == []
    assert [one.id for one in french if one.id and one.id not in texts.places] == []
    assert list(french.obsolete) == []


def test_french_translations_keep_english_placeholders(catalogues, french) -> None:
    wrong = []
    for one in french:
        if not one.id or not _whole(one):
            continue
        english = set().union(*map(_values(catalogues), _forms(one.id)))
        for form in _forms(one.string):
            if _values(catalogues)(form) - english or (
                not one.pluralizable and _values(catalogues)(form) != english
            ):
                wrong.append(one.id)
    assert wrong == []


def _forms(text) -> tuple[str, ...]:
    return (text,) if isinstance(text, str) else tuple(text)


def _values(catalogues):
    def values(template: str) -> set[str]:
        try:
            return catalogues.values_of(template)
        except ValueError:
            return {template}

    return values


def test_po_and_mo_catalogues_are_up_to_date(catalogues, texts, french) -> None:
    path, expected = catalogues.catalogue_file("fr"), catalogues.updated(french, texts, "fr")
    assert path.read_bytes() == catalogues.po_bytes(expected)
    assert path.with_suffix(".mo").read_bytes() == catalogues.mo_bytes(expected)


def test_french_punctuation_has_non_breaking_spaces(french) -> None:
    """A line never begins with a punctuation mark: the space before it does not break."""
    wrong = []
    for one in french:
        for form in _forms(one.string) if one.id else ():
            plain = re.sub(r"https?:|\w:[\w\[{\\]|\.\.\.", "x", re.sub(r"\{[^}]*\}", "x", form))
            if UNSPACED.search(plain):
                wrong.append(form)
    assert wrong == []


def test_french_catalogue_covers_user_facing_click_messages(catalogues, french) -> None:
    """What click may say to who uses a command of ours; programmers' mistakes stay in English."""
    said = set()
    for name in ("core", "exceptions", "formatting", "parser", "termui", "types"):
        path = Path(click.__file__).parent / f"{name}.py"
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Call) and getattr(node.func, "id", "") in ("_", "ngettext"):
                found = [one.value for one in node.args if isinstance(one, ast.Constant)]
                said |= {one for one in found[:1] if isinstance(one, str)}
    asked = {_singular(one) for one in catalogues.BUILT_IN}
    assert said - asked <= FOR_PROGRAMMERS
    assert all(french.get(one) for one in asked)


FOR_PROGRAMMERS = {
    "Arguments take exactly one parameter declaration, got {length}: {decls}.",
    "Boolean option {decl!r} cannot use the same flag for true/false.",
    "Choice({choices})",
    "Could not determine name for option with declarations {decls!r}",
    "DeprecationWarning: The command {name!r} is deprecated.{extra_message}",
    "DeprecationWarning: The {param_type} {name!r} is deprecated.{extra_message}",
    "Error: {message}",
    "Invalid start character for option ({option})",
    "Name '{name}' defined twice",
    (
        "No options defined but a name was passed ({name}). Did you mean to declare an argument instead? "
        "Did you mean to pass '--{name}'?"
    ),
    "Press any key to continue...",
    "Unknown color {colour!r}",
    "Value must be an iterable.",
    "deprecated",
    "{len_type} values are required, but {len_value} was given.",
    "{name} {filename!r} is not executable.",
    "{value!r} does not match the format {format}.",
    "{value!r} is not a valid UUID.",
    "{value!r} is not a valid boolean. Recognized values: {states}",
}
