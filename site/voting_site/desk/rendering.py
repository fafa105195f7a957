# SPDX-License-Identifier: GPL-3.0-or-later
"""Template filters, rendering and error handling shared by the desk's views."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import wraps
from pathlib import Path
from typing import Any, Final

from django import template
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.timezone import override
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_http_methods

from evote._core.manifest.regime import council_contests
from evote.errors import EvoteError
from evote.languages import display_zone, using_zone
from evote.storage.tables.people.names import whole_name
from evote.web._hosting.screens.counting_notices import period_in_words
from evote.web._hosting.screens.rendering import TEXT_SIZES
from voting_site.desk.archive import is_archive_awaited, may_be_archived
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection, find_election
from voting_site.desk.ids_to_titles_in_messages import with_names
from voting_site.desk.rehearsal import server_rehearsal_of
from voting_site.desk.second_round import complete_if_needed, discard_spent_birth_dates
from voting_site.form_validation import FormError, as_form_error, translated

View = Callable[..., HttpResponseBase]
DISPLAYED_ERRORS: Final = (FormError, EvoteError, OSError)
"""The exceptions that a page reports to the user, instead of failing with status 500."""
_FILES: Final = {"desk.css": "text/css", "desk.js": "text/javascript"}
get_or_post = require_http_methods(["GET", "POST"])
register = template.Library()
register.filter(translated)
register.filter(council_contests)
register.filter(with_names)
register.filter(period_in_words)
register.filter(server_rehearsal_of)
register.filter(may_be_archived)
register.filter(is_archive_awaited)


@register.filter
def name_in(row: dict[str, str]) -> str:
    """Return the whole name in a row of the table of electors."""
    return whole_name(row.get("first_name", ""), row["name"])


@register.filter
def label(text: object) -> str:
    """Turn a terminal prompt into a field label, by translating it and dropping the final colon."""
    return translated(text).rstrip(": \u00a0")


@register.filter
def as_output(text: str) -> SafeString:
    """Wrap a value in `<output>`, so that the page's script can update it."""
    return format_html("<output>{}</output>", text)


@register.filter
def field_errors(form_error: object, field_id: str) -> str:
    """Return the messages of a FormError that concern one field, joined by spaces."""
    return " ".join(str(error) for error in getattr(form_error, "all", ()) if error.field_id == field_id)


@register.filter
def has_errors_under(form_error: object, prefixes: str | tuple[str, ...]) -> bool:
    """Tell whether a FormError concerns a field whose id begins so: its folded part must then be shown open."""
    return any(error.field_id.startswith(prefixes) for error in getattr(form_error, "all", ()))


@register.filter
def entry_of(mapping: Mapping[str, object] | None, key: str) -> object:
    """Template filter: return `mapping[key]`, or None if it is missing, so that a template can use a variable key."""
    return mapping.get(key) if mapping else None


@register.simple_tag
def page_of(desk_election: DeskElection, name: str, *more: str) -> str:
    """Return the URL of one of an election's admin pages, given the name of its route."""
    return desk_election.page(name, *more)


def render_page(request: HttpRequest, name: str, status: int = 200, /, **context: Any) -> HttpResponse:
    """Render the template `desk/<name>.html` with the context that all pages of the admin app share."""
    size = request.COOKIES.get("text")
    shared = {"posted": request.method == "POST", "text_size": size if size in TEXT_SIZES else "1"}
    context = shared | backend().page_context(request) | context
    return render(request, f"desk/{name}.html", context, status=status)


def election_view(view: View) -> View:
    """Decorate a view to receive the status of the election named in its URL, and to show errors as a page.

    The view runs in that election's time zone.
    """

    @wraps(view)
    def wrapper(request: HttpRequest, name: str, **more: str) -> HttpResponseBase:
        desk_election = None
        try:
            desk_election = next((active for active in backend().in_session() if active.name == name), None)
            if desk_election is None:
                complete_if_needed(desk_election := find_election(name))
                discard_spent_birth_dates(desk_election)
            if request.method == "POST" and desk_election.notes.form_id:  # it must no longer be replaced
                desk_election.update_notes(form_id="")
            with using_zone(desk_election.notes.zone), override(display_zone()):
                return view(request, backend().status(desk_election), **more)
        except Http404:
            words = _("This page does not exist. If the election is on a USB stick, plug it in again.")
            return render_page(request, "error", 404, form_error=words)
        except DISPLAYED_ERRORS as error:
            back = desk_election and request.path != desk_election.url and desk_election.url
            return render_page(request, "error", 409, form_error=as_form_error(error), back=back)

    return wrapper


@require_GET
def static_asset(request: HttpRequest, name: str) -> HttpResponse:
    """Serve the admin app's style sheet or script, which voters never load."""
    if name not in _FILES:
        raise Http404
    return HttpResponse((Path(__file__).parent / "static" / name).read_bytes(), content_type=_FILES[name])
