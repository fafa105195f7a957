# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's form for who holds an election's key: the server, the trustees in their browsers, or a laptop."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any, Final

from django.conf import settings
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from evote._core.manifest.regime import advises_stored_shares, is_own_copy_advised
from evote.manifest import KeyPolicy
from evote.storage.tables.people.email_addresses import mail_address
from voting_site.desk.election_folders import LAPTOP, SERVER, TRUSTEES
from voting_site.desk.prepare import key_policy_form
from voting_site.desk.prepare.key_policy_form import BureauForm
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, clean_line, collect_errors

MIN_TRUSTEES: Final = 3
MAX_TRUSTEES: Final = 9
"""The sizes that the distributed key generation allows (RMT-1)."""


@dataclass
class KeyHolderForm:
    """The unvalidated values of the form.

    Attributes:
        key_holder: As in `DeskNotes`; empty until the organiser chooses.
        emails: The private address of each person of `bureau`, in the same order.
    """

    key_holder: str
    bureau: BureauForm
    emails: list[str]
    stores_shares: bool
    own_copy: bool


def may_server_hold_key(status: ElectionStatus) -> bool:
    """Tell whether the server may hold this election's key; it never may for a works council (RMT-21)."""
    return status.regime.allows_server_key


def saved_form(status: ElectionStatus) -> KeyHolderForm:
    """Return the form as it was last saved; for a new election, with nothing chosen and empty lines."""
    notes, policy = status.notes, status.election.policy
    if typed := notes.unfinished_forms.get("bureau"):
        return from_form(typed)
    if policy.is_server_held or status.desk_election.holds_samples("bureau"):
        bureau = key_policy_form.empty_form(notes.example)
        if bureau.rule == "any":  # a preset rule needs all its lines
            del bureau.people[MIN_TRUSTEES:]
    else:
        bureau = key_policy_form.from_policy(policy)
    by_name = {member.name: notes.trustee_emails.get(member.id, "") for _group, member in policy.members}
    emails = [by_name.get(name, "") for name, _role in bureau.people]
    is_undecided = not (notes.key_holder or status.has_begun_key)
    is_page_undecided = is_undecided or notes.key_holder == SERVER
    own_copy = status.uses_own_copy or (is_page_undecided and is_own_copy_advised(status.election))
    stores_shares = notes.stores_shares and (not is_undecided or advises_stored_shares(status.election))
    return KeyHolderForm(notes.key_holder, bureau, emails, stores_shares, own_copy)


def from_form(form: Mapping[str, Any]) -> KeyHolderForm:
    """Return the submitted values."""
    bureau = key_policy_form.from_form(form)
    emails = [form.get(f"email-{row}", "") for row in range(len(bureau.people))]
    key_holder = form.get("key_holder", "")
    return KeyHolderForm(key_holder, bureau, emails, "stores_shares" in form, "own_copy" in form)


def parse(typed: KeyHolderForm, status: ElectionStatus) -> tuple[KeyPolicy, dict[str, str]]:
    """Validate the form; return the key policy, and the address of each trustee who has one, by id."""
    if typed.key_holder == SERVER and may_server_hold_key(status):
        old = status.election.policy
        return old if old.is_server_held else KeyPolicy.server_held(settings.HOST), {}
    if typed.key_holder not in (TRUSTEES, LAPTOP):
        raise FormError(_("Choose who holds the key."), "key_holder")
    rows = [row for row, (name, _role) in enumerate(typed.bureau.people) if name.strip()]
    if typed.key_holder == TRUSTEES:
        _verify_number(typed, rows)
    policy, *addresses = collect_errors(
        partial(key_policy_form.to_policy, typed.bureau, status.election.policy),
        *(partial(_address, typed, row, rows) for row in rows),
    )
    ids = {member.name: member.id for _group, member in policy.members}
    names = (typed.bureau.people[row][0] for row in rows)
    return policy, {
        ids.get(name) or ids[clean_line(name)]: address
        for name, address in zip(names, addresses, strict=True)
        if address
    }


def _verify_number(typed: KeyHolderForm, rows: list[int]) -> None:
    if len(rows) < MIN_TRUSTEES:
        empty = next((row for row in range(len(typed.bureau.people)) if row not in rows), 0)
        words = _("Name at least three trustees. A committee of two adds a third person, such as an elector.")
        raise FormError(words, f"name-{empty}")
    if len(rows) > MAX_TRUSTEES:
        words = _(
            "At most nine trustees can make the key in their browsers. A larger committee uses a laptop."
        )
        raise FormError(words, f"name-{rows[MAX_TRUSTEES]}")


def _address(typed: KeyHolderForm, row: int, rows: list[int]) -> str:
    people = typed.bureau.people
    earlier = {people[other][0]: typed.emails[other] for other in rows if other < row}
    return parse_address(typed.emails[row], f"email-{row}", people[row][0], earlier, typed.key_holder)


def parse_address(typed: str, field_id: str, name: str, taken: Mapping[str, str], key_holder: str) -> str:
    """Validate a trustee's address. No two may share one, since whoever reads it could take both seats (RMT-19).

    `taken` holds the other trustees' addresses, by name.
    """
    text, name = clean_line(typed), clean_line(name)
    if not text and key_holder == LAPTOP:
        return ""
    if not text:
        raise FormError(_("Enter the private email address of %(name)s.") % {"name": name}, field_id)
    try:
        address = mail_address(text)
    except (ValueError, ValidationError):
        words = _("The email address of %(name)s is not valid. Write it like name@example.org.")
        raise FormError(words % {"name": name}, field_id) from None
    for other, known in taken.items():
        if clean_line(known).casefold() == text.casefold():
            words = _(
                "%(name)s has the same address as %(other)s. Each trustee needs an address of their own."
            )
            raise FormError(words % {"name": name, "other": clean_line(other)}, field_id)
    return address
