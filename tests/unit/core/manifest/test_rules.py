# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN: each manifest rule rejects invalid drafts, and the templates pass them all (A16, A29)."""

from __future__ import annotations

import pytest

from evote._core.crypto.cosignatures import WitnessKey, WitnessSigner
from evote._core.crypto.signed_notes import NoteKey
from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.hospital_election_drafts import cspm_2024, demonstration_draft
from evote._core.manifest.templates import sample_key_policy
from evote._core.manifest.timetable import Publication
from evote._core.manifest.trustee_threshold_policy import waived_rules
from evote._core.manifest.validation import check_capacity, verify_election, verify_manifest
from evote.errors import EvoteError, ParameterError
from evote.manifest import Draft, Manifest, Profession, Timetable, Witness
from support.simulator import CLOSES, OPENS, ORIGIN, contest, draft, sealed_manifest

CONTESTS = (contest("one"), contest("two", sections=("x", "y", "z")))


def refused(check: str, **changes: object) -> str:
    verify_election(draft(CONTESTS))
    with pytest.raises(EvoteError) as caught:
        verify_election(draft(changes.pop("contests", CONTESTS), **changes))
    assert caught.value.check == check
    return str(caught.value)


def test_election_templates_pass_manifest_validation() -> None:
    plan = cspm_2024(OPENS)
    verify_election(plan)
    assert Draft.from_bytes(plan.to_bytes()) == plan
    ids = [one.id for one in plan.contests]
    assert len(ids) == 24
    assert [one.seats for one in plan.contests[:3]] == [5, 5, 5]
    assert sum(one.startswith("csn-") for one in ids) == 14
    assert sum(one.startswith("cd-") for one in ids) == 7
    assert len(plan.contests[0].lists) == 5
    for lists in (3, 10):
        verify_election(demonstration_draft(OPENS, "evote-3072", lists))


def test_manifest_with_duplicate_or_reserved_ids_is_rejected() -> None:
    one = CONTESTS[0]
    refused("MAN-1", contests=(one, one))
    refused("MAN-1", contests=(one.replace(lists=(one.lists[0], one.lists[0])),))
    refused("MAN-1", contests=(one.replace(lists=(one.lists[0].replace(id="blank"),)),))
    refused("MAN-1", contests=(one.replace(sections=one.sections * 2),))
    twins = (one.lists[0], one.lists[1].replace(candidates=one.lists[0].candidates))
    refused("MAN-1", contests=(one.replace(lists=twins),))
    refused("MAN-1", languages=("fr", "fr"))
    named = [Profession.make(file="a.txt", digest=digest * 32) for digest in (b"a", b"b")]
    same, other = (
        tuple(part.replace(professions=(text,)) for part, text in zip(one.lists[:2], texts, strict=True))
        for texts in ((named[0], named[0]), named)
    )
    verify_election(draft((one.replace(lists=same),)))
    refused("MAN-1", contests=(one.replace(lists=other),))


def test_out_of_order_timetable_or_publication_times_are_rejected() -> None:
    for hours in (
        (OPENS, OPENS, CLOSES),
        (CLOSES, CLOSES, CLOSES),
        (CLOSES, OPENS, CLOSES),
        (OPENS, CLOSES, CLOSES - 1),
        (OPENS, CLOSES, CLOSES + 1801),
    ):
        refused("MAN-2", timetable=Timetable.make(opens=hours[0], closes=hours[1], grace_ends=hours[2]))
    for times in ((OPENS,), (CLOSES,), (OPENS + 20, OPENS + 10), (OPENS + 10, OPENS + 10)):
        refused("MAN-3", publication=Publication.make(times=times, audience="bureau", delay=0))


def with_units(**changes: object) -> CountingPlan:
    plan = draft(CONTESTS).counting
    units = tuple(
        unit.replace(**changes.get(unit.id, {}))
        for unit in plan.units
        if unit.id not in changes.get("drop", ())
    )
    return plan.replace(units=units)


