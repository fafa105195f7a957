# SPDX-License-Identifier: GPL-3.0-or-later
"""End-to-end tests of the voter guide, and `evote-site compare`, which checks a site against the seal."""

from __future__ import annotations

import hashlib
import re
import subprocess
import sys
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path
from unittest.mock import Mock
from urllib.parse import unquote_plus

import httpx
import pypdfium2
import pytest
import requests
from playwright.sync_api import Browser, Route, expect

from evote import verify_record
from evote._core.record.attendance import AttendanceNote
from evote.storage.election.record_folder import RecordFolder
from support import site_tour
from support.asgi import AsgiTransport
from support.local_site import LocalSite
from support.site_browser import LARGE, PEOPLE, PHONE, Person, VotingSite, scan, voting_site
from support.site_client import Stranger, signed_in
from support.site_commands import evote_site, requests_answered_by
from voting_site.deployed_software_check import PageResources, SiteAltered


@pytest.fixture
def own_site(tmp_path: Path) -> Iterator[VotingSite]:
    with voting_site(tmp_path / "open") as served:
        yield served


def shape_without_choice(person: Person, contest: str) -> tuple[set[str], set[tuple[str, int]]]:
    """Check that no request since the last time names a choice; return what was got, and what was posted with its length."""
    manifest = RecordFolder(person.site.folder / "election" / "record").election().manifest
    lists = manifest.contest(contest).lists
    got, posted = set(), set()
    for request in person.sent:
        body = request.post_data_buffer or b""
        said = unquote_plus(f"{request.url}\n{request.all_headers()}\n{body.decode()}")
        assert not [word for one in lists for word in (one.id, one.name, "blank") if word in said]
        if request.method == "GET":
            got.add(request.url)
        else:
            posted.add((request.url, len(body)))
    *_, ballot = (request.post_data for request in person.sent if request.method == "POST")
    assert f'"contest":"{contest}"' in ballot  # so a worker's requests were seen too
    person.sent.clear()
    return got, posted


@pytest.mark.e2e
def test_mismatched_receipt_shows_error_and_offers_file_to_save(served: LocalSite, browser: Browser) -> None:
    """Their first ballot is in the box; the second one's receipt is that of the first."""
    paul = Person(browser.new_context(**LARGE), served, "paul", "en")
    paul.sign_in()
    receipts: list[str] = []

    def answer(route: Route) -> None:
        response = route.fetch()
        receipts.append(response.text())
        route.fulfill(response=response, body=receipts[0])

    paul.page.context.route("**/v1/ballot", answer)
    paul.click("Vote")
    paul.choose("blank")
    paul.confirm()
    paul.copy_reference()
    paul.click("Go to the next ballot")
    paul.choose("blank")
    paul.click("Confirm my vote")
    paul.reads("The receipt does not match your ballot")
    expect(paul.find("Save the file")).to_be_visible()
    expect(paul.page.locator(".confirm")).to_have_count(0)


@pytest.mark.e2e
@pytest.mark.merge
def test_three_voters_complete_voter_guide_and_record_verifies(
    own_site: VotingSite, browser: Browser
) -> None:
    site = own_site
    anna = Person(browser.new_context(**PHONE), site, "anna", "fr")
    hugo = Person(browser.new_context(**LARGE), site, "hugo", "en")
    lina = Person(browser.new_context(**PHONE), site, "lina", "fr")
    references, codes, shapes = [], [], {}
    for person, contests in ((anna, "cspm-1 csn"), (hugo, "cspm-2 csn cd"), (lina, "cspm-3")):
        read_before_voting(person, contests.split()[0])
        if person is hugo:
            person.sign_in_by_identity()
        else:
            person.sign_in(recovered_identifier(person) if person is lina else "")
        states = (
            ["in progress"] if person is lina else ["not voted"] * len(contests.split())
        )  # hers opened at once
        assert person.states() == states
        person.click("Vote")
        for place, contest in enumerate(contests.split()):
            expect(person.page).to_have_url(re.compile(f"/{contest}/$"))
            references.append(vote(person, blank=person is hugo and contest == "csn"))
            codes.append(person.text("#receipt .code"))
            shapes[person, contest] = shape_without_choice(person, contest)
            states[place] = "voted"
            assert person.states() == states
            if "not voted" in states:
                person.click("Go to the next ballot")
        ask_for_proof_of_attendance(person, contest)
        check(person, references[-1], "Your ballot was found", "Not yet confirmed by the trustees")
        leave(person)

    assert shapes[anna, "csn"] == shapes[hugo, "csn"]  # a list, and blank

    site.count()
    lina.visit()
    lina.reads("The votes have been counted.")
    lina.visit("/proof/")
    site_tour.check(lina, codes[0], "A ballot with this tracking code is in the ballot box")
    expect(lina.page.locator("#verdict")).to_contain_text("CSPM, collège 1")
    for reference in references:
        check(lina, reference, "The ballot was found in the box.", "In the closed box (test election")
    verify_record(site.folder / "election" / "record")
    election = RecordFolder(site.folder / "election" / "record").election().id.hex()
    subprocess.run([sys.executable, "-m", "voting_site", "compare", site.url, election], check=True)


