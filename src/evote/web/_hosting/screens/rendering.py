# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the screens' templates. Every value is escaped, unless it is markup that this package or the host made."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any, Final, Protocol

import jinja2
from markupsafe import Markup

from evote._core.manifest.contests import AnyContest, titles_of
from evote._core.manifest.model import Election, all_titles
from evote.office.documents.text_direction import Isolator, isolated
from evote.web._hosting.screens import assets, number_formatting, page_locale, question_text, time_formatting
from evote.web._hosting.screens.voter_contests import VoterContest

TEMPLATES: Final = Path(__file__).parent / "templates"
TEXT_SIZES: Final = ("1", "2", "3")
FILTERS: Final = (
    isolated,
    number_formatting.bar_of,
    number_formatting.grouped_hex,
    number_formatting.hundredths,
    number_formatting.number,
    page_locale.as_written,
    question_text.answer_gloss,
    question_text.at_stake,
    question_text.backed_by,
    question_text.candidate_names,
    question_text.file_kind,
    question_text.question_texts,
    question_text.quorum_rule,
    question_text.ranks_only_people,
    question_text.without_candidates,
    time_formatting.day_and_time,
    time_formatting.time_element,
)


class Host(Protocol):
    """What the screens need of the site that shows them. Templates know it as `host`."""

    @property
    def static(self) -> str:
        """The path below which the library's static files are served."""

    def url(self, page: str) -> str:
        """Return the address of a page, or "" if there is no such page.

        Every host has `sign-in`, `dashboard`, `results` and `record-checker`; some have `lists`, `offline` and
        `check-attendance`.
        """

    @property
    def languages(self) -> Mapping[str, str]:
        """The languages in which the page is offered: code -> its own name."""

    @property
    def kept_query(self) -> list[tuple[str, str]]:
        """The parameters that stay in the address when the language or the text size changes."""

    def csrf_field(self) -> str:
        """Return the hidden field that a posted form needs, as markup."""

    def exit_button(self) -> str:
        """Return what a voter presses when they have finished, as markup. It has the class `onward`."""

    def attendance(
        self, voter_contest: VoterContest, *, folded: bool = False, on_receipt: bool = False
    ) -> str:
        """Return the offer of a proof of voting as markup, or ""."""


def render_screen(template: str, host: Host | None, context: Mapping[str, Any]) -> Markup:
    """Render a template in the active locale. A part that links to no page needs no host."""
    return isolate_names(_environment().get_template(template).render(context, host=host))


def isolate_names(html: str, subject: Election | AnyContest | None = None) -> Markup:
    """Isolate the right-to-left text of rendered HTML; the titles and names of `subject` each stay whole."""
    titles: list[str] = []
    if isinstance(subject, Election):
        titles = all_titles(subject)
    elif subject:
        titles = titles_of(subject)
    isolate = Isolator(titles, html=True)
    return Markup(isolate(str(html)))  # noqa: S704 - escaped by its template


@cache
def template_sources() -> dict[str, str]:
    """Return all templates by name, as this process first read them."""
    files = assets.files_below(TEMPLATES, "").items()
    return {
        name: assets.content_of(file).decode()
        for name, file in files
        if name.endswith(".html") and file.name[0] != "."
    }


@cache
def _environment() -> jinja2.Environment:
    environment = jinja2.Environment(
        loader=jinja2.DictLoader(template_sources()),
        autoescape=True,
        auto_reload=False,
        extensions=["jinja2.ext.i18n"],
        keep_trailing_newline=True,
        undefined=jinja2.ChainableUndefined,  # a part serves several screens, which have different variables
    )
    environment.install_gettext_callables(page_locale.gettext, page_locale.ngettext, newstyle=True)  # type: ignore[attr-defined]
    environment.filters.update(
        {function.__name__: function for function in FILTERS}, isolate_names=isolate_names, seconds=_seconds
    )
    environment.globals.update(
        active_language=page_locale.active_language,
        active_zone=page_locale.active_zone,
        assets=assets,
        time_formatting=time_formatting,
    )
    return environment


def _seconds(time: datetime | None) -> str:
    return f"{time.timestamp():.0f}" if time else ""
