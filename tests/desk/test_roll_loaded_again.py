# SPDX-License-Identifier: GPL-3.0-or-later
"""A roll is loaded again, with or without ids: blocks, corrections, proxies and links stay with their people."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from desk.test_hosted_election import PUBLISH, SUBMIT
from desk.test_late_elector import ADD, add
from desk.test_sign_in_by_link import last_link, mails_to, redeem, voter_page
from support.desk_client import Desk
from support.hosted_desk import HOURS, Site, hosting

NAMES = (
    "Ada Roy,Boris Duc,Cyril Lys,Diane Fay,Edith Galland,Fabio Hamon,Gaël Imbert,Hugo Joly,Inès Klein,Jules Lopez,"
    "Karim Morel,Léa Noël,Maud Petit,Nina Quentin"
)
PEOPLE = [(name, f"p{place}") for place, name in enumerate(NAMES.split(","))]
ANSWER, QUESTION = "Save the answers", "Are these the same people as before?"


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with hosting(tmp_path / "site") as running:
        yield running


def table(people: list[tuple[str, str]], ids: Sequence[object] = ()) -> bytes:
    lines = ["Name;Email", *(f"{name};{mailbox}@example.org" for name, mailbox in people)]
    if ids:
        lines = [f"{each};{line}" for each, line in zip(["Member number", *ids], lines, strict=False)]
    return "\n".join(lines).encode()


def numbers(desk: Desk) -> dict[str, str]:
    return {voter.name: voter.id for voter in desk.office.voters()}


def meeting(desk: Desk) -> Desk:
    """Fill in a meeting of the first eight people, who sign in by a link, as far as its review."""
    desk.begin("association", "Club").save(
        {"b0-motions": "Comptes ?", "b0-1-title": "Comité", "b0-1-lines": "A B\nC D", "b0-1-seats": 1}
    )
    return (
        desk.save(HOURS).read(table(PEOPLE[:8])).save(PUBLISH | {"key_holder": "server", "sign_in": "link"})
    )


def load(desk: Desk, people: list[tuple[str, str]], ids: Sequence[object] = ()) -> Desk:
    desk.step("electors/").read(table(people, ids))
    return desk.press("Take them off the roll") if "off the roll?" in desk.text else desk


def with_history(site: Site) -> Desk:
    """Submit the meeting. Ada is blocked, Boris's address is corrected, and Diane holds Cyril's proxy."""
    desk = meeting(site.desk)
    desk.office.allow_proxies(1)
    desk.office.add_proxy("Cyril Lys", "Diane Fay")
    desk.step("review/").press(SUBMIT)
    site.tick()
    voter_page(site, "Ada Roy").press("Block the account")
    voter_page(site, "Boris Duc").fill(email="right@example.org", identity_check="call-back")
    desk.press("Save, with a new link")
    site.tick()
    return desk.go().follow("Club")


def reopen(desk: Desk) -> Desk:
    return desk.go().follow("Club").press("Return to preparation")


def submit_again(site: Site) -> None:
    site.desk.step("review/").fill(reason="Roll").press(SUBMIT)
    site.tick()


def accounts() -> dict[str, tuple[str, str, bool]]:
    """Return each elector's id, mailbox and whether they are blocked, by name."""
    from voting_site.accounts.models import Account

    users = [account.user for account in Account.objects.exclude(identifier=None)]
    return {
        user.get_full_name(): (user.username.split("\x1f")[1], user.email.split("@")[0], not user.is_active)
        for user in users
    }


def notices() -> list[str]:
    """Return the invitations and notices of proxies that the first four people got."""
    mails = (mail for each in ("p0", "p1", "right", "p2", "p3") for mail in mails_to(f"{each}@example.org"))
    return [mail for mail in mails if "was used to sign in" not in mail]


