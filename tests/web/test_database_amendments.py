# SPDX-License-Identifier: GPL-3.0-or-later
"""Closing a vote in a database early, suspending it, and replacing the key of its receipts."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from pathlib import Path

import pytest

from evote import Choice, EvoteError, NotOpen, StateError, encrypt_ballot
from evote.board import amendments, casting
from evote.board.api import context_of
from evote.board.gaps import note_pass
from evote.languages import translate
from evote.office.trustee import unrecorded_acts
from evote.testing.simulated_trustees import SimulatedTrustees
from support.coded_vote import device_of
from support.embedded import MEMBERS
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft

GRACE = GRACE_ENDS - CLOSES
REASON = "Everybody is here."


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


def closable(policy=SERVER_HELD):
    draft = hosted_draft(policy, early_closing=True)
    return draft.replace(publication=draft.publication.replace(times=(OPENS + 7200,)))


def opened_by_trustees(host: DatabaseHost, folder: Path):
    trustees, vote = SimulatedTrustees(folder / "trustees"), host.create(draft=closable(None))
    host.play(trustees)
    host.at(OPENS)
    return trustees, vote


def cast(host: DatabaseHost, voter: str):
    """Cast under the amendments in force, which `host.cast` does not read."""
    board = host.stage().board
    ballot = encrypt_ballot(board.election, board.slot(voter, "council"), Choice.list("together"))
    return board.cast(voter, ballot.to_bytes(), OPENS)


def votes(host: DatabaseHost) -> tuple[int, ...]:
    return host.votes.results("agm")["council"].questions[0].outcome.votes


def visits(host: DatabaseHost) -> int:
    return sum(row["name"].startswith("connected/") for row in dump(host.address))


def test_early_closing_lets_recent_visitors_finish_and_publishes_every_batch(host) -> None:
    vote = host.open(draft=closable())
    host.cast("1", "together")
    host.browser("3").get("agm/")
    host.at(OPENS + 700)
    assert visits(host) == 0, "who came when is forgotten"
    host.browser("2").get("agm/")
    assert vote.status().can_close_early

    closes = vote.close_early(reason=REASON).change.closes
    assert (closes, vote.closes.timestamp()) == (OPENS + 710, closes)
    host.at(closes + 30)
    assert host.kinds("voters") == ["early-closing"] * 4
    assert "too late to start" in host.browser("3").get("agm/").text
    with pytest.raises(AssertionError, match="The vote is over"):
        host.cast("3", "renewal")
    host.cast("2", "together")
    host.at(closes + GRACE + 30)
    assert (votes(host), visits(host)) == ((2, 0), 0)
    with pytest.raises(StateError, match="has passed"):
        vote.close_early(reason=REASON)


def test_early_closing_needs_the_sealed_rule_and_can_be_undone(host) -> None:
    with pytest.raises(EvoteError, match="do not allow closing early"):
        host.open("other").close_early(reason=REASON)
    vote = host.open(draft=closable())
    host.cast("1", "together")
    vote.close_early(OPENS + 600, reason="A mistake.")
    vote.extend_vote(OPENS + 1200, reason="More time.")
    host.at(OPENS + 900)
    host.cast("2", "together")
    host.at(OPENS + 1200 + GRACE + 30)
    assert votes(host) == (2, 0)


def test_early_closing_that_the_trustees_sign_too_late_is_told_until_the_next(host, tmp_path) -> None:
    trustees, vote = opened_by_trustees(host, tmp_path)
    host.at(vote.close_early(reason=REASON).change.closes)
    assert (vote.status().closing_lapsed, vote.status().alerts) == (True, ())
    assert (vote.closes.timestamp(), host.kinds("organiser")[-1]) == (CLOSES, "lapsed")

    closes = vote.close_early(reason=REASON).change.closes
    host.play(trustees)
    assert (vote.closes.timestamp(), vote.status().closing_lapsed) == (closes, False)


def test_slow_server_closes_at_a_later_time(host) -> None:
    vote = host.open(draft=closable())
    board = context_of(host.stage().board)
    sign = board.server_trustee

    def sign_slowly(*given):
        host.clock.now += 15
        return sign(*given)

    board.server_trustee = sign_slowly
    assert vote.close_early(reason=REASON).change.closes == vote.closes.timestamp() == OPENS + 15 + 40


@pytest.mark.parametrize("noted", [60, -60], ids=["later note", "stale note"])
def test_frozen_process_closes_no_vote_in_the_past(host, tmp_path, monkeypatch, noted) -> None:
    trustees, vote = opened_by_trustees(host, tmp_path)
    closes, stage = vote.close_early(reason=REASON).change.closes, host.stage()
    board, log_documents = context_of(stage.board), amendments.log_documents

    def after_another_pass(*given):
        host.clock.now = closes + 60
        note_pass(board, closes + noted)
        return log_documents(*given)

    monkeypatch.setattr(amendments, "log_documents", after_another_pass)
    host.play(trustees)
    assert (vote.closes.timestamp(), vote.status().closing_lapsed) == (CLOSES, True)


def test_server_never_counts_a_box_from_before_an_early_closing_again(host, as_if_real) -> None:
    vote = host.open(draft=closable())
    host.cast("1", "together")
    backup = dump(host.address)
    host.cast("2", "together")
    closes = vote.close_early(reason=REASON).change.closes
    host.at(closes + GRACE + 121)
    assert vote.status().stage == "ended"

    load(host.address, backup)
    (restored := host.another()).votes.tick()
    restored.votes["agm"].continue_vote(reason="The disk failed.", restored=True)
    assert restored.votes["agm"].status().restriction == "cancel-only"


def test_count_after_an_early_closing_does_not_wait_for_the_time_of_a_wrong_clock(host, as_if_real) -> None:
    vote = host.open(draft=closable())
    host.cast("1", "together")
    for now in (OPENS + 7000, OPENS):
        host.clock.now = now
        vote.continue_vote(reason="The clock was wrong.", restored=False)
    host.at(vote.close_early(reason=REASON).change.closes + GRACE + 121)
    assert vote.status().stage == "ended"


def test_change_keeps_an_early_closing_and_brings_back_no_stolen_key(host) -> None:
    vote = host.create(draft=closable())
    host.at(START)
    vote.close_early(OPENS + 3600, reason="A mistake.")
    stolen = vote.replace_reference_key("lost", reason="A disk failed.").change.key
    vote.replace_reference_key("stolen", reason="A server was broken into.")
    sealed = vote.election_id
    vote.change(voters=MEMBERS | {"1": "Ada Roy-Lee"}, reason="A name.")
    assert vote.election_id == sealed
    vote.change(voters=MEMBERS | {"5": "Eve Lu"}, reason="A member.")
    host.at(START)
    assert vote.closes.timestamp() == OPENS + 3600
    assert vote.replace_reference_key("lost", reason="Again.").change.key != stolen


def test_suspended_contest_takes_no_ballot_until_it_is_resumed(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    vote.suspend(reason="A name is wrong.")
    assert vote.state_of("2") == "not-open"
    assert "A name is wrong." in host.browser("2").get("agm/").text
    assert device_of(host, "2").post("/slot", {"contest": "council"}).json()["check"] == "BOX-16"
    with pytest.raises(NotOpen, match="suspended"):
        cast(host, "2")
    vote.resume("council", reason="It is mended.")
    host.cast("2", "together")
    host.count()
    assert votes(host) == (2, 0)
    with pytest.raises(StateError, match="closed"):
        vote.suspend(reason="Too late.")
    with pytest.raises(StateError, match="result is published"):
        vote.replace_reference_key("lost", reason="Too late.")


def test_key_of_receipts_is_replaced_before_and_after_the_closing(host, tmp_path) -> None:
    trustees, vote = opened_by_trustees(host, tmp_path)
    first = host.cast("1", "together")
    vote.replace_reference_key("stolen", reason="A server was broken into.")
    host.play(trustees)
    board = host.stage().board
    ballot = encrypt_ballot(board.election, board.slot("2", "council"), Choice.list("together"))
    ballot.check_receipt(second := board.cast("2", ballot.to_bytes(), OPENS))
    assert second.reference.key_id != first.reference.key_id

    host.count()
    stage = host.stage()
    while vote.status().stage == "closing":
        assert trustees.act_on_board(stage.board, stage.status(), host.clock.now)
        host.votes.tick()
    vote.replace_reference_key("stolen", reason="Again.")
    host.play(trustees)
    vote.end_log()
    host.votes.tick()
    assert (votes(host), len(stage.board.election.amendments)) == ((2, 0), 2)


def test_ballot_is_taken_only_with_a_receipt_under_the_key_in_force(host, monkeypatch) -> None:
    vote, verify = host.open(), casting.verify_ballot_proof

    def replace_meanwhile(*given):
        vote.replace_reference_key("stolen", reason="A server was broken into.")
        return verify(*given)

    with monkeypatch.context() as patch:
        patch.setattr(casting, "verify_ballot_proof", replace_meanwhile)
        receipt = cast(host, "1")
    assert receipt.reference.key_id == host.stage().board.election.reference_keys[-1].key.id

    load(host.address, [row for row in dump(host.address) if "reference/" not in row["name"]])
    with pytest.raises(StateError, match="is missing"):
        cast(host, "2")
    assert vote.state_of("2") == "can-vote"
    vote.replace_reference_key("lost", reason="A table was not restored.")
    cast(host, "2")


def test_minutes_word_a_dropped_act_of_any_kind_as_the_trustees_expect() -> None:
    assert {
        (language, what): translate(language, phrase)
        for what, phrase in unrecorded_acts._CHANGES.items()
        for language in ("en", "fr")
    } == amendments._CHANGES
