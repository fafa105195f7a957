# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site serve` on an empty folder, the one-time set-up page, and the settings page."""

from __future__ import annotations

import base64
import imaplib
import json
import re
import smtplib
import socket
import ssl
import time
from collections.abc import Iterator
from io import BytesIO
from operator import call
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core.mail import send_mail
from django.test import override_settings
from django_otp.oath import totp
from PIL import Image

from evote import StateError
from evote.web._hosting.backup.state import ScheduleState
from support.django_in_process import HOST, configured, site_application
from support.form_client import Tab
from support.scripted_mail import ScriptedSmtp, scripted_imap, scripted_smtp
from support.site_commands import evote_site
from voting_site.backup.key import backup_key, record_dry_run
from voting_site.backup.unpacking import change_settings
from voting_site.configuration import FOLDER
from voting_site.outbox.bounces import reads_bounces
from voting_site.outbox.mail import mail_limits
from voting_site.providers.outcomes import NotAuthorised
from voting_site.providers.settings import SITE_BACKEND

PASSWORD, MAIL_PASSWORD = "a long password, for the test", "secret of the mailbox"
TYPED = {
    "organiser": "Club de judo <b>",
    "email": "secretariat@example.org",
    "password": PASSWORD,
    "password_again": PASSWORD,
    "mail_host": "smtp.example.org",
    "mail_user": "vote@example.org",
    "mail_password": MAIL_PASSWORD,
}
LEGAL_FACTS = {"publisher": "Club de judo", "host": "Example Hosting"}
SEND = "Send a test email and save"


def serve(folder: Path, *options: str, status: int = 0, **environment: str) -> str:
    with patch("voting_site.serve.main", side_effect=call) as server:
        said = evote_site("serve", folder, *options, status=status, **environment)
    assert server.called == (not status)
    return said


def address_in(said: str) -> str:
    return re.search(r"https?://\S+", said)[0]


def fill_in(tab: Tab, **changed: str) -> Tab:
    key = base64.b32decode(tab.page.select_one("#authenticator-key").text.replace(" ", ""))
    return tab.fill(TYPED | {"code": f"{totp(key):06}"} | changed)


@pytest.fixture
def smtp() -> Iterator[ScriptedSmtp]:
    with scripted_smtp() as server:
        yield server


@pytest.fixture
def first_page(tmp_path: Path, smtp: ScriptedSmtp) -> Iterator[Tab]:
    address = address_in(serve(tmp_path / "site", "--host", HOST))
    with configured({FOLDER: str(tmp_path / "site")}):
        yield Tab(site_application()).visit(address)


@pytest.fixture
def settings_page(first_page: Tab) -> Tab:
    return fill_in(first_page).press(SEND).follow("Settings")


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("options", "environment", "expected"),
    [
        ((), {}, "http://localhost:8000/"),
        ((), {"PORT": "8123"}, "http://localhost:8123/"),
        (("--host", "https://Vote.Example.org/"), {}, "https://vote.example.org/"),
        (("--host", "https://localhost:8443"), {}, "https://localhost:8443/"),
    ],
)
def test_serve_makes_site_in_empty_folder(tmp_path: Path, options, environment, expected: str) -> None:
    (tmp_path / "lost+found").mkdir()
    address = address_in(serve(tmp_path, *options, **environment))
    assert address.startswith(f"{expected}office/set-up/")
    token = address.split("/")[-2].encode()
    assert not [file for file in tmp_path.rglob("*") if file.is_file() and token in file.read_bytes()]


@pytest.mark.e2e
def test_check_says_that_it_sent_no_text_message_without_a_gateway(tmp_path: Path) -> None:
    serve(tmp_path)
    assert "No text message was sent" in evote_site("check", tmp_path, "--phone", "+33600000000", status=1)


@pytest.mark.e2e
def test_check_sends_no_email_to_an_invalid_address(tmp_path: Path) -> None:
    serve(tmp_path)
    said = evote_site("check", tmp_path, "--email", "nonsense", status=1)
    assert "No email was sent: nonsense is not an email address." in said


@pytest.mark.e2e
def test_serve_reports_unwritable_set_up_token_in_one_sentence(tmp_path: Path) -> None:
    serve(tmp_path)
    with (
        patch("voting_site.serve.main", side_effect=call),
        patch("voting_site.first_run.write_durably", side_effect=OSError("No space left")),
    ):
        assert "Error: No space left" in evote_site("serve", tmp_path, status=1)


