# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters and officers of one vote can do nothing in another, although both votes have a voter 1001."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from django.core.management import CommandError

from support.authenticator import Authenticator
from support.many_votes import ANNA, ManyVotes
from support.site_client import Stranger, officer, signed_in
from support.site_stages import PASSWORD

DOMAIN = "vote.example.org"


def made_officer(votes: ManyVotes, name: str, *options: str) -> Stranger:
    from django.contrib.auth.models import User
    from django.utils import timezone

    votes.site.manage("make_officer", name, "--password-alone", *options)
    user = User.objects.get(username=name)
    user.set_password(PASSWORD)
    user.last_login = timezone.now()
    user.save()
    return officer(votes.site, name)


@pytest.mark.e2e
def test_voter_signs_in_to_two_votes_in_one_browser_and_votes_and_leaves_each_separately(
    votes: ManyVotes,
) -> None:
    first, second = votes.add("a"), votes.add("b", organiser="Club")
    browser = votes.sign_in(first)
    assert browser.visit("/e/b/scrutins/").path == "/e/b/sign-in/"
    assert "Hello Berthe" in votes.sign_in(second, browser).text
    assert votes.site.mails_to(ANNA["email"])[-1].body.splitlines()[-3:-1] == [
        "Club",
        f"https://{DOMAIN}/e/b",
    ]
    device = votes.device(browser, first)
    device.cast(device.encrypt("csn"))
    assert ["Voted" in browser.visit(f"/e/{name}/scrutins/").text for name in "ab"] == [True, False]
    assert browser.page.select_one("[data-place]")["data-place"].startswith("/e/b/")
    signing_out = browser.press("Sign out").response.history[0].headers
    assert (signing_out["Location"], signing_out["Clear-Site-Data"]) == ("/e/b/signed-out/", '"cache"')
    assert "Your vote is recorded" not in browser.text
    assert "Hello Anna" in browser.visit("/e/a/scrutins/").text


def test_session_code_and_page_token_of_one_vote_are_refused_by_another(
    start_votes: Callable[..., ManyVotes],
) -> None:
    votes = start_votes(root=True)
    first, second = votes.add("a"), votes.add("b")
    anna, copy = votes.sign_in(first), Stranger(votes.site)
    for name in ("__Host-sessionid-b", "__Host-sessionid"):
        copy.http.cookies.set(name, anna.cookie("sessionid-a"), DOMAIN)
    assert votes.device(copy, second).post("/slot", {"contest": "csn"}).status_code == 401
    assert (copy.visit("/e/b/scrutins/").path, copy.is_signed_in()) == ("/e/b/sign-in/", False)
    copy.http.cookies.set("__Host-sessionid-a", signed_in(votes.site, ANNA).cookie("sessionid"), DOMAIN)
    assert votes.device(copy, first).post("/slot", {"contest": "csn"}).status_code == 401

    token = anna.field("page_voter")["value"]
    answer = Stranger(votes.site).post("/e/b/sign-out/", page_voter=token)
    assert "This page cannot tell" in answer.text

    asking = Stranger(votes.site)
    code = votes.ask_for_code(asking, first)
    asking.http.cookies.set("__Host-csrftoken-b", asking.cookie("csrftoken-a"), DOMAIN)
    assert asking.visit("/e/b/sign-in/code/").path == "/e/b/sign-in/"
    assert "Hello Anna" in asking.visit("/e/a/sign-in/code/").fill(code=code).press("Sign in").text


@pytest.mark.e2e
def test_rate_limit_of_a_number_counts_within_its_vote(votes: ManyVotes, monkeypatch) -> None:
    monkeypatch.setattr("voting_site.sign_in.views.MAX_CODES", 1)
    first, second = votes.add("a"), votes.add("b")
    codes = [votes.ask_for_code(Stranger(votes.site), vote) for vote in (first, first, second)]
    assert [len(code.replace(" ", "")) for code in codes] == [8, 16, 8]


