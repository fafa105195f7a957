# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a vote's accounts match a table. Voters whose account changes or is removed are signed out at once."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from django.contrib.auth.models import User
from django.db import transaction

from evote.frontend.files import remove_file, write_durably
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file
from voting_site.accounts.models import Account, revoke_link, sign_out_everywhere
from voting_site.accounts.person_keys import roll_keys
from voting_site.accounts.voter_usernames import username_of, voter_id, voter_users
from voting_site.backup.replaced_site import verify_may_load_accounts
from voting_site.backup_state import request_backup
from voting_site.batches import Progress, in_batches, paced
from voting_site.mailings.control import invite_newcomers, lock_mailings
from voting_site.models import HelpDeskAction, UnfinishedWork
from voting_site.office.account_moves import move_accounts, moves_by_key
from voting_site.office.corrections import (
    CORRECTABLE_FIELDS,
    as_imported,
    corrections_at_removal,
    describe_changes,
    is_landline,
    remember_corrections,
    with_corrections,
)
from voting_site.office.import_batches import plan_batches, record_batch
from voting_site.outbox.models import Message
from voting_site.unfinished_work import unfinished_work
from voting_site.votes import current_vote

USER_FIELDS = ("first_name", "last_name", "email")
ACCOUNT_FIELDS = (
    "identifier",
    "professional_number",
    "rpps",
    "phone",
    "openid_subject",
    "postal_address",
    "language",
)
CLEARED_FIELDS = {"identifier": None, **dict.fromkeys(ACCOUNT_FIELDS[1:], "")}
"""The field values of an account that can no longer sign in."""
_NAMING_FIELDS = ("identifier", "openid_subject", "rpps")
"""A value of these leads to one account at sign-in."""
Fields = Mapping[str, str | None]


class ImportRefused(Exception):
    """An imported spreadsheet of voter accounts was refused as a whole; the message says why."""

    def __init__(self, phrase: Phrase) -> None:
        super().__init__(phrase)
        self.phrase = phrase


def sync_accounts(
    table: Mapping[str, Fields],
    *,
    partial: bool,
    complete: bool,
    by_desk: bool = False,
    moves: Mapping[str, str] | None = None,
    progress: Progress | None = None,
) -> tuple[int, int]:
    """Create, update and clear the current vote's accounts to match an imported spreadsheet, in batches.

    Between two batches each account is wholly as it was or as it is to be, and the vote has `unfinished_work`. After
    an interruption, the same call writes the rest. Return how many accounts were changed and how many were removed.

    Args:
        table: The result of `read_table`.
        partial: Keep the accounts of voters who are not in the table. Its rows then count as corrections, which a
            later sealing on the desk keeps. Otherwise earlier corrections stay, unless the table has changed there.
        complete: Accept the table even if it removes more than half of the existing accounts.
        by_desk: Whether the desk will repeat the call after an interruption.
        moves: The result of `moves_by_person`. The desk's votes need none, since it has asked who is who.
        progress: Is called after each batch.

    Raises:
        ImportRefused: The table names an officer, would remove most accounts, reuses another account's identifier
            or OpenID subject, or is partial while another is half loaded. Nothing was written.
        ImportOvertaken: Another import or an erasure is at work.
        StateError: An election was restored elsewhere, and these may be its successor's accounts (BAK-40).
    """
    verify_may_load_accounts(current_vote().folders)
    # Before the accounts are read, so that any later batch of another import is noticed.
    mark = unfinished_work()
    voters = hashlib.sha256("\n".join(sorted(table)).encode()).hexdigest()
    if partial and mark and mark.voters != voters:
        raise ImportRefused(
            Phrase(
                "An earlier loading or erasure of these accounts is unfinished. Run it again, or load the "
                "whole table."
            )
        )
    _verify_no_officer(table)
    keys = roll_keys()
    moves = moves or moves_by_key(table, keys)
    planned = _plan(table, moves, partial=partial, complete=complete)
    move_accounts(moves)
    kind = UnfinishedWork.Kind.DESK_IMPORT if by_desk else UnfinishedWork.Kind.IMPORT
    done = mark.done if mark and mark.voters == voters else 0
    total, changed, removed = done + sum(map(len, planned)), 0, 0
    for batch in paced(planned):
        done += len(batch)
        with transaction.atomic():
            lock_mailings()  # as the help desk's corrections do
            mark = record_batch(
                mark,
                UnfinishedWork(vote=current_vote().key, kind=kind, voters=voters, done=done, total=total),
            )
            if done < total and not by_desk:  # the desk asks the database before it opens a vote
                _hold_opening()
            # Read again, since the help desk may have corrected one of them meanwhile.
            known = _users_of(batch)
            changes = _Changes.of(
                {voter: table[voter] for voter in batch if voter in table}, known, partial=partial
            )
            changes.write(known, keys, is_logged=partial)
            invite_newcomers()
        changed, removed = changed + len(changes.changed), removed + len(changes.removed)
        if progress:
            progress(done, total)
    _release_opening()
    return changed, removed


