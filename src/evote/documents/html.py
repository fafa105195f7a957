# SPDX-License-Identifier: GPL-3.0-or-later
"""Rendering a document with Jinja2 as one self-contained HTML file that prints on A4.

Spec: DOC-3
"""

from __future__ import annotations

from functools import cache

from jinja2 import Environment, PackageLoader, StrictUndefined, Template

from evote.documents.layout_data import LayoutData


@cache
def _template() -> Template:
    environment = Environment(
        loader=PackageLoader("evote.documents"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters["css"] = css_text
    return environment.get_template("document.html.jinja")


def css_text(text: str) -> str:
    """Escape everything but ASCII letters and digits, for use in a CSS string."""
    return "".join(
        character if character.isascii() and character.isalnum() else f"\\{ord(character):06x}"
        for character in text
    )


def render_html(document: LayoutData) -> bytes:
    """Render the output of `compose` as UTF-8 HTML, escaping all text.

    Spec: DOC-3
    """
    return _template().render(document).encode()
