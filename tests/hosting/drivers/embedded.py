# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives `Elections`. Its clock is an argument, so whatever reads the system's time instead is years out."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx

from evote import Draft, KeyPolicy
from evote.errors import StateError
from evote.manifest import Question, QuestionContest, Timetable
from evote.office import Exchange
from evote.office.remote.file_closure import FileClosure
from evote.web import Elections, Notification
from evote.web._hosting.backup.file import VOTE_FORMAT, read_backup
from evote.web._hosting.job_runner import JobRunner
from hosting.drivers.host import (
    BACKUP_KEY,
    GIVER,
    HOLDER,
    MINUTE,
    ORGANISER,
    PUBLISHES,
    VOTE,
    VOTERS,
    Browser,
    Host,
    Message,
    Refused,
)
from support.embedded import ORIGIN, URL, host_site, member_of
from support.hosted import hosted_draft
from support.hosted_desk import CLOSES, OPENS


def draft_of(vote: str, *, has_trustees: bool) -> Draft:
    draft = hosted_draft(
        None if has_trustees else KeyPolicy.server_held("The club"),
        title=vote.title(),
        origin=f"club.example.org/{vote}",
        contests=[QuestionContest.of_questions("Accounts", [Question.of_motion("Approved?")])],
        timetable=Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES + 20 * MINUTE),
        early_closing=True,
        proxy_limit=1,
    )
    return draft.replace(publication=draft.publication.replace(times=(PUBLISHES,)))


class EmbeddedHost(Host):
    @contextmanager
    def _worker(self, folder: Path) -> Iterator[Elections]:
        backups = {"backup_to": self.backups, "backup_key": BACKUP_KEY, "spare": self.spare}
        votes = Elections(
            folder,
            url=URL,
            sign_in="/login",
            notify=self._notify,
            clock=lambda: self.now,
            **(backups if self.has_backups else {}),
        )
        try:
            yield votes
        finally:
            votes._votes.sealed_votes._cache.close_idle(lambda _: False, idle_seconds=0)

    @contextmanager
    def _serving(self) -> Iterator[None]:
        with self._worker(self.home) as self._votes:
            yield

    def new_scheduler(self) -> JobRunner:
        return self._running.enter_context(self._worker(self.home))._votes.scheduler

    def _notify(self, notification: Notification) -> None:
        is_problem = notification.audience == "organiser" and notification.kind != "result"
        for recipient in [ORGANISER] if is_problem else notification.recipients:
            self.observed.messages.append(Message(recipient, notification.text))

    def _submit(self, vote: str, *, has_trustees: bool, stores: tuple[str, str] | None) -> None:
        exchange = self._votes.create(vote, draft_of(vote, has_trustees=has_trustees))
        if stores:
            exchange.office.use_stores(*stores)
        exchange.office.import_roll({"voter_id": voter, "name": name} for voter, name in VOTERS.items())
        exchange.office.add_proxy(GIVER, HOLDER)
        for (
            trustee
        ) in exchange.status().participants:  # as a host does, although they are played without links
            exchange.issue_token(trustee.id)
        exchange.submit()

    def exchange(self, vote: str = VOTE) -> Exchange:
        return self._votes[vote]

    def _client(self, **cookies: str) -> httpx.Client:
        application = self._votes.wsgi(host_site, authenticate=member_of)
        transport = httpx.WSGITransport(
            lambda environ, start: application(environ | {"wsgi.multithread": False}, start)
        )
        return httpx.Client(transport=transport, base_url=ORIGIN, cookies=cookies)

    def visit(self, voter: str, vote: str = VOTE) -> Browser:
        http = self._client(member=voter)
        http.get(f"{URL}/{vote}/")
        return Browser(vote, voter, http, f"{URL}/{vote}/v1")

    def page(self, path: str, vote: str = VOTE) -> httpx.Response:
        return self._client().get(httpx.URL(f"{URL}/{vote}/").join(path))

    def _restore_into(self, folder: Path, *, accept_loss: bool = False) -> None:
        with self._worker(folder) as votes:
            try:
                votes.restore(VOTE, accept_loss=accept_loss)
            except StateError as error:
                raise Refused(error) from error

    def restore_at_once(self, *, accept_loss: bool = False) -> None:
        self._restore_into(self.home, accept_loss=accept_loss)

    def restore_beside(self) -> None:
        self._restore_into(self.root / "beside")

    def rehearse(self) -> str:
        return self._votes.restore(VOTE, dry_run=True)

    def close_file(self) -> None:
        FileClosure.read(self.exchange()).close(by="The secretary")

    def delete(self) -> None:
        self._votes.delete(VOTE)

    def decrypt(self, backup: Path) -> Iterator[tuple[str, bytes]]:
        with backup.open("rb") as file:
            yield from read_backup(file, bytes.fromhex(BACKUP_KEY), VOTE_FORMAT)