def test_blocks_proxies_addresses_and_links_stay_with_their_people(site: Site) -> None:
    desk, chance = with_history(site), random.Random(119)
    blocked, corrected, giver, holder = (name for name, _mailbox in PEOPLE[:4])
    links = {corrected: last_link("right"), giver: last_link("p2"), holder: last_link("p3")}
    blocked_link, owners = last_link("p0"), {number: name for name, number in numbers(desk).items()}
    sent = notices()
    members, former = [f"M{number}" for number in range(14)], range(1001, 1015)
    # Each round is one or two loadings, with ids from these.
    for pools in ([()], [()], [members], [members], [()], [former], [members, ()], [former, members]):
        reopen(desk)
        for pool in pools:
            people = [*PEOPLE[:4], *chance.sample(PEOPLE[4:], chance.randint(3, 7))]
            chance.shuffle(people)
            load(desk, people, pool and chance.sample(pool, len(people)))
            if QUESTION in desk.text:  # a newcomer has the id of somebody who left
                desk.fill({field["name"]: "new" for field in desk.page.select("[value=new]")}).press(ANSWER)
            if "off the roll?" in desk.text:
                desk.press("Take them off the roll")
            now = numbers(desk)
            if pool:
                owners = {}
            assert all(owners.setdefault(number, name) == name for name, number in now.items())
            assert len(set(owners.values())) == len(owners)
        submit_again(site)
        assert accounts() == {
            name: (now[name], "right" if name == corrected else mailbox, name == blocked)
            for name, mailbox in people
        }
        assert desk.office.proxies() == {now[giver]: now[holder]}
        assert "This account is blocked" in redeem(site, blocked_link).text
        assert all(f"Hello {name}" in redeem(site, link).text for name, link in links.items())
        assert notices() == sent


def test_same_people_with_their_member_numbers_keep_what_is_theirs(site: Site) -> None:
    desk = load(reopen(with_history(site)), PEOPLE[:8], range(1, 9))
    assert "0 added, 0 removed" in desk.text
    assert "right@example.org" in desk.step("review/").text
    assert "p1@example.org" not in desk.text
    submit_again(site)
    assert (accounts()["Ada Roy"], accounts()["Boris Duc"]) == (("1", "p0", True), ("2", "right", False))
    assert desk.office.proxies() == {"3": "4"}


@pytest.mark.parametrize("answer", ["1001", "new"])
def test_id_of_a_blocked_elector_under_another_name_is_asked_about(site: Site, answer: str) -> None:
    desk = load(reopen(with_history(site)), [PEOPLE[8], *PEOPLE[1:8]], range(1001, 1009))
    assert QUESTION in desk.text
    desk.fill({"who-2": answer}).press(ANSWER)
    if answer == "new":
        desk.press("Take them off the roll")
    submit_again(site)
    assert accounts()["Inès Klein"] == ("1001", "p8", answer != "new")
    if answer == "new":
        add(desk, {"voter_id": "7", "name": "Ada Roy", "email": "p0@example.org"})
        site.tick()
        assert accounts()["Ada Roy"] == ("7", "p0", True)


def test_added_elector_with_the_id_of_somebody_who_left_is_asked_about(site: Site) -> None:
    desk = load(reopen(with_history(site)), PEOPLE[1:8], range(1002, 1009))
    submit_again(site)
    row = {"voter_id": "1001", "name": "Inès Klein", "email": "p8@example.org"}
    assert "was on the roll before" in add(desk, row).alert
    desk.fill(who="new").press(ADD)
    site.tick()
    assert accounts()["Inès Klein"] == ("1001", "p8", False)


def test_corrected_address_is_its_owners(site: Site) -> None:
    desk = with_history(site)
    row = {"name": "B. Duke", "email": "right@example.org"}
    assert "Boris Duc (right@example.org) is already on the roll" in add(desk, row).alert
    assert QUESTION not in load(reopen(desk), [PEOPLE[0], ("Boris Duc", "right"), *PEOPLE[2:8]]).text
    assert numbers(desk)["Boris Duc"] == "1002"


def test_corrected_address_outlasts_an_absence_from_the_roll(site: Site) -> None:
    desk = load(reopen(with_history(site)), [PEOPLE[0], *PEOPLE[2:8]])
    submit_again(site)
    load(reopen(desk), PEOPLE[:8]).fill({"who-3": "1002"}).press(ANSWER)
    submit_again(site)
    assert accounts()["Boris Duc"] == ("1002", "right", False)


def test_proxy_stays_with_an_elector_who_is_said_to_be_renamed(site: Site) -> None:
    desk = load(reopen(with_history(site)), [*PEOPLE[:2], ("Cyril Rey", "p2"), *PEOPLE[3:8]])
    desk.fill({"who-4": "1003"}).press(ANSWER)
    assert not any(item.failure and item.failure.check == "PRX-2" for item in desk.office.check_list())


def test_changed_name_or_address_is_asked_about(site: Site) -> None:
    desk = meeting(site.desk)
    before = numbers(desk)
    people = [("Ada Rey", "p0"), ("Boris Duc", "moved"), ("Cyril Lys", "son"), *PEOPLE[3:8]]
    assert QUESTION in load(desk, people).text
    assert QUESTION in desk.press(ANSWER).text
    assert numbers(desk) == before
    desk.fill({"who-4": "new"}).press("All who resemble one elector").press("Take them off the roll")
    assert [numbers(desk)[name] for name, _mailbox in people[:3]] == ["1001", "1002", "1009"]
    assert QUESTION not in load(desk, people[::-1]).text
    assert numbers(desk)["Cyril Lys"] == "1009"


