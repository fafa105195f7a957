# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of voters: who was reached, corrections, and letters."""

from __future__ import annotations

import re
from unittest.mock import patch

import pypdfium2
import pytest
from django.core import mail
from django.test import override_settings

from support import site_stages
from support.outbox import refusing, send_due
from support.scripted_mail import bounce, scripted_imap
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer, signed_in
from support.text_gateways import gateway_in_process
from voting_site.demo import VOTERS
from voting_site.providers.outcomes import NotAuthorised, Report

ANNA, HUGO, LINA, PAUL = PEOPLE.values()
PAGE, SAVE = "/help-desk/identifiers/", "Save, with a new voter ID"


def invite(*wrong: str) -> None:
    from voting_site.mailings import control

    control.change_invitation(stage="scheduled", language="en")
    with refusing(*wrong):
        send_due()


def load(site, table: str = VOTERS, *options: str) -> None:
    (file := site.folder / "changed.csv").write_text(table, encoding="utf-8")
    site.manage("load_accounts", file, *options)


def find(page: Stranger, wanted: str) -> Stranger:
    return page.visit(PAGE).fill(number=wanted).press("Find the voter")


def identifier_mailed_to(site, address: str) -> str:
    return re.search(r"#id=(\w+)", site.mails_to(address)[-1].body)[1]


def organiser(site) -> Stranger:
    from django.contrib.auth.models import Permission, User

    User.objects.get(username="helper").user_permissions.add(
        Permission.objects.get(codename="prepare_elections")
    )
    page = Stranger(site)
    page.post("/office/sign-in/", follow=False, username="helper", password=site_stages.PASSWORD)
    return page.visit(PAGE)


@pytest.mark.e2e
def test_bounced_address_is_shown_corrected_logged_and_invited_again(site) -> None:
    load(site, VOTERS.replace("hugo@example.org", "hugo@exmaple.example"))
    invite("hugo@exmaple.example", PAUL["email"])
    page, stranger = officer(site, "helper").visit(PAGE), signed_in(site, HUGO)
    assert "exmaple.example Bounced (1)" in page.text
    assert "example.org Bounced (1) · Sent (2)" in page.text
    assert [link.text for link in page.page.select("dt a")] == ["Paul Besson", "Hugo Perrin"]
    assert "1002;Hugo Perrin;hugo@exmaple.example" in page.follow("Download the list").response.text
    assert "(550 5.1.1)" in page.visit(PAGE).follow("Hugo Perrin").text
    for typed, words in (
        ({"email": HUGO["email"]}, "Say how you checked"),
        ({"identity_check": "other"}, "Describe the check"),
        ({"evidence": "<b>Badge</b>", "phone": "01 42 34 56 78"}, "not a mobile number"),
        ({"phone": "", "email": "hugo"}, "Type one email address"),
    ):
        assert words in page.fill(typed).press(SAVE).text
    colleague = find(officer(site, "helper"), "hugo")
    assert "The voter ID was sent" in page.fill(email=HUGO["email"]).press(SAVE).text
    assert "nothing more was changed" in colleague.fill(identity_check="records").press(SAVE).text
    new = identifier_mailed_to(site, HUGO["email"])
    assert new not in (page.response.text + HUGO["identifier"])
    assert "have been replaced" in site.texts_to(HUGO["phone"])[-1]
    assert not stranger.is_signed_in()
    assert signed_in(site, HUGO | {"identifier": new})
    assert "Paul Besson" in page.follow("Next voter").text
    assert (
        "(helper) hugo@exmaple.example → hugo@example.org Another check, described below. <b>Badge</b>"
        in officer(site, "member").text
    )


@pytest.mark.e2e
def test_bounced_address_that_is_not_corrected_gives_way_to_the_mobile(site) -> None:
    invite(HUGO["email"])
    page = find(organiser(site), "hugo")
    assert "Download the letter" not in page.text
    page.fill(identity_check="records").press(SAVE)
    assert "#id=" in site.texts_to(HUGO["phone"])[-1]
    assert "Every voter’s invitation has been sent" in page.visit(PAGE).text