def test_serve_refuses_other_files_bad_host_and_changed_host(tmp_path: Path) -> None:
    assert "Invalid host name" in serve(tmp_path / "site", "--host", "vote.example.org/path", status=1)
    assert "only over TLS" in serve(tmp_path / "site", "--host", "http://vote.example.org", status=1)
    serve(tmp_path / "site")
    assert "is at http://localhost:8000" in serve(tmp_path / "site", "--host", HOST, status=1)
    with pytest.raises(AssertionError, match="is not a site"):
        serve(tmp_path)
    assert [path.name for path in tmp_path.iterdir()] == ["site"]


@pytest.mark.e2e
def test_restart_before_set_up_replaces_the_address(tmp_path: Path) -> None:
    old, new = (address_in(serve(tmp_path, "--host", HOST)) for _ in range(2))
    with configured({FOLDER: str(tmp_path)}):
        tab = Tab(site_application())
        assert "Use the last one" in tab.visit(old).text
        assert "Set up your voting site" in tab.visit(new).text


@pytest.mark.e2e
def test_set_up_page_creates_organiser_and_works_once(
    first_page: Tab, smtp: ScriptedSmtp, tmp_path: Path
) -> None:
    address = str(first_page.response.url)
    tab = fill_in(first_page, **{"legal-notice": "Published by the club."}).press(SEND)
    assert tab.path == "/office/desk/new/"
    assert "accepted a test email to secretariat@example.org" in tab.text
    assert smtp.connect.call_args.args[0] == ("smtp.example.org", 587)
    assert smtp.verbs[:5] == ["EHLO", "STARTTLS", "EHLO", "AUTH", "MAIL"]
    assert "<vote@example.org>" in smtp.last["MAIL"]
    assert "<secretariat@example.org>" in smtp.last["RCPT"]
    assert "test email" not in tab.visit("/office/desk/").text
    assert "Published by the club." in tab.visit("/legal-notice/").text
    assert "Club de judo <b>" in tab.page.header.text
    assert "already set up" in Tab(site_application()).visit(address).text
    stored = b"".join(file.read_bytes() for file in (tmp_path / "site").rglob("*") if file.is_file())
    assert PASSWORD.encode() not in stored
    assert MAIL_PASSWORD.encode() not in stored
    tab.press("Sign out").visit("/office/").fill(username=TYPED["email"], password=PASSWORD).press("Sign in")
    assert tab.path == "/office/sign-in/"  # without the authenticator's code


def test_set_up_leads_to_a_simple_vote_in_the_chosen_zone(first_page: Tab) -> None:
    proposal = "script[src$='propose-zone.js']"
    assert first_page.page.select(proposal)
    tab = fill_in(first_page, zone="America/Toronto", mail_host="").press(SEND)
    assert not tab.page.select(proposal)  # it would replace the organiser's choice
    assert "Toronto" in fill_in(tab).press(SEND).follow("A simple vote").text
    assert tab.follow("Settings").page.select_one("[name=zone] [selected]").text == "Toronto"
    assert not tab.page.select(proposal)


def test_restart_after_set_up_prints_no_set_up_address(tmp_path: Path) -> None:
    address = address_in(serve(tmp_path))
    with configured({FOLDER: str(tmp_path)}):
        tab = Tab(site_application(), "http://localhost:8000").visit(address)
        assert "without a test email" in fill_in(tab, code="", mail_host="").press("Save without a test").text
    assert address_in(serve(tmp_path)) == "http://localhost:8000/office/"


@pytest.mark.e2e
def test_set_up_page_names_each_mistake_and_keeps_what_was_typed(first_page: Tab, smtp: ScriptedSmtp) -> None:
    for changed, said in (
        ({"code": ""}, "required"),
        ({"code": "12345x"}, "shows now"),
        ({"password_again": "another"}, "passwords differ"),
        ({"password": "short"}, "too short"),
        ({"mail_host": "smtp.example.org:587"}, "only the server’s name"),
        ({"mail_host": ""}, "Enter your mail server"),
        ({"organiser": "Club\nBcc: a@example.org"}, "on one line"),
    ):
        assert said in fill_in(first_page, **changed).press(SEND).text
    assert not smtp.connect.called
    for error, said in (
        (smtplib.SMTPAuthenticationError(535, b"no"), "refused this user name and password"),
        (smtplib.SMTPSenderRefused(553, b"no", ""), "refuses to send from"),
        (smtplib.SMTPRecipientsRefused({}), "refuses to send to"),
        (smtplib.SMTPNotSupportedError(), "no encryption"),
        (smtplib.SMTPDataError(554, b"no"), "status 554"),
        (ssl.SSLCertVerificationError(), "certificate is not valid"),
        (NotAuthorised("OAuth 401"), "no access token (OAuth 401)"),
        (socket.gaierror(), "No server of this name"),
        (TimeoutError(), "No mail server answered"),
    ):
        smtp.connect.side_effect = error
        assert said in fill_in(first_page).press(SEND).text
    smtp.connect.side_effect = None
    assert first_page.press(SEND).path == "/office/desk/new/"


