# SPDX-License-Identifier: GPL-3.0-or-later
"""Looking up the text of a rule, such as `SEL-4`, in the specification's pages or else in the sources.

`evote verify --explain` prints it, and the manual's build makes the catalogue of rules from it.

Spec: REC-6
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from importlib.resources import files
from pathlib import Path
from textwrap import shorten
from typing import Final

from evote.errors import CouldNotCheck, ParameterError
from evote.languages import translate, translations
from evote.phrases import Phrase
from evote.verify.rules_in_sources import RULE, SITE, RuleInSources, rules_in_sources, rules_named, sources

RULES_OF_THE_SITE: Final = rules_named(
    "BAK-13, BAK-18, BAK-21, SRV-20 to SRV-23, SRV-27, SRV-28, SRV-30 to SRV-35"
)
"""The rules that only the voting site's sources describe. The library is often installed without them."""
_SUMMARY_WIDTH: Final = 100
_LINK = re.compile(r"\[([^][]+)\]\([^)]*\)")  # an interval such as [0, 1) starts none
_SYMBOLS: Final = re.compile(r"^\*Symbols \(([^)]+)\)\.\* .+(?:\n.+)*", re.MULTILINE)


@lru_cache
def _specification() -> list[tuple[str, str]]:
    """Return the name and text of the specification's pages, from the installed package or the source tree."""
    installed = files("evote") / "specification"
    folder = installed if installed.is_dir() else Path(__file__).parents[3] / "spec"
    pages = folder.iterdir() if folder.is_dir() else ()
    return sorted((page.name, page.read_text("utf-8")) for page in pages if page.name.endswith(".md"))


def rule_text(rule: str, language: str = "en") -> str:
    """Return the specification's text for a rule such as `SEL-4`, or one line for each rule of a family such as `SEL`.

    A rule is followed by the symbols that it uses. One without a section gives what its docstrings say, in English,
    and its messages in `language`.

    Raises:
        ParameterError: There is no such rule.
        CouldNotCheck: The rule has no section, and the sources that could describe it are not installed.

    Spec: REC-6
    """
    if re.fullmatch("[A-Z]{2,3}", rule) and (summaries := family_summaries(rule, language)):
        lines = "\n".join(f"{name} – {summary}" for name, summary in summaries.items())
        return _with_language_notice(lines, language)
    if RULE.fullmatch(rule):
        if found := passages(rule):
            parts = [f"spec/{page}\n\n{text}" for page, text in found]
            parts += [one for one in _symbols(rule) if not any(one in text for _, text in found)]
            return _with_language_notice("\n\n".join(parts), language)
        if said := rules_in_sources(_prefix(rule)).get(rule):
            return "\n\n".join(_text_from_sources(rule, said, language))
        _verify_sources_installed(rule)
    raise ParameterError("The specification has no rule {rule}; rule names look like SEL-4.", rule=rule)


def passages(rule: str) -> list[tuple[str, str]]:
    """Return the page and the text of each passage of the specification that defines a rule."""
    return [
        (name, _LINK.sub(r"\1", part)) for name, page in _specification() for part in _definitions(page, rule)
    ]


def family_summaries(family: str, language: str = "en") -> dict[str, str]:
    """Return each rule of a family in order, with its title or its first words."""
    in_sources = rules_in_sources(f"{family}-")
    in_pages = rules_named("\n".join(page for _, page in _specification() if f"{family}-" in page))
    named = {rule for rule in (*in_pages, *in_sources, *RULES_OF_THE_SITE) if _prefix(rule) == f"{family}-"}
    summaries = {}
    for rule in sorted(named, key=lambda rule: int(rule.partition("-")[2])):
        if found := passages(rule):
            summaries[rule] = _opening(rule, found[0][1])
        elif rule in in_sources:
            said = in_sources[rule]
            messages = [message.render(translations(language)) for message in said.messages]
            summaries[rule] = next(iter([*said.descriptions().values(), *messages]), "")
        elif rule in RULES_OF_THE_SITE:
            summaries[rule] = translate(language, Phrase("a rule of the voting site"))
    return {rule: shorten(text, _SUMMARY_WIDTH, placeholder=" …") for rule, text in summaries.items()}


def _with_language_notice(text: str, language: str) -> str:
    """Tell a reader who asked for another language why a text is in English."""
    if language == "en":
        return text
    notice = translate(language, Phrase("Rules are described in English only."))
    return f"{notice}\n\n{text}"


def _symbols(rule: str) -> Iterator[str]:
    """Yield each paragraph that begins like `*Symbols (SEL-1 to SEL-5).*` and names a rule, from whichever page."""
    for paragraph in _paragraphs_of_symbols():
        if rule in rules_named(paragraph[1]):
            yield _LINK.sub(r"\1", paragraph[0])


@lru_cache
def _paragraphs_of_symbols() -> list[re.Match[str]]:
    return [paragraph for _, page in _specification() for paragraph in _SYMBOLS.finditer(page)]


def _prefix(rule: str) -> str:
    return rule.rstrip("0123456789")


def _opening(rule: str, passage: str) -> str:
    """Return a passage's heading, or else its first paragraph, without the rule's id."""
    first = passage.partition("\n\n")[0].replace("**", "")
    return first.lstrip("# ").removeprefix(rule).lstrip(". –")


def _text_from_sources(rule: str, said: RuleInSources, language: str) -> Iterator[str]:
    """Yield the paragraphs that explain a rule without a section."""
    opening = Phrase("{rule} has no section in the specification. The program's sources say:", rule=rule)
    yield translate(language, opening)
    for name, description in said.descriptions().items():
        yield f"{description} ({name})"
    if said.messages:
        yield translate(language, Phrase("Its messages include:"))
        yield "\n".join(f"- {message.render(translations(language))}" for message in said.messages)


def _verify_sources_installed(rule: str) -> None:
    """Raise `CouldNotCheck` if a rule that was not found may stand in sources that are not here."""
    if not sources("evote"):
        raise CouldNotCheck(
            "{rule} has no section in the specification, and this copy of evote has no sources in which to look for "
            "it. Run the command with a copy that pip has installed.",
            rule=rule,
        )
    if rule in RULES_OF_THE_SITE and not sources(SITE):
        raise CouldNotCheck(
            "{rule} is a rule of the voting site. Run the command where evote-site is installed.", rule=rule
        )


def _definitions(page: str, rule: str) -> Iterator[str]:
    """Yield the section, paragraph or table row of the specification that defines a rule such as `SEL-4`."""
    if _prefix(rule) not in page:
        return
    section = re.search(rf"\n##+ {rule} .*?(?=\n##|\Z)", page, re.DOTALL)
    # A paragraph that ends in a colon continues with the list or table that it announces.
    paragraph = re.search(rf"\n\*\*{rule}[ .].*?(?=(?<!:)\n\n|\Z)", page, re.DOTALL)
    for found in filter(None, (section, paragraph)):
        yield found[0].strip()
    yield from _rows(page, rule)


def _rows(text: str, rule: str) -> Iterator[str]:
    """Yield the rows of the specification's tables whose first cell covers a rule."""
    for row in re.findall(rf"\n(\| {_prefix(rule)}\d[^|]*\|.*)", text):
        if rule in rules_named(row.split("|")[1]):
            yield row.strip("| ").replace(" | ", " – ")
