# SPDX-License-Identifier: GPL-3.0-or-later
"""The paper's formulas are all typeset and use the letters of its table, in the manual and in the PDF."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pypdfium2
import pytest

SITE = Path(__file__).parents[2] / "scripts" / "site"
sys.path.insert(0, str(SITE))

import paper  # noqa: E402
from equations import PAPER, tex_to_mathml  # noqa: E402

TEXT = paper.SOURCE.read_text(encoding="utf-8")
COMPANION = paper.SOURCE.with_name("circle-secrecy.md").read_text(encoding="utf-8")


def contents_of(text: str, *types: str) -> list[str]:
    return [node.content for node in paper.parse(text).walk() if node.type in types]


def letters_of(text: str) -> set[str]:
    drawn = "".join(map(tex_to_mathml, contents_of(text, "math_inline", "math_block")))
    return set(re.findall(r"<mi[^>]*>(\w)</mi>", drawn))


def section(text: str, heading: str) -> str:
    return text.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]


@pytest.mark.parametrize("page", [TEXT, COMPANION], ids=["paper", "companion"])
def test_prose_of_the_paper_has_no_raw_formula(page: str) -> None:
    assert [text for text in contents_of(page, "text") if re.search(r"[_^$\\]", text)] == []


def test_every_letter_of_the_paper_is_in_its_notation() -> None:
    assert letters_of(TEXT) - letters_of(section(TEXT, "Terms and notation")) == {"O"}  # as in O(n)


def test_companion_has_the_papers_letters_and_those_of_its_own_table() -> None:
    symbols = " ".join(re.findall(r"(?m)^\| ([^|]+)", section(COMPANION, "Notation")))
    assert letters_of(COMPANION) <= letters_of(section(TEXT, "Terms and notation")) | letters_of(symbols)


def test_tex_is_converted_to_mathml() -> None:
    assert tex_to_mathml(r"F_i^{-e} \le \gamma'") == (
        '<math><mrow><msubsup><mi>F</mi><mi>i</mi><mrow><mo form="prefix" lspace="0" rspace="0">−</mo><mi>e</mi></mrow>'
        '</msubsup><mo>≤</mo><msup><mi>γ</mi><mo form="postfix" lspace="0" rspace="0">′</mo></msup></mrow></math>'
    )


@pytest.mark.parametrize("wrong", ["a^", "a^{b", "a}", "2^256", "a^b^c", r"a \oplus b", r"\mathcal{Z}"])
def test_malformed_tex_is_refused(wrong: str) -> None:
    with pytest.raises(ValueError, match="equation"):
        tex_to_mathml(wrong)


def test_pdf_holds_the_paper_and_is_reproducible(tmp_path: Path) -> None:
    paper.write_pdf(tmp_path / "first.pdf")
    paper.write_pdf(tmp_path / "second.pdf")
    written = (tmp_path / "first.pdf").read_bytes()
    assert written == (tmp_path / "second.pdf").read_bytes()
    text = "".join(page.get_textpage().get_text_range() for page in pypdfium2.PdfDocument(written))
    assert all(heading in text for heading in re.findall(r"(?m)^##? (.*)", TEXT))
    assert not re.search(r"[\\^$#]", text)


@pytest.mark.exhaustive
def test_sphinx_typesets_dollars_on_the_paper_alone(tmp_path: Path) -> None:
    (tmp_path / PAPER).parent.mkdir(parents=True)
    (tmp_path / f"{PAPER}.md").write_text(TEXT, encoding="utf-8")
    (tmp_path / "index.md").write_text("# Prices\n\nFrom $5 to 9$.\n")
    (tmp_path / "conf.py").write_text(
        f"import sys\nsys.path.insert(0, {str(SITE)!r})\nextensions = ['myst_parser', 'equations']\n"
    )
    subprocess.run([sys.executable, "-m", "sphinx", "-Q", tmp_path, tmp_path / "out"], check=True)
    page = (tmp_path / "out" / f"{PAPER}.html").read_text(encoding="utf-8")
    assert page.count("<math") == len(contents_of(TEXT, "math_inline", "math_block"))
    assert not re.search(r"(?i)<script[^>]*mathjax", page)
    assert "From $5 to 9$." in (tmp_path / "out" / "index.html").read_text(encoding="utf-8")