def _hold_opening() -> None:
    """Keep `evote open`, which cannot read the site's database, from opening the current vote."""
    for marker in _loading_markers():
        if not is_file(marker):
            write_durably(marker, b"", mode=0o600)


def _release_opening() -> None:
    """Undo `_hold_opening`, unless another import has begun. Call it once the last batch is committed."""
    for marker in filter(is_file, _loading_markers()):
        with transaction.atomic():
            lock_mailings()
            if not unfinished_work():
                remove_file(marker)


def _loading_markers() -> list[Location]:
    return [ElectionFolder(folder).accounts_loading for folder in current_vote().folders]


def _verify_no_officer(table: Mapping[str, Fields]) -> None:
    """Raise `ImportRefused` if a voter's id is an officer's name."""
    vote, staff = current_vote(), set(User.objects.filter(is_staff=True).values_list("username", flat=True))
    if officers := [voter for voter in table if username_of(voter, vote) in staff]:
        raise ImportRefused(Phrase("{name} is an officer, and needs another name there.", name=officers[0]))


def _plan(
    table: Mapping[str, Fields], moves: Mapping[str, str], *, partial: bool, complete: bool
) -> list[list[str]]:
    """Check the whole table against the accounts, and return in batches the voters whose account must be written."""
    known, up_to_date = _read_accounts(table, moves, partial=partial)
    old = {voter: user for voter, user in known.items() if account_of(user).identifier}
    if partial:
        _refuse_taken(
            table, {voter: stored_fields(user) for voter, user in old.items() if voter not in table}
        )
    rest = {voter: fields for voter, fields in table.items() if voter not in up_to_date}
    changes, existing = _Changes.of(rest, known, partial=partial), len(old) + len(up_to_date)
    if len(changes.removed) > existing / 2 and not complete:
        raise ImportRefused(
            Phrase(
                "The table lacks {count} of {existing} voters who have accounts. Say --add if they keep them, "
                "or --all if they shall not vote.",
                count=len(changes.removed),
                existing=existing,
            )
        )
    claims: dict[str, set[tuple[str, str]]] = {}
    for voter in (*changes.removed, *changes.changed, *changes.imported, *changes.new):
        before = stored_fields(known[voter]) if voter in known else {}
        after = changes.changed.get(voter) or changes.new.get(voter, {})
        claims[voter] = {
            (name, value)
            for fields in (before, after)
            for name in _NAMING_FIELDS
            if (value := fields.get(name))
        }
    return plan_batches(claims, known)


def _read_accounts(
    table: Mapping[str, Fields], moves: Mapping[str, str], *, partial: bool
) -> tuple[dict[str, User], set[str]]:
    """Return the vote's users by their id after the `moves`, except those who are as the table has them; and those ids.

    After a late addition that is nearly everybody, and 100,000 users with their accounts take hundreds of megabytes.
    """
    others, up_to_date = dict[str, User](), set[str]()
    for keys in in_batches(list(voter_users().values_list("pk", flat=True))):
        users = by_moved_id(User.objects.filter(pk__in=keys).select_related("account"), moves)
        listed = {voter: table[voter] for voter in users if voter in table}
        changes = _Changes.of(listed, users, partial=partial)
        for voter, user in users.items():
            is_same = voter in listed and voter not in changes.changed and voter not in changes.imported
            if is_same and account_of(user).identifier:
                up_to_date.add(voter)
            else:
                others[voter] = user
    return others, up_to_date


def by_moved_id(users: Iterable[User], moves: Mapping[str, str]) -> dict[str, User]:
    """Return the current vote's users by the id that they will have after the `moves`."""
    vote = current_vote()
    ids = ((voter_id(user, vote), user) for user in users)
    return {moves.get(voter, voter): user for voter, user in ids}


def _users_of(voters: Sequence[str]) -> dict[str, User]:
    vote = current_vote()
    found: dict[str, User] = {}
    for part in in_batches([username_of(voter, vote) for voter in voters]):
        users = User.objects.filter(username__in=part, is_staff=False).select_related("account")
        found |= {voter_id(user, vote): user for user in users}
    return found


