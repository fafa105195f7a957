# SPDX-License-Identifier: GPL-3.0-or-later
"""The core through its public names: values in, values out (SHR-5, BAL-4, RES-3, BRD-2, BRD-3)."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
from contextlib import suppress
from dataclasses import replace
from functools import cache

import pytest

from evote import Choice, Draft, KeyPolicy, ballot, errors, keys, tally, verify
from evote._core.crypto.merkle import leaf_hash
from evote._core.protocol.drill_verification import verify_drill
from evote._core.protocol.outcome_derivation import find_ties
from evote._core.record.ballot import Ballot
from evote._core.record.key_verification import verify_key_record
from evote._core.record.log_entry import Entry, Kind
from evote.manifest import Contest, Question, QuestionContest, drawn_by_hand, toy_draft
from evote.notices import collect_notices
from support.no_io import without_io
from support.outcomes import derive_outcomes
from support.unverified_setup import setup_unverified

LISTS = Contest.of_lists("Council", {"A": ["First"], "B": ["Second"]}, seats=1)
DRAFT = toy_draft(LISTS, QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")]))
WEIGHTS = {"x": 5, "y": 5, "z": 2}


@cache
def dealt():
    return keys.deal_keys(DRAFT)


@cache
def sealed():
    return keys.seal_draft(DRAFT, dealt(), WEIGHTS)


def encrypt(voter: str, contest: str, option: str, of=None) -> bytes:
    of = of or sealed()
    return ballot.encrypt_ballot(of.election, of.slot(voter, contest), Choice.list(option)).to_bytes()


@cache
def ballots() -> tuple[bytes, ...]:
    motion = DRAFT.contest("meeting").questions[0].ids[0]
    council = [encrypt(voter, "council", option) for voter, option in zip(WEIGHTS, "abb", strict=True)]
    return (*council, encrypt("z", "meeting", motion))


def decrypt(sums, *trustees: str, usage=None) -> list:
    usage = usage or tally.MemoryUsageLog()
    return [tally.decrypt_sums(sums, dealt().shares[trustee], usage) for trustee in trustees]


@cache
def counted():
    sums = tally.add_ballots(sealed().election, iter(ballots()))
    return sums, tally.open_sums(sums, decrypt(sums, "chair", "observer"))


def raised(kind, call, *arguments):
    with pytest.raises(kind) as caught:
        call(*arguments)
    return caught.value


@pytest.mark.smoke
@pytest.mark.parametrize(
    "attempt",
    [
        lambda path: path.write_bytes(b""),
        os.mkdir,
        lambda _: socket.socket(),
        lambda _: subprocess.Popen(["/bin/true"]),
    ],
)
def test_no_io_test_guard_fails_even_if_code_catches_the_blocked_io_error(attempt, tmp_path) -> None:
    with pytest.raises(AssertionError), without_io(), suppress(OSError):
        attempt(tmp_path / "new")
    assert not (tmp_path / "new").exists()


@pytest.mark.smoke
def test_importing_encrypt_ballot_loads_nothing_that_a_voter_does_not_need() -> None:
    script = "import sys; from evote.ballot import encrypt_ballot; print(*sys.modules)"
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    loaded = {name.split(".")[1] for name in run.stdout.split() if name.startswith("evote.")}
    above = {"storage", "board", "verify", "office", "web", "cli"}
    assert "ballot" in loaded
    assert loaded & {*above, "keys", "tally"} == set()


def test_tally_applies_ballot_weights_and_allocates_seats() -> None:
    election, (_, result) = sealed().election, counted()
    assert result.votes["council"] == {"a": 5, "b": 7}
    assert list(result.votes["meeting.budget"].values())[:2] == [2, 0]
    verify.verify_tally(election, reversed(ballots()), result)
    lists = derive_outcomes(election, result.counts)["council"].lists
    assert [(won.list, won.elected) for won in lists] == [("a", ()), ("b", ("Second",))]


def test_sealing_draft_yields_valid_key_record_and_test_decryption() -> None:
    election = sealed().election
    verify_key_record(election.keys, election.manifest)
    verify_drill(election.keys, sealed().drill)
    assert election.seal.drill == sealed().drill.digest()
    assert "x" not in repr(sealed())


def test_finishing_key_drill_with_missing_trustee_shares_raises_parameter_error() -> None:
    drill = sealed().drill
    error = raised(
        errors.ParameterError, keys.finish_drill, dealt().record, drill.contributions, drill.shares[:2]
    )
    assert error.check == "DRL-3"


def test_seal_draft_rejects_real_election_and_key_dealt_for_another_key_policy() -> None:
    assert (
        raised(errors.ParameterError, keys.seal_draft, DRAFT.replace(mode="REAL"), dealt(), "x").check
        == "ACT-8"
    )
    other = DRAFT.replace(policy=KeyPolicy.of({"a": "A", "b": "B", "c": "C"}, threshold=2))
    assert raised(errors.VerificationError, keys.seal_draft, other, dealt(), WEIGHTS).check.startswith("KEY")


@pytest.mark.parametrize(
    "voters", ["xyz", ["x", "x"], [1, 2], [""], ["x" * 256], {"x": 0}, {"x": 2**64}, {"x": "a"}, {"x": True}]
)
def test_malformed_roll_raises_parameter_error(voters) -> None:
    assert raised(errors.ParameterError, keys.seal_draft, DRAFT, dealt(), voters).check == "BOX-1"


def test_ballot_parameters_request_for_unknown_voter_raises_not_eligible() -> None:
    assert raised(errors.NotEligible, sealed().slot, "nobody", "council").check == "BOX-7"


def test_encrypted_key_share_decrypts_only_with_its_activation_code() -> None:
    record, share = dealt().record, dealt().shares["clerk"]
    data = keys.encrypt_share(record, share, "a long code")
    opened = keys.decrypt_share(record, data, "a long code")
    assert (opened.secret, opened.signing_key.public) == (share.secret, share.signing_key.public)
    assert raised(errors.StateError, keys.decrypt_share, record, data, "another code").check == "KEY-9"
    raised(errors.EncodingError, keys.decrypt_share, record, data[:-2], "a long code")


def forged() -> bytes:
    """Return one voter's ciphertext with another's proof."""
    first, second = (ballot.verify_ballot(sealed().election, data) for data in ballots()[:2])
    return first.replace(proof=second.proof).to_bytes()


def test_invalid_ballot_is_rejected_and_batch_error_gives_its_index() -> None:
    election = sealed().election
    for data, rule in ((forged(), "SEL"), (b"{}", "ENC")):
        assert raised(errors.InvalidBallot, ballot.verify_ballot, election, data).check.startswith(rule)
        error = raised(errors.InvalidBallot, tally.add_ballots, election, [ballots()[2], data])
        assert (error.check[:3], error.subject) == (rule, "1")


def test_adding_ballots_to_tally_rejects_duplicates_and_more_ballots_than_voters() -> None:
    election = sealed().election
    error = raised(errors.InvalidBallot, tally.add_ballots, election, [*ballots(), ballots()[1]])
    assert (error.check, error.subject) == ("BAL-4", "4")
    stuffed = [*ballots(), encrypt("z", "council", "a")]
    assert raised(errors.TallyMismatch, tally.add_ballots, election, stuffed).check == "ACT-4"


def test_receipt_is_signed_only_for_a_valid_ballot_and_does_not_verify_it_twice(monkeypatch) -> None:
    election, signer = sealed().election, sealed().service_keys.reference
    first, second = (ballot.verify_ballot(election, data) for data in ballots()[:2])
    for invalid in (first.replace(proof=second.proof), first.model_copy(update={"proof": second.proof})):
        assert raised(errors.InvalidBallot, ballot.sign_receipt, election, signer, invalid).check == "SEL-3"
    receipt = ballot.sign_receipt(election, signer, Ballot.from_bytes(ballots()[0]))
    monkeypatch.delattr("evote._core.protocol.ballot_verification.verify_ballot_proof")
    assert ballot.sign_receipt(election, signer, first) == receipt


def test_receipt_identifies_its_ballot_and_must_be_signed_with_reference_key() -> None:
    election, signers = sealed().election, sealed().service_keys
    accepted = ballot.verify_ballot(election, ballots()[3])
    reference = ballot.sign_receipt(election, signers.reference, accepted).reference
    assert ballot.verify_reference(election, reference).contest == "meeting"
    assert reference.leaf_hash == leaf_hash(Entry.of(Kind.BALLOT, ballots()[3]).to_bytes())
    for wrong in ((signers.log, accepted), (signers.reference, accepted, 5)):
        assert raised(errors.ParameterError, ballot.sign_receipt, election, *wrong).check == "REF-6"
    other = replace(reference, key_id=signers.log.note_key.id)
    assert raised(errors.VerificationError, ballot.verify_reference, election, other).check == "REF-2"


def test_key_share_refuses_to_decrypt_second_different_set_of_ballots() -> None:
    election, usage = sealed().election, tally.MemoryUsageLog()
    decrypt(counted()[0], "chair", usage=usage)
    decrypt(tally.add_ballots(election, ballots()[::-1]), "chair", usage=usage)
    with pytest.raises(errors.StateError) as caught:
        decrypt(tally.add_ballots(election, ballots()[1:]), "chair", usage=usage)
    assert caught.value.check == "SHR-5"


@pytest.mark.parametrize("changed", ["modulus", "share_bits"])
def test_key_share_refuses_to_decrypt_under_another_key_record_naming_same_trustee(changed) -> None:
    """A power of the share modulo a chosen number, or a proof with a shorter mask, would reveal the share."""
    election, share = sealed().election, dealt().shares["chair"]
    other = election.keys.replace(share_bits=election.keys.share_bits - 8)
    if changed == "modulus":
        fresh = keys.deal_keys(DRAFT).record
        other = fresh.replace(groups=(fresh.groups[0].replace(trustees=election.keys.trustees),))
    foreign = replace(election, keys=other, seal=election.seal.replace(keys=other.digest()))
    with setup_unverified():  # the share must protect itself
        sums = tally.add_ballots(foreign, [encrypt("x", "council", "a", replace(sealed(), election=foreign))])
        assert raised(errors.StateError, decrypt, sums, "chair").check == "KEY-8"
    given = [keys.contribute_to_drill(other, held) for held in dealt().shares.values()]
    assert raised(errors.StateError, keys.make_drill_shares, other, share, given).check == "KEY-8"


def test_receipt_is_not_signed_for_ballot_of_another_election() -> None:
    election, signer = sealed().election, sealed().service_keys.reference
    foreign = ballot.verify_ballot(election, ballots()[0]).replace(election=bytes(32))
    assert raised(errors.ParameterError, ballot.sign_receipt, election, signer, foreign).check == "BAL-2"


def test_core_api_given_container_object_instead_of_its_field_raises_parameter_error() -> None:
    election, signer = sealed().election, sealed().service_keys.reference
    receipt = ballot.sign_receipt(election, signer, ballot.verify_ballot(election, ballots()[0]))
    raised(errors.ParameterError, ballot.verify_reference, election, receipt)
    raised(
        errors.ParameterError, ballot.encrypt_ballot, sealed(), sealed().slot("x", "council"), Choice.blank()
    )
    raised(errors.ParameterError, ballot.verify_ballot, sealed(), ballots()[0])
    raised(errors.ParameterError, tally.add_ballots, sealed(), ballots())


def test_own_usage_log_is_told_the_root_before_decryption_and_can_refuse() -> None:
    class Refusing(tally.ShareUsageLog):
        def bind(self, *used: bytes) -> None:
            raise LookupError(*used)

    sums, election = counted()[0], sealed().election
    with pytest.raises(LookupError) as caught:
        decrypt(sums, "chair", usage=Refusing())
    assert caught.value.args == (election.keys.digest(), election.id, sums.root)


def test_encrypted_sums_are_immutable_and_decryption_rejects_plain_dict() -> None:
    sums = counted()[0]
    raised(errors.ParameterError, decrypt, dict(sums.sums), "chair")
    with pytest.raises(TypeError):
        sums.sums["council"] = sums.sums["meeting"]
    with pytest.raises(AttributeError):
        sums.sums = {}


def test_tally_gives_no_result_for_contest_with_too_few_ballots() -> None:
    draft = Draft.make(**{name: getattr(DRAFT, name) for name in ("title", "origin", "parameters", "timetable", "policy")}, contests=[LISTS])  # fmt: skip
    strict = keys.seal_draft(draft, dealt(), [f"voter-{number}" for number in range(12)])
    cast = [encrypt("voter-0", "council", "a", strict)]
    sums = tally.add_ballots(strict.election, cast)
    usage = tally.MemoryUsageLog()
    with collect_notices() as noticed:
        result = tally.open_sums(sums, decrypt(sums, "chair", "clerk", usage=usage))
    assert len(noticed.sentences) == 1
    assert all(decrypt(counted()[0], "chair", usage=usage))  # the log is still free
    assert (dict(sums.sums), result.votes, result.counts[0].withheld) == ({}, {}, True)
    verify.verify_tally(strict.election, cast, result)


def test_combining_decryption_shares_needs_quorum_and_names_trustee_of_invalid_share() -> None:
    sums = counted()[0]
    chair, clerk = decrypt(sums, "chair", "clerk")
    assert raised(errors.StateError, tally.open_sums, sums, [chair]).check == "RES-3"
    wrong = clerk[0].replace(proven=chair[0].proven)
    wrong = wrong.replace(signature=dealt().shares["clerk"].signing_key.sign(wrong.signed_bytes()))
    error = raised(errors.InvalidProof, tally.open_sums, sums, [chair, [wrong, *clerk[1:]]])
    assert error.subject == "council/clerk"


def test_verify_tally_rejects_altered_counts_decryptions_or_ballot_set() -> None:
    election, result = sealed().election, counted()[1]
    council, opening = result.counts[0], result.openings["council"]
    swapped = replace(council, questions=(replace(council.questions[0], votes=(7, 5)),))
    altered = [
        ("RES-2", replace(result, counts=(swapped, result.counts[1]))),
        (
            "RES-2",
            replace(result, openings={**result.openings, "council": opening.replace(counts=(0, 7, 5))}),
        ),
        (
            "OPN",
            replace(result, openings={**result.openings, "council": opening.replace(nonce=opening.value)}),
        ),
        ("RES-1", replace(result, openings={"council": opening})),
        ("RES-3", replace(result, shares=result.shares[1:])),
    ]
    for rule, wrong in altered:
        assert raised(
            errors.VerificationError, verify.verify_tally, election, ballots(), wrong
        ).check.startswith(rule)
    assert (
        raised(errors.VerificationError, verify.verify_tally, election, ballots()[1:], result).check
        == "SHR-1"
    )


@pytest.mark.parametrize("field", ["counts", "shares"])
def test_tally_result_built_with_list_instead_of_tuple_raises_parameter_error(field) -> None:
    with pytest.raises(errors.ParameterError):
        replace(counted()[1], **{field: list(getattr(counted()[1], field))})


def test_tied_seat_is_allocated_only_after_drawing_of_lots() -> None:
    tied = keys.seal_draft(DRAFT, dealt(), ["x", "y"])
    election, cast = tied.election, [encrypt("x", "council", "a", tied), encrypt("y", "council", "b", tied)]
    sums = tally.add_ballots(election, cast)
    counts = tally.open_sums(sums, decrypt(sums, "chair", "clerk")).counts
    assert raised(errors.StateError, derive_outcomes, election, counts).check == "SEA-6"
    ((name, subject),) = find_ties(election, counts[0]).items()
    drawings = {name: drawn_by_hand(subject, ["b", "a"], ["Witness"], "")}
    assert [won.seats for won in derive_outcomes(election, counts, drawings)["council"].lists] == [
        0,
        1,
    ]


def test_draft_raises_parameter_error_on_bad_arguments() -> None:
    raised(errors.ParameterError, toy_draft, [LISTS])