def test_a16_counting_units_must_partition_sections() -> None:
    overlapping = {
        "two-x": {"sections": ("x", "y")},
        "two-y": {"sections": ("y", "z")},
        "two-z": {"sections": ("z", "x")},
    }
    assert "counted twice" in refused("MAN-4", counting=with_units(**overlapping))
    refused("MAN-4", counting=with_units(drop=("two-y",)))
    refused("MAN-4", counting=with_units(**{"two-y": {"sections": ("y", "other")}}))
    refused("MAN-4", counting=with_units(**{"one-all": {"contest": "three"}}))
    units = draft(CONTESTS).counting.units
    more = draft(CONTESTS).counting.replace(units=(*units, units[0].replace(id="three-all", contest="three")))
    refused("MAN-4", counting=more)
    for name in ("drill-contribution", "drill-shares", "checked", "destroyed", "sign-seal"):
        refused("MAN-4", counting=with_units(**{"one-all": {"id": name}}))


def test_a16_merge_target_must_be_other_unit_of_same_contest() -> None:
    refused("MAN-5", counting=with_units(**{"two-y": {"merge_into": "one-all"}}))
    refused("MAN-5", counting=with_units(**{"two-y": {"merge_into": "two-y"}}))
    refused("MAN-5", counting=with_units(**{"two-y": {"merge_into": ""}}))


def test_key_policy_with_invalid_indices_roles_or_thresholds_is_rejected() -> None:
    policy = sample_key_policy()
    bureau, delegates = policy.groups
    president, secretary = bureau.members

    def with_groups(*groups, **changes):
        return policy.replace(groups=groups, **changes)

    *others, last = delegates.members
    gap = delegates.replace(members=(*others, last.replace(index=last.index + 1)))
    refused("MAN-7", policy=with_groups(bureau, gap))
    refused("MAN-7", policy=with_groups(bureau, delegates.replace(threshold=5)))
    refused(
        "MAN-7",
        policy=with_groups(bureau.replace(members=(president, secretary.replace(index=3))), delegates),
    )
    refused(
        "MAN-7",
        policy=with_groups(bureau.replace(members=(president, secretary.replace(index=1))), delegates),
    )
    refused(
        "MAN-8",
        policy=with_groups(bureau.replace(members=(president.replace(role="trustee"), secretary)), delegates),
    )
    refused(
        "MAN-8",
        policy=with_groups(bureau.replace(members=(president, secretary.replace(role="trustee"))), delegates),
    )
    refused("MAN-8", policy=with_groups(bureau, delegates.replace(members=delegates.members[:3])))
    one = delegates.members[0]
    same = tuple(member.replace(name=one.name) for member in delegates.members[:3])
    refused("MAN-8", policy=with_groups(bureau, delegates.replace(members=(*same, delegates.members[3]))))
    technician = delegates.members[3].replace(role="technician", index=4, id="tech")
    fifth = delegates.members[3].replace(index=5)
    sixth = delegates.members[3].replace(index=6, id="six", name="Six")
    with_technician = with_groups(
        bureau, delegates.replace(members=(*delegates.members[:3], technician, fifth, sixth))
    )
    refused("MAN-8", policy=with_technician)
    assert waived_rules(with_technician) == []  # asked for, and refused
    waived = waived_rules(with_technician.replace(shape_rules=("president-holds",)))
    assert "no technician may hold a share" in map(str, waived)
    refused("MAN-9", policy=policy.replace(accept_disjoint_quorums=False))
    verify_election(
        draft(
            CONTESTS,
            policy=with_groups(bureau, delegates.replace(threshold=3), accept_disjoint_quorums=False),
        )
    )
    substitute = delegates.members[0].replace(id="deputy", name="Deputy", role="substitute")
    verify_election(
        draft(
            CONTESTS, policy=with_groups(bureau, delegates.replace(members=(*delegates.members, substitute)))
        )
    )
    assert delegates.replace(members=(*delegates.members, substitute)).size == 4


@pytest.mark.parametrize("spelling", ["Anne LEFÈVRE", "LEFEVRE, Anne", "  anne   lefe\u0300vre"])
def test_president_as_secretary_under_other_spelling_is_rejected(spelling: str) -> None:
    policy = sample_key_policy()
    bureau, delegates = policy.groups
    president, secretary = bureau.members

    def with_name(role: str, name: str):
        changed = tuple(one.replace(name=name) if one.role == role else one for one in bureau.members)
        return policy.replace(groups=(bureau.replace(members=changed), delegates))

    verify_election(draft(CONTESTS, policy=with_name("secretary", spelling + "-Roy")))
    refused("MAN-8", policy=with_name("secretary", spelling))
    assert (president.name, secretary.role) == ("Anne Lefèvre", "secretary")


