# SPDX-License-Identifier: GPL-3.0-or-later
"""A document as one HTML file that needs nothing else and prints on A4; the door to Jinja2.

Spec: DOC-3
"""

from __future__ import annotations

from functools import cache

from jinja2 import Environment, PackageLoader, StrictUndefined, Template

from evote.documents.composition import Plain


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
    """Return a text as it stands within a CSS string: every character but letters and digits as its code."""
    return "".join(one if one.isascii() and one.isalnum() else f"\\{ord(one):06x}" for one in text)


def render_html(document: Plain) -> bytes:
    """Return a document as HTML, UTF-8.

    Args:
        document: From `compose`. All of its texts are escaped; none is markup.

    Spec: DOC-3
    """
    return _template().render(document).encode()
