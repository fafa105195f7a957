# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-35: a `Vote`'s archive, list to sign and legal hold, in a folder and in a database."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from evote import CouldNotCheck, ParameterError, StateError, verify_record
from evote.board.api import context_of
from evote.keys.share_encryption import open_key_share
from evote.office.archive import writer
from evote.office.archive.purge import read_purge
from evote.office.ceremony.share_check_and_destruction import sign_destruction_statement
from evote.office.ceremony.share_files import read_share_file
from evote.storage.sql_board.named_votes import vote_list
from evote.testing import simulated_trustees
from support.embedded import Host, hosting
from support.embedded_database import NEW_KEY, OLD_KEY, DatabaseHost, dump
from support.forgery import refused
from support.hosted import GRACE_ENDS, OPENS, START, TRUSTEES, hosted_draft
from support.hosted_archives import KEEPERS, audited


@pytest.fixture
def database(tmp_path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


@pytest.fixture(params=["folder", "database"])
def host(request, tmp_path) -> Iterator[Host]:
    if request.param == "database":
        yield request.getfixturevalue("database")
        return
    with hosting(tmp_path / "votes", key=OLD_KEY) as made:
        yield made


def counted(host: Host):
    host.open()
    host.cast("1", "together")
    host.count()
    return host.votes["agm"]


def abandoned(host: DatabaseHost, tmp_path):
    """The trustees have opened the vote, and do not come back for its closing."""
    vote, trustees = (
        host.create(draft=hosted_draft()),
        simulated_trustees.SimulatedTrustees(tmp_path / "shares"),
    )
    host.play(trustees)
    host.at(OPENS)
    host.cast("1", "together")
    host.at(GRACE_ENDS + 86_400)
    vote.abandon_vote(reason="The codes are lost.")
    return vote


def test_counted_vote_gives_its_archive_and_its_list_to_sign(host, tmp_path) -> None:
    host.open()
    vote, out = host.votes["agm"], tmp_path / "archive"
    host.cast("1", "together")
    with refused(StateError, "ATT-11"):
        vote.attendance_list(reason="To sign.")
    with pytest.raises(StateError):
        vote.archive(out, KEEPERS)
    host.count()
    assert b"Ada Roy" in vote.attendance_list(reason="To sign.")
    with refused(ParameterError, "ARC-2"):
        vote.archive(out, {"Ada": KEEPERS["Ada"]})

    assert vote.archive(out, KEEPERS, reason="For the court.")
    names, listed = audited(out)
    assert {"documents/minutes-en.html", "election/manifest.json", "README.txt"} <= names
    assert listed == vote.export_attendance(reason="To compare.")
    assert not [name for name in names if b"Ada Roy" in (out / name).read_bytes()]
    assert any(b"For the court." in file.read_bytes() for file in out.glob("operations/*"))
    verify_record(out / "record", election=vote.election_id)

    vote.close_file(by="Ada")
    with refused(StateError, "ARC-6"):
        vote.archive(tmp_path / "late", KEEPERS)


def test_hold_keeps_the_file_and_the_vote(host) -> None:
    vote = counted(host)
    for wrong in (" ", "Two\nlines", "x" * 1001):
        with refused(ParameterError, "ARC-5"):
            vote.set_legal_hold(wrong)
    for _stage in ("ended", "file closed"):
        vote.set_legal_hold("Case 12")
        assert vote.legal_hold == "Case 12"
        with refused(StateError, "ARC-5"):
            vote.close_file(by="Ada")
        with refused(StateError, "ARC-5"):
            host.votes.delete("agm")
        vote.set_legal_hold("")
        vote.close_file(by="Ada")
    host.votes.delete("agm")


def test_open_vote_has_no_hold_and_a_cancelled_one_has_an_archive(database, tmp_path) -> None:
    vote = database.open()
    with refused(StateError, "BBD-35"):
        vote.set_legal_hold("Case 12")
    with refused(StateError, "ARC-4"):
        vote.archive(tmp_path / "archive.tar", KEEPERS)
    vote.cancel_vote(reason="A list is missing.")
    vote.set_legal_hold("Case 12")
    assert vote.archive(tmp_path / "archive.tar", KEEPERS)
    assert not [name for name in audited(tmp_path / "archive.tar")[0] if name.startswith("documents/")]


def test_hold_keeps_the_roll_of_a_vote_that_has_never_opened(database) -> None:
    vote = database.create()
    database.at(START)
    database.clock.now = GRACE_ENDS
    vote.set_legal_hold("Case 12")
    with refused(StateError, "ARC-5"):
        vote.change(voters=dict.fromkeys("1234", "No Name"), reason="Other names.")


def test_hold_needs_no_key_and_keeps_a_damaged_vote(database) -> None:
    vote = counted(database)
    keyless = database.another(key=NEW_KEY).votes
    keyless["agm"].set_legal_hold("Case 12")
    rows = database.stage().rows
    with rows.locked():
        rows.private["state"] = b"damaged"
    with refused(StateError, "ARC-5"):
        vote.close_file(by="Ada")
    with rows.locked():
        vote_list(rows.database)["agm"] = b"damaged"
    with refused(StateError, "ARC-5"):
        keyless.delete("agm")


@pytest.mark.parametrize("purgeable_at", [0, 2 * GRACE_ENDS])
def test_hold_that_comes_while_the_file_is_being_closed_wins(database, monkeypatch, purgeable_at) -> None:
    vote = counted(database)

    def hold(*_arguments: object) -> tuple[int, int]:
        database.another().votes["agm"].set_legal_hold("Case 12")
        return 0, purgeable_at

    monkeypatch.setattr("evote.web.elections.database.closed_file.closure_delays", hold)
    with refused(StateError, "ARC-5"):
        vote.close_file(by="Ada")
    assert not database.stage().rows.current_entry().asks_destruction
    assert vote.state_of("1") == "voted"


def test_nobody_is_asked_to_destroy_a_share_during_a_hold(database, tmp_path, monkeypatch) -> None:
    vote = abandoned(database, tmp_path)
    page = database.browser(authorization=f"Bearer {vote.issue_token('alice')}")
    election = context_of(database.stage().board).election
    (file,) = tmp_path.glob("shares/*/alice/share.json")
    share = open_key_share(election.keys, read_share_file(file), simulated_trustees._CODE)
    statement = sign_destruction_statement(election, share, database.clock.now, "by-hand").to_bytes()

    def shown() -> tuple[bool, bool, int]:
        database.votes.tick()
        state = page.get("/agm/trustee/v1/state").json()
        return (
            state["destruction_requested"],
            state["legal_hold"],
            database.kinds("trustees").count("destroy"),
        )

    with monkeypatch.context() as patch:  # as in the civil service
        patch.setattr(
            "evote.web.elections.database.closed_file.closure_delays", lambda *_: (0, 2 * GRACE_ENDS)
        )
        vote.close_file(by="Ada")
        assert shown() == (True, False, len(TRUSTEES))
        assert [duty.step for duty in vote.status().duties["alice"]] == ["destroy"]
        vote.set_legal_hold("Case 12")
        assert shown() == (False, True, len(TRUSTEES))
        refusal = page.put("/agm/trustee/v1/inbox/destroyed.json", content=statement)
        assert (refusal.status_code, "ARC-5" in refusal.text) == (409, True)
        vote.set_legal_hold("")
        assert shown() == (False, False, len(TRUSTEES))
        vote.close_file(by="Ada")
        assert shown() == (True, False, 2 * len(TRUSTEES))
    page.put("/agm/trustee/v1/inbox/destroyed.json", content=statement).raise_for_status()

    assert vote.archive(tmp_path / "archive", KEEPERS)
    assert "statements/alice/destroyed.json" in audited(tmp_path / "archive")[0]
    assert read_purge(tmp_path / "archive").closed == (GRACE_ENDS + 86_400) // 60 * 60
    vote.close_file(by="Ada")
    database.votes.tick()
    assert database.kinds("trustees").count("destroy") == 2 * len(TRUSTEES)


def test_closed_file_keeps_its_requests_until_the_hold_is_lifted(database, tmp_path) -> None:
    vote = abandoned(database, tmp_path)
    page = database.browser(authorization=f"Bearer {vote.issue_token('alice')}")
    vote.close_file(by="Ada")
    vote.set_legal_hold("Case 12")
    database.votes.tick()
    assert "destroy" not in database.kinds("trustees")
    assert "ARC-5" in page.get("/agm/trustee/v1/state").text
    vote.set_legal_hold("")
    database.votes.tick()
    assert database.kinds("trustees").count("destroy") == len(TRUSTEES)


def test_record_that_changes_meanwhile_leaves_no_archive(database, tmp_path, monkeypatch) -> None:
    vote, verify = abandoned(database, tmp_path), writer.verify_for_archive

    def come_back(*arguments, **options):
        found = verify(*arguments, **options)
        database.play(simulated_trustees.SimulatedTrustees(tmp_path / "shares"))
        return found

    monkeypatch.setattr(writer, "verify_for_archive", come_back)
    with refused(CouldNotCheck, "ARC-4"):
        vote.archive(tmp_path / "archive.tar", KEEPERS)
    assert not list(tmp_path.glob("*archive*"))


def test_list_to_sign_is_sorted_by_last_names_that_no_row_shows(database) -> None:
    people = [("1", "Ada", "Zola"), ("2", "Zoe", "Aubry")]
    roll = [dict(zip(("voter_id", "first_name", "last_name"), one, strict=True)) for one in people]
    vote = database.create(members=roll)
    database.at(START)
    vote.change(draft=vote.draft.replace(title="Another"), reason="A typo.")
    database.at(START)
    database.at(OPENS)
    database.count()
    listed = vote.attendance_list(reason="To sign.").lower()
    assert listed.index(b"aubry") < listed.index(b"zola")
    assert "Aubry" not in repr(dump(database.address))
