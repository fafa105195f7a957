# SPDX-License-Identifier: GPL-3.0-or-later
"""The key policy, which says which trustees hold key shares and how many of them can decrypt, and its validation.

Spec: MAN-7 to MAN-9
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import (
    TYPE_CHECKING,
    Annotated,
    Any,
    ClassVar,
    Final,
    Literal,
    LiteralString,
    Protocol,
    Self,
    TypedDict,
    Unpack,
)
from unicodedata import ucd_3_2_0 as unicode

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import IDENTIFIER, Field, Identifier, Text
from evote._core.manifest.ids_from_names import id_of
from evote._core.params import MAX_GROUP_SIZE
from evote.errors import ParameterError
from evote.phrases import Phrase

SERVER: Final = "server"
"""The trustee id of the voting server, when it holds the key."""
_ACCOUNT: Final = "_account"
"""Kept beside a member's fields, as a cached property would be: it is no part of the published policy."""
Role = Literal["president", "secretary", "delegate", "substitute", "trustee", "technician"]
ShapeRule = Literal[
    "president-holds",
    "secretary-holds",
    "delegates-two-thirds",
    "two-at-most",
    "one-in-a-quorum",
    "no-technician",
]


class Member(Part):
    """A trustee in the key policy, who holds a share of the election's private key.

    A substitute has the index of the trustee they replace.
    """

    index: Annotated[int, Field(ge=1, le=MAX_GROUP_SIZE)]
    id: Identifier
    name: Text
    role: Role

    def replace(self, **changes: Any) -> Self:
        """Return a validated copy with some fields changed. With the same id, it stands for the same account."""
        changed = super().replace(**changes)
        if changed.id == self.id:
            vars(changed)[_ACCOUNT] = account_of(self)
        return changed


def with_account(member: Member, account: str) -> Member:
    """Return an equal member, for whom `account_of` gives this account."""
    vars(copy := member.replace())[_ACCOUNT] = account
    return copy


def account_of(member: Member) -> str:
    """Return the account from which `KeyPolicy.of` made this trustee's id; "" for one who was read from a file."""
    return str(vars(member).get(_ACCOUNT, ""))


class Group(Part):
    """A group of trustees, of whom `threshold` must take part in a decryption; every group must reach its own."""

    id: Identifier
    name: Text
    threshold: Annotated[int, Field(ge=1, le=MAX_GROUP_SIZE)]
    members: Annotated[tuple[Member, ...], Field(min_length=1, max_length=3 * MAX_GROUP_SIZE)]

    @property
    def size(self) -> int:
        """The number of distinct key shares in this trustee group; a substitute has no share of their own."""
        return len({member.index for member in self.members})


def replaced_member(group: Group, member: Member) -> Member | None:
    """Return the trustee whose key share a substitute holds; None for anybody who is no substitute."""
    if member.role != "substitute":
        return None
    holders = (other for other in group.members if other.index == member.index)
    return next((holder for holder in holders if holder.role != "substitute"), None)


class _KeyPolicyFields(TypedDict, total=False):
    groups: Sequence[Group]
    shape_rules: Sequence[ShapeRule]
    accept_disjoint_quorums: bool


