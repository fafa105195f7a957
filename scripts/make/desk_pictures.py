# SPDX-License-Identifier: GPL-3.0-or-later
"""Pictures of the desk, taken while a works council is elected in French and then in English.

    python scripts/make/desk_pictures.py           write the guide's ten to docs/pictures/desk/
    python scripts/make/desk_pictures.py FOLDER    write every page there, uncut, to look at

Needs the extra `dev` and Chromium. Fingerprints and times differ from run to run.
"""

from __future__ import annotations

import io
import os
import sys
import tempfile
from functools import partial
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING

from PIL import Image

if TYPE_CHECKING:
    from support.desk import Organiser

ROOT = Path(__file__).parents[2]
GUIDE = "kind ballots electors bureau rehearsal ceremony-secret ceremony-continue online count-choose minutes"
WIDEST, HIGHEST = 960, 900


def main(target: str = "") -> None:
    """Hold the election twice."""
    sys.path.insert(0, str(ROOT / "tests"))
    from support.desk_election import hold_election
    from support.site_browser import chromium

    pictures, numbers = Path(target or ROOT / "docs" / "pictures" / "desk"), count(1)
    pictures.mkdir(parents=True, exist_ok=True)

    def take(wanted: set[str], at: Organiser, name: str) -> None:
        if not target and (
            name not in wanted or (name == "count-choose" and at.page.locator(".fingerprint").count())
        ):
            return
        wanted.discard(name)
        at.run("scrollTo(0, 0)")
        image = Image.open(io.BytesIO(at.picture())).convert("RGB")
        if target:
            image.save(pictures / f"{next(numbers):03}-{name}-{at.language}.png")
            return
        image = image.resize((WIDEST, image.height * WIDEST // image.width), Image.Resampling.LANCZOS)
        image.crop((0, 0, WIDEST, min(image.height, HIGHEST))).save(
            pictures / f"{name}-{at.language}.webp", quality=75
        )

    for language in ("fr", "en"):
        os.environ["LANGUAGE"] = language  # of the browser's own buttons
        with tempfile.TemporaryDirectory() as folder, chromium() as browser:
            seen = partial(take, set(GUIDE.split()))
            hold_election(browser, Path(folder), "works-council", real=False, language=language, seen=seen)


if __name__ == "__main__":
    main(*sys.argv[1:])
