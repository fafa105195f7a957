# SPDX-License-Identifier: GPL-3.0-or-later
"""The PDF of letters to voters, read back as text and as pictures."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pypdfium2
import pytest
import zxingcpp
from django.test import override_settings
from django.utils import translation

from support.desk_client import server
from voting_site.letters import Letter, letters_pdf
from voting_site.votes import Vote, using_vote

ADA = Letter(
    "Ada Roy", "ABCD234567", "https://vote.example/e/cse/#ABCD234567", address="3 rue Haute\n69001 Lyon"
)
BO = Letter(
    "Bo Duc", "WXYZ234567", "https://vote.example/e/cse/#WXYZ234567", "1111 2222 3333 4444", asks_number=False
)
VOTE = Vote("cse", number_name="Matricule | Staff number", organiser="Ateliers Tilleul")
MARKUP = '#panic("x") *b* <b> $x$ ] \\ {{ 7 }} %(name)s // @a'


@pytest.fixture(autouse=True)
def vote(tmp_path: Path) -> Iterator[None]:
    with server(tmp_path / "site"), using_vote(VOTE), translation.override("en"):
        yield


def printed(*letters: Letter, event: str = "Council", text: str = "") -> pypdfium2.PdfDocument:
    return pypdfium2.PdfDocument(letters_pdf(letters, event=event, hours="Vote on Monday.", text=text))


def words(page: pypdfium2.PdfPage, left: int = 0, top: int = 0, right: int = 210, bottom: int = 297) -> str:
    """Return the text within a rectangle, in millimetres from the top left corner."""
    edges = (edge * 72 / 25.4 for edge in (left, 297 - bottom, right, 297 - top))
    return " ".join(page.get_textpage().get_text_bounded(*edges).split())


def window(page: pypdfium2.PdfPage) -> str:
    """Return all that the window of a DL or C5 envelope can show, however the sheet slides."""
    return words(page, 90, 34, 210, 100)


@pytest.mark.e2e
def test_each_page_has_one_voters_secrets_outside_the_window() -> None:
    with override_settings(SUPPORT_PHONE="01 99 00 12 34"), printed(ADA, BO) as document:
        assert [window(page) for page in document] == ["Ada Roy 3 rue Haute 69001 Lyon", "Bo Duc"]
        links = [zxingcpp.read_barcodes(page.render(2).to_pil())[0].text for page in document]
        ada, bo = map(words, document)
    assert links == [ADA.link, BO.link]
    for part in (
        ADA.identifier,
        VOTE.url,
        VOTE.organiser,
        "Monday",
        "01 99 00 12 34",
        "“Staff number”. This",
    ):
        assert part in ada
    for part in (BO.identifier, BO.password, "password"):
        assert part in bo
        assert part not in ada
    assert "Staff number" not in bo


@pytest.mark.e2e
@pytest.mark.parametrize(
    "text", ["W" * 1997, ("word " * 9 + "\n") * 39, "word " * 380 + "a\n" * 39], ids=["word", "lines", "both"]
)
def test_long_values_are_printed_whole_in_their_place(text: str) -> None:
    long = replace(BO, name="W" * 150, address="Résidence des Tilleuls 李\n" * 9 + "Lyon")
    with printed(long, ADA, event="Council " * 40, text=text + "END") as document:
        page, _other = document
        assert words(page, 108, 47, 190, 80) == window(page)
        assert (window(page).count("W"), window(page)[-4:]) == (150, "Lyon")
        assert list(filter(str.isalpha, words(page, 19, 100, 191, 189))) == list(
            filter(str.isalpha, text + "END")
        )
        assert BO.password in words(page, top=198)


def test_markup_stays_text() -> None:
    letter = Letter(f"Ada\n{MARKUP}\0", MARKUP, ADA.link, MARKUP, MARKUP, last_step=MARKUP)
    with printed(letter, event=MARKUP, text=f"= Title\r\n- {MARKUP}") as document:
        (text,) = map(words, document)
    assert text.replace(" ", "").count(MARKUP.replace(" ", "")) == 7
    assert "= Title - #panic" in text


@pytest.mark.e2e
def test_letter_is_in_the_active_language() -> None:
    with translation.override("fr"), printed(ADA) as document:
        assert "champ « Matricule »" in words(document[0])


def test_no_letters_are_refused() -> None:
    with pytest.raises(ValueError, match="no letter"):
        printed()
