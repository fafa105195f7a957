# SPDX-License-Identifier: GPL-3.0-or-later
"""The context of the results page: every contest's result, and the files to download."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from evote._core.record import paths
from evote._core.record.signed_acts import MinutesAct
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.screens.result_view_models import audience_context, contest_context, totals_context
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.time_formatting import from_timestamp


def results_context(served_elections: Sequence[ShownElection], *, is_counted: bool) -> dict[str, Any]:
    """Return what `results.html` shows. There are no figures unless every election `is_counted`."""
    counted = [served for served in served_elections if not served.ending] if is_counted else []
    acts = {
        served: served.record.read(paths.MINUTES, MinutesAct)
        for served in counted
        if served.record.has(paths.MINUTES)
    }
    elections = [
        {
            "served": served,
            "contests": [
                contest_context(served.record, served.public, contest, f"-{served.name}")
                for contest in served.public.manifest.contests
            ],
            "audience": audience_context(served.record, served.public),
            "totals": totals_context(served.record, served.public),
            "minutes_digest": acts[served].signed_bytes() if served in acts else b"",
            **downloads(served),
        }
        for served in counted
    ]
    ended = from_timestamp(max(act.time for act in acts.values())) if acts else None
    has_other_files = any(election["other_files"] for election in elections)
    context = {"elections": elections, "ended": ended, "has_other_files": has_other_files}
    context["shows_result"] = bool(elections)
    context["has_record"] = any(served.is_published for served in counted)
    context["has_paper"] = any(served.public.manifest.paper for served in counted)
    return context


def _file_titles() -> dict[str, str]:
    return {
        "minutes-fr.pdf": _("Minutes in French (PDF)"),
        "minutes-en.pdf": _("Minutes in English (PDF)"),
        "minutes-fr.html": _("Minutes in French (web page)"),
        "minutes-en.html": _("Minutes in English (web page)"),
        "results-fr.csv": _("Results in French, for a spreadsheet (CSV)"),
        "results-en.csv": _("Results in English, for a spreadsheet (CSV)"),
        "cerfa.csv": _("Figures for the works council’s Cerfa form (CSV)"),
        "results.csv": _("Raw data (CSV)"),
        "results.json": _("Raw data (JSON)"),
        "record.tar": _("The public record, to verify the electronic count"),
    }


def downloads(served: ShownElection) -> dict[str, dict[str, str]]:
    """Split the published files into the minutes, in the reader's language if they exist in it, and the rest."""
    published = served.published_names
    files = {name: words for name, words in _file_titles().items() if name in published}
    minutes = [name for name in files if name.startswith("minutes-")]
    preferred = [name for name in minutes if name.startswith(f"minutes-{language()}.")] or minutes
    return {
        "minutes": {name: files[name] for name in preferred},
        "other_files": {name: words for name, words in files.items() if name not in preferred},
    }
