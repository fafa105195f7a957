# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-5 to BBD-7: the steps of an election on a board, the trustees' answers, and what it refuses to hold."""

from __future__ import annotations

import json
from dataclasses import asdict
from datetime import UTC, datetime

import pytest

from evote import (
    Board,
    Choice,
    EncodingError,
    EvoteError,
    KeyPolicy,
    NotOpen,
    ParameterError,
    StateError,
    TrusteeDevice,
    VerificationError,
    encrypt_ballot,
    tally,
)
from evote._core.manifest.templates import small_policy
from evote.manifest import Question, QuestionContest, Witness, drawn_by_hand
from evote.storage import copy_files
from support.board_election import CLOSES, COUNCIL, OPENS, BoardElection, make_draft, propose
from support.forgery import refused
from support.paper import paper_draft
from support.second_verifier import second_report

YEAR = 365 * 86400


@pytest.fixture
def vote() -> BoardElection:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    return vote


def test_advance_says_what_the_election_awaits() -> None:
    vote, early = BoardElection(), OPENS - 3600
    with refused(NotOpen, "ACT-8"):
        _ = vote.board.election
    assert [vote.ask_once(early), vote.ask_once(early)] == ["trustees", "opening"]
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-a", now=OPENS - 1)
    assert (
        vote.board.advance(datetime.fromtimestamp(OPENS, UTC)) == vote.board.advance(CLOSES - 1) == "voters"
    )
    vote.cast("voter-a")
    assert [vote.ask_once(CLOSES) for _ in range(3)] == ["trustees", "trustees", "ended"]
    ended = vote.rows_but_note()
    assert vote.board.advance(CLOSES + YEAR) == "ended"
    assert vote.rows_but_note() == ended
    assert all(name.startswith("record/") for name in vote.board.public)


def test_election_that_has_not_opened_by_its_closing_time_never_opens() -> None:
    with refused(StateError, "ACT-2"):
        BoardElection().board.advance(CLOSES)


@pytest.mark.parametrize("answered", [0, 2], ids=["closing", "minutes"])
def test_act_that_a_wrong_clock_has_dated_in_the_future_is_proposed_again(vote, answered) -> None:
    for _ in range(answered):
        vote.board.advance(CLOSES)
        for answer in vote.answers(CLOSES):
            vote.board.receive(answer)
    vote.board.advance(CLOSES + YEAR)
    with pytest.raises(EvoteError) as caught:
        vote.answers(CLOSES)
    assert caught.value.check == "ACT-12"
    assert vote.finish()["council"]["blue"] == 1


def test_opening_that_a_wrong_clock_has_dated_in_the_future_is_proposed_again() -> None:
    vote = BoardElection()
    vote.board.advance(OPENS)
    for answer in vote.answers(OPENS):
        vote.board.receive(answer)
    vote.board.advance(CLOSES - 1)
    assert vote.ask_trustees(OPENS) == "voters"


def test_no_share_or_result_is_published_before_a_tie_is_decided(vote, tmp_path) -> None:
    vote.cast("voter-b", "green")
    assert (vote.board.ties, vote.ask_trustees(CLOSES)) == ({}, "lots")
    assert not [name for name in vote.board.record if name.startswith(("shares/", "results/", "seats/"))]
    tie = vote.board.ties["council"]
    drawing, other = (
        drawn_by_hand(tie, order, ["Chair"], "") for order in (["green", "blue"], ["blue", "green"])
    )
    with refused(ParameterError, "SEA-6"):
        vote.board.advance(CLOSES, drawings={"senate": drawing})
    with refused(ParameterError, "LOT-5"):
        drawn_by_hand(tie, ["green", "blue"], "Chair", "")
    untied = BoardElection.opened()
    with refused(StateError, "LOT-6"):
        untied.board.advance(OPENS, drawings={"council": drawing})
    foreign = drawn_by_hand(tie.replace(election=bytes(32)), ["green", "blue"], ["Chair"], "")
    with pytest.raises(VerificationError):
        vote.board.advance(CLOSES, drawings={"council": foreign})
    for _ in range(2):
        assert vote.board.advance(CLOSES, drawings={"council": drawing}) == "trustees"
    with refused(StateError, "LOT-6"):
        vote.board.advance(CLOSES, drawings={"council": other})
    vote.finish()
    (seats,) = tally.read_outcomes(vote.board.record)["council"].questions
    assert [one.elected for one in seats.lists] == [(), ("Bob",)]
    copy_files(vote.board.record, tmp_path)
    assert second_report(tmp_path).findings == []


