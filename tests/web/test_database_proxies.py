# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies at a database address (BBD-27). A test that takes `either` shows that a folder does the same."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import Choice, KeyPolicy, encrypt_ballot
from evote.board import casting
from evote.errors import AlreadyVoted, NotEligible, NotOpen, ParameterError, StateError
from evote.manifest import Contest
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web.elections.database import job_rows
from support.embedded import Host, hosting, page_of
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.hosted import CLOSES, OPENS, START, TRUSTEES, hosted_draft
from support.proxy_votes import SIX, cast_for, created, device, host_on_sqlite, opened, revoke_on_page


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return host_on_sqlite(tmp_path)


@pytest.fixture(params=["folder", "address"])
def either(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Host]:
    if request.param == "address":
        yield host_on_sqlite(tmp_path)
        return
    with hosting(tmp_path) as made:
        yield made


def refusal(call, *given, **named) -> str:
    with pytest.raises((ParameterError, StateError)) as refused:
        call(*given, **named)
    return f"{refused.value.check} {refused.value.argument or ''}".strip()


def ballot(box, voter: str, holder: str | None = None, contest: str = "council") -> bytes:
    return encrypt_ballot(box.public, box.slot(voter, contest, holder=holder), Choice("blank")).to_bytes()


def told(host: DatabaseHost) -> list[str]:
    host.votes.tick()
    found = [" ".join([one.kind, *one.recipients]) for one in host.told if one.audience == "voters"]
    host.told.clear()
    return found


def test_organiser_gives_and_revokes_by_exact_ids_at_every_stage(either: Host) -> None:
    vote = created(either)
    for now in (None, START):  # before and after the seal
        if now:
            either.at(now)
        assert refusal(vote.allow_proxies, 1) == "RMT-15"
        assert refusal(vote.add_proxy, "03", "4") == "PRX-2 giver"
        assert refusal(vote.add_proxy, "3", "Di Li") == "PRX-2 holder"
        assert refusal(vote.add_proxy, "3", "1") == "PRX-2"
        assert refusal(vote.revoke_proxy, "2") == "PRX-3 giver"
        assert refusal(vote.revoke_proxy, "3") == "PRX-3"
        vote.revoke_proxy(1)
        assert vote.add_proxy(1, 4) == vote.add_proxy(1, 4)
        vote.revoke_proxy(1)
        vote.add_proxy(1, 2)
        vote.add_proxy(5 + bool(now), 4)
    either.at(OPENS)
    assert vote.proxies() == {"1": "2", "5": "4", "6": "4"}
    assert refusal(vote.add_proxy, "3", "4") == "PRX-2"
    vote.revoke_proxy("5")
    either.count()
    assert refusal(vote.revoke_proxy, "1") == "PRX-3"
    assert vote.proxies() == {"1": "2", "6": "4"}


def test_vote_without_a_limit_takes_no_proxy(host: DatabaseHost) -> None:
    assert refusal(host.create("first").add_proxy, "1", "2") == "PRX-1"
    host.open()
    assert device(host, "2", "1").post("/slot", {"contest": "council"}).json()["check"] == "PRX-3"


def test_pages_states_and_figures_follow_the_proxies(either: Host) -> None:
    vote = opened(either, "134")
    links = [one["href"] for one in page_of(either.browser("2").get("agm/")).select(".cards .button")]
    assert "by proxy for Ada Roy" in either.browser("2").get(links[1].removeprefix("/votes/")).text
    assert "Bo Duc holds your proxy" in either.browser("1").get("agm/").text
    for member, giver in (("1", ""), ("5", "1"), ("2", "5"), ("2", "nobody")):
        assert device(either, member, giver).post("/slot", {"contest": "council"}).json()["check"] == "PRX-3"
    assert vote.yet_to_vote() == ["2", "5", "6"]

    cast_for(either, "1")
    assert "has been revoked" in revoke_on_page(either, "3")
    assert [vote.state_of(one) for one in "1234"] == ["represented", "can-vote", "can-vote", "represented"]
    assert vote.yet_to_vote() == ["2", "3", "5", "6"]
    either.cast("3", "renewal")
    either.count()
    assert [vote.state_of(one) for one in "1234"] == ["represented", "voted", "voted", "missed"]
    turnout = either.browser().get("agm/v1/record/close.json").json()["turnout"]
    assert [(one["represented"], sum(cell["voters"] for cell in one["cells"])) for one in turnout] == [(1, 2)]


