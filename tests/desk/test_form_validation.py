# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of the desk's text, number, file, timetable and bureau fields at their limits."""

from __future__ import annotations

from datetime import UTC, datetime
from io import BytesIO

import pytest
import time_machine

from evote._core.manifest.templates import small_list_election
from evote._core.params import MAX_GROUP_SIZE
from evote.languages import using_zone
from evote.storage.tables.row_errors import BadLine
from support.desk_client import NOW
from voting_site import form_validation, time_zones
from voting_site.desk.prepare import key_policy_form, timetable_form
from voting_site.desk.prepare.key_policy_form import BureauForm
from voting_site.form_validation import FormError

pytestmark = pytest.mark.usefixtures("english")
POLICY = small_list_election(NOW).policy


def test_text_field_normalises_spaces_and_rejects_long_empty_or_invisible_text() -> None:
    assert form_validation.parse_text(" Ada\t  Roy ", "name", missing="") == "Ada Roy"
    assert form_validation.parse_text("x" * 200, "name", missing="") == "x" * 200
    for text, words in (("x" * 201, "longer"), ("a\x07b", "invisible"), (" \t", "Missing")):
        with pytest.raises(FormError, match=words) as refusal:
            form_validation.parse_text(text, "name", missing="Missing")
        assert refusal.value.field_id == "name"


def test_number_field_accepts_only_integers_from_one_to_limit() -> None:
    assert [form_validation.parse_number(one, "seats", 1000) for one in ("1", " 7 ", "1000")] == [1, 7, 1000]
    for text in ("", "0", "-1", "1001", "1.5", "٣", "²", "1" * 5000):
        with pytest.raises(FormError, match=r"^Seats – Enter a number from 1 to 1000\.$"):
            form_validation.parse_number(text, "seats", 1000, "Seats")


def test_upload_is_accepted_up_to_size_limit() -> None:
    most = 2 << 20
    assert len(form_validation.read_upload(BytesIO(bytes(most)), most)) == most
    with pytest.raises(FormError, match="the limit is 2 MB"):
        form_validation.read_upload(BytesIO(bytes(most + 1)), most)


def test_sentence_formatter_capitalises_and_adds_missing_full_stop() -> None:
    assert [form_validation.as_sentence(one) for one in ("no", "no.", "no?")] == ["No.", "No.", "No?"]


def test_import_error_collector_keeps_first_error_per_line() -> None:
    faults, first = form_validation.FaultsByLine("{reason}", "", ""), BadLine("first")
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
def test_timetable_form_accepts_times_only_within_limits(
    form: dict[str, str], refusal: tuple[str, str] | None
) -> None:
    if refusal:
        with pytest.raises(FormError, match=refusal[1]) as wrong:
            timetable_form.with_hours(small_list_election(NOW), form)
        assert wrong.value.field_id == refusal[0]
    else:
        with using_zone("UTC"):
            assert timetable_form.to_fields(timetable_form.with_hours(small_list_election(NOW), form)) == form


@pytest.mark.parametrize(
    ("before", "typed", "after"),
    [
        ((), {"closes_day": "2099-01-08"}, ()),
        ((22, 46), {"closes_day": "2099-01-04"}, (22, 46, 70)),  # daily
        ((5, 50), {}, (5, 50)),
        ((5, 50), {"opens_day": "2099-01-02"}, (29,)),
        ((5, 50), {"at_closing": "on"}, ()),
    ],
)
def test_timetable_form_adds_no_publication_and_keeps_those_of_the_draft(before, typed, after) -> None:
    form = hours("2099-01-01 09:00", "2099-01-03 17:00")
    draft = timetable_form.with_hours(small_list_election(NOW), form)
    times = [NOW + 3600 * hour for hour in before]
    draft = draft.replace(publication=draft.publication.replace(times=times))
    changed = timetable_form.with_hours(draft, form | typed)
    assert changed.publication.times == tuple(NOW + 3600 * hour for hour in after)


def test_timetable_form_keeps_seconds_of_unchanged_time() -> None:
    draft = small_list_election(NOW + 7)
    with using_zone("Asia/Tokyo"):
        form = timetable_form.to_fields(draft)
    assert form == hours("2099-01-01 18:00", "2099-01-02 02:00", "Asia/Tokyo")
    changed = timetable_form.with_hours(draft, form | {"closes_hour": "01:00"}).timetable
    assert (changed.opens, changed.closes) == (NOW + 7, NOW + 7 * 3600)
    assert changed.grace_ends - changed.closes == draft.timetable.grace_ends - draft.timetable.closes


