# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells operator and committees about takeovers, and about what endangers a vote on two servers.

Each function adds the addresses that it has reached to `told`, and skips those that are there.

SRV-27: A server that was away at a closing or a cancellation still holds secrets that were erased then. The operator
and the committee are told to start that server or to destroy its disk.

Spec: SRV-24, SRV-26, SRV-27, SRV-37
"""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path

from django.conf import settings
from django.utils.translation import gettext as _

from evote import RecordFolder
from evote._core.record import paths
from evote.office.endings import read_abandonment
from evote.standby import ServerStatus
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.restore_marker import read_restored, restriction
from voting_site.health.staff_mail import email_staff
from voting_site.standby.supervisor import FAILURES
from voting_site.votes import all_votes, vote_of


def open_elections() -> list[Path]:
    """Return the folders of the votes that are open, except rehearsals."""
    folders = (folder for vote in all_votes() if not vote.rehearsal for folder in vote.folders)
    opened = (one for one in folders if (one / "record" / paths.OPEN).exists())
    return [one for one in opened if not (_is_over(one) or _is_given_up(one))]


def has_vote_stopped_by_loss() -> bool:
    """Tell whether a loss in the databases keeps a vote halted or read-only, and its file is not closed."""
    for folder in (folder for vote in all_votes() for folder in vote.folders):
        with suppress(*FAILURES):
            restored = read_restored(folder)
            if restored and restored.cause and restriction(folder) and not is_voter_data_purged(folder):
                return True
    return False


def _is_given_up(folder: Path) -> bool:
    """The record of such a vote looks open for ever."""
    with suppress(*FAILURES):
        return bool(
            is_voter_data_purged(folder) or restriction(folder) == "read-only" or read_abandonment(folder)
        )
    return False


def _is_over(folder: Path) -> bool:
    with suppress(*FAILURES):  # one damaged vote must not stop a takeover
        record = RecordFolder(folder / "record")
        return record.has(paths.CLOSE) or record.is_cancelled()
    return False


def _end_time(folder: Path) -> float:
    """Return when the closing or the cancellation, which is the last amendment, reached this disk."""
    closing = folder / "record" / paths.CLOSE
    amendments = (folder / "record" / paths.amendment_path(1)).parent
    return (closing if closing.exists() else amendments).stat().st_mtime


def _committees(folders: list[Path]) -> list[str]:
    return [address for vote in map(vote_of, folders) if vote for address in vote.alerts_to]


def email_takeover(elections: list[Path], seconds: int, told: set[str]) -> bool:
    """Report an outage during these elections. Return False if that must be tried again."""

    def write() -> tuple[str, str]:
        return _("The voting site was interrupted"), _(
            "A server has taken over the voting site, after an interruption of up to about %(seconds)s s. Voters who "
            "got no receipt should sign in and try again. The site’s administrator should check that both servers "
            "are running."
        ) % {"seconds": seconds}

    return email_staff(write, also=_committees(elections), told=told)


def email_lost_ballots(election: Path, told: set[str]) -> None:
    """Report that the database went back in time while an election took ballots."""

    def write() -> tuple[str, str]:
        return _("Ballots may have been lost"), _(
            "The site’s database has lost data, so the ballot box of %(vote)s may lack ballots for which voters have a "
            "receipt. Unless it is already counted, this vote is stopped; its page at the desk says what can be done. "
            "The site’s administrator should read the log of both servers."
        ) % {"vote": vote.url if (vote := vote_of(election)) else election.name}

    email_staff(write, also=_committees([election]), told=told)


def email_conflict(server: str, told: set[str]) -> None:
    """Report that a server no longer serves, because its disk is newer than the database."""

    def write() -> tuple[str, str]:
        return _("A server waits for the site’s administrator"), _(
            "The site’s database has lost changes that the server %(server)s still has. That server serves nothing "
            "until the site’s administrator has followed “If the database has lost data” in the guide to the standby."
        ) % {"server": server}

    email_staff(write, also=_committees(open_elections()), told=told)


def email_lone_database(told: set[str]) -> None:
    """Report that commits no longer wait for a second database node."""

    def write() -> tuple[str, str]:
        return _("The database has no standby"), _(
            "Voting goes on, but ballots are now stored on one machine only, and would be lost with it. The site’s "
            "administrator should start the other database server."
        )

    email_staff(write, also=_committees(open_elections()), told=told)


def email_database_outage(told: set[str]) -> None:
    """Report that a database does not answer, or is read-only."""

    def write() -> tuple[str, str]:
        return _("The voting site’s database does not answer"), _(
            "A vote is open, and the site cannot use its database. Voting resumes by itself once it can. The site’s "
            "administrator should check the database servers and the network."
        )

    email_staff(write, also=_committees(open_elections()), told=told)


def email_no_standby(told: set[str]) -> None:
    """Report that no other server could take over."""

    def write() -> tuple[str, str]:
        return _("The voting site has no standby"), _(
            "A vote is open, and no other server could take over now. The site’s administrator should start the "
            "second server, or read its log."
        )

    email_staff(write, told=told)


def email_stale_disk(server: ServerStatus, told: set[str]) -> None:
    """Report that an absent server still has the key of a vote that has closed, if any has."""
    last_seen = time.clock_gettime(time.CLOCK_REALTIME) - server.silent_seconds - settings.LEASE_SECONDS
    closed = [
        folder
        for vote in all_votes()
        for folder in vote.folders
        if not vote.rehearsal and _is_over(folder) and _end_time(folder) > last_seen
    ]

    def write() -> tuple[str, str]:
        return _("A stopped server still holds a secret key"), _(
            "The server %(server)s was away when the vote closed, so its disk still holds a key that could link "
            "ballots to voters. Start it, or destroy its disk."
        ) % {"server": server.label or server.id}

    if closed:
        email_staff(write, also=_committees(closed), told=told)
