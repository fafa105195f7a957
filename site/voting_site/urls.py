# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses. Those of a voter's ballot have no voter in them, and no reference stands in any."""

from __future__ import annotations

from django.urls import include, path

from voting_site.office import bureau, help_desk, looks, officers
from voting_site.pages import attendance, offline, papers, program, results, texts, units, views

urlpatterns = [
    path("", views.home, name="home"),
    path("", include("voting_site.accounts.urls")),
    path("scrutins/", views.dashboard, name="dashboard"),
    path("scrutins/<slug:place>/<slug:contest>/", views.vote, name="vote"),
    path("scrutins/<slug:place>/<slug:contest>/attendance/", attendance.by_mail, name="attendance"),
    path("scrutins/<slug:place>/<slug:contest>/attendance.pdf", attendance.download, name="attendance-pdf"),
    path("attendance/", attendance.check, name="check-attendance"),
    path("lists/", views.lists, name="lists"),
    path("lists/<slug:place>/<slug:contest>/", views.contest_lists, name="contest-lists"),
    path("lists/<slug:place>/<slug:contest>.pdf", papers.printed_lists, name="printed-lists"),
    path("professions/<slug:place>/<str:file>", papers.profession, name="profession"),
    path("proof/", views.proof, name="proof"),
    path("proof/offline.html", offline.offline, name="offline"),
    path("proof/units.json", units.units),
    path("r", views.scanned),  # what QR codes hold
    path("copied/", views.copied, name="copied"),
    path("advice/", views.advice, name="advice"),
    path("program/", program.program, name="program"),
    path("program/SHA256SUMS", program.checksums, name="checksums"),
    *(path(f"{page}/", texts.text_page, {"page": page}, name=page) for page in texts.TITLES),
    path("emblem", texts.emblem, name="emblem"),
    path("results/", results.results, name="results"),
    path("office/", officers.office, name="office"),
    path("office/sign-in/", officers.sign_in, name="officer-sign-in"),
    path("office/desk/", include("voting_site.desk.server")),
    path("bureau/", bureau.bureau, name="bureau"),
    path("bureau/attendance/", looks.attendance, name="looks"),
    path("help-desk/", help_desk.help_desk, name="help-desk"),
    path("help-desk/identifiers/", help_desk.callers, name="callers"),
]
