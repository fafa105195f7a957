# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers in this process, over databases that go back in time (SRV-25, SRV-37 to SRV-39)."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from evote import BallotBox, CouldNotCheck, NotOpen, Office, StateError, Trustee, verify_record
from evote.office import prepare_duty
from evote.office.box.stores.shared_locations import shared_schema
from evote.office.standby import losses
from evote.standby import LossWatch, Mirror, MirrorConflict, SharedFolder, restrict_after_losses
from evote.storage.election.restore_marker import read_restored, restriction
from evote.storage.files import write_durably
from evote.storage.mirror.lookup_cache import forget_lookups
from standby.test_shared_stores import CODES, ballot, new_election, open_vote
from support.desk_data import text_of_pdf
from support.mirrored_pair import contents, mirrored_pair
from support.shared_folders import fresh_databases, save_databases, sql, take_over
from support.waiting import wait_until

NOTHING = (False, False, ())


class Server:
    """What a supervisor does, one step at a time."""

    def __init__(self, mirror: Mirror, root: Path) -> None:
        self.folder, self.mirror, self.vote = SharedFolder(root), mirror, root / "vote"
        self.watch = LossWatch(self.folder)

    def follow(self):
        if not self.watch.check().is_conflict:
            self.mirror.catch_up()
        return self.watch.check(count=True)

    def take_over(self) -> None:
        forget_lookups()  # as in a new process
        take_over(self.folder)
        assert not self.follow().is_conflict
        restrict_after_losses(self.folder)

    def cast(self, voter: str) -> None:
        with BallotBox.open(self.vote) as box:
            box.cast(voter, ballot(box, voter))

    def check_integrity(self) -> None:
        with BallotBox.open(self.vote) as box:
            assert not box.check_integrity().alerts

    def continue_vote(self):
        office = Office(self.vote)
        office.continue_vote()
        return office.amend()

    def count(self, shares: dict) -> None:
        office = Office(self.vote)
        office.start_count()
        for name, code in CODES.items():
            trustee = Trustee.open(self.vote, shares[name], code)
            trustee.perform(prepare_duty(office.folder, "decrypt", trustee.file))
        office.count()

    def slot_key(self) -> bytes:
        return (self.vote / "private/slot.key").read_bytes()


@pytest.fixture
def both(postgres, tmp_path: Path) -> Iterator[tuple[Server, Server]]:
    with ExitStack() as stack:
        pair = stack.enter_context(mirrored_pair(tmp_path, fresh_databases(postgres)))
        made = Server(pair.active, pair.a), Server(pair.standby, pair.b)
        for server in made:
            stack.enter_context(closing(server.watch))
        restrict_after_losses(made[0].folder)
        yield made


@pytest.fixture
def save(postgres, both):
    """Copy the databases, and return the function that rewinds them. Both end the servers' connections."""

    def reconnect() -> None:
        forget_lookups()
        for server in both:
            server.watch.close()

    def save():
        rewind = save_databases(postgres, both[0].folder)
        reconnect()
        return lambda: (rewind(), reconnect())

    return save


def lose_last_ballot(server: Server, voter: str) -> None:
    """Take the only ballot of a vote out of box and register, as the loss of the last few commits would."""
    schema = shared_schema(server.vote / "private")
    sql(server.folder, "box", f"DELETE FROM {schema}.sealed")
    sql(
        server.folder,
        "register",
        f"UPDATE {schema}.entitlements SET state = 0, voted_at = 0 WHERE voter = '{voter}'",
    )


@pytest.mark.smoke
def test_loss_that_later_ballots_hide_halts_the_vote_until_the_bureau_continues(both) -> None:
    first, second = both
    open_vote(first.vote)
    assert first.follow() == second.follow() == NOTHING
    first.mirror.discard_newer()  # there is no conflict
    lose_last_ballot(first, "v0")
    second.take_over()
    second.cast("v1")
    old_key = second.slot_key()

    assert first.follow() == (False, True, (first.vote,))
    assert second.watch.check() == (False, True, ())
    second.take_over()
    assert (restriction(second.vote), read_restored(second.vote).ballots) == ("halted", 1)
    assert second.slot_key() != old_key
    assert first.follow() == second.follow() == NOTHING
    assert first.slot_key() == second.slot_key()
    for step in (lambda: second.cast("v0"), Office(second.vote).close_vote, Office(second.vote).start_count):
        with pytest.raises(StateError, match="halted"):
            step()

    assert "Ballots kept: 1; others may have been lost." in second.continue_vote().reason
    second.cast("v0")
    first.take_over()
    assert first.follow() == second.follow() == NOTHING
    assert not restriction(first.vote)


