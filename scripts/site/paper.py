# SPDX-License-Identifier: GPL-3.0-or-later
"""The paper as a PDF: its Markdown is translated to Typst, and its formulas by way of the manual's MathML.

The PDF is sent around alone, so a link to another page of the manual becomes plain text.
"""

from __future__ import annotations

import re
from importlib.metadata import version
from pathlib import Path
from typing import Final
from xml.etree.ElementTree import Element, fromstring

import typst
from equations import PAPER, tex_to_mathml
from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode
from mdit_py_plugins.dollarmath import dollarmath_plugin

SOURCE: Final = Path(__file__).parents[2] / f"{PAPER}.md"

_STYLE: Final = """
#set document(date: none)
#set page(paper: "a4", margin: (x: 24mm, y: 22mm), numbering: "1")
#set text(font: "New Computer Modern", size: 10.5pt, lang: "en")
#set par(justify: true)
#set heading(numbering: "1.1")
#show heading.where(level: 3): set heading(numbering: none)
#show heading: set block(above: 1.6em, below: 0.9em)
#show link: set text(fill: rgb("#1a3f7a"))
#show raw.where(block: true): set text(size: 7pt)
#show raw.where(block: false): box // a file's path stays on one line
#set list(spacing: 0.8em)
#set enum(spacing: 0.8em)
#set table(align: left, inset: (x: 5pt, y: 4.5pt))
#set table(stroke: (x, y) => (bottom: if y == 0 { 0.7pt } else { 0.3pt + gray }))
#set table.cell(breakable: false)
#show table: set par(justify: false)
#show table: set text(size: 9.5pt)
#show table.cell.where(y: 0): strong
#let claim(body) = block(stroke: (left: 1pt), inset: (left: 10pt, y: 3pt), breakable: false, width: 100%, body)
#let front(name, release) = {
  align(center, block(below: 2em)[#text(size: 19pt, weight: "bold", name) #parbreak() Version #release])
}
"""
_WRAPPERS: Final = {
    "strong": "strong",
    "em": "emph",
    "blockquote": "claim",
    "bullet_list": "list",
    "ordered_list": "enum",
}
_SCRIPTS: Final = {"msub": "b", "munder": "b", "msup": "t", "mover": "t", "msubsup": "bt"}
_OPERATORS: Final = {
    "mod": 'class("binary", "mod")',
    "|": r'class("normal", \|)',
    "/": r'class("normal", \/)',
}
_SHORT_CELL: Final = 45  # characters


def _string(text: str) -> str:
    """Return a string literal of Typst."""
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'


def _formula(node: Element) -> str:
    """Translate MathML to the mathematics of Typst."""
    parts = [_formula(child) for child in node]
    text = node.text or ""
    if node.tag in _SCRIPTS:
        if node[-1].text == "′" and len(parts) == 2:
            return f"{parts[0]}'"
        scripts = (f"{place}: {part}" for place, part in zip(_SCRIPTS[node.tag], parts[1:], strict=True))
        return f"attach({parts[0]}, {', '.join(scripts)})"
    if node.tag in {"mfrac", "msqrt"}:
        return f"{node.tag[1:]}({', '.join(parts)})"
    if node.tag == "mspace":
        return f"#h({node.get('width')})"
    if node.tag == "mo":
        return _OPERATORS.get(text, f"\\{text}")
    if node.tag == "mtext":
        return f"#h(0pt){_string(text)}#h(0pt)"  # a bare string would keep the spaces around it
    if node.tag == "mi" and len(text) > 1:
        return f"op({_string(text)})"
    return text or " ".join(parts)


def _anchor(heading: SyntaxTreeNode) -> str:
    """Return a heading's anchor, as code hosts make it."""
    return re.sub(r"[^\w -]", "", heading.children[0].content.lower()).replace(" ", "-")


def _table(table: SyntaxTreeNode) -> str:
    """Translate a table. Columns of short cells take what they need, and the others share the rest."""
    head, *rows = (row.children for part in table.children for row in part.children)
    widths = []
    for column in zip(head, *rows, strict=True):
        longest = max(
            len(re.sub(r"\\[a-zA-Z]+|[$`]|\]\(.*?\)", "", cell.children[0].content)) for cell in column
        )
        widths.append("auto" if longest <= _SHORT_CELL else f"{longest**0.5:.1f}fr")
    header = ", ".join(f"[{_markup(cell)}]" for cell in head)
    cells = ", ".join(f"[{_markup(cell)}]" for row in rows for cell in row)
    return f"#table(columns: ({', '.join(widths)},), table.header({header}), {cells})\n\n"


def _leaf(node: SyntaxTreeNode) -> str:
    """Translate a node that has no children."""
    if node.type == "text":
        text = re.sub(r'"([^"]*)"', r"“\1”", node.content).replace("'", "’")
        return f"#{_string(text)};".replace("∎", '";#h(1fr)$qed$#"')
    if node.type == "softbreak":
        return " "
    if node.type == "code_inline":
        return f"#raw({_string(node.content)});"
    if node.type == "fence":
        return f"#raw(block: true, {_string(node.content.rstrip())})\n\n"
    if node.type in {"math_inline", "math_block"}:
        formula = _formula(fromstring(tex_to_mathml(node.content)))  # noqa: S314
        return f"${formula}$" if node.type == "math_inline" else f"$ {formula} $\n\n"
    raise ValueError(f"The paper's PDF cannot show Markdown of the type {node.type}.")


def _markup(node: SyntaxTreeNode) -> str:
    """Translate Markdown to the markup of Typst."""
    if node.type == "table":
        return _table(node)
    if node.token and node.type != "inline":
        return _leaf(node)
    parts = [_markup(child) for child in node.children]
    body = "".join(parts)
    if node.type == "heading" and node.tag == "h1":
        title = _string(node.children[0].content)
        return f"#set document(title: {title})\n#front({title}, {_string(version('evote'))})\n\n"
    if node.type == "heading":
        return f"#heading(level: {int(node.tag[1]) - 1})[{body}] <{_anchor(node)}>\n\n"
    if node.type == "link":
        address = str(node.attrs["href"])
        if address.startswith("#"):
            return f"#link(<{address[1:]}>)[{body}];"
        return f"#link({_string(address)})[{body}];" if address.startswith("https:") else body
    if node.type.endswith("_list"):
        return f"#{_WRAPPERS[node.type]}({', '.join(f'[{part}]' for part in parts)})\n\n"
    if node.type in _WRAPPERS:
        return f"#{_WRAPPERS[node.type]}[{body}];"
    return f"{body}\n\n" if node.type == "paragraph" else body


def parse(text: str) -> SyntaxTreeNode:
    """Parse Markdown that has tables and formulas."""
    return SyntaxTreeNode(MarkdownIt().enable("table").use(dollarmath_plugin).parse(text))


def write_pdf(out: Path) -> None:
    """Write the paper to this file. Only the fonts inside Typst are used, so every machine writes the same bytes."""
    source = _STYLE + _markup(parse(SOURCE.read_text(encoding="utf-8")))
    out.write_bytes(typst.compile(source.encode(), ignore_system_fonts=True))