def test_passkey_signs_in_only_to_its_own_vote(votes: ManyVotes) -> None:
    anna, device = votes.sign_in(votes.add("a")), Authenticator(votes.site.url)
    votes.add("b")

    def options(browser: Stranger, path: str) -> dict:
        form = {"csrfmiddlewaretoken": browser.field("csrfmiddlewaretoken")["value"]}
        return browser.http.post(path, data=form, headers={"Origin": votes.site.url}).json()

    created = options(anna.visit("/e/a/profile/"), "/e/a/profile/passkeys/options/")
    assert created["user"]["name"] == "Anna Lemaire (a)"
    assert "has been added" in anna.fill(credential=device.create(created)).press("Add a passkey").text
    for name, reached in (("b", "sign-in/"), ("a", "sign-in/openid/number/")):
        browser = Stranger(votes.site).visit(f"/e/{name}/sign-in/")
        browser.fill(credential=device.get(options(browser, f"/e/{name}/sign-in/passkey/options/")))
        assert browser.press("Use my passkey").path == f"/e/{name}/{reached}"
    assert "Hello Anna" in browser.fill(number=ANNA["number"]).press("Sign in").text


def test_officer_limited_to_a_vote_is_refused_elsewhere_and_logs_stay_with_their_vote(
    votes: ManyVotes,
) -> None:
    first, second = votes.add("a"), votes.add("b")
    own = made_officer(votes, "own", "--role", "bureau", "--vote", "b")
    assert own.path == "/e/b/bureau/"
    assert [own.http.get(f"/e/a/{page}").status_code for page in ("bureau/", "bureau/attendance/")] == [
        403,
        403,
    ]
    assert [votes.device(own, vote).get("/turnout").status_code for vote in (first, second)] == [403, 200]
    own.follow("Look up whether").fill(wanted=ANNA["number"]).press("Find the voter").press("Show attendance")
    assert "own looked up Berthe Lemaire (1001)" in own.text
    everywhere = officer(votes.site, "member")
    assert {link["href"] for link in everywhere.page.select("main a")} == {"/e/a/bureau/", "/e/b/bureau/"}
    assert "Nobody has been looked up" in everywhere.visit("/e/a/bureau/attendance/").text
    assert own.press("Sign out").visit("/e/b/bureau/").path == "/office/sign-in/"


def test_officer_gets_one_vote_unless_all_are_asked_for(votes: ManyVotes) -> None:
    from django.contrib.auth.models import User

    from voting_site.officer_permissions import BUREAU, has_permission

    def make(name: str, *options: str) -> None:
        votes.site.manage("make_officer", name, "--role", "bureau", "--password-alone", *options)

    def seen(name: str) -> list[bool]:
        return [has_permission(User.objects.get(username=name), BUREAU, vote) for vote in (first, second)]

    with pytest.raises(CommandError, match="--all-votes"):
        make("early")
    assert not User.objects.filter(username="early").exists()
    first = votes.add("a")
    make("own")
    make("everywhere", "--all-votes")
    votes.site.manage("make_officer", "former", "--role", "organiser", "--password-alone")
    make("former")
    second = votes.add("b")
    with pytest.raises(CommandError, match="Name one with --vote: a, b"):
        make("late")
    make("own")  # a new password changes nobody's votes
    make("everywhere")
    assert [seen(name) for name in ("own", "former", "everywhere")] == [[True, False]] * 2 + [[True, True]]
    make("own", "--all-votes")
    assert seen("own") == [True, True]


def test_help_desk_cannot_act_on_an_account_of_another_vote(votes: ManyVotes) -> None:
    first, second = votes.add("a"), votes.add("b")
    anna, berthe, helper = votes.sign_in(first), votes.sign_in(second), officer(votes.site, "helper")
    helper.visit("/e/b/help-desk/identifiers/").fill(number=ANNA["number"]).press("Find the voter")
    assert [name.text for name in helper.page.select("main h1")] == ["Berthe Lemaire"]
    answer = helper.post(
        "/e/a/help-desk/identifiers/", account=helper.field("account")["value"], deed="stopped"
    )
    assert "is blocked" not in answer.text
    assert "Berthe Lemaire is blocked" in helper.press("Block the account").text
    assert (anna.visit("/e/a/scrutins/").path, berthe.visit("/e/b/scrutins/").path) == (
        "/e/a/scrutins/",
        "/e/b/sign-in/",
    )


