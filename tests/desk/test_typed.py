# SPDX-License-Identifier: GPL-3.0-or-later
"""What the desk makes of typed texts, numbers, files, hours and bureaus, at the limits of each."""

from __future__ import annotations

from datetime import UTC, datetime
from io import BytesIO

import pytest
import time_machine

from evote.languages import in_zone
from evote.manifest.template import small
from evote.params import MAX_GROUP_SIZE
from evote.tables import BadLine
from support.desk_tab import NOW
from voting_site.desk import holders, timetable, typed
from voting_site.desk.holders import Bureau
from voting_site.desk.typed import Wrong

pytestmark = pytest.mark.usefixtures("english")
POLICY = small(NOW).policy


def test_a_text_is_tidied_and_has_at_most_200_visible_characters() -> None:
    assert typed.text_of(" Ada\t  Roy ", "name", missing="") == "Ada Roy"
    assert typed.text_of("x" * 200, "name", missing="") == "x" * 200
    for text, words in (("x" * 201, "longer"), ("a\x07b", "invisible"), (" \t", "Missing")):
        with pytest.raises(Wrong, match=words) as refusal:
            typed.text_of(text, "name", missing="Missing")
        assert refusal.value.place == "name"


def test_a_number_lies_between_one_and_its_limit() -> None:
    assert [typed.number_of(one, "seats", 1000) for one in ("1", " 7 ", "1000")] == [1, 7, 1000]
    for text in ("", "0", "-1", "1001", "1.5", "٣", "²", "1" * 5000):
        with pytest.raises(Wrong, match=r"^Seats – Enter a number from 1 to 1000\.$"):
            typed.number_of(text, "seats", 1000, "Seats")


def test_a_file_of_the_greatest_size_is_read_and_a_larger_one_is_not() -> None:
    most = 2 << 20
    assert len(typed.bytes_of(BytesIO(bytes(most)), most)) == most
    with pytest.raises(Wrong, match="the limit is 2 MB"):
        typed.bytes_of(BytesIO(bytes(most + 1)), most)


def test_a_sentence_has_a_capital_and_one_final_sign() -> None:
    assert [typed.sentence(one) for one in ("no", "no.", "no?")] == ["No.", "No.", "No?"]


def test_the_first_fault_of_every_line_is_kept() -> None:
    faults, first = typed.EveryFault("{reason}", "", ""), BadLine("first")
    for fault in (first, BadLine("second")):
        for line in range(15):
            faults.add(line, fault)
    assert faults.lines == dict.fromkeys(range(15), first)


def hours(opens: str, closes: str, zone: str = "UTC") -> dict[str, str]:
    names = ("opens_day", "opens_hour", "closes_day", "closes_hour")
    return dict(zip(names, f"{opens} {closes}".split(), strict=True), zone=zone)


@pytest.mark.parametrize(
    ("form", "refusal"),
    [
        (hours("2099-01-04 09:00", "2099-01-04 09:01"), None),
        (hours("2099-01-04 09:00", "2100-01-05 09:00"), None),
        (hours("2099-01-04 09:00", "2100-01-05 09:01"), ("closes_day", "more than a year")),
        (hours("2098-05-31 09:00", "2098-06-01 00:01"), None),
        (hours("2098-05-31 09:00", "2098-06-01 00:00"), ("closes_day", "already passed")),
        (hours("0099-01-04 09:00", "2099-01-05 09:00"), ("opens_day", "Enter a day")),
        (hours("2099-01-04 09:00", "3099-01-05 09:00"), ("closes_day", "Enter a day")),
        (hours("2099-02-30 09:00", "2099-03-05 09:00"), ("opens_day", "Enter a day")),
        (hours("2099-03-28 09:00", "2099-03-29 02:30", "Europe/Paris"), ("closes_hour", "clocks change")),
    ],
)
@time_machine.travel(datetime(2098, 6, 1, tzinfo=UTC), tick=False)
def test_hours_are_accepted_up_to_their_limits(form: dict[str, str], refusal: tuple[str, str] | None) -> None:
    if refusal:
        with pytest.raises(Wrong, match=refusal[1]) as wrong:
            timetable.with_hours(small(NOW), form)
        assert wrong.value.place == refusal[0]
    else:
        with in_zone("UTC"):
            assert timetable.shown(timetable.with_hours(small(NOW), form)) == form


