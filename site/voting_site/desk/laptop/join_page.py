# SPDX-License-Identifier: GPL-3.0-or-later
"""The laptop desk's page on which the link to an election on a voting site is pasted."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from voting_site.desk.laptop import station_link
from voting_site.desk.rendering import DISPLAYED_ERRORS, get_or_post, render_page
from voting_site.form_validation import FormError, as_form_error


@get_or_post
def join(request: HttpRequest) -> HttpResponse:
    """Ask for a link, and copy its election. The link is never put back into the page, even after an error."""
    if request.method == "GET":
        return render_page(request, "join", joining=True)
    try:
        if not (link := request.POST.get("link", "").strip()):
            raise FormError(_("First paste the link."))
        return redirect(station_link.join(link).url)
    except DISPLAYED_ERRORS as error:
        return render_page(
            request, "join", joining=True, form_error=FormError(str(as_form_error(error)), "link")
        )
