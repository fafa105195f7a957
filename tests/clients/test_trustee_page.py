# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees use `trustee.html` in real browsers, against a hosted election (RMT)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import json
import re
from collections.abc import Callable
from contextlib import ExitStack
from datetime import UTC, datetime
from pathlib import Path

import pytest

from evote import BallotBox, Choice, KeyPolicy
from evote._core.protocol import outcome_derivation
from evote.manifest import Contest
from evote.office.archive.purge import hold_purge
from support import webdriver
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.all_question_kinds import CHOSEN, CONTESTS, LIST_B, OTHERS
from support.browser_trustee import STORED, BrowserTrustee, ChromiumTab, WebDriverTab, seeded_secrets
from support.exposed_election import RARE_WEIGHTS, exposed_election
from support.hosted import CLOSES, CODE, GRACE_ENDS, OPENS, TRUSTEES, HostedElection, hosted_draft
from support.node import ROOT
from support.second_verifier import second_report
from support.site_browser import SPILLING, browser  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, hosted, serve, stack, visitor  # noqa: F401 - fixtures
from support.trustee_tour import assert_no_secret_leaks, count, make_key_and_seal, vote

pytestmark = pytest.mark.e2e

MARKUP = "<img src=x onerror=alert(1)> {name} & <b>"
ERASE = """sessionStorage.clear();
return new Promise((resolve) => (indexedDB.deleteDatabase("evote-trustee").onsuccess = () => resolve()));"""


def decryption_shares(hosted: HostedElection, trustee: str) -> list[Path]:
    posted = (hosted.folder / "inbox" / trustee).glob("*.json")
    return [file for file in posted if json.loads(file.read_bytes())["type"] == "evote/share"]


def count_with_bruno(hosted: HostedElection, alice: BrowserTrustee) -> None:
    hosted.play("bruno")
    alice.compare([alice.fingerprint(), None])
    alice.decrypt()
    alice.reads("Your part of the decryption is sent")
    hosted.play("bruno")


@pytest.mark.exhaustive
def test_whole_election_takes_at_most_twelve_screens_and_leaks_no_secret(
    tmp_path: Path,
    stack: ExitStack,
    serve: Callable,
    visitor: Visitor,
    axe: Path,
) -> None:
    """Two trustees use Chromium, one of them in French on a narrow screen, and one Firefox. Names hold markup."""
    contest = Contest.of_lists(MARKUP, {"Together": [MARKUP, "Second"], "Renewal": ["Third"]}, seats=1)
    policy = KeyPolicy.of({**TRUSTEES, "chloe": MARKUP}, threshold=2)
    draft = hosted_draft(
        policy, event=f"Vote {MARKUP}", title="Chess club", contests=[contest.replace(id="council")]
    )
    hosted = HostedElection.create(tmp_path / "server", draft)
    server = serve(hosted)
    alice = visitor(
        hosted, "alice", locale="fr-FR", timezone_id="Europe/Paris", viewport={"width": 390, "height": 800}
    )
    (tmp_path / "firefox").mkdir()
    firefox = WebDriverTab(stack.enter_context(webdriver.firefox(tmp_path / "firefox")))
    bruno = BrowserTrustee(firefox, hosted.link("bruno"), now=hosted.clock.now)
    firefox.run(seeded_secrets("bruno"))
    chloe = visitor(hosted, "chloe")
    committee, examined = (alice, bruno, chloe), []

    def examine(button: str) -> None:
        examined.append(button)
        assert not alice.count("img, b")
        assert not axe_faults(alice.tab.page, axe), button
        assert not alice.tab.run(SPILLING, 390), button
        assert alice.tab.run("return document.querySelector('main').contains(document.activeElement)"), button
        if button in ("join", "make-key", "sign-seal", "compare", "decrypt", "sign-minutes"):
            assert MARKUP in alice.text(), button
        if button in ("sign-seal", "sign-open", "decrypt", "sign-minutes"):
            assert f"Vote {MARKUP} – Chess club" in alice.text(), button
            assert "élection de test" in alice.text(), button
        if button == "sign-seal":
            assert re.search(r"Codes de vote\s+Non utilisés", alice.text())
            assert re.search(r"à \d+\sh\s\d\d \(heure de Paris\)", alice.text())
        if button == "decrypt":
            assert "Il n’y a que 3 bulletins" in alice.text()

    alice.seen = examine
    for trustee in committee:
        trustee.reaches("status")
        assert trustee.tab.run("return location.href") == hosted.url
    make_key_and_seal(hosted, committee)
    stores = [trustee.tab.run(STORED) for trustee in committee]
    vote(hosted, committee)
    count(committee)
    assert re.search(r"Together\s+2\s+Renewal\s+1\s+Blank\s+0", bruno.text())
    assert f"Elected from Together: {MARKUP}" in bruno.text()
    bruno.sign_minutes()
    bruno.reads("You have signed the minutes")
    chloe.add_remarks(f"I object. {MARKUP}")
    for trustee in committee:
        trustee.reads(f"I object. {MARKUP}")
        assert ("You have signed another version" in trustee.text()) == (trustee is bruno)
        trustee.sign_minutes()
    chloe.reads("the election has ended")

    assert max(trustee.screens for trustee in committee) <= 12
    assert len(examined) == 10
    assert hosted.office.verify().verified
    assert not second_report(hosted.office.record).findings

    stores += [trustee.tab.run(STORED) for trustee in committee]
    assert_no_secret_leaks(server, committee, stores)


