# SPDX-License-Identifier: GPL-3.0-or-later
"""The example of minutes that the documentation shows: HTML of a whole made-up election, a picture of two of its pages.

    python scripts/make/minutes_example.py  write docs/examples/proces-verbal.html and docs/images/proces-verbal.png

It also writes a club's short minutes, docs/examples/proces-verbal-association.html.

Needs the extra `dev`. A test compares the HTML with what the sources give; fingerprints differ from run to run, as
keys do.
"""

from __future__ import annotations

import io
import sys
from pathlib import Path

from PIL import Image

ROOT = Path(__file__).parents[2]
PAGES = (0, 7)
PIXELS_PER_INCH = 92
COLOURS = 128


def main() -> None:
    """Write the three files."""
    sys.path[:0] = [str(ROOT / "tests")]
    from evote.languages import DEFAULT_ZONE, zone_by_name
    from evote.office.documents.formatting import LocaleFormatter
    from evote.office.documents.minutes import minutes_printout
    from evote.office.documents.pdf import render_png
    from evote.office.documents.render import read_verified, render_html, render_printout
    from evote.office.documents.template_context import compose
    from support import club, sample_results

    document = compose(
        minutes_printout(sample_results.reading()), LocaleFormatter("fr", zone_by_name(DEFAULT_ZONE))
    )
    (ROOT / "docs" / "examples" / "proces-verbal.html").write_bytes(render_html(document))
    meeting = read_verified(club.meeting("ended", [club.ACCOUNTS, club.RUN_OFF]).folder, 1)
    short = render_printout(minutes_printout(meeting), "fr", pdf=False)
    (ROOT / "docs" / "examples" / "proces-verbal-association.html").write_bytes(short)
    pages = render_png(document, PIXELS_PER_INCH)
    chosen = [Image.open(io.BytesIO(pages[place])).convert("RGB") for place in PAGES]
    gap = 12
    width = sum(one.width for one in chosen) + gap * (len(chosen) + 1)
    sheet = Image.new("RGB", (width, chosen[0].height + 2 * gap), "#c8c8c8")
    for place, page in enumerate(chosen):
        sheet.paste(page, (gap + place * (page.width + gap), gap))
    sheet.quantize(COLOURS).save(ROOT / "docs" / "images" / "proces-verbal.png", optimize=True)


if __name__ == "__main__":
    main()
