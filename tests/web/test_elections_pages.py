# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages of `Elections`: who may read them, in which language, and that users' text stays text."""

from __future__ import annotations

import asyncio
import json
import re
import threading
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from unittest.mock import Mock, patch
from wsgiref.util import setup_testing_defaults

import httpx
import pytest
from starlette.applications import Starlette
from starlette.routing import Mount

from evote import KeyPolicy
from evote.manifest import Contest
from evote.web._hosting.screens import assets
from support.asgi import AsgiTransport
from support.embedded import MEMBERS, ORIGIN, URL, Host, host_site, hosting, page_of, sheet_of
from support.hosted import CLOSES, OPENS, START, hosted_draft
from support.waiting import DEADLINE

ROOT = Path(__file__).parents[2]
MARKUP = '<img src=x onerror="alert(1)">'


@pytest.fixture(scope="module")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Host]:
    """An open vote in which nobody votes, with markup in every text."""
    contest = Contest.of_lists(f"Council {MARKUP}", {f"A {MARKUP}": [f"B {MARKUP}"], "C": ["D"]}, seats=1)
    draft = hosted_draft(
        KeyPolicy.server_held(MARKUP), title=MARKUP, contests=[contest.replace(id="council")]
    )
    with hosting(tmp_path_factory.mktemp("votes"), contact=MARKUP, accent="#7a1f5c") as made:
        made.open(draft=draft, members=MEMBERS | {"1": f"Ada {MARKUP}"})
        yield made


def settings_of(response: httpx.Response) -> dict:
    return json.loads(page_of(response).find(id="settings").text)


@pytest.mark.parametrize("page", ["", "ballot/council/", "lists/council/", "proof/", "results/", "nowhere"])
def test_page_escapes_text_and_loads_only_its_own_files(host: Host, page: str) -> None:
    ada = host.browser("1")
    response = ada.get(f"agm/{page}")
    assert "&lt;img src=x" in response.text
    assert "<img src=x" not in response.text
    assert response.headers["Cross-Origin-Opener-Policy"] == "same-origin"
    assert response.headers["Cache-Control"] == "no-store"
    shown = page_of(response)
    sheet = sheet_of(ada, response)
    assert "--accent: #7a1f5c" in sheet.text
    assert sheet.headers["Cache-Control"] == "max-age=31536000"
    assert "#7a1f5c" in ada.get(ORIGIN + shown.img["src"]).text
    assert not shown.select("style, [style], [src^='data:'], [href^='data:']")
    sources = {
        word for one in response.headers["Content-Security-Policy"].split(";") for word in one.split()[1:]
    }
    assert sources == {"'self'", "'none'"}
    assert "Content-Encoding" not in response.headers
    for tag in shown.select("script[src], link[integrity]"):
        file = ada.get((tag.get("src") or tag["href"]).removeprefix("/votes/"))
        assert assets.sri_digest(file.content) == tag["integrity"]
    (font,) = re.findall(r'url\("([^"]+)"\)', sheet.text)
    assert ada.get(sheet.url.join(font)).status_code == 200


def test_host_is_asked_only_for_personal_pages_and_keeps_its_own(host: Host) -> None:
    ada = host.browser("1")
    host.asked.clear()
    for page in (
        "r",
        "proof/",
        "proof/units.json",
        "results/",
        "v1/election",
        "v1/keys.json",
        "trustee/",
        "",
        "v1/voter",
    ):
        assert ada.get(f"agm/{page}").status_code == (404 if page == "r" else 200)
    assert host.asked == ["/votes/agm/", "/votes/agm/v1/voter"]
    assert page_of(ada.get("agm/r")).find(id="reference")
    assert ada.get("https://club.example.org/votes-of-2020").text == "The host's own page"
    for path in (
        "",
        "other/",
        "other/v1/election",
        "other/trustee/",
        "AGM/",
        "agm/%ff",
        "agm/?é=%ff&lang",
        "_static/site/..%2Fassets.py",
    ):
        assert ada.get(path).status_code == (200 if "?" in path else 404), path
    assert ada.post("agm/").status_code == 405


