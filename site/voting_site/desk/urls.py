# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes shared by the desk on the laptop and the desk on the server."""

from __future__ import annotations

from typing import Any

from voting_site.desk import archive_page, rendering, transfer_views, views
from voting_site.desk.paper import views as paper_views
from voting_site.desk.prepare import (
    ballot_editor_page,
    body_rules_page,
    copy_page,
    council_page,
    draft_views,
    electors_page,
    posted_roll,
    proxies_page,
    review_page,
    voting_codes_page,
)

COMMON_ROUTES: list[tuple[str, Any, str]] = [
    ("", views.index, "index"),
    ("new/", draft_views.new, "new"),
    ("receive/", transfer_views.receive, "arrival"),
    ("files/<str:name>", rendering.static_asset, "own-file"),
    ("elections/<slug:name>/name/", draft_views.rename, "rename"),
    ("elections/<slug:name>/copy/", copy_page.copy_page, "copy"),
    ("elections/<slug:name>/ballots/", ballot_editor_page.ballots_page, "ballots"),
    ("elections/<slug:name>/rules/", body_rules_page.rules_page, "rules"),
    ("elections/<slug:name>/hours/", draft_views.hours_page, "hours"),
    ("elections/<slug:name>/electors/", electors_page.electors_page, "electors"),
    ("elections/<slug:name>/electors/progress/", electors_page.progress, "electors-progress"),
    ("elections/<slug:name>/electors/<slug:table>.csv", electors_page.table_download, "electors-table"),
    ("elections/<slug:name>/electors/print/", posted_roll.posted_roll, "posted-roll"),
    ("elections/<slug:name>/proxies/", proxies_page.proxies_page, "proxies"),
    ("elections/<slug:name>/voting-codes/", voting_codes_page.voting_codes_page, "voting-codes"),
    ("elections/<slug:name>/record.zip", voting_codes_page.sealed_record, "sealed-record"),
    ("elections/<slug:name>/attendance/", proxies_page.attendance_list, "attendance-list"),
    ("elections/<slug:name>/bureau/", draft_views.bureau_page, "bureau"),
    ("elections/<slug:name>/review/", review_page.review_page, "review"),
    ("elections/<slug:name>/preview/", draft_views.preview, "preview"),
    ("elections/<slug:name>/preview/<str:file>", draft_views.statement, "statement"),
    ("elections/<slug:name>/model/<slug:table>.csv", draft_views.spreadsheet_template, "model"),
    ("elections/<slug:name>/second-round/", draft_views.begin_second_round, "second-round"),
    ("elections/<slug:name>/council/", council_page.details_page, "council"),
    ("elections/<slug:name>/council/cerfa.<slug:form>", council_page.sheets, "council-sheets"),
    ("elections/<slug:name>/paper/", paper_views.start, "paper"),
    ("elections/<slug:name>/paper/count/<str:contest>/", paper_views.contest_page, "paper-contest"),
    ("elections/<slug:name>/paper/review/", paper_views.review_page, "paper-review"),
    ("elections/<slug:name>/paper/withdraw/", paper_views.withdraw, "paper-withdraw"),
    ("elections/<slug:name>/paper/sheets/", paper_views.sheets, "paper-sheets"),
    ("elections/<slug:name>/archive/", archive_page.archive_page, "archive"),
    ("elections/<slug:name>/archive/<slug:digest>.tar", archive_page.download_archive, "archive-file"),
    ("elections/<slug:name>/delete/", views.delete, "delete"),
    ("elections/<slug:name>/files/<str:file>", views.file, "file"),
    ("elections/<slug:name>/receive/", transfer_views.receive, "receive"),
    ("elections/<slug:name>/take-back/", transfer_views.take_back, "take-back"),
]
