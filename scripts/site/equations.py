# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's formulas as MathML, from the two notations that its pages are written in.

The specification's pages write `C_u = ∏_b c_b^{w_b}  mod n²` in a fence called `equation`, to be read in a terminal as
it is. Letters are variables, longer words are text or functions. `_` and `^` bind one token or what stands in braces, a
power also what stands in parentheses. A spaced slash is a fraction, four spaces separate statements, and several lines
are aligned at their first relation.

The paper and its companion write a small part of TeX between dollar signs, which code hosts typeset too. For them, this
module is also an extension of Sphinx.
"""

from __future__ import annotations

import re
from html import escape
from typing import TYPE_CHECKING, Any, Final

from docutils import nodes

if TYPE_CHECKING:
    from sphinx.application import Sphinx
    from sphinx.writers.html5 import HTML5Translator

PAPER: Final = "proofs/paper"
TEX_PAGES: Final = (PAPER, "proofs/circle-secrecy")
"""The only pages on which a dollar sign begins a formula."""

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


_TEX_TOKEN: Final = re.compile(r"\\(?:text|mathrm|mathcal)\{[^{}]*\}|\\[A-Za-z]+|\d+|\S")
_LETTER_NAMES: Final = (
    "alpha beta gamma delta varepsilon zeta eta theta kappa lambda "
    "mu nu xi pi rho sigma tau varphi chi psi omega ell"
)
_GREEK: Final = dict(zip(_LETTER_NAMES.split(), "αβγδεζηθκλμνξπρστφχψωℓ", strict=True))
_CAPITALS: Final = {"Gamma": "Γ", "Delta": "Δ", "Theta": "Θ", "Lambda": "Λ", "Psi": "Ψ", "Omega": "Ω"}
_RELATIONS: Final = {"=": "=", "<": "&lt;", ">": "&gt;", r"\le": "≤", r"\ge": "≥", r"\ne": "≠", r"\in": "∈"}
_SIGNS: Final = {"+": "+", "-": "−", r"\pm": "±"}
_BRACKETS: Final = {"(": "(", ")": ")", "[": "[", "]": "]", r"\lfloor": "⌊", r"\rfloor": "⌋"}
_BEFORE_SIGN: Final = {"{", "(", "[", ",", r"\quad", r"\qquad", *_RELATIONS}
_TEX_SYMBOLS: Final = {
    **{f"\\{name}": f"<mi>{letter}</mi>" for name, letter in _GREEK.items()},
    **{name: f"<mo>{sign}</mo>" for name, sign in (_RELATIONS | _SIGNS).items()},
    **{name: f'<mo stretchy="false">{bracket}</mo>' for name, bracket in _BRACKETS.items()},
    **{f"\\{name}": f'<mi mathvariant="normal">{letter}</mi>' for name, letter in _CAPITALS.items()},
    r"\mathcal{A}": "<mi>𝒜</mi>",
    r"\mathcal{C}": "<mi>𝒞</mi>",
    r"\lvert": _OPERATORS["|"],
    r"\rvert": _OPERATORS["|"],
    r"\sum": "<mo>∑</mo>",
    r"\prod": "<mo>∏</mo>",
    r"\cdot": "<mo>⋅</mo>",
    r"\ast": "<mo>∗</mo>",
    r"\dots": "<mi>…</mi>",
    r"\gcd": "<mi>gcd</mi>",
    r"\bmod": '<mo lspace="0.3em" rspace="0.3em">mod</mo>',
    r"\quad": '<mspace width="1em"/>',
    r"\qquad": '<mspace width="2em"/>',
    "/": _OPERATORS["/"],
    ",": "<mo>,</mo>",
    ";": "<mo>;</mo>",
    "!": '<mo form="postfix" lspace="0">!</mo>',
    ".": "<mtext>.</mtext>",
}


class _Tex:
    """A recursive descent over a formula in TeX; every method returns MathML."""

    def __init__(self, source: str) -> None:
        self.source = source
        self.tokens: list[str] = _TEX_TOKEN.findall(f"{{{source}}}")[::-1]
        self.last = ""

    def take(self) -> str:
        if not self.tokens:
            raise ValueError(f"An equation ends too early: {self.source}")
        self.last = self.tokens.pop()
        return self.last

    def next_is(self, *tokens: str) -> bool:
        return bool(self.tokens) and self.tokens[-1] in tokens

    def scripted(self) -> str:
        """Read one thing with what is below and above it."""
        names = ("munder", "mover") if self.next_is(r"\sum", r"\prod") else ("msub", "msup")
        base = self.single()
        scripts: dict[str, str] = {}
        while self.next_is("_", "^", "'"):
            mark = self.take()
            place = "_" if mark == "_" else "^"
            if place in scripts:
                raise ValueError(f"An equation has two scripts in one place: {self.source}")
            scripts[place] = _OPERATORS["′"] if mark == "'" else self.argument()
        if not scripts:
            return base
        name = "msubsup" if len(scripts) == 2 else names["^" in scripts]
        return f"<{name}>{base}{scripts.get('_', '')}{scripts.get('^', '')}</{name}>"

    def argument(self) -> str:
        """Read a script or a command's argument."""
        drawn = self.single()
        if self.last.isdigit() and len(self.last) > 1:  # TeX would take only the first digit
            raise ValueError(f"An equation needs braces around {self.last}: {self.source}")
        return drawn

    def single(self) -> str:
        """Read one token with its arguments, or a pair of braces with all that is in it."""
        before = self.last
        symbol = self.take()
        if symbol == "{":
            parts = []
            while not self.next_is("}"):
                parts.append(self.scripted())
            self.take()
            return f"<mrow>{''.join(parts)}</mrow>"
        if symbol == r"\frac":
            return f"<mfrac>{self.argument()}{self.argument()}</mfrac>"
        if symbol == r"\sqrt":
            return f"<msqrt>{self.argument()}</msqrt>"
        if symbol == r"\pmod":
            modulus = self.argument()
            return f'<mspace width="1em"/><mtext>(mod\u00a0</mtext>{modulus}<mtext>)</mtext>'
        if symbol in _SIGNS and before in _BEFORE_SIGN:
            return f'<mo form="prefix" lspace="0" rspace="0">{_SIGNS[symbol]}</mo>'
        return self.plain(symbol)

    def plain(self, symbol: str) -> str:
        command, _, word = symbol.removesuffix("}").partition("{")
        if word and command != r"\mathcal":
            name = "mtext" if command == r"\text" else "mi"
            word = escape(word).replace(" ", "\u00a0")  # MathML drops other spaces around words
            return f"<{name}>{word}</{name}>"
        if symbol.isalnum():
            return _Line.plain(symbol)
        if symbol not in _TEX_SYMBOLS:
            raise ValueError(f"{symbol} is not in the notation of equations: {self.source}")
        return _TEX_SYMBOLS[symbol]


