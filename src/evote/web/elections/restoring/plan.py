# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how to restore a vote, and what that would lose. It changes only temporary copies.

BAK-36: `Elections.restore` tries a backup before it uses it. Without `accept_loss`, it refuses if the vote is still
there or could not continue, and a refusal changes nothing. It always refuses while the vote is seen to be alive
elsewhere.

Spec: BAK-36, BAK-37
"""

from __future__ import annotations

from contextlib import ExitStack, suppress
from dataclasses import dataclass, field, replace
from itertools import takewhile
from operator import ge
from pathlib import Path
from typing import Final

from evote.errors import REFUSALS, CouldNotCheck, StateError
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.connect import read_url, save_locations
from evote.office.box.stores.database_locations import database_owner_id, has_database_owner
from evote.office.box.stores.old_box import count_box_on_server
from evote.office.box.stores.surviving_tables import store_state
from evote.office.election_snapshot import load_snapshot
from evote.office.remote.key_changes import has_missed_key_change
from evote.office.restore import CONTINUING, mark_read_only
from evote.office.restore_sources import find_sources
from evote.phrases import Phrase, printable
from evote.storage.election.restore_marker import RestoreOutcome
from evote.storage.election.spare_folder import is_restored_elsewhere
from evote.storage.files import is_folder
from evote.web._hosting.backup.folders import real_path
from evote.web._hosting.backup.rehearsal import Rehearsal, Trial
from evote.web._hosting.backup.survivors import Outcome, Survivors, ballot_loss, has_ended, is_sealed
from evote.web._hosting.jobs.last_pass import verify_not_alive
from evote.web.elections.database_urls import Urls, are_same_databases
from evote.web.elections.restoring.files import VoteFiles
from evote.web.elections.restoring.set_aside import holds_vote
from evote.web.elections.settings import Settings

STORES: Final = ("register", "box")
_STOPPED: Final = {
    "read-only": Phrase(
        "It would be read-only: its log went on after this backup, its trustees or their key meeting have changed "
        "since, or a key is missing from the recovery folder."
    ),
    "cancel-only": Phrase(
        "It could only be cancelled: the recovery folder is missing or outdated, or lacks its slot key."
    ),
    "sealed-since": Phrase("It would be a draft again, although it was sealed after this backup."),
    "unconfirmed": Phrase(
        "It would be read-only: it is closed, and no recovery folder shows whether its log went on."
    ),
}
_FORMER_KEY_HOLDERS: Final = Phrase(
    "Its trustees or their key meeting have changed since this backup. That change would be undone, and you would "
    "have to repeat it."
)
_UNKNOWN_ORIGINAL: Final = Phrase(
    "This backup does not say where the vote was. If it is still served, a restore would stop it: to test the "
    "backup, pass dry_run=True."
)
_UNUSABLE_STORES: Final = Phrase(
    "Its tables in PostgreSQL are damaged, or do not agree with the backup, so they would be set aside."
)


@dataclass
class Plan:
    """What a restore will do.

    Attributes:
        original: The folder that was backed up, if it is still there and is not the one being replaced.
        replaces_stores: Whether what is in PostgreSQL must be set aside.
        losses: Why the restore needs `accept_loss`.
    """

    file: Path
    urls: Urls = field(repr=False)
    original: Path | None
    outcome: RestoreOutcome = "read-only"
    replaces_stores: bool = False
    losses: list[Phrase] = field(default_factory=list)


def still_there(folder: Path) -> Phrase:
    """Return why a restore beside a vote's folder is refused."""
    return Phrase(
        "Its folder {folder} is still there, and may hold ballots that no backup has: serve it if you can.",
        folder=printable(folder),
    )


