# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification's equations as MathML, from the notation that its pages are written in.

Pages write `C_u = ∏_b c_b^{w_b}  mod n²` in a fence called `equation`, to be read in a terminal as it is. Letters are
variables, longer words are text or functions. `_` and `^` bind one token or what stands in braces, a power also what
stands in parentheses. A spaced slash is a fraction, four spaces separate statements, and several lines are aligned at
their first relation.
"""

from __future__ import annotations

import re
from html import escape
from typing import Final

_SUPERSCRIPTS: Final = dict(zip("⁰¹²³⁴⁵⁶⁷⁸⁹ⁿ", "0123456789n", strict=True))
_SUBSCRIPTS: Final = dict(zip("₀₁₂₃₄₅₆₇₈₉ₖ", "0123456789k", strict=True))
_WORD: Final = r"[A-Za-z]\d*[A-Za-z][\w-]*"
_TOKEN: Final = re.compile(
    rf"""(?P<gap>\s{{4,}}) | (?P<fraction>\s/\s) | \s+
    | (?P<mod>mod\b)
    | (?P<function>{_WORD})(?=\() | (?P<text>{_WORD}(?:\s{_WORD}(?![\w(-]))*) | (?P<string>"[^"]*")
    | (?P<number>0x[0-9a-f]+|\d+) | (?P<letter>[A-Za-zα-ωΔ]) | (?P<large>[∏Σ])
    | (?P<power>[{"".join(_SUPERSCRIPTS)}]+) | (?P<index>[{"".join(_SUBSCRIPTS)}]+) | (?P<script>[_^])
    | (?P<open>[(\[{{]) | (?P<close>[)\]}}]) | (?P<operator>\|\||[-+−±·/=<>≤≥≠∈,;|…′])""",
    re.VERBOSE,
)
_RELATION: Final = re.compile(r"\s(?=[=≤]\s)")
_OPERATORS: Final = {
    "||": "<mo>∥</mo>",
    "Σ": "<mo>∑</mo>",
    "|": '<mo stretchy="false" lspace="0" rspace="0">|</mo>',
    "′": '<mo form="postfix" lspace="0" rspace="0">′</mo>',
    "/": '<mo lspace="0" rspace="0">/</mo>',
}


class _Line:
    """A recursive descent over one line; every method returns MathML."""

    def __init__(self, source: str) -> None:
        self.tokens: list[tuple[str, str]] = []
        at = 0
        while at < len(source):
            found = _TOKEN.match(source, at)
            if found is None:
                raise ValueError(f"{source[at]!r} is not in the notation of equations: {source}")
            kind, text, at = found.lastgroup, found[0], found.end()
            if kind == "text":  # MathML drops the spaces around words, but for these
                text = (
                    "\u00a0" * source[found.start() - 1].isspace()
                    + text
                    + "\u00a0" * source[at : at + 1].isspace()
                )
            if text in {"−", "-"} and (
                not self.tokens or self.tokens[-1][0] in {"open", "gap"} or self.tokens[-1][1] in "=≤<"
            ):
                kind = "sign"
            if kind:
                self.tokens.append((kind, text))
        self.tokens.reverse()

    def next_is(self, *kinds: str) -> bool:
        return bool(self.tokens) and self.tokens[-1][0] in kinds

    def row(self) -> str:
        """Read up to a closing bracket or the end."""
        parts: list[str] = []
        while self.tokens and not self.next_is("close"):
            if self.next_is("fraction") and parts:
                self.tokens.pop()
                parts.append(f"<mfrac>{_bare(parts.pop())}{_bare(self.scripted())}</mfrac>")
            else:
                parts.append(self.scripted())
        return f"<mrow>{''.join(parts)}</mrow>"

    def scripted(self) -> str:
        """Read one thing with what is below and above it."""
        large = self.next_is("large")
        base, below, above = self.single(), "", ""
        while self.next_is("power", "index", "script"):
            kind, text = self.tokens.pop()
            if kind == "script":
                script = _bare(self.single()) if text == "^" or self.next_is("open") else self.single()
            else:
                script = self.plain("".join((_SUPERSCRIPTS | _SUBSCRIPTS)[character] for character in text))
            if kind == "power" or text == "^":
                above = script
            else:
                below = script
        if not below and not above:
            return base
        names = ("munder", "mover", "munderover") if large else ("msub", "msup", "msubsup")
        name = names[2 if below and above else 0 if below else 1]
        return f"<{name}>{base}{below}{above}</{name}>"

    def single(self) -> str:
        """Read one token, or a bracket with all that is in it."""
        if not self.tokens:
            raise ValueError("An equation ends too early.")
        kind, text = self.tokens.pop()
        if kind == "open":
            inner = self.row()
            if not self.next_is("close"):
                raise ValueError(f"An equation leaves {text} open.")
            closing = self.tokens.pop()[1]
            return f"<mrow><mo>{text}</mo>{inner}<mo>{closing}</mo></mrow>"
        if kind == "gap":
            return '<mspace width="2em"/>'
        if kind == "mod":
            return '<mo lspace="0.5em" rspace="0.3em">mod</mo>'
        if kind == "sign":
            return '<mo form="prefix">−</mo>'
        if kind in {"text", "string"}:
            return f"<mtext>{escape(text, quote=False)}</mtext>"
        if kind in {"operator", "large"}:
            return _OPERATORS.get(text, f"<mo>{escape(text)}</mo>")
        return self.plain(text)

    @staticmethod
    def plain(text: str) -> str:
        return f"<mn>{text}</mn>" if text[0].isdigit() else f"<mi>{text}</mi>"


def _bare(group: str) -> str:
    """Drop the brackets that only hold a script or a side of a fraction together."""
    return re.sub(r"^<mrow><mo>[({]</mo>(.*)<mo>[)}]</mo></mrow>$", r"\1", group)


def _mathml(source: str) -> str:
    line = _Line(source.strip())
    row = line.row()
    if line.tokens:
        raise ValueError(f"An equation closes a bracket that it has not opened: {source}")
    return row


def to_mathml(source: str) -> str:
    """Translate the text of an `equation` fence.

    Raises:
        ValueError: The text is not in the notation; the sentence says where.
    """
    lines = [line for line in source.splitlines() if line.strip()]
    if len(lines) == 1:
        body = _mathml(lines[0])
    else:
        cells = [[_mathml(side) for side in _RELATION.split(line, maxsplit=1)] for line in lines]
        rows = ("".join(f"<mtd>{cell}</mtd>" for cell in row) for row in cells)
        body = f'<mtable displaystyle="true">{"".join(f"<mtr>{row}</mtr>" for row in rows)}</mtable>'
    return f'<math display="block">{body}</math>'
