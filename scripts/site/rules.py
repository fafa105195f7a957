# SPDX-License-Identifier: GPL-3.0-or-later
"""Wherever a page or a docstring names a rule, such as `SEL-4`, the site leads to its definition.

A rule without a section is defined by its entry in the catalogue of rules.
"""

from __future__ import annotations

import re
from posixpath import dirname, relpath
from typing import Final

from docutils import nodes
from sphinx.application import Sphinx

_RULE: Final = re.compile(r"\b((?!SHA|UTF)[A-Z]{3}-\d+)\b")
_DEFINED: Final = re.compile(r"(?!SHA|UTF)[A-Z]{3}-\d+\b")
_KEPT: Final = (nodes.reference, nodes.literal, nodes.literal_block, nodes.title, nodes.raw)
_definitions: Final[dict[str, str]] = {}
"""Rule -> page and anchor."""
_catalogued: Final[dict[str, str]] = {}
"""Rule -> page and anchor of its entry in the catalogue."""


def find_definitions(app: Sphinx, page: nodes.document) -> None:
    """Note the rules that a page defines: in a heading, in bold before a paragraph, or first in a row."""
    name = app.env.current_document.docname
    if not name.startswith("spec/"):
        return
    known = _catalogued if name == "spec/checks" else _definitions
    for node in page.findall(lambda one: isinstance(one, (nodes.section, nodes.paragraph, nodes.row))):
        first = next((one for one in node.children if one.astext()), None)
        found = (
            _DEFINED.match(first.astext())
            if isinstance(first, (nodes.title, nodes.strong, nodes.entry))
            else None
        )
        if found and found[0] not in known:
            if not node["ids"]:
                node["ids"].append(found[0].lower())
            known[found[0]] = f"{name}.html#{node['ids'][0]}"


def link_rules(_app: Sphinx, page: nodes.document, name: str) -> None:
    """Make a link of every rule that the text of a page names, but where it is defined."""
    for text in list(page.findall(nodes.Text)):
        parts = _RULE.split(text.astext())
        if len(parts) == 1 or any(isinstance(above, _KEPT) for above in _above(text)):
            continue
        around = {f"{name}.html#{anchor}" for above in _above(text) for anchor in above["ids"]}
        linked: list[nodes.Node] = []
        for part in parts:
            target = _definitions.get(part) or _catalogued.get(part)
            if target and target not in around:
                address = relpath(target, dirname(name))
                linked.append(nodes.reference("", part, refuri=address, internal=True, classes=["rule"]))
            else:
                linked.append(nodes.Text(part))
        text.parent.replace(text, linked)


def _above(node: nodes.Node) -> list[nodes.Element]:
    found = []
    while isinstance(node.parent, nodes.Element):
        node = node.parent
        found.append(node)
    return found
