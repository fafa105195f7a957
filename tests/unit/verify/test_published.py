# SPDX-License-Identifier: GPL-3.0-or-later
"""Published files must belong to this election, have the right name and be validly signed."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from evote._core.crypto.merkle import leaf_hash
from evote._core.record import paths
from evote._core.record.ballot_reference import short_code
from evote._core.record.key_share import sign_statement, verify_statement
from evote._core.record.signatures import ActSignature, TrusteeSignature, verify_signed_act
from evote._core.record.signed_acts import Closing, End, MinutesAct
from evote._core.record.tally import Sum
from evote.errors import BoardInconsistency, VerificationError
from evote.office.ceremony.share_check_and_destruction import sign_destruction_statement
from evote.storage.election.ballot_lookup import find_code_in
from evote.storage.files import (
    move,
    walk_files,
    write_durably,
)
from evote.verify.report import Report, Step
from evote.verify.tally_checks import audit_destructions, audit_end, audit_shares, verify_minutes_act
from records.honest import witnessed
from support.simulator import CLOSES, LAWFUL, World, in_memory, read_bytes, small_world


@pytest.fixture(scope="module")
def ended() -> World:
    made = small_world(in_memory(), votes={"one-all": ["a", "b"], "two-x": ["c"]})
    made.close()
    made.tally()
    return made


def found(audit: Callable[[Step], object]) -> list[str]:
    report = Report("end")
    with report.step("One step", "END-1") as step:
        audit(step)
    return [one.check for one in report.failures]


def test_final_file_list_of_other_election_fails_audit(ended) -> None:
    world = ended.copy(in_memory())
    assert found(lambda step: audit_end(world.record, world.election, step)) == []
    end = world.record.read(paths.END, End)
    world.write(paths.END, end.replace(election=b"o" * 32).to_bytes())
    assert found(lambda step: audit_end(world.record, world.election, step)) == ["END-2"]


def test_decryption_share_under_wrong_file_name_fails_audit(ended) -> None:
    world = ended.copy(in_memory())
    sums = [world.record.read(name, Sum) for name in world.record.names_in("sums")]

    def audit(step: Step) -> None:
        audit_shares(world.record, world.election, {total.unit: total for total in sums}, step)

    assert found(audit) == []
    path = world.record.path / world.record.names_in("shares")[0]
    move(path, path.with_name("other.json"))
    assert found(audit) == ["SHR-1", "RES-3"]


def test_key_share_destruction_statement_under_other_trustee_name_fails_audit(ended) -> None:
    world = ended.copy(in_memory())
    statement = sign_destruction_statement(
        world.election, world.shares["roux"], CLOSES, "overwritten"
    ).to_bytes()
    world.write(paths.destruction_path("roux"), statement)
    assert found(lambda step: audit_destructions(world.record, world.election, step)) == []
    world.write(paths.destruction_path("petit"), statement)
    assert found(lambda step: audit_destructions(world.record, world.election, step)) == ["KEY-12"]


def test_trustee_statement_signed_for_other_election_is_rejected(ended) -> None:
    keys, election, key = ended.election.keys, ended.election.id, ended.shares["roux"].signing_key
    bare = sign_destruction_statement(ended.election, ended.shares["roux"], CLOSES, "overwritten").replace(
        signature=b""
    )
    verify_statement(keys, election, sign_statement(bare, key), check="KEY-12")
    with pytest.raises(VerificationError) as caught:
        verify_statement(
            keys, election, sign_statement(bare.replace(election=b"o" * 32), key), check="KEY-12"
        )
    assert caught.value.check == "KEY-12"


def test_signed_minutes_of_other_election_or_before_closing_are_rejected(ended) -> None:
    folder, election = ended.record, ended.election
    closing = folder.read(paths.CLOSE, Closing)
    act = folder.read(paths.MINUTES, MinutesAct).replace(time=closing.time)
    verify_minutes_act(folder, election, closing, act, signed=False)
    for changes in ({"election": b"o" * 32}, {"time": closing.time - 1}):
        with pytest.raises(VerificationError) as caught:
            verify_minutes_act(folder, election, closing, act.replace(**changes), signed=False)
        assert caught.value.check == "MIN-2"


def test_unsorted_or_mismatched_bureau_act_signatures_are_rejected(ended) -> None:
    keys, act = ended.election.keys, ended.record.read(paths.CLOSE, Closing)
    message = act.signed_bytes()
    signatures = tuple(
        TrusteeSignature.make(trustee=name, signature=ended.shares[name].signing_key.sign(message))
        for name in sorted(LAWFUL)
    )
    verify_signed_act(keys, act.replace(signatures=signatures), "REAL")
    first, second, *_ = signatures
    one = ActSignature.make(act=message, trustee=first.trustee, signature=first.signature)
    assert one.verify(keys, act) == first
    for refused in (
        lambda: verify_signed_act(keys, act.replace(signatures=signatures[::-1]), "REAL"),
        lambda: one.verify(keys, act.replace(time=act.time + 1)),
        lambda: one.replace(signature=second.signature).verify(keys, act),
    ):
        with pytest.raises(VerificationError) as caught:
            refused()
        assert caught.value.check == "ACT-8"


def test_invalid_checkpoint_cosignature_fails_audit() -> None:
    world = witnessed(in_memory())
    assert world.audit(until="open").verified
    line = world.cosigners[0].cosign("another text\n", 5) + "\n"
    world.write("checkpoint", world.record.bytes_of("checkpoint") + line.encode())
    assert [one.check for one in world.audit(until="open").failures] == ["WIT-3"]


@pytest.mark.parametrize(("folder", "check"), [("ballots", "BRD-12"), ("tile/entries", "BRD-10")])
def test_tracking_code_lookup_in_tampered_log_raises_error(ended, folder, check) -> None:
    world = ended.copy(in_memory())
    item = next(one for one in world.reader().items() if one.ballot)
    code = short_code(world.election.id, leaf_hash(item.entry.to_bytes()))
    assert [one.index for one in find_code_in(world.record, world.election, code)] == [item.index]
    (path,) = [entry.path for entry in walk_files(world.record.path / folder)]
    old = item.ballot if folder == "ballots" else item.entry.to_bytes()
    assert old in read_bytes(path)
    write_durably(path, read_bytes(path).replace(old, old[:-1] + bytes([old[-1] ^ 1])))
    with pytest.raises(BoardInconsistency) as caught:
        find_code_in(world.record, world.election, code)
    assert caught.value.check == check
