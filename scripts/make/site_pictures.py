# SPDX-License-Identifier: GPL-3.0-or-later
"""Pictures of every page of the example's voting site: in French on a phone, in English on a large screen.

    python scripts/make/site_pictures.py     write docs/pictures/voting-site/

Needs the extra `dev` and Chromium. Codes, references and times differ from run to run.
"""

from __future__ import annotations

import io
import sys
import tempfile
from pathlib import Path

from PIL import Image

ROOT = Path(__file__).parents[2]
PICTURES = ROOT / "docs" / "pictures" / "voting-site"
COLOURS = 48
WIDEST, HIGHEST = 720, 1100


def save(picture: bytes, name: str) -> None:
    """Write a screenshot, small."""
    image = Image.open(io.BytesIO(picture)).convert("RGB")
    width = min(image.width, WIDEST)
    image = image.resize((width, image.height * width // image.width), Image.Resampling.LANCZOS)
    image = image.crop((0, 0, width, min(image.height, HIGHEST)))
    few = image.quantize(COLOURS, Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE)
    few.save(PICTURES / f"{name}.png", optimize=True)


def main() -> None:
    """Visit every page, before the vote, during it and after."""
    sys.path[:0] = [str(ROOT / "tests"), str(ROOT)]
    from support.browsing import LARGE, PHONE, Person, chromium, voting_site

    PICTURES.mkdir(parents=True, exist_ok=True)
    people = (("hugo", "fr", PHONE), ("anna", "en", LARGE))
    with tempfile.TemporaryDirectory() as folder, chromium() as browser:

        def take(person: Person, page: str) -> None:
            save(person.page.screenshot(full_page=True), f"{page}-{person.language}")

        with voting_site(Path(folder) / "sealed", opens_in=3 * 86400) as site:
            for name, language, device in people:
                person = Person(browser.new_context(**device), site, name, language)
                person.visit()
                take(person, "before")
        with voting_site(Path(folder) / "open") as site:
            voters = [Person(browser.new_context(**device), site, *who) for *who, device in people]
            for person in voters:
                for page in person.tour():
                    take(person, page)
            site.count()
            for person in voters:
                person.visit()
                take(person, "after")


if __name__ == "__main__":
    main()