@pytest.mark.parametrize("language", ["en", "fr"])
def test_downloaded_list_is_corrected_and_read_back(site, language: str) -> None:
    invite(HUGO["email"], LINA["email"], PAUL["email"])
    page = organiser(site)
    listed = page.http.get("/help-desk/not-reached.csv", headers={"Accept-Language": language}).content

    def upload(data: bytes, source: str = "Personnel") -> str:
        return page.fill(table=("list.csv", data), source=source).press("Apply the corrections").text

    assert "Accounts corrected: 0." in upload(listed)
    fixed = listed.replace(b"hugo@", b"new@").replace(b"lina@", b"lina").replace(b"paul@", b"anna@")
    assert "say who supplied" in upload(fixed, "")
    assert "No voter has the number on line 5" in upload(fixed + b"9999;A;a@example.org;;\n")
    report = upload(fixed + b"1001;Anna;reached@example.org;;\n")
    for words in ("corrected: 1.", "(1003) – Type one email", "(1004) – Anna Lemaire has this address too"):
        assert words in report
    assert "or is on an earlier line: 5." in report
    abroad = "Numéro;Portable;Pays\n1003;639980001;Belgique\n1004;;\nTotal;2;".encode()
    for words in ("(1003) – The country of 639980001 is unclear", "new address: 3.", "line 4: Total 2"):
        assert words in upload(abroad)
    assert "Accounts corrected: 0." in upload(fixed)
    assert [message.to for message in mail.outbox] == [[ANNA["email"]], ["new@example.org"]]
    assert "own records. Personnel" in officer(site, "member").text


def test_another_voters_address_needs_a_note_and_is_pointed_out_to_the_bureau(site) -> None:
    page = find(officer(site, "helper"), "hugo").fill(email="Anna@example.org", identity_check="records")
    assert "Either type" in page.fill(remove="email").press(SAVE).text
    assert "could vote for both" in page.fill(remove="").press(SAVE).text
    page.fill(evidence="One household").press(SAVE)
    assert "Anna Lemaire has this address too" in officer(site, "member").text


@pytest.mark.e2e
def test_correction_outlasts_imports_until_the_table_has_something_new(site) -> None:
    from voting_site.accounts.models import Account

    def hugo() -> tuple:
        return Account.objects.values_list("user__email", "identifier").get(user__username="1002")

    invite()
    find(officer(site, "helper"), "1002").fill(email="new@example.org", identity_check="records").press(SAVE)
    corrected = "new@example.org", identifier_mailed_to(site, "new@example.org")
    for table in (VOTERS, VOTERS.replace("identifier", "unused"), VOTERS.replace("hugo@", "new@")):
        load(site, table)
        send_due()
        assert (hugo(), len(site.mails_to("new@example.org"))) == (corrected, 1)
    load(site, VOTERS.replace("hugo@", "third@"))
    send_due()
    assert hugo() == ("third@example.org", identifier_mailed_to(site, "third@example.org"))
    assert hugo()[1] not in (HUGO["identifier"], corrected[1])


def test_no_import_brings_back_a_replaced_identifier_but_a_new_one_is_taken(site) -> None:
    from voting_site.accounts.models import Account

    find(officer(site, "helper"), "1004").fill(identity_check="document").press(SAVE)
    without_paul = VOTERS[: VOTERS.index("1004,")]
    for table, *options in (
        [VOTERS.replace("identifier", "unused"), "--add"],
        [VOTERS, "--add"],
        [without_paul],
        [VOTERS],
    ):
        load(site, table, *options)
        assert not Account.objects.filter(identifier=PAUL["identifier"]).exists()
    load(site, VOTERS.replace(PAUL["identifier"], "CHOSEN99").replace("paul@", "new@"))
    assert signed_in(site, PAUL | {"identifier": "CHOSEN99"})


@pytest.mark.e2e
def test_pressing_resend_twice_on_one_page_sends_once(site) -> None:
    shown = (page := find(officer(site, "helper"), "1004")).response
    for _ in range(2):
        assert "The voter ID was sent" in page._show(shown).press("Resend the voter ID").text
    assert len(mail.outbox) == 1
    page.press("Resend the voter ID")
    assert len(mail.outbox) == 2


@pytest.mark.e2e
def test_search_ignores_accents_and_order_and_masks_addresses(site) -> None:
    load(site, VOTERS.replace("Anna Lemaire", "Éloïse Perrin-Noël"))
    page = officer(site, "helper")
    for typed in ("noel elo", "1001", "75/12345", "ANNA@example.org"):
        assert find(page, typed).page.h1.text == "Éloïse Perrin-Noël"
    assert ("an•••@example.org" in page.text, "00 00 01" in page.text) == (True, False)
    assert len(find(page, "perrin").page.select("dt a")) == 2
    assert all("No voter has" in find(page, typed).text for typed in ("%", "9" * 99))
    assert page.post("/help-desk/letters.pdf", batch="all-0").status_code == 403


@pytest.mark.e2e
def test_pages_are_the_same_before_and_after_a_voter_votes(site) -> None:
    invite()
    page = organiser(site)
    before = page.text, find(page, "lina").text
    signed_in(site, LINA)
    site_stages.cast(site.election, LINA["voter"], "cspm-3")
    assert (page.visit(PAGE).text, find(page, "lina").text) == before


