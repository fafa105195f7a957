# SPDX-License-Identifier: GPL-3.0-or-later
"""Pictures of the trustee's page, taken during one election whose trustees read French and English.

    python scripts/make/trustee_pictures.py           write the guide's to docs/pictures/trustee/
    python scripts/make/trustee_pictures.py FOLDER    write every screen there, wide and narrow, to look at

Needs the extra `dev` and Chromium. Codes and fingerprints differ from run to run.
"""

from __future__ import annotations

import io
import sys
import tempfile
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from PIL import Image

if TYPE_CHECKING:
    from playwright.sync_api import Page

ROOT = Path(__file__).parents[2]
GUIDE = ("make-key", "compare")
"""The buttons before which the guide's pictures are taken."""


def take(page: Page, language: str, target: str, button: str) -> None:
    """Take the picture of the screen on which a button is about to be pressed."""
    if not target and button not in GUIDE:
        return
    folder = Path(target or ROOT / "docs" / "pictures" / "trustee")
    folder.mkdir(parents=True, exist_ok=True)
    for width in (1440, 390) if target else (860,):
        page.set_viewport_size({"width": width, "height": 500})
        image = Image.open(io.BytesIO(page.screenshot(full_page=True))).convert("RGB")
        if target:
            image.save(folder / f"{button}-{language}-{width}.png")
        else:
            footer = page.evaluate("document.querySelector('footer').offsetTop")
            image.crop((0, 0, width, footer)).save(folder / f"{button}-{language}.webp", quality=75)


def main(target: str = "") -> None:
    """Hold the election."""
    sys.path.insert(0, str(ROOT / "tests"))
    from support.browser_trustee import BrowserTrustee, ChromiumTab
    from support.hosted import TRUSTEES, HostedElection
    from support.site_browser import chromium
    from support.trustee_tour import count, make_key_and_seal, vote

    with tempfile.TemporaryDirectory() as folder, chromium() as browser:
        hosted = HostedElection.create(Path(folder))
        with hosted.serve():
            committee = []
            for name, language in zip(TRUSTEES, ("en", "fr", ""), strict=True):
                page = browser.new_context(locale=language or "en", timezone_id="Europe/Paris").new_page()
                committee.append(BrowserTrustee(ChromiumTab(page), hosted.link(name), now=hosted.clock.now))
                if language:
                    committee[-1].seen = partial(take, page, language, target)
            make_key_and_seal(hosted, committee)
            vote(hosted, committee)
            count(committee)
            for trustee in committee:
                trustee.sign_minutes()
            for trustee in committee[:2]:
                trustee.destroy()


if __name__ == "__main__":
    main(*sys.argv[1:])