@pytest.mark.e2e
def test_organiser_sees_totals_and_help_desk_but_no_attendance(start_votes: Callable[..., ManyVotes]) -> None:
    votes = start_votes(root=True)
    vote, organiser = votes.add("a"), made_officer(votes, "organiser", "--role", "organiser")
    statuses = {"bureau/": 200, "help-desk/": 200, "help-desk/identifiers/": 200, "bureau/attendance/": 403}
    assert {page: organiser.http.get(vote.path + page).status_code for page in statuses} == statuses
    assert {organiser.http.get(f"/{page}").status_code for page in statuses} == {403}
    assert votes.device(organiser, vote).get("/turnout").status_code == 403
    seen = [browser.visit("/e/a/bureau/").text for browser in (organiser, officer(votes.site, "member"))]
    for part, expected in (
        ("Turnout", [True, True]),
        ("Look up whether", [False, True]),
        ("Ballots per hour", [False, True]),
    ):
        assert [part in text for text in seen] == expected, part
    assert votes.sign_in(vote, organiser).visit("/office/").path == "/office/desk/elections/a/"


@pytest.mark.e2e
def test_commands_work_on_the_named_vote_and_refuse_to_guess(votes: ManyVotes, capsys) -> None:
    from voting_site.command.production_readiness_check import report

    first, second = votes.add("a"), votes.add("b", "counted")
    manage, letters = votes.site.manage, votes.desk / "letters.csv"
    for words in (
        ["forget_voters"],
        ["publish_results"],
        ["mail_merge", letters],
        ["load_accounts", letters],
    ):
        with pytest.raises(CommandError, match="Name one with --vote: a, b"):
            manage(*words)
        with pytest.raises(CommandError, match="No vote is online at /e/c/"):
            manage(*words, "--vote", "c")
    with pytest.raises(CommandError, match="cannot be limited"):
        manage("make_officer", "x", "--role", "organiser", "--vote", "a")
    manage("mail_merge", letters, "--vote", "b")
    assert [line for line in letters.read_text().splitlines() if "1001" in line] == [
        "1001,Berthe Lemaire,ANNA7K2M,"
    ]
    assert str(second.folders[0]) in manage("publish_results", "--vote", "b")
    anna, berthe = votes.sign_in(first), votes.sign_in(second)
    assert "left in the vote at /e/b/" in manage("forget_voters", "--vote", "b")
    assert (anna.visit("/e/a/scrutins/").path, berthe.visit("/e/b/scrutins/").path) == (
        "/e/a/scrutins/",
        "/e/b/sign-in/",
    )
    report(vote="b")
    said = capsys.readouterr().out
    assert ("/e/b/ has ended" in said, "without an account" in said, "/e/a/" in said) == (True, False, False)
    report(vote="a")
    assert "/e/a/: Voters without an account: 24 of 28" in capsys.readouterr().out


@pytest.mark.e2e
def test_later_vote_of_the_same_name_inherits_no_account_session_or_officer(votes: ManyVotes) -> None:
    from django.contrib.sessions.models import Session

    from voting_site.accounts.models import Account
    from voting_site.accounts.session_rows import stored_key
    from voting_site.vote_removal import take_offline

    first = votes.add("a")
    anna, own = votes.sign_in(first), made_officer(votes, "own", "--role", "bureau", "--vote", "a")
    session = Session.objects.filter(pk=stored_key(anna.cookie("sessionid-a")))
    assert session.exists()
    take_offline(first)
    assert not Account.objects.filter(vote=first.key).exists()
    assert not session.exists()
    first.folders[0].rename(votes.desk / "former")
    assert votes.add("a").path == first.path
    assert (anna.visit("/e/a/scrutins/").path, own.http.get("/e/a/bureau/").status_code) == (
        "/e/a/sign-in/",
        403,
    )