def tex_to_mathml(source: str, *, block: bool = False) -> str:
    """Translate a formula of the paper, given without its dollar signs.

    Raises:
        ValueError: The text is not in the part of TeX that is known here; the sentence says where.
    """
    formula = _Tex(source)
    body = formula.single()
    if formula.tokens:
        raise ValueError(f"An equation closes a bracket that it has not opened: {source}")
    return f'<math display="block">{body}</math>' if block else f"<math>{body}</math>"


def _enable_dollars(_app: Sphinx, page: str, source: list[str]) -> None:
    """Let only the proofs have formulas, so that other pages can name prices and shell variables."""
    if page in TEX_PAGES:
        source[0] = f"---\nmyst:\n  enable_extensions: [dollarmath]\n---\n{source[0]}"


def _write_formula(writer: HTML5Translator, node: nodes.Element) -> None:
    if isinstance(node, nodes.math_block):
        drawn = tex_to_mathml(node.astext(), block=True)
        writer.body.append(f'<div class="equation" tabindex="0">{drawn}</div>')
    else:
        writer.body.append(tex_to_mathml(node.astext()))
    raise nodes.SkipNode


def setup(app: Sphinx) -> dict[str, Any]:
    """Sphinx calls this. It prefers any added renderer to MathJax, which it would load from a third party."""
    app.add_html_math_renderer("mathml", (_write_formula, None), (_write_formula, None))
    app.connect("source-read", _enable_dollars)
    return {"parallel_read_safe": True}