def test_an_unchanged_hour_keeps_its_seconds() -> None:
    draft = small(NOW + 7)
    with in_zone("Asia/Tokyo"):
        form = timetable.shown(draft)
    assert form == hours("2099-01-01 18:00", "2099-01-02 02:00", "Asia/Tokyo")
    changed = timetable.with_hours(draft, form | {"closes_hour": "01:00"}).timetable
    assert (changed.opens, changed.closes) == (NOW + 7, NOW + 7 * 3600)
    assert changed.grace_ends - changed.closes == draft.timetable.grace_ends - draft.timetable.closes


def test_zones_are_offered_by_their_city() -> None:
    *zones, last = timetable.zones()
    assert (last, dict(zones)["America/New_York"]) == (("UTC", "UTC"), "New York")
    assert list(dict(zones).values()) == sorted(dict(zones).values())


def people(number: int) -> list[tuple[str, str]]:
    roles = ["president", "secretary", *number * ["trustee"]]
    return [(f"Holder {at}", roles[at]) for at in range(number)]


@pytest.mark.parametrize(("size", "needed"), [(2, 2), (3, 2), (4, 3), (5, 3), (MAX_GROUP_SIZE, 11)])
def test_more_than_half_of_a_bureau_are_needed_unless_it_says_otherwise(size: int, needed: int) -> None:
    policy = holders.policy_of(Bureau(people(size)), POLICY)
    assert ([one.threshold for one in policy.groups], policy.accept_disjoint_quorums) == ([needed], False)
    assert holders.policy_of(Bureau(people(size), needed=str(size)), POLICY).groups[0].threshold == size


@pytest.mark.parametrize(
    ("bureau", "place", "words"),
    [
        (Bureau(people(MAX_GROUP_SIZE + 1)), f"name-{MAX_GROUP_SIZE}", "At most 20"),
        (Bureau(people(5), needed="1", rivals=True), "needed", "open the box alone"),
        (Bureau(people(5), needed="2"), "needed", "Enter 3 or more"),
        (Bureau(people(5), "officer", "4"), "needed", "from 1 to 3"),
        (Bureau([*people(3), ("HOLDER 1", "trustee")]), "name-3", "appears twice"),
    ],
)
def test_a_refused_bureau_names_its_field(bureau: Bureau, place: str, words: str) -> None:
    with pytest.raises(Wrong, match=words) as wrong:
        holders.policy_of(bureau, POLICY)
    assert wrong.value.place == place


def test_a_bureau_is_shown_as_it_was_saved() -> None:
    named = [*people(2), ("Deputy", "substitute"), *people(6)[2:]]
    policy = holders.policy_of(Bureau(named, "officer", "2", rivals=True), POLICY)
    assert [[one.index for one in group.members] for group in policy.groups] == [[1, 2, 2], [1, 2, 3, 4]]
    assert holders.shown(policy) == Bureau(named, "officer", "2", rivals=True)
    officers, others = policy.groups
    assert holders.is_expressible(policy)
    assert holders.is_expressible(POLICY)
    for groups in ([officers.replace(threshold=2), others], [others.replace(threshold=1), officers]):
        assert not holders.is_expressible(policy.replace(groups=groups))


@pytest.mark.parametrize("change", [{"needed": "4"}, {"rivals": True}])
def test_a_changed_rule_is_saved_and_people_keep_their_ids(change: dict[str, object]) -> None:
    policy = holders.policy_of(bureau := Bureau(**vars(holders.shown(POLICY)) | change), POLICY)
    assert holders.shown(policy) == bureau
    assert [one for _, one in policy.members] == [one for _, one in POLICY.members]


def test_only_lists_send_delegates() -> None:
    for example, role in (("works-council", "delegate"), ("lists", "delegate"), ("board", "trustee")):
        assert [one for _, one in holders.usual(example).people] == ["president", "secretary", *3 * [role]]