@pytest.mark.exhaustive
def test_takeovers_publications_and_the_count_are_no_loss(both) -> None:
    first, second = both
    shares = open_vote(first.vote)
    for server, other, voter in ((second, first, "v1"), (first, second, "v2")):
        server.take_over()
        server.cast(voter)
        with BallotBox.open(server.vote) as box:
            assert box.publish(forced=True)
        assert server.follow() == other.follow() == NOTHING
    Office(first.vote).close_vote()
    first.count(shares)
    assert first.follow() == second.follow() == NOTHING
    assert read_restored(first.vote) is None


@pytest.mark.e2e
def test_standby_notices_a_rewind_alone_and_the_other_does_not_halt_again(both, save, tmp_path) -> None:
    first, second = both
    shares = open_vote(first.vote)
    first.follow(), second.follow()
    rewind = save()
    first.cast("v1")
    first.follow(), second.follow()
    rewind()

    second.take_over()
    assert restriction(second.vote) == "halted"
    office = Office(second.vote)
    second.continue_vote()
    assert first.watch.check(count=True).reported  # it returns late, with the same loss
    second.take_over()
    assert not restriction(second.vote)
    assert first.follow() == second.follow() == NOTHING

    second.cast("v1")
    office.close_vote()
    second.count(shares)
    verify_record(second.vote / "record")
    office.write_minutes(tmp_path / "minutes.pdf")
    minutes = " ".join(text_of_pdf((tmp_path / "minutes.pdf").read_bytes()).split())
    assert "a signalé que des bulletins ont pu être perdus" in minutes
    assert "Ballots kept: 1;" in minutes


@pytest.mark.e2e
def test_loss_noticed_after_the_closing_stops_the_count_and_reopens_nothing(both) -> None:
    first, second = both
    shares = open_vote(first.vote)
    lose_last_ballot(first, "v0")
    second.take_over()
    second.cast("v1")
    Office(second.vote).close_vote()
    assert first.follow().reported
    second.take_over()
    with pytest.raises(StateError, match="halted"):
        second.count(shares)
    second.continue_vote()
    with pytest.raises(NotOpen, match="closed"):
        second.cast("v0")
    second.count(shares)
    verify_record(second.vote / "record")


@pytest.mark.e2e
def test_loss_noticed_after_the_count_is_noted_and_changes_no_record(both) -> None:
    first, second = both
    shares = open_vote(first.vote)
    lose_last_ballot(first, "v0")
    second.take_over()
    second.cast("v1")
    Office(second.vote).close_vote()
    second.count(shares)
    record = contents(second.vote / "record")
    assert first.follow().reported
    second.take_over()
    assert (read_restored(second.vote).outcome, restriction(second.vote)) == ("ended", "")
    assert contents(second.vote / "record") == record
    assert first.follow() == NOTHING


@pytest.mark.sample("False")
@pytest.mark.e2e
@pytest.mark.parametrize("has_standby_followed", [False, True])
def test_lost_log_entries_make_the_vote_read_only(both, save, has_standby_followed: bool) -> None:
    first, second = both
    open_vote(first.vote)
    second.follow()
    rewind = save()
    first.cast("v1")
    with BallotBox.open(first.vote) as box:
        box.publish(forced=True)
    if has_standby_followed:
        second.mirror.replace_delivery_key()  # it catches up, and no row gives it the old slot key again
    rewind()
    if has_standby_followed:
        assert second.follow().is_conflict
        second.mirror.discard_newer()
        assert not second.mirror.is_complete
    else:
        second.take_over()
        second.check_integrity()  # another entry in the place of the lost ones

    before = contents(first.folder.root)
    assert first.follow() == (True, True, (first.vote,))
    for call in (first.mirror.catch_up, first.mirror.differences):
        with pytest.raises(MirrorConflict):
            call()
    assert contents(first.folder.root) == before
    assert (first.folder.server_id(),) not in sql(first.folder, "files", "SELECT id FROM servers")
    second.take_over()
    assert restriction(second.vote) == "read-only"
    assert second.mirror.is_complete
    with pytest.raises(StateError, match="read-only"):
        second.continue_vote()

    first.mirror.discard_newer()
    assert first.follow() == second.follow() == NOTHING
    assert contents(first.folder.root) == contents(second.folder.root)
    assert not list(first.folder.root.rglob("slot.key*"))


