# SPDX-License-Identifier: GPL-3.0-or-later
"""Organisers' recovery codes, resets and invitations."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from django.core import mail
from django.core.management import call_command
from django_otp.oath import totp

from support.form_client import Tab
from support.hosted_desk import DAY, HOUR, START, Site, hosting, mails_to
from support.outbox import send_due

FIRST, SECOND = "organiser@ateliers.example", "second@ateliers.example"
OLD, NEW = "chosen at the first sign-in", "another long password"
HOME, SIGN_IN, SAVE = "/office/desk/", "/office/sign-in/", "Save and sign in"


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with hosting(tmp_path) as running:
        yield running


def tab_at(site: Site, address: str) -> Tab:
    return Tab(site.desk.application).visit(address)


def mailed_link(address: str) -> str:
    send_due()
    return re.findall(r"https://[^/\s]+(\S+/[0-9a-f]{32}/)", " ".join(mails_to(address)))[-1]


def ask_reset(site: Site, name: str) -> Tab:
    return tab_at(site, "/office/reset/").fill(name=name).press("Email me a link")


def reset_page(site: Site, address: str) -> Tab:
    ask_reset(site, address)
    return tab_at(site, mailed_link(address))


def key_on(tab: Tab) -> bytes:
    return base64.b32decode(tab.page.find(id="authenticator-key").text.replace(" ", ""))


def with_new_credentials(tab: Tab) -> Tab:
    return tab.fill(password=NEW, password_again=NEW, code=f"{totp(key_on(tab)):06}")


def codes_on(tab: Tab) -> list[str]:
    return [code.text for code in tab.page.select(".recovery-codes code")]


def act(site: Site, button: str, password: str = OLD, **typed: str) -> Tab:
    """Press a button on the first organiser's page of organisers."""
    tab = site.desk if site.desk.path.endswith("/organisers/") else site.desk.go("organisers/")
    passwords = {field["name"]: password for field in tab.page.select("[type=password]")}
    return tab.fill(passwords | typed).press(button)


def invite(site: Site) -> str:
    act(site, "Email the invitation", invite=SECOND)
    return mailed_link(SECOND)


def join(site: Site) -> tuple[Tab, bytes]:
    key = key_on(tab := tab_at(site, invite(site)))
    return with_new_credentials(tab).press("Create my account"), key


def test_address_signs_in_whatever_its_case(site: Site) -> None:
    key, typed = join(site)[1], {"username": SECOND.title(), "password": NEW}
    tab = tab_at(site, SIGN_IN).fill(typed, code=f"{totp(key, drift=1):06}").press("Sign in")
    assert tab.path == HOME
    assert "or the authenticator code is wrong" in tab_at(site, SIGN_IN).fill(typed).press("Sign in").text


@pytest.mark.parametrize("host", ["", "//localhost:1"])
def test_sign_in_leads_on_to_a_linked_election_of_this_site_only(site: Site, host: str) -> None:
    key, wanted = join(site)[1], f"{host}{HOME}elections/club/"
    tab = tab_at(site, f"{SIGN_IN}?next={wanted}")
    tab.fill(username=SECOND, password=NEW, code=f"{totp(key, drift=1):06}").press("Sign in")
    assert tab.path == (HOME if host else wanted)


def test_sign_in_leads_back_to_any_page_of_this_site_and_to_no_other(site: Site) -> None:
    def lands_at(wanted: str) -> str:
        answer = site.desk.http.get("/office/", params={"next": wanted}, follow_redirects=False)
        return answer.headers["Location"]

    for wanted in (f"{HOME}elections/club/ballots/?ballot=a", "/e/club/bureau/messages/reminder/"):
        assert lands_at(wanted) == wanted
    for wanted in (
        "https://localhost:1/",
        "/\\localhost:1",
        "///localhost:1",
        "/\t/localhost:1",
        "sign-out",
        HOME,
    ):
        assert lands_at(wanted) == f"{HOME}?signed-in"
    # A button's address leads to its election.
    assert site.desk.begin("lists").step("second-round/").path == f"{HOME}elections/essai/"


def is_dead(site: Site, link: str) -> bool:
    return tab_at(site, link).response.status_code == 404


def test_reset_needs_a_second_proof_works_once_and_ends_other_sessions(site: Site, tmp_path: Path) -> None:
    codes = codes_on(site.desk.visit("/office/"))
    assert (len(set(codes)), codes_on(site.desk.visit("/office/"))) == (6, [])
    link = (tab := reset_page(site, FIRST)).path
    stored = b"".join(file.read_bytes() for file in tmp_path.rglob("*") if file.is_file())
    assert FIRST.encode() in stored
    assert not any(
        one.encode() in stored for one in (codes[0], codes[0].replace("-", ""), link.split("/")[-2])
    )
    assert "Give one of the three" in with_new_credentials(tab).press(SAVE).text
    assert tab.fill(recovery_code=codes[0].lower().replace("-", " ")).press(SAVE).path == HOME
    assert site.desk.go().path == SIGN_IN
    assert is_dead(site, link)
    assert (
        "already used"
        in with_new_credentials(reset_page(site, FIRST)).fill(recovery_code=codes[0]).press(SAVE).text
    )
    assert any("was reset" in text for text in mails_to(FIRST))


def test_invited_organiser_is_let_back_in_by_another_and_removed(site: Site) -> None:
    from django.contrib.auth.models import User

    assert len(codes_on(join(site)[0])) == 6
    assert is_dead(site, mailed_link(SECOND))
    assert User.objects.get(username=SECOND).get_all_permissions() == {"voting_site.prepare_elections"}
    tab = reset_page(site, SECOND)
    site.desk.go("organisers/")
    act(site, "Confirm the reset")
    assert with_new_credentials(tab).press(SAVE).path == HOME
    act(site, "End their access now")
    assert tab.visit(HOME).path == SIGN_IN


