# SPDX-License-Identifier: GPL-3.0-or-later
"""The questions that imports of 0.7.0 stored in a folder. Each stops the sealing until its table is imported again.

They may hold names, so they stay in `private/`, where the purge finds them, and are never logged.

Spec: BOX-24
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from typing import Any, Final, Literal

from evote._core.manifest.draft import Draft
from evote.errors import ParameterError
from evote.office.setup.doubts import SOURCES, candidate_names
from evote.phrases import Joined, Phrase, Translated
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, remove_file, write_durably

Source = Literal["roll", "candidates"]
_Stored = dict[str, Any]
"""A question's `text` by language, and whom its table is `about`: pairs of a question's name and a candidate's."""
_ALL_SOURCES: Final[tuple[Source, ...]] = ("candidates", "roll")
_MAX_BYTES: Final = 64 << 20
_DAMAGED: Final = Phrase("The questions on its reading are damaged.")


def stored_questions(directory: Location, draft: Draft, *sources: Source) -> Iterator[Phrase]:
    """Yield the questions on these sources, or on all. One on candidates who have all left the draft is settled."""
    for source in sources or _ALL_SOURCES:
        for stored in _read(directory, source):
            if stored["about"] and candidate_names(draft).isdisjoint(name for _, name in stored["about"]):
                continue
            text = Translated(*stored["text"].values()) if stored["text"] else _DAMAGED
            yield Phrase(
                "{source} – {doubt} Import the table again to answer.", source=SOURCES[source], doubt=text
            )


def verify_no_open_question(directory: Location, draft: Draft) -> None:
    """Raise `ParameterError` while a stored question is open (BOX-24)."""
    if questions := list(stored_questions(directory, draft)):
        raise ParameterError("{text}", text=Joined(" ", questions), check="BOX-24")


def settle_roll_questions(directory: Location) -> None:
    """Forget the questions on a roll that another table has replaced."""
    _write(directory, "roll", [])


def settle_candidate_questions(directory: Location, draft: Draft, read: Iterable[tuple[str, str]]) -> None:
    """Forget the questions whose candidates have all left, or are among those `read` again."""
    staying = candidates_by_question(draft).difference(read)
    remaining = []
    for stored in _read(directory, "candidates"):
        own = set(stored["about"])
        moved = {
            name for group, name in own if group not in draft.questions
        }  # their contest may have a new id
        if left := sorted(person for person in staying if person in own or person[1] in moved):
            remaining.append(stored | {"about": left})
    _write(directory, "candidates", remaining)


def carry_questions(origin: Location, target: Location, *sources: Source) -> None:
    """Give a folder that takes over another's imports, or those of these sources, the questions on them."""
    for source in sources or _ALL_SOURCES:
        _write(target, source, _read(origin, source))


def candidates_by_question(draft: Draft) -> set[tuple[str, str]]:
    """Return everybody who stands, each after the name of their question."""
    return {
        (name, named.name)
        for name, question in draft.questions.items()
        for option in question.options
        for named in option.candidates or (option,)
    }


def _read(directory: Location, source: Source) -> list[_Stored]:
    """Return the stored questions. A damaged file is one without a text, since it may have held one."""
    if not is_file(path := _path(directory, source)):
        return []
    data = read_bounded(path, _MAX_BYTES)
    try:
        return [
            {
                "text": each["text"] and {language: str(each["text"][language]) for language in ("en", "fr")},
                "about": [(str(group), str(name)) for group, name in each["about"]],
            }
            for each in json.loads(data)
        ]
    except (ValueError, LookupError, TypeError, RecursionError):
        return [{"text": {}, "about": []}]


def _write(directory: Location, source: Source, stored: list[_Stored]) -> None:
    path = _path(directory, source)
    if stored:
        write_durably(path, json.dumps(stored).encode(), mode=0o600)
    elif is_file(path):
        remove_file(path)


def _path(directory: Location, source: Source) -> Location:
    return ElectionFolder(directory).private / f"questions-{source}.json"
