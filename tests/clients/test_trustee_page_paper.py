# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page with paper votes: the sheets, the figures, a correction and the minutes (PAP-2, PAP-3)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

from pathlib import Path

import pytest

from clients.test_trustee_page_endings import download, examine, shares_made
from evote import BallotBox, encrypt_ballot
from evote.office.documents.paper_form import count_sheet
from support.accessibility import axe  # noqa: F401 - fixture
from support.browser_trustee import BrowserTrustee
from support.hosted import CLOSES, HostedElection
from support.paper import COUNT, ONE_MORE, ONLINE, PAPER, paper_at, paper_draft  # noqa: F401 - fixture
from support.site_browser import browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, serve, stack, visitor  # noqa: F401 - fixtures

pytestmark = pytest.mark.e2e

SWAPPED = COUNT.replace(questions=[COUNT.questions[0].replace(votes=[6, 8, 11])])


def begin_count(trustee: BrowserTrustee) -> BrowserTrustee:
    trustee.unlock()
    trustee.compare([None, None])
    trustee.wait_for("[value=decrypt]")
    return trustee


@pytest.mark.exhaustive
def test_one_trustee_prints_checked_sheets_in_two_screens(
    paper_at, serve, visitor: Visitor, axe: Path
) -> None:
    hosted = serve(paper_at("paper")).hosted
    alice = visitor(hosted, "alice")
    alice.unlock()
    assert "The names come from the server" in alice.print_sheets()
    closing = hosted.office.paper_status().closing
    assert alice.text("#sheets thead code").replace(" ", "") == closing.signed_bytes().hex()
    page = alice.tab.page
    marked = page.locator(".elector:has(.barred) th").all_text_contents()
    assert marked == sorted(f"Voter {number}" for number in range(1, 53))
    assert alice.count(".elector .free") == 68
    examine(alice, axe)
    page.emulate_media(media="print")
    assert (page.is_visible("#sheets"), page.is_visible("main")) == (True, False)
    page.emulate_media(media="screen")

    def print_with(roll: str) -> str:
        file = {"name": "roll.csv", "mimeType": "text/csv", "buffer": roll.encode("utf-16")}
        page.set_input_files("[name=own-roll]", file)
        return alice.print_sheets()

    roll = "voter_id;name\r\n" + "".join(f"{number};Voter {number}\r\n" for number in range(1, 121))
    assert not print_with(roll.replace("Voter 77", "Somebody"))
    alice.reads("ATT-10 77")
    assert "The names were checked" in print_with(roll)
    assert alice.screens == 2
    assert not list(hosted.folder.glob("inbox/*/sign-close.json"))

    lines = hosted.client("bruno").post("attendance").text
    exchanged = {"1": "120", "120": "1"}
    rows = {row[0]: row for row in (line.split(",") for line in lines.splitlines())}
    wrong = "".join(
        f"{','.join([*row[:5], rows[exchanged.get(voter, voter)][5], row[6]])}\n"
        for voter, row in rows.items()
    )
    bruno = visitor(hosted, "bruno")
    bruno.tab.page.route("**/attendance", lambda route: route.fulfill(body=wrong))
    bruno.press("to-sheets")
    bruno.unlock()
    bruno.reads("already fetched")
    assert not bruno.print_sheets()
    bruno.reads("ATT-9")


def test_sheets_name_holders_and_are_refused_if_a_used_proxy_is_hidden(
    tmp_path: Path, serve, visitor: Visitor
) -> None:
    hosted = HostedElection.create(tmp_path, paper_draft(proxy_limit=2))
    hosted.office.import_proxies([{"giver": giver, "holder": "1"} for giver in "34"])
    with BallotBox.open(hosted.run_until("voting").folder, clock=hosted.clock) as box:
        ballot = encrypt_ballot(box.public, box.slot("3", "council", holder="1"), ONLINE[0])
        box.cast("3", ballot.to_bytes(), holder="1")
    alice = visitor(serve(hosted.run_until("paper", votes=())).hosted, "alice")
    alice.unlock()
    sheets = alice.print_sheets()
    assert sheets.count("Proxy held by Voter 1 (1)") == 2
    for group in count_sheet(hosted.office.election.manifest, "council"):
        assert all(str(row.label) in sheets for row in group.rows), "the rows of the desk's form"
    lines = hosted.client("alice").post("attendance").text.splitlines()
    hidden = "\n".join(line.rpartition(",")[0] for line in lines)
    alice.tab.page.route("**/attendance", lambda route: route.fulfill(body=hidden))
    assert not alice.print_sheets()
    alice.reads("PRX-4")


