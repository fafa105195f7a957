# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample input for the desk: a bureau, titles and spreadsheets."""

from __future__ import annotations

from io import BytesIO

import openpyxl
import pypdfium2

File = tuple[str, bytes]
HOLDERS = {
    "Anne Lefèvre": "brume tilleul 47 cargo vitrail",
    "Paul Garnier": "orage menthe 83 piston galet",
    "Claire Petit": "falaise cumin 26 radar toupie",
    "Samir Roux": "lagune sorbet 59 boulon figue",
    "Lucie Fontaine": "sillage poivre 31 tandem hublot",
}
STICKS = [name.split()[0].upper() for name in HOLDERS]
DOWNLOADER, ABSENT, FORGETFUL = "Claire Petit", "Paul Garnier", "Samir Roux"
WRONG_CODE = "lagune sorbet 95 boulon figue"
OBSERVATION = "Un électeur signale un courriel reçu en retard."
TITLES = {
    "works-council": "Élection du CSE 2027",
    "referendum": "Accord sur le télétravail",
    "lists": "Conseil de la faculté",
}
FIRST_NAMES = (
    "Élise",
    "Bruno",
    "Gaëlle",
    "Farid",
    "Inès",
    "Hugo",
    "Léa",
    "Marc",
    "Nadia",
    "Yann",
    "Thérèse",
    "Ugo",
)
LAST_NAMES = (
    "Aubry",
    "Benoît",
    "Caron",
    "Dumas",
    "Étienne",
    "Faure",
    "Imbert",
    "Klein",
    "Noël",
    "Vidal",
    "Weber",
    "Blanc",
)
PDF = b"%PDF-1.4\n1 0 obj<</Type/Catalog>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n"


def pages_of_pdf(data: bytes) -> list[str]:
    return [" ".join(page.get_textpage().get_text_range().split()) for page in pypdfium2.PdfDocument(data)]


def text_of_pdf(data: bytes) -> str:
    return " ".join(pages_of_pdf(data))


def workbook(rows: list[list[object]]) -> bytes:
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    book.save(file := BytesIO())
    return file.getvalue()


def electors_table(kind: str) -> File:
    """Twelve electors with a title on top and an empty row; one address lacks its @, and one number is there twice."""
    rows = [
        [1001 + at, last.upper(), first, f"e{1001 + at}@example.org"]
        for at, (first, last) in enumerate(zip(FIRST_NAMES, reversed(LAST_NAMES), strict=True))
    ]
    rows[4][3], rows[9][0] = "e1005.example.org", 1002
    table = [["Liste électorale"], [], ["MATRICULE", "Nom", "Prénom", "E-mail"], *rows[:6], [], *rows[6:]]
    if kind == "works-council":
        return ("électeurs.xlsx", workbook(table))
    text = "".join((";" if kind == "lists" else "\t").join(map(str, row)) + "\r\n" for row in table)
    return ("électeurs.csv", text.encode("cp1252" if kind == "lists" else "utf-16"))


def candidates_table(kind: str) -> File:
    """Two lists of three for each contest."""
    people = [
        (last, first, f"{3 + at}/05/{1960 + 2 * at}")
        for at, (first, last) in enumerate(zip(FIRST_NAMES, LAST_NAMES, strict=True))
    ]
    rows = [
        [("Titulaires", "Suppléants")[at // 6], ("Ensemble", "Avenir")[at // 3 % 2], *one]
        for at, one in enumerate(people)
    ]
    header = ["Scrutin", "Liste", "Nom", "Prénom", "Date de naissance"]
    if kind == "lists":
        return ("candidats.xlsx", workbook([["Candidatures"], header[1:4], *(row[1:4] for row in rows[:6])]))
    return ("candidats.csv", "".join(";".join(row) + "\r\n" for row in (header, *rows)).encode("cp1252"))
