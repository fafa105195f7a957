# SPDX-License-Identifier: GPL-3.0-or-later
"""Attendance proofs and lists verify when honest, and fail the expected check when tampered with."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.crypto.merkle import root_of
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.manifest.roll_commitment import count_weights
from evote._core.protocol.encrypted_unit_totals import verify_marks
from evote._core.record.attendance import AttendanceLine, AttendanceProof, mark_message, unit_trees
from evote._core.record.roll import voter_salt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.errors import VerificationError
from evote.verify.claims.attendance_proof_checks import verify_attendance, verify_attendance_list, verify_roll
from support.sealed_roll import SALT, attendance_proof, close, crowd, held, line, marked, seal
from support.simulator import OPENS

ROLL = [
    *crowd(6, {1, 4}),
    line("v0", "two", "x", minute=OPENS),
    line("v1", "two", "y", weight=3),
    line("v2", "two", "z", weight=2, minute=OPENS + 60),
]
ELECTION, CLOSING, TREES = held(ROLL)


def refused(check: str, proof: AttendanceProof, closing: Closing = CLOSING) -> None:
    with pytest.raises(VerificationError) as caught:
        verify_attendance(ELECTION, closing, proof)
    assert caught.value.check == check


@pytest.mark.parametrize("size", range(1, 34))
def test_attendance_proof_verifies_for_every_voter_at_any_roll_size(size: int) -> None:
    voted = {number for number in range(size) if random.Random(size).getrandbits(size) >> number & 1}
    election, closing, trees = held(crowd(size, voted))
    for number in range(size):
        proof = attendance_proof(trees["one-all"], election.id, f"v{number}")
        verify_attendance(election, closing, proof)
        assert proof.present == (number in voted)
    verify_attendance_list(election, closing, crowd(size, voted))


@given(st.sets(st.integers(0, 11)), st.integers(0, 11), st.integers(0, 11))
def test_attendance_proof_with_flipped_status_or_other_voter_data_is_rejected(
    voted: set[int], own: int, other: int
) -> None:
    election, closing, trees = held(crowd(12, voted))
    proof = attendance_proof(trees["one-all"], election.id, f"v{own}")
    neighbour = attendance_proof(trees["one-all"], election.id, f"v{other}")
    forgeries = [
        (proof.replace(present=not proof.present), "ATT-6"),
        (proof.replace(place=neighbour.place), "ATT-5"),
        (proof.replace(salt=neighbour.salt), "ATT-5"),
        (proof.replace(place=neighbour.place, roll_path=neighbour.roll_path), "ATT-5"),
        (
            neighbour.replace(
                roll_path=proof.roll_path, place=proof.place, voter=proof.voter, salt=proof.salt
            ),
            "ATT-6",
        ),
    ]
    verify_attendance(election, closing, proof)
    for forged, check in forgeries[:1] if own == other else forgeries:
        with pytest.raises(VerificationError) as caught:
            verify_attendance(election, closing, forged)
        assert caught.value.check == check


def flipped(value: bytes) -> bytes:
    return bytes([value[0] ^ 1]) + value[1:]


CHANGES = {
    "election": (lambda one: flipped(one.election), "ATT-4"),
    "contest": (lambda _: "one", "ATT-4"),  # it has no such section
    "unknown contest": (lambda _: "three", "ATT-4"),
    "section": (lambda _: "z", "ATT-5"),  # counted by another unit
    "section of the unit": (lambda _: "y", "ATT-5"),
    "unknown section": (lambda _: "all", "ATT-4"),
    "voter": (lambda _: "v1", "ATT-5"),
    "weight": (lambda one: one.weight + 1, "ATT-5"),
    "present": (lambda one: not one.present, "ATT-6"),
    "salt": (lambda one: flipped(one.salt), "ATT-5"),
    "place": (lambda one: 1 - one.place, "ATT-5"),
    "place beyond": (lambda _: 2, "ATT-5"),
    "huge place": (lambda _: 2**53 - 1, "ATT-5"),
    "roll_path": (lambda one: (flipped(one.roll_path[0]),), "ATT-5"),
    "longer roll_path": (lambda one: (*one.roll_path, SALT), "ATT-5"),
    "shorter roll_path": (lambda _: (), "ATT-5"),
    "attendance_path": (lambda one: (flipped(one.attendance_path[0]),), "ATT-6"),
    "longer attendance_path": (lambda one: (*one.attendance_path, SALT), "ATT-6"),
    "shorter attendance_path": (lambda _: (), "ATT-6"),
}


@pytest.mark.parametrize("change", CHANGES)
def test_attendance_proof_with_any_altered_field_is_rejected(change: str) -> None:
    proof = attendance_proof(TREES["two-x"], ELECTION.id, "v0")
    verify_attendance(ELECTION, CLOSING, proof)
    value, check = CHANGES[change]
    field = next(
        name for name in sorted(AttendanceProof.model_fields, key=len, reverse=True) if name in change
    )
    refused(check, proof.replace(**{field: value(proof)}))


def test_attendance_proof_tamper_cases_cover_every_field() -> None:
    # The optional fields are those of voting codes: the vectors `credential-proofs.json` change each.
    assert set(AttendanceProof.model_fields) - {"type", "version"} - AttendanceProof.optional <= set(CHANGES)


def test_attendance_proof_is_rejected_against_different_closing() -> None:
    proof = attendance_proof(TREES["two-x"], ELECTION.id, "v0")
    refused("ATT-4", proof, CLOSING.replace(election=SALT))
    refused("ATT-6", proof, CLOSING.replace(marks=CLOSING.marks[:1]))
    spoilt = [one.replace(root=SALT) if one.unit == "two-x" else one for one in CLOSING.marks]
    refused("ATT-6", proof, CLOSING.replace(marks=tuple(spoilt)))


def test_attendance_mark_of_other_election_is_rejected() -> None:
    twin = seal(ROLL)
    assert twin.manifest == ELECTION.manifest
    assert twin.id != ELECTION.id
    other = attendance_proof(TREES["one-all"], twin.id, "v1")
    refused("ATT-6", other.replace(election=ELECTION.id))


def list_refused(check: str, lines: list[AttendanceLine]) -> None:
    with pytest.raises(VerificationError) as caught:
        verify_attendance_list(ELECTION, CLOSING, lines)
    assert caught.value.check == check


def test_attendance_list_verifies_in_any_order() -> None:
    verify_attendance_list(ELECTION, CLOSING, ROLL[::-1])
    verify_roll(ELECTION.manifest, ROLL[::-1])
    later = [replace(one, name="", minute=one.minute and one.minute + 60) for one in ROLL]
    verify_attendance_list(ELECTION, CLOSING, later)  # names and minutes are in no commitment


@given(st.integers(0, len(ROLL) - 1), st.data())
def test_attendance_list_with_missing_extra_or_altered_line_is_rejected(
    place: int, data: st.DataObject
) -> None:
    one, rest = ROLL[place], ROLL[:place] + ROLL[place + 1 :]
    list_refused("ATT-8", rest)
    list_refused("ATT-8", [*ROLL, one])
    list_refused("ATT-8", [*ROLL, line("new", one.contest, one.section, minute=one.minute)])
    column, value, check = data.draw(
        st.sampled_from([
            ("voter", "new", "ATT-8"),
            ("contest", "three", "ATT-8"),
            ("section", "nowhere", "ATT-8"),
            ("weight", one.weight + 1, "ATT-8"),
            ("salt", flipped(one.salt), "ATT-8"),
            ("minute", 0 if one.minute else OPENS, "ATT-9"),
        ])
    )  # fmt: skip
    list_refused(check, [*rest, replace(one, **{column: value})])


def test_attendance_mark_moved_to_other_voter_is_detected() -> None:
    """As many, of the same weight, at other people's places."""
    list_refused("ATT-9", marked(marked(ROLL, "v4", 0), "v5", OPENS))