def test_revocation_leaves_the_holder_what_they_have_cast(host: DatabaseHost) -> None:
    contests = [
        Contest.of_lists(title, {"A": ["Ann"], "B": ["Ben"]}, seats=1) for title in ("Council", "Board")
    ]
    rows = [{"voter_id": voter, "contests": ["council", "board"]} for voter in SIX]
    draft = hosted_draft(SERVER_HELD, contests=contests, proxy_limit=1)
    vote = host.create(draft=draft, members=rows, prepare=lambda new: new.add_proxy("1", "2"))
    host.at(START)
    host.at(OPENS)
    box = host.stage().served().box
    first, second = (ballot(box, "1", "2", contest) for contest in ("council", "board"))
    receipt = box.cast("1", first, holder="2")
    with pytest.raises(AlreadyVoted):
        box.cast("1", ballot(box, "1", "2"), holder="2")
    host.another().votes["agm"].revoke_proxy("1")

    assert box.cast("1", first, holder="2") == receipt
    box.cast("1", ballot(box, "1", None, "board"))
    for data, holder in ((first, None), (second, "2")):  # neither learns of the other's ballot from the error
        with pytest.raises(NotEligible):
            box.cast("1", data, holder=holder)
    assert box.attendance_note("1", "council")
    assert vote.turnout() == {"council": 1, "board": 1}


def test_revocation_while_the_proof_is_verified_stops_the_cast(host: DatabaseHost) -> None:
    vote, other, verify = opened(host), host.another(), casting.verify_ballot_proof
    box = host.stage().served().box
    other.clock.now = OPENS

    def revoke_meanwhile(*given):
        other.votes["agm"].revoke_proxy("1")
        return verify(*given)

    with patch.object(casting, "verify_ballot_proof", revoke_meanwhile), pytest.raises(NotEligible):
        box.cast("1", ballot(box, "1", "2"), holder="2")
    assert (vote.turnout(), vote.state_of("1")) == ({"council": 0}, "can-vote")


def test_grace_period_is_that_of_the_person_who_came(either: Host) -> None:
    vote = opened(either, "134")
    either.at(CLOSES - 60)
    either.browser("2").get("agm/")
    device(either, "2", "3").encrypt("council")
    assert device(either, "4").post("/slot", {"contest": "council"}).status_code == 403
    either.at(CLOSES + 60)
    assert (vote.state_of("1"), vote.state_of("2")) == ("represented", "can-vote")
    cast_for(either, "1")
    for giver in "34":
        vote.revoke_proxy(giver)
    assert (vote.state_of("3"), vote.state_of("4")) == ("missed", "can-vote")
    either.cast("4", "together")
    box = either.votes._votes.sealed("agm").box
    with pytest.raises(NotOpen):
        box.cast("3", ballot(box, "3"))