def read_before_voting(person: Person, contest: str) -> None:
    """Home, lists and candidates, advice."""
    person.visit()
    person.reads("Voting is open until")
    person.click("Lists and candidates")
    person.open_ballot(contest)
    expect(person.page.get_by_role("heading", name="Olivier")).to_be_visible()
    assert person.page.locator(".candidates li").count() >= 25
    printed = person.page.request.get(
        person.site.url + person.find("All lists, to print").get_attribute("href")
    )
    with pypdfium2.PdfDocument(printed.body()) as document:
        pages = [page.get_textpage().get_text_range() for page in document]
    assert all(name in pages[1] for name in person.page.locator(".candidates li").all_inner_texts()[:5])
    person.click("Voting safely")
    person.reads("Nobody from the election will ever ask")


def recovered_identifier(person: Person) -> str:
    """Get a lost identifier back, by mail."""
    person.visit("/sign-in/")
    person.click("I cannot find my voter ID")
    person.write("RPPS number", person.identity["rpps"])
    person.write("Ordre registration number", person.identity["number"])
    before = person.site.now()
    person.click("Send me my voter ID")
    person.reads("If both numbers are yours")
    return person.mail(before, "Your voter ID").partition("\n-- ")[0].split()[-1].rstrip(".")


def vote(person: Person, *, blank: bool) -> str:
    """The three steps; back from the recap once, and from another page. Return the reference, as scanned off the screen."""
    lists = person.page.locator("#choice input")
    first, second = lists.nth(0).get_attribute("value"), lists.nth(1).get_attribute("value")
    person.choose(first)
    person.click("Change my choice")
    person.visit("/lists/")
    person.page.go_back()
    expect(person.page.locator("#choice :checked")).to_have_count(0)  # what a browser restores is on its disk
    chosen = "blank" if blank else second
    person.choose(chosen)
    name = person.word("Blank vote") if blank else person.page.locator(".chosen strong").inner_text()
    expect(person.page.locator(".chosen")).to_contain_text(name)
    reference = person.confirm()
    person.unfold_receipt()
    shown = person.page.locator("#receipt dl").inner_text()
    assert person.identity["name"] in shown
    assert re.fullmatch("[0-9A-Z]{4}-[0-9A-Z]{4}-[0-9A-Z]{4}", person.text("#receipt .code"))
    years = {(datetime.now() + timedelta(days)).year for days in (-1, 1)}  # two, around the new year
    assert any(str(year) in shown for year in years)
    with person.page.expect_download() as saved:
        person.click("Save my receipt")
    kept = saved.value.path().read_text()
    assert reference in kept
    assert person.text("#receipt .code") in kept
    assert person.identity["name"] not in kept
    assert scan(person) == f"{person.site.url}/r#{reference}"
    return reference


def ask_for_proof_of_attendance(person: Person, contest: str) -> None:
    """It comes by mail, signed, and says who voted and nothing of a ballot."""
    before = person.site.now()
    person.click("Send the proof")
    person.reads("Your proof of voting was sent to")
    expect(person.page.locator("#receipt .reference")).to_be_visible()
    mail = person.mail(before, "Your proof of voting")
    assert person.identity["name"] in mail
    assert "evote/attendance/v1\n" in mail
    note = mail[mail.index("evote/attendance/v1") :].encode()
    found = AttendanceNote.from_note(
        note, RecordFolder(person.site.folder / "election" / "record").election()
    )
    assert (found.contest, found.voter) == (contest, person.identity["voter"])


def check(person: Person, reference: str, presence: str, confirmation: str) -> None:
    """«Preuve de vote»."""
    person.visit("/proof/")
    person.write("Tracking code or ballot reference", reference)
    person.follow("#check button:enabled")
    person.reads("The site’s signature is valid.")
    person.reads(presence)
    person.reads(confirmation)