def reload(trustee: BrowserTrustee) -> None:
    trustee.tab.page.reload()
    trustee.set_clock(trustee.now)


def erase_storage(trustee: BrowserTrustee) -> None:
    trustee.tab.run(ERASE)
    reload(trustee)
    trustee.paste_link()
    trustee.reaches("unlock")


def open_second_tab(trustee: BrowserTrustee) -> None:
    first = BrowserTrustee(trustee.tab)
    trustee.tab = ChromiumTab(first.tab.page.context.new_page())
    trustee.open()
    trustee.press("take-over")
    first.reaches("other-tab")
    first.tab.page.close()


@pytest.mark.exhaustive
@pytest.mark.parametrize("interrupt", [erase_storage, reload, open_second_tab])
def test_election_goes_on_after_an_interruption_at_each_screen_from_the_seal(
    hosted: HostedElection, serve: Callable, visitor: Visitor, interrupt: Callable
) -> None:
    """RMT-8, SHR-5. The code is miscopied each time, too."""
    server = serve(hosted.run_until("seal"))
    alice = visitor(hosted, "alice")

    def interrupt_at(screen: str) -> None:
        alice.reaches(screen)
        interrupt(alice)
        alice.write("code", CODE + "s")
        assert "does not open your key share" in alice.attempt("unlock")
        alice.unlock()

    interrupt_at("unlock")
    interrupt_at("seal")
    alice.reaches("seal")
    assert not re.search("Two separate groups|these weights", alice.text())
    hosted.play("bruno")
    alice.sign_seal()
    interrupt_at("open")
    alice.reads("Renewal")  # this visit has not shown the seal
    hosted.play("bruno")
    alice.sign_opening()
    alice.reads("The opening is signed")
    assert alice.text().count("Keep your link") == alice.text().count("for the count on") == 1
    assert "The count can begin" not in alice.text()
    vote(hosted, [alice])

    alice.open()
    alice.unlock()
    interrupt_at("fingerprints")
    alice.compare([None, None])
    interrupt_at("decrypt")
    alice.compare([None, None])
    alice.decrypt()
    alice.reads("Waiting for Bruno Petit and Chloé Durand")
    interrupt_at("decrypt")
    assert not decryption_shares(hosted, "alice")
    count_with_bruno(hosted, alice)
    interrupt_at("minutes")
    alice.sign_minutes()
    hosted.play("bruno")
    alice.end()
    alice.reads("the election has ended")
    assert server.received.count(b'"type":"evote/share"') == 1
    assert hosted.office.verify().verified