def test_organiser_without_address_adds_one_and_changes_take_the_password(site: Site) -> None:
    from django.contrib.auth.models import User

    User.objects.update(email="")
    assert "your account has none" in site.desk.visit("/office/").page.main.section.text
    assert "not your password" in act(site, "Email me a link", "a guess", address=FIRST).text
    act(site, "Email me a link", address=FIRST)
    tab = tab_at(site, mailed_link(FIRST))
    assert User.objects.get().email == ""
    assert tab.press("Use this address").visit(HOME).path == SIGN_IN
    assert User.objects.get().email == FIRST
    assert len(codes_on(act(site, "Show new recovery codes"))) == 6
    link = invite(site)
    act(site, "Withdraw the invitation")
    assert is_dead(site, link)


@pytest.mark.e2e
@pytest.mark.parametrize("kept", ["password", "authenticator"])
def test_remaining_factor_replaces_only_the_lost_one(site: Site, kept: str) -> None:
    (before, key), tab = join(site), reset_page(site, SECOND)
    if kept == "password":
        assert "required" in tab.fill(old_password=NEW).press(SAVE).text  # no reset drops the authenticator
        key, password = key_on(tab), NEW
        tab.fill(code=f"{totp(key):06}")
    else:
        tab.fill(old_code=f"{totp(key):06}", password=(password := OLD), password_again=OLD)
    assert len(codes_on(tab.press(SAVE))) == 6
    assert before.visit(HOME).path == SIGN_IN
    site.move_to(START + 60)
    assert (
        before.fill(username=SECOND, password=password, code=f"{totp(key):06}").press("Sign in").path == HOME
    )


@pytest.mark.e2e
def test_reset_request_reveals_no_account_and_is_limited(site: Site) -> None:
    from django.contrib.auth.models import User

    User.objects.create_user("helper", SECOND, is_staff=True)
    names = [FIRST.upper(), "organiser", "nobody@example.org", SECOND] * 5
    assert len({ask_reset(site, name).text for name in names}) == 1
    send_due()
    assert [message.to for message in mail.outbox] == [[FIRST]] * 3
    assert ask_reset(site, FIRST).response.status_code == 429


@pytest.mark.e2e
def test_wrong_proofs_are_refused_and_limited(site: Site) -> None:
    foreign = codes_on(join(site)[0])[0]
    tab = with_new_credentials(reset_page(site, FIRST))
    wrong = {"recovery_code": foreign, "old_password": NEW, "old_code": "123456"}
    for name in [*wrong] * 3 + ["old_password"]:
        assert "This is wrong" in tab.fill(dict.fromkeys(wrong, "") | {name: wrong[name]}).press(SAVE).text
    assert "Too many attempts" in tab.fill(old_password=OLD).press(SAVE).text


@pytest.mark.e2e
def test_links_expire_show_no_account_and_open_nothing_else(site: Site) -> None:
    invitation, reset = invite(site), reset_page(site, FIRST).path
    for link, address in ((invitation, SECOND), (reset, FIRST)):
        assert address not in (tab := tab_at(site, link)).response.text
        assert tab.visit(HOME).path == SIGN_IN
    assert is_dead(site, reset.replace("reset", "address"))
    assert is_dead(site, invitation.replace("invitation", "reset"))
    site.move_to(START + HOUR)
    assert (is_dead(site, reset), is_dead(site, invitation)) == (True, False)
    site.move_to(START + 3 * DAY)
    assert is_dead(site, invitation)


@pytest.mark.e2e
def test_invitation_promotes_no_existing_officer(site: Site) -> None:
    link = invite(site)
    call_command("make_officer", SECOND, role="help-desk", all_votes=True, password_alone=True)
    assert is_dead(site, link)
    assert "already has this address" in act(site, "Email the invitation", invite=SECOND).text


@pytest.mark.e2e
def test_removal_voids_that_organisers_invitations_and_they_can_be_invited_again(site: Site) -> None:
    second = join(site)[0].follow("Organisers")
    second.fill({"invite": "third@example.org", "password-invite": NEW}).press("Email the invitation")
    site.desk.go("organisers/")
    act(site, "End their access now")
    assert is_dead(site, mailed_link("third@example.org"))
    assert join(site)[0].path == HOME


@pytest.mark.e2e
@pytest.mark.parametrize("verb", ["approve", "remove"])
def test_organiser_neither_confirms_nor_removes_themselves(site: Site, verb: str) -> None:
    from django.contrib.auth.models import User

    ask_reset(site, FIRST)
    tab, action = site.desk.go("organisers/"), f"{verb}-{User.objects.get().pk}"
    tab.field("password-codes")["name"] = f"password-{action}"
    tab.page.select_one("[value=codes]")["value"] = action
    assert "no longer possible" in act(site, "Show new recovery codes").text


def test_whoever_also_opened_the_invitation_has_no_second_factor(site: Site) -> None:
    seen = key_on(tab_at(site, link := invite(site)))
    assert key_on(invited := tab_at(site, link)) == key_on(invited.visit(link))
    assert with_new_credentials(invited).press("Create my account").path == HOME
    reader = reset_page(site, SECOND).fill(old_code=f"{totp(seen):06}", password=OLD, password_again=OLD)
    assert "This is wrong" in reader.press(SAVE).text
