# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeping the doubts that reading a table or a typed text raised, for the review.

They hold names, so they are stored in `private/`, where the purge finds them, and are never logged.

Spec: BOX-17
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import suppress
from typing import Final, Literal

from evote._core.manifest.draft import Draft
from evote.languages import LANGUAGES
from evote.office.readers.doubts import in_all_languages
from evote.phrases import Phrase, Translated
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, remove_file, write_durably

_MAX_BYTES: Final = 64 << 20
SOURCES: Final = {
    "roll": Phrase("List of electors"),
    "roll-lines": Phrase("List of electors"),
    "candidates": Phrase("Table of candidates"),
    "ballots": Phrase("Text of the ballot"),
    "committee": Phrase("Table of the committee"),
    "proxies": Phrase("Table of proxies"),
}


def save_doubts(
    directory: Location,
    source: Literal["roll", "roll-lines", "candidates", "ballots", "committee", "proxies"],
    doubts: Sequence[Mapping[str, str]],
    *,
    about: Iterable[str] = (),
    present: Iterable[str] = (),
) -> None:
    """Keep the result of `collect_doubts` for the review, in place of that source's; "ballots" is typed text.

    Where tables add up, `about` names the people of this one, and `present` those whom the election now has. An
    earlier table's doubts stay while one of its people is present and has not been read again.
    """
    path, people = _path(directory, source), set(about)
    stored: list[dict[str, object]] = [{**each} for each in {doubt["en"]: doubt for doubt in doubts}.values()]
    if stored and people:
        stored[0]["about"] = sorted(people)  # once for all the doubts of a table
    if stored := _still_applying(path, set(present) - people) + stored:
        write_durably(path, json.dumps(stored).encode(), mode=0o600)
    elif is_file(path):
        remove_file(path)


def candidate_names(draft: Draft) -> set[str]:
    """Return the names by which the doubts of a table of candidates are tied to a draft."""
    options = (option for question in draft.questions.values() for option in question.options)
    return {named.name for option in options for named in option.candidates or (option,)}


def _still_applying(path: Location, staying: AbstractSet[str]) -> list[dict[str, object]]:
    if not (staying and is_file(path)):
        return []
    data = read_bounded(path, _MAX_BYTES)
    kept: list[dict[str, object]] = []
    applies = False
    with suppress(ValueError, LookupError, TypeError, RecursionError):  # an import replaces a damaged file
        for doubt in json.loads(data):
            texts: dict[str, object] = {language: doubt[language] for language in LANGUAGES}
            if "about" in doubt:
                texts["about"] = [person for person in doubt["about"] if person in staying]
                applies = bool(texts["about"])
            if applies:
                kept.append(texts)
    return kept


def read_doubts(directory: Location, source: str) -> list[dict[str, str]]:
    """Return what `save_doubts` kept. A damaged file is a doubt itself, and stops nothing."""
    if not is_file(path := _path(directory, source)):
        return []
    data = read_bounded(path, _MAX_BYTES)
    try:
        return [_as_stored(doubt, source) for doubt in json.loads(data)]
    except (ValueError, LookupError, TypeError, RecursionError):
        damaged = Phrase("The notes on its reading are damaged. Import it again.")
        return [in_all_languages(damaged)]


def _as_stored(doubt: Mapping[str, object], source: str) -> dict[str, str]:
    found: dict[str, str] = {language: str(doubt[language]) for language in LANGUAGES}
    if "subject" in doubt:
        found["subject"] = str(doubt["subject"])
    elif source == "ballots" and (quoted := re.search("“(.*)”", found["en"])):
        # Release 0.4.0 and its readers only quoted the subject.
        found["subject"] = quoted[1]
    return found


def describe_doubts(directory: Location, *sources: str) -> Iterator[Phrase]:
    """Yield the doubts of these sources, each after the name of its source."""
    for source in sources:
        for doubt in {each["en"]: each for each in read_doubts(directory, source)}.values():
            yield Phrase(
                "{source} – {doubt}", source=SOURCES[source], doubt=Translated(doubt["en"], doubt["fr"])
            )


def _path(directory: Location, source: str) -> Location:
    return ElectionFolder(directory).private / f"doubts-{source}.json"