@pytest.mark.parametrize("is_sealed", [False, True])
def test_change_keeps_proxies_with_their_people(host: DatabaseHost, is_sealed: bool) -> None:
    vote = created(host)
    if is_sealed:
        host.at(START)
        first = vote.election_id
    without_holder = {voter: name for voter, name in SIX.items() if voter != "2"}
    assert refusal(vote.change, voters=without_holder, reason="Bo has left.") == "PRX-2 voters"
    assert refusal(vote.change, voters=SIX | {"1": SIX["4"], "4": SIX["1"]}, reason="Other ids.") == "PRX-2"
    assert refusal(vote.change, reason="None.", prepare=lambda new: new.allow_proxies(0)) == "PRX-2"

    def prepare(new) -> None:
        new.add_proxy("3", "2")
        vote.add_proxy("5", "4")  # meanwhile

    vote.change(voters=SIX | {"1": "Ada Roy-Lee"}, reason="A name.", prepare=prepare)
    assert not is_sealed or vote.election_id == first
    vote.add_proxy("6", "4")
    vote.change(voters=SIX | {"7": "Gil New"}, reason="A member.", prepare=lambda new: new.revoke_proxy("6"))
    vote.add_proxy("7", "4")
    host.at(START)
    host.at(OPENS)
    assert vote.proxies() == {"1": "2", "3": "2", "5": "4", "7": "4"}
    cast_for(host, "3")


def test_limit_comes_with_a_change_and_proxies_outlast_the_key_meeting(
    host: DatabaseHost, tmp_path: Path
) -> None:
    vote = host.create(draft=hosted_draft(KeyPolicy.of(TRUSTEES, threshold=2)))
    host.votes.tick()
    vote.change(reason="Proxies are allowed.", prepare=lambda new: new.allow_proxies(1))
    vote.add_proxy("1", "2")
    host.play(SimulatedTrustees(tmp_path / "trustees"))
    assert (vote.status().stage, vote.proxies()) == ("scheduled", {"1": "2"})


@pytest.mark.parametrize("many", [100, 0])
def test_each_change_is_told_once_even_if_it_is_undone(host: DatabaseHost, monkeypatch, many: int) -> None:
    monkeypatch.setattr(job_rows, "_MANY_ENTRIES", many)
    vote = created(host)
    assert told(host) == ["proxy-recorded 1", "proxy-recorded 2"]
    revoke_on_page(host, "1")

    def fail(notification) -> None:
        if notification.recipients == ("1",):
            raise ConnectionError

    host.another(notify=fail).votes.tick()
    vote.add_proxy("1", "2")
    assert told(host) == ["proxy-recorded 1", "proxy-recorded 2"]
    assert told(host.another()) == []
    assert [row["name"] for row in dump(host.address) if "notified" in row["name"]] == ["notified"]


def test_restore_that_undoes_a_revocation_is_a_loss(host: DatabaseHost) -> None:
    vote = opened(host)
    backup = dump(host.address)
    revoke_on_page(host, "1")
    load(host.address, backup)
    host.votes.tick()
    assert [alert.kind for alert in vote.status().alerts] == ["gap"]
    assert vote.proxies() == {"1": "2"}
    vote.continue_vote(reason="A restore.", restored=True)
    assert "loss 1" in told(host)
    vote.revoke_proxy("1")
    host.cast("1", "together")


def test_older_row_of_proxies_stops_the_casts_and_is_reported(host: DatabaseHost) -> None:
    vote = opened(host)
    older = host.stage().rows.private["proxies"]
    vote.revoke_proxy("1")
    with host.stage().rows.locked():
        host.stage().rows.private["proxies"] = older
    (other := host.another()).votes.tick()
    assert device(other, "2", "1").post("/slot", {"contest": "council"}).status_code != 200
    assert any(
        "proxies is missing or damaged" in alert.detail() for alert in other.votes["agm"].status().alerts
    )


def test_rows_name_no_party_and_go_with_the_file(host: DatabaseHost) -> None:
    vote = created(host)
    rows = dump(host.address)
    host.at(START)
    host.at(OPENS)
    cast_for(host, "1")
    assert not any(b"Ada Roy" in bytes(row["data"]) for row in rows + dump(host.address))
    host.count()
    vote.close_file(by="Ada")
    assert "proxies" not in {row["name"] for row in dump(host.address)}
    assert (vote.proxies(), refusal(vote.revoke_proxy, "1")) == ({}, "ARC-6")