def test_remarks_are_taken_between_the_result_and_the_adoption_of_the_minutes(vote) -> None:
    with refused(StateError, "MIN-2"):
        vote.board.advance(OPENS, remarks="Too early.")
    vote.ask_once(CLOSES), vote.ask_once(CLOSES)
    first, stale = vote.answers(CLOSES)
    vote.board.receive(first)
    for remarks in ("It rained.", "It rained.", "Then it snowed."):
        assert vote.board.advance(CLOSES, remarks=remarks) == "trustees"
    with pytest.raises(EvoteError):
        vote.board.receive(stale)
    vote.finish()
    assert json.loads(vote.board.record["minutes.json"])["remarks"] == "It rained.\nThen it snowed."
    assert vote.board.advance(CLOSES, remarks="It rained.") == "ended"
    with refused(StateError, "MIN-2"):
        vote.board.advance(CLOSES, remarks="Too late.")


def test_wrong_late_or_repeated_answer_changes_nothing(vote) -> None:
    earlier = []
    while vote.board.advance(CLOSES) == "trustees":
        chair, clerk = vote.answers(CLOSES)
        vote.board.receive(chair)
        ((name, data),), before = clerk.items(), vote.backup()
        wrong = [
            {},
            {name: data[:-1]},
            {name: next(iter(chair.values()))},
            clerk | {"inbox/clerk/more.json": b""},
        ]
        for answer in (*earlier, *wrong):
            with pytest.raises((StateError, VerificationError, EncodingError)):
                vote.board.receive(answer)
        vote.board.receive(chair)
        assert vote.backup() == before
        vote.board.receive(clerk)
        earlier.append(clerk)
    with refused(StateError, "ACT-8"):
        vote.board.receive(earlier[-1])
    assert vote.finish()["council"]["blue"] == 1


def test_answer_beyond_the_quorum_changes_nothing(vote) -> None:
    """Or a step that had failed to commit would sign another log when it is repeated."""
    vote.trustees.append(TrusteeDevice(vote.shares["observer"]))
    while vote.board.advance(CLOSES) == "trustees":
        *quorum, third = vote.answers(CLOSES)
        for answer in quorum:
            vote.board.receive(answer)
        if "acts/minutes.json" in vote.board.public:  # these take signatures until the remarks are closed
            break
        before = vote.backup()
        vote.board.receive(third)
        assert vote.backup() == before
    assert vote.finish()["council"]["blue"] == 1


def test_shares_of_a_trustee_and_their_substitute_count_once() -> None:
    vote = BoardElection.opened(
        make_draft(policy=small_policy()), quorum=("lefevre", "moreau", "noel", "garnier")
    )
    vote.cast("voter-a")
    assert vote.finish()["council"]["blue"] == 1


def test_decision_to_go_on_without_a_ballot_enters_the_minutes(vote) -> None:
    old, lost = vote.backup(), vote.cast("voter-b")
    vote.use(old)
    assert vote.look_up(lost, CLOSES + YEAR).overdue
    vote.ask_once(CLOSES)
    assert vote.look_up(lost).presence == "missing"
    for meet in (lambda task: task.with_receipts(lost), lambda task: task):  # it is remembered
        with refused(StateError, "CKP-3"):
            vote.answers(CLOSES, meet)
    answers = vote.answers(CLOSES, lambda task: task.with_decision("We go on."))
    (name,) = (name for name in answers[0] if "decisions" in name)
    for text in (b"\xff", b"x" * 10**6):
        with refused(EncodingError, "EXC-2"):
            vote.board.receive(answers[0] | {name: text})
    for answer in answers:
        vote.board.receive(answer)
    vote.finish()
    assert vote.board.record["minutes.json"].count(b"We go on.") == 1