def test_key_policy_requires_one_secretary_other_than_president() -> None:
    policy = sample_key_policy().replace(shape_rules=("secretary-holds",))
    bureau, delegates = policy.groups
    president, secretary = bureau.members
    both = secretary.replace(index=3, id="both", name=president.name)
    with_two = bureau.replace(members=(president, secretary, both))
    verify_election(draft(CONTESTS, policy=policy.replace(groups=(with_two, delegates))))
    alone = bureau.replace(members=(president, both.replace(index=2)))
    refused("MAN-8", policy=policy.replace(groups=(alone, delegates)))


def test_key_policy_rejects_same_person_twice_in_quorum() -> None:
    policy = sample_key_policy()
    bureau, delegates = policy.groups
    first, second, *others = delegates.members

    def with_second(name: str, rules=policy.shape_rules):
        members = (first, second.replace(name=name), *others)
        return policy.replace(groups=(bureau, delegates.replace(members=members)), shape_rules=rules)

    verify_election(draft(CONTESTS, policy=with_second("Another Person")))
    refused("MAN-8", policy=with_second(first.name))
    without = tuple(one for one in policy.shape_rules if one != "one-in-a-quorum")
    verify_election(draft(CONTESTS, policy=with_second(first.name, without)))
    deputy = second.replace(id="deputy", role="substitute", index=2, name=first.name)
    refused(
        "MAN-8",
        policy=policy.replace(groups=(bureau, delegates.replace(members=(*delegates.members, deputy)))),
    )


def test_tie_rules_without_decisive_last_rule_are_rejected() -> None:
    for rule in (("most-votes",), ("lot", "oldest-candidate")):  # by the second no seats could be allocated
        refused("MAN-10", contests=(CONTESTS[0].replace(tie_rule=rule),))
    verify_election(draft((CONTESTS[0].replace(tie_rule=("most-votes", "lot")),)))


def test_toy_keys_are_rejected_in_real_election() -> None:
    refused("MAN-11", mode="REAL")
    with pytest.raises(ParameterError) as caught:
        verify_election(draft(CONTESTS, parameters="evote-1024"))
    assert caught.value.check == "PAR-1"


@pytest.mark.parametrize(
    ("weight", "options", "fits"), [(2**63 - 1, 4, True), (2**63, 4, False), (1, 254, True), (2, 254, False)]
)
def test_a29_vote_counters_exceeding_half_of_modulus_bits_are_rejected(
    weight: int, options: int, fits: bool
) -> None:
    """PAR-4"""
    plan = draft((contest("big", lists=1),))
    wide = plan.contests[0].replace(
        lists=tuple(plan.contests[0].lists[0].replace(id=f"l{k}") for k in range(options - 1))
    )
    if fits:
        check_capacity(plan, wide, weight)
        return
    with pytest.raises(ParameterError) as caught:
        check_capacity(plan, wide, weight)
    assert caught.value.check == "MAN-6"


def witnesses(*names: str, url: str = "") -> tuple[Witness, ...]:
    return tuple(
        Witness.make(key=WitnessSigner.generate(name).witness_key.to_text(), url=url) for name in names
    )


@pytest.mark.parametrize(
    ("count", "quorums"), [(0, [0]), (1, [1]), (2, [2]), (3, [2, 3]), (4, [3, 4]), (50, range(26, 51))]
)
def test_witness_quorum_must_be_strict_majority(count: int, quorums) -> None:
    named = witnesses(*(f"w{n}" for n in range(count)))
    for quorum in range(min(count + 2, 51)):
        if quorum in quorums:
            verify_election(draft(CONTESTS, witnesses=named, witness_quorum=quorum))
        else:
            refused("MAN-13", witnesses=named, witness_quorum=quorum)


