# SPDX-License-Identifier: GPL-3.0-or-later
"""The example in the documentation is what the sources give: `python scripts/make/minutes_example.py` makes it anew."""

from __future__ import annotations

import re
from pathlib import Path

from PIL import Image

from evote.languages import DEFAULT_ZONE, zone_by_name
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.render import read_verified, render_html, render_printout
from evote.office.documents.template_context import compose
from support import club, sample_results

DOCS = Path(__file__).parents[4] / "docs"
DIGITS = re.compile(r"[0-9a-f]{16,}|[0-9a-f]{4}(?: [0-9a-f]{4}){3,}|(?:\\[0-9a-f]{6}[0-9a-f]*){4,}")


def without_digests(html: bytes) -> str:
    """Return a page without what depends on random keys."""
    return DIGITS.sub("…", html.decode())


def test_example_minutes_in_docs_are_up_to_date() -> None:
    document = compose(
        minutes_printout(sample_results.reading()), LocaleFormatter("fr", zone_by_name(DEFAULT_ZONE))
    )
    kept = (DOCS / "examples" / "proces-verbal.html").read_bytes()
    assert without_digests(kept) == without_digests(render_html(document))
    assert len(kept) < 200_000


def test_short_example_minutes_in_docs_are_up_to_date() -> None:
    meeting = read_verified(club.meeting("ended", [club.ACCOUNTS, club.RUN_OFF]).folder, 1)
    made = render_printout(minutes_printout(meeting), "fr", pdf=False)
    kept = (DOCS / "examples" / "proces-verbal-association.html").read_bytes()
    assert without_digests(kept) == without_digests(made)


def test_example_minutes_image_is_small_file_with_high_resolution() -> None:
    path = DOCS / "images" / "proces-verbal.png"
    assert path.stat().st_size < 300_000
    with Image.open(path) as picture:
        assert picture.size > (1500, 1000)