def test_voters_swapped_between_sections_are_detected() -> None:
    swap = {("v0", "x"): "y", ("v1", "y"): "x"}
    lines = [replace(one, section=swap.get((one.voter, one.section), one.section)) for one in ROLL]
    list_refused("ATT-8", lines)


def test_attendance_list_is_rejected_against_closing_of_other_election() -> None:
    with pytest.raises(VerificationError) as caught:
        verify_attendance_list(ELECTION, CLOSING.replace(election=SALT), ROLL)
    assert caught.value.check == "ATT-9"


@pytest.mark.parametrize("change", [{"voters": 5}, {"weight": 5}, {"root": root_of([])}])
def test_roll_differing_from_sealed_roll_is_rejected(change: dict[str, object]) -> None:
    roll = (ELECTION.manifest.roll[0].replace(**change), *ELECTION.manifest.roll[1:])
    with pytest.raises(VerificationError) as caught:
        verify_roll(ELECTION.manifest.replace(roll=roll), ROLL)
    assert (caught.value.check, caught.value.subject) == ("ATT-8", "one-all")


def test_voter_listed_twice_in_contest_roll_is_rejected() -> None:
    """The roll was sealed that way: number, weight and root fit."""
    for again in (
        replace(ROLL[0], salt=voter_salt(SALT, "one", "another")),
        replace(ROLL[6], section="z", salt=voter_salt(SALT, "two", "another")),
    ):
        lines = [*ROLL, again]
        with pytest.raises(VerificationError) as caught:
            verify_roll(seal(lines).manifest, lines)
        assert (caught.value.check, caught.value.subject) == ("ATT-8", "v0")


