# SPDX-License-Identifier: GPL-3.0-or-later
"""The tag `{% screen "name.html" other=value %}`, which includes a template of the library, and its filters."""

from __future__ import annotations

from typing import Any, cast

from django import template
from django.template.defaulttags import CsrfTokenNode
from django.urls import reverse
from django.utils.safestring import mark_safe

from evote.office.documents.question_text import contest_name
from evote.web._hosting.screens import number_formatting, time_formatting
from evote.web._hosting.screens.rendering import FILTERS, render_screen
from evote.web._hosting.screens.voter_contests import VoterContest
from voting_site.bilingual_settings import within_sentence
from voting_site.languages import staff_languages

register = template.Library()
register.simple_tag(time_formatting.steady_offset)
for function in (
    *FILTERS,
    contest_name,
    number_formatting.column_of,
    number_formatting.percent_of,
    time_formatting.day,
    time_formatting.time_of_day,
    time_formatting.time_with_zone,
    within_sentence,
):
    register.filter(function)


class _Site:
    """The site as the `Host` of a screen, within one of its own pages."""

    static = "/static"

    def __init__(self, context: template.Context) -> None:
        self._context = context

    def url(self, page: str) -> str:
        return reverse(page)

    @property
    def languages(self) -> dict[str, str]:
        of_request = getattr(self._context.get("request"), "offered_languages", None)
        return self._context.get("offered_languages") or of_request or staff_languages()

    @property
    def kept_query(self) -> list[tuple[str, str]]:
        proof = self._context.get("proof")
        return [("proof", proof.token)] if proof else self._context.get("kept_query") or []

    def csrf_field(self) -> str:
        return CsrfTokenNode().render(self._context)

    def exit_button(self) -> str:
        return self._include("parts/sign-out.html")

    def attendance(
        self, voter_contest: VoterContest, *, folded: bool = False, on_receipt: bool = False
    ) -> str:
        values = {"voter_contest": voter_contest, "folded": folded, "on_receipt": on_receipt}
        return self._include("parts/attendance.html", **values)

    def _include(self, name: str, **values: object) -> str:
        engine = cast("template.Template", self._context.template).engine
        with self._context.push(values):
            return engine.get_template(name).render(self._context)


@register.simple_tag(takes_context=True)
def screen(context: template.Context, name: str, **values: object) -> str:
    """Render a template of the library with this page's variables."""
    variables = cast("dict[str, Any]", context.flatten()) | values
    return mark_safe(str(render_screen(name, _Site(context), variables)))  # noqa: S308 - escaped by Jinja