@pytest.mark.e2e
def test_changed_settings_apply_without_restart(settings_page: Tab, smtp: ScriptedSmtp) -> None:
    assert MAIL_PASSWORD not in settings_page.response.text
    assert "valid email" in settings_page.fill(alerts_to="a@example.org, b").press(SEND).text
    changed = {"organiser": "Dojo", "support_phone": "01 23 45 67 89", "mail_sender": "dojo@example.org"}
    tab = settings_page.fill(changed, alerts_to="a@example.org; b@example.org").press(SEND)
    assert "Dojo" in tab.page.header.text
    assert "01 23 45 67 89" in tab.visit("/legal-notice/").page.footer.text
    send_mail("Subject", "Text", None, ["voter@example.org"])
    assert base64.b64decode(smtp.last["AUTH"].split()[1]).decode() == f"\0vote@example.org\0{MAIL_PASSWORD}"
    assert "<dojo@example.org>" in smtp.last["MAIL"]


def test_club_with_gmail_and_no_text_messages_passes_the_check_until_its_backups_fail(
    first_page: Tab, tmp_path: Path
) -> None:
    site = tmp_path / "site"
    fill_in(first_page, **LEGAL_FACTS, mail_host="smtp.gmail.com", support_phone="01 23 45 67 89").press(SEND)
    said = evote_site("check", site, EMAIL_BACKEND=SITE_BACKEND)
    assert said.startswith("Nothing is missing.")
    for advice in (
        "SEND_TEXT is none",
        "keeps sent emails",
        "Set BACKUP_TO",
        "only to secretariat@example.org",
    ):
        assert advice in said

    folders = {"BACKUP_TO": tmp_path / "backups", "SPARE": tmp_path / "spare"}
    for name, folder in folders.items():
        folder.mkdir()
        change_settings(site, {name: str(folder)})
    record_dry_run(site, backup_key(site))
    ScheduleState(completed=int(time.time()), failure="The disk is full.").save(site)
    said = evote_site("check", site, status=1)
    assert re.findall("(?m)^- (.*)", said) == ["The last scheduled backup reported: The disk is full."]


def test_alerts_reach_the_operator_as_well_as_the_first_organiser(
    first_page: Tab, smtp: ScriptedSmtp
) -> None:
    from voting_site.elections.integrity_alert_emails import alert_recipients
    from voting_site.health.staff_mail import email_staff

    fill_in(first_page).press(SEND)
    told = set()
    with override_settings(ALERTS_TO=["it@example.org"]):
        assert email_staff(lambda: ("Disk", "It is full."), told=told)
        assert told == set(alert_recipients()) == {"it@example.org", TYPED["email"]}


def test_password_refused_by_microsoft_is_answered_with_oauth(first_page: Tab, smtp: ScriptedSmtp) -> None:
    def errors(tab: Tab) -> str:
        return tab.page.select_one(".notice.bad").text

    assert "Microsoft 365 needs OAuth" in first_page.text
    smtp.connect.side_effect = smtplib.SMTPAuthenticationError(
        535, b"5.7.139 Basic authentication is disabled"
    )
    said = errors(fill_in(first_page, mail_host="smtp.office365.com").press(SEND))
    assert ("docs/providers.md" in said, "made for applications" in said) == (True, False)
    oauth = {"EMAIL_HOST": "smtp.office365.com", "EMAIL_HOST_USER": TYPED["mail_user"]}
    with override_settings(**oauth, EMAIL_OAUTH_URL="https://login.example.org/token"):
        assert "refused the OAuth token" in errors(first_page.press(SEND))
        assert "who signs in with OAuth" in first_page.text
    with scripted_imap([]) as imap:
        imap.login.side_effect = imaplib.IMAP4.error
        first_page.fill(
            bounce_host="outlook.office365.com", bounce_user="vote", bounce_password="for bounces"
        )
        assert "needs OAuth" in errors(first_page.press(SEND))


def test_saved_mail_password_is_not_sent_to_another_server(settings_page: Tab, smtp: ScriptedSmtp) -> None:
    smtp.verbs.clear()
    settings_page.fill(mail_host="elsewhere.example.org").press(SEND)
    assert "DATA" in smtp.verbs
    assert "AUTH" not in smtp.verbs


@pytest.mark.e2e
def test_new_site_refuses_relay_without_tls(first_page: Tab, smtp: ScriptedSmtp) -> None:
    smtp.offers = []
    assert "no encryption" in fill_in(first_page, mail_user="", mail_port="25").press(SEND).text
    assert first_page.fill(mail_host="localhost").press(SEND).path == "/office/desk/new/"


