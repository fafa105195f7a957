# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' pages of an election with voting codes (ELG). In the stage `letters`, Anna holds one proxy."""

from __future__ import annotations

import base64
import json
from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from evote._core.encoding.base64url import encode_base64url
from evote.box import BallotBox
from evote.encoding import decode_base64url
from support.accessibility import axe_faults
from support.embedded_site import on_both_hosts_if_exhaustive
from support.local_site import LocalSite
from support.site_browser import LARGE, PEOPLE, PHONE, SPILLING, Person, keeping
from support.site_client import Stranger, signed_in
from support.site_stages import FEW, issuer

Start = Callable[..., LocalSite]


@pytest.mark.e2e
@pytest.mark.parametrize("stage", ["open", "letters"])
def test_pages_mention_voting_code_only_where_one_is_needed(start_site: Start, stage: str) -> None:
    site = start_site(stage)
    visitor, anna = Stranger(site), signed_in(site, PEOPLE["anna"])
    visitor.code_of(PEOPLE["paul"])
    for path in ("/", "/advice/", "/proof/", "/sign-in/", "/sign-in/code/"):
        assert ("voting code" in visitor.visit(path).text) == (stage == "letters"), path
    assert ("voting code" in anna.visit("/scrutins/").text) == (stage == "letters")
    page = anna.visit(f"/scrutins/{site.place}/csn/").page
    assert bool(page.select("#voting-code")) == (stage == "letters")
    assert not page.select("form #voting-code, #voting-code[name], #voting-code[form]")
    assert page.select("#audit")
    assert not page.select(".commitment a, #opened a")


@pytest.mark.e2e
def test_key_that_encrypts_the_credential_lasts_one_session_and_fits_all_its_ballots(
    start_site: Start,
) -> None:
    site = start_site("letters")

    def keys() -> list[str]:
        anna = signed_in(site, PEOPLE["anna"])
        paths = {link["href"] for link in anna.visit("/scrutins/").page.select(".cards .buttons a")}
        return [
            json.loads(anna.visit(path).page.select_one("#settings").string)["credentialKey"]
            for path in paths
        ]

    first = keys()
    assert first == 4 * first[:1]
    assert first[0] not in keys()


@pytest.mark.e2e
def test_giver_is_told_to_ask_for_a_new_letter_and_cannot_revoke_on_the_site(start_site: Start) -> None:
    site = start_site("letters")
    giver = signed_in(site, FEW[0])
    giver.post(f"/proxy/{site.place}/revoke/").raise_for_status()
    text = giver.visit("/scrutins/").text
    assert "Anna Lemaire holds your proxy" in text
    assert "ask the election committee for a new letter" in text
    assert "Revoke my proxy" not in text


@pytest.mark.e2e
def test_marked_voter_is_told_whom_to_warn_and_gets_a_proof_of_voting(start_site: Start) -> None:
    site = start_site("letters")
    with BallotBox.open(site.election) as box:
        issuer().vote(box, "1001", "csn")
        note = encode_base64url(box.attendance_note("1001", "csn"))
    anna = signed_in(site, PEOPLE["anna"])
    for path in ("/scrutins/", f"/scrutins/{site.place}/csn/"):
        assert "never shown its receipt, tell the election committee" in anna.visit(path).text
    assert anna.http.get(anna.page.select_one(".attendance a")["href"]).content.startswith(b"%PDF")
    verdict = Stranger(site).visit(f"/attendance/?proof={note}").text
    assert "signature is valid" in verdict
    assert "does not show that their voting code was used" in verdict


def enter_code(person: Person, code: str) -> None:
    person.write("Voting code", code)
    person.click("Open my ballot")


