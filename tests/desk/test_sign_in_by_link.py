# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter's short way, in process: the link that signs in, assigned numbers, an only ballot, the audit setting."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from urllib.parse import urlsplit

import pypdfium2
import pytest
import zxingcpp
from django.apps import apps
from django.core import mail
from django.db import connection

from desk.test_hosted_election import MEMBERS, SUBMIT, TWO_LISTS, prepare_lists, prepare_meeting
from desk.test_voting_codes import give_keys, issuer_of
from support.desk_client import Desk
from support.django_in_process import texts
from support.form_client import Tab
from support.hosted_desk import BUREAU, HOURS, OPENS, Site, hosting, mails_to

REFUSED = "This link does not work"
WITHOUT_NUMBERS = b"Nom;Mail\nM7;\n" + b"".join(b"M%d;m%d@example.org\n" % (row, row) for row in range(1, 7))


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with hosting(tmp_path / "site") as running:
        yield running


def last_link(mailbox: str) -> str:
    return re.findall(r"https://\S+#\S+", "\n".join(mails_to(f"{mailbox}@example.org")))[-1]


def visit(site: Site, path: str) -> Tab:
    return Tab(site.desk.application).visit(f"https://vote.example.org/e/club/{path}")


def redeem(site: Site, link: str) -> Tab:
    address, _, secret = link.partition("#key=")
    tab = Tab(site.desk.application).visit(urlsplit(address).path)
    tab.page.find("input", attrs={"name": "key"})["value"] = secret  # as the page's script does
    return tab.press("Continue to the vote")


def voter_page(site: Site, name: str) -> Desk:
    return site.desk.visit("/e/club/help-desk/identifiers/").fill(number=name).press("Find the voter")


def without_numbers(site: Site) -> Desk:
    return prepare_meeting(site.desk).step("electors/").read(WITHOUT_NUMBERS).step("review/")


def test_link_opens_the_only_ballot_until_it_is_replaced(
    site: Site, caplog: pytest.LogCaptureFixture
) -> None:
    from voting_site.accounts.models import Account

    desk = prepare_meeting(site.desk)
    assert "Whoever gets the link can vote" in desk.step("bureau/").text
    preview = desk.choose(sign_in="link").step("invitation/").page.pre.text
    desk.step("review/").press(SUBMIT)
    manifest = site.look().office.election.manifest
    assert (manifest.sign_in, manifest.ballot_audit) == ("link", False)
    assert "The personal link alone" in desk.text
    assert "Download the voter IDs" not in desk.text
    link = last_link("m1")
    address, secret = link.split("#key=")
    assert f"{link}\nWhoever has this link" in mails_to("m1@example.org")[0]
    assert mails_to("m1@example.org") == [preview.replace("X" * 32, secret).replace("For …", "For M1")]
    assert "Hello M1" in redeem(site, link).text  # not open yet
    site.return_at(OPENS)
    voter = redeem(site, link)
    assert "Voter: M1" in voter.text
    assert not voter.page.select(".commitment, #opened")
    assert "used to sign in" in mail.outbox[-1].body
    assert "Hello M1" in voter.follow("My ballots").text

    account = Account.objects.get(link_digest=hashlib.sha256(secret.encode()).hexdigest())
    assert secret not in "".join(connection.connection.iterdump()) + caplog.text
    for wrong in ("", "0" * 32, secret[:-1], "é\0", account.identifier, account.link_digest):
        assert REFUSED in redeem(site, f"{address}#key={wrong}").text

    mail.outbox.clear()
    known, unknown = (
        visit(site, "recover/").fill(email=typed).press("Send me my link").text
        for typed in ("M1@example.org", "nobody@example.org")
    )
    assert (known, len(mail.outbox), last_link("m1")) == (unknown, 1, link)

    voter_page(site, "M1").fill(identity_check="call-back").press("Save, with a new link")
    assert REFUSED in redeem(site, link).text
    assert voter.visit(voter.path).path.endswith("/sign-in/")
    assert "Voter: M1" in redeem(site, last_link("m1")).text
    desk.press("Block the account")
    assert "This account is blocked" in redeem(site, last_link("m1")).text


