# SPDX-License-Identifier: GPL-3.0-or-later
"""Every type that a public function takes, returns or raises is exported too."""

from __future__ import annotations

import inspect
import re
import typing
from collections.abc import Iterator
from importlib import import_module

import pytest
from sqlalchemy import Engine

import evote
from evote import errors
from evote.manifest import Election, Mode
from evote.verify import Progress
from support.public_api import PUBLIC_MODULES
from support.python_reference import python_reference

Use = tuple[str, object]


def exported(*modules: str) -> list[object]:
    return [getattr(one, name) for one in map(import_module, modules) for name in getattr(one, "__all__", ())]


def is_ours(value: object) -> bool:
    return getattr(value, "__module__", "").startswith("evote")


def classes_in(annotation: object) -> Iterator[type]:
    """Yield the library's classes in an annotation, however deep."""
    if isinstance(annotation, typing.TypeVar):
        yield from classes_in(annotation.__bound__)
    elif isinstance(annotation, list | tuple):
        for one in annotation:
            yield from classes_in(one)
    elif origin := typing.get_origin(annotation):
        yield from classes_in((origin, *typing.get_args(annotation)))
    elif inspect.isclass(annotation) and is_ours(annotation):
        yield annotation


def hints(value: object) -> dict[str, object]:
    try:
        return typing.get_type_hints(value)
    except NameError:  # some names are imported only for the type checker
        known = {
            "Election": Election,
            "Engine": Engine,
            "Mode": Mode,
            "Progress": Progress,
            "Report": evote.Report,
        }
        return typing.get_type_hints(value, localns=known)


def uses(value: object) -> Iterator[Use]:
    """Yield the annotations of a function and the errors that it documents, or those of a class's public members."""
    for attribute in ("__func__", "fget", "func", "__wrapped__"):
        value = getattr(value, attribute, value) if not inspect.isclass(value) else value
    if inspect.isfunction(value) and is_ours(value):
        yield value.__qualname__, list(hints(value).values())
        raised = (inspect.getdoc(value) or "").partition("Raises:\n")[2].partition("\n\n")[0]
        for name in ", ".join(re.findall(r"(?m)^    ([\w, ]+):", raised)).split(", "):
            yield value.__qualname__, getattr(errors, name, value.__globals__.get(name))
    elif inspect.isclass(value):
        for owner in filter(is_ours, value.__mro__):
            fields = hints(owner)
            for name in {*vars(owner), *inspect.get_annotations(owner)}:
                if name == "__init__" or not name.startswith("_"):
                    yield f"{owner.__name__}.{name}", fields.get(name)
                    yield from uses(vars(owner).get(name))


def hidden_types(names: list[object], public: list[object]) -> dict[str, str]:
    """Return each type that these names use and that is not public, with one place where it is used."""
    known = set(map(id, public))
    return {
        f"{kind.__module__}.{kind.__name__}": place
        for value in names
        for place, annotation in uses(value)
        for kind in classes_in(annotation)
        if id(kind) not in known
    }


def test_types_in_public_signatures_are_exported() -> None:
    names = exported(*PUBLIC_MODULES)
    assert hidden_types(names, names + exported("evote.opaque")) == {}


def test_public_type_check_detects_unexported_types() -> None:
    found = hidden_types([evote.BallotBox], [])
    assert found["evote.box.integrity_problem_types.Alert"] == "BallotBox.open"
    assert {
        "evote.record.signed_acts.Closing",
        "evote.errors.AlreadyVoted",
        "evote.box.election_phase.Phase",
    } < set(found)


def test_every_error_class_is_exported() -> None:
    kinds = {
        name for name, one in vars(errors).items() if inspect.isclass(one) and issubclass(one, Exception)
    }
    assert kinds <= set(evote.__all__)


@pytest.mark.parametrize(
    "name", ["QuestionOutcome", "Seal", "Opening", "Closing", "Amendment", "Phrase", "Alert", "WrongFile"]
)
def test_python_reference_documents_public_classes(name: str) -> None:
    assert f"\n### {name}\n\n```python\nclass {name}" in python_reference()


def test_public_names_for_type_annotations_are_importable() -> None:
    from evote.ballot import base_table
    from evote.box import AlertKind, VoterStatus
    from evote.box.stores import Attendance
    from evote.manifest import AnyContest, Base
    from evote.office import Clock, Language, Settings, Table
    from evote.record import AnyOutcome, Cause
    from evote.verify import Stage

    assert all((base_table, AlertKind, VoterStatus, Attendance, AnyContest, Base, Clock, Language, Settings))
    assert all((Table, AnyOutcome, Cause, Progress, Stage))