def test_second_box_is_refused_by_memory_and_then_by_its_fingerprint(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-11, SHR-5. After her count, the server shows Alice a box with other ballots."""
    server = serve(hosted.run_until("voting"))
    second = hosted.copy_to(tmp_path / "second").run_until("closing", votes=["renewal"] * 6)
    hosted.run_until("closing", votes=["together"])
    alice = visitor(hosted, "alice")
    alice.unlock()
    first = alice.fingerprint()
    hosted.play("bruno")
    alice.compare([first, None])
    alice.reads("There is only one ballot: the result will show how that person voted")
    alice.decrypt()
    alice.reads("Your part of the decryption is sent")

    alice.leave()
    server.hosted = second
    alice.open()
    alice.unlock()
    alice.reaches("refused")
    assert re.search("another box|contradicts", alice.text())

    erase_storage(alice)
    alice.reads("This browser has no memory of this election")
    alice.unlock()
    assert "Paste the fingerprint from Bruno Petit" in alice.attempt("compare")
    alice.write("fingerprint", alice.fingerprint()[:39])
    assert "is not whole" in alice.attempt("compare")
    alice.compare([alice.fingerprint(), first])
    alice.reaches("different-box")
    assert "Chloé Durand" in alice.text()
    alice.open()
    alice.unlock()
    alice.reaches("different-box")
    assert not second.exchange.status().signers
    alice.unfold("[value=paste-again]")
    alice.press("paste-again")
    alice.reaches("fingerprints")


def test_page_does_not_decrypt_early_or_without_its_memory(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-8, RMT-10."""
    serve(hosted.run_until("decryption", players=["alice", "bruno", "chloe"]))
    alice = visitor(hosted, "alice")
    alice.set_clock(CLOSES - 3600)
    alice.reads("clock and the server’s differ")
    alice.unlock()
    alice.reads("does not close until")
    assert not alice.count("#fingerprint")

    alice.set_clock(hosted.clock.now)
    alice.open()
    alice.unlock()
    alice.compare([None, None])
    alice.reaches("decrypt")
    alice.tab.run("""window.put = IDBObjectStore.prototype.put;
        IDBObjectStore.prototype.put = () => { throw new DOMException("", "QuotaExceededError"); };""")
    alice.decrypt()
    alice.wait_for("[value=retry]")
    assert "This browser cannot store" in alice.text()
    assert not decryption_shares(hosted, "alice")
    alice.tab.run("IDBObjectStore.prototype.put = window.put")
    alice.press("retry")
    alice.reads("Your part of the decryption is sent")
    assert decryption_shares(hosted, "alice")


def test_seal_warns_of_disjoint_quorums_and_of_every_rare_weight(
    tmp_path: Path, serve: Callable, visitor: Visitor
) -> None:
    """RMT-9."""
    alice = visitor(serve(exposed_election(tmp_path / "server")).hosted, "alice")
    alice.unlock()
    alice.reads("1 of Alice Martin, Bruno Petit and Chloé Durand")
    assert "Two separate groups of trustees could each decrypt" in alice.text()
    alice.tab.click(".notice summary", 0)
    assert re.findall(r"Weight (\d+): ", alice.text()) == list(map(str, RARE_WEIGHTS))
    alice.sign_seal()


def test_key_of_a_counted_election_is_not_sealed_again(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-22, against a server that has forgotten the key's first use."""
    server = serve(hosted.run_until("ready"))
    again = hosted.copy_to(tmp_path / "again")
    again.office.revise(again.office.draft.replace(title="Second round"))
    again.run_until("seal")
    alice = visitor(hosted.run_until("closing"), "alice")
    alice.unlock()
    count_with_bruno(hosted, alice)
    alice.leave()
    server.hosted = again
    alice.open()
    alice.unlock()
    alice.reaches("refused")
    assert "This key has already served" in alice.text()
    assert not again.exchange.status().signers


@pytest.mark.exhaustive
def test_resealing_names_the_void_id_and_the_old_election_is_not_counted(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-15."""
    server = serve(hosted.run_until("scheduled"))
    old, void = hosted.copy_to(tmp_path / "old").run_until("closing"), hosted.office.election.id.hex()
    hosted.exchange.unfreeze()
    hosted.office.revise(hosted.office.draft.replace(title="Corrected"))
    hosted.exchange.submit("A name was misspelt")
    alice = visitor(hosted.run_until("seal"), "alice")
    alice.unlock()
    alice.reads("A name was misspelt")
    assert void in alice.text().replace(" ", "")
    hosted.play("bruno")
    alice.sign_seal()
    assert alice.election_id() != void
    assert "Compare the id first" in alice.attempt("sign-open")
    alice.sign_opening()

    alice.leave()
    server.hosted = old
    alice.set_clock(old.clock.now)
    alice.open()
    alice.unlock()
    alice.reaches("refused")
    assert "another election" in alice.text()


def test_withdrawn_seal_no_longer_calls_the_election_id_void(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    serve(hosted.run_until("scheduled"))
    sealed = hosted.office.draft
    hosted.exchange.unfreeze()
    hosted.office.revise(sealed.replace(title="Corrected"))
    hosted.exchange.submit("A name was misspelt")
    alice = visitor(hosted.run_until("seal"), "alice")
    alice.unlock()
    alice.reads("former id is void")
    hosted.exchange.unfreeze()
    hosted.office.revise(sealed)
    hosted.exchange.submit()
    hosted.run_until("scheduled")
    alice.reads("The opening is signed")
    assert "void" not in alice.text()


@pytest.mark.exhaustive
def test_share_check_hold_alert_and_amendments(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """KEY-10, RMT-15, AMD."""
    serve(hosted.run_until("scheduled"))
    hosted.at(OPENS - 24 * 3600)
    hosted.exchange.hold(True)
    alice = visitor(hosted, "alice", timezone_id="UTC")
    alice.reads("put the opening on hold")
    alice.reads("This browser has no memory of this election")  # the record has her signatures
    alice.unlock()
    alice.reads("the committee can now see")
    assert (hosted.folder / "inbox" / "alice" / "checked.json").exists()

    roll = hosted.folder / "manifest.json"
    sealed = roll.read_bytes()
    roll.write_bytes(sealed.replace(b"Renewal", b"Removal"))
    hosted.at(OPENS - 20 * 3600)
    alice.reads("The server reports a problem")
    roll.write_bytes(sealed)
    hosted.exchange.hold(False)
    hosted.run_until("voting")
    alice.set_clock(hosted.clock.now)

    for propose, title in (
        (lambda: hosted.office.suspend(reason=MARKUP), "Suspend the vote"),
        (lambda: hosted.office.resume(reason=MARKUP), "Resume the vote"),
        (lambda: hosted.office.extend_vote(CLOSES + 3600, reason=MARKUP), "Extend the vote"),
        (lambda: hosted.office.replace_reference_key("stolen", reason=MARKUP), "Replace the key"),
    ):
        propose()
        alice.reads(title)
        assert MARKUP in alice.text()
        assert hosted.office.draft.event in alice.text()
        alice.sign_amendment()
        hosted.play("bruno")
        assert not hosted.exchange.status().act
        alice.reads("Voting is suspended" if title == "Suspend the vote" else "The vote is under way")
    assert hosted.office.election.timetable.closes == CLOSES + 3600

    ends = f"{datetime.fromtimestamp(GRACE_ENDS + 3600, UTC):%Y at %H:%M}"
    assert re.search(f"Come back for the count on [^.]*{ends}", alice.text())
    hosted.clock.now = CLOSES + 3601  # without `advance`, as if a voter were still connected
    alice.reads("The vote has closed, but voters who were connected may finish")
    assert ends in alice.text()


@pytest.mark.exhaustive
def test_saved_page_with_a_dealt_share_file_counts_and_destroys(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-14, KEY-12."""
    hosted.deal_on_laptop(store_shares=False)
    server = serve(hosted.run_until("closing"))
    saved = tmp_path / "trustee.html"
    saved.write_bytes((ROOT / "src" / "evote" / "web" / "trustee.html").read_bytes())
    alice = visitor(hosted, "alice", address=saved.as_uri())
    alice.write("link", alice.link[:-1])
    assert "not a whole link" in alice.attempt("link")
    alice.paste_link()
    alice.write("code", CODE)
    for file, mistake in (
        (saved, "not a share file"),
        (hosted.share_file("bruno"), "belongs to Bruno Petit"),
    ):
        alice.tab.choose("[name=share]", file)
        assert mistake in alice.attempt("unlock")
    alice.tab.page.get_by_role("button", name="Français").click()
    assert alice.text("h1") == "Saisissez votre code d’activation"
    alice.tab.page.get_by_role("button", name="English").click()
    alice.tab.choose("[name=share]", hosted.share_file("alice"))
    alice.press("unlock")  # the code has survived all this
    count_with_bruno(hosted, alice)
    alice.sign_minutes()
    hosted.play("bruno", "chloe")
    hold_purge(hosted.folder, "Case 12")
    alice.reads("The election is challenged")
    assert (alice.count("#announcement"), alice.count("[value=to-destroy]")) == (1, 0)
    hold_purge(hosted.folder, "")
    alice.destroy()
    alice.reads("Your statement is recorded")
    assert json.loads(hosted.read("inbox/alice/destroyed.json"))["method"] == "by-hand"
    stored = alice.tab.run(STORED.replace(", await caches.keys()", "").replace("{ ...sessionStorage }, ", ""))
    assert "evote/key-share" not in stored
    assert hosted.token("alice") not in stored
    assert b"['/'," not in server.received  # the server's own page was never loaded

    hosted.exchange.revoke_token("alice")
    alice.reads("This link is no longer valid")
    alice.tab.page.get_by_role("button", name="Use another link").click()
    alice.tab.page.get_by_text("This link is no longer valid").wait_for(state="detached")
    alice.link = hosted.link("chloe")
    alice.paste_link()
    alice.wait_for("[value=to-destroy]")  # Chloé still has her share
    assert alice.text("#seat") == "Trustee’s page"  # no share has vouched for a name


def test_roll_is_checked_against_the_seal_and_no_foreign_script_runs(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-9, ATT-8, RMT-13."""
    serve(hosted.run_until("opening"))
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        listed = box.export_attendance(actor="organiser", reason="For the trustees")
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.unfold("[name=list]")
    for content, outcome in ((listed, "Lines: 6"), (listed.replace(b"\n6,", b"\n7,"), "does not match")):
        (file := tmp_path / "list.csv").write_bytes(content)
        alice.tab.choose("[name=list]", file)
        alice.tab.page.get_by_role("button", name="Check the list").click()
        alice.reads(outcome)

    for injection in (
        "document.body.innerHTML = '<b>'",
        "document.body.append(Object.assign(document.createElement('script'), {text: 'window.ran = 1'}))",
        "new Worker(URL.createObjectURL(new Blob([''])))",
    ):
        assert alice.tab.run(f"try {{ {injection} }} catch (error) {{ return error.name }}") == "TypeError"


@pytest.mark.exhaustive
def test_questions_are_described_in_the_seal_and_in_the_minutes(
    tmp_path: Path, serve: Callable, visitor: Visitor
) -> None:
    """RMT-9: strike-outs, motions, a committee and grades."""
    colleges = {"titulaires": "Employees", "assemblee": "Managers"}
    contests = [CONTESTS[name].replace(title="Vote", college=college) for name, college in colleges.items()]
    hosted = HostedElection.create(tmp_path / "server", hosted_draft(contests=contests), voters=2)
    order = contests[0].questions[0].ids
    hosted.office.draw_by_hand(
        f"titulaires.{contests[0].questions[0].id}", order, witnesses=["Eve Blanc", "Paul Noir"]
    )
    serve(hosted.run_until("seal"))
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.reaches("seal")
    assert "drawn by hand, before Eve Blanc and Paul Noir" in alice.text()
    for question in (question for contest in contests for question in contest.questions):
        assert all(option.name in alice.text() for option in question.options)
    assert "They may strike out names." in alice.text()
    assert "Winning takes at least 2/3" in alice.text()
    assert "undefined" not in alice.text()

    alice.leave()
    hosted.run_until("voting")
    for contest, text in zip(contests, (CHOSEN["titulaires"], OTHERS["assemblee"]), strict=True):
        hosted.cast([Choice.from_text(text, contest)] * 2, contest=contest.id)
    hosted.at(GRACE_ENDS)
    hosted.run_until("minutes")
    alice.set_clock(hosted.clock.now)
    alice.open()
    alice.unlock()
    alice.reaches("minutes")
    assert re.search(rf"{LIST_B[0]}\s+0\s+2\s+{LIST_B[1]}\s+2\s+0", alice.text())
    assert re.search(r"Choice\s+Votes\s+Strike-outs", alice.text())
    assert re.findall(r"(?m)^Vote, (\w+)$", alice.text()) == ["Employees", "Managers"]
    for outcome in ("Elected from ", "Elected: ", "The answer is: Oui", "Median grade: Bien"):
        assert outcome in alice.text()


def test_minutes_with_another_winner_show_both_outcomes_and_are_signed_without_a_remark(
    hosted: HostedElection, serve: Callable, visitor: Visitor, monkeypatch: pytest.MonkeyPatch
) -> None:
    """RMT-9."""
    honest = outcome_derivation._apply_rule

    def elect_second(*arguments, **options):
        decided = honest(*arguments, **options)
        lists = [one.replace(elected=["Second"]) if one.elected else one for one in decided["lists"]]
        return decided | {"lists": lists}

    monkeypatch.setattr(outcome_derivation, "_apply_rule", elect_second)
    hosted.run_until("voting").cast(("together", "together"))
    hosted.at(GRACE_ENDS)
    serve(hosted.run_until("minutes"))
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.reaches("minutes")
    both = alice.tab.page.inner_text("#disagreements")
    assert re.search(r"(?s)evote verify.*Elected.*Second.*According to this page.*Elected.*First", both)
    alice.press("sign-minutes")
    alice.reads("You have signed the minutes")


@pytest.mark.exhaustive
def test_corrected_drawing_is_shown_beside_the_winner_and_can_be_signed(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """LOT-8."""
    hosted.run_until("voting").cast(("together", "renewal"))
    hosted.at(GRACE_ENDS)
    hosted.run_until("tie").office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])
    hosted.run_until("minutes").office.correct_drawing("council", ["together", "renewal"], reason="Misread")
    hosted.exchange.advance()
    serve(hosted)
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.reaches("minutes")
    for words in ("1. Together, 2. Renewal", "before Ada and Bea", "Misread", "ask these people"):
        assert words in alice.text()
    alice.press("sign-minutes")
    alice.reads("You have signed the minutes")


@pytest.mark.exhaustive
def test_tie_drawn_from_secrets_is_shown_with_its_announcement_and_can_be_signed(
    hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """LOT-8."""
    hosted.run_until("voting").cast(("together", "renewal"))
    hosted.at(GRACE_ENDS)
    lots = hosted.run_until("tie").office.drawing("council")
    for person in ("Ada", "Bea"):
        lots.commit(person, "")
    announced, _ = lots.announce()
    for person in ("Ada", "Bea"):
        lots.reveal(person, "")
    hosted.office.finish_drawing("council")
    serve(hosted.run_until("minutes"))
    alice = visitor(hosted, "alice")
    alice.unlock()
    alice.reaches("minutes")
    assert "from the secrets of Ada and Bea" in alice.text()
    assert announced.announced_digest().hex() in "".join(alice.text().split())
    alice.press("sign-minutes")
    alice.reads("You have signed the minutes")


def test_server_cannot_choose_the_election_id_or_whose_fingerprint_is_asked_for(
    tmp_path: Path, hosted: HostedElection, serve: Callable, visitor: Visitor
) -> None:
    """RMT-9, RMT-11."""
    serve(hosted.run_until("voting"))
    alice = visitor(hosted, "alice")
    page, other = alice.tab.page, HostedElection.create(tmp_path / "other").run_until("opening")
    page.route("**/record/seal.json", lambda route: route.fulfill(body=other.read("record/seal.json")))
    alice.press("show-id")
    alice.unlock()
    alice.reaches("refused")
    assert not alice.count("#election-id")
    page.unroute("**/record/seal.json")
    alice.press("retry")
    assert alice.election_id() == hosted.office.election.id.hex()

    lie = hosted.client("alice").get("state").json()
    page.route("**/v1/state", lambda route: route.fulfill(json=lie))
    hosted.run_until("closing")
    alice.set_clock(hosted.clock.now)
    lie.update(hosted.client("bruno").get("state").json(), mode="REAL")
    alice.reads("From Bruno Petit")
    assert "From Alice Martin" not in alice.text()
    assert alice.text("#seat") == "Alice Martin"
    assert page.locator("#mode").is_visible()


def test_proxy_that_drops_the_token_is_named_and_the_link_works_once_it_is_mended(
    hosted: HostedElection, stack: ExitStack, visitor: Visitor
) -> None:
    dropped = {b"authorization"}

    async def proxy(scope: dict, receive: Callable, send: Callable) -> None:
        headers = [header for header in scope.get("headers", ()) if header[0] not in dropped]
        await hosted.app({**scope, "headers": headers}, receive, send)

    stack.enter_context(hosted.serve(proxy))
    alice = visitor(hosted, "alice")
    alice.until(lambda: "the header Authorization" in alice.text("body") or alice.screen == "link")
    assert alice.screen != "link"
    assert "Check your connection" not in alice.text("body")
    dropped.clear()
    alice.until(lambda: "Alice Martin" in alice.text("body"))
    assert "the header Authorization" not in alice.text("body")
