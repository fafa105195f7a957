# SPDX-License-Identifier: GPL-3.0-or-later
"""A50: the server votes for people who abstain.

A proof speaks of one place: a marked abstainer's says so, but ballots for which nobody is marked leave every proof valid.
Only the committee's list exposes those, or a roll that has somebody twice. No check exposes a marked abstainer's ballot.
"""

from __future__ import annotations

import random
import re
from collections import Counter
from dataclasses import replace
from pathlib import Path

import pytest

from cli.conftest import run, succeed
from evote._core.crypto.merkle import inclusion_proof
from evote._core.record import roll_hashing
from evote._core.record.attendance import AttendanceLine, AttendanceProof, unit_trees
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.roll import voter_salt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.errors import VerificationError
from evote.office.box.attendance_and_turnout import export_attendance, prove_attendance, verify_roll_file
from evote.office.box.shared_box_resources import BoxContext
from evote.office.readers.roll.reading import parse_roll
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record
from evote.verify.claims.attendance_proof_checks import (
    read_closing,
    verify_attendance,
    verify_attendance_list,
    verify_roll,
)
from support.honest_server import ROLL, close_office, encrypt, enter, open_office
from support.hosted import HostedElection
from support.sealed_roll import SALT, attendance_proof, close, crowd, held, line, marked, seal
from support.simulator import OPENS

ABSTAINER, VOTERS = "cyd", ("ada", "bea")


def held_by_the_server(folder: Path, *, stuffed: bool) -> Path:
    """Hold an election in which the server casts for the abstainer or not; its record is right either way."""
    open_office(folder)
    with enter(folder) as box:
        for voter in (*VOTERS, ABSTAINER) if stuffed else VOTERS:
            box.cast(voter, encrypt(box, voter, "one", "a").to_bytes())
    close_office(folder)
    assert audit_record(folder / "record", until="closed").verified
    return folder


