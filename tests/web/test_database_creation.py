# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating and deleting the votes of `Elections` in a database, and what it refuses (BBD-7, BBD-20, BBD-22)."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock, patch

import pytest

from evote import KeyPolicy, ParameterError, StateError
from evote.errors import CouldNotCheck, TooEarly
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.named_votes import VoteRows, read_entry, vote_list
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Elections
from support.embedded import MEMBERS, URL
from support.embedded_database import OLD_KEY, DatabaseHost, dump
from support.hosted import CLOSES, OPENS, START, hosted_draft
from support.sql_boards import address_on

REAL = {"mode": "REAL", "parameters": "evote-3072"}


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


@pytest.mark.parametrize(
    "kind",
    [
        "sqlite",
        pytest.param("postgres", marks=pytest.mark.smoke),
        pytest.param("mariadb", marks=pytest.mark.e2e),
    ],
)
def test_vote_with_trustees_is_held_by_servers_in_turn(kind, request, tmp_path) -> None:
    scheme = {"postgres": "postgresql"}.get(kind, kind)
    address = (
        f"sqlite:///{tmp_path}/v.db"
        if kind == "sqlite"
        else address_on(request.getfixturevalue(kind), scheme)
    )
    host, trustees = DatabaseHost(address), SimulatedTrustees(tmp_path / "trustees")
    token = host.create(draft=hosted_draft()).issue_token("alice")
    assert "being prepared" in host.browser("1").get("/agm/").text

    (host := host.another()).play(trustees)
    state = host.browser(authorization=f"Bearer {token}").get("/agm/trustee/v1/state")
    assert state.json()["stage"] == "scheduled"  # the link has outlasted the preparation
    assert not [row for row in dump(address) if row["name"].startswith(("file/", "index", "roll"))]

    (host := host.another()).at(OPENS)
    for member, choice in zip(MEMBERS, ("together", "together", "renewal"), strict=False):
        host.another().cast(member, choice)
    assert host.votes["agm"].yet_to_vote() == ["4"]
    assert [host.votes["agm"].state_of(one) for one in (1, 4, 5)] == ["voted", "can-vote", "not-eligible"]
    host.count()
    host.play(trustees)
    host.votes["agm"].end_log()
    host.votes.tick()
    assert host.another().votes.results("agm")["council"].questions[0].outcome.votes == (2, 1)
    assert b"Ada Roy" in host.votes["agm"].export_attendance(reason="For the file.")
    host.votes["agm"].close_file(by="Ada")
    assert host.another(key=None).browser().get("/agm/published/record.tar").status_code == 200


def test_site_starts_without_a_database_and_only_create_makes_one(host, tmp_path) -> None:
    assert (list(host.votes), host.browser("1").get("/agm/").status_code) == ([], 404)
    assert "check its address" in host.votes.check()[0]
    host.votes.tick()
    assert not list(tmp_path.iterdir())


def test_rows_name_no_voter_and_no_key(host) -> None:
    members = {"member-0451": "Zénaïde Quillfeather", "member-0452": "Bo Duc"}
    host.create(members=members)
    stored = dump(host.address)
    host.at(START)
    host.at(OPENS)
    host.cast("member-0451", "together")
    everything = b"".join(row["name"].encode() + row["data"] for row in (*stored, *dump(host.address)))
    secret = host.stage().rows.key.secret
    for needle in (
        b"member-045",
        b"Quillfeather",
        OLD_KEY.encode(),
        bytes.fromhex(OLD_KEY),
        secret,
        b"PRIVATE+KEY",
    ):
        assert needle not in everything


@pytest.mark.parametrize("argument", ["databases", "backup_to", "backup_key", "spare"])
def test_arguments_of_a_folder_are_refused(argument) -> None:
    with pytest.raises(ParameterError) as refusal:
        Elections("sqlite:///votes.db", url=URL, sign_in="/", **{argument: "x"})
    assert refusal.value.argument == argument


