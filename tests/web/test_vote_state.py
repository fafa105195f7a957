# SPDX-License-Identifier: GPL-3.0-or-later
"""`Vote.state_of`, `yet_to_vote` and `export_results`, at every stage."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock
from uuid import UUID

import pytest

from evote import Choice, CouldNotCheck, KeyPolicy, StateError, encrypt_ballot
from evote.errors import EvoteError, TooEarly
from evote.manifest import PaperVoting
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.storage import read_files
from evote.web import Vote
from support.embedded import MEMBERS, Host, hosting
from support.folders import copy_folder
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft
from support.hosted_stages import STAGES, HostedAt, hosted_at

__all__ = ["hosted_at"]


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    with hosting(tmp_path / "votes") as host:
        yield host


def states(vote: Vote) -> list[str]:
    """Return the four members' states, and check that asking changes no file, even in a new worker."""
    before = read_files(vote.office.folder)
    found = [vote.state_of(member) for member in MEMBERS]
    with hosting(vote.office.folder.parents[1]) as worker:
        worker.clock.now = vote.office.clock()
        assert [worker.votes[vote.name].state_of(member) for member in MEMBERS] == found
    assert vote.state_of("stranger") in ("not-eligible", "unknown")
    after = read_files(vote.office.folder)
    assert [name for name in after if after[name] != before.get(name)] == []
    return found


def test_states_from_creation_to_deletion(host: Host) -> None:
    vote = host.votes.create("agm", hosted_draft(KeyPolicy.server_held("The club")))
    assert states(vote) == ["not-eligible"] * 4
    vote.office.import_roll({"voter_id": voter} for voter in (1, 2, UUID(int=7)))
    assert {vote.state_of(one) for one in (1, "1", UUID(int=7))} == {"not-open"}
    assert {vote.state_of(one) for one in (None, "", "\0", "\ud800", b"1", True, [])} == {"not-eligible"}
    assert (states(vote), vote.yet_to_vote()) == (["not-open"] * 2 + ["not-eligible"] * 2, [])
    vote.submit()
    host.at(START)
    assert (states(vote), vote.yet_to_vote()) == (["not-open"] * 2 + ["not-eligible"] * 2, [])
    vote.change(voters=MEMBERS, reason="Members have joined.")
    with hosting(host.folder) as worker:
        assert worker.votes["agm"].state_of(4) == vote.state_of(4) == "not-open"
    host.at(START)
    host.at(OPENS)
    host.cast("1", "together")
    host.votes.box("agm").slot("2", "council")
    assert (states(vote), vote.yet_to_vote()) == (["voted", *["can-vote"] * 3], ["2", "3", "4"])
    with pytest.raises(TooEarly):
        vote.export_results()
    host.at(CLOSES)
    assert (states(vote), vote.yet_to_vote()) == (["voted", "can-vote", "missed", "missed"], [])
    host.clock.now = GRACE_ENDS + 1
    assert states(vote) == ["voted", *["missed"] * 3]
    host.count()
    assert (states(vote), vote.yet_to_vote()) == (["voted", *["missed"] * 3], [])
    assert vote.close_file(by="Ada Roy") == []
    assert (states(vote), vote.yet_to_vote()) == (["unknown"] * 4, [])
    assert vote.export_results() == host.browser().get("/agm/published/results.json").json()
    (vote.office.folder / "published/results.json").write_text("{")
    with pytest.raises(EvoteError, match=r"results\.json"):
        vote.export_results()
    host.votes.delete("agm")
    assert (vote.state_of(1), vote.office.folder.exists()) == ("unknown", False)


def test_states_with_proxies_and_a_tie(host: Host) -> None:
    (vote := host.create(members=MEMBERS | {"5": "Eve Lu"})).office.allow_proxies(3)
    for giver in "234":
        vote.office.add_proxy(giver, "1")
    vote.submit()
    host.at(START)
    host.at(OPENS)
    host.cast("1", "together")
    assert (states(vote), vote.yet_to_vote()) == (["can-vote", *["represented"] * 3], ["1", "5"])
    box = host.votes.box("agm")
    ballot = encrypt_ballot(box.public, box.slot("2", "council", holder="1"), Choice.list("renewal"))
    box.cast("2", ballot.to_bytes(), holder="1")
    box.revoke_proxy("3")
    assert states(vote) == ["can-vote", "represented", "can-vote", "represented"]
    assert vote.yet_to_vote() == ["1", "3", "5"]
    host.count()
    assert (vote.status().stage, states(vote)) == ("tie", ["voted", "represented", "missed", "missed"])