def test_trustees_wait_for_the_checking_period() -> None:
    vote = BoardElection.opened(make_draft(checking_minutes=5))
    vote.cast("voter-a")
    with refused(StateError, "CKP-5"):
        vote.ask_trustees(CLOSES)
    sent = vote.trustees[0].review(vote.board.public, CLOSES).checking_list()
    vote.ask_once(CLOSES + 900, lambda task: task.with_checking_list(sent).with_no_complaints())
    assert vote.finish(CLOSES + 900)["council"]["blue"] == 1


def test_two_contests_with_weights_pass_both_verifiers(tmp_path) -> None:
    meeting = QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")])
    vote = BoardElection.opened(make_draft(COUNCIL, meeting), {"Zoé": 1, "zoé": 3})
    vote.cast("Zoé"), vote.cast("zoé", "green"), vote.cast("zoé", "yes", "meeting")
    assert vote.finish() == {"council": {"blue": 1, "green": 3}, "meeting.budget": {"yes": 3, "no": 0}}
    copy_files(vote.board.record, tmp_path)
    assert second_report(tmp_path).findings == []


@pytest.mark.parametrize("minimum", [1, 10])
def test_election_ends_without_decryption_if_there_is_nothing_to_decrypt(minimum) -> None:
    draft = make_draft()
    draft = draft.replace(contests=(COUNCIL,), counting=draft.counting.replace(minimum=minimum))
    vote = BoardElection.opened(draft, [f"voter-{number}" for number in range(12)])
    if minimum > 1:
        vote.cast("voter-0")
    vote.finish()
    assert not [name for name in vote.board.record if name.startswith("shares/")]


def _changed(secret, part: str, **fields):
    """Give an election a feature, unverified: most take other parties to set up, and `propose_seal` refuses paper."""
    object.__setattr__(secret.election, part, getattr(secret.election, part).model_copy(update=fields))
    return secret


DRAFT = make_draft()
OUTSIDE = {
    "paper votes": lambda: _changed(propose(DRAFT), "manifest", paper=paper_draft().paper),
    "witnesses of the log": lambda: _changed(
        propose(DRAFT), "manifest", witnesses=(Witness.model_construct(),)
    ),
    "voting codes": lambda: _changed(propose(DRAFT), "manifest", issuer="issuer"),
    "proxies": lambda: propose(make_draft(proxy_limit=1)),
    "a server-held key": lambda: propose(make_draft(policy=KeyPolicy.server_held("Server"))),
    "an early closing": lambda: propose(make_draft(early_closing=True)),
}


@pytest.mark.parametrize("feature", OUTSIDE)
def test_board_refuses_what_only_the_office_holds(feature) -> None:
    secret = OUTSIDE[feature]()
    with pytest.raises(ParameterError, match=rf"cannot have {feature}\. ") as caught:
        Board(secret, public={}, private={})
    assert caught.value.check == "BBD-7"


def test_secret_of_an_earlier_release_without_its_circle_is_refused() -> None:
    with refused(ParameterError, "BBD-8"):
        Board(_changed(propose(DRAFT), "keys", ceremony="distributed"), public={}, private={})


def test_argument_of_a_wrong_type_is_the_callers_error_and_no_verdict(vote) -> None:
    board, ballot, before = vote.board, vote.encrypt("voter-b"), vote.backup()
    calls = [
        lambda: Board(vote.secret.to_secret_bytes(), public={}, private={}),
        lambda: board.slot(7, "council"),
        lambda: board.has_voted(None, "council"),
        lambda: board.cast(7, ballot, OPENS),
        lambda: board.cast("voter-b", ballot.decode(), OPENS),
        lambda: board.cast("voter-b", ballot, datetime.fromtimestamp(OPENS, UTC).replace(tzinfo=None)),
        lambda: board.advance(float("nan")),
        lambda: board.advance(CLOSES, drawings={"council": ["blue", "green"]}),
        lambda: board.receive({"inbox/chair/sign-close.json": "{}"}),
        lambda: board.receive([]),
        lambda: encrypt_ballot(board.election, asdict(board.slot("voter-b", "council")), Choice.blank()),
    ]
    for call in calls:
        with pytest.raises(ParameterError):
            call()
    assert vote.backup() == before