@dataclass
class _Changes:
    """What makes accounts match a table, by voter. `imported` has new values for the field of that name."""

    new: dict[str, Fields] = field(default_factory=dict)
    changed: dict[str, Fields] = field(default_factory=dict)
    imported: dict[str, Fields] = field(default_factory=dict)
    removed: list[str] = field(default_factory=list)

    @classmethod
    def of(cls, table: Mapping[str, Fields], known: Mapping[str, User], *, partial: bool) -> _Changes:
        changes, is_on_desk = cls(), bool(current_vote().desk_id)
        if not partial:
            changes.removed = [
                voter for voter, user in known.items() if voter not in table and account_of(user).identifier
            ]
        for voter, fields in table.items():
            if not (user := known.get(voter)):
                changes.new[voter] = fields
                continue
            account = account_of(user)
            wanted = row = _with_kept_name(fields, user)
            if account.imported:
                wanted = with_corrections(row, account, overrides=partial or not account.identifier)
                if not (partial or account.identifier):
                    wanted = {**wanted, **corrections_at_removal(row, account)}
            if wanted != stored_fields(user):
                changes.changed[voter] = wanted
            if account.imported and not partial:
                values = {name: row[name] for name in (*CORRECTABLE_FIELDS, "identifier")}
                if values != account.imported:
                    changes.imported[voter] = values
            elif partial and is_on_desk and account.identifier and voter in changes.changed:
                changes.imported[voter] = as_imported(account)
        return changes

    def write(self, known: Mapping[str, User], keys: Mapping[str, str], *, is_logged: bool) -> None:
        if self.changed or self.removed:
            request_backup()
        for voter in self.removed:
            remember_corrections(account_of(known[voter]))
        for voter in (*self.changed, *self.removed):
            sign_out_everywhere(known[voter])
            # First cleared, since two may exchange their identifiers.
            Account.objects.filter(user=known[voter]).update(**CLEARED_FIELDS)
        for voter, fields in self.changed.items():
            _update_account(known[voter], fields, is_logged=is_logged)
        for voter, values in self.imported.items():
            Account.objects.filter(user=known[voter]).update(imported=values)
        _create_accounts(self.new, keys)


def _with_kept_name(fields: Fields, user: User) -> Fields:
    """Earlier releases split a whole name at its last space. That is no change for which to sign a voter out."""
    if not fields["first_name"] and fields["last_name"] == user.get_full_name():
        return {**fields, "first_name": user.first_name, "last_name": user.last_name}
    return fields


def _update_account(user: User, fields: Fields, *, is_logged: bool) -> None:
    vote, before = current_vote().key, stored_fields(user)
    User.objects.filter(pk=user.pk).update(**{name: fields[name] for name in USER_FIELDS})
    values = {"vote": vote} | _account_values(fields)
    if all(fields[name] == before[name] for name in ("identifier", "professional_number")):
        del values["needs_ordre_number"]  # what the voter's invitation says stays true
    account, _ = Account.objects.update_or_create(user=user, defaults=values)
    if any(fields[name] != before[name] for name in ("identifier", "email", "phone")):
        revoke_link(account)
        Message.objects.filter(account=account).delete()
        Account.objects.filter(pk=account.pk).update(letter_made=None)
        if is_logged:
            HelpDeskAction.objects.create(
                vote=vote,
                account=account,
                deed=HelpDeskAction.Kind.CORRECTED,
                detail=describe_changes(before, fields),
            )


def _refuse_taken(table: Mapping[str, Fields], others: dict[str, Fields]) -> None:
    """Raise ImportRefused if an imported account has the sign-in identifier or OpenID subject of one in `others`."""
    for column, name in (("identifier", "identifier"), ("openid", "openid_subject")):
        owners = {fields[name]: voter for voter, fields in others.items() if fields[name]}
        for voter, fields in table.items():
            if owner := owners.get(fields[name]):
                raise ImportRefused(
                    Phrase(
                        "Voter {voter} has the same {column} as the account of voter {owner}.",
                        voter=voter,
                        column=column,
                        owner=owner,
                    )
                )


def account_of(user: User) -> Account:
    """Return a voter's account, or an empty one."""
    return getattr(user, "account", None) or Account(user=user, **CLEARED_FIELDS)


def _account_values(fields: Fields) -> dict[str, Any]:
    return {name: fields[name] for name in ACCOUNT_FIELDS} | {
        "is_landline": is_landline(fields["phone"] or ""),
        "needs_ordre_number": bool(fields["professional_number"]),
    }


def stored_fields(user: User) -> Fields:
    """Return a voter's account as a row of a table."""
    account = account_of(user)
    return {name: getattr(user, name) for name in USER_FIELDS} | {
        name: getattr(account, name) for name in ACCOUNT_FIELDS
    }


def _create_accounts(table: dict[str, Fields], keys: Mapping[str, str]) -> None:
    """Create new users and accounts in bulk."""
    vote = current_vote()
    users = [
        User(username=username_of(voter, vote), **{name: fields[name] for name in USER_FIELDS})
        for voter, fields in table.items()
    ]
    created = User.objects.bulk_create(users)
    Account.objects.bulk_create(
        Account(user=user, vote=vote.key, person=keys.get(voter, ""), **_account_values(fields))
        for user, (voter, fields) in zip(created, table.items(), strict=True)
    )