@pytest.mark.parametrize(
    "address", ["postgres:/me:hunter2@db/votes", "https://me:hunter2@db/x", "sqlite://", ""]
)
def test_wrong_address_is_refused_at_once_without_its_password(address, tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    with pytest.raises(ParameterError) as refusal:
        Elections(address, url=URL, sign_in="/")
    assert "hunter2" not in str(refusal.value)
    assert not list(tmp_path.iterdir())


def test_members_of_a_folder_raise_a_sentence(host) -> None:
    vote = host.open()
    calls = [
        lambda: host.votes.box("agm"),
        lambda: host.votes.restore("agm"),
        host.votes.switch_databases,
        lambda: vote.office,
        vote.unfreeze,
    ]
    for call in calls:
        with pytest.raises(StateError, match="database"):
            call()


def test_every_public_member_of_a_vote_knows_its_database(host) -> None:
    """One that is only inherited would look for a folder."""
    vote = host.create()
    shared = {
        "name",
        "url",
        "opens",
        "closes",
        "lists_to_draw",
        "accept_rare_weights",
        "state_of",
        "export_results",
        "invite",
        "remind",
        "announce_result",
    }
    inherited = {name for name in dir(vote) if not name.startswith("_")} - vars(type(vote)).keys()
    assert inherited == shared | {"STATION"}


def test_real_vote_needs_a_key_its_own_copies_and_a_decision_on_sqlite(host, tmp_path, monkeypatch) -> None:
    monkeypatch.delenv("EVOTE_KEY")
    draft = hosted_draft(**REAL)
    with pytest.raises(StateError) as refusal:
        host.another(backups=True).create(draft=draft)
    assert (refusal.value.check, refusal.value.argument) == ("BAK-43", "backups")
    with pytest.raises(StateError) as refusal:
        host.another(key=None).create()
    assert refusal.value.argument == "key"
    assert not list(tmp_path.iterdir())
    with pytest.raises(ParameterError) as refusal:
        host.create(draft=draft, prepare=lambda vote: vote.open_key_meeting(own_copy=False))
    assert refusal.value.argument == "own_copy"


def test_vote_needs_its_voters_and_a_free_name(host) -> None:
    with pytest.raises(ParameterError) as refusal:
        host.votes.create("agm", hosted_draft())
    assert refusal.value.argument == "voters"
    rival = host.another()
    with pytest.raises(StateError) as refusal:  # the rival comes after the first look at the name
        host.create(prepare=lambda _vote: rival.create(members={"9": "Rival"}))
    assert (refusal.value.argument, host.votes["agm"].state_of("9")) == ("name", "not-open")


def test_failure_while_storing_leaves_the_name_free(host) -> None:
    host.create("other")
    before = dump(host.address)
    with (
        patch.object(VoteRows, "write", side_effect=[None, None, KeyboardInterrupt]),
        pytest.raises(KeyboardInterrupt),
    ):
        host.create()
    assert dump(host.address) == before


def test_commit_whose_answer_is_lost_has_created_the_vote(host) -> None:
    host.create("other")
    begin, failures = Database.begin, iter([None, CouldNotCheck("The database has failed.")])

    class Unanswered:
        def __init__(self, database, **options) -> None:
            self._transaction = begin(database, **options)

        def __enter__(self):
            return self._transaction.__enter__()

        def __exit__(self, *error):
            self._transaction.__exit__(*error)
            if failure := next(failures, None):
                raise failure

    with patch.object(Database, "begin", autospec=True, side_effect=Unanswered):
        assert host.create().status().stage == "key"


def test_step_that_is_overtaken_runs_again_and_loses_no_write(host) -> None:
    vote, tokens = host.create(draft=hosted_draft()), {}

    def issue(prepared) -> None:
        tokens["alice"] = prepared.issue_token("alice")
        if "bruno" not in tokens:
            tokens["bruno"] = host.another().votes["agm"].issue_token("bruno")

    host.stage().prepare(step := Mock(side_effect=issue))
    assert step.call_count == 2
    assert {vote.identify(token) for token in tokens.values()} == {"alice", "bruno"}


def test_poll_and_idle_pass_leave_the_index_alone(host) -> None:
    token = host.create(draft=hosted_draft()).issue_token("alice")
    host.votes.tick()
    index = host.stage().rows.read("index")
    host.votes.tick()
    assert host.browser(authorization=f"Bearer {token}").get("/agm/trustee/v1/state").status_code == 200
    assert host.stage().rows.read("index") == index


def test_requests_alone_take_a_test_vote_to_its_result(host) -> None:
    vote = host.create()
    with pytest.raises(TooEarly):
        assert vote.election_id
    vote.advance(wait=False)
    host.clock.now = OPENS
    vote.advance(wait=False)
    host.cast("1", "together")
    host.clock.now = CLOSES + 3600
    vote.advance(wait=False)
    assert (vote.export_results()["election"] is not None, host.told) == (True, [])


def test_deleted_vote_frees_its_name_for_every_server(host) -> None:
    former, other = host.open(), host.another()
    former_id = other.votes["agm"].election_id
    host.votes.delete("agm")
    with pytest.raises(StateError, match="no longer"):
        former.status()
    with pytest.raises(KeyError):
        host.votes.delete("agm")
    assert {row["part"] for row in dump(host.address)} <= {"keys", "clock", "served"}
    host.open(draft=hosted_draft(KeyPolicy.server_held("The club")))
    assert other.votes["agm"].election_id != former_id


def test_entry_of_an_unknown_layout_could_not_be_checked(host: DatabaseHost, tmp_path: Path) -> None:
    host.create(draft=hosted_draft())
    database = Database(f"sqlite:///{tmp_path}/votes.db", create=False)
    with database.begin():
        vote_list(database)["agm"] = b'{"version":99}'
    with pytest.raises(CouldNotCheck) as raised:
        read_entry(database, "agm")
    assert raised.value.check == "BBD-20"
