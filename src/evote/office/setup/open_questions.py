# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeping the questions that imports have left open, and refusing to seal while there is one.

They may hold names, so they are stored in `private/`, where the purge finds them, and are never logged.

BOX-24: An import that cannot tell what a column or an encoding is records a question, which only an argument of that
import answers. Nothing is sealed or submitted while one is open.

Spec: BOX-24
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace
from typing import Any, Final, Literal

from evote._core.manifest.draft import Draft
from evote.notices import log_if_uncollected, unlogged_notice
from evote.office.readers.doubts import in_all_languages
from evote.office.setup.doubts import SOURCES, candidate_names
from evote.phrases import Phrase, Translated
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, remove_file, write_durably
from evote.storage.tables.open_questions import OpenQuestion, verify_answered

Source = Literal["roll", "candidates"]
_Person = tuple[str, str]
"""Somebody whom a table names: the name of their question on the ballot, and their own."""
_Stored = tuple[OpenQuestion, set[_Person]]

_ALL_SOURCES: Final[tuple[Source, ...]] = ("candidates", "roll")
_MAX_BYTES: Final = 64 << 20
_DAMAGED: Final = OpenQuestion(
    "damaged", Phrase("The questions on its reading are damaged."), Phrase("Import it again.")
)


def save_questions(
    directory: Location,
    source: Source,
    questions: Sequence[OpenQuestion],
    *,
    about: Iterable[_Person] = (),
    present: Iterable[_Person] = (),
) -> None:
    """Keep an import's open questions, in place of that source's.

    Where tables add up, `about` names the people of this one, and `present` those whom the election now has. An
    earlier table's questions stay while one of its people is present and has not been read again.
    """
    people, everybody = set(about), set(present)
    staying = everybody - people
    groups, stored = {group for group, _ in everybody}, list[_Stored]()
    for question, own in _read(directory, source):
        moved = {name for group, name in own if group not in groups}  # their contest may have a new id
        if left := {person for person in staying if person in own or person[1] in moved}:
            stored.append((question, left))
    _write(directory, source, stored + [(question, people & everybody) for question in questions])


def read_questions(directory: Location, source: Source, draft: Draft) -> list[OpenQuestion]:
    """Return a source's open questions. Those on a table whose candidates have all left the draft are settled."""
    stored = _read(directory, source)
    if source != "candidates" or not stored:
        return [question for question, _ in stored]
    standing = candidate_names(draft)
    return [question for question, own in stored if not own or any(name in standing for _, name in own)]


def titled_questions(directory: Location, draft: Draft, *sources: Source) -> Iterator[OpenQuestion]:
    """Yield the open questions of these sources, or of all, each after the name of its source."""
    for source in sources or _ALL_SOURCES:
        for question in read_questions(directory, source, draft):
            text = Phrase("{source} – {doubt}", source=SOURCES[source], doubt=question.text)
            yield replace(question, text=text)


def report_questions(questions: Sequence[OpenQuestion]) -> None:
    """Tell the caller of an import about its questions. A log learns only that there are some."""
    for question in questions:
        unlogged_notice(question.describe())
    if questions:
        log_if_uncollected(
            "The import has left a question open, which Office.review() gives. Answer it before you seal the "
            "election, or use its draft or its voters elsewhere (BOX-24)."
        )


def verify_no_open_question(directory: Location, draft: Draft) -> None:
    """Raise `ParameterError` while an import's question is open (BOX-24)."""
    verify_answered(titled_questions(directory, draft))


def carry_questions(origin: Location, target: Location, *sources: Source) -> None:
    """Give a folder that takes over another's imports, or those of these sources, the questions on them."""
    for source in sources or _ALL_SOURCES:
        _write(target, source, _read(origin, source))


def candidates_by_question(draft: Draft) -> set[_Person]:
    """Return everybody who stands, as `save_questions` takes them."""
    return {
        (name, named.name)
        for name, question in draft.questions.items()
        for option in question.options
        for named in option.candidates or (option,)
    }


def _read(directory: Location, source: Source) -> list[_Stored]:
    """Return each question with the people of its table. A damaged file is a question, since it may have held one."""
    if not is_file(path := _path(directory, source)):
        return []
    data = read_bounded(path, _MAX_BYTES)
    try:
        return [_from_json(each) for each in json.loads(data)]
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError):
        return [(_DAMAGED, set())]


def _write(directory: Location, source: Source, stored: Sequence[_Stored]) -> None:
    path = _path(directory, source)
    if stored:
        write_durably(path, json.dumps([_to_json(*each) for each in stored]).encode(), mode=0o600)
    elif is_file(path):
        remove_file(path)


def _to_json(question: OpenQuestion, people: AbstractSet[_Person]) -> dict[str, object]:
    return {
        "kind": question.kind,
        "text": in_all_languages(question.text),
        "how": in_all_languages(question.how),
        "columns": dict(question.columns),
        "values": question.values,
        "about": sorted(people),
    }


def _from_json(stored: dict[str, Any]) -> _Stored:
    question = OpenQuestion(
        stored["kind"],
        Translated(str(stored["text"]["en"]), str(stored["text"]["fr"])),
        Translated(str(stored["how"]["en"]), str(stored["how"]["fr"])),
        {name: tuple(map(int, places)) for name, places in stored["columns"].items()},
        tuple(map(str, stored["values"])),
    )
    return question, {(str(group), str(name)) for group, name in stored["about"]}


def _path(directory: Location, source: Source) -> Location:
    return ElectionFolder(directory).private / f"questions-{source}.json"