def test_visitor_is_sent_to_sign_in_with_their_language(host: Host) -> None:
    visitor = host.browser()
    assert visitor.get("agm?lang=de").headers["Location"] == "/votes/agm/?lang=de"
    assert visitor.get("agm/?lang=de&x=1").headers["Location"] == "/login?next=/votes/agm/%3Flang%3Dde"
    assert visitor.get("agm/ballot/council/").headers["Location"] == "/login?next=/votes/agm/ballot/council/"
    assert visitor.get("agm/v1/voter").json()["error"] == "NotSignedIn"


def test_member_who_is_not_on_the_roll_gets_no_ballot(host: Host) -> None:
    stranger = host.browser("99")
    response = stranger.get("agm/ballot/council/", follow_redirects=True)
    assert response.status_code == 403
    assert "You are not on the roll" in response.text
    assert not page_of(response).select("#settings, #choice, .cards")
    assert stranger.post("agm/v1/slot", json={"contest": "council"}).json()["error"] == "NotEligible"


@pytest.mark.parametrize(("member", "label"), [("2", "Bo Duc"), ("3", None)])
def test_label_for_an_audit_is_the_voters_name_and_never_their_id(host: Host, member: str, label) -> None:
    page = page_of(host.browser(member).get("agm/ballot/council/"))
    assert page.find(id="opened").get("data-label") == label


def test_id_that_is_not_text_is_the_hosts_error(host: Host) -> None:
    app = host.votes.wsgi(host_site, authenticate=lambda _: 1)
    with pytest.raises(TypeError, match=r"authenticate returned int.*id on the roll as text"):
        httpx.Client(transport=httpx.WSGITransport(app)).get(f"{URL}/agm/")


def test_response_that_the_server_abandons_is_cancelled(host: Host) -> None:
    """As when a browser leaves during a download."""
    has_ended, environ = threading.Event(), {"PATH_INFO": "/votes/agm/proof/"}

    async def answer(_router, _scope, _receive, send) -> None:
        await send({"type": "http.response.start", "status": 200, "headers": []})
        try:
            await send({"type": "http.response.body", "body": b"first", "more_body": True})
        except asyncio.CancelledError:
            has_ended.set()
            raise

    setup_testing_defaults(environ)
    chunks = host.app(environ, lambda *_: None)
    with patch("evote.web.elections.router.Router.__call__", answer):
        assert next(chunks) == b"first"
    chunks.close()
    assert has_ended.wait(DEADLINE)


@pytest.mark.parametrize("path", ["revoke-proxy", "v1/ballot"])
def test_upload_that_is_cut_off_is_refused_at_once_also_on_a_unix_socket(host: Host, path: str) -> None:
    body, started = Mock(read=Mock(side_effect=[b"half", b"", b""])), []
    environ = {"REQUEST_METHOD": "POST", "PATH_INFO": f"/votes/agm/{path}", "CONTENT_LENGTH": "100"}
    environ |= {"wsgi.input": body, "SERVER_NAME": "", "SERVER_PORT": "None"}
    list(host.app(environ, lambda status, *_: started.append(status)))
    assert started == ["408 Request Timeout"]


def test_unexpected_failure_of_a_page_is_logged_by_its_class(host: Host, caplog) -> None:
    with patch("evote.web.elections.visit.render_screen", side_effect=KeyError("Ada")):
        assert host.browser().get("agm/proof/").status_code == 500
    assert [record.getMessage() for record in caplog.records] == ["A request failed: KeyError."]


def test_asgi_application_works_without_a_mount_and_with_a_coroutine(host: Host) -> None:
    async def member_of(request) -> str:
        return request.cookies["member"]

    browser = httpx.Client(
        transport=AsgiTransport(host.votes.asgi(authenticate=member_of)), cookies={"member": "2"}
    )
    assert "Bo Duc" in browser.get(f"{URL}/agm/").text
    assert browser.get(f"{URL}/agm/v1/voter").status_code == 200


def test_mount_at_another_path_than_the_url_is_logged(host: Host, caplog) -> None:
    app = Starlette(routes=[Mount("/polls", host.votes.asgi(authenticate=lambda _: "2"))])
    assert httpx.Client(transport=AsgiTransport(app)).get("https://club.example.org/polls/agm/").is_success
    assert "mounted elsewhere than at /votes/" in caplog.text


