# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: SLF001 - `Elections` offers no public way to redirect it
"""`Sandbox`: a host's own `Elections`, with a temporary folder and a clock that a test moves."""

from __future__ import annotations

import logging
import os
import secrets
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from datetime import datetime
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, Self, cast
from urllib.parse import quote
from uuid import UUID

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import with_accept_small_stated
from evote._core.record.ballot_reference import Receipt
from evote._internal.clock import system_clock
from evote.ballot.choice import Choice
from evote.ballot.encrypt import encrypt_ballot
from evote.board import gaps
from evote.board.api import context_of
from evote.errors import EvoteError, ParameterError, StateError, verify_type
from evote.office.remote.host_key import HostKey
from evote.storage.election.time_note import skip_to
from evote.storage.files import make_folder
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web._hosting.backup.folders import real_path
from evote.web.elections.api import Elections
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import Preparation
from evote.web.elections.database.stage import Stage
from evote.web.elections.database.votes import DatabaseVotes
from evote.web.elections.folder_votes import FolderVotes
from evote.web.elections.settings import Settings
from evote.web.elections.site_settings import SiteSettings
from evote.web.elections.votes import Votes
from evote.web.served_interfaces import ServedBox

log = logging.getLogger("evote.web")
_STATE_HOME: Final = "EVOTE_STATE_HOME"
_MAX_TURNS: Final = 30  # three times what a whole vote takes


