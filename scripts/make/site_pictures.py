# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's picture of the voting site: a works council's ballot, in English on a large screen.

    python scripts/make/site_pictures.py           write it into docs/pictures/voting-site/
    python scripts/make/site_pictures.py FOLDER    write it there, uncut and in full size, to look at

Needs the extra `dev` and Chromium.
"""

from __future__ import annotations

import io
import random
import sys
import tempfile
import time
from pathlib import Path

from PIL import Image

ROOT = Path(__file__).parents[2]
PICTURES = ROOT / "docs" / "pictures" / "voting-site"
WIDEST, HIGHEST = 720, 1500


def small(image: Image.Image) -> Image.Image:
    """Return a screenshot as the manual keeps it."""
    width = min(image.width, WIDEST)
    image = image.resize((width, image.height * width // image.width), Image.Resampling.LANCZOS)
    return image.crop((0, 0, width, min(image.height, HIGHEST)))


def election_of_questions(folder: Path) -> None:
    """Make an election for a works council and a board, with a crowd that has voted."""
    from evote._core.manifest.templates import board, sample_key_policy, template_draft, works_council
    from evote.testing.demo.scripted_bureau import plan_answers
    from voting_site.demo import make_from_draft

    contests = (works_council(0).contests[0], *board(0).contests)
    opens, event = int(time.time()) - 60, "Élections professionnelles"
    draft = template_draft(event, "toy-512", opens, 8, contests, sample_key_policy(), event=event)
    make_from_draft(folder, draft, plan_answers(draft, 80, random.Random(1)))  # noqa: S311 - for a picture


def main(*target: str) -> None:
    """Choose a list, strike out one of its names, and take the picture."""
    sys.path.insert(0, str(ROOT / "tests"))
    from support.site_browser import LARGE, Person, chromium, voting_site

    pictures = Path(*target) if target else PICTURES
    pictures.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder, chromium() as browser:
        election_of_questions(Path(folder) / "questions")
        with voting_site(Path(folder) / "questions") as site:
            context = browser.new_context(**LARGE, timezone_id="Europe/Paris", reduced_motion="reduce")
            person = Person(context, site, "anna", "en")
            person.sign_in()
            person.open_ballot("titulaires")
            person.tick("syndicat-b")
            person.page.get_by_role("checkbox").nth(1).check()
            person.run("scrollTo(0, 0)")
            image = Image.open(io.BytesIO(person.picture())).convert("RGB")
            (image if target else small(image)).save(pictures / "strike-en.webp", quality=75)


if __name__ == "__main__":
    main(*sys.argv[1:])