def test_killed_cast_whose_ballot_is_stored_counts_as_a_vote(host: Host, monkeypatch) -> None:
    vote = host.open()
    box = host.votes.box("agm")
    ballot = encrypt_ballot(box.public, box.slot("2", "council"), Choice.list("together"))
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):  # noqa: PT012
        patch.setattr(SqlRegister, "confirm", Mock(side_effect=KeyboardInterrupt))
        box.cast("2", ballot.to_bytes())
    assert box._context.register.in_flight()
    assert (states(vote)[1], vote.yet_to_vote()) == ("voted", ["1", "3", "4"])


def test_no_emptied_file_makes_what_a_home_page_reads_raise(host: Host) -> None:
    folder, found = host.open().office.folder, set()
    for name, data in read_files(folder).items():
        if name.endswith(".json") and not re.search("events|inbox|ceremony", name):
            (folder / name).write_bytes(b"")
            with hosting(host.folder) as worker:
                worker.clock.now, vote = OPENS, worker.votes["agm"]
                state = vote.state_of("1")
                found.add((vote.title, state, state == "can-vote" and vote.closes.timestamp()))
            (folder / name).write_bytes(data)
    assert {("agm", "can-vote", CLOSES), ("Council election", "unknown", False)} <= found


def test_states_in_an_outage_a_suspension_and_after_cancelling(host: Host, monkeypatch) -> None:
    def fail(*_: object, **__: object) -> None:
        raise CouldNotCheck("{text}", text="The database is away.")

    vote = host.open()
    host.cast("1", "together")
    with monkeypatch.context() as patch:
        patch.setattr(SqlRegister, "rows", fail)
        assert states(vote) == ["unknown"] * 4
        with pytest.raises(CouldNotCheck):
            vote.yet_to_vote()
    host.votes.box("agm")._context.register.reserve("2", "council", b"t" * 32, OPENS)  # a cast was killed
    assert (states(vote)[1], vote.yet_to_vote()) == ("can-vote", ["2", "3", "4"])
    vote.office.suspend(reason="A fault.")
    vote.advance()
    assert (states(vote), vote.yet_to_vote()) == (["voted", *["not-open"] * 3], [])
    vote.cancel_vote(reason="A fault.")
    assert (states(vote), vote.yet_to_vote()) == (["cancelled"] * 4, [])
    with pytest.raises(StateError, match="without a result"):
        vote.export_results()
    (vote.office.folder / "record/seal.json").write_text("{")
    assert states(vote) == ["unknown"] * 4


@pytest.mark.parametrize("stage", STAGES)
def test_states_at_each_stage_with_trustees(host: Host, hosted_at: HostedAt, stage: str) -> None:
    hosted = hosted_at(stage)
    copy_folder(hosted.folder, host.folder / "elections/agm")
    host.clock.now, vote = hosted.clock.now, host.votes["agm"]
    expected = "not-open" if STAGES.index(stage) < STAGES.index("voting") else "voted"
    assert vote.state_of(1) == ("can-vote" if stage == "voting" else expected)
    assert (vote.state_of("stranger"), bool(vote.yet_to_vote())) == ("not-eligible", stage == "voting")


def test_states_while_paper_votes_are_awaited(host: Host) -> None:
    post = PaperVoting.make(channels=["post"], ends=GRACE_ENDS + 7200)
    vote = host.open(draft=hosted_draft(KeyPolicy.server_held("The club")).with_paper(post))
    host.cast("1", "together")
    host.count()
    assert vote.status().stage == "paper"
    assert (states(vote), vote.yet_to_vote()) == (["voted", *["missed"] * 3], [])


def test_states_of_an_abandoned_vote(host: Host, hosted_at: HostedAt) -> None:
    hosted = hosted_at("decryption")
    copy_folder(hosted.folder, host.folder / "elections/agm")
    host.clock.now, vote = hosted.clock.now + 86_400, host.votes["agm"]
    vote.abandon_vote(reason="The shares are lost.")
    assert (states(vote)[0], vote.yet_to_vote()) == ("cancelled", [])
