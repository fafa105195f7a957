# SPDX-License-Identifier: GPL-3.0-or-later
"""What the pages of the preparation share: their order, their frame, and where saving leads."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, Final

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_http_methods

from evote.notices import gathered
from voting_site.desk.elections import STEPS, Dossier
from voting_site.desk.form_errors import Wrong
from voting_site.desk.optimistic_locking import Stale, revision
from voting_site.desk.status import Standing
from voting_site.desk.view_support import TROUBLES, View, as_wrong, of_election, page
from voting_site.desk.wizard_thread import running

TITLES: Final = {
    "ballots": gettext_lazy("Ballots and candidates"),
    "hours": gettext_lazy("Hours"),
    "electors": gettext_lazy("Electors"),
    "bureau": gettext_lazy("Election bureau"),
    "review": gettext_lazy("Review"),
}
get_or_post = require_http_methods(["GET", "POST"])


def verify_no_session(dossier: Dossier) -> None:
    """Raise `Wrong` while a session is working on the election."""
    if running(dossier):
        raise Wrong(_("A session is under way. Pause it before you change the election."))


def step(view: Callable[[HttpRequest, Standing, dict[str, Any]], bool]) -> View:
    """Make a page of the preparation from a function that fills in what it shows, and tells whether it has saved."""
    name = view.__name__.removesuffix("_page")

    @get_or_post
    @of_election
    @wraps(view)
    def answer(request: HttpRequest, standing: Standing) -> HttpResponse:
        dossier, shown = standing.dossier, dict[str, Any]()
        if not standing.may_change:
            return redirect(dossier.url)
        verify_no_session(dossier)
        with gathered() as noticed:
            try:
                if view(request, standing, shown):
                    dossier.mark(name, done=True)
                    left = dossier.notes.to_do
                    return redirect(
                        dossier.url if name == "review" else dossier.page(left[0] if left else "review")
                    )
            except TROUBLES as error:
                shown["wrong"] = as_wrong(error)
        left = dossier.notes.to_do
        steps = [(one, title, one not in left) for one, title in TITLES.items()]
        frame = {
            "steps": steps,
            "step": name,
            "number": STEPS.index(name) + 2,
            "revision": revision(request, dossier, name, shown.get("wrong")),
            "stale": isinstance(shown.get("wrong"), Stale) and name not in ("electors", "review"),
            "notices": noticed.sentences.values(),
        }
        return page(request, name, standing=standing, **frame, **shown)

    return answer