def test_voter_whom_no_message_reaches_signs_in_by_letter_until_it_is_replaced(start_site) -> None:
    site = start_site(SEND_TEXT="none")
    load(
        site,
        VOTERS.replace(ANNA["email"], "")
        .replace("rpps", "rpps,Adresse postale")
        .replace("001\n", "001,1 rue A\n"),
    )
    page = organiser(site)
    assert all(words in page.text for words in ("Needs a letter (1)", "same channel: 4", "text messages: 1"))

    def letter(button: str) -> str:
        (only,) = pypdfium2.PdfDocument(page.press(button).response.content)
        return only.get_textpage().get_text_bounded()

    def signs_in(text: str) -> bool:
        voter = Stranger(site)
        voter.ask(re.search("ANNA7K2M|[A-Z]{11}", text)[0], ANNA["number"])
        return voter.enters(re.search(r"\d{4}( \d{4}){3}", text)[0])

    stale = page.response
    site.clock.shift(1)
    first = letter("Download the letters")
    page._show(stale)
    assert letter("Download the letters") == first
    assert ("1 rue A" in first, signs_in(first)) == (True, True)
    assert "Letter made" in find(page, "anna").text
    assert "Needs a letter" in page.fill(postal_address="2 rue B", identity_check="document").press(SAVE).text
    second = letter("Download the letter")
    assert (signs_in(first), signs_in(second), "2 rue B" in second) == (False, True, True)
    assert officer(site, "member").text.count("Anna Lemaire, letters made (helper)") == 3
    site.manage("mail_merge", site.folder / "secret.csv")
    assert (
        "voter IDs exported (by a command on the server) Voters concerned: 4" in officer(site, "member").text
    )


@pytest.mark.e2e
@pytest.mark.parametrize(("delivered", "label"), [(True, "Delivered"), (False, "Bounced")])
def test_mobile_is_invited_by_text_with_a_report_and_landline_needs_a_letter(
    start_site, delivered, label
) -> None:
    with gateway_in_process("brevo") as gateway:
        site = start_site(**gateway.environment, TEXT_PER_MINUTE="0")
        load(
            site,
            VOTERS.replace(ANNA["email"], "").replace(f"{HUGO['phone']},{HUGO['email']}", "01 42 34 56 78,"),
        )
        invite()
    (text,) = gateway.accepted
    assert (text.recipient, ANNA["identifier"] in text.text) == ("+33600000001", True)
    body, headers = gateway.report(text, delivered=delivered)
    Stranger(site).http.post(text.report_url, content=body, headers=headers)
    shown = officer(site, "helper").visit(PAGE).text
    assert all(words in shown for words in (f"+33 {label} (1)", "Needs a letter (1)", "same channel: 2"))


def test_bounce_from_the_mailbox_marks_the_voter_and_a_wrong_password_is_not_repeated(site) -> None:
    from voting_site.outbox import reports

    invite()
    reference = re.search("[0-9a-f]{32}", mail.outbox[0].extra_headers["Message-ID"])[0]
    answers = [
        [Report(reference, delivered=False, status="5.1.1", blames_address=True)],
        NotAuthorised("refused"),
    ]
    with (
        patch.object(reports, "reads_bounces"),
        patch("voting_site.outbox.status.reads_bounces"),
        patch.object(reports, "read_bounces", side_effect=answers) as reading,
    ):
        for _ in range(3):
            reports.collect_bounces()
            site.clock.shift(30)
        shown = officer(site, "helper").visit(PAGE).text
    assert reading.call_count == 2
    assert all(words in shown for words in ("Anna Lemaire 1001 Bounced", "cannot be read (refused)"))


def test_office_sees_bounces_that_are_our_fault_unclear_or_unmatched(site) -> None:
    from voting_site.outbox import reports, status
    from voting_site.outbox.models import Mailing

    invite()
    first, second = (message.extra_headers["Message-ID"] for message in mail.outbox[:2])
    inbox = [
        bounce(first).replace(b"5.1.1", b"5.7.26"),
        f"From: postmaster@example.org\n\nHuomio.\n\nMessage-ID: {second}\n".encode(),
        bounce("<replaced@example.org>"),
    ]
    with override_settings(BOUNCE_HOST="imap.example.org"), scripted_imap(inbox):
        for _ in range(2):
            reports.collect_bounces()
        shown = officer(site, "helper").visit(PAGE).text
        assert "Could not be sent (1) Unknown whether sent (1) Sent (2)" in shown
        assert all(words in shown for words in ("right: 1 (5.7.26)", "understand: 1.", "voter: at least 1."))
        reminder = Mailing.objects.create(kind="reminder")
        assert len(list(status.problems())) == 2  # the third might now tell who abstains
        reminder.delete()
        inbox.pop()
        reports.collect_bounces()
        assert len(list(status.problems())) == 2


def test_invitation_asks_for_the_ordre_number(site) -> None:
    invite()
    assert ("Ordre registration number" in mail.outbox[0].body, "RPPS" in mail.outbox[0].body) == (
        True,
        False,
    )
