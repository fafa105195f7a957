# SPDX-License-Identifier: GPL-3.0-or-later
"""A roll without numbers is loaded again: everybody keeps their number, and all that hangs on it."""

from __future__ import annotations

import random
from collections.abc import Iterator
from pathlib import Path

import pytest

from desk.test_hosted_election import PUBLISH, SUBMIT
from desk.test_late_elector import ADD, add
from desk.test_sign_in_by_link import last_link, redeem, voter_page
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


def table(people: list[tuple[str, str]]) -> bytes:
    return ("Name;Email\n" + "".join(f"{name};{mailbox}@example.org\n" for name, mailbox in people)).encode()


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


def load(desk: Desk, people: list[tuple[str, str]]) -> Desk:
    desk.step("electors/").read(table(people))
    return desk.press("Take them off the roll") if "off the roll?" in desk.text else desk


def test_blocks_proxies_addresses_and_links_stay_with_their_people(site: Site) -> None:
    from voting_site.accounts.models import Account

    desk, chance = meeting(site.desk), random.Random(119)
    blocked, corrected, giver, holder = (name for name, _mailbox in PEOPLE[:4])
    desk.office.allow_proxies(1)
    desk.office.add_proxy(numbers(desk)[giver], numbers(desk)[holder])
    desk.step("review/").press(SUBMIT)
    site.tick()
    voter_page(site, blocked).press("Block the account")
    voter_page(site, corrected).fill(email="right@example.org", identity_check="call-back")
    desk.press("Save, with a new link")
    site.tick()
    links = {corrected: last_link("right"), giver: last_link("p2"), holder: last_link("p3")}
    blocked_link, owners = last_link("p0"), {number: name for name, number in numbers(desk).items()}
    for _round in range(3):
        people = [*PEOPLE[:4], *chance.sample(PEOPLE[4:], chance.randint(3, 7))]
        chance.shuffle(people)
        load(desk.go().follow("Club").press("Return to preparation"), people)
        desk.step("review/").fill(reason="Roll").press(SUBMIT)
        site.tick()
        now = numbers(desk)
        assert now.keys() == dict(people).keys()
        assert all(owners.setdefault(number, name) == name for name, number in now.items())
        assert len(set(owners.values())) == len(owners)
        assert desk.office.proxies() == {now[giver]: now[holder]}
        assert "This account is blocked" in redeem(site, blocked_link).text
        assert all(f"Hello {name}" in redeem(site, link).text for name, link in links.items())
        assert Account.objects.get(user__email="right@example.org").user.get_full_name() == corrected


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
