# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of a key policy: its groups, its shape rules and overlapping quorums.

Spec: MAN-7 to MAN-9
"""

from __future__ import annotations

from collections import Counter
from typing import LiteralString
from unicodedata import ucd_3_2_0 as unicode

from evote.errors import ParameterError
from evote.manifest.key_policy import Group, KeyPolicy, Member
from evote.phrases import Phrase


def refuse(check: str, subject: str, sentence: LiteralString, /, **values: object) -> ParameterError:
    """Return the error for a manifest that breaks a rule."""
    return ParameterError(sentence, check=check, subject=subject, **values)


def verify_policy(policy: KeyPolicy) -> None:
    """Raise `ParameterError` unless a policy's groups, shape and quorum overlap are valid.

    Spec: MAN-7 to MAN-9
    """
    for group in policy.groups:
        _verify_group(group)
    _verify_shape(policy)
    disjoint = all(2 * group.threshold <= group.size for group in policy.groups)
    if disjoint and not policy.accept_disjoint_quorums:
        raise refuse(
            "MAN-9",
            "policy",
            "The policy allows two quorums with no member in common; raise a threshold above half of its "
            "group, or accept that explicitly (accept_disjoint_quorums).",
        )


def _verify_group(group: Group) -> None:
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
    """Normalise a name for comparison, ignoring word order, case, accents and punctuation."""
    plain = "".join(
        one.casefold() if _is_known(one) else one for one in unicode.normalize("NFKD", member.name)
    )
    letters = (one for one in plain if not unicode.combining(one))
    words = "".join(one if not _is_known(one) or unicode.category(one)[0] in "LN" else " " for one in letters)
    return tuple(sorted(filter(None, words.split(" ")))) or (member.name,)


def _is_known(character: str) -> bool:
    """Tell whether a character is in Unicode 3.2; others are left unchanged so that all Python versions agree."""
    return unicode.category(character) != "Cn"


def _one_person_counts_twice(group: Group) -> bool:
    places: dict[tuple[str, ...], set[int]] = {}
    for member in group.members:
        places.setdefault(_person(member), set()).add(member.index)
    return group.threshold > 1 and any(len(indices) > 1 for indices in places.values())


def waived_rules(policy: KeyPolicy) -> list[Phrase]:
    """Return the shape rules that a policy breaks but does not require, so that the bureau can be warned.

    The rule on delegates is the French public service's: a bureau without any, or too small to meet it, is not warned.

    Spec: MAN-8
    """
    roles = [one.role for _, one in policy.members if one.role != "substitute"]
    foreign = "delegate" not in roles or len(roles) < 6
    settled = {*policy.shape_rules, *(["delegates-two-thirds"] if foreign else [])}
    return [sentence for rule, sentence in _broken_rules(policy).items() if rule not in settled]


def _verify_shape(policy: KeyPolicy) -> None:
    for rule, sentence in _broken_rules(policy).items():
        if rule in policy.shape_rules:
            raise refuse(
                "MAN-8",
                "policy",
                "The key policy breaks the rule '{rule}': {broken}.",
                rule=rule,
                broken=sentence,
            )


def _broken_rules(policy: KeyPolicy) -> dict[str, Phrase]:
    """Return the shape rules that a policy breaks, with their descriptions."""
    holders = [member for _, member in policy.members if member.role != "substitute"]
    delegates = sum(member.role == "delegate" for member in holders)
    everybody = [member for _, member in policy.members]
    shares = Counter(_person(member) for member in everybody)
    presidents = {_person(one) for one in everybody if one.role == "president"}
    secretaries = {_person(one) for one in everybody if one.role == "secretary"}
    rules = {
        "president-holds": (not presidents, Phrase("the president must hold a share")),
        "secretary-holds": (
            not secretaries - presidents,
            Phrase("the secretary, who is not the president, must hold a share"),
        ),
        "delegates-two-thirds": (
            3 * delegates < 2 * len(holders),
            Phrase("delegates must hold two thirds"),
        ),
        "two-at-most": (max(shares.values()) > 2, Phrase("nobody may hold more than two shares")),
        "one-in-a-quorum": (
            any(map(_one_person_counts_twice, policy.groups)),
            Phrase("nobody may count twice in a group that needs several"),
        ),
        "no-technician": (
            any(one.role == "technician" for one in everybody),
            Phrase("no technician may hold a share"),
        ),
    }
    return {rule: sentence for rule, (is_broken, sentence) in rules.items() if is_broken}