@pytest.mark.e2e
def test_rate_and_bounce_mailbox_are_set_on_the_page(settings_page: Tab, tmp_path: Path) -> None:
    stored = json.loads((file := tmp_path / "site/site.json").read_text())
    del stored["bounces"], stored["mail_per_minute"]  # as an earlier version wrote it
    file.write_text(json.dumps(stored))
    typed = {"bounce_host": "imap.example.org", "bounce_user": "vote", "bounce_password": "for bounces"}
    with scripted_imap([]) as imap:
        imap.login.side_effect = imaplib.IMAP4.error
        assert "could not be opened" in settings_page.fill(typed, mail_per_minute="20").press(SEND).text
        assert not reads_bounces()
        imap.login.side_effect = None
        tab = settings_page.press(SEND).follow("Settings").press(SEND).follow("Settings")
        assert "for bounces" not in tab.response.text + file.read_text()
        assert "required" in tab.fill(bounce_host="elsewhere.example.org").press(SEND).text
    assert [call.args for call in imap.login.call_args_list] == [("vote", "for bounces")] * 3
    assert (reads_bounces(), mail_limits().per_minute) == (True, 20)


def test_settings_page_needs_organiser_and_a_site_made_by_serve(tmp_path: Path) -> None:
    from support.desk_client import server

    with server(tmp_path) as office:
        assert office.visit("/office/settings/").response.status_code == 404
        assert office.visit("/office/set-up/anything/").response.status_code == 404
        assert Tab(site_application()).visit("/office/settings/").path == "/office/sign-in/"


def test_logo_and_legal_facts_are_set_on_the_page(settings_page: Tab) -> None:
    logo = (
        b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><script>1</script><circle r="1"/></svg>'
    )
    assert "compliant" not in settings_page.page.footer.text
    tab = settings_page.fill(
        logo=("logo.png", b"no picture"), compliance="full", host="*A* <b> [b](c)"
    ).press(SEND)
    assert all(said in tab.text for said in ("cannot be read as a PNG", "Name the audit"))
    tab.fill(logo=("logo.svg", logo), audit="Audited in May.").press(SEND).visit("/legal-notice/")
    assert "Publisher Club de judo <b> Hosting provider *A* <b> [b](c) Software" in tab.text
    assert "Accessibility: fully compliant" in tab.page.footer.text
    assert tab.http.get(tab.page.header.img["src"]).content.startswith(b"\x89PNG")
    tab.visit("/office/settings/").fill(remove_logo=True, compliance="unstated").press(SEND)
    assert "compliant" not in tab.visit("/accessibility/").page.body.text
    assert tab.http.get("/emblem").headers["Content-Type"] == "image/svg+xml"


@pytest.mark.e2e
def test_large_logo_is_made_small(settings_page: Tab) -> None:
    Image.new("RGB", (1200, 600), "red").save(picture := BytesIO(), "PNG", compress_level=0)
    assert "limit is 5 MB" in settings_page.fill(logo=("a.png", picture.getvalue() * 3)).press(SEND).text
    served = settings_page.fill(logo=("a.png", picture.getvalue())).press(SEND).http.get("/emblem").content
    assert Image.open(BytesIO(served)).size == (160, 80)


def test_no_legal_page_shows_a_placeholder(django_alone: None, tmp_path: Path) -> None:
    from voting_site.pages.custom_pages import TITLES, page_text

    assert not any("[" in page_text(page, code).html for page in TITLES for code in ("en", "fr"))
    half_edited = "## Publisher\n\nThe club [sic]\n\n## Host\n\n[Name, address and phone number]\n"  # from an earlier release
    (tmp_path / "legal-notice.en.md").write_text(half_edited)
    with override_settings(PAGES=tmp_path):
        text = page_text("legal-notice", "en")
    assert (text.html, text.has_placeholders) == ("<h2>Publisher</h2>\n<p>The club [sic]</p>\n", True)


def test_set_up_page_asks_whether_real_elections_may_go_without_backups(first_page: Tab) -> None:
    from voting_site.office.backup_choice import verify_backups_chosen

    assert not first_page.page.select_one("[name=without_backups]").has_attr("checked")
    with pytest.raises(StateError, match=r'BACKUP_TO.*BACKUPS = "none"'):
        verify_backups_chosen()
    page = fill_in(first_page, without_backups=True).press(SEND).follow("Settings")
    verify_backups_chosen()
    page.fill(without_backups=False).press(SEND)
    with pytest.raises(StateError):
        verify_backups_chosen()
