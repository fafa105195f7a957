# SPDX-License-Identifier: GPL-3.0-or-later
"""Collecting the doubts that a reading raises. They hold names, and are never logged.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from evote.languages import LANGUAGES, translate
from evote.notices import collect_notices, log_if_uncollected
from evote.phrases import Phrase


@contextmanager
def collect_doubts() -> Iterator[list[dict[str, str]]]:
    """Yield a list that, after the block, holds the doubts among its notices: each as language -> text.

    Outer `collect_notices` blocks still get the notices. Without one, the log gets only the number of doubts.
    """
    doubts: list[dict[str, str]] = []
    with collect_notices() as noticed:
        yield doubts
    # Unlike a template, a finished text stays translated when a later release rewords the message.
    doubts.extend(
        in_all_languages(phrase) for text, phrase in noticed.sentences.items() if text not in noticed.plain
    )
    nameless = [text for text, may_log in noticed.plain.items() if may_log]
    for text in nameless:
        log_if_uncollected(text)
    if withheld := len(noticed.sentences) - len(nameless):
        log_if_uncollected(
            f"Notices on a table, not logged since they may hold names: {withheld}. "
            "evote.notices.collect_notices() gives them all, and Office.review() the doubts of an import."
        )


def in_all_languages(doubt: Phrase) -> dict[str, str]:
    """Return a doubt as it is stored. One that is about a text on the ballot also has that as its `subject`."""
    stored: dict[str, str] = {language: translate(language, doubt) for language in LANGUAGES}
    if "subject" in doubt.values:
        stored["subject"] = str(doubt.values["subject"])
    return stored
