# SPDX-License-Identifier: GPL-3.0-or-later
"""After the count: results, downloads, proofs of attendance, and the check that needs no network."""

from __future__ import annotations

import json
import re
import shutil
import tarfile
from base64 import b64decode, b64encode
from collections.abc import Callable
from pathlib import Path
from xml.etree import ElementTree as ET

import pypdfium2
import pytest
import zxingcpp
from django.core.management import CommandError
from playwright.sync_api import Browser, Page, expect

from evote._core.record import paths
from evote._core.record.attendance import AttendanceNote
from evote._core.record.signed_acts import MinutesAct
from evote.ballot import Choice, encrypt_ballot
from evote.box import BallotBox
from evote.software import read_trustee_page
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record
from evote.web._hosting.screens.seat_chart import draw_seat_chart
from support.folders import DATA_ONLY
from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, changed, signed_in
from support.site_stages import (
    NOW,
    cast,
    close,
    count,
    receipt_in,
)


@pytest.mark.e2e
def test_results_are_not_shown_or_published_before_tally_is_finished(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("voted")
    assert "once the votes have been counted" in Stranger(site).visit("/results/").text
    close(site.folder)
    assert "once the votes have been counted" in Stranger(site).visit("/results/").text
    with pytest.raises(CommandError, match="The record is not ended"):
        site.manage("publish_results")


@pytest.mark.e2e
def test_results_page_shows_turnout_and_seats_after_tally(start_site: Callable[..., LocalSite]) -> None:
    site = start_site("counted")
    visitor = Stranger(site).visit("/").follow("See the results")
    adopted = RecordFolder(site.election / "record").read(paths.MINUTES, MinutesAct)
    assert adopted.signed_bytes().hex() in "".join(visitor.text.split())
    assert "(CSPM), by list" in visitor.text
    page = visitor.response.text
    first, third = (visitor.text.split(f"CSPM, collège {college} Conseil")[1] for college in (1, 3))
    assert "Turnout 100.0% Registered 1 Ballots cast 1 Blank votes 1 Vacant seats 5 Valid votes: 0" in first
    assert re.search(r"Cèdre – Saule 5 seats 1 vote, 100.0% Elected: ([^,]+, ){4}", third)
    assert 'aria-label="5 seats. Cèdre – Saule (5)"' in page
    assert all(f'id="{anchor}"' in page for anchor in re.findall('href="#([^"]+)"', page))
    assert 'record.tar"' not in page
    assert "Participation 100,0 %" in visitor.follow("Français").text


def test_each_seat_shows_the_letter_of_its_list(start_site: Callable[..., LocalSite]) -> None:
    page = Stranger(start_site("counted")).visit("/results/").page
    chart = page.find("svg", attrs={"aria-label": "5 seats. Cèdre – Saule (5)"})
    rows = chart.find_next("ol", class_="outcome").select("li")
    letters = {row.select_one(".rank + *").text: row.select_one(".rank").text for row in rows}
    assert "".join(letters.values()) == "ABCDE"
    assert [label.text for label in chart.select("text")][:5] == [letters["Cèdre – Saule"]] * 5


def test_publish_results_rejects_record_that_fails_verification(start_site: Callable[..., LocalSite]) -> None:
    site = start_site("counted")
    statement = min((site.election / "record" / "professions").iterdir())
    statement.unlink()
    statement.write_bytes(b"%PDF another")
    with pytest.raises(CommandError, match="The record is not verified"):
        site.manage("publish_results")
    assert not (site.election / "published").exists()


@pytest.mark.e2e
def test_minutes_and_record_can_be_downloaded_and_record_verifies(
    start_site: Callable[..., LocalSite], tmp_path: Path
) -> None:
    http = Stranger(start_site("published")).http
    files = re.findall(r'href="(/published/[^"]+)"', http.get("/results/").text)
    names = {address.rpartition("/")[2]: address for address in files}
    assert {"minutes-fr.pdf", "results.csv", "record.tar"} <= set(names)
    minutes = pypdfium2.PdfDocument(http.get(names["minutes-fr.pdf"]).content)
    assert "CSN, Médecine" in minutes[0].get_textpage().get_text_range()
    (tmp_path / "record.tar").write_bytes(http.get(names["record.tar"]).content)
    with tarfile.open(tmp_path / "record.tar") as archive:
        archive.extractall(tmp_path, **DATA_ONLY)
    assert audit_record(tmp_path / "record").verified
    (checker,) = re.findall(r'href="([^"]+trustee\.html)"', http.get("/results/").text)
    assert http.get(checker).content == read_trustee_page()


def test_unknown_tracking_code_names_the_contact_only_after_the_closing(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("voted")

    def answer() -> str:
        page = Stranger(site).visit("/proof/").response.text
        return page.partition('<section data-for="nothing"')[2].partition("</section>")[0]

    assert "contact" not in answer()
    close(site.folder)
    assert 'keep the receipt and contact the help desk (<a class="phone" href="tel:0800000000">' in answer()


def test_offline_check_page_embeds_log_only_after_closing(
    start_site: Callable[..., LocalSite],
) -> None:
    site = start_site("voted")

    def saved_files() -> dict[str, bytes]:
        visitor = Stranger(site).visit("/proof/offline.html")
        assert visitor.response.headers["Content-Disposition"].startswith("attachment")
        assert not visitor.page.select("script[src]:not([src^='data:']), link[href^='/']")
        (election,) = json.loads(visitor.page.find(id="settings").string)
        return {name: b64decode(data) for name, data in election["files"].items()}

    early = saved_files()
    assert set(early) == {"election", "seal.json", "manifest.json", "keys.json"}
    close(site.folder)
    log = {name: data for name, data in saved_files().items() if name not in early}
    assert len(log) == 4  # checkpoint, hashes, entries and the closing
    assert "record/close.json" in log
    assert log == {name: (site.election / name).read_bytes() for name in log}


SIGNED = "signature is valid"


@pytest.mark.e2e
def test_offline_check_page_verifies_ballot_references_without_network(
    start_site: Callable[..., LocalSite], browser: Browser, tmp_path: Path
) -> None:
    site = start_site("voted")
    early = Stranger(site).http.get("/proof/offline.html").content
    count(site.folder)
    late = Stranger(site).http.get("/proof/offline.html").content
    kept, lost = (receipt_in(site.folder, name) for name in ("kept", "lost"))
    reference = str(kept.reference)
    wrong = changed(reference, -9)
    page = opened(browser, tmp_path / "early.html", early)
    assert_verdict(page, reference, SIGNED, "This page was saved before voting closed")
    assert_verdict(page, wrong, "This reference is incomplete")
    assert_verdict(page, kept.code, "This page was saved before voting closed")
    page = opened(browser, tmp_path / "late.html", late)
    assert_verdict(page, reference, SIGNED, "The ballot was found in the box", "closed without signatures")
    assert_verdict(page, str(lost.reference), SIGNED, "This ballot is missing")
    assert_verdict(page, wrong, "This reference is incomplete")
    page.locator("#saved").set_input_files(
        {
            "name": "receipt.txt",
            "mimeType": "text/plain",
            "buffer": f"\ufeff{kept.code}\n{reference}\n".encode(),
        }
    )
    expect(page.locator("#verdict")).to_contain_text("The results are published")
    page.locator("#saved").set_input_files(
        {"name": "proof.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.7"}
    )
    expect(page.locator("#reference-error")).to_contain_text("This is a PDF")
    assert_verdict(
        page, kept.code, "A ballot with this tracking code is in the ballot box", "CSPM, collège 1"
    )
    assert_verdict(page, reference, "Personnels enseignants et hospitaliers", "France entière")
    assert_verdict(page, lost.code, "No ballot in the public ballot box has this tracking code")


@pytest.mark.e2e
def test_saved_page_catches_a_log_that_is_not_the_one_closed(
    start_site: Callable[..., LocalSite], browser: Browser, tmp_path: Path
) -> None:
    """CKP-1: the box that is closed holds another ballot in place of Hugo's."""
    site, other = start_site("voted"), tmp_path / "other"
    shutil.copytree(site.election, other / "election")
    receipt = cast(site.election, "1002", "csn")
    cast(other / "election", "1002", "csn")
    with BallotBox.open(site.election) as box:
        box.publish(forced=True)
    record = site.election / "record"
    files = [record / "checkpoint", *(path for path in (record / "tile").rglob("*") if path.is_file())]
    early = b",".join(  # the log as it was before the closing
        b'"record/%b":"%b"' % (path.relative_to(record).as_posix().encode(), b64encode(path.read_bytes()))
        for path in files
    )
    count(site.folder)
    close(other)
    closing = site.election / "record" / "close.json"
    honest = Stranger(site).http.get("/proof/offline.html").content
    carried = b64encode(closing.read_bytes())
    swapped = honest.replace(carried, b64encode((other / "election" / "record" / "close.json").read_bytes()))
    withheld = honest.replace(b'"record/close.json"', b'"nothing"')
    for data, verdict, untold in (
        (honest, "In the closed box (test election", "Not yet confirmed"),
        (withheld, "Your ballot could not be confirmed", "was found"),
        (
            honest.replace(carried, b64encode(b'{"type":"evote/close","version":1}')),
            "This ballot box failed a security check",
            "was found",
        ),
        (swapped, "This ballot box failed a security check", "was found"),
    ):
        for typed in (str(receipt.reference), receipt.code):
            page = opened(browser, tmp_path / "saved.html", data)
            assert_verdict(page, typed, verdict)
            assert untold not in page.locator("#verdict").inner_text()
    page = opened(
        browser, tmp_path / "saved.html", re.sub(rb'"record/checkpoint": ?"[^"]*"', early, withheld)
    )
    assert_verdict(page, str(receipt.reference), "Your ballot could not be confirmed")


@pytest.mark.e2e
def test_ballot_is_not_shown_as_counted_when_contest_result_is_withheld(
    start_site: Callable[..., LocalSite], browser: Browser, tmp_path: Path
) -> None:
    site = start_site("questions")
    with BallotBox.open(site.election) as box:
        voter = "w0"
        choice = Choice.from_text("hidden=a,b", box.public.manifest.contest("secret"))
        receipt = box.cast(voter, encrypt_ballot(box.public, box.slot(voter, "secret"), choice).to_bytes())
    count(site.folder)
    page = opened(browser, tmp_path / "late.html", Stranger(site).http.get("/proof/offline.html").content)
    assert_verdict(
        page, str(receipt.reference), "The ballot was found in the box", "Too few ballots were cast"
    )
    assert "Counted" not in page.locator("#verdict").inner_text()


def opened(browser: Browser, file: Path, data: bytes) -> Page:
    """Open a saved page without a network."""
    file.write_bytes(data)
    context = browser.new_context(offline=True)
    page = context.new_page()
    page.on("pageerror", lambda error: pytest.fail(str(error)))
    page.goto(file.as_uri())
    return page


def assert_verdict(page: Page, typed: str, *texts: str) -> None:
    page.locator("#reference").fill(typed)
    page.get_by_role("button", name="Check", exact=True).click()
    for text in texts:
        expect(page.locator("main")).to_contain_text(text)


@pytest.mark.parametrize("seats", [1, 2, 12, 13, 120])
def test_seat_chart_draws_every_seat_once_within_bounds(seats: int) -> None:
    drawn = ET.fromstring(draw_seat_chart([("1", "first")] * seats, "<A & B>", "seats"))
    _, _, width, height = map(int, drawn.get("viewBox").split())
    labels = {(int(one.get("x")), int(one.get("y"))) for one in drawn.findall("g/text")}
    assert len(labels) == seats
    assert all(0 < x < width and 0 < y < height for x, y in labels)
    assert drawn.get("aria-label") == "<A & B>"
    assert draw_seat_chart([("1", "first")] * 121, "", "") == ""


def test_proof_of_voting_pdf_is_publicly_verifiable(start_site: Callable[..., LocalSite]) -> None:
    site = start_site("counted")
    anna = signed_in(site, PEOPLE["anna"])
    (address,) = re.findall(r'href="([^"]+attendance\.pdf)"', anna.http.get("/scrutins/").text)
    pdf = anna.http.get(address).content
    assert anna.http.get(address.replace("cspm-1", "csn")).status_code == 404  # she did not vote there
    with pypdfium2.PdfDocument(pdf) as document:
        (page,) = document
        text = page.get_textpage().get_text_range()
        (link,) = (found.text for found in zxingcpp.read_barcodes(page.render(scale=3).to_pil()))
    assert all(
        told in text for told in ("Proof of voting", "Anna Lemaire", "CSPM, collège 1", "Test election")
    )
    assert receipt_in(site.folder, "kept").code not in text
    with BallotBox.open(site.election) as box:
        note = box.attendance_note("1001", "cspm-1")
    forged = note.replace(b"\n1001\n", b"\n1002\n")
    employer = Stranger(site)

    def told_of(file: bytes) -> str:
        return employer.visit("/attendance/").fill(file=("proof", file)).press("Check").text

    assert employer.visit(address).path == "/sign-in/"
    for told in (employer.visit(link).text, told_of(pdf), told_of(note.replace(b"\n", b"\r\n"))):
        assert "the person below has voted" in told
        assert "Name Anna Lemaire Number on the roll 1001" in told
    for told in (told_of(forged), *(employer.visit(one).text for one in (link[:-9], changed(link, -20)))):
        assert "not a valid proof" in told
        assert "Perrin" not in told
    for unread in (b"", b"%PDF-1.4 a scan", bytes(2 << 20)):
        assert "could not be checked" in told_of(unread)


def test_proof_of_voting_email_attaches_pdf_and_signed_note(start_site: Callable[..., LocalSite]) -> None:
    site = start_site("voted")
    anna = signed_in(site, PEOPLE["anna"]).visit("/scrutins/")
    assert "Your proof of voting was sent to" in anna.press("Send the proof").text
    sent = site.mails_to("anna@example.org")[-1]
    (_, pdf, _), (_, note, _) = sent.attachments
    assert (sent.subject.partition(":")[0], pdf[:4]) == ("[Test] Your proof of voting", b"%PDF")
    found = AttendanceNote.from_note(note.encode(), RecordFolder(site.election / "record").election())
    assert (found.voter, found.contest, found.minute) == ("1001", "cspm-1", NOW)
    assert anna.post(f"/scrutins/{site.place}/csn/attendance/").status_code == 404
