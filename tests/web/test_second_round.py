# SPDX-License-Identifier: GPL-3.0-or-later
"""`Vote.second_round` in a folder and at a database's address (BOX-21)."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import httpx
import pytest

from evote import Choice, KeyPolicy, ParameterError, StateError
from evote.errors import TooEarly
from evote.manifest import Contest
from evote.testing import Sandbox
from evote.web import Vote
from support.coded_vote import signed_ballot
from support.credentials import Issuer
from support.embedded import MEMBERS, Host, hosting
from support.embedded_database import SERVER_HELD, DatabaseHost, dump
from support.hosted import CLOSES, OPENS, START, hosted_draft
from support.voter_client import Device

UNFILLED = Contest.of_lists("Council", {"Together": ["First Elected"]}, seats=2)
MANIFESTO = Path(__file__).parents[2] / "examples" / "hospital" / "professions" / "chene.pdf"


@pytest.fixture(params=[pytest.param("folder", marks=pytest.mark.exhaustive), "database"])
def host(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Host]:
    if request.param == "database":
        yield DatabaseHost(f"sqlite:///{tmp_path}/votes.db")
    else:
        with hosting(tmp_path / "votes", backups=False) as made:
            yield made


def opened(host: Host, *contests: Contest, **options) -> Vote:
    draft = hosted_draft(SERVER_HELD, contests=contests or [UNFILLED])
    vote = host.votes.create("agm", draft, **{"voters": MEMBERS} | options)
    host.at(START)
    host.at(OPENS)
    host.cast("1", "together")
    return vote


def stand(vote: Vote, name: str = "Third") -> None:
    again = Contest.of_lists("Council", {"Renewal": [name]}, seats=1)
    vote.change(draft=vote.draft.replace(contests=[again]), reason="A new list.")


def test_second_round_opens_at_the_chosen_hour_and_bars_who_was_elected(host: Host) -> None:
    first = opened(host)
    with pytest.raises(TooEarly):
        first.second_round("again")
    host.count()
    opens = first.closes + timedelta(days=1)
    with pytest.raises(ParameterError) as refusal:
        first.second_round("again", opens=opens, closes=first.closes)
    assert refusal.value.argument == "closes"
    with pytest.raises(ParameterError, match="won a seat in the first round"):
        first.second_round("again", prepare=lambda vote: stand(vote, "First Elected"))
    with pytest.raises(StateError, match="already a vote"):
        first.second_round("agm", prepare=stand)
    with pytest.raises(ParameterError):
        first.second_round("../again", prepare=stand)

    second = first.second_round("again", opens=opens, prepare=stand)
    assert second.closes.timestamp() == opens.timestamp() + CLOSES - OPENS
    host.votes.tick()
    with pytest.raises(ParameterError, match="won a seat in the first round"):  # also after its seal
        stand(second, "First Elected")
    host.at(opens.timestamp())
    host.cast("1", "renewal", "again")
    assert second.yet_to_vote() == ["2", "3", "4"]
    assert MEMBERS["2"] in host.browser("2").get("/again/").text


@pytest.mark.parametrize("host", ["database"], indirect=True)
def test_second_round_keeps_the_open_contests_with_their_voters_and_files(host: DatabaseHost) -> None:
    board = Contest.of_lists("Board", {"Others": ["Fifth"]}, seats=2)
    filled = Contest.of_lists("Council", {"Together": ["First"]}, seats=1)
    rights = {"1": "council", "2": "board", "3": "council;board"}
    first = opened(
        host,
        filled,
        board,
        voters=[{"voter_id": one, "name": f"Member {one}", "contests": its} for one, its in rights.items()],
        prepare=lambda vote: vote.office.add_profession("board", "others", MANIFESTO),
    )
    host.count()
    second = first.second_round("again")
    assert ([one.id for one in second.draft.contests], len(second.draft.attachments)) == (["board"], 1)
    assert [second.state_of(one) for one in "123"] == ["not-eligible", "not-open", "not-open"]
    assert not any(b"Member 2" in row["data"] for row in dump(host.address))

    first.close_file(by="Ada")
    with pytest.raises(StateError, match="is closed"):
        first.second_round("third")


@pytest.mark.parametrize("host", ["database"], indirect=True)
def test_second_round_keeps_the_trustees_accounts_and_the_choices_of_their_meeting(host) -> None:
    policy = KeyPolicy.of({"j.smith": "Jo Smith", "ada@example.org": "Ada Roy", 7: "Cy Lam"}, threshold=2)
    with Sandbox(host.votes) as sandbox:
        first = host.votes.create(
            "agm",
            hosted_draft(policy, contests=[UNFILLED]),
            voters=MEMBERS,
            prepare=lambda vote: vote.open_key_meeting(own_copy=True, store_shares=False),
        )
        sandbox.open("agm")
        sandbox.cast("agm", 1, Choice.list("together"))
        sandbox.count("agm")
        second = first.second_round("again", prepare=stand)
        status = second.status()
        assert (status.meeting, second.uses_own_copy(), status.stores_shares) == ("online", True, False)
        assert second.identify(second.issue_token("j.smith")) == "j-smith"


def test_second_round_has_the_sealed_hours_after_an_early_closing(host: Host) -> None:
    draft = hosted_draft(SERVER_HELD, contests=[UNFILLED], early_closing=True)
    first = host.open("agm", draft.replace(publication=draft.publication.replace(times=(OPENS + 7200,))))
    host.cast("1", "together")
    host.at(first.close_early(reason="Everybody is here.").change.grace_ends + 60)
    hours = first.second_round("again", prepare=stand).draft.timetable
    assert hours.closes - hours.opens == CLOSES - OPENS


@pytest.mark.parametrize("host", ["database"], indirect=True)
def test_second_round_keeps_last_names_and_the_newest_codes_but_no_proxy(host: DatabaseHost) -> None:
    draft = hosted_draft(SERVER_HELD, contests=[UNFILLED], proxy_limit=1)
    issuer = Issuer(draft.origin, MEMBERS)
    voters = [{"voter_id": one, "first_name": "Jo", "last_name": f"Le Roy {one}"} for one in MEMBERS]
    first = host.create(draft=draft, members=voters, prepare=lambda new: new.office.import_keys(issuer.keys))
    issuer.replace("2")
    first.accept_notes(issuer.proxy("2", "1"))
    host.at(START)
    host.at(OPENS)
    host.count()
    second = first.second_round("again", prepare=stand)
    assert (second.proxies(), host.stage("again").read_names()[1]["2"]) == ({}, "Le Roy 2")
    host.votes.tick()
    host.at(second.draft.timetable.opens)
    device = Device(f"{host.url}/again", cookies={"member": "2"}, transport=httpx.WSGITransport(host.app))
    ballot, headers = signed_ballot(device, issuer.credential("2"), choice="renewal")
    assert device.post("/ballot", ballot, **headers).is_success
