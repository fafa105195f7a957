# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses that the laptop's desk and the server's have in common."""

from __future__ import annotations

from typing import Any

from voting_site.desk import ballots_page, drafting, pages, review, views

COMMON: list[tuple[str, Any, str]] = [
    ("", views.index, "index"),
    ("new/", drafting.new, "new"),
    ("receive/", views.receive, "arrival"),
    ("files/<str:name>", pages.own_file, "own-file"),
    ("elections/<slug:name>/", views.election, "election"),
    ("elections/<slug:name>/name/", drafting.rename, "rename"),
    ("elections/<slug:name>/ballots/", ballots_page.ballots_page, "ballots"),
    ("elections/<slug:name>/hours/", drafting.hours_page, "hours"),
    ("elections/<slug:name>/electors/", drafting.electors_page, "electors"),
    ("elections/<slug:name>/bureau/", drafting.bureau_page, "bureau"),
    ("elections/<slug:name>/review/", review.review_page, "review"),
    ("elections/<slug:name>/preview/", drafting.preview, "preview"),
    ("elections/<slug:name>/preview/<str:file>", drafting.statement, "statement"),
    ("elections/<slug:name>/model/<slug:table>.csv", drafting.model, "model"),
    ("elections/<slug:name>/second-round/", drafting.begin_second_round, "second-round"),
    ("elections/<slug:name>/delete/", views.delete, "delete"),
    ("elections/<slug:name>/files/<str:file>", views.file, "file"),
    ("elections/<slug:name>/send/", views.send, "send"),
    ("elections/<slug:name>/receive/", views.receive, "receive"),
]
