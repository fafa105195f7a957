# SPDX-License-Identifier: GPL-3.0-or-later
"""What all pages of the desk share."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import wraps
from pathlib import Path
from typing import Any, Final

from django import template
from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.timezone import override
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET

from evote.errors import EvoteError
from evote.languages import in_zone, own_zone
from evote.wizard.prompts import describe_error
from voting_site.desk.display_names import with_names
from voting_site.desk.elections import Dossier, dossier_named
from voting_site.desk.form_errors import Wrong, said
from voting_site.desk.second_round import adopt
from voting_site.desk.status import Standing
from voting_site.desk.tie_rule_text import ties_in_words
from voting_site.desk.wizard_thread import conversations, running
from voting_site.middleware import TEXT_SIZES

View = Callable[..., HttpResponseBase]
TROUBLES: Final = (Wrong, EvoteError, OSError)
_FILES: Final = {"desk.css": "text/css", "desk.js": "text/javascript"}
register = template.Library()
register.filter(said)
register.filter(ties_in_words)
register.filter(with_names)


@register.filter
def label(text: object) -> str:
    """Turn a terminal's prompt into a field's label."""
    return said(text).rstrip(": \u00a0")


@register.filter
def as_output(text: str) -> SafeString:
    """Mark a value in a sentence, for the script to keep it up to date."""
    return format_html("<output>{}</output>", text)


@register.filter
def fault_at(wrong: object, place: str) -> str:
    """Return what is wrong with a field, if anything."""
    return " ".join(str(one) for one in getattr(wrong, "all", ()) if one.place == place)


@register.filter
def entry_of(mapping: Mapping[str, object] | None, key: str) -> object:
    """Look up a key that is a variable."""
    return mapping.get(key) if mapping else None


@register.simple_tag
def page_of(dossier: Dossier, name: str, *more: str) -> str:
    """Return the address of an election's page."""
    return dossier.page(name, *more)


def page(request: HttpRequest, name: str, status: int = 200, /, **context: Any) -> HttpResponse:
    """Render a page of the desk."""
    size = request.COOKIES.get("text")
    shared = {
        "local": settings.DESK_IS_LOCAL,
        "posted": request.method == "POST",
        "text_size": size if size in TEXT_SIZES else "1",
    }
    return render(request, f"desk/{name}.html", shared | context, status=status)


def as_wrong(error: Exception) -> Wrong:
    """Return what went wrong, for a page."""
    return Wrong(said(describe_error(error))) if isinstance(error, EvoteError | OSError) else error  # type: ignore[return-value]


def of_election(view: View) -> View:
    """Give a view the election that its address names, in that election's time zone; say what goes wrong."""

    @wraps(view)
    def answer(request: HttpRequest, name: str, **more: str) -> HttpResponseBase:
        dossier = None
        try:
            dossier = next((one for one in list(conversations) if one.name == name and running(one)), None)
            if dossier is None:
                adopt(dossier := dossier_named(name))
            with in_zone(dossier.notes.zone), override(own_zone()):
                return view(request, Standing(dossier), **more)
        except Http404:
            return page(
                request,
                "trouble",
                404,
                wrong=_("This page does not exist. If the election is on a USB stick, plug it in again."),
            )
        except TROUBLES as error:
            back = dossier and request.path != dossier.url and dossier.url
            return page(request, "trouble", 409, wrong=as_wrong(error), back=back)

    return answer


def download(data: bytes, name: str, kind: str = "application/octet-stream") -> HttpResponse:
    """Return a file to save; its name is ASCII."""
    return HttpResponse(
        data, content_type=kind, headers={"Content-Disposition": f'attachment; filename="{name}"'}
    )


@require_GET
def own_file(request: HttpRequest, name: str) -> HttpResponse:
    """The desk's style sheet or script, which voters never load."""
    if name not in _FILES:
        raise Http404
    return HttpResponse((Path(__file__).parent / "static" / name).read_bytes(), content_type=_FILES[name])
