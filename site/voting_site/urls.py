# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's URL patterns. No URL contains a voter's id or a ballot reference."""

from __future__ import annotations

from django.urls import include, path
from django.views.decorators.http import require_GET

from voting_site.office import (
    attendance_lookup,
    bureau_dashboard,
    help_desk,
    officer_home,
    officer_sign_in,
    site_settings_views,
    voter_letters,
    voter_list,
)
from voting_site.office.mailing_views import compose, mailings
from voting_site.office.organisers import link_views
from voting_site.outbox.reports import delivery_report
from voting_site.pages import (
    attendance_proof_views,
    custom_pages,
    offline_check_page,
    page_state,
    results,
    software_digests_page,
    views,
    vote_list,
)
from voting_site.pages.candidate_and_motion_downloads import printed_lists, profession

_BALLOT = "scrutins/<slug:election>/<slug:contest>"

handler400 = "voting_site.desk.oversized_form.bad_request"
handler500 = "voting_site.pages.views.server_error"
urlpatterns = [
    path("", views.home, name="home"),
    path("e/", require_GET(vote_list.vote_list), name="votes"),
    path("", include("voting_site.sign_in.urls")),
    path("scrutins/", views.dashboard, name="dashboard"),
    path(f"{_BALLOT}/", views.vote, name="vote"),
    path(f"{_BALLOT}/proxy/<slug:proxy>/", views.vote, name="vote-by-proxy"),
    path("proxy/<slug:election>/revoke/", views.revoke, name="revoke-proxy"),
    path(f"{_BALLOT}/attendance/", attendance_proof_views.by_mail, name="attendance"),
    path(f"{_BALLOT}/attendance.pdf", attendance_proof_views.download, name="attendance-pdf"),
    path("attendance/", attendance_proof_views.check, name="check-attendance"),
    path("lists/", views.lists, name="lists"),
    path("lists/<slug:election>/<slug:contest>/", views.contest_lists, name="contest-lists"),
    path("lists/<slug:election>/<slug:contest>.pdf", printed_lists, name="printed-lists"),
    path("professions/<slug:election>/<str:file>", profession, name="profession"),
    path("proof/", views.proof, name="proof"),
    path("proof/offline.html", offline_check_page.offline, name="offline"),
    path("proof/units.json", views.units),
    path("r", views.scanned),  # the target of the QR codes on receipts
    path("state", page_state.state),
    path("left/", page_state.left),
    path("copied/", views.copied, name="copied"),
    path("advice/", views.advice, name="advice"),
    path("program/", software_digests_page.software_page, name="program"),
    path("program/SHA256SUMS", software_digests_page.checksums, name="checksums"),
    *(path(f"{page}/", custom_pages.text_page, {"page": page}, name=page) for page in custom_pages.TITLES),
    path("emblem", custom_pages.emblem, name="emblem"),
    path("results/", results.results, name="results"),
    path("results/trustee.html", results.record_checker, name="record-checker"),
    path("results/<slug:election>/record.tar", results.cancelled_record, name="cancelled-record"),
    path("office/", officer_home.office, name="office"),
    path("office/sign-in/", officer_sign_in.sign_in, name="officer-sign-in"),
    path("office/set-up/<slug:token>/", site_settings_views.set_up, name="first-run"),
    path("office/reset/", link_views.request_reset, name="organiser-reset-request"),
    path("office/reset/<slug:token>/", link_views.reset, name="organiser-reset"),
    path("office/invitation/<slug:token>/", link_views.accept_invitation, name="organiser-invitation"),
    path("office/address/<slug:token>/", link_views.confirm_address, name="organiser-address"),
    path("office/settings/", site_settings_views.change_settings, name="site-settings"),
    path("office/desk/", include("voting_site.desk.hosted.urls")),
    path("bureau/", bureau_dashboard.bureau, name="bureau"),
    path("bureau/attendance/", attendance_lookup.attendance, name="looks"),
    path("bureau/messages/", mailings, name="mailings"),
    path("bureau/messages/<slug:kind>/", compose, name="compose"),
    path("help-desk/", help_desk.help_desk, name="help-desk"),
    path("help-desk/identifiers/", voter_list.voters, name="callers"),
    path("help-desk/not-reached.csv", voter_list.unreached, name="unreached"),
    path("help-desk/letters.pdf", voter_letters.letters, name="letters"),
    path("delivery-reports/<slug:reference>", delivery_report),
]
