# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that are written in two languages, as «French | English»."""

from __future__ import annotations

from django.utils.translation import gettext as _

from evote.web._hosting.screens.page_locale import active_language, language


def in_language(setting: str) -> str:
    """Pick the text in the reader's language from a bilingual setting, written as «French | English».

    A setting without the `|` is returned whole. Other languages get the English, unless it is a usual name of the
    voter's number.
    """
    french, _, english = setting.partition("|")
    if usual := _usual_number_name(english):
        return usual[:1].upper() + usual[1:]
    return (english if english and language() == "en" else french).strip()


def within_sentence(setting: str) -> str:
    """Return a bilingual name as it is written within a sentence, where German keeps a noun's capital."""
    return _usual_number_name(setting.partition("|")[2]) or in_language(setting).lower()


def _usual_number_name(english: str) -> str:
    if active_language() == language():
        return ""
    return {
        "voter number": _("voter number"),
        "staff number": _("staff number"),
        "membership number": _("membership number"),
        "licence number": _("licence number"),
    }.get(english.strip().lower(), "")
