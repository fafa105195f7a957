# SPDX-License-Identifier: GPL-3.0-or-later
"""Pictures of the desk on a server, taken while a works council is elected in French and then in English.

    python scripts/make/desk_pictures.py           write the guide's to docs/pictures/desk/
    python scripts/make/desk_pictures.py FOLDER    also write every page there, uncut, wide and narrow, to look at

Needs the extra `dev`, Chromium and Caddy.
"""

from __future__ import annotations

import io
import os
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING

from PIL import Image

if TYPE_CHECKING:
    from playwright.sync_api import Browser

    from support.desk import Organiser

ROOT = Path(__file__).parents[2]
PICTURES = ROOT / "docs" / "pictures" / "desk"
GUIDE = "set-up simple review minutes"
WIDEST, HIGHEST = 960, 1100
NARROW = 390
_BOARD = {"candidates": "Ada Roy\nBo Duc\nCy Lys", "seats": "2"}
_MEETING = {
    "en": {"title": "General meeting 2030", "motions": "Approve the accounts\nAdopt the budget", **_BOARD},
    "fr": {"title": "Assemblée 2030", "motions": "Approbation des comptes\nAdoption du budget", **_BOARD},
}
_numbers = count(1)


def _screenshot(organiser: Organiser) -> Image.Image:
    organiser.run("scrollTo(0, 0); document.activeElement.blur()")
    return Image.open(io.BytesIO(organiser.picture())).convert("RGB")


def _take(wanted: set[str], folder: Path | None, organiser: Organiser, name: str) -> None:
    """Save the first picture of each page that the guide shows, and every picture in `folder`."""
    if name in wanted:
        wanted.remove(name)
        image = _screenshot(organiser)
        image = image.resize((WIDEST, image.height * WIDEST // image.width), Image.Resampling.LANCZOS)
        image = image.crop((0, 0, WIDEST, min(image.height, HIGHEST)))
        image.save(PICTURES / f"{name}-{organiser.language}.webp", quality=75)
    if folder:
        number, screen = next(_numbers), organiser.page.viewport_size
        for width in (NARROW, screen["width"]):
            organiser.page.set_viewport_size(screen | {"width": width})
            _screenshot(organiser).save(folder / f"{number:03}-{name}-{organiser.language}-{width}.png")


def _show_set_up_page(
    browser: Browser, folder: Path, language: str, seen: Callable[[Organiser, str], object]
) -> None:
    from support.desk import Organiser
    from support.new_server import new_server
    from support.site_browser import LARGE

    with (
        new_server(folder, starting_at=int(time.time())) as server,
        browser.new_context(**LARGE | {"locale": language, "ignore_https_errors": True}) as context,
    ):
        organiser = Organiser(context, language, seen)
        organiser.page.goto(server.set_up_address)
        organiser.look("set-up")


def _show_simple_vote(organiser: Organiser) -> None:
    organiser.press("A simple vote")
    for field, text in _MEETING[organiser.language].items():
        organiser.page.fill(f"#{field}", text)
    organiser.page.select_option("#quorum", "1/4")
    organiser.look("simple")


def main(target: str = "") -> None:
    """In each language, submit a real election, then hold a practice run, whose key is made at once."""
    sys.path.insert(0, str(ROOT / "tests"))
    from support.hosted_browser import browser_site, hold_works_council
    from support.site_browser import chromium

    if target:
        Path(target).mkdir(parents=True, exist_ok=True)
    for language in ("fr", "en"):
        os.environ["LANGUAGE"] = language  # of the browser's own buttons
        seen = partial(_take, set(GUIDE.split()), Path(target) if target else None)
        with tempfile.TemporaryDirectory() as folder, chromium() as browser:
            if language == "en":  # the only language of the server's guide
                _show_set_up_page(browser, Path(folder, "new"), language, seen)
            with browser_site(browser, Path(folder, "real"), language, seen) as site:
                _show_simple_vote(site.organiser)
                site.prepare(real=True).works_council()
                site.organiser.look("key-meeting")
            with browser_site(browser, Path(folder, "practice"), language, seen) as site:
                hold_works_council(site)


if __name__ == "__main__":
    main(*sys.argv[1:])