@pytest.fixture(scope="module")
def honest(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return held_by_the_server(tmp_path_factory.mktemp("a50") / "honest", stuffed=False)


@pytest.fixture(scope="module")
def crooked(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return held_by_the_server(tmp_path_factory.mktemp("a50") / "crooked", stuffed=True)


def evidence(
    folder: Path, voter: str
) -> tuple[PublicElection, Closing, AttendanceProof, list[AttendanceLine]]:
    """Return what the world sees, a voter's proof, and the bureau's list."""
    context = BoxContext.open(folder)
    try:
        proof = prove_attendance(context, voter, "one")
        data = export_attendance(context, actor="bureau", reason="check")
        election = context.record.election()
        return (
            election,
            read_closing(context.record, election),
            proof,
            list(read_attendance_list(data)),
        )
    finally:
        context.close()


def refused(check: str, call, *arguments: object) -> None:
    with pytest.raises(VerificationError) as caught:
        call(*arguments)
    assert caught.value.check == check


def test_honest_server_attendance_proofs_verify_for_voters_and_abstainer(honest: Path) -> None:
    for voter, present in (("ada", True), ("bea", True), (ABSTAINER, False)):
        election, closing, proof, lines = evidence(honest, voter)
        verify_attendance(election, closing, proof)
        assert proof.present is present
    verify_attendance_list(election, closing, lines)
    verify_roll_file(lines, parse_roll(ROLL.encode(), election.manifest))
    assert {one.voter for one in lines if one.voted} == set(VOTERS)


def test_attendance_proof_shows_abstainer_that_server_voted_in_their_name(crooked: Path) -> None:
    election, closing, proof, lines = evidence(crooked, ABSTAINER)
    verify_attendance(election, closing, proof)
    assert proof.present
    verify_attendance_list(election, closing, lines)
    assert ABSTAINER in {one.voter for one in lines if one.voted}  # and so does the bureau


def test_server_cannot_forge_absence_proof_for_marked_abstainer(crooked: Path) -> None:
    """Another answer, salt, place, path; somebody else's proof under their name; a proof from another election."""
    election, closing, proof, lines = evidence(crooked, ABSTAINER)
    absent = proof.replace(present=False)
    refused("ATT-6", verify_attendance, election, closing, absent)
    refused("ATT-5", verify_attendance, election, closing, absent.replace(salt=SALT))
    for place in {0, 1, 2} - {proof.place}:
        refused("ATT-5", verify_attendance, election, closing, absent.replace(place=place))
    path = (*proof.roll_path[:-1], SALT)
    refused("ATT-5", verify_attendance, election, closing, absent.replace(roll_path=path))
    path = (*proof.attendance_path[:-1], SALT)
    refused("ATT-6", verify_attendance, election, closing, absent.replace(attendance_path=path))

    denied = [replace(one, minute=0) if one.voter == ABSTAINER else one for one in lines]
    trees = unit_trees(election.manifest, denied)["one-all"]
    refused("ATT-6", verify_attendance, election, closing, attendance_proof(trees, election.id, ABSTAINER))
    for other in {one.voter for one in lines if one.contest == "one"} - {ABSTAINER}:
        theirs = attendance_proof(trees, election.id, other)
        refused("ATT-5", verify_attendance, election, closing, theirs.replace(voter=ABSTAINER, present=False))
        mixed = absent.replace(place=theirs.place, attendance_path=theirs.attendance_path)
        refused("ATT-5", verify_attendance, election, closing, mixed)


def test_absence_proof_from_another_contest_or_election_is_rejected(crooked: Path, honest: Path) -> None:
    election, closing, proof, _ = evidence(crooked, ABSTAINER)
    other, other_closing, elsewhere, _ = evidence(honest, ABSTAINER)
    verify_attendance(other, other_closing, elsewhere)
    assert not elsewhere.present
    refused("ATT-4", verify_attendance, election, closing, elsewhere)
    refused("ATT-5", verify_attendance, election, closing, elsewhere.replace(election=election.id))
    context = BoxContext.open(crooked)
    two = prove_attendance(context, ABSTAINER, "two")
    context.close()
    verify_attendance(election, closing, two)
    assert not two.present
    refused("ATT-5", verify_attendance, election, closing, two.replace(contest="one", section="all"))
    assert proof.salt != two.salt


@pytest.mark.parametrize("seed", range(5))
def test_attendance_list_with_added_removed_or_changed_voter_is_rejected(crooked: Path, seed: int) -> None:
    election, closing, _, lines = evidence(crooked, ABSTAINER)
    verify_attendance_list(election, closing, lines)
    chosen = random.Random(seed).choice(lines)
    rest = [one for one in lines if one is not chosen]
    for changed in (
        [*lines, replace(chosen, voter="new")],
        [*lines, replace(chosen, voter="new", salt=SALT)],
        rest,
        [*rest, replace(chosen, voter="new")],
        [*rest, replace(chosen, salt=SALT)],
        [*rest, replace(chosen, weight=chosen.weight + 1)],
    ):
        refused("ATT-8", verify_attendance_list, election, closing, changed)
    turned = replace(chosen, minute=0 if chosen.voted else OPENS)
    refused("ATT-9", verify_attendance_list, election, closing, [*rest, turned])


def test_attendance_list_hiding_forged_mark_contradicts_closing(crooked: Path) -> None:
    """The server shows the bureau a list in which nobody was wronged."""
    election, closing, _, lines = evidence(crooked, ABSTAINER)
    refused("ATT-9", verify_attendance_list, election, closing, marked(lines, ABSTAINER, 0))
    swapped = [
        replace(one, minute=OPENS) if one.voter == "dan" else one for one in marked(lines, ABSTAINER, 0)
    ]
    refused("ATT-9", verify_attendance_list, election, closing, swapped)


def test_closing_that_counts_one_extra_voter_fails_against_every_attendance_list() -> None:
    """The server counts a mark for the ballot that it cast and marks no place: every voter is content, the bureau not."""
    truth = crowd(20, {1, 2, 3})
    election, honest_closing, trees = held(truth)
    verify_attendance_list(election, honest_closing, truth)
    crooked_closing = close(election, truth, one_all=Counter({1: 4}))  # as many as ballots: ACT-4 holds
    for number in range(20):
        proof = attendance_proof(trees["one-all"], election.id, f"v{number}")
        verify_attendance(election, crooked_closing, proof)
        assert proof.present == (number in {1, 2, 3})
    refused("ATT-9", verify_attendance_list, election, crooked_closing, truth)
    for scapegoat in range(20):
        blamed = marked(truth, f"v{scapegoat}", OPENS + 600)
        refused("ATT-9", verify_attendance_list, election, crooked_closing, blamed)


def held_with_five_added_ballots(root: Path) -> tuple[Path, Path]:
    """Voters 1 to 4 of twelve vote, and the server casts for 5 to 9. Return the record and the list of nine."""
    hosted = HostedElection.create(root / "server", voters=12)
    hosted.run_until("ended", votes=["together"] * 4 + ["renewal"] * 5)
    record, listed = hosted.folder / "record", root / "nine.csv"
    succeed("attendance", "export", hosted.folder, "--out", listed, "--reason", "check")
    return record, listed


def test_added_ballots_pass_verification_and_every_proof_of_absence(tmp_path: Path) -> None:
    """Only the list shows ballots for which nobody is marked (ATT-9), and it passes if abstainers are marked instead."""
    mark, hash_group = AttendanceLine.mark, roll_hashing._hash_group

    def unmarked(entry: AttendanceLine) -> AttendanceLine:
        return replace(entry, minute=0) if int(entry.voter) > 4 else entry

    def hash_unmarked(unit, rows, *rest):
        return hash_group(unit, [(*row[:6], 0, b"") if int(row[3]) > 4 else row for row in rows], *rest)

    with pytest.MonkeyPatch.context() as server:
        server.setattr(AttendanceLine, "mark", lambda entry, *rest: mark(unmarked(entry), *rest))
        server.setattr(roll_hashing, "_hash_group", hash_unmarked)
        record, nine = held_with_five_added_ballots(tmp_path / "unmarked")
    assert audit_record(record).verified
    four = tmp_path / "four.csv"
    four.write_bytes(re.sub(rb"(?m)^([5-9],.*,)[-0-9T:]+Z,", rb"\1,", nine.read_bytes()))
    election = RecordFolder(record).election()
    closing = read_closing(RecordFolder(record), election)
    (trees,) = unit_trees(election.manifest, read_attendance_list(four.read_bytes())).values()
    for abstainer in range(5, 13):
        proof = attendance_proof(trees, election.id, str(abstainer))
        verify_attendance(election, closing, proof)
        assert not proof.present
    for listed, marks in ((four, 4), (nine, 9)):
        assert sum(entry.voted for entry in read_attendance_list(listed.read_bytes())) == marks
        result = run("attendance", "check-list", listed, "--record", record)
        assert result.exit_code == 1
        assert "[ATT-9]" in result.stderr

    record, nine = held_with_five_added_ballots(tmp_path / "marked")
    assert audit_record(record).verified
    said = succeed("attendance", "check-list", nine, "--record", record)
    assert "12 voters on the roll, 9 marked" in said
    assert said.rstrip().endswith("This does not show that these people voted. Ask them.")


def test_roll_check_detects_voter_listed_twice_in_sealed_roll() -> None:
    """One place is marked, the other one proves absence; nothing but the bureau's look at the roll can tell."""
    twin = replace(line("v5", minute=OPENS), salt=voter_salt(SALT, "one", "a name of the server's own"))
    lines = [*crowd(8), twin]
    election, closing, trees = held(lines)
    tree, answers = trees["one-all"], set()
    for place, one in enumerate(tree.lines):
        if one.voter == "v5":
            proof = attendance_proof(tree, election.id, "v5").replace(
                place=place,
                salt=one.salt,
                present=one.voted,
                roll_path=tuple(inclusion_proof(tree.roll_leaves, place)),
                attendance_path=tuple(inclusion_proof(tree.attendance_leaves(election.id), place)),
            )
            verify_attendance(election, closing, proof)
            answers.add(proof.present)
    assert answers == {True, False}
    for shown in (lines, crowd(8), [*crowd(8), replace(twin, voter="v8")]):
        refused("ATT-8", verify_roll, election.manifest, shown)
        refused("ATT-8", verify_attendance_list, election, closing, shown)


def test_comparison_with_roll_file_detects_invented_voter() -> None:
    invented = line("zoe", minute=OPENS)
    lines = [*crowd(8), invented]
    election, closing, _ = held(lines)
    verify_attendance_list(election, closing, lines)  # everything fits; but the bureau has its own roll
    text = "voter_id,name,contests\n" + "".join(f"v{number},V{number},one:all\n" for number in range(8))
    roll = parse_roll(text.encode(), election.manifest)
    verify_roll_file(crowd(8), roll)
    refused("ATT-10", verify_roll_file, lines, roll)


def test_attendance_merkle_proof_does_not_reveal_whether_adjacent_voters_voted() -> None:
    """The same two people beside the reader, voted or not: paths differ and nothing in them can be recomputed."""
    seen = set()
    for voted in (set(), {1}, {2}, {1, 2}):
        election, closing, trees = held(crowd(3, voted))
        proof = attendance_proof(trees["one-all"], election.id, "v0")
        verify_attendance(election, closing, proof)
        guesses = [replace(one, salt=proof.salt, minute=minute) for one in crowd(3) for minute in (0, OPENS)]
        known = unit_trees(election.manifest, guesses)["one-all"].attendance_leaves(election.id)
        assert not set(known) & set(proof.attendance_path)
        seen.add(proof.attendance_path)
    assert len(seen) == 4


def test_same_roll_in_another_election_has_different_attendance_merkle_root() -> None:
    lines = crowd(4, {1})
    first, second = seal(lines), seal(lines)
    assert first.manifest.roll == second.manifest.roll
    assert close(first, lines).marks[0].root != close(second, lines).marks[0].root