def test_time_zones_are_labelled_and_sorted_by_city() -> None:
    *zones, last = time_zones.zones()
    assert (last, dict(zones)["America/New_York"]) == (("UTC", "UTC"), "New York")
    assert list(dict(zones).values()) == sorted(dict(zones).values())
    assert len(set(dict(zones).values())) == len(zones)
    assert "Africa/Asmera" in dict(time_zones.zones("Africa/Asmera")).keys() - dict(zones)
    assert dict(time_zones.zones("Etc/GMT+12"))["Etc/GMT+12"] == "UTC-12"


def people(number: int) -> list[tuple[str, str]]:
    roles = ["president", "secretary", *number * ["trustee"]]
    return [(f"Holder {at}", roles[at]) for at in range(number)]


@pytest.mark.parametrize(("size", "needed"), [(2, 2), (3, 2), (4, 3), (5, 3), (MAX_GROUP_SIZE, 11)])
def test_bureau_threshold_defaults_to_majority(size: int, needed: int) -> None:
    policy = key_policy_form.to_policy(BureauForm(people(size)), POLICY)
    assert ([one.threshold for one in policy.groups], policy.accept_disjoint_quorums) == ([needed], False)
    assert (
        key_policy_form.to_policy(BureauForm(people(size), needed=str(size)), POLICY).groups[0].threshold
        == size
    )


@pytest.mark.parametrize(
    ("bureau", "place", "words"),
    [
        (BureauForm(people(MAX_GROUP_SIZE + 1)), f"name-{MAX_GROUP_SIZE}", "At most 20"),
        (BureauForm(people(5), needed="1", rivals=True), "needed", "open the box alone"),
        (BureauForm(people(5), needed="2"), "needed", "Enter 3 or more"),
        (BureauForm(people(5), "officer", "4"), "needed", "from 1 to 3"),
        (BureauForm([*people(3), ("HOLDER 1", "trustee")]), "name-3", "appears twice"),
    ],
)
def test_invalid_bureau_error_names_form_field(bureau: BureauForm, place: str, words: str) -> None:
    with pytest.raises(FormError, match=words) as wrong:
        key_policy_form.to_policy(bureau, POLICY)
    assert wrong.value.field_id == place


@pytest.mark.parametrize("rule", ["any", "officer"])
def test_typed_chair_becomes_first_trustee_and_keeps_their_substitute(rule: str) -> None:
    chair, secretary, *others = people(5)
    deputy = ("Deputy", "substitute")
    typed = BureauForm([others[0], secretary, chair, ("", "trustee"), deputy, *others[1:]], rule)
    policy = key_policy_form.to_policy(typed, POLICY)
    assert [(one.name, one.role) for _, one in policy.members] == [chair, deputy, secretary, *others]
    assert [one.index for _, one in policy.members][:3] == [1, 1, 2]


def test_stored_committee_that_begins_with_its_secretary_is_kept_when_saved_unchanged() -> None:
    policy = key_policy_form.to_policy(BureauForm(people(5), "officer"), POLICY)
    officers, others = policy.groups
    swapped = [one.replace(index=index) for index, one in enumerate(reversed(officers.members), 1)]
    stored = policy.replace(groups=[officers.replace(members=swapped), others])
    assert key_policy_form.to_policy(key_policy_form.from_policy(stored), stored) == stored


def test_bureau_form_round_trips_through_key_policy() -> None:
    named = [*people(2), ("Deputy", "substitute"), *people(6)[2:]]
    policy = key_policy_form.to_policy(BureauForm(named, "officer", "2", rivals=True), POLICY)
    assert [[one.index for one in group.members] for group in policy.groups] == [[1, 2, 2], [1, 2, 3, 4]]
    assert key_policy_form.from_policy(policy) == BureauForm(named, "officer", "2", rivals=True)
    officers, others = policy.groups
    assert key_policy_form.is_expressible(policy)
    assert key_policy_form.is_expressible(POLICY)
    for groups in ([officers.replace(threshold=2), others], [others.replace(threshold=1), officers]):
        assert not key_policy_form.is_expressible(policy.replace(groups=groups))


@pytest.mark.parametrize("change", [{"needed": "4"}, {"rivals": True}])
def test_changing_quorum_rule_keeps_trustee_ids(change: dict[str, object]) -> None:
    policy = key_policy_form.to_policy(
        bureau := BureauForm(**vars(key_policy_form.from_policy(POLICY)) | change), POLICY
    )
    assert key_policy_form.from_policy(policy) == bureau
    assert [one for _, one in policy.members] == [one for _, one in POLICY.members]


def test_default_bureau_has_delegates_only_in_list_elections() -> None:
    for example, role in (("works-council", "delegate"), ("lists", "delegate"), ("board", "trustee")):
        assert [one for _, one in key_policy_form.empty_form(example).people] == [
            "president",
            "secretary",
            *3 * [role],
        ]
