# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's own pages, written in Markdown, and the emblem."""

from __future__ import annotations

import logging
import mimetypes
import re
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, lru_cache
from itertools import product
from pathlib import Path

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext, override
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_GET
from markdown_it import MarkdownIt

from evote._core.encoding.text_decoding import decode_text
from evote.errors import EvoteError
from evote.storage.files import read_bounded
from evote.web._hosting.screens.assets import default_emblem
from evote.web._hosting.screens.page_locale import active_language
from evote.web._hosting.security_headers import CSP_HEADER, content_policy
from voting_site import site_settings
from voting_site.languages import staff_languages
from voting_site.pages.eligibility_rules import published_rules
from voting_site.pages.legal_facts import has_unfillable_placeholder, missing_facts, with_facts
from voting_site.pages.released_texts import is_released_model
from voting_site.presentation.accessibility_status import has_french_election
from voting_site.serving.asset_digests import PACKAGE
from voting_site.votes import all_votes, current_vote

TITLES = {
    "eligibility": _("Who can vote"),
    "legal-notice": _("Legal notice"),
    "personal-data": _("Personal data"),
    "accessibility": _("Accessibility"),
}
MAX_BYTES = 1 << 20
_LINE = re.compile(r"(?m)^([# ]*)(.+)")
log = logging.getLogger("voting_site")
markdown = MarkdownIt("commonmark", {"html": False, "breaks": True}).disable("image")
_rendered = lru_cache(maxsize=32)(markdown.render)


@dataclass(frozen=True)
class PageText:
    """The Markdown source of a page that the organiser can customise, with the file and language that it came from."""

    source: str
    file: Path
    language: str

    @property
    def has_placeholders(self) -> bool:
        """Whether the page has a [placeholder] that the organiser must still fill in."""
        missing = missing_facts(self.source, is_french=has_french_election(all_votes()))
        return bool(missing) or has_unfillable_placeholder(self.source)

    @property
    def is_default(self) -> bool:
        """Whether this is the built-in text, because the organiser has written none."""
        return self.file.is_relative_to(PACKAGE)

    @property
    def html(self) -> SafeString:
        """The page's Markdown rendered as HTML, with `h1` demoted to `h2` since the page has its own title."""
        html = _rendered(with_facts(self.source))
        return mark_safe(re.sub("<(/?)h1>", r"<\1h2>", html))  # noqa: S308 - escaped

    @property
    def opening(self) -> SafeString:
        """The first paragraph of the page's Markdown text, as HTML."""
        found = re.search("(?s)<p>(.*?)</p>", self.html)
        return mark_safe(found[1] if found else "")  # noqa: S308 - escaped


def page_text(page: str, wanted: str) -> PageText:
    """Return the organiser's text for a page such as the legal notice, in the wanted language if it exists.

    Otherwise return their text in English or French, or failing that the built-in default text. A vote's own texts,
    in a subfolder of its name, come before the site's.
    """
    folders = dict.fromkeys((settings.PAGES / current_vote().name, settings.PAGES)) if settings.PAGES else ()
    for folder, code in product(folders, dict.fromkeys((wanted, "en", *staff_languages()))):
        file = folder / f"{page}.{code}.md"
        try:
            source = decode_text(read_bounded(file, MAX_BYTES)) if file.exists() else ""
        except (EvoteError, OSError, UnicodeError):
            log.error("%s cannot be read as text; save it as UTF-8.", file.name)  # noqa: TRY400 - no traceback
            continue
        is_model = source.strip() in ("", _default_text(page, code).source.strip())
        if not (is_model or is_released_model(source)):
            return PageText(source, file, code)
    return _default_text(page, wanted)


@cache
def _default_text(page: str, code: str) -> PageText:
    if code not in staff_languages():  # its catalogue has each line of the English
        english = _default_text(page, "en")
        with override(code):
            return PageText(
                _LINE.sub(lambda line: line[1] + gettext(line[2]), english.source), english.file, code
            )
    file = PACKAGE / "texts" / f"{page}.{code}.md"
    return PageText(file.read_text(encoding="utf-8"), file, code)


@require_GET
def text_page(request: HttpRequest, page: str = "legal-notice") -> HttpResponse:
    """Show one of the organiser's Markdown pages, such as the legal notice."""
    rules = published_rules() if page == "eligibility" else []
    return render(
        request,
        "custom-page.html",
        {"title": TITLES[page], "text": page_text(page, active_language()), "rules": rules},
    )


def emblem_file() -> tuple[bytes, str]:
    """Return the organiser's emblem and its media type, or the default emblem in the accent colour."""
    if site_settings.current().logo:
        with suppress(OSError):
            return site_settings.logo_file().read_bytes(), "image/png"
    if settings.EMBLEM:
        with suppress(OSError):
            return settings.EMBLEM.read_bytes(), mimetypes.guess_type(settings.EMBLEM)[0] or ""
    return default_emblem(settings.ACCENT), "image/svg+xml"


@require_GET
def emblem(request: HttpRequest) -> HttpResponse:
    """Serve the organiser's emblem (logo), sandboxed so that an SVG file may use styles but runs no script."""
    data, kind = emblem_file()
    sandboxed = content_policy({"script-src": "'none'", "style-src": "'unsafe-inline'"}) + "; sandbox"
    return HttpResponse(
        data, content_type=kind, headers={CSP_HEADER: sandboxed, "Cache-Control": "max-age=3600"}
    )
