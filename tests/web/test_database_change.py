# SPDX-License-Identifier: GPL-3.0-or-later
"""Changing a vote in a database before it opens (BBD-26), and its turnout."""

from __future__ import annotations

import json
import tarfile
from contextlib import nullcontext
from io import BytesIO
from pathlib import Path

import pytest

from evote import KeyPolicy, ParameterError, StateError
from evote.errors import TooEarly
from evote.manifest import Question, QuestionContest, real_draft
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Vote
from support.embedded import MEMBERS, hosting
from support.embedded_database import SERVER_HELD, DatabaseHost, dump
from support.hosted import CLOSES, OPENS, START, TRUSTEES, hosted_draft

MORE = {**MEMBERS, "5": "Eva Late"}
MANIFESTOS = Path(__file__).parents[2] / "examples" / "hospital" / "professions"


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


def sealed(host: DatabaseHost, **options):
    vote = host.create(**options)
    host.at(START)
    assert vote.status().stage == "scheduled"
    return vote


def record(host: DatabaseHost) -> dict[str, bytes]:
    with tarfile.open(fileobj=BytesIO(host.browser().get("/agm/published/record.tar").content)) as archive:
        return {one.name: archive.extractfile(one).read() for one in archive}


def test_member_is_added_after_the_seal_and_the_trustees_only_sign_again(host, tmp_path) -> None:
    trustees, vote = SimulatedTrustees(tmp_path / "trustees"), host.create(draft=hosted_draft())
    token = vote.issue_token("alice")
    host.play(trustees)
    (other := host.another()).votes.tick()  # which remembers the former seal's steps
    first = vote.election_id

    vote.change(voters=MORE, reason="A member was forgotten.")
    assert (vote.status().stage, vote.identify(token)) == ("seal", "alice")
    with pytest.raises(TooEarly):
        vote.election_id  # noqa: B018
    other.play(trustees)
    assert (vote.status().stage, vote.status().alerts) == ("scheduled", ())
    assert vote.election_id != first

    host.at(OPENS)
    assert vote.turnout() == {"council": 0}
    for member in "15":
        host.cast(member, "together")
    assert vote.turnout() == {"council": 2}
    host.count()
    host.play(trustees)
    vote.end_log()
    host.votes.tick()
    assert host.votes.results("agm")["council"].questions[0].outcome.votes == (2, 0)
    assert json.loads(record(host)["record/seal.json"])["reason"] == "A member was forgotten."
    assert f"superseded/{first[:8]}/seal.json" in {row["name"] for row in dump(host.address)}
    vote.close_file(by="Ada")
    assert vote.turnout() == {"council": 2}


def test_changes_in_a_row_supersede_the_seal_in_force_and_keep_attachments_and_an_extension(host) -> None:
    def attach(option: str, file: str):
        return lambda vote: vote.office.add_profession("council", option, MANIFESTOS / file)

    vote = sealed(host, prepare=attach("together", "chene.pdf"))
    own_draft = vote.draft
    vote.extend_vote(CLOSES + 3600, reason="A holiday.")
    first = bytes.fromhex(vote.election_id)
    vote.change(voters=MORE, reason="One more.", prepare=attach("renewal", "erable.pdf"))
    vote.change(
        draft=vote.draft.replace(title="The council", timetable=own_draft.timetable), reason="A typo."
    )
    host.at(START + 60)
    election = host.stage().served().public
    assert (election.seal.supersedes, election.seal.reason) == ((first,), "One more. A typo.")
    assert (vote.title, vote.closes.timestamp(), vote.state_of("5")) == (
        "The council",
        CLOSES + 3600,
        "not-open",
    )

    host.at(OPENS)
    host.cast("5", "renewal")
    host.at(CLOSES + 7200)
    files = {data for name, data in record(host).items() if "/professions/" in name}
    assert files == {(MANIFESTOS / name).read_bytes() for name in ("chene.pdf", "erable.pdf")}


def test_corrected_name_needs_no_new_seal(host) -> None:
    vote, worker = sealed(host), host.another()
    election = vote.election_id
    assert MEMBERS["1"] in worker.browser("1").get("/agm/").text
    vote.change(voters={**MEMBERS, "1": "Ada Leroy"}, reason="A name.")
    assert (vote.election_id, vote.status().stage) == (election, "scheduled")
    assert "Ada Leroy" in worker.browser("1").get("/agm/").text


@pytest.mark.parametrize("policy", [SERVER_HELD, None], ids=["server", "trustees"])
def test_vote_is_changed_while_its_key_is_made(host, tmp_path, policy) -> None:
    vote = host.create(draft=hosted_draft(policy))
    token = policy or vote.issue_token("alice")
    vote.change(draft=vote.draft.replace(title="The council"), voters=MORE, reason="Both.")
    host.play(SimulatedTrustees(tmp_path / "trustees"))
    assert policy or vote.identify(token) == "alice"
    host.at(OPENS)
    assert (vote.title, vote.state_of("5")) == ("The council", "can-vote")
    assert not host.stage().served().public.seal.supersedes