def test_sealed_weight_counts_differing_from_roll_are_rejected() -> None:
    """Their numbers and the root are right, so that only the bureau's list can tell."""
    lines = [replace(one, weight=weight) for one, weight in zip(crowd(4), (1, 3, 2, 2), strict=True)]
    election = seal(lines)
    honest, *others = election.manifest.roll
    told = honest.replace(weights=count_weights(Counter({2: 4})))
    assert told.adds_up
    verify_roll(election.manifest, lines)
    with pytest.raises(VerificationError) as caught:
        verify_roll(election.manifest.replace(roll=(told, *others)), lines)
    assert caught.value.check == "WGT-5"


def test_closing_weight_counts_differing_from_attendance_list_are_rejected() -> None:
    lines = [replace(one, weight=weight) for one, weight in zip(crowd(4, {0, 1}), (1, 3, 2, 2), strict=True)]
    election, closing, _ = held(lines)
    honest, *others = closing.marks
    told = honest.replace(weights=count_weights(Counter({2: 2})))
    assert told.adds_up
    verify_attendance_list(election, closing, lines)
    with pytest.raises(VerificationError) as caught:
        verify_attendance_list(election, closing.replace(marks=(told, *others)), lines)
    assert (caught.value.check, caught.value.subject) == ("WGT-5", "one-all")


@pytest.mark.parametrize("field", ["voters", "weight"])
def test_closing_whose_totals_differ_from_its_voters_by_weight_is_rejected(field: str) -> None:
    honest, *others = CLOSING.marks
    closing = CLOSING.replace(marks=(honest.replace(**{field: 3}), *others))
    verify_marks(ELECTION.manifest, CLOSING)
    with pytest.raises(VerificationError) as caught:
        verify_marks(ELECTION.manifest, closing)
    assert caught.value.check == "ACT-3"
    with pytest.raises(VerificationError) as caught:
        verify_attendance_list(ELECTION, closing, ROLL)
    assert caught.value.check == "ATT-9"


def test_voter_with_a_key_is_present_only_under_an_issuer_and_exactly_with_a_signature() -> None:
    key = SigningKey.from_seed(bytes(32))
    absent = replace(line("v0"), key=key.public)
    bare = seal([absent])
    issuer = NoteSigner(f"{bare.manifest.origin}/issuer", key).note_key.to_text()
    manifest = bare.manifest.replace(version=3, issuer=issuer, eligibility="letters")
    election = PublicElection(bare.seal.replace(manifest=manifest.digest()), manifest, bare.keys)
    signed = replace(absent, signature=key.sign(mark_message(election.id, absent.entry("one-all"))))

    def verify_proof(public: PublicElection, voter: AttendanceLine) -> None:
        proof = attendance_proof(unit_trees(public.manifest, [voter])["one-all"], public.id, "v0")
        verify_attendance(public, close(public, [voter]), proof)

    verify_proof(election, absent)
    verify_proof(election, replace(signed, minute=OPENS))
    for check, verify in (
        ("ATT-5", lambda: verify_proof(bare, absent)),
        ("ATT-9", lambda: verify_attendance_list(election, close(election, [signed]), [signed])),
    ):
        with pytest.raises(VerificationError) as caught:
            verify()
        assert caught.value.check == check