class KeyPolicy(Part):
    """The trustees who hold key shares, in groups; decrypting needs the threshold of every group."""

    _is_made_from_forms: ClassVar[bool] = True

    groups: Annotated[tuple[Group, ...], Field(min_length=1, max_length=10)]
    shape_rules: Annotated[tuple[ShapeRule, ...], Field(max_length=6)]
    accept_disjoint_quorums: bool

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_KeyPolicyFields]) -> Self: ...  # type: ignore[override]
        def replace(self, **changes: Unpack[_KeyPolicyFields]) -> Self: ...  # type: ignore[override]

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the key policy's defaults: no rules on the trustees' composition, and no disjoint quorums allowed."""
        return {"shape_rules": (), "accept_disjoint_quorums": False}

    @classmethod
    def of(cls, trustees: Mapping[str, str], *, threshold: int) -> Self:
        """Make a single-group key policy in which any `threshold` of the trustees (id -> name) can decrypt.

        Ids are published, in the form that `trustee_id` gives: `j.smith` as `j-smith`. `Elections` also remembers them
        as they are given here.
        """
        from evote._core.manifest import form_values
        from evote.notices import notice

        if not hasattr(trustees, "items"):
            raise ParameterError("Give the trustees as a dictionary from id to name.", argument="trustees")
        names = form_values.names("trustees", trustees.values(), least=1, most=MAX_GROUP_SIZE)
        ids = [cls.trustee_id(account) for account in trustees]
        for trustee, times in Counter(ids).items():
            if times > 1:
                raise form_values.invalid(
                    "trustees", Phrase("Two trustees would have the id {id}.", id=trustee), "MAN-1"
                )
        threshold = form_values.whole_number("threshold", threshold, most=len(ids))
        members = [
            Member.make(
                index=index,
                id=trustee,
                name=form_values.text("trustees", name, allows_joiners=False),
                role="trustee",
            )
            for index, (trustee, name) in enumerate(zip(ids, names, strict=True), 1)
        ]
        for account, member in zip(map(str, trustees), members, strict=True):
            vars(member)[_ACCOUNT] = account
            if account != member.id:
                notice("The trustee {account!r} gets the id {id}.", account=account, id=member.id)
        return cls.make(groups=[Group.make(id="bureau", name="Bureau", threshold=threshold, members=members)])

    @staticmethod
    def trustee_id(account: str | int) -> str:
        """Return the id that `of` gives to one of your accounts: small letters, digits and hyphens, as in file names.

        Look a trustee up among the accounts that you named, since `j-smith` may be somebody else's account.
        """
        from evote._core.manifest import form_values

        given = form_values.text("trustees", str(account) if account or account == 0 else "")
        if trustee := given if re.fullmatch(IDENTIFIER, given) else id_of(given):
            return trustee
        raise form_values.invalid("trustees", Phrase("A trustee's id needs a Latin letter or a digit."))

    @classmethod
    def server_held(cls, name: str) -> Self:
        """Make the policy in which the voting server alone holds the key, so that its operator can read every vote.

        `name` is what the minutes call the server. `evote.office.Exchange` then needs no trustee.

        Spec: RMT-21
        """
        from evote._core.manifest import form_values

        name = form_values.text("name", name, allows_joiners=False)
        member = {"index": 1, "id": SERVER, "name": name, "role": "technician"}
        return cls.make(groups=[Group.make(id=SERVER, name=name, threshold=1, members=[member])])

    @property
    def is_server_held(self) -> bool:
        """Whether the voting server alone holds the key, as in `server_held`."""
        return [(member.id, member.role) for _, member in self.members] == [(SERVER, "technician")]

    def find(self, trustee: str) -> tuple[int, Member]:
        """Look up a trustee by id, and return the index of their group (from 1) and their `Member` entry.

        Raises:
            ParameterError: Nobody has this id (MAN-1).
        """
        for index, group in enumerate(self.groups, 1):
            for member in group.members:
                if member.id == trustee:
                    return index, member
        raise ParameterError("No trustee is called {trustee!r}.", trustee=trustee, check="MAN-1")

    @property
    def members(self) -> tuple[tuple[int, Member], ...]:
        """All trustees of the key policy, in order, as pairs of group index and `Member`."""
        return tuple((g, member) for g, group in enumerate(self.groups, 1) for member in group.members)


class KeyPlan(Protocol):
    """The settings that key generation needs: the election's mode, parameter set and trustee policy.

    A draft election, a manifest and an invitation to distributed key generation all provide them.
    """

    @property
    def mode(self) -> str:
        """Whether the election is real or a test: `REAL` or `TEST`."""

    @property
    def parameters(self) -> str:
        """The name of the cryptographic parameter set, which fixes the size of the election key."""

    @property
    def policy(self) -> KeyPolicy:
        """The key policy: the trustees who hold key shares, and how many of each group are needed to decrypt."""


def refuse(check: str, subject: str, sentence: LiteralString, /, **values: object) -> ParameterError:
    """Return the `ParameterError` for a manifest in which `subject` breaks the specification's rule `check`."""
    return ParameterError(sentence, check=check, subject=subject, **values)


def verify_policy(policy: KeyPolicy) -> None:
    """Raise `ParameterError` unless a key policy's trustee groups, composition and quorum overlap are valid.

    Spec: MAN-7 to MAN-9
    """
    for group in policy.groups:
        _verify_group(group)
    for rule, broken in _broken_rules(policy).items():
        if rule in policy.shape_rules:
            raise refuse(
                "MAN-8",
                "policy",
                "The key policy breaks the rule '{rule}': {broken}.",
                rule=rule,
                broken=broken,
            )
    if has_disjoint_quorums(policy) and not policy.accept_disjoint_quorums:
        raise refuse(
            "MAN-9",
            "policy",
            "The policy allows two quorums with no member in common; raise a threshold above half of its "
            'group, or accept that by writing "accept_disjoint_quorums": true in manifest.json.',
        )


