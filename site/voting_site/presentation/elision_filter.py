# SPDX-License-Identifier: GPL-3.0-or-later
"""A template filter for French elision."""

from __future__ import annotations

from django import template
from django.utils.html import conditional_escape

from evote.web._hosting.screens.page_locale import active_language

register = template.Library()


@register.filter(is_safe=True)
def elided(sentence: str, name: str | None) -> str:
    """Write the French «de» as «d’» before a name that begins with a vowel; `sentence` is HTML."""
    written = conditional_escape(name or "")
    if active_language() != "fr" or not written.startswith(tuple("AÂEÉÈIÎOU")):
        return sentence
    return sentence.replace(f" de {written}", f" d’{written}")