def test_refused_change_alters_nothing(host) -> None:
    vote = sealed(host)

    def rows() -> dict[str, bytes]:
        return {row["name"]: row["data"] for row in dump(host.address) if row["name"] != "lock"}

    before = rows()
    with_trustees = vote.draft.replace(policy=KeyPolicy.of(TRUSTEES, threshold=2))
    for error, match, arguments in (
        (ParameterError, "Say why", {"voters": MORE, "reason": " "}),
        (ParameterError, "", {"voters": {}, "reason": "Nobody."}),
        (StateError, "another key", {"draft": with_trustees, "reason": "Trustees."}),
    ):
        with pytest.raises(error, match=match or None):
            vote.change(**arguments)
    assert rows() == before


@pytest.mark.parametrize("prepare", [Vote.hold, lambda vote: vote.open_key_meeting(store_shares=False)])
def test_change_refuses_a_hold_or_a_key_meeting_that_it_would_lose(host, prepare) -> None:
    vote = host.create(draft=hosted_draft())
    with pytest.raises(ParameterError, match="on the vote itself"):
        vote.change(voters=MORE, reason="One more.", prepare=prepare)


def test_vote_that_opens_during_the_change_keeps_its_seal(host) -> None:
    vote = sealed(host)
    election = vote.election_id
    with pytest.raises(StateError, match="has opened"):
        vote.change(voters=MORE, reason="Too late.", prepare=lambda _vote: host.another().at(OPENS))
    assert (vote.election_id, vote.state_of("5")) == (election, "not-eligible")


def test_extension_during_a_change_is_kept(host) -> None:
    vote = sealed(host)

    def extend_once(_staged: Vote) -> None:
        if vote.closes.timestamp() == CLOSES:
            host.another().votes["agm"].extend_vote(CLOSES + 3600, reason="A holiday.")

    vote.change(voters=MORE, reason="One more.", prepare=extend_once)
    host.at(START + 60)
    assert (vote.closes.timestamp(), vote.state_of("5")) == (CLOSES + 3600, "not-open")


def test_name_that_is_corrected_between_extensions_keeps_the_seal_and_the_last_of_them(host) -> None:
    vote = sealed(host)
    election = vote.election_id
    vote.extend_vote(CLOSES + 3600, reason="A holiday.")
    vote.change(voters={**MEMBERS, "1": "Ada Leroy"}, reason="A name.")
    assert vote.election_id == election
    vote.extend_vote(CLOSES + 7200, reason="Another.")
    vote.change(voters=MORE, reason="One more.")
    host.at(START + 60)
    assert vote.closes.timestamp() == CLOSES + 7200


def test_cancelled_vote_is_refused_as_such(host) -> None:
    (vote := sealed(host)).cancel_vote(reason="No candidates.")
    with pytest.raises(StateError) as refusal:
        vote.change(voters=MORE, reason="One more.")
    assert refusal.value.check == "CAN-4"


def test_consent_to_rare_weights_outlasts_a_change_and_holds_for_no_others(host) -> None:
    def weighted(first: int) -> list[dict[str, object]]:
        return [{"voter_id": one, "name": "", "weight": 2 if one else first} for one in range(20)]

    board = Question.of_candidates("Board", ["Ann", "Ben"], seats=1)
    draft = real_draft(
        QuestionContest.of_questions("Meeting", [board]).replace(accept_small=True),
        title="Meeting",
        origin="example.org/meeting",
        opens=OPENS,
        closes=CLOSES,
        policy=SERVER_HELD,
    )
    vote = host.create(draft=draft, members=weighted(3), prepare=Vote.accept_rare_weights)
    vote.change(draft=draft.replace(title="Another"), reason="A typo.")
    with pytest.raises(ParameterError) as refusal:
        vote.change(voters=weighted(5), reason="More shares.")
    assert refusal.value.check == "WGT-9"


def test_extension_that_trustees_have_signed_outlasts_a_change(host, tmp_path) -> None:
    trustees, vote = SimulatedTrustees(tmp_path / "trustees"), host.create(draft=hosted_draft())
    host.play(trustees)
    vote.extend_vote(CLOSES + 3600, reason="A holiday.")
    host.play(trustees)
    vote.change(voters=MORE, reason="One more.")
    host.play(trustees)
    assert (vote.status().stage, vote.closes.timestamp()) == ("scheduled", CLOSES + 3600)


@pytest.mark.parametrize("in_folder", [False, True], ids=["database", "folder"])
def test_seal_after_two_changes_has_both_reasons(host, tmp_path, in_folder) -> None:
    with hosting(tmp_path / "folder") if in_folder else nullcontext(host) as site:
        vote = site.votes.create("agm", hosted_draft(SERVER_HELD), voters=MEMBERS)
        site.at(START)
        vote.change(voters=MORE, reason="A member was forgotten.")
        for _ in range(2):
            vote.change(draft=vote.draft.replace(title="Another"), reason="A typo.")
        site.at(START)
        assert site.browser().get("/agm/v1/seal.json").json()["reason"] == "A member was forgotten. A typo."


def test_vote_is_submitted_already_and_gives_a_seat_and_its_next_time(host) -> None:
    vote = host.create(draft=hosted_draft())
    before = dump(host.address)
    vote.submit()
    assert dump(host.address) == before
    assert vote.seat("alice").state()["stage"] == vote.status().stage

    scheduled = host.create("other")
    host.at(START)
    assert START < scheduled.idle_until() <= OPENS
