# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages that name the trustees still needed for a quorum, and their replacements."""

from __future__ import annotations

import pytest

from evote._core.manifest.templates import sample_key_policy
from evote._core.record.keys import KeyRecord
from evote._core.record.quorum_text import describe_need, describe_replacements, group_name
from evote.manifest import KeyPolicy, Member
from support.simulator import dealt


def with_substitute() -> KeyPolicy:
    """Return the bureau's policy with a substitute for the first delegate."""
    bureau, delegates = sample_key_policy().groups
    substitute = Member.make(index=1, id="noel", name="Jean Noël", role="substitute")
    return sample_key_policy().replace(
        groups=(bureau, delegates.replace(members=(delegates.members[0], substitute, *delegates.members[1:])))
    )


def keys() -> KeyRecord:
    return dealt("toy-512", with_substitute())[0].record


def test_quorum_message_names_trustees_still_needed() -> None:
    assert str(describe_need(keys(), [])) == (
        "1 more of the president and the secretary: Anne Lefèvre, Paul Garnier; "
        "2 more of the delegates: Philippe Moreau (or Jean Noël), Claire Petit, Samir Roux, Lucie Fontaine"
    )
    assert (
        str(describe_need(keys(), ["garnier", "petit"]))
        == "1 more of the delegates: Philippe Moreau (or Jean Noël), Samir Roux, Lucie Fontaine"
    )


@pytest.mark.parametrize(
    ("group_id", "name"),
    [
        ("bureau", "the committee"),
        ("members", "the trustees"),
        ("officers", "the committee's officers"),
        ("north", "north"),
    ],
)
def test_group_without_roles_is_named_by_its_id_only_if_a_user_chose_it(group_id: str, name: str) -> None:
    group = keys().groups[0]
    trustees = [trustee.replace(role="trustee") for trustee in group.trustees]
    assert str(group_name(group.replace(id=group_id, trustees=trustees))) == name


def test_delegate_and_substitute_count_once_towards_quorum() -> None:
    assert describe_need(keys(), ["garnier", "moreau", "noel"])
    assert str(describe_need(keys(), ["garnier", "noel"])) == (
        "1 more of the delegates: Claire Petit, Samir Roux, Lucie Fontaine"
    )
    assert not describe_need(keys(), ["garnier", "noel", "roux"])


def test_quorum_message_omits_unavailable_trustees() -> None:
    said = str(describe_need(keys(), ["garnier", "roux"], ["moreau", "petit", "fontaine"]))
    assert said == "1 more of the delegates: Jean Noël"
    said = str(describe_need(keys(), ["garnier", "roux"], ["moreau", "noel", "petit", "fontaine"]))
    assert said == "1 more of the delegates: nobody is left"


def test_trustee_replacement_message_names_substitute_first() -> None:
    assert str(describe_replacements(keys(), "moreau", ["garnier", "roux"])) == (
        "Can act instead: Jean Noël, Claire Petit, Lucie Fontaine."
    )
    assert str(describe_replacements(keys(), "moreau", ["garnier", "roux"], ["petit", "noel"])) == (
        "Can act instead: Lucie Fontaine."
    )
    assert str(describe_replacements(keys(), "lefevre", ["garnier"])) == (
        "Nobody else among the president and the secretary is left."
    )
