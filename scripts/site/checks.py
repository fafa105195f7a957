# SPDX-License-Identifier: GPL-3.0-or-later
"""The catalogue of rules, from the same lookup as `evote verify --explain`."""

from __future__ import annotations

import re
from collections.abc import Iterator

from evote.phrases import ENGLISH
from evote.verify.rules_in_sources import RuleInSources, rules_in_sources
from evote.verify.specification_rule_lookup import family_summaries, passages

INTRODUCTION = """# Catalogue of rules

An error or a finding names the rule that was broken, such as SEL-4. `evote verify --explain SEL-4` prints that rule.

Each table lists the rules that the specification defines, with the modules that raise or handle them. A rule that only
says how this implementation behaves has no section there. Its entry here gives its docstrings and its messages."""


def catalogue() -> str:
    """Return the page in Markdown."""
    in_sources = rules_in_sources()
    families = sorted({rule.partition("-")[0] for rule in in_sources})
    parts = [part for family in families for part in _family(family, in_sources)]
    return "\n\n".join([INTRODUCTION, *parts]) + "\n"


def _family(family: str, in_sources: dict[str, RuleInSources]) -> Iterator[str]:
    rows, entries = [], []
    for rule, summary in family_summaries(family).items():
        said = in_sources.get(rule, RuleInSources())
        if passages(rule):
            rows.append(f"| {rule} | {_plain(summary.replace('`', ''))} | {_modules(said)} |")
        else:
            entries += _entry(rule, said)
    yield f"## {family}"
    if rows:
        yield "\n".join(["| rule | begins | where |", "|---|---|---|", *rows])
    yield from entries


def _entry(rule: str, said: RuleInSources) -> Iterator[str]:
    yield f"### {rule}"
    for name, description in said.descriptions().items():
        yield f"{description} (`{name}`)"
    if said.messages:
        yield "Its messages include:"
        yield "\n".join(f"- {_plain(message.render(ENGLISH))}" for message in said.messages)
    if said.modules:
        yield f"Where: {_modules(said)}."


def _modules(said: RuleInSources) -> str:
    return ", ".join(f"`{module.removeprefix('evote.')}`" for module in sorted(said.modules))


def _plain(text: str) -> str:
    """Escape what Markdown would take for markup, except in code."""
    return re.sub(r"(`[^`]*`)|(?<!\\)[<*_|[]", lambda found: found[1] or f"\\{found[0]}", text)
