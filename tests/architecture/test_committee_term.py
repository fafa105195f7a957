# SPDX-License-Identifier: GPL-3.0-or-later
"""English messages call the election committee by one word."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
RELEASED = (
    "--bureau",
    "bureau.csv",
    "{found} The bureau's decision:",  # signed with the minutes, and found again in them by its exact text
)
OTHER_WORDS = re.compile(r"bureau|election officials|electoral board", re.IGNORECASE)


def message_ids() -> list[str]:
    """Return the English texts of every catalogue. Babel would take seconds to read them."""
    found: list[str] = []
    for pattern in (
        "src/evote/_internal/locale/fr/*/*.po",
        "site/voting_site/locale/fr/*/*.po",
        "translations/*.po",
    ):
        for file in ROOT.glob(pattern):
            text = file.read_text(encoding="utf-8").replace('"\n"', "")
            found += re.findall(r'^msgid(?:_plural)? "(.+)"$', text, re.MULTILINE)
    for folder in ("checker", "trustee/page"):
        text = (ROOT / "clients/js" / folder / "french.js").read_text(encoding="utf-8")
        found += re.findall(r'^  "(.+?)": "', text, re.MULTILINE)
    return found


def test_english_messages_say_committee_apart_from_released_names() -> None:
    messages = message_ids()
    released = re.compile("|".join(map(re.escape, RELEASED)))
    assert [message for message in messages if OTHER_WORDS.search(released.sub("", message))] == []
    assert [name for name in RELEASED if not any(name in message for message in messages)] == []