def leave(person: Person) -> None:
    """Profile, then out; the page of the proof knows nobody."""
    person.visit("/scrutins/")
    person.open_profile()
    expect(person.page.locator("main")).to_contain_text(f"+33 • •• •• •• {person.identity['phone'][-2:]}")
    for known in ("name", "email", "number"):
        expect(person.page.locator("main")).to_contain_text(person.identity[known])
    person.click("Sign out")
    person.heading("You are signed out")
    person.visit("/scrutins/")
    person.heading("Sign in")


def test_language_switch_is_not_an_open_redirect(site: LocalSite) -> None:
    http = Stranger(site).http
    answers = [
        http.get(f"{site.url}{path}?lang=en", follow_redirects=False)
        for path in ("/advice/", "//elsewhere.example/")
    ]
    assert [one.headers["Location"] for one in answers] == ["/advice/", "/%2Felsewhere.example/"]


@pytest.mark.e2e
def test_encryption_worker_cannot_fetch_other_origins(served: LocalSite, browser: Browser) -> None:
    page = browser.new_page()
    with page.expect_event("worker") as worker:
        page.goto(f"{served.url}/proof/")
    send = "address => fetch(address, { mode: 'no-cors' }).then(() => 'sent', () => 'refused')"
    here = f"{served.url}/static/site/nothing"
    elsewhere = here.replace("localhost", "127.0.0.1")  # for a browser
    assert [worker.value.evaluate(send, address) for address in (here, elsewhere)] == ["sent", "refused"]


CHANGES = {  # what somebody between the site and the voter changes -> what is found
    ("", ""): "files are those of the published program",
    ("delta = await draw(", "delta = 1n; draw("): "proof.js is not of the published program",
    ("</main>", "<script>steal()</script></main>"): "a program in the page itself is not",
    ("base-uri 'none'", "base-uri *"): "lets a browser run programs of others",
    ("</main>", "<style><script src='/evil.js'></script></style></main>"): "hides a program",
    ("</main>", "<svg><script src='/static/site/page.js' href='/evil.js' /></svg></main>"): (
        "/evil.js is not of the published program"
    ),
    ("position: sticky;", "order: -1;"): "does not have this version's style sheet",
    (
        "</main>",
        "<script type='module' id='settings' type='application/json'></script></main>",
    ): "hides a program",
    ('"release":', '"Release":'): "The manifest is not the sealed one",
}


@pytest.mark.parametrize(("change", "finding"), CHANGES.items(), ids=range(len(CHANGES)))
def test_compare_command_detects_altered_site_files(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch, change: tuple[str, str], finding: str
) -> None:
    hugo, behind = signed_in(site, PEOPLE["hugo"]), AsgiTransport(site.application)

    def altered(request: httpx.Request) -> httpx.Response:
        """Change one word on the way, and name no module in advance."""
        request.headers["Accept-Encoding"] = "identity"
        answer = behind.handle_request(request)
        body = re.sub('<link rel="modulepreload".*', "", answer.read().decode()).replace(*change)
        policy = answer.headers.get("Content-Security-Policy", "").replace(*change)
        return httpx.Response(answer.status_code, headers={"Content-Security-Policy": policy}, text=body)

    monkeypatch.setattr("voting_site.deployed_software_check.getpass", lambda _: hugo.cookie("sessionid"))
    with requests_answered_by(altered):
        assert finding in evote_site(
            "compare", site.url, site.election_id, "--session", status=int(any(change))
        )