def test_witness_key_that_is_duplicate_malformed_or_named_like_the_log_is_rejected() -> None:
    good = witnesses("w1", "w2")
    verify_election(draft(CONTESTS, witnesses=good, witness_quorum=2))
    same_key = WitnessKey("w3", good[0].witness_key.public).to_text()
    note_key = NoteKey("w3", good[0].witness_key.public).to_text()
    for key in (
        witnesses("w1")[0].key,
        same_key,
        note_key,
        witnesses(ORIGIN)[0].key,
        "w3",
        good[0].key + " ",
    ):
        refused("MAN-13", witnesses=(good[0], good[1].replace(key=key)), witness_quorum=2)
    verify_election(draft(CONTESTS, witnesses=(good[0], witnesses("w3")[0]), witness_quorum=2))


@pytest.mark.parametrize(
    ("url", "fits"),
    [("", True), ("http://w.example", True), ("https://w.example:8443/a/b", True), ("http://[::1]:9/", True),
     ("ftp://w.example", False), ("file:///etc", False), ("w.example", False), ("https://", False),
     ("https://user@w.example", False), ("https://w.example/?a", False), ("https://w.example/#a", False),
     ("https://w.example/a b", False), ("https://w\u00e9.example", False), ("https://w.example:x", False),
     ("https://w.example:70000", False), ("https://[::1", False), ("HTTPS://w.example", False),
     ("https://w.example\\@x", False), ("https://w.example:0", False), ("https://w{example", False)],
)  # fmt: skip
def test_witness_url_must_be_empty_or_valid_http_url(url: str, fits: bool) -> None:
    named = witnesses("w1", url=url)
    if fits:
        verify_election(draft(CONTESTS, witnesses=named, witness_quorum=1))
    else:
        refused("MAN-13", witnesses=named, witness_quorum=1)


def test_manifest_roll_must_list_each_unit_once_with_valid_weight() -> None:
    plan = draft(CONTESTS)
    weights = {unit.id: (2, 3) for unit in plan.counting.units}
    manifest = sealed_manifest(plan, weights)
    verify_manifest(manifest)
    assert Manifest.from_bytes(manifest.to_bytes()) == manifest
    assert manifest.digit_bits("two") == 4
    for roll in (manifest.roll[1:], manifest.roll[::-1], (*manifest.roll, manifest.roll[0])):
        with pytest.raises(ParameterError) as caught:
            verify_manifest(manifest.replace(roll=roll))
        assert caught.value.check == "MAN-12"
    light = (manifest.roll[0].replace(weight=1), *manifest.roll[1:])
    heavy = tuple(entry.replace(weight=2**53 - 1) for entry in manifest.roll)
    for roll in (light, heavy):
        with pytest.raises(ParameterError) as caught:
            verify_manifest(manifest.replace(roll=roll))
        assert caught.value.check == "MAN-12"


@pytest.mark.parametrize(
    "change", [{"mode": "real"}, {"origin": "two words"}, {"witnesses": ("w",)}, {"colour": 1}]
)
def test_draft_rejects_malformed_or_unknown_fields(change) -> None:
    with pytest.raises(ParameterError) as caught:
        draft(CONTESTS, **change)
    assert caught.value.check == "ENC-5"


def test_each_kind_of_duplicate_is_rejected_on_its_own() -> None:
    plan = draft(CONTESTS)
    (one, two), units, (bureau, delegates) = plan.contests, plan.counting.units, plan.policy.groups
    first, *others = delegates.members
    namesake = delegates.replace(members=(first.replace(id=bureau.members[0].id), *others))
    for subject, changes in (
        ("contests", {"contests": (one, two, one)}),
        (
            "counting plan",
            {"counting": plan.counting.replace(units=(units[0].replace(id=units[1].id), *units[1:]))},
        ),
        ("policy", {"policy": plan.policy.replace(groups=(bureau, delegates.replace(id=bureau.id)))}),
        ("policy", {"policy": plan.policy.replace(groups=(bureau, namesake))}),
        ("one", {"contests": (one.replace(sections=one.sections * 2), two)}),
        ("one", {"contests": (one.replace(tie_rule=("most-votes", "most-votes", "lot")), two)}),
    ):
        with pytest.raises(ParameterError) as caught:
            verify_election(plan.replace(**changes))
        assert (caught.value.check, caught.value.subject) == ("MAN-1", subject)