class Sandbox:
    """Gives your site's own `Elections` an empty folder or database, and a stopped clock, within a `with` block.

    Under pytest, yield it from a fixture. In a `TestCase`, call `self.enterContext(Sandbox(votes))` in `setUp`.
    The mounted pages and your callbacks work as usual. Votes use SQLite, backups and the spare are temporary too, and
    all is erased at the end. It needs no `EVOTE_KEY`, and no backups.
    It affects this process only, and no `Vote` that you got before the block.

    `open`, `move_to` and `count` also play a vote's trustees, who make their key and sign whatever awaits them.
    They skip what people settle on a call, and any checking period.
    `Elections.tick` plays nobody, so a test can see them being awaited.

    Args:
        votes: The object that your site uses.
        quick_keys: Turn each draft into one in mode TEST with a toy key. That mode needs no drawing of the lists'
            order, and has no time for appeals. Pass False to test those rules, or a ballot too large for a toy key.
    """

    def __init__(self, votes: Elections, *, quick_keys: bool = True) -> None:
        verify_type("votes", votes, Elections)
        self._votes, self._quick_keys = votes, quick_keys
        self._inside: Votes | None = None
        self._exits: list[ExitStack] = []
        self._now = 0.0

    def __enter__(self) -> Self:
        outside = self._votes._votes
        self._now = (
            (outside.given_clock or system_clock)()
            if isinstance(outside, DatabaseVotes)
            else outside.settings.clock()
        )
        with ExitStack() as stack:
            self._root = root = real_path(stack.enter_context(TemporaryDirectory(prefix="evote-sandbox-")))
            self._inside = self._stand_in(outside, root)
            self._trustees = SimulatedTrustees(root / "trustees")
            stack.enter_context(_state_folder_at(root / "state"))
            stack.callback(self._inside.close)
            stack.callback(self._votes._use, outside)
            self._votes._use(self._inside)
            self._exits.append(stack.pop_all())
        return self

    def __exit__(self, *_: object) -> None:
        self._exits.pop().close()

    def _stand_in(self, outside: Votes, root: Path) -> Votes:
        """Return empty votes of the same form."""
        for name in ("votes", "backups", "spare"):
            make_folder(root / name, mode=0o700)
        settings = replace(
            outside.settings,
            clock=lambda: self._now,
            key=HostKey.of(secrets.token_hex(32)),
            is_trial=True,
            adapt_draft=partial(self._adapt_draft, outside.settings),
        )
        if not isinstance(settings, Settings):
            return DatabaseVotes(f"sqlite:///{quote(str(root / 'votes/votes.db'))}", settings)
        return FolderVotes(
            replace(
                settings,
                folder=root / "votes",
                databases=None,
                backup_to=settings.backup_to and root / "backups",
                backup_key=settings.backup_key and secrets.token_bytes(len(settings.backup_key)),
                spare=settings.spare and root / "spare",
            )
        )

    def _adapt_draft(self, outside: SiteSettings, draft: Draft) -> Draft:
        if not self._quick_keys or draft.parameters == "toy-512":
            return draft
        outside.weakened_origins.add(draft.origin)  # `Vote.draft` may outlive the block
        contests = with_accept_small_stated(
            draft.contests, draft.mode
        )  # so the site's minimum holds here too
        return draft.replace(mode="TEST", parameters="toy-512", contests=contests)

    def _entered(self) -> Votes:
        """Return the temporary votes. Outside the block, a tick or a cast would reach the real votes."""
        if self._inside is None or self._inside is not self._votes._votes:
            raise StateError("A Sandbox works only inside its with block.")
        return self._inside

    @property
    def folder(self) -> Path:
        """What stands in for the `folder` of `Elections`, or holds the file that stands in for its database."""
        self._entered()
        return self._root / "votes"

    @property
    def now(self) -> datetime:
        """The time that the votes see. It starts at the present; your own code's `datetime.now` is not changed."""
        return datetime.fromtimestamp(self._now, self._entered().settings.zone)

    def move_to(self, moment: datetime) -> None:
        """Set the clock to an aware datetime, and do what is due. The clock never goes back."""
        self._entered()
        self._tick_at(posix_seconds("moment", moment))

    def _tick_at(self, seconds: int) -> None:
        self._catch_up()  # a real clock would have done this long before
        if seconds > self._now:
            self._now = seconds
            for name in self._votes:  # the time in between has not passed without a scheduler
                self._skip_to(name, seconds)
            self._catch_up()

    def _stage(self, name: str) -> Stage | None:
        votes = self._entered()
        return votes.stage(name) if isinstance(votes, DatabaseVotes) else None

    def _skip_to(self, name: str, seconds: int) -> None:
        stage = self._stage(name)
        if stage is None:
            skip_to(self._votes[name].office.folder, seconds)
        elif isinstance(stage, Preparation):
            stage.prepare(lambda vote: skip_to(vote.office.folder, seconds))
        elif isinstance(stage, OnBoard):
            gaps.skip_to(context_of(stage.board), seconds)

    def _catch_up(self) -> None:
        """Let the scheduler and the trustees take turns, until nothing is due."""
        for _ in range(_MAX_TURNS):
            self._votes.tick()
            if not sum(map(self._play_trustees, list(self._votes))):
                return

    def _play_trustees(self, name: str) -> bool:
        try:
            stage = self._stage(name)
            if stage is None:
                return self._trustees.act(self._votes[name])
            if isinstance(stage, Preparation):
                return stage.prepare(self._trustees.act)
            return isinstance(stage, OnBoard) and self._trustees.act_on_board(
                stage.board, stage.status(), self._now
            )
        except EvoteError as error:  # the vote then waits, as a real one would, and the others go on
            log.warning("The trustees of the vote %s could not act: %s", name, error)
            return False

    def open(self, name: str) -> None:
        """Move to a vote's opening time. Raises `StateError` unless it opens."""
        self._entered()
        self.move_to(self._votes[name].opens)
        if self._votes[name].status().stage != "voting":
            raise self._stopped(name)

    def count(self, name: str) -> None:
        """Move past an open vote's grace period, so that it has a result or a tie; otherwise raise `StateError`.

        After the lots of a tie are recorded, call it again.
        """
        self._entered()
        vote = self._votes[name]
        if vote.status().awaited:  # perhaps for an extension
            self._catch_up()
        self._tick_at(self._entered().sealed(name).public.timetable.grace_ends + 1)
        if vote.status().stage not in ("tie", "ended"):
            raise self._stopped(name)

    def _stopped(self, name: str) -> StateError:
        status = self._votes[name].status()
        return StateError(
            "The vote {name} has stopped at the stage {stage}.{alerts}",
            name=name,
            stage=status.stage,
            alerts="".join(f" {alert.text} {alert.detail('en')}" for alert in status.alerts),
        )

    def cast(
        self,
        name: str,
        voter: str | int | UUID,
        choice: Choice,
        *,
        contest: str | None = None,
        holder: str | int | UUID | None = None,
    ) -> Receipt:
        """Encrypt and cast a member's ballot, as their browser would. Raises as `BallotBox.cast` does.

        Args:
            name: The vote's.
            voter: Whose ballot it is.
            choice: Such as `Choice.answers({"board": ["ann"]})`.
            contest: Its id, if the vote has several.
            holder: Who casts it by proxy.
        """
        box = cast("ServedBox", self._entered().sealed(name).box)
        acting = None if holder is None else str(holder)
        contests = [one.id for one in box.public.manifest.contests]
        if contest is None and len(contests) > 1:
            raise ParameterError("contest must be one of these: {known}.", known=", ".join(contests))
        slot = box.slot(str(voter), contest or contests[0], holder=acting)
        return box.cast(str(voter), encrypt_ballot(box.public, slot, choice).to_bytes(), holder=acting)


@contextmanager
def _state_folder_at(folder: Path) -> Iterator[None]:
    """Keep what a count remembers out of the user's home folder."""
    before = os.environ.get(_STATE_HOME)
    os.environ[_STATE_HOME] = str(folder)
    try:
        yield
    finally:
        os.environ.pop(_STATE_HOME, None)
        if before is not None:
            os.environ[_STATE_HOME] = before