def test_assigned_number_is_never_asked_for_and_a_password_can_be_replaced(site: Site) -> None:
    desk = without_numbers(site).choose(ballot_audit=True).press(SUBMIT)
    site.tick()
    overview = site.return_at(OPENS).path
    assert "number" not in mails_to("m1@example.org")[0] + visit(site, "").text
    identifier = last_link("m1").partition("#id=")[2]
    voter = visit(site, "sign-in/link/")
    assert (voter.path, voter.page.select("[name=number]")) == ("/e/club/sign-in/", [])
    voter.fill(identifier=identifier).press("Send me a sign-in code")
    assert (
        voter.fill(code=re.search(r"\d{8}", mail.outbox[-1].body)[0]).press("Sign in").page.select("#audit")
    )
    visit(site, "recover/").fill(email="m1@example.org").press("Send me my voter ID")
    assert identifier in mail.outbox[-1].body

    def letter() -> list[str]:
        return (
            desk.visit(overview).download("Download the voter IDs").decode().splitlines()[1].split(";")[-2:]
        )

    lost = letter()[1]
    voter_page(site, "M7").fill(identity_check="document").press("Save, with a new voter ID")
    assert "The password has changed too" in desk.text
    identifier, password = letter()
    voter = visit(site, "sign-in/").fill(identifier=identifier).press("Send me a sign-in code")
    assert "is wrong" in voter.fill(code=lost).press("Sign in").text
    assert "Voter: M7" in voter.fill(code=password).press("Sign in").text


def test_works_council_is_not_offered_the_link_and_is_refused_it(site: Site) -> None:
    full = TWO_LISTS | {"b0-0-0-people": "Ada Roy ; 31/05/1964", "b0-0-1-people": "Bo Duc ; 30/04/1970"}
    substitutes = {name.replace("b0", "b1"): value for name, value in full.items()}
    site.desk.begin("works-council").save(full | substitutes).save(HOURS).read(MEMBERS.encode())
    site.desk.step("bureau/").save(BUREAU)
    assert "Offer the ballot audit" in site.desk.step("bureau/").text
    assert not site.desk.page.select("[name=sign_in]")
    site.desk.field("stores_shares").attrs |= {"name": "sign_in", "value": "link", "checked": ""}
    assert "a link alone cannot" in site.desk.save().alert
    assert site.desk.office.draft.sign_in is None


@pytest.mark.e2e
def test_reminder_repeats_the_link_without_a_trace_and_proxies_keep_the_list(site: Site) -> None:
    from voting_site.accounts.models import Account

    desk = prepare_meeting(site.desk).step("proxies/").fill(limit=2).press("Save the limit")
    desk.read(b"Giver;Holder\n2;1\n").follow("Back to the review").choose(sign_in="link").press(SUBMIT)
    site.tick()
    site.return_at(OPENS)
    assert "You also vote in place of M2" in mails_to("m1@example.org")[0]
    link, stored = last_link("m3"), list(Account.objects.values())
    assert "You have 2 ballots" in redeem(site, last_link("m1")).text
    assert "Hello M2" in redeem(site, last_link("m2")).text
    mail.outbox.clear()
    desk.visit("/e/club/bureau/messages/reminder/").press("Send to the voters")
    site.tick()
    assert (last_link("m3"), list(Account.objects.values())) == (link, stored)
    assert "Do not forward it" in mail.outbox[-1].body
    desk.go("elections/club/")
    site.cast({"3": "comptes=yes comite=bo-duc"})
    assert "You have finished voting" in redeem(site, link).text


@pytest.mark.e2e
def test_link_stays_revoked_when_an_imported_address_changes_back(site: Site) -> None:
    from voting_site.accounts.models import Account
    from voting_site.office.account_import import stored_fields, sync_accounts
    from voting_site.votes import find_vote, using_vote

    prepare_meeting(site.desk).choose(sign_in="link").press(SUBMIT)
    site.tick()
    link, row = last_link("m1"), stored_fields(Account.objects.get(user__last_name="M1").user)
    for mailbox in ("new", "m1"):
        with using_vote(find_vote("club")):
            sync_accounts({"1": row | {"email": f"{mailbox}@example.org"}}, partial=True, complete=False)
        site.tick()
        assert REFUSED in redeem(site, link).text
        assert "Hello M1" in redeem(site, last_link(mailbox)).text