def has_disjoint_quorums(policy: KeyPolicy) -> bool:
    """Tell whether two quorums of a key policy can have no key share in common (MAN-9)."""
    return all(2 * group.threshold <= group.size for group in policy.groups)


def _verify_group(group: Group) -> None:
    """Check that a trustee group's share indices have no gap, and that its threshold can be reached.

    Each index must have exactly one trustee who is not a substitute.
    """
    if {member.index for member in group.members} != set(range(1, group.size + 1)):
        raise refuse(
            "MAN-7", group.id, "Group {group}: indices must run from 1 without a gap.", group=group.id
        )
    if group.threshold > group.size:
        raise refuse(
            "MAN-7",
            group.id,
            "Group {group}: {threshold} of {size} can never be met.",
            group=group.id,
            threshold=group.threshold,
            size=group.size,
        )
    for index in range(1, group.size + 1):
        holders = [member for member in group.members if member.index == index]
        if sum(member.role != "substitute" for member in holders) != 1:
            raise refuse(
                "MAN-7",
                group.id,
                "Group {group}: index {index} needs one trustee who is not a substitute.",
                group=group.id,
                index=index,
            )


def _person(member: Member) -> tuple[str, ...]:
    """Normalise a person's name for comparison, ignoring word order, case, accents and punctuation."""
    decomposed = unicode.normalize("NFKD", member.name)
    plain = "".join(char.casefold() if _is_assigned(char) else char for char in decomposed)
    letters = (char for char in plain if not unicode.combining(char))
    words = "".join(ch if not _is_assigned(ch) or unicode.category(ch)[0] in "LN" else " " for ch in letters)
    return tuple(sorted(filter(None, words.split(" ")))) or (member.name,)


def _is_assigned(character: str) -> bool:
    """Tell whether a character exists in Unicode 3.2, so that every Python version normalises it alike."""
    return unicode.category(character) != "Cn"


def _one_person_counts_twice(group: Group) -> bool:
    """Tell whether one person holds several key shares in a trustee group whose threshold is above 1."""
    held = {(_person(member), member.index) for member in group.members}
    return group.threshold > 1 and len(held) > len({person for person, _ in held})


def waived_rules(policy: KeyPolicy) -> list[Phrase]:
    """Return a warning for each rule on the trustees' composition that a key policy breaks but does not enforce.

    A policy enforces the rules that it lists in `shape_rules`.

    The rule on delegates is the French public service's: a bureau without any, or too small to meet it, is not warned.

    Spec: MAN-8
    """
    roles = [member.role for _, member in policy.members if member.role != "substitute"]
    settled = set(policy.shape_rules)
    if "delegate" not in roles or len(roles) < 6:
        settled.add("delegates-two-thirds")
    return [sentence for rule, sentence in _broken_rules(policy).items() if rule not in settled]


def _broken_rules(policy: KeyPolicy) -> dict[str, Phrase]:
    """Return the rules on the trustees' composition that a key policy breaks, with their descriptions."""
    roles = [member.role for _, member in policy.members if member.role != "substitute"]
    everybody = [member for _, member in policy.members]
    shares = Counter(_person(member) for member in everybody)
    presidents = {_person(member) for member in everybody if member.role == "president"}
    secretaries = {_person(member) for member in everybody if member.role == "secretary"}
    rules = {
        "president-holds": (not presidents, Phrase("the president must hold a share")),
        "secretary-holds": (
            not secretaries - presidents,
            Phrase("the secretary, who is not the president, must hold a share"),
        ),
        "delegates-two-thirds": (
            3 * roles.count("delegate") < 2 * len(roles),
            Phrase("delegates must hold two thirds"),
        ),
        "two-at-most": (max(shares.values()) > 2, Phrase("nobody may hold more than two shares")),
        "one-in-a-quorum": (
            any(map(_one_person_counts_twice, policy.groups)),
            Phrase("nobody may count twice in a group that needs several"),
        ),
        "no-technician": (
            any(member.role == "technician" for member in everybody),
            Phrase("no technician may hold a share"),
        ),
    }
    return {rule: sentence for rule, (is_broken, sentence) in rules.items() if is_broken}
