# SPDX-License-Identifier: GPL-3.0-or-later
"""After the count: results, downloads, proofs of attendance, and the check that needs no network."""

from __future__ import annotations

import re
import tarfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree as ET

import pypdfium2
import pytest
import zxingcpp
from playwright.sync_api import Browser, Page, expect

from evote.box import BallotBox
from evote.record.reference import Receipt
from evote.trial.bureau import hold_tally
from evote.verify import audit_record
from support import honest_server as office
from support.browsing import PEOPLE, VotingSite, command, voting_site
from support.stranger import Stranger
from support.visitors import CONTEST, Visitor, cast, changed, words
from voting_site.pages.chamber import chamber


@dataclass(frozen=True)
class Counted:
    """An election whose record is ended.

    Attributes:
        site: Its site.
        kept: Receipt of a ballot that is in the log.
        lost: Receipt of one that the log lacks: it was cast into a copy of the box.
        early: The proof page as it was saved during the vote.
        nothing: The page of results at that time.
        refused: What `publish_results` said before the count.
        unpublished: The page of results after the count, before `publish_results`.
    """

    site: VotingSite
    kept: Receipt
    lost: Receipt
    early: bytes
    nothing: str
    refused: str
    unpublished: str


@pytest.fixture(scope="module")
def counted(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Counted]:
    """An election that is voted on, closed and counted while its site runs."""
    folder = tmp_path_factory.mktemp("site") / "counted"
    with voting_site(folder) as site, Visitor(site) as visitor:
        election = folder / "election"
        kept = cast(election, "1001")
        cast(election, "1003", "cspm-3", "cmh-inph-snam")
        lost = cast(office.copy(election, folder / "copy"), "1002", "csn")
        early, nothing = visitor.get("/proof/offline.html"), visitor.get("/results/").text
        with BallotBox.open(election) as box:
            box.close_vote()
        refused = command(site, "publish_results")
        hold_tally(election, workers=1)
        yield Counted(site, kept, lost, early.content, nothing, refused.stderr, visitor.get("/results/").text)


def test_results_are_shown_after_the_end_of_the_record(counted: Counted) -> None:
    assert "once the votes have been counted" in counted.nothing
    assert "The record is not ended" in counted.refused
    with Visitor(counted.site) as visitor:
        assert 'href="/results/"' in visitor.get("/").text
        page = visitor.get("/results/").text
        first, third = (words(page).split(f"CSPM, collège {college} Conseil")[1] for college in (1, 3))
        assert (
            "Turnout 100.0% Registered 1 Ballots cast 1 Blank votes 1 Vacant seats 5 Votes for lists: 0"
            in first
        )
        assert re.search(r"CMH – INPH – SNAM-HP 5 seats 1 vote, 100.0% Elected: ([^,]+, ){4}", third)
        assert 'aria-label="5 seats. CMH – INPH – SNAM-HP (5)"' in page
        assert all(f'id="{anchor}"' in page for anchor in re.findall('href="#([^"]+)"', page))
        assert 'record.tar"' not in counted.unpublished


def test_minutes_and_record_can_be_downloaded_and_verified(counted: Counted, tmp_path: Path) -> None:
    made = command(counted.site, "publish_results")
    assert made.returncode == 0, made.stderr
    with Visitor(counted.site) as visitor:
        files = re.findall(r'href="(/published/[^"]+)"', visitor.get("/results/").text)
        names = {address.rpartition("/")[2]: address for address in files}
        assert {"minutes-fr.pdf", "results.csv", "record.tar"} <= set(names)
        minutes = pypdfium2.PdfDocument(visitor.get(names["minutes-fr.pdf"]).content)
        assert "CSN, Médecine" in minutes[0].get_textpage().get_text_range()
        (tmp_path / "record.tar").write_bytes(visitor.get(names["record.tar"]).content)
    with tarfile.open(tmp_path / "record.tar") as archive:
        archive.extractall(tmp_path, filter="data")
    assert audit_record(tmp_path / "record").verified


SIGNED = "The signature is valid"


def test_a_saved_page_checks_references_without_a_network(
    counted: Counted, browser: Browser, tmp_path: Path
) -> None:
    with Visitor(counted.site) as visitor:
        late = visitor.get("/proof/offline.html").content
    kept, lost = counted.kept, counted.lost
    reference = str(kept.reference)
    wrong = changed(reference, -9)
    page = opened(browser, tmp_path / "early.html", counted.early)
    assert_verdict(page, reference, SIGNED, "This page was saved before voting closed")
    assert_verdict(page, wrong, "This reference is incomplete")
    page = opened(browser, tmp_path / "late.html", late)
    assert_verdict(page, reference, SIGNED, "The ballot was found in the box")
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
    assert_verdict(page, kept.code, "A ballot with this tracking code is in the ballot box")
    assert_verdict(page, lost.code, "No published ballot has this tracking code")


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
        expect(page.locator("main")).to_contain_text(text, timeout=60_000)


@pytest.mark.parametrize("seats", [1, 2, 12, 13, 120])
def test_every_seat_is_drawn_once_within_the_picture(seats: int) -> None:
    drawn = ET.fromstring(chamber([("1", "first")] * seats, "<A & B>", "seats"))
    _, _, width, height = map(int, drawn.get("viewBox").split())
    labels = {(int(one.get("x")), int(one.get("y"))) for one in drawn.findall("g/text")}
    assert len(labels) == seats
    assert all(0 < x < width and 0 < y < height for x, y in labels)
    assert drawn.get("aria-label") == "<A & B>"
    assert chamber([("1", "first")] * 121, "", "") == ""


def test_a_proof_of_attendance_is_a_pdf_that_anybody_can_check(counted: Counted) -> None:
    site, anna = counted.site, Stranger(counted.site)
    assert anna.enters(anna.code_of(PEOPLE["anna"]))
    (address,) = re.findall(r'href="([^"]+attendance\.pdf)"', anna.http.get("/scrutins/").text)
    pdf = anna.http.get(address).content
    assert anna.http.get(address.replace(CONTEST, "csn")).status_code == 404  # she did not vote there
    with pypdfium2.PdfDocument(pdf) as document:
        (page,) = document
        text = page.get_textpage().get_text_range()
        (link,) = (found.text for found in zxingcpp.read_barcodes(page.render(scale=3).to_pil()))
    assert all(
        told in text for told in ("Proof of attendance", "Anna Lemaire", "CSPM, collège 1", "Test election")
    )
    assert counted.kept.code not in text
    with BallotBox.open(site.folder / "election") as box:
        note = box.attendance_note("1001", CONTEST)
    forged = note.replace(b"\n1001\n", b"\n1002\n")
    with Visitor(site) as employer:

        def told_of(file: bytes) -> str:
            return words(employer.post("/attendance/", files={"file": ("proof", file)}).text)

        assert employer.get(address).url.path == "/sign-in/"
        for told in (words(employer.get(link).text), told_of(pdf), told_of(note.replace(b"\n", b"\r\n"))):
            assert "the person below has voted" in told
            assert "Name Anna Lemaire Number on the roll 1001" in told
        for told in (
            told_of(forged),
            *(words(employer.get(one).text) for one in (link[:-9], changed(link, -20))),
        ):
            assert "not a valid proof" in told
            assert "Perrin" not in told
        for unread in (b"", b"%PDF-1.4 a scan", bytes(2 << 20)):
            assert "could not be checked" in told_of(unread)