def plan_restore(
    settings: Settings,
    name: str,
    file: Path | None,
    survivors: Survivors,
    scratch: Path | None,
    *,
    dry_run: bool,
) -> Plan:
    """Choose a backup and try it. A dry run opens neither PostgreSQL nor the folder that was backed up."""
    files = VoteFiles(settings, name)
    if not (file or files.scheduled):
        if settings.backup_to and not is_folder(settings.backup_to):
            raise CouldNotCheck(
                "{folder} is missing: mount the disk of the backups, or correct backup_to.",
                folder=printable(settings.backup_to),
                check="BAK-36",
            )
        raise StateError(
            "There is no backup of the vote {name}: check backup_to, or name one with file.",
            name=name,
            check="BAK-36",
        )
    rehearsal = Rehearsal(files.unpack, survivors, scratch)
    with ExitStack() as copy:
        trial = copy.enter_context(rehearsal.choosing([file] if file else files.scheduled))
        original = files.originals.get(trial.file)
        if (
            dry_run
            or not (original and holds_vote(original))
            or real_path(original) == real_path(settings.folder_of(name))
        ):
            original = None
        else:  # that folder may change the outcome, so the backup is tried again with it
            copy.close()
            rehearsal = replace(rehearsal, survivors=replace(survivors, found=[*survivors.found, original]))
            trial = copy.enter_context(rehearsal.trying(trial.file))
        former = files.databases[trial.file]
        plan = Plan(
            trial.file,
            settings.databases or former,
            original,
            losses=[still_there(original)] if original else [],
        )
        if not dry_run and trial.file not in files.originals:
            plan.losses.append(_UNKNOWN_ORIGINAL)
        verify_mounted(settings.spare, trial.folder)
        if file and is_sealed(trial.folder) and not has_ended(trial.folder):
            newer = takewhile(lambda one: one != file, files.scheduled)
            rehearsal.verify_none_is_better(
                trial.folder, newer, than=None if file in files.scheduled else trial
            )
        if trial.damage:
            _give_up(trial, rehearsal.survivors)
            plan.losses.append(
                Phrase("It would be read-only, since its backup is damaged. {reason}", reason=trial.damage)
            )
        outcome = trial.outcome
        sources = find_sources(trial.folder / "private", rehearsal.survivors.readable)
        if not (dry_run or _is_served_here(settings.folder_of(name))):
            verify_not_alive(sources, settings.clock())
        if outcome == "draft" and has_missed_key_change(trial.folder, sources):
            plan.losses.append(_FORMER_KEY_HOLDERS)
        if not dry_run and any(plan.urls) and has_database_owner(trial.folder / "private"):
            outcome = _try_databases(plan, trial, rehearsal.survivors, former)
    if outcome in _STOPPED and not trial.damage:
        plan.losses.append(_STOPPED[outcome])
    if outcome == "sealed-since":
        plan.outcome = "draft"
    elif outcome != "unconfirmed":
        plan.outcome = outcome
    return plan


def _is_served_here(folder: Path) -> bool:
    """Tell whether the scheduler that passes over the vote is one that this restore pauses."""
    return holds_vote(folder) and not is_restored_elsewhere(folder / "private")


def verify_mounted(spare: Path | None, folder: Path) -> None:
    """Refuse to decide on a vote under way while its spare may only be unmounted."""
    if spare and not is_folder(spare) and not has_ended(folder):
        raise CouldNotCheck(
            "{folder} is missing: mount the recovery folder or, if its disk is new, create that folder.",
            folder=printable(spare),
            check="BAK-1",
        )


def _give_up(trial: Trial, survivors: Survivors) -> None:
    """Make the copy of a damaged backup read-only; raise if even that is impossible."""
    with suppress(*REFUSALS):
        mark_read_only(trial.folder, trial.time, load_snapshot(trial.folder))
        survivors.apply_table(trial.folder, trial.time, dry_run=True)
        return
    raise StateError(
        "{file} cannot be restored. {reason}", file=printable(trial.file), reason=trial.damage, check="BAK-36"
    )


def _try_databases(plan: Plan, trial: Trial, survivors: Survivors, former: Urls) -> Outcome:
    """Try the backup with the stores that have survived in PostgreSQL, and note in the plan what becomes of them."""
    private = trial.folder / "private"
    owner, outcome, kept = database_owner_id(private, create=False), trial.outcome, trial.ballots
    states = [
        store_state(url, kind, owner) if url else "empty" for url, kind in zip(plan.urls, STORES, strict=True)
    ]
    if set(states) != {"empty"}:
        expected = _counts(trial.folder)
        register, box = (
            url if state == "filled" else "" for url, state in zip(plan.urls, states, strict=True)
        )
        save_locations(private, register, box, "")  # a lost store stays the backup's, in SQLite
        found = _counts(trial.folder)
        counts_agree = all(map(ge, found, expected)) if register and box else found == expected  # BAK-16
        try:
            with_them = survivors.apply_table(trial.folder, trial.time, dry_run=True).outcome
        except REFUSALS:
            with_them = None
        if with_them == "read-only":  # the box knows a later log, which setting it aside must not hide
            outcome = with_them
        are_whole = counts_agree and "incomplete" not in states
        if are_whole and with_them and with_them in CONTINUING:  # the backup may lack ballots that are logged
            outcome = with_them
        if outcome == "draft" and any(found):
            outcome = "sealed-since"
        if are_whole and with_them == outcome != "sealed-since":
            kept = found[1]
        else:
            plan.replaces_stores = True
            plan.losses += filter(None, (_UNUSABLE_STORES, ballot_loss(max(found), kept)))
    if former[1] and not are_same_databases(former, plan.urls):
        plan.losses += filter(None, [ballot_loss(count_box_on_server(read_url(former[1]), private), kept)])
    return outcome


def _counts(folder: Path) -> tuple[int, int]:
    with BoxContext.open(folder) as context:
        return context.register.confirmed(), context.ballots.store.count()