def test_one_press_signs_and_decrypts_and_a_correction_shows_what_changed(
    paper_at, serve, visitor: Visitor, axe: Path
) -> None:
    hosted = serve(paper_at("paper")).hosted
    hosted.at(PAPER.ends)
    act = hosted.exchange.enter_paper([SWAPPED])
    alice = begin_count(visitor(hosted, "alice"))
    assert alice.text("#closing-digest").replace(" ", "") == act.closing.hex()
    assert alice.text("[value=decrypt]") == "Sign and decrypt"
    assert "Envelopes (28) and signatures (27) differ" in alice.text()
    assert not any(text in alice.text() for text in ("outnumber", "station opened before"))
    assert "then tick the box" in alice.attempt("decrypt")
    examine(alice, axe)
    alice.sign_paper_and_decrypt()
    alice.reads("You have signed the closing and the paper count.")
    assert not shares_made(hosted)
    hosted.play("bruno", steps=["sign"])
    alice.until(lambda: shares_made(hosted))
    hosted.play("bruno", steps=["decrypt"])
    alice.reaches("minutes")
    assert alice.screens == 4, "as many as without paper"
    assert "Paper ballots: 28. Their figures were signed by Alice Martin and Bruno Petit" in alice.text(
        "#paper-trust"
    )

    hosted.exchange.enter_paper(
        [COUNT.replace(station=63)], reason="B and C were swapped <b>", opened=CLOSES - 60
    )
    alice.reads("Before\tNow\nB\t8\t11\nC\t11\t8\n")
    examine(alice, axe)
    assert "very few envelopes" not in alice.text()
    assert "online (52) and on paper (69) outnumber the electors (120)" in alice.text()
    assert "station opened before the online vote was closed" in alice.text()
    assert "then tick the box" in alice.attempt("sign-correction")
    alice.sign_correction()
    hosted.play("bruno", steps=["sign"])
    alice.reaches("minutes")
    for text in (
        "Voted: 80",
        "A\t26\t6\t32",
        "B\t15\t11\t26",
        "Elected from A: A2 and A3",
        "were swapped <b>",
        COUNT.note,
    ):
        assert text in alice.text()
    examine(alice, axe)
    alice.sign_minutes()
    hosted.run_until("ended", players=("bruno", "chloe"))


def test_signer_is_warned_of_a_correction_that_reveals_a_vote(paper_at, serve, visitor: Visitor) -> None:
    """PAP-5."""
    hosted = serve(paper_at("minutes")).hosted
    hosted.exchange.enter_paper([ONE_MORE], reason="A postal vote is admitted.")
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.reads("differ by very few envelopes")


@pytest.mark.sample("True")
@pytest.mark.parametrize("is_away", [False, True])
def test_figures_replaced_after_the_press_need_another(
    paper_at, serve, visitor: Visitor, is_away: bool
) -> None:
    hosted = serve(paper_at("paper")).hosted
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper([SWAPPED])
    alice = begin_count(visitor(hosted, "alice"))
    alice.sign_paper_and_decrypt()
    alice.reads("Waiting for")
    if is_away:
        alice.tab.page.route("**/state", lambda route: route.abort())
        alice.reads("The server does not answer")
    hosted.exchange.enter_paper([COUNT])
    if is_away:
        hosted.play("bruno", "chloe", steps=["sign"])
        alice.tab.page.unroute("**/state")
    alice.reads("B\t11")
    assert ("another version" in alice.text()) != is_away
    assert not shares_made(hosted)
    alice.sign_paper_and_decrypt()
    alice.reads("decryption is sent" if is_away else "You have signed the paper count.")
    hosted.play("bruno", steps=["sign"])
    alice.until(lambda: shares_made(hosted))


@pytest.mark.exhaustive
def test_seal_and_postponement_state_the_paper_vote_and_a_checking_period_overlaps_it(
    tmp_path: Path, serve, visitor: Visitor
) -> None:
    hosted = HostedElection.create(
        tmp_path / "server", paper_draft(checking_minutes=15, regime="fr-works-council")
    )
    names = [("Ada", "Zola"), ("Zoé", "Abel"), *(("", f"Voter {number}") for number in range(1, 39))]
    hosted.office.import_roll(
        {"voter_id": number, "first_name": first, "name": last}
        for number, (first, last) in enumerate(names, 1)
    )
    alice = visitor(serve(hosted.run_until("seal")).hosted, "alice")
    alice.unlock()
    alice.reads("Polling station: from")
    alice.reads("they rest on the trustees’ signatures")
    alice.set_clock(CLOSES - 60)
    hosted.run_until("voting")
    alice.reads("to print the sheets")
    later = PAPER.replace(opens=PAPER.opens + 7200, ends=PAPER.ends + 7200)
    hosted.office.extend_vote(CLOSES + 7200, reason="An outage", paper=later)
    alice.reads("Postponed paper vote")
    alice.sign_amendment()
    hosted.play("bruno", steps=["sign"])
    alice.set_clock(later.ends)
    hosted.run_until("paper", votes=ONLINE[:6])
    alice.reaches("fingerprints")
    sheets = alice.print_sheets()
    assert all(
        text in sheets for text in ("Voted online", "signature on the outer envelope", "Annex the blank")
    )
    assert sheets.index("Abel, Zoé") < sheets.index("Voter 1") < sheets.index("Zola, Ada")
    alice.compare([None, None])
    alice.reads("publishes the online turnout")
    alice.decrypt()
    alice.reads("You have signed the closing.")
    hosted.play("bruno", steps=["sign"])
    alice.reads("does not decrypt until")
    listed = download(alice, "save-list", tmp_path)

    hosted.at(later.ends)
    hosted.exchange.enter_paper([COUNT])
    alice.reads("Sign the paper count")
    alice.sign_paper_and_decrypt()
    alice.reads("You have signed the paper count.")
    hosted.play("bruno", steps=["sign"])
    alice.tick("no-complaints")
    assert not shares_made(hosted)
    alice.tab.choose("[name=checking-list]", listed)
    alice.press("decrypt-checked")
    alice.until(lambda: shares_made(hosted))