@pytest.mark.parametrize(
    "row", [{"name": "Roy", "email": "P0@example.org"}, {"name": "ROY Ada", "email": "a@b.org"}]
)
def test_added_elector_who_may_be_on_the_roll_needs_confirmation(site: Site, row: dict[str, str]) -> None:
    desk = meeting(site.desk).press(SUBMIT)
    site.tick()
    assert "Ada Roy (p0@example.org) is already on the roll" in add(desk, row).alert
    assert len(desk.office.voters()) == 8
    desk.fill({"other-person": True}).press(ADD)
    assert numbers(desk)[row["name"]] == "1009"


def test_added_elector_who_had_left_gets_their_number_back(site: Site) -> None:
    desk = load(meeting(site.desk), PEOPLE[:7]).step("review/").press(SUBMIT)
    site.tick()
    add(desk, {"name": "Inès Klein", "email": "p8@example.org"})
    assert "was on the roll before" in add(desk, {"name": "Hugo Joly", "email": "moved@example.org"}).alert
    desk.fill(who="1008").press(ADD)
    assert (numbers(desk)["Hugo Joly"], numbers(desk)["Inès Klein"]) == ("1008", "1009")


@pytest.mark.parametrize(("answer", "kept"), [("Keep them", {"1003": "1004"}), ("Revoke them", {})])
def test_proxy_that_a_table_omits_is_asked_about(site: Site, answer: str, kept: dict[str, str]) -> None:
    desk = meeting(site.desk)
    desk.office.allow_proxies(1)
    desk.office.add_proxy("Cyril Lys", "Diane Fay")
    desk.step("proxies/").read(b"Giver;Proxy holder\nAda Roy;Boris Duc\n")
    assert "from Cyril Lys to Diane Fay. Do they stay?" in desk.text
    assert desk.office.proxies() == {"1003": "1004"}
    desk.press(f"{answer}, and add the file’s")
    assert desk.office.proxies() == kept | {"1001": "1002"}


@pytest.mark.parametrize("answer", ["1004", "new"])
def test_proxy_does_not_pass_unasked_to_a_relative_with_the_same_id_and_address(
    site: Site, answer: str
) -> None:
    desk = meeting(site.desk)
    desk.office.allow_proxies(1)
    desk.office.add_proxy("Cyril Lys", "Diane Fay")
    people = [("Ada Rey", "p0"), *PEOPLE[1:3], ("Paul Fay", "p3"), *PEOPLE[4:8]]
    assert QUESTION in load(desk, people, range(1001, 1009)).text
    assert [field["name"] for field in desk.page.select("[value=new]")] == ["who-5"]
    desk.fill({"who-5": answer}).press(ANSWER)
    if answer == "new":
        desk.press("Take them off the roll")
    is_stale = any(item.failure and item.failure.check == "PRX-2" for item in desk.office.check_list())
    assert is_stale == (answer == "new")


@pytest.mark.parametrize("is_submitted", [False, True])
def test_newcomer_with_an_id_and_address_of_their_own_is_no_leaver(site: Site, is_submitted: bool) -> None:
    desk = reopen(with_history(site)) if is_submitted else meeting(site.desk)
    desk.step("electors/").read(table([*PEOPLE[:7], ("Hugo Jolly", "p8")], [*range(1001, 1008), 7]))
    assert QUESTION not in desk.text
    assert "off the roll?" in desk.text


def test_leaver_is_named_although_a_relative_comes(site: Site) -> None:
    desk = meeting(site.desk).step("electors/")
    desk.read(table([*PEOPLE[:7], ("Zoé Joly", "p7")], [*range(1001, 1008), 7]))
    assert "off the roll?" in desk.text


def test_proxy_that_has_other_ids_is_not_announced_as_revoked_before_load_accounts(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    from voting_site import votes
    from voting_site.mailings.proxy_notices import announce_proxy_changes
    from voting_site.outbox.models import AnnouncedProxy

    desk = load(reopen(with_history(site)), PEOPLE[:8], range(1, 9))
    found = votes.find_vote
    # As a vote that the commands have made.
    monkeypatch.setattr(votes, "find_vote", lambda name: replace(found(name), desk_id=""))
    announce_proxy_changes()
    assert AnnouncedProxy.objects.filter(giver="1003").count() == 2
    desk.office.revoke_proxy("3")
    announce_proxy_changes()
    assert not AnnouncedProxy.objects.exists()
