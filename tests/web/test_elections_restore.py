# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.restore`, `databases` and `switch_databases` (BAK-17, BAK-36, BAK-37, BAK-38).

`tests/hosting` has the losses that both hosts must survive.
"""

from __future__ import annotations

import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack, closing
from hashlib import sha256
from pathlib import Path
from unittest.mock import patch

import pytest
from sqlalchemy import make_url

from evote import Choice, CouldNotCheck, KeyPolicy, ParameterError, StateError, encrypt_ballot
from evote.office.box.shared_box_resources import BoxContext
from evote.office.election_snapshot import load_snapshot
from evote.storage import read_files
from evote.web import Elections
from evote.web._hosting.backup.schedule import BackupSchedule
from evote.web.elections.backups import back_up_now
from support.embedded import MEMBERS, URL, Host, hosting
from support.hosted import GRACE_ENDS, OPENS, START, hosted_draft
from support.passing_time import outlast_last_pass
from support.postgres import Cluster

KEY = sha256(b"a backup key").hexdigest()
STEPS = "evote.web.elections.restoring.steps"


class Machines:
    """Hosts with the same backups and spare."""

    def __init__(self, root: Path, stack: ExitStack) -> None:
        self.root, self._stack, self.spare = root, stack, root / "spare"
        self.vote = root / "votes/elections/agm"
        for folder in (self.spare, root / "backups"):
            folder.mkdir()

    def host(self, folder: str = "votes", **options: object) -> Host:
        options = {"backup_to": self.root / "backups", "backup_key": KEY, "spare": self.spare} | options
        host = self._stack.enter_context(hosting(self.root / folder, **options))
        host.clock.now = OPENS
        return host

    def voting(self, **options: object) -> Host:
        """Return a host with one ballot in its newest backup, and one cast since."""
        (host := self.host(**options)).open()
        host.cast("1", "together")
        self.file = self.back_up(host)
        host.cast("2", "renewal")
        return host

    def back_up(self, host: Host) -> Path:
        back_up_now(host.votes._votes.settings, "agm")
        return max(self.root.glob("backups/agm/*"))

    def lose_folder(self) -> None:
        shutil.rmtree(self.root / "votes")
        outlast_last_pass(self.root)

    def damage_box(self) -> None:
        with closing(sqlite3.connect(self.vote / "private/box.db")) as box, box:
            box.execute("UPDATE sealed SET sealed = zeroblob(length(sealed))")

    def files(self) -> dict[str, bytes]:
        return {name: data for name, data in read_files(self.root).items() if not name.endswith(".lock")}

    def refuses(self, host: Host, reason: str, **options: object) -> None:
        before = self.files()
        with pytest.raises((StateError, CouldNotCheck), match=reason):
            host.votes.restore("agm", **options)
        assert self.files() == before


@pytest.fixture
def machines(tmp_path: Path) -> Iterator[Machines]:
    with ExitStack() as stack:
        stack.enter_context(patch("os.sync"))
        yield Machines(tmp_path, stack)


def counted(host: Host) -> tuple[int, ...]:
    box = host.votes.box("agm")
    box.cast("3", encrypt_ballot(box.public, box.slot("3", "council"), Choice.list("together")).to_bytes())
    host.count()
    return host.votes.results("agm")["council"].questions[0].outcome.votes


def leftovers(host: Host) -> list[str]:
    return [sentence for sentence in host.votes.check() if sentence.startswith("A restore")]


@pytest.mark.parametrize("dry_run", [True, False])
def test_sound_backup_is_tried_only_once(machines: Machines, dry_run: bool) -> None:
    machines.voting()
    machines.lose_folder()
    with patch("evote.web._hosting.backup.rehearsal.load_snapshot", wraps=load_snapshot) as load:
        assert machines.host().votes.restore("agm", dry_run=dry_run) == "halted"
    assert load.call_count == 1


def test_live_vote_is_untouched_by_a_dry_run_and_by_refusals(machines: Machines) -> None:
    host, before = machines.voting(), machines.files()
    (scratch := machines.host("scratch")).clock.now += 120
    for one in (host, scratch):
        assert one.votes.restore("agm", dry_run=True) == "halted"
        machines.refuses(one, "is still there")
    assert machines.files() == before
    with pytest.raises(StateError, match="is a backup of the vote agm"):
        host.votes.restore("other", file=machines.file)
    with pytest.raises(StateError, match="no backup"):
        host.votes.restore("other")
    with pytest.raises(ParameterError, match="name"):
        host.votes.restore("../agm")
    assert counted(host) == (2, 1)


@pytest.mark.parametrize("options", [{}, pytest.param({"spare": None}, marks=pytest.mark.exhaustive)])
def test_damaged_vote_is_replaced_from_the_sound_backup_and_named_until_erased(machines, options) -> None:
    host = machines.voting(**options)
    machines.damage_box()
    machines.back_up(host)
    assert host.votes.restore("agm", accept_loss=True) == "halted"
    (aside,) = host.folder.glob("set-aside/*")
    assert not [*aside.rglob("slot.key"), *aside.rglob("server-key")]
    assert [str(aside) in sentence for sentence in leftovers(host)] == [True]
    shutil.rmtree(aside)
    assert leftovers(host) == []
    host.votes["agm"].continue_vote()
    assert counted(host) == (2, 0)


def test_lost_vote_waits_for_the_newest_file_its_key_and_its_spare(machines: Machines) -> None:
    newest = machines.back_up(host := machines.voting())
    machines.lose_folder()
    for older in (machines.file, shutil.copy(machines.file, machines.root / "copy")):
        machines.refuses(host, "is newer", file=older, accept_loss=True)
    machines.refuses(machines.host(backup_key=KEY[::-1]), "does not open")
    away = machines.spare.rename(machines.root / "away")
    machines.refuses(host, "mount the recovery folder", accept_loss=True)
    machines.spare.mkdir()
    machines.refuses(host, "would be read-only")
    assert host.votes.restore("agm", accept_loss=True) == "read-only"
    vote = host.votes["agm"]
    assert (vote.state_of(1), vote.state_of(3), vote.yet_to_vote()) == ("unknown", "unknown", [])
    assert machines.host(spare=away).votes.restore("agm", file=newest, accept_loss=True) == "halted"


def test_sound_backup_does_not_fork_the_log_of_a_damaged_one(machines: Machines) -> None:
    host = machines.voting()
    away = machines.spare.rename(machines.root / "away")
    host.votes["agm"].office.extend_vote(GRACE_ENDS + 3600, reason="A power cut.")
    host.votes["agm"].advance()
    (machines.vote / "private/exchange/state.json").write_bytes(b"damaged")
    machines.back_up(host)
    machines.lose_folder()
    away.rename(machines.spare)
    machines.refuses(host, "its backup is damaged")
    machines.refuses(host, "has a longer log", file=machines.file, accept_loss=True)


@pytest.mark.parametrize(
    "step",
    [
        "evote.office.restore.check_and_log_reception",
        pytest.param(f"{STEPS}.load_snapshot", marks=pytest.mark.exhaustive),
        pytest.param(f"{STEPS}.move", marks=pytest.mark.exhaustive),
    ],
)
def test_interrupted_restore_serves_nothing_and_can_be_repeated(machines: Machines, step: str) -> None:
    host = machines.voting()
    machines.lose_folder()
    with patch(step, side_effect=KeyboardInterrupt), pytest.raises(KeyboardInterrupt):
        host.votes.restore("agm")
    assert (list(host.votes), bool(leftovers(host))) == ([], "load" not in step)
    assert host.votes.restore("agm") == host.votes.restore("agm", dry_run=True) == "halted"
    assert leftovers(host) == []
    assert list(host.folder.glob("used-keys/" + "?" * 64))


def test_restore_that_was_killed_after_the_vote_was_in_place_can_be_repeated(machines: Machines) -> None:
    host = machines.voting()
    machines.lose_folder()
    for _ in range(2):
        with patch(f"{STEPS}.back_up_now", side_effect=KeyboardInterrupt), pytest.raises(KeyboardInterrupt):
            host.votes.restore("agm")
    assert "repeat that call" in leftovers(host)[0]
    (host.folder / "restoring/agm").mkdir()  # as a kill leaves it
    host.votes["agm"].continue_vote()
    box = host.votes.box("agm")
    box.cast("2", encrypt_ballot(box.public, box.slot("2", "council"), Choice.list("renewal")).to_bytes())
    assert host.votes.restore("agm", accept_loss=True) == "open"
    assert (leftovers(host), host.votes["agm"].state_of("2")) == ([], "voted")
    machines.refuses(host, "is still there")


def test_restore_undoes_no_change_of_who_holds_the_key(machines: Machines) -> None:
    """BAK-4."""
    host = machines.host()
    host.clock.now = START
    vote = host.votes.create("agm", hosted_draft(KeyPolicy.server_held("The club")), voters=MEMBERS)
    machines.back_up(host)
    vote.change(draft=hosted_draft(), reason="Trustees.")
    machines.refuses(host, "That change would be undone", dry_run=True)
    assert host.votes.restore("agm", accept_loss=True) == "draft"
    vote.submit()
    host.at(START + 60)
    assert host.votes.restore("agm", dry_run=True) == "not-open"
    vote.change(draft=hosted_draft(), reason="Trustees.")
    machines.refuses(host, "trustees or their key meeting have changed", dry_run=True)
    host.at(START + 120)
    assert host.votes.restore("agm", dry_run=True) == "not-open"

    vote.open_key_meeting(own_copy=True)
    machines.refuses(host, "trustees or their key meeting have changed", dry_run=True)
    next(machines.spare.glob("*/key-changes")).unlink()  # the spare was away, but the old folder knows
    assert host.votes.restore("agm", accept_loss=True) == "read-only"


def test_replaced_folder_is_not_served_once_its_copy_may_have_signed(machines: Machines) -> None:
    host = machines.voting(spare=None)  # so nothing else would keep it from signing another entry
    with (
        patch(f"{STEPS}.VoteRestore._put_in_place", side_effect=KeyboardInterrupt),
        pytest.raises(KeyboardInterrupt),
    ):
        host.votes.restore("agm", accept_loss=True)
    assert list(host.votes) == []
    assert host.votes.restore("agm", accept_loss=True) == "halted"
    assert not list(host.folder.glob("set-aside/*/private/slot.key"))
    host.votes["agm"].continue_vote()
    assert counted(host) == (2, 0)


def test_second_restore_erases_the_keys_that_the_first_set_aside(machines: Machines) -> None:
    host = machines.voting()
    away = machines.file.parent.rename(machines.root / "away")
    machines.file.parent.mkdir()
    machines.damage_box()
    machines.back_up(host)
    assert host.votes.restore("agm", accept_loss=True) == "read-only"
    assert host.votes.restore("agm", file=away / machines.file.name, accept_loss=True) == "halted"
    assert not list(host.folder.glob("set-aside/*/private/slot.key"))


def test_refusal_of_a_shortened_file_names_the_way_on(machines: Machines) -> None:
    newest = machines.back_up(host := machines.voting())
    machines.lose_folder()
    newest.write_bytes(newest.read_bytes()[:-50])
    machines.refuses(host, f"{newest.name}.*out of its folder, and restore the backup before it")
    newest.rename(machines.root / "damaged")
    assert host.votes.restore("agm") == "halted"


@pytest.mark.exhaustive
@pytest.mark.parametrize("stores", ["sqlite", "postgresql"])
def test_vote_is_restored_at_each_stage(machines: Machines, postgres: Cluster, stores: str) -> None:
    host = machines.host(databases=postgres.fresh_urls() if stores == "postgresql" else None)
    host.clock.now = START

    def restored() -> str:
        host.votes.tick()
        machines.lose_folder()
        return host.votes.restore("agm")

    host.create()
    assert restored() == "draft"
    host.votes["agm"].submit()
    assert restored() == "not-open"
    host.at(OPENS)
    host.cast("1", "together")
    assert (counted(host), restored()) == ((2, 0), "ended")
    assert host.votes.results("agm")


@pytest.mark.parametrize(
    "wrong",
    ["postgresql://a:secret@/a", ("postgresql://a:secret@/a",) * 2, ("sqlite:///a", "secret"), ("", ""), ()],
)
def test_databases_must_be_two_in_postgresql(wrong: object, tmp_path: Path) -> None:
    with pytest.raises(ParameterError, match="databases must") as refusal:
        Elections(tmp_path, url=URL, sign_in="/login", databases=wrong)
    assert "secret" not in str(refusal.value)


def test_closed_file_leaves_no_name_in_backups_or_in_what_was_set_aside(machines: Machines) -> None:
    host, backups = machines.voting(), machines.root / "backups"
    machines.damage_box()
    assert host.votes.restore("agm", accept_loss=True) == "halted"
    vote = host.votes["agm"]
    assert (vote.state_of(1), vote.state_of(2), vote.yet_to_vote()) == ("voted", "not-open", [])
    with (
        patch("evote.office.remote.steps.prepare_duty", side_effect=OSError("The disk is full.")),
        pytest.raises(StateError, match="keeps trying"),
    ):
        vote.continue_vote()
    assert vote.state_of(2) == "not-open"
    vote.continue_vote()
    assert (vote.state_of(2), vote.yet_to_vote()) == ("can-vote", ["2", "3", "4"])
    with pytest.raises(StateError, match="once its vote has ended"):
        vote.close_file(by="The secretary")
    counted(host)
    with pytest.raises(ParameterError, match="by must"):
        vote.close_file(by="")
    assert any(b"Bo Duc" in data for name, data in machines.files().items() if "set-aside" in name)

    earlier = set(backups.glob("agm/*"))
    unmounted = backups.rename(machines.root / "unmounted")
    with pytest.raises(CouldNotCheck, match="backups may still name"):
        vote.close_file(by="The secretary")
    unmounted.rename(backups)
    assert vote.close_file(by="The secretary") == leftovers(host) == []
    assert [file in earlier for file in backups.glob("agm/*")] == [False]

    (unknown := machines.root / "votes/set-aside/agm.00000000").mkdir()
    assert [str(unknown) in sentence for sentence in vote.close_file(by="The secretary")] == [True]
    assert [name for name, data in machines.files().items() if b"Bo Duc" in data] == []
    machines.lose_folder()
    host.votes.restore("agm")
    assert [name for name, data in machines.files().items() if b"Bo Duc" in data] == []


def test_switch_needs_databases(tmp_path: Path) -> None:
    with pytest.raises(ParameterError, match="Name the new databases"):
        Elections(tmp_path, url=URL, sign_in="/login").switch_databases()


def changed(url: str, **parts: str) -> str:
    return make_url(url).set(**parts).render_as_string(hide_password=False)


@pytest.mark.sample("folder")
@pytest.mark.e2e
@pytest.mark.parametrize("lost", ["folder", "databases", "both"])
def test_postgresql_keeps_what_has_survived(machines: Machines, postgres: Cluster, lost: str) -> None:
    host = machines.voting(databases=(urls := postgres.fresh_urls()))
    if lost != "databases":
        machines.lose_folder()
        machines.refuses(machines.host(databases=postgres.fresh_urls()), "would lose: 1")
    if lost != "folder":
        for url in urls:
            postgres.sql(f"DROP DATABASE {make_url(url).database} WITH (FORCE)")
        assert host.votes.restore("agm", dry_run=True) == "halted"
        machines.refuses(host, "does not exist", accept_loss=True)
        host = machines.host(databases=postgres.fresh_urls())
    assert host.votes.restore("agm", accept_loss=lost == "databases") == "halted"
    host.votes["agm"].continue_vote()
    assert counted(host) == (2, lost == "folder")


@pytest.mark.e2e
@pytest.mark.parametrize(
    "damage", ["DELETE FROM sealed", pytest.param("DROP TABLE sealed", marks=pytest.mark.exhaustive)]
)
def test_damaged_tables_are_set_aside_only_on_request(machines, postgres: Cluster, damage: str) -> None:
    host = machines.voting(databases=(urls := postgres.fresh_urls()))
    postgres.store_sql(damage, database=make_url(urls[1]).database)
    machines.lose_folder()
    machines.refuses(host, "would be set aside.*would lose: 1")
    assert leftovers(host) == []
    assert host.votes.restore("agm", accept_loss=True) == "halted"
    assert len(leftovers(host)) == 2
    host.votes["agm"].continue_vote()
    assert counted(host) == (2, 0)
    postgres.sql("CREATE SCHEMA evote_set_aside_0", database=make_url(urls[0]).database)  # of no known vote
    for sentences in (host.votes["agm"].close_file(by="The secretary"), leftovers(host)):
        assert ["evote_set_aside_0 " in sentence for sentence in sentences] == [True]


@pytest.mark.e2e
def test_box_with_fewer_ballots_than_the_backup_is_set_aside_even_if_read_only(machines, postgres) -> None:
    """BAK-16. Only a vote that can continue is searched for damage, so here the counts alone decide."""
    host = machines.voting(databases=(urls := postgres.fresh_urls()))
    postgres.store_sql("DELETE FROM sealed", database=make_url(urls[1]).database)
    machines.lose_folder()
    shutil.rmtree(machines.spare)
    machines.spare.mkdir()
    assert host.votes.restore("agm", accept_loss=True) == "read-only"
    with BoxContext.open(machines.vote) as restored:
        assert (restored.register.confirmed(), restored.ballots.store.count()) == (1, 1)
    assert len(leftovers(host)) == 2


@pytest.mark.e2e
def test_scheduler_that_is_still_connected_does_not_bring_its_password_back(
    machines, postgres: Cluster
) -> None:
    register, box = postgres.fresh_urls()
    postgres.sql("CREATE ROLE overlapping LOGIN PASSWORD 'first' IN ROLE evote_box")
    first, second = (changed(box, username="overlapping", password=one) for one in ("first", "second"))
    old = machines.voting(databases=(register, first))
    postgres.sql("ALTER ROLE overlapping PASSWORD 'second'")
    machines.host(databases=(register, second)).votes.tick()
    old.votes.tick()
    assert b":second@" in (machines.vote / "private/stores.json").read_bytes()


@pytest.mark.smoke
def test_open_vote_survives_a_new_password_and_a_move(machines: Machines, postgres: Cluster) -> None:
    register, box = postgres.fresh_urls()
    postgres.sql("CREATE ROLE renewed LOGIN PASSWORD 'first-secret' IN ROLE evote_box")
    worker = machines.voting(databases=(register, changed(box, username="renewed", password="first-secret")))
    urls, told = (register, changed(box, username="renewed", password="second-secret")), []
    (early := machines.host(databases=urls, notify=told.append)).votes.tick()
    assert [one.kind for one in told if "password" in one.text and "-secret" not in one.text] == ["databases"]
    assert b"first-secret" in (machines.vote / "private/stores.json").read_bytes()
    with pytest.raises(CouldNotCheck):
        early.create("other")
    assert "other" not in early.votes

    def disconnect(url: str) -> str:
        name = make_url(url).database
        postgres.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s", [name])
        return name

    def copy(suffix: str) -> Host:
        for name in map(disconnect, urls):
            postgres.sql(f"CREATE DATABASE {name}{suffix} TEMPLATE {name}")
        return machines.host(databases=[changed(url, database=disconnect(url) + suffix) for url in urls])

    postgres.sql("ALTER ROLE renewed PASSWORD 'second-secret'")
    outdated = copy("_early")
    machines.host(databases=urls).votes.tick()
    assert worker.votes["agm"].status().alerts == ()
    worker.cast("4", "together")

    (moved := copy("_late")).votes.tick()
    assert [alert.kind for alert in moved.votes["agm"].status().alerts] == ["databases"]
    for url in urls:
        postgres.sql(f"DROP DATABASE {make_url(url).database} WITH (FORCE)")
    for wrong, reason in (
        (outdated, "out of date"),
        (machines.host(databases=postgres.fresh_urls()), "empty"),
    ):
        with pytest.raises(StateError, match=reason):
            wrong.votes.switch_databases()
    moved.votes.switch_databases()
    assert moved.votes["agm"].status().alerts == ()
    assert counted(moved) == (3, 1)


@pytest.mark.e2e
def test_surviving_tables_supply_the_logged_ballots_that_the_backup_lacks(machines, postgres) -> None:
    host = machines.voting(databases=postgres.fresh_urls())
    with patch.object(BackupSchedule, "back_up"):
        assert counted(host) == (2, 1)
    record = read_files(machines.vote / "record")
    machines.lose_folder()
    assert host.votes.restore("agm") == "closed"
    assert (read_files(machines.vote / "record"), leftovers(host)) == (record, [])
    host.count()
    assert host.votes.results("agm")["council"].questions[0].outcome.votes == (2, 1)


def test_vote_that_is_seen_to_be_alive_elsewhere_is_not_restored(machines) -> None:
    live = machines.voting()
    live.at(OPENS + 600)
    (machines.root / "votes").rename(machines.root / "unseen")
    (other := machines.host("other")).clock.now = OPENS + 719
    assert other.votes.restore("agm", dry_run=True) == "halted"
    machines.refuses(other, "less than two minutes ago", accept_loss=True)
    other.clock.now += 1
    assert other.votes.restore("agm") == "halted"
