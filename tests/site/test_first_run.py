# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site serve` on an empty folder, the one-time set-up page, and the settings page."""

from __future__ import annotations

import base64
import re
import smtplib
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import MagicMock, patch

import pytest
from django.core.mail import send_mail
from django_otp.oath import totp

from support.django_in_process import HOST, configured, site_application
from support.form_client import Tab
from support.site_commands import evote_site
from voting_site.configuration import FOLDER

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
SEND = "Send a test email and save"


def serve(folder: Path, *options: str, status: int = 0, **environment: str) -> str:
    with patch("voting_site.serve.main") as server:
        said = evote_site("serve", folder, *options, status=status, **environment)
    assert server.called == (not status)
    return said


def address_in(said: str) -> str:
    return re.search(r"https?://\S+", said)[0]


def fill_in(tab: Tab, **changed: str) -> Tab:
    key = base64.b32decode(tab.page.select_one("#authenticator-key").text.replace(" ", ""))
    return tab.fill(TYPED | {"code": f"{totp(key):06}"} | changed)


@pytest.fixture
def smtp() -> Iterator[MagicMock]:
    with patch("smtplib.SMTP") as connect:
        yield connect


@pytest.fixture
def first_page(tmp_path: Path, smtp: MagicMock) -> Iterator[Tab]:
    address = address_in(serve(tmp_path / "site", "--host", HOST))
    with configured({FOLDER: str(tmp_path / "site")}):
        yield Tab(site_application()).visit(address)


@pytest.fixture
def settings_page(first_page: Tab) -> Tab:
    return fill_in(first_page).press(SEND).follow("Settings")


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


def test_serve_refuses_other_files_bad_host_and_changed_host(tmp_path: Path) -> None:
    assert "Invalid host name" in serve(tmp_path / "site", "--host", "vote.example.org/path", status=1)
    assert "only over TLS" in serve(tmp_path / "site", "--host", "http://vote.example.org", status=1)
    serve(tmp_path / "site")
    assert "is at http://localhost:8000" in serve(tmp_path / "site", "--host", HOST, status=1)
    with pytest.raises(AssertionError, match="is not a site"):
        serve(tmp_path)
    assert [path.name for path in tmp_path.iterdir()] == ["site"]


def test_restart_before_set_up_replaces_the_address(tmp_path: Path) -> None:
    old, new = (address_in(serve(tmp_path, "--host", HOST)) for _ in range(2))
    with configured({FOLDER: str(tmp_path)}):
        tab = Tab(site_application())
        assert "Use the last one" in tab.visit(old).text
        assert "Set up your voting site" in tab.visit(new).text


def test_set_up_page_creates_organiser_and_works_once(
    first_page: Tab, smtp: MagicMock, tmp_path: Path
) -> None:
    address = str(first_page.response.url)
    tab = fill_in(first_page, **{"legal-notice": "Published by the club."}).press(SEND)
    assert tab.path == "/office/desk/new/"
    assert "accepted a test email to secretariat@example.org" in tab.text
    assert smtp.call_args.args == ("smtp.example.org", 587)
    assert [call[0] for call in smtp.return_value.method_calls][:3] == ["starttls", "login", "sendmail"]
    assert smtp.return_value.sendmail.call_args.args[:2] == ("vote@example.org", ["secretariat@example.org"])
    assert "test email" not in tab.visit("/office/desk/").text
    assert "Published by the club." in tab.visit("/legal-notice/").text
    assert "Club de judo <b>" in tab.page.header.text
    assert "already set up" in Tab(site_application()).visit(address).text
    stored = b"".join(file.read_bytes() for file in (tmp_path / "site").rglob("*") if file.is_file())
    assert PASSWORD.encode() not in stored
    assert MAIL_PASSWORD.encode() not in stored
    tab.press("Sign out").visit("/office/").fill(username=TYPED["email"], password=PASSWORD).press("Sign in")
    assert tab.path == "/office/sign-in/"  # without the authenticator's code


def test_restart_after_set_up_prints_no_set_up_address(tmp_path: Path) -> None:
    address = address_in(serve(tmp_path))
    with configured({FOLDER: str(tmp_path)}):
        tab = Tab(site_application(), "http://localhost:8000").visit(address)
        assert "without a test email" in fill_in(tab, code="", mail_host="").press("Save without a test").text
    assert address_in(serve(tmp_path)) == "http://localhost:8000/office/"


def test_set_up_page_names_each_mistake_and_keeps_what_was_typed(first_page: Tab, smtp: MagicMock) -> None:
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
    assert not smtp.called
    for error, said in (
        (smtplib.SMTPAuthenticationError(535, b"no"), "refused this user name and password"),
        (smtplib.SMTPSenderRefused(553, b"no", ""), "refuses to send from"),
        (smtplib.SMTPRecipientsRefused({}), "refuses to send to"),
        (smtplib.SMTPNotSupportedError(), "no encrypted sign-in"),
        (smtplib.SMTPDataError(554, b"no"), "status 554"),
        (ssl.SSLCertVerificationError(), "certificate is not valid"),
        (UnicodeEncodeError("ascii", "é", 0, 1, ""), "accented"),
        (socket.gaierror(), "No server of this name"),
        (TimeoutError(), "No mail server answered"),
    ):
        smtp.side_effect = error
        assert said in fill_in(first_page).press(SEND).text
    smtp.side_effect = None
    assert first_page.press(SEND).path == "/office/desk/new/"


def test_changed_settings_apply_without_restart(settings_page: Tab, smtp: MagicMock) -> None:
    assert MAIL_PASSWORD not in settings_page.response.text
    assert "valid email" in settings_page.fill(alerts_to="a@example.org, b").press(SEND).text
    changed = {"organiser": "Dojo", "support_phone": "01 23 45 67 89", "mail_sender": "dojo@example.org"}
    tab = settings_page.fill(changed, alerts_to="a@example.org; b@example.org").press(SEND)
    assert "Dojo" in tab.page.header.text
    assert "01 23 45 67 89" in tab.visit("/legal-notice/").page.footer.text
    send_mail("Subject", "Text", None, ["voter@example.org"])
    assert smtp.return_value.login.call_args.args == ("vote@example.org", MAIL_PASSWORD)
    assert smtp.return_value.sendmail.call_args.args[0] == "dojo@example.org"


def test_saved_mail_password_is_not_sent_to_another_server(settings_page: Tab, smtp: MagicMock) -> None:
    smtp.reset_mock()
    settings_page.fill(mail_host="elsewhere.example.org").press(SEND)
    assert smtp.return_value.sendmail.called
    assert not smtp.return_value.login.called


def test_settings_page_needs_organiser_and_a_site_made_by_serve(tmp_path: Path) -> None:
    from support.desk_client import server

    with server(tmp_path) as office:
        assert office.visit("/office/settings/").response.status_code == 404
        assert office.visit("/office/set-up/anything/").response.status_code == 404
        assert Tab(site_application()).visit("/office/settings/").path == "/office/sign-in/"