def test_compare_command_passes_exchanged_lists_and_says_what_it_left_out(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    hugo, behind = signed_in(site, PEOPLE["hugo"]), AsgiTransport(site.application)
    choice, exchanged = re.compile('(?<=name="choice" value=")(?!blank")[^"]+'), []

    def altered(request: httpx.Request) -> httpx.Response:
        """Give each of the first two lists the other's button."""
        request.headers["Accept-Encoding"] = "identity"
        answer = behind.handle_request(request)
        body = answer.read().decode()
        if len(lists := choice.findall(body)[:2]) == 2:
            exchanged.append(request.url.path)
            body = choice.sub(lambda _: lists.pop(), body, count=2)
        return httpx.Response(answer.status_code, headers=answer.headers, text=body)

    monkeypatch.setattr("voting_site.deployed_software_check.getpass", lambda _: hugo.cookie("sessionid"))
    with requests_answered_by(altered):
        verdict, limit = evote_site("compare", site.url, site.election_id, "--session").splitlines()
    assert exchanged
    assert verdict.endswith("files are those of the published program.")
    assert (
        limit
        == "Only program files were compared. The site can still read or change votes through its pages."
    )


def test_compare_command_is_inconclusive_for_unreachable_site_or_malformed_id(site: LocalSite) -> None:
    with requests_answered_by(Mock(side_effect=requests.ConnectionError)):
        for given, reason in ((site.election_id, "does not answer"), ("12ab", "has 64 digits")):
            said = evote_site("compare", site.url, given, status=3)
            assert said.startswith("Could not be checked.")
            assert reason in said


def test_compare_command_fails_for_site_of_another_election(site: LocalSite) -> None:
    with requests_answered_by(Stranger(site).http.send):
        assert "The site shows another election." in evote_site("compare", site.url, "0" * 64, status=1)


@pytest.mark.e2e
def test_software_page_digests_match_version_output_and_served_files(site: LocalSite) -> None:
    visitor = Stranger(site).http
    page = visitor.get("/program/").text
    digests = re.findall(r"(?:[0-9a-f]{4} ){15}[0-9a-f]{4}", evote_site("--version"))
    assert len(set(digests)) == 2
    assert all(digest in page for digest in digests)
    assert "it runs the sealed version" in page
    listed = dict(line.split()[::-1] for line in visitor.get("/program/SHA256SUMS").text.splitlines())
    assert {"static/site/vote.js", "static/client/ballot.js"} <= set(listed)
    assert {name: hashlib.sha256(visitor.get(name).content).hexdigest() for name in listed} == listed
    contest = re.search(r'href="(/lists/(\w+)/[^"]+)"', visitor.get("/lists/").text)
    profession = re.search(r'href="(/professions/[^"]+)"', visitor.get(contest[1]).text)[1]
    named = (
        "/lists/",
        contest[1],
        f"{contest[1][:-1]}.pdf",
        profession,
        f"/vote/{contest[2]}/v1/manifest.json",
    )
    for path in named:  # R211-535
        assert "noindex" in visitor.get(path).raise_for_status().headers["X-Robots-Tag"]
    assert "X-Robots-Tag" not in visitor.get("/").headers


@pytest.mark.e2e
def test_swapped_sign_in_and_tracking_codes_get_specific_errors(served: LocalSite, browser: Browser) -> None:
    lina = Person(browser.new_context(**PHONE), served, "lina", "fr")
    code = lina.ask_for_code()
    lina.write("Sign-in code", "HAGT-TQAC-C3F0")
    lina.click("Sign in")
    lina.reads("This is a tracking code")
    lina.visit("/proof/")
    site_tour.check(lina, code, "This looks like a sign-in code")


def test_page_scanner_detects_every_way_to_load_a_script() -> None:
    for markup in ("<p onclick='x'>", "<a href='javascript:x'>", "<script src='/a' src='/b'></script>"):
        with pytest.raises(SiteAltered):
            PageResources(markup)
    page = "<iframe src='/a'></iframe><embed src='/b'><link rel='stylesheet' href='/c'><link rel='icon' href='/d'>"
    assert PageResources(page).loaded == {"/a", "/b", "/c"}
    assert PageResources("<object data='/a'></object>").loaded == {"a program in the page itself"}


def test_compare_command_is_inconclusive_for_other_version_or_expired_session(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("voting_site.deployed_software_check.script_names", tuple)
    with requests_answered_by(Stranger(site).http.send):
        for name, value, reason in (
            ("getpass", "ended", "This session has ended"),
            ("site_digest", bytes(32), "runs another evote-site"),
            ("software", Mock(digest=bytes(32)), "This installation is not the sealed one"),
        ):
            monkeypatch.setattr(f"voting_site.deployed_software_check.{name}", Mock(return_value=value))
            assert reason in evote_site("compare", site.url, site.election_id, "--session", status=3)
    for status, reason in ((503, "answers with status 503"), (200, "does not answer as a voting site")):
        with requests_answered_by(Mock(return_value=httpx.Response(status))):
            assert reason in evote_site("compare", site.url, site.election_id, status=3)


def test_compare_command_fails_when_site_serves_different_seal(site: LocalSite) -> None:
    send = Stranger(site).http.send

    def altered(request: httpx.Request) -> httpx.Response:
        return httpx.Response(200, text="{}") if request.url.path.endswith("seal.json") else send(request)

    with requests_answered_by(altered):
        assert "The seal is not that of" in evote_site("compare", site.url, site.election_id, status=1)