def test_language_is_the_chosen_one_or_the_browsers_best(host: Host) -> None:
    bo = host.browser("2", **{"Accept-Language": "pl, nl;q=0.5, de-CH;q=0.8, it;q=0"})
    page = page_of(bo.get("agm/"))
    assert (page.html["lang"], len(page.select("a[hreflang]"))) == ("de", 6)
    assert page_of(bo.get("agm/?lang=fr")).h1.text == "Bonjour Bo Duc"
    assert page_of(bo.get("agm/proof/")).html["lang"] == "fr"
    with hosting(host.folder, languages=["it", "es"]) as other:
        other.clock.now = OPENS
        assert page_of(other.browser("2").get("agm/?lang=de")).html["lang"] == "it"


def test_keys_for_a_carried_choice_last_only_as_long_as_the_visit(host: Host) -> None:
    first, second, other = (host.browser(member) for member in ("2", "2", "3"))
    a, again, b, c = (settings_of(one.get("agm/ballot/council/")) for one in (first, first, second, other))
    assert a == again
    assert {key for key in a if a[key] != b[key]} == {"draftKey", "credentialKey", "receiptKey"}
    assert {"place", "key"} <= {key for key in a if a[key] != c[key]}
    cookie = first.get("agm/").headers["Set-Cookie"]
    assert all(part in cookie for part in ("HttpOnly", "Secure", "Max-Age=600", "Path=/votes/agm/"))


def test_copied_ballot_is_reported_only_from_the_voters_own_page(host: Host, caplog) -> None:
    bo = host.browser("2")
    token = page_of(bo.get("agm/ballot/council/")).find("input", type="hidden")["value"]
    assert host.browser("3").post("agm/copied/", headers={"X-CSRFToken": token}).status_code == 403
    assert not caplog.text
    assert bo.post("agm/copied/", headers={"X-CSRFToken": token}).status_code == 204
    assert "was copied on its way" in caplog.text


def test_proxy_is_cast_by_its_holder_or_revoked_by_its_giver_and_both_may_finish_late(tmp_path: Path) -> None:
    with hosting(tmp_path) as host:
        vote = host.create()
        vote.office.allow_proxies(1)
        vote.office.add_proxy("1", "2")
        vote.submit()
        host.at(START)
        host.at(OPENS)
        ada, bo = host.browser("1"), host.browser("2")
        _, by_proxy = (
            link["href"].removeprefix("/votes/") for link in page_of(bo.get("agm/")).select(".cards .button")
        )
        page = bo.get(by_proxy)
        assert "by proxy for Ada Roy" in page.text
        assert page_of(page).find(id="opened")["data-label"] == "Ada Roy"
        assert (settings_of(page)["voter"], settings_of(page)["holder"]) == ("1", "2")
        assert host.browser("4").get(by_proxy).status_code == 303
        assert (
            "Bo Duc holds your proxy" in ada.post("agm/revoke-proxy", follow_redirects=True).text
        )  # without the token
        field = page_of(ada.get("agm/")).select_one("main form input")
        revoked = ada.post("agm/revoke-proxy", data={field["name"]: field["value"]}, follow_redirects=True)
        assert "has been revoked" in revoked.text
        assert bo.get(by_proxy).status_code == 303

        host.clock.now = CLOSES - 60
        bo.get("agm/")
        host.clock.now = CLOSES + 60
        assert "you can finish until" in bo.get("agm/").text
        assert "too late to start" in host.browser("4").get("agm/").text
        host.cast("2", "together")


def test_bundles_follow_from_their_sources() -> None:
    listed = (assets.FOLDER.with_name("bundles") / "sources.txt").read_text().split()
    digests = dict(zip(listed[1::2], listed[::2], strict=True))
    assert "clients/js/src/client.js" in digests
    stale = [
        name for name, digest in digests.items() if sha256((ROOT / name).read_bytes()).hexdigest() != digest
    ]
    assert stale == [], "Run ./scripts/generate.sh client."