@pytest.mark.e2e
def test_lost_changes_outside_the_log_only_halt(both, save) -> None:
    """One of them is a new slot key, as after a publication for which no ballot was due."""
    first, second = both
    open_vote(first.vote)
    with BallotBox.open(first.vote) as box:
        box.publish(forced=True)
    second.follow()
    rewind = save()
    write_durably(first.folder.root / "notes/new.txt", b"lost")
    with BallotBox.open(first.vote) as box:
        assert not box.publish(forced=True)
    first.mirror.replace_delivery_key()
    rewind()
    assert first.follow().is_conflict
    first.mirror.discard_newer()
    assert not (first.folder.root / "notes").exists()
    assert not first.mirror.is_complete
    first.take_over()
    assert first.mirror.is_complete
    first.continue_vote()
    first.cast("v1")
    first.check_integrity()


@pytest.mark.e2e
def test_nothing_is_signed_if_one_of_two_reports_shows_a_fork(both, save) -> None:
    first, second = both
    open_vote(first.vote)
    second.follow()
    rewind = save()
    second.follow()
    first.check_integrity()
    rewind()
    assert first.follow().is_conflict
    assert second.follow().reported
    record = contents(second.vote / "record")
    second.take_over()
    assert (restriction(second.vote), contents(second.vote / "record")) == ("read-only", record)


@pytest.mark.exhaustive
def test_servers_resume_without_a_halt_if_the_lost_database_comes_back(both, save) -> None:
    first, second = both
    open_vote(first.vote)
    use_old = save()
    first.cast("v1")
    first.check_integrity()
    first.follow(), second.follow()
    use_latest = save()
    use_old()
    assert first.follow().is_conflict
    assert second.follow().is_conflict
    use_latest()
    first.take_over()
    assert first.follow() == second.follow() == NOTHING
    first.cast("v2")


@pytest.mark.e2e
def test_draft_whose_sealing_was_lost_gets_new_keys(both, save) -> None:
    first, _ = both
    office = new_election(first.vote)
    shares = office.deal_keys(CODES, first.folder.root / "shares")
    office.drill([Trustee.open(first.vote, shares[name], code) for name, code in CODES.items()])
    rewind, key = save(), (first.vote / "private/log.key").read_bytes()
    office.seal()
    rewind()
    assert first.follow() == (True, True, ())
    first.mirror.discard_newer()
    first.take_over()
    assert read_restored(first.vote).outcome == "draft"
    assert (first.vote / "private/log.key").read_bytes() != key


@pytest.mark.e2e
def test_deposed_primary_is_no_evidence(both, save, postgres, monkeypatch) -> None:
    """It answers with old data, but no standby confirms its commits."""
    first, _ = both
    open_vote(first.vote)
    rewind = save()
    first.follow()
    rewind()
    monkeypatch.setattr(losses, "_TIMEOUT", 1)
    try:
        wait_for(postgres, "absent")
        with pytest.raises(CouldNotCheck, match="no answer"):
            first.watch.check()
    finally:
        wait_for(postgres, "")


def wait_for(postgres, standby: str) -> None:
    postgres.sql(f"ALTER SYSTEM SET synchronous_standby_names = '{standby}'")
    postgres.sql("SELECT pg_reload_conf()")
    wait_until(lambda: postgres.sql("SHOW synchronous_standby_names") == [(standby,)])
