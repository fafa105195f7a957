# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' further languages: update each `translations/LANGUAGE.po`, and compile it for every part that speaks.

    python scripts/make/voter_catalogues.py          update and compile; print what is missing or wrong
    python scripts/make/voter_catalogues.py pl       the same, after starting a catalogue for Polish
    python scripts/make/voter_catalogues.py --check  change nothing; also fail if a file would change

Spec: LNG-4
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from babel.messages.catalog import Catalog
from catalogues import ROOT, Plain, Texts, missing, mo_bytes, po_bytes, read_catalogue_file
from voter_texts import extract

_SCREENS = "src/evote/web/"
_PLACEHOLDER = re.compile(r"%\(\w+\)[sd]|%%|\{[^{}]*\}|<[^<>]+>|[%{}<>\[\]\"]")
"""Stray signs count too: they would break the formatting, or the HTML attribute that holds the text."""


class _VoterCatalogue(Plain):
    """A catalogue that states its own rule for plurals."""

    num_plurals = Catalog.num_plurals
    plural_expr = Catalog.plural_expr


def _empty_copy(language: str, old: Catalog) -> Catalog:
    new = _VoterCatalogue(language)
    new._num_plurals, new._plural_expr = old.num_plurals, old.plural_expr  # noqa: SLF001 - Babel has no setter
    if len(old):
        new.header_comment = old.header_comment
    return new


def new_catalogue(language: str, texts: Texts, old: Catalog | None = None) -> Catalog:
    """Return a catalogue of the voters' texts, with the translations that `old` has."""
    old = Catalog(locale=language) if old is None else old
    new = _empty_copy(language, old)
    for message, places in sorted(texts.places.items(), key=lambda item: (min(item[1]), str(item[0]))):
        known = old.get(message)
        added = new.add(message, locations=[(path, None) for path, _ in sorted(set(places))])  # type: ignore[misc]
        added.flags = set()  # Babel's guesses at formats differ by version
        if known is not None and known.id == message:
            added.string, added.user_comments = known.string, known.user_comments
            added.flags = known.flags & {"fuzzy"}
    return new


def faults(catalogue: Catalog, texts: Texts) -> Iterator[str]:
    """Yield a line for each text that lacks a translation, or whose placeholders or markup differ from the English."""
    lacking = dict.fromkeys(missing(catalogue, texts))
    for message in texts.places:
        if message in lacking or (entry := catalogue[message]).fuzzy:
            yield f"without a translation: {message!r}"
            continue
        is_plural = not isinstance(message, str)
        forms = list(entry.string or ()) if is_plural else [str(entry.string)]
        wanted = [_placeholders(english) for english in (message if is_plural else [str(message)])]
        if is_plural and len(forms) != catalogue.num_plurals:
            yield f"wrong number of plural forms: {message!r}"
        elif _placeholders(forms[0]) not in wanted or any(
            _placeholders(form) != wanted[-1] for form in forms[1:]
        ):
            yield f"wrong placeholders: {message!r}"


def _placeholders(text: str) -> list[str]:
    return sorted(_PLACEHOLDER.findall(text))


def outputs(language: str, catalogue: Catalog, root: Path = ROOT) -> dict[Path, bytes]:
    """Return a catalogue's file, and what is compiled from it for the site, the library, the checker and the client."""

    def part(folder: str, *, without: str = "") -> Catalog:
        selected = _empty_copy(language, catalogue)
        for message in catalogue:
            paths = (path for path, _ in message.locations if not (without and path.startswith(without)))
            if any(path.startswith(folder) for path in paths):
                selected.add(message.id, message.string)
        return selected

    def as_json(folder: str) -> bytes:
        texts = {message.id: message.string for message in part(folder) if message.id and message.string}
        return (json.dumps(texts, ensure_ascii=False, indent=2) + "\n").encode()

    return {
        root / f"translations/{language}.po": po_bytes(catalogue),
        root / f"site/voting_site/locale/{language}/LC_MESSAGES/django.mo": mo_bytes(part("site/")),
        root / f"src/evote/_internal/locale/{language}/LC_MESSAGES/evote.mo": mo_bytes(
            part("src/", without=_SCREENS)
        ),
        root / f"src/evote/_internal/locale/{language}/LC_MESSAGES/screens.mo": mo_bytes(part(_SCREENS)),
        root / f"src/evote/_internal/locale/{language}/checker.json": as_json("clients/js/checker/"),
        root / f"clients/js/locales/{language}.json": as_json("clients/js/src/"),
    }


def main(arguments: list[str], root: Path = ROOT) -> int:
    """Update the files below `root`, or check them. An incomplete catalogue is not compiled."""
    texts, problems = extract(), []
    for language in sorted(
        {*arguments, *(path.stem for path in root.glob("translations/*.po"))} - {"--check"}
    ):
        if not re.fullmatch("[a-z]{2}", language) or language in ("en", "fr"):
            problems.append(
                f"{language}: give the two-letter code of a language other than English and French"
            )
            continue
        source = root / "translations" / f"{language}.po"
        catalogue = new_catalogue(language, texts, read_catalogue_file(source, language))
        problems += (wrong := [f"{language}: {fault}" for fault in faults(catalogue, texts)])
        for path, data in (
            {source: po_bytes(catalogue)} if wrong else outputs(language, catalogue, root)
        ).items():
            if "--check" not in arguments:
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(data)
            elif not path.is_file() or path.read_bytes() != data:
                problems.append(f"{path.relative_to(root)} is not up to date")
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
