# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's own ids of a vote's trustees, and who has ceased to be one. A key policy holds neither."""

from __future__ import annotations

from typing import Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import KeyPolicy, Member, account_of, with_account
from evote.office.remote.stored_state import exchange_folder, make_private_folder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, write_durably


class TrusteeAccount(Part):
    """A trustee's id and name in the key policy, and the host's id for them; that is "" if it was never given."""

    id: str
    name: str
    account: str

    @property
    def host_id(self) -> str:
        """The id by which the host is told of them."""
        return self.account or self.id

    def is_same_person(self, other: TrusteeAccount) -> bool:
        """Tell whether both are one person. A name may be corrected, and two accounts may lead to one id."""
        has_other_account = bool(self.account and other.account) and self.account != other.account
        return self.id == other.id and not has_other_account


class TrusteeAccounts(Document):
    """A vote's trustees.

    Attributes:
        present: Under the last key policy that was noted.
        removed: All who were ever removed, in order.
        proposed: Those of a change that is under way, or was interrupted.
    """

    type: Literal["evote/trustee-accounts"] = "evote/trustee-accounts"
    version: Literal[1] = 1
    present: tuple[TrusteeAccount, ...] = ()
    removed: tuple[TrusteeAccount, ...] = ()
    proposed: tuple[TrusteeAccount, ...] = ()

    def under(self, policy: KeyPolicy) -> TrusteeAccounts:
        """Return what holds once the vote has this policy."""
        present = [
            TrusteeAccount.make(id=member.id, name=member.name, account=self._account_of(member))
            for _, member in (() if policy.is_server_held else policy.members)
        ]
        removed = [trustee for trustee in self.present if not any(map(trustee.is_same_person, present))]
        return self.replace(present=present, removed=[*self.removed, *removed], proposed=())

    def _account_of(self, member: Member) -> str:
        """Return the account that a member was made from, or else the one that is known for their id."""
        known = [one for one in (*self.proposed, *self.present) if one.id == member.id]
        known.sort(key=lambda one: one.name != member.name)
        return account_of(member) or next((one.account for one in known), "")

    def attached_to(self, draft: Draft) -> Draft:
        """Return a stored draft whose trustees know their accounts again, so that another vote can take its policy."""
        if all(one.host_id == one.id for one in (*self.proposed, *self.present)):
            return draft
        groups = [
            group.replace(members=[with_account(one, self._account_of(one)) for one in group.members])
            for group in draft.policy.groups
        ]
        return draft.replace(policy=draft.policy.replace(groups=groups))

    def host_id_of(self, participant: str) -> str:
        """Return the host's id for a trustee; an observer keeps their own."""
        return next((one.host_id for one in self.present if one.id == participant), participant)

    def participant_of(self, host_id: str) -> str:
        """Return the policy's id for exactly this account. A similar one, such as `J.Smith`, is somebody else."""
        return next((one.id for one in self.present if one.host_id == host_id), host_id)


def _path(folder: Location) -> Location:
    return exchange_folder(folder) / "trustee-accounts.json"


def read_accounts(folder: Location) -> TrusteeAccounts:
    """Return what is noted; nothing for a vote that an earlier release made."""
    path = _path(folder)
    return read_document(path, TrusteeAccounts) if is_file(path) else TrusteeAccounts.make()


def write_accounts(folder: Location, accounts: TrusteeAccounts) -> None:
    """Replace what is noted. The caller holds the lock of the vote's name."""
    if accounts != read_accounts(folder):
        make_private_folder(exchange_folder(folder))
        write_durably(_path(folder), accounts.to_bytes(), mode=0o600)


def note_policy(folder: Location, policy: KeyPolicy) -> None:
    """Note the trustees of a vote's new policy, and whom it removes."""
    write_accounts(folder, read_accounts(folder).under(policy))
