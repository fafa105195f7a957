# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk accepts only same-origin requests from one signed-in browser on the loopback address."""

from __future__ import annotations

import httpx
import pytest
import time_machine
from starlette.responses import PlainTextResponse

from support.asgi import AsgiTransport
from support.desk_client import ADDRESS, HOME, Laptop
from support.form_client import Tab
from voting_site.desk.laptop.middleware import LocalAccessMiddleware, new_entry_path

OWN = f"http://{ADDRESS}"


def another_browser(at: Laptop) -> httpx.Client:
    return Tab(at.application, OWN).http


def test_desk_rejects_non_loopback_client_despite_valid_token(tmp_path) -> None:
    door = LocalAccessMiddleware(PlainTextResponse("inside"), ADDRESS, HOME, tmp_path / "entry")
    entry = new_entry_path(tmp_path / "entry")

    def ask(address: str) -> httpx.Response:
        transport = AsgiTransport(lambda scope, *streams: door(scope | {"client": (address, 5)}, *streams))
        return httpx.Client(transport=transport).get(OWN + entry, follow_redirects=True)

    assert ask("192.0.2.7").status_code == 403
    assert ask("127.0.0.1").text == "inside"


def test_desk_login_url_is_single_use_and_new_login_revokes_old_session(at: Laptop) -> None:
    address, client, stranger = new_entry_path(at.entry), another_browser(at), another_browser(at)
    assert address.rpartition("/")[2].encode() not in at.entry.read_bytes()
    assert stranger.get(address[:-1]).status_code == 403
    home = client.get(address).raise_for_status().url
    assert stranger.get(address).status_code == stranger.get(home).status_code == 403
    assert stranger.get(home, headers={"Cookie": "desk="}).status_code == 403
    headers = client.get(home).raise_for_status().headers
    assert headers["Cache-Control"] == "no-store"
    assert "frame-ancestors 'none'" in headers["Content-Security-Policy"]
    stranger.get(new_entry_path(at.entry)).raise_for_status()
    assert client.get(home).status_code == 403


@pytest.mark.parametrize(("seconds", "status"), [(899, 200), (901, 403)])
def test_desk_login_url_expires_after_fifteen_minutes(at: Laptop, seconds: int, status: int) -> None:
    address = new_entry_path(at.entry)
    with time_machine.travel(at.entry.stat().st_mtime + seconds, tick=False):
        assert another_browser(at).get(address).status_code == status


def test_desk_cookie_is_httponly_samesite_strict_and_path_scoped(at: Laptop) -> None:
    cookie = at.http.get(new_entry_path(at.entry), follow_redirects=False).headers["Set-Cookie"]
    assert set(cookie.split("; ")[1:]) == {"HttpOnly", f"Path={HOME}", "SameSite=strict"}


def test_desk_rejects_wrong_host_origin_or_csrf_token(at: Laptop) -> None:
    client, home, token = at.http, f"{HOME}/", at.go("new/").field("csrfmiddlewaretoken")["value"]
    form = {"title": "Essai", "example": "referendum", "csrfmiddlewaretoken": token}
    for headers in (
        {"Host": "rebound.example"},
        {"Host": ADDRESS.replace("127.0.0.1", "localhost")},
        {"Origin": "https://other.example"},
        {"Origin": "http://127.0.0.1:1"},
        {"Origin": "null"},
        {"Sec-Fetch-Site": "same-site"},
        {"Sec-Fetch-Site": "cross-site"},
    ):
        assert client.get(home, headers=headers).status_code == 403, headers
        assert client.post(f"{home}new/", data=form, headers={"Origin": OWN} | headers).status_code == 403, (
            headers
        )
    assert client.post(f"{home}new/", data=form).status_code == 403
    expired = client.post(
        f"{home}new/", data=form | {"csrfmiddlewaretoken": "a" * 64}, headers={"Origin": OWN}
    )
    assert (expired.status_code, "This form has expired" in expired.text) == (403, True)
    assert not at.elections
    assert client.post(f"{home}new/", data=form, headers={"Origin": OWN}).url.path.endswith("/essai/ballots/")


def test_desk_serves_only_site_static_files_without_cookie(at: Laptop) -> None:
    assert another_browser(at).get("/static/site/emblem.svg").status_code == 200
    assert another_browser(at).get(f"{HOME}/files/desk.js").status_code == 403
    assert at.go("files/desk.js").response.headers["Content-Type"] == "text/javascript"
    for path in ("files/views.py", "nothing/", "elections/nothing/"):
        assert at.go(path).response.status_code == 404
        assert "This page does not exist" in at.alert
