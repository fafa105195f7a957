# SPDX-License-Identifier: GPL-3.0-or-later
"""The witnesses of a vote in a database (BBD-31)."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from pathlib import Path

import pytest

from evote import KeyPolicy
from evote._core.record import paths
from evote.board.api import context_of
from evote.storage.election.http_fetch import HttpResponse
from evote.storage.election.witness.quorum import count_cosignatures
from evote.storage.election.witness.server import SIZE_TYPE
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Vote
from evote.web._board.files import BoardFiles
from support.database_witnesses import Witnesses, witnesses  # noqa: F401 - a fixture
from support.embedded import MEMBERS
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft

BATCH = OPENS + 600
AFTER = GRACE_ENDS + 1


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


def draft(witnesses: Witnesses, policy: KeyPolicy | None = SERVER_HELD, **fields):
    plain = hosted_draft(policy, **fields)
    return witnesses.named_in(plain.replace(publication=plain.publication.replace(times=[BATCH])))


def opened(host: DatabaseHost, witnesses: Witnesses) -> Vote:
    vote = host.create(draft=draft(witnesses))
    host.at(START)
    witnesses.follow(host.votes)
    host.at(OPENS)
    host.cast("1", "together")
    return vote


def cosigners(host: DatabaseHost, path: str = "checkpoint") -> str:
    """Return their numbers."""
    served = host.stage().served()
    return "".join(name[-1] for name in count_cosignatures(served.record, served.manifest, path).present)


def alerts(vote: Vote) -> list[str]:
    return [alert.kind for alert in vote.status().alerts]


def test_witnesses_cosign_from_the_opening_to_the_end_and_a_wrong_one_stops_nothing(host, witnesses) -> None:
    vote = host.create(draft=draft(witnesses))
    host.at(START)
    vote.change(voters={**MEMBERS, "5": "Eva Late"}, reason="One more.")  # which begins another log
    host.at(START)
    assert witnesses.asked == []
    witnesses.follow(host.votes)
    witnesses.forged[2] = HttpResponse(status=200, body=b"\xff nonsense", content_type="text/plain")
    host.at(OPENS)
    assert cosigners(host) == "01"

    witnesses.asked.clear()
    host.cast("1", "together")
    host.at(OPENS + 120)
    assert witnesses.asked == []
    host.at(BATCH + 60)
    assert (cosigners(host), alerts(vote)) == ("01", [])

    host.count()
    assert (cosigners(host, paths.CLOSING_CHECKPOINT), cosigners(host)) == ("01", "01")
    assert host.votes.results("agm")["council"].questions[0].outcome.votes == (1, 0)
    assert host.votes.check() == []


def test_voters_go_on_while_a_witness_is_slow_and_its_late_line_is_not_stored(host, witnesses) -> None:
    vote, other = opened(host, witnesses), host.another()
    host.clock.now = other.clock.now = BATCH + 60
    witnesses.down = {1, 2}

    def vote_and_extend() -> None:
        if witnesses.asked.count(0) == 1 and todo and (waiting := todo.pop()):
            other.cast(waiting, "together")
            other.votes["agm"].extend_vote(CLOSES + 3600, reason="A power cut.")

    todo = ["2"]
    witnesses.asked.clear()
    witnesses.meanwhile = vote_and_extend
    host.votes.tick()
    witnesses.down = set()
    assert (vote.turnout(), vote.closes.timestamp(), cosigners(host)) == ({"council": 2}, CLOSES + 3600, "")
    host.votes.tick()
    assert (cosigners(host), alerts(vote)) == ("012", [])


def test_sums_and_the_checking_period_wait_for_witnesses_who_are_asked_once_a_minute(
    host, witnesses, tmp_path
):
    trustees = SimulatedTrustees(tmp_path / "trustees")
    vote = host.create(draft=draft(witnesses, None, checking_minutes=60))
    host.play(trustees)
    witnesses.follow(host.votes)
    witnesses.down = {1, 2}
    host.at(OPENS)
    host.cast("1", "together")
    assert alerts(vote) == host.kinds("organiser")[-1:] == ["witnesses-missing"]

    host.at(AFTER)
    host.play(trustees)
    assert (vote.status().stage, vote.status().awaited) == ("closing", ())
    (sentence,) = host.votes.check()
    assert all(words in sentence for words in ("1 of 3", "w1: It is down.", f"cosign {host.url}/agm FILE"))

    witnesses.down = {2}
    host.at(AFTER + 59)
    assert vote.status().stage == "closing"
    host.at(AFTER + 60)
    status = vote.status()
    assert (status.stage, alerts(vote), status.checking_until) == ("decryption", ["no-link"], AFTER + 3660)
    files, closing = BoardFiles(context_of(host.stage().board)), f"record/{paths.CLOSING_CHECKPOINT}"
    listed = files.listing()[closing]

    witnesses.down = set()  # the last one is shown the closing before the newest checkpoint
    host.another().votes.tick()
    assert (cosigners(host, paths.CLOSING_CHECKPOINT), cosigners(host)) == ("012", "012")
    assert files.listing()[closing] != listed  # or no trustee's tool could complete its copy
    host.at(AFTER + 7200)
    host.play(trustees)
    assert vote.status().stage in ("minutes", "ended")


def test_vote_whose_witnesses_are_lost_is_cancelled(host, witnesses) -> None:
    vote = opened(host, witnesses)
    witnesses.down = {1, 2}
    host.at(AFTER)
    assert (vote.status().stage, alerts(vote)) == ("closing", ["witnesses-missing"])
    vote.cancel_vote(reason="The witnesses are gone.")
    host.votes.tick()
    assert (vote.status().stage, alerts(vote), cosigners(host)) == ("cancelled", [], "0")
    assert host.stage().rows.current_entry().is_settled


def test_cosignature_does_not_make_a_damaged_closing_intact(host, witnesses) -> None:
    opened(host, witnesses)
    witnesses.down = {1, 2}
    host.at(AFTER)
    rows, row = host.stage().rows, f"record/{paths.CLOSING_CHECKPOINT}"
    with rows.locked():
        rows.public[row] = rows.public[row].rpartition("— witness".encode())[0]
    witnesses.down = set()
    host.at(AFTER + 60)
    assert "checkpoints/close is missing or damaged" in " ".join(host.votes.check())


def test_witness_ahead_of_a_restored_log_holds_it_before_it_forks(host, witnesses) -> None:
    opened(host, witnesses)
    earlier = dump(host.address)
    host.cast("2", "together")
    host.at(BATCH + 60)
    later = dump(host.address)

    load(host.address, earlier)
    restored = host.another()  # which remembers nothing
    restored.votes.tick()
    (alert,) = restored.votes["agm"].status().alerts
    assert (alert.kind, "witness.example/w0, witness.example/w1" in str(alert.text)) == ("gap", True)
    assert restored.kinds("organiser") == ["gap"]
    assert context_of(restored.stage().board).tables.state().frozen < BATCH

    # If it goes on all the same, that other box is never counted.
    (vote := restored.votes["agm"]).continue_vote(reason="A backup.", restored=True)
    restored.count()
    assert (vote.status().stage, alerts(vote)) == ("closing", ["witnesses-missing"])

    load(host.address, later)
    (better := host.another()).count()
    assert (better.votes["agm"].status().stage, alerts(better.votes["agm"])) == ("ended", [])


def test_witness_who_claims_a_false_size_holds_the_vote_only_once(host, witnesses) -> None:
    vote = opened(host, witnesses)
    witnesses.forged[2] = HttpResponse(status=409, body=b"999\n", content_type=SIZE_TYPE)
    host.at(BATCH + 60)
    host.cast("2", "together")
    host.count()
    assert (vote.status().stage, alerts(vote)) == ("voting", ["gap"])
    vote.continue_vote(reason="The witness is faulty.", restored=False)
    host.votes.tick()
    assert (vote.status().stage, alerts(vote)) == ("ended", [])
    assert "un témoin a déclaré".encode() in host.stage().rows.public[f"record/{paths.MINUTES}"]


@pytest.mark.usefixtures("as_if_real")
def test_copy_at_another_url_asks_nobody(host, witnesses) -> None:
    opened(host, witnesses)
    witnesses.asked.clear()
    host.another(url="https://staging.example.org/votes").votes.tick()
    assert witnesses.asked == []
