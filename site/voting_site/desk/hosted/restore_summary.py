# SPDX-License-Identifier: GPL-3.0-or-later
"""What the desk tells the organiser and the committee about a vote that was restored from a backup.

Spec: BAK-21
"""

from __future__ import annotations

from django.utils.translation import gettext as _

from evote.storage.election.restore_marker import read_restored
from evote.web._hosting.screens.time_formatting import day_and_time, from_timestamp
from voting_site.accounts.models import active_accounts
from voting_site.desk.election_folders import DeskElection
from voting_site.mailings.reach import needing_letter
from voting_site.votes import using_vote, vote_of


def describe_backup(desk_election: DeskElection) -> str:
    """Say what a restored election was taken back to, and what officers must do again; "" for any other."""
    restored = read_restored(desk_election.folder)
    if not restored:
        return ""
    time = {"time": day_and_time(from_timestamp(restored.backup_time))}
    if restored.cause:
        sentences = [_("The database has lost data, which was noticed on %(time)s.") % time]
    else:
        sentences = [_("Restored from the backup of %(time)s.") % time]
    if restored.cause and restored.outcome == "ended":
        sentences.append(_("The votes were already counted, so the result may lack ballots."))
    if restored.outcome == "halted":
        sentences.append(_("Ballots kept: %(count)s.") % {"count": restored.ballots})
    if restored.cause and restored.outcome == "halted":
        sentences.append(_("Officers must check their latest corrections and revocations."))
    elif restored.outcome in ("halted", "not-open"):
        sentences.append(_("Officers must repeat the corrections and revocations made since the backup."))
    if restored.outcome == "halted" and (count := _reached_only_by_post(desk_election)):
        text = _(
            "Voters whom only a letter reaches: %(count)s. Once voting resumes, the organiser must tell them to "
            "sign in, and to vote again unless they are shown as having voted."
        )
        sentences.append(text % {"count": count})
    return " ".join(sentences)


def _reached_only_by_post(desk_election: DeskElection) -> int:
    if not (vote := vote_of(desk_election.folder)):
        return 0
    with using_vote(vote):
        return active_accounts().filter(needing_letter()).count()
