# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves accounts to their people's new ids, so that blocks, corrections and links go with them."""

from __future__ import annotations

import secrets
from collections.abc import Collection, Mapping
from typing import Any, Final

from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import F, Q

from evote.errors import ParameterError
from evote.office.readers.roll.numbering import GivenNumbers, Person
from evote.office.readers.who_is_who import identify, is_named_alike, with_present_addresses
from evote.phrases import Joined, Phrase, printable
from evote.storage.tables.people.names import whole_name
from voting_site.accounts.models import Account, sign_out_everywhere, vote_accounts
from voting_site.accounts.voter_usernames import username_of, voter_id
from voting_site.backup_state import request_backup
from voting_site.batches import in_batches, paced
from voting_site.mailings.control import lock_mailings
from voting_site.office.import_batches import plan_batches
from voting_site.outbox.models import AnnouncedProxy, Message
from voting_site.sign_in.requirements import signs_in_by_link
from voting_site.votes import current_vote

_MAX_SHOWN: Final = 20


def moves_by_key(voters: Collection[str], keys: Mapping[str, str]) -> dict[str, str]:
    """Return the moves that put each of these voters' accounts under their id, as earlier id -> new id."""
    if not current_vote().desk_id or not (keys or vote_accounts().exclude(person="").exists()):
        return {}
    wanted, prefix, moves = {keys.get(voter, voter): voter for voter in voters}, username_of(""), {}
    for username, key in vote_accounts().values_list("user__username", "person"):
        old = username.removeprefix(prefix)
        new = wanted.get(key or old, "" if old in voters else old)
        if new != old:
            moves[old] = new or _vacant_id()
    return moves


def _vacant_id() -> str:
    """Return an id for somebody who has left, in case they come back. It can be typed, and no table has it."""
    return f"former-{secrets.token_hex(6)}"


def moves_by_person(
    table: Mapping[str, Mapping[str, str | None]], answers: Mapping[str, str], absent: Mapping[str, str]
) -> dict[str, str]:
    """Return the same moves for an operator's table, whose people are recognised by name and address.

    Args:
        answers: New id -> earlier id, or `NEW`.
        absent: The names of those who are on a roll but not in the table, by id. They count as unchanged.

    Raises:
        ParameterError: It is unclear whose a blocked or corrected account is.
    """
    prefix, people = username_of(""), {voter: _person(fields) for voter, fields in table.items()}
    old, corrected, present, at_stake = dict[str, Person](), dict[str, Person](), list[str](), set[str]()
    of_user = {
        name: F(f"user__{name}") for name in ("username", "first_name", "last_name", "email", "is_active")
    }
    accounts = vote_accounts().filter(user__is_staff=False).order_by("pk")
    for account in accounts.values("phone", "identifier", "imported", **of_user).iterator():
        voter = account["username"].removeprefix(prefix)
        old[voter] = _person({**account, **account["imported"]})
        if voter in absent and is_named_alike(Person(absent[voter]), old[voter]):
            people[voter] = old[voter]
            present.append(voter)
            continue
        if account["imported"]:
            corrected[voter] = _person(account)
        if account["identifier"]:
            present.append(voter)
        if account["imported"] or not account["is_active"]:
            at_stake.add(voter)
    given, ids = with_present_addresses(GivenNumbers(old, present), corrected, people.values()), list(people)
    by_place = {place: answers[voter] for place, voter in enumerate(ids) if voter in answers}
    reload = identify(given, people, range(len(ids)), by_place)
    if unclear := reload.questions_on(at_stake):
        questions = [
            Phrase(
                "{voter} ({person}) may be the earlier elector {earlier}",
                voter=printable(ids[place]),
                person=printable(person.describe()),
                earlier=printable(" / ".join(f"{key} ({one.describe()})" for key, one in earlier.items())),
            )
            for place, person, earlier in unclear[:_MAX_SHOWN]
        ]
        raise ParameterError(
            "It is unclear who has a blocked or corrected account: {questions}. Say who is who with "
            "--who {voter}={earlier} or --who {voter}=new.",
            questions=Joined("; ", questions),
            voter=printable(ids[unclear[0].line]),
            earlier=printable(next(iter(unclear[0].earlier))),
        )
    return {voter: new if new in people else _vacant_id() for voter, new in reload.moves.items()}


def _person(fields: Mapping[str, Any]) -> Person:
    first_name, last_name, email, phone = (
        fields[name] or "" for name in ("first_name", "last_name", "email", "phone")
    )
    return Person(whole_name(first_name, last_name), email, phone)


def move_accounts(moves: Mapping[str, str]) -> None:
    """Give the current vote's accounts other ids, in batches. Those that exchange ids do so in one transaction."""
    if not moves:
        return
    for batch in paced(plan_batches({old: {old, new} for old, new in moves.items()}, moves)):
        with transaction.atomic():
            lock_mailings()
            _move({old: moves[old] for old in batch})
            request_backup()


def _move(moves: Mapping[str, str]) -> None:
    accounts = {
        voter_id(account.user): account
        for names in in_batches([*map(username_of, moves)])
        for account in vote_accounts().filter(user__username__in=names).select_related("user")
    }
    ids = {old: moves[old] for old in accounts}
    for step in ({old: _vacant_id() for old in ids}, ids):  # user names are unique at every moment
        for old, account in accounts.items():
            User.objects.filter(pk=account.user_id).update(username=username_of(step[old]))
    # An invitation with a voter ID says which number goes with it, and that has changed.
    is_invitation_outdated = not signs_in_by_link()
    for old, account in accounts.items():
        Account.objects.filter(pk=account.pk).update(person=account.person or old)
        sign_out_everywhere(account.user)
        if is_invitation_outdated:
            Message.objects.filter(account=account).delete()
            Account.objects.filter(pk=account.pk).update(letter_made=None)
    announced = AnnouncedProxy.objects.filter(account__vote=current_vote().key)
    proxies = {
        proxy
        for part in in_batches(list(ids))
        for proxy in announced.filter(Q(giver__in=part) | Q(holder__in=part))
    }
    for proxy in proxies:
        proxy.giver, proxy.holder = ids.get(proxy.giver, proxy.giver), ids.get(proxy.holder, proxy.holder)
        proxy.save()
