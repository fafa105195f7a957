# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is no quorum and can get a circle's key: that they do get it, and that the review and the minutes name them."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from dkg.trustee_processes import code_of
from evote import Office
from evote._core.manifest.templates import sample_key_policy
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.record.key_coalitions import example_coalitions
from evote._core.record.operations_audit_log import Event
from evote.keys.dkg import protocol
from evote.keys.dkg.session_parameters import Invitation
from evote.languages import translate
from evote.manifest import KeyPolicy, Member
from evote.office import Exchange
from evote.office.ceremony.dealer_key_generation import save_deal
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import read_record
from evote.office.review.key_coalition_check import key_coalition_warnings
from evote.storage import MemoryStorage
from evote.verify import Report, audit_record
from records.dkg_keys import made_in_a_circle
from records.honest import small_bureau
from records.selftest_archive import unpacked
from support.dkg import Attempt, bureau_of, seeded
from support.document_text import words
from support.small_election import OPENS

NAMES = ["Ada", "Bo", "Cy", "Di", "Ed", "Flo", "Gus", "Hal", "Ida", "Jo"]


def committee(threshold, size):
    return KeyPolicy.of({name.lower(): name for name in NAMES[:size]}, threshold=threshold)


def with_substitute(policy):
    (group,) = policy.groups
    substitute = Member.make(index=2, id="sub", name="Sue", role="substitute")
    return policy.replace(groups=[group.replace(members=[*group.members, substitute])])


def office_of(policy):
    return Office.create(MemoryStorage(), bureau_of(3).replace(policy=policy), clock=lambda: OPENS)


def warnings(office):
    found = [finding for finding in office.review() if finding.kind == "key-coalition"]
    assert not any(finding.blocks for finding in found)
    assert all("clé" in translate("fr", one.text) for one in found)
    return [str(finding.text) for finding in found]


def circle_warnings(office):
    """The warnings once the trustees have chosen to make the key together."""
    return [str(warning) for warning in key_coalition_warnings(office.folder, office.draft, "online")]


@pytest.mark.parametrize(("threshold", "size"), [(2, 3), (3, 5), (4, 7), (5, 9), (2, 2), (6, 10)])
def test_no_warning_for_a_majority_of_an_odd_committee_nor_where_no_circle_can_form(threshold, size):
    assert circle_warnings(office_of(committee(threshold, size))) == []


@pytest.mark.parametrize(
    ("policy", "names", "remedy"),
    [
        (committee(3, 4), "Ada and Bo.", "Add 1 trustee and still require 3: with 3 of 5"),
        (committee(4, 6), "Ada, Bo and Cy.", "Add 1 trustee and still require 4: with 4 of 7"),
        (committee(3, 3), "Ada and Bo.", "Add 2 trustees and still require 3: with 3 of 5"),
        (committee(4, 5), "Ada, Bo and Cy.", "Add 2 trustees and still require 4: with 4 of 7"),
        (
            with_substitute(committee(2, 2)),
            "Bo and Sue.",
            "require 2 of 3 trustees, have all of them take part",
        ),
        (committee(6, 9), "Ada, Bo, Cy, Di and Ed.", ""),
    ],
)
def test_review_names_a_smallest_set_and_the_remedy(policy, names, remedy):
    (warning,) = circle_warnings(office_of(policy))
    assert f"for example {names}" in warning
    assert remedy in warning if remedy else warning.endswith(names)


def test_review_also_names_the_doctors_four_delegates():
    names = iter(NAMES)
    groups = [
        group.replace(members=[member.replace(name=next(names)) for member in group.members])
        for group in sample_key_policy().groups
    ]
    (warning,) = circle_warnings(office_of(sample_key_policy().replace(groups=groups)))
    assert warning.endswith("for example Ada, Bo and Cy; or Cy, Di, Ed and Flo.")


def test_review_judges_the_people_who_made_the_key_until_the_committee_changes():
    made, office = made_in_a_circle(small_bureau()), office_of(small_bureau())
    save_deal(office.folder, made.finished.keys, beside={"circle.json": made.finished.circle.to_bytes()})
    (warning,) = warnings(office)
    assert "could have kept all of it" in warning
    assert "Anne Lefèvre and Observer" in warning
    assert "Philippe Moreau" not in warning  # he was absent
    office.revise(office.draft.replace(policy=committee(3, 4)))
    assert warnings(office) == []
    assert "Ada and Bo" in circle_warnings(office)[0]


