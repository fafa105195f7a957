# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries a restore out in `restoring/NAME`, and only then puts the vote in place.

Spec: BAK-36
"""

from __future__ import annotations

import logging
import os
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Literal

from evote.errors import CouldNotCheck, EvoteError, StateError
from evote.office.box import locks
from evote.office.box.election_phase import Phase, phase_of
from evote.office.box.stores.database_locations import database_owner_id
from evote.office.box.stores.surviving_tables import set_store_aside
from evote.office.election_snapshot import load_snapshot
from evote.office.remote.stored_state import make_private_folder
from evote.office.restore import CONTINUING, mark_read_only
from evote.phrases import Joined, Phrase
from evote.storage.election.lost_ballots import describe_lost_ballots
from evote.storage.election.restore_marker import (
    RESTORED_SIZE_FILE,
    RestoreOutcome,
    read_restored,
    restriction,
)
from evote.storage.files import (
    exists,
    hold_lock,
    is_file,
    is_folder,
    make_folder,
    move,
    paths_in,
    read_bounded,
    remove_file,
    remove_tree,
    storing,
    write_durably,
)
from evote.storage.shared_folder import SharedFolder
from evote.web._hosting.backup.survivors import Survivors
from evote.web._hosting.backup.vote_file import USED_KEYS, VOTE
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.backups import back_up_now
from evote.web.elections.database_urls import are_same_databases, saved_urls
from evote.web.elections.embedded_election import SealedVotes
from evote.web.elections.restoring.files import VoteFiles
from evote.web.elections.restoring.plan import STORES, Plan, plan_restore, still_there, verify_mounted
from evote.web.elections.restoring.set_aside import (
    UNFINISHED,
    WORK_FOLDER,
    erase_keys_set_aside,
    holds_vote,
    note_old_folder,
    noted_folder,
    old_folders,
    set_folder_aside,
)
from evote.web.elections.settings import Settings

log = logging.getLogger("evote.web")


class VoteRestore:
    """One call of `Elections.restore`."""

    def __init__(self, settings: Settings, name: str, file: Path | None, *, accept_loss: bool) -> None:
        if SharedFolder.find(
            settings.folder
        ):  # its copies would use the live databases, and miss the standby
            raise StateError(
                "A vote cannot be restored in a shared folder: use another folder.", check="BAK-36"
            )
        self._settings, self._name, self._file, self._accept_loss = settings, name, file, accept_loss
        self._folder, self._work = settings.folder_of(name), settings.folder / WORK_FOLDER / name
        self._restored, self._replaced = self._work / VOTE, self._work / "replaced"

    def rehearse(self) -> RestoreOutcome:
        """Return the outcome, or raise as a restore would if the vote's folder were lost."""
        with self._working():
            return self._plan(dry_run=True).outcome

    def carry_out(self, scheduler: VoteScheduler, sealed: SealedVotes) -> RestoreOutcome | Literal["open"]:
        """Restore the vote, or finish an interrupted restore, and back it up."""
        with self._working(), hold_lock(self._settings.lock_path(self._name, "create")):
            is_in_place = self._is_in_place()
            if holds_vote(self._folder) and not is_in_place:
                self._verify_accepted([still_there(self._folder)])
            with scheduler.paused(self._folder):
                outcome = _present_outcome(self._folder) if is_in_place else self._replace_folder()
                if outcome in (*CONTINUING, "open"):
                    erase_keys_set_aside(self._settings, self._name)
                if loss := describe_lost_ballots(self._folder / "private"):
                    log.warning("The vote %s is restored. %s", self._name, loss)
                sealed.close(self._name)
                scheduler.adopt(self._folder)
                for problem in back_up_now(
                    self._settings, self._name
                ):  # the scheduler reports it, and tries again
                    log.error("The vote %s is restored, but not backed up yet: %s", self._name, problem)
        remove_file(self._folder / UNFINISHED)  # last, so that a repeated call succeeds after any kill
        return outcome

    def _replace_folder(self) -> RestoreOutcome:
        with ExitStack() as casts:
            if is_folder(private := self._folder / "private"):
                casts.enter_context(locks.all_locks(private, handed_over_too=True))
            if not self._has_begun():
                self._prepare(self._plan(dry_run=False))
            outcome = self._apply_table()
            self._put_in_place()
        return outcome

    def _is_in_place(self) -> bool:
        """Tell whether an interrupted call has already restored the vote. It may have taken ballots since."""
        with suppress(EvoteError):  # a dead disk
            return is_file(self._folder / UNFINISHED) and holds_vote(self._folder) and not self._has_begun()
        return False

    def _has_begun(self) -> bool:
        """Tell whether only this copy can continue the log: it may have signed, or the old folder is set aside."""
        return is_folder(self._restored) and (
            is_file(self._restored / "private" / RESTORED_SIZE_FILE) or bool(noted_folder(self._replaced))
        )

    @contextmanager
    def _working(self) -> Iterator[None]:
        with storing(self._settings.folder):
            make_folder(self._settings.folder, mode=0o700)
        with hold_lock(self._settings.lock_path(self._name, "restore")):
            if not self._has_begun():
                remove_tree(self._work)
            make_private_folder(self._work)
            try:
                yield
            finally:
                if not self._has_begun():
                    remove_tree(self._work)

    def _survivors(self, replaced: Path | None) -> Survivors:
        """Return the spare and the old folders. The one that is being replaced can stand in for the spare."""
        named = filter(None, (self._settings.spare, replaced))
        return Survivors(
            [*named],
            [*old_folders(self._settings, self._name)],
            clock=self._settings.clock,
            host_key=self._settings.key,
        )

    def _plan(self, *, dry_run: bool) -> Plan:
        survivors = self._survivors(self._folder if self._accept_loss else None)
        plan = plan_restore(self._settings, self._name, self._file, survivors, self._work, dry_run=dry_run)
        if dry_run and plan.losses and not self._accept_loss:
            raise StateError(
                "If the vote {name} were lost now, restoring it would need accept_loss=True. {reasons} If it has just "
                "changed, rehearse again after its next backup.",
                name=self._name,
                reasons=Joined(" ", plan.losses),
                check="BAK-36",
            )
        self._verify_accepted(plan.losses)
        return plan

    def _verify_accepted(self, losses: Sequence[Phrase]) -> None:
        if losses and not self._accept_loss:
            raise StateError(
                "The vote {name} cannot be restored safely, and nothing was changed. {reasons} To restore it all the "
                "same, pass accept_loss=True.",
                name=self._name,
                reasons=Joined(" ", losses),
                check="BAK-36",
            )

    def _prepare(self, plan: Plan) -> None:
        folder, time = VoteFiles(self._settings, self._name).unpack(plan.file, self._work)
        write_durably(self._work / "time", b"%d" % time)
        if plan.original:
            note_old_folder(self._settings, self._name, plan.original)
        for url, kind in zip(plan.urls, STORES, strict=True):
            if url and plan.replaces_stores:
                set_store_aside(url, kind, database_owner_id(folder / "private", create=False))
        ballots = load_snapshot(folder, register=plan.urls[0], box=plan.urls[1])
        if plan.outcome == "read-only":
            mark_read_only(folder, time, ballots)
        os.sync()
        # Before the copy signs anything: if this call is interrupted, the scheduler would go on with the old log.
        set_folder_aside(self._settings, self._name, note=self._replaced)

    def _apply_table(self) -> RestoreOutcome:
        if (urls := self._settings.databases) and are_same_databases(saved_urls(self._restored), urls):
            # An interrupted restore may have an old password.
            load_snapshot(self._restored, register=urls[0], box=urls[1])
        verify_mounted(self._settings.spare, self._restored)
        time = int(read_bounded(self._work / "time", 20))
        survivors = self._survivors(noted_folder(self._replaced))
        outcome, doubt = survivors.apply_table(self._restored, time, dry_run=False)
        if outcome == "unconfirmed":  # the spare has gone since the plan was made
            raise CouldNotCheck("{text}", text=doubt, check="BAK-4")
        return "draft" if outcome == "sealed-since" else outcome

    def _put_in_place(self) -> None:
        make_private_folder(used_keys := self._settings.folder / USED_KEYS)
        for key in paths_in(self._work / USED_KEYS, "?" * 64):
            if not exists(used_keys / key.name):
                write_durably(used_keys / key.name, read_bounded(key, 4096))
        set_folder_aside(self._settings, self._name)  # one that was made after an interruption
        write_durably(self._restored / UNFINISHED, b"", mode=0o600)
        with storing(self._folder):
            make_folder(self._folder.parent)
            move(self._restored, self._folder)


def _present_outcome(folder: Path) -> RestoreOutcome | Literal["open"]:
    """Return what has become of a vote that is in place."""
    if restriction(folder) and (restored := read_restored(folder)):
        return restored.outcome
    phase = phase_of(folder)
    if phase == Phase.DRAFT:
        return "draft"
    if phase == Phase.SEALED:
        return "not-open"
    if phase in (Phase.OPEN, Phase.GRACE):
        return "open"
    return "closed" if phase in (Phase.CLOSING, Phase.CLOSED) else "ended"
