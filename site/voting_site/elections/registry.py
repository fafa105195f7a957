# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections of the votes that this site serves: each one's ballot box and web API, opened when they are needed."""

from __future__ import annotations

from contextlib import suppress
from functools import cache, partial
from pathlib import Path

from django.conf import settings
from django.db import DatabaseError
from django.http import Http404
from django.urls import reverse
from django.utils.crypto import salted_hmac
from fastapi import FastAPI

from evote import BallotBox
from evote.box import ProofProcesses
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.office.remote.stored_state import is_opening_held
from evote.phrases import Phrase
from evote.web import create_app
from evote.web._hosting.integrity.findings import Finding
from evote.web._hosting.page_memo import once_per_page
from evote.web._hosting.probes import COMMAND_RESTORE_ADVICE
from evote.web._hosting.served_election import ELECTION_FAILURES, IDLE_SECONDS, ElectionCache, ServedElection
from voting_site.accounts.voter_usernames import full_name_of
from voting_site.elections.integrity_alert_emails import file_report, raise_alert
from voting_site.elections.software_check import software_finding
from voting_site.elections.web_api_authentication import authenticate_bureau, authenticate_voter
from voting_site.models import IntegrityReport
from voting_site.votes import Vote, all_votes, current_vote


class SiteElection(ServedElection):
    """An election of one of this site's votes. Its `name` identifies it in URLs."""

    def __init__(self, vote: Vote, folder: Path) -> None:
        super().__init__(folder)
        self.vote = vote

    def _open_box(self) -> tuple[BallotBox, FastAPI]:
        box = BallotBox.open(self.folder, proofs=proof_pool(), on_alert=self.alert)
        api = create_app(
            box,
            authenticate=partial(authenticate_voter, self.vote),
            bureau=partial(authenticate_bureau, self.vote),
            host=settings.SITE_ADDRESS,
            record=self.folder / "record",
        )
        return box, api

    @property
    def is_opening_held(self) -> bool:
        """Whether the organiser keeps the vote from opening. If that cannot be read, pages show the sealed hours."""
        try:
            return bool(self.vote.desk_id) and is_opening_held(self.folder)
        except ELECTION_FAILURES:
            return False

    @property
    def restore_advice(self) -> Phrase:
        """The command that restores the site."""
        return COMMAND_RESTORE_ADVICE

    @property
    def check_turn_lock(self) -> Path:
        """The lock by which the site runs one check at a time."""
        folder: Path = settings.DESK / ".desk" if settings.DESK else settings.ELECTIONS[0] / "private"
        return folder / "site-check.lock"

    @property
    def check_interval(self) -> float:
        """The setting CHECK_MINUTES, in seconds. A rehearsal is not checked."""
        return 0 if self.vote.rehearsal else 60 * settings.CHECK_MINUTES

    def report(self, findings: list[Finding], actor: str = "", seconds: int = 0) -> None:
        """Store findings for the committee's page, and email them."""
        if not actor:
            for found in findings:
                raise_alert(self.name, found, self.vote)
            return
        with suppress(*ELECTION_FAILURES):  # the finding then names no release
            findings = [
                software_finding(self, self.vote) if found["kind"] == AlertKind.SOFTWARE_CHANGED else found
                for found in findings
            ]
        subject = {"vote": self.vote.key, "election": self.name}
        try:
            file_report(IntegrityReport(actor=actor, findings=findings, seconds=seconds, **subject))
        except DatabaseError as error:  # the check itself has not failed, and the email has left
            log_for_operator(f"The report of a check could not be stored: {type(error).__name__}")

    @property
    def api(self) -> str:
        """The URL prefix of this election's web API."""
        return f"{self.vote.path}vote/{self.name}/v1"

    @property
    def downloads(self) -> str:
        """The URL prefix of the files in `published`."""
        return f"{self.vote.path}published/{self.name}"

    def url(self, page: str, *parts: str) -> str:
        """Return the address of one of this election's pages."""
        return reverse(page, args=(self.name, *parts))

    @property
    def storage_prefix(self) -> str:
        """The vote's path, by which a sign-out finds this vote's entries in the browser's storage."""
        return self.vote.path if self.vote.name else ""

    def derive_secret(self, purpose: str, owner: str) -> str:
        """Derive a secret from the site's own."""
        return salted_hmac(purpose, owner, algorithm="sha256").hexdigest()

    def name_of(self, voter: str) -> str:
        """Return the name of a voter's account, or else their id."""
        return full_name_of(voter) or voter


_cache = ElectionCache[tuple[str, Path], SiteElection]()
"""By the vote's key and the election's folder."""


def served_elections(vote: Vote | None = None) -> tuple[SiteElection, ...]:
    """Return the elections of a vote, by default the current one, as they are sealed now.

    Raises one of `ELECTION_FAILURES` if a seal cannot be read.
    """
    vote = vote or current_vote()
    return tuple(_served(vote, folder) for folder in vote.folders)


@once_per_page
def _served(vote: Vote, folder: Path) -> SiteElection:
    served = _cache.get((vote.key, folder), partial(SiteElection, vote, folder))
    served.vote = vote
    return served


def election_or_404(name: str) -> SiteElection:
    """Return the current vote's election with this URL name, or raise Http404."""
    for served in served_elections():
        if served.name == name:
            return served
    raise Http404


def unfinished_elections() -> list[SiteElection]:
    """Return the elections of all votes whose log has not ended. One that cannot be read is logged and left out."""
    found = []
    for vote in all_votes():
        try:
            found += [
                served for served in served_elections(vote) if not (served.is_finished or served.is_purged)
            ]
        except ELECTION_FAILURES as error:
            log_failure(vote, error)
    return found


def log_failure(vote: Vote, error: Exception) -> None:
    """Tell the operator why a vote cannot be served, without repeating it at every request."""
    known = isinstance(error, ELECTION_FAILURES)  # the text of any other may hold anything
    log_for_operator(f"The vote at {vote.path} cannot be served: {error if known else type(error).__name__}")


def close_unused_boxes(keep: set[SiteElection], idle_seconds: float = IDLE_SECONDS) -> None:
    """Close the idle ballot boxes of all elections but `keep`, and forget the elections that are no longer online."""
    online = {(vote.key, folder) for vote in all_votes() for folder in vote.folders}
    _cache.forget(lambda key: key not in online)
    _cache.close_idle(lambda served: served in keep, idle_seconds)


@cache
def proof_pool() -> ProofProcesses:
    """Return the process pool that verifies ballot proofs, so that verification blocks no other request."""
    return ProofProcesses(settings.PROOFS_AT_ONCE)