@pytest.mark.exhaustive
def test_resealing_with_the_other_sign_in_invites_again(site: Site) -> None:
    desk = prepare_meeting(site.desk).press(SUBMIT)
    for way, fragment in ((True, "#key="), (False, "#id=")):
        site.look().press("Return to preparation").choose(sign_in=way)
        desk.fill(reason="Another sign-in").press(SUBMIT)
        site.tick()
        assert fragment in last_link("m1")
    assert visit(site, "sign-in/link/").path == "/e/club/sign-in/"


@pytest.mark.e2e
def test_rehearsal_and_letter_have_links_that_work_only_in_their_vote(site: Site) -> None:
    desk = without_numbers(site).choose(sign_in="link").press("Start a rehearsal")
    made_up = desk.page.select_one("#trial a")["href"]
    assert "Confirm my vote" in redeem(site, made_up).text
    desk.step("review/").press(SUBMIT)
    assert "Download the voter IDs" in site.look().text  # M7 has no address
    with pypdfium2.PdfDocument(
        voter_page(site, "M7").press("Download the letter").response.content
    ) as letter:
        link = zxingcpp.read_barcodes(letter[0].render(3).to_pil())[0].text
    assert "Hello M7" in redeem(site, link).text
    assert REFUSED in redeem(site, link[:-32] + made_up[-32:]).text


@pytest.mark.e2e
@pytest.mark.merge
def test_letter_of_an_earlier_release_still_needs_the_number_given_apart(site: Site) -> None:
    desk = without_numbers(site).press(SUBMIT)
    (number,) = (int(voter.id) for voter in desk.office.voters() if voter.name == "M7")
    site.tick()
    import_module("voting_site.outbox.migrations.0005_early_closing_and_letters").keep_numbers(apps, None)
    table = site.look().download("Download the voter IDs").decode()
    identifier, password = table.splitlines()[1].split(";")[-2:]
    voter = visit(site, "sign-in/").fill(identifier=identifier).press("Send me a sign-in code")
    assert "One last step" in voter.fill(code=password).press("Sign in").text
    assert "does not match" in voter.fill(number=number + 1).press("Sign in").text
    assert "Hello M7" in voter.fill(number=number).press("Sign in").text
    assert "give it to the voter another way" in voter_page(site, "M7").text
    assert "is enough to sign in" not in desk.text


@pytest.mark.exhaustive
def test_link_by_text_message_signs_in_and_the_voting_code_is_still_asked_for(site: Site) -> None:
    roll = "Licence;Nom;Portable\n" + "".join(f"{row};M{row};063998000{row}\n" for row in range(1, 8))
    desk = prepare_lists(site.desk, {"key_holder": "server"}).step("electors/").read(roll.encode())
    give_keys(desk, issuer_of(desk)).choose(sign_in="link").press(SUBMIT)
    site.tick()
    (invitation,) = (text for phone, text in texts if phone.endswith("0001"))
    assert all(words in invitation for words in ("Do not forward it", "need the voting code"))
    site.return_at(OPENS)
    voter = redeem(site, re.search(r"https://\S+#\S+", invitation)[0])
    assert "Voter: M1" in voter.text
    assert '"needsCode": true' in voter.response.text
    assert "used to sign in" in texts[-1][1]


@pytest.mark.exhaustive
def test_server_held_vote_names_no_committee(site: Site) -> None:
    desk = prepare_meeting(site.desk)
    assert "committee" not in desk.text
    desk.choose(sign_in="link").press(SUBMIT)
    site.tick()
    site.return_at(OPENS)
    pages = [visit(site, path) for path in ("", "advice/", "proof/", "results/")]
    for tab in (*pages, redeem(site, last_link("m1")), voter_page(site, "M1")):
        assert (tab.response.status_code, "committee" in tab.text) == (200, False), tab.path