def test_review_is_silent_about_a_way_that_nobody_has_chosen():
    assert warnings(office_of(committee(3, 4))) == []


@pytest.mark.parametrize(
    ("on_laptop", "said"), [(True, "One computer makes the whole key"), (False, "for example Ada and Bo")]
)
def test_review_judges_the_key_meeting_that_is_open(tmp_path, on_laptop, said):
    office = Office.create(
        tmp_path / "vote", bureau_of(3).replace(policy=committee(3, 4)), clock=lambda: OPENS
    )
    Exchange(office.folder, clock=office.clock).open_key_meeting(on_laptop=on_laptop)
    (warning,) = warnings(office)
    assert said in warning


def test_review_names_whoever_runs_a_server_that_holds_the_key():
    (warning,) = warnings(office_of(KeyPolicy.server_held("Server")))
    assert warning.startswith("Whoever runs the server")


def test_review_names_the_dealers_computer_and_no_circle_once_a_dealer_has_made_the_key():
    office = office_of(committee(3, 4))
    codes = {member.id: code_of(member.id) for _, member in office.draft.policy.members}
    office.deal_keys(codes, MemoryStorage())
    (warning,) = warnings(office)
    assert warning.startswith("One computer made the whole key")
    assert "Ada" not in warning


def test_minutes_name_the_sets_from_the_record_and_give_the_trustees_fingerprint_of_the_box():
    reading = read_record(unpacked()[0] / "circle-unbound", Report("end"))
    text = words(minutes_printout(reading), "en")
    assert "people who are not a quorum could have kept all of it" in text
    assert "One computer" not in text
    digits = text.replace(" ", "")
    assert digits.count(box_fingerprint(reading.election.id, reading.closing.ballots)) >= 2
    assert digits.count(reading.checkpoint.root.hex()) == 1
    assert text.count("Trustees whose key shares opened the result") == 1


def test_log_in_the_minutes_does_not_call_the_trustees_key_dealt():
    reading = read_record(unpacked()[0] / "circle-unbound", Report("end"))
    event = Event.from_bytes((Path(__file__).parents[2] / "examples/record/events/1.json").read_bytes())
    assert event.operation == "key-dealt"
    text = words(minutes_printout(replace(reading, events=(event,))), "en")
    assert ("Key made by the trustees together" in text, "Key dealt" in text) == (True, False)


def test_minutes_are_printed_without_a_readable_list_of_participants(tmp_path):
    record = shutil.copytree(unpacked()[0] / "circle-unbound", tmp_path / "record")
    (record / "circle.json").unlink()
    assert "NOT VERIFIED" in words(minutes_printout(read_record(record, audit_record(record))), "en")


@pytest.mark.proofs
@pytest.mark.sample("3 of 4", "doctors")
@pytest.mark.parametrize(
    ("policy", "observers"),
    [
        pytest.param(committee(3, 4), [], id="3 of 4"),
        pytest.param(sample_key_policy(), [], id="doctors"),
        pytest.param(committee(4, 6), [], id="4 of 6"),
        pytest.param(committee(3, 3), [], id="3 of 3"),
        pytest.param(committee(4, 5), [], id="4 of 5"),
        pytest.param(with_substitute(committee(2, 2)), [], id="substitute"),
        pytest.param(committee(2, 3), ["Olga"], id="observer"),
    ],
)
def test_each_named_set_factors_the_key_from_its_own_memory_and_no_part_of_it_does(
    monkeypatch, policy, observers
):
    known, find_modulus = {}, protocol.find_modulus

    def remembering(invitation, shares):
        modulus = yield from find_modulus(invitation, shares)
        known[shares.index] = modulus.p
        return modulus

    monkeypatch.setattr(protocol, "find_modulus", remembering)
    invitation = Invitation.of(bureau_of(3).replace(policy=policy), observers=observers)
    n = Attempt(invitation.replace(nonce=seeded("nonce"))).run().participants[0].result.keys.public_key.n

    def factors(people):
        p = sum({name: share for j in people for name, share in known[j].items()}.values())
        return 1 < p < n and n % p == 0

    named = example_coalitions(policy, invitation.participants)
    assert named
    for people in named:
        assert factors(people)
        assert not any(factors(set(people) - {j}) for j in people)