@pytest.mark.e2e
@on_both_hosts_if_exhaustive
def test_voting_code_is_typed_once_for_all_ballots_and_proxies(
    serve_site: Start, browser: Browser, axe: str
) -> None:
    anna, code = (
        serve_site("letters").person(browser.new_context(**PHONE), "anna", "fr"),
        issuer().code("1001"),
    )
    if anna.site.is_embedded:
        anna.sign_in()
    else:
        sign_in_code = anna.ask_for_code()
        for typed in (code, code.replace("-", "").lower(), sign_in_code):  # the browser refuses the first two
            anna.write("Sign-in code", typed)
            anna.click("Sign in")
        anna.list_ballots()
        assert sum(one.method == "POST" and one.url.endswith("/code/") for one in anna.sent) == 1

    anna.click("Vote")
    mentions_sign_in = anna.word("It is not the sign-in code") in anna.page.text_content("#voting-code-hint")
    assert mentions_sign_in != anna.site.is_embedded
    enter_code(anna, code[:-1])
    anna.reads("This voting code is mistyped. Compare")
    enter_code(anna, issuer().code("1003"))
    anna.reads("This voting code is not yours")
    expect(anna.field("Voting code")).to_be_focused()
    assert axe_faults(anna.page, axe) == []
    assert anna.run(SPILLING, 390) == []
    anna.write("Voting code", code.lower())
    anna.page.keyboard.press("Enter")
    for ballots_left in (3, 2, 1, 0):
        anna.choose("blank")
        assert anna.page.locator("#voting-code").input_value() == ""
        anna.confirm()
        if ballots_left:
            anna.copy_reference()
            anna.reads("Copied")
            anna.click("Go to the next ballot")
    anna.heading("You have finished voting.")
    assert all(name.startswith("evote:receipt:") for name in anna.run("return Object.keys(sessionStorage)"))


def spellings(secret: bytes) -> list[bytes]:
    texts = [
        secret.hex(),
        encode_base64url(secret),
        base64.b64encode(secret).decode(),
        secret.decode("latin-1"),
    ]
    return [text.encode(coding) for text in texts for coding in ("latin-1", "utf-16-le")]


@pytest.mark.e2e
@on_both_hosts_if_exhaustive
def test_browser_with_unconfirmed_ballot_stores_neither_code_nor_key_nor_signature(
    serve_site: Start, browser: Browser, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    device, code, held = keeping(browser, tmp_path / "profile", **LARGE), issuer().code("1001"), []
    anna = serve_site("letters").person(device, "anna", "en")
    anna.sign_in()
    anna.open_ballot("csn")
    anna.reads("Open my ballot")
    enter_code(anna, code)
    anna.choose("blank")
    device.route("**/v1/ballot", held.append)
    anna.click("Confirm my vote")
    anna.wait_for(lambda: held)
    mark = held[0].request.headers["evote-mark"]
    assert held[0].fetch().ok
    assert [one for one in anna.sent if "evote-mark" in one.headers] == [held[0].request]

    kept = anna.run(
        """const { place, key } = JSON.parse(document.querySelector("#settings").textContent);
        return import(arguments[0]).then(({ Kept }) => new Kept(localStorage, place, key).read())
          .then((items) => items.map((one) => new TextDecoder().decode(one)));""",
        f"{anna.site.static}/site/kept.js",
    )
    assert kept == [held[0].request.post_data]
    assert anna.run("return Promise.all([indexedDB.databases(), caches.keys()])") == [[], []]
    assert anna.run("return Object.keys(sessionStorage)") == ["evote:credential"]
    assert anna.run("return localStorage.length") == 3  # with the two entries that the tabs share
    stored = anna.run("return JSON.stringify([localStorage, sessionStorage, history.state, name])")
    traces = [
        stored,
        str(device.cookies()),
        caplog.text,
        *(f"{one.url} {one.post_data}" for one in anna.sent),
    ]
    device.close()
    files = [path.read_bytes() for path in (tmp_path / "profile").rglob("*") if path.is_file()]
    everything = b"".join([*files, *map(str.encode, traces)])
    key = issuer().credential("1001")
    for secret in (
        code.encode(),
        code.replace("-", "").encode(),
        key._key.seed_bytes(),
        key.public,
        decode_base64url(mark),
    ):
        assert not [one for one in spellings(secret) if one in everything]


@pytest.mark.e2e
def test_idle_sign_out_erases_the_credential(serve_site: Start, browser: Browser) -> None:
    anna = Person(browser.new_context(**LARGE), serve_site("letters"), "anna", "en")
    anna.page.clock.install()
    anna.sign_in()
    anna.click("Vote")
    enter_code(anna, issuer().code("1001"))
    anna.tick("blank")
    assert anna.run("return sessionStorage.length") == 1
    anna.page.clock.fast_forward(605_000)
    anna.page.wait_for_url("**/signed-out/*")
    assert anna.run("return sessionStorage.length") == 0
