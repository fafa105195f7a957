# SPDX-License-Identifier: GPL-3.0-or-later
"""The plain text of documents."""

from __future__ import annotations

import re
from html import unescape

from evote.languages import zone_by_name
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.render import render_html
from evote.office.documents.template_context import compose
from evote.office.documents.works_council_form_figures import cerfa_csv


def words(paper, language: str = "en") -> str:
    """Return the text of a document, with line breaks only where it has them within a text."""
    html = render_html(compose(paper, LocaleFormatter(language, zone_by_name("Europe/Paris")))).decode()
    text = re.sub(r"(?:\s*<[^>]+>\s*)+", " ", html.partition("<main>")[2])
    return re.sub("[\u00a0\u202f]", " ", unescape(text))


def minutes(reading, language: str = "en") -> str:
    return words(minutes_printout(reading, operations=False), language)


def cerfa(reading) -> list[str]:
    return re.sub("[\u00a0\u202f]", " ", cerfa_csv(reading).decode()).splitlines()
