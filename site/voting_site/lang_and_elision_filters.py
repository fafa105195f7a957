# SPDX-License-Identifier: GPL-3.0-or-later
"""Template tags for languages: the switch, the `lang` attribute of untranslated titles, and French elision."""

from __future__ import annotations

from django import template
from django.utils.html import conditional_escape, format_html

from voting_site.languages import active_language, staff_languages
from voting_site.votes import current_vote

register = template.Library()


@register.simple_tag(takes_context=True)
def language_switch(context: template.Context) -> dict[str, object]:
    """Return the name of the page's language, and the others in which it is offered."""
    of_request = getattr(context.get("request"), "offered_languages", None)
    others = dict(context.get("offered_languages") or of_request or staff_languages())
    return {"name": others.pop(active_language(), ""), "others": list(others.items())}


@register.filter
def as_written(title: str) -> str:
    """Wrap an untranslated title in `<span lang>` for screen readers if the election's language is not the page's."""
    if not title or not current_vote().folders:  # the desk shows ballots without an election
        return title
    # It needs the site's database, which a laptop lacks.
    from voting_site.elections.registry import served_elections

    written_in = served_elections()[0].manifest.languages[0]
    return (
        title
        if written_in == active_language()
        else format_html('<span lang="{}">{}</span>', written_in, title)
    )


@register.filter(is_safe=True)
def elided(sentence: str, name: str | None) -> str:
    """Write the French «de» as «d’» before a name that begins with a vowel; `sentence` is HTML."""
    written = conditional_escape(name or "")
    if active_language() != "fr" or not written.startswith(tuple("AÂEÉÈIÎOU")):
        return sentence
    return sentence.replace(f" de {written}", f" d’{written}")
