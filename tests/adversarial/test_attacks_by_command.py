# SPDX-License-Identifier: GPL-3.0-or-later
"""A5, A6, A7, A15, A16, A20, A21 through the command line, which rejects them and names the culprit.

The rows are worked out in the library elsewhere; here each stands once, one change away from what is accepted, and what
counts is the exit status, the rule in the sentence, and the name of the trustee.
"""

from __future__ import annotations

import json
import re
import shutil
from functools import cache
from pathlib import Path

import pytest

from adversarial.test_a20_wrong_shares_in_a_tally import policy_with_substitute, wrong_value
from cli.conftest import run
from evote._core.crypto.fiat_shamir_transcript import challenge
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.counting_plan import CountingPlan
from evote._core.proofs import ballot_validity, decryption
from evote._core.protocol.sum_verification import sum_context
from evote._core.record import paths
from evote._core.record.key_share import KeyShare, KeyShareFile, prove_share
from evote._core.record.log_entry import Kind
from evote._core.record.tally import DecryptionShare, Result
from evote.encoding import decode_base64url
from evote.keys.dealer import deal_keys
from evote.keys.share_encryption import seal_key_share
from evote.manifest import Unit
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.trustee_inbox import inbox_folder
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from support.honest_server import set_up, two_contests
from support.simulator import LAWFUL, World, contest, dealt, draft, small_world

VOTES = {"one-all": ["a", "b", "a"], "two-x": ["c", "a"]}
COUNTS = {"one-all": (0, 2, 1, 0), "two-x": (0, 1, 0, 1)}
NAMES = {"moreau": "Philippe Moreau", "petit": "Claire Petit", "roux": "Samir Roux"}


@cache
def share_files(policy) -> dict[str, bytes]:
    deal = dealt("toy-512", policy)[0]
    return {
        trustee: seal_key_share(deal.record, trustee, secret, f"code of {trustee}", TOY_COST).to_bytes()
        for trustee, secret in deal.secrets.items()
    }


def seal_shares(folder: Path, policy=None) -> None:
    """Write the trustees' share files and codes."""
    (folder / "shares").mkdir(parents=True)
    for trustee, file in share_files(policy).items():
        (folder / "shares" / f"{trustee}.share").write_bytes(file)
        (folder / "shares" / f"{trustee}.code").write_text(f"code of {trustee}\n")


def with_share(command: str, folder: Path, trustee: str):
    share = folder / "shares" / trustee
    return run(*command.split(), folder, "--share", f"{share}.share", "--code-file", f"{share}.code")


def succeeds(result) -> str:
    assert result.exit_code == 0, result.output
    return result.stdout


def refuses(result, check: str, *names: str) -> None:
    """Check that a command was refused in one sentence that has the rule and the names."""
    assert result.exit_code == 1, result.output
    sentence = result.stderr.splitlines()[-1]
    assert sentence.startswith("evote: ")
    assert check in re.findall(r"[A-Z]+-\d+", sentence), sentence
    for name in names:
        assert name in sentence


def closed(world: World) -> World:
    world.close()
    seal_shares(world.folder, world.election.manifest.policy)
    return world


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("EVOTE_STATE_HOME", str(tmp_path_factory.mktemp("state")))
        world = closed(small_world(tmp_path_factory.mktemp("commands") / "w", votes=VOTES))
        succeeds(run("tally", "start", world.folder))
        for trustee in (*LAWFUL, "petit"):
            succeeds(with_share("tally decrypt", world.folder, trustee))
        honest = world.copy(tmp_path_factory.mktemp("commands") / "honest")
        assert "Refused" not in succeeds(run("tally", "finish", honest.folder))
        succeeds(run("verify", honest.record.path))
        for unit, counts in COUNTS.items():
            assert honest.record.read(paths.result_path(unit), Result).counts == counts
        return world


@pytest.fixture
def world(base, tmp_path) -> World:
    return base.copy(tmp_path / "w")


def posted(world: World, trustee: str, unit: str = "one-all") -> Path:
    return inbox_folder(world.folder, trustee) / f"{unit}.json"


def lie(world: World, trustee: str = "petit", unit: str = "one-all", **changes: object) -> None:
    """Let a trustee post another share than their own, and sign it."""
    path = posted(world, trustee, unit)
    bare = DecryptionShare.from_bytes(path.read_bytes()).replace(signature=b"", **changes)
    key = world.shares[trustee].signing_key
    path.write_bytes(bare.replace(signature=key.sign(bare.signed_bytes())).to_bytes())


def is_caught(world: World, check: str, trustee: str = "petit") -> None:
    """Check that a wrong share is named and left out, whether the others are a quorum or not."""
    short = world.copy(world.folder.with_name("short"))
    (other,) = {"roux", "petit"} - {trustee}
    shutil.rmtree(inbox_folder(short.folder, other))
    refuses(run("tally", "finish", short.folder), check, NAMES[trustee])
    assert short.record.names_in("results") == []
    said = " ".join(succeeds(run("tally", "finish", world.folder)).split())
    assert re.search(rf"Refused: {NAMES[trustee]}, \S+: .*\({check}\)", said), said
    assert world.record.read(paths.result_path("one-all"), Result).counts == COUNTS["one-all"]
    succeeds(run("verify", world.record.path))


# A5, A6: proofs that hold less than they must, and proofs of other keys


def weak(module, dropped: int, monkeypatch) -> None:
    monkeypatch.setattr(
        module,
        "challenge",
        lambda domain, items: challenge(domain, [*items[:dropped], *items[dropped + 1 :]]),
    )


@pytest.mark.parametrize("dropped", [0, 2, 7])
def test_a05_tally_commands_reject_ballot_proved_with_weak_fiat_shamir(
    tmp_path, monkeypatch, dropped: int
) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    with monkeypatch.context() as patch:
        weak(ballot_validity, dropped, patch)
        ballot = world.encrypt("one-all", "a")
    world.publish([ballot])
    closed(world)
    refuses(run("tally", "start", world.folder), "SEL-3")
    refuses(with_share("tally decrypt", world.folder, "moreau"), "SEL-3")
    refuses(run("tally", "finish", world.folder), "SEL-3")
    verified = run("verify", world.record.path, "--until", "closed")
    assert verified.exit_code == 1
    assert "FAILED SEL-3" in verified.stdout
    assert not (world.folder / "inbox").exists()


@pytest.mark.parametrize("dropped", [0, 3, 8])
def test_a05_tally_names_trustee_whose_proof_uses_weak_fiat_shamir(world, monkeypatch, dropped: int) -> None:
    total = world.verify_closing().sums["one-all"]
    with monkeypatch.context() as patch:
        weak(decryption, dropped, patch)
        proven = prove_share(world.election.keys, world.shares["petit"], sum_context(world.election, total))
    lie(world, proven=proven)
    is_caught(world, "DEC-3")


def test_a06_tally_commands_reject_ballot_encrypted_under_another_key(tmp_path) -> None:
    """The other election has the same manifest, but for its keys: its id is another one, and so is every hash."""
    one = small_world(tmp_path / "one", votes=VOTES)
    two = small_world(tmp_path / "two", votes=VOTES, policy=policy_with_substitute())
    other, world = sorted((one, two), key=lambda each: each.election.key.n)  # so that its numbers fit
    theirs = json.loads(other.encrypt("one-all", "a"))
    ours = json.loads(world.encrypt("one-all", "a"))
    for election, check in ((theirs["election"], "BAL-2"), (ours["election"], "SEL-3")):
        copy = world.copy(tmp_path / check)
        copy.publish([canonical_json({**theirs, "election": election})])
        closed(copy)
        refuses(with_share("tally decrypt", copy.folder, "moreau"), check)
        refuses(run("tally", "start", copy.folder), check)


def test_a06_tally_decrypt_rejects_share_file_of_another_key(world) -> None:
    other = deal_keys(world.election.manifest)
    file = seal_key_share(other.record, "moreau", other.secrets["moreau"], "code of moreau", TOY_COST)
    (world.folder / "shares" / "moreau.share").write_bytes(file.to_bytes())
    refuses(with_share("tally decrypt", world.folder, "moreau"), "KEY-8", "moreau")


# A7, A20: shares of another sum, trustee or closing; wrong, missing and duplicate shares


def test_a07_tally_names_trustee_posting_decryption_share_of_another_sum(world) -> None:
    lie(world, proven=DecryptionShare.from_bytes(posted(world, "petit", "two-x").read_bytes()).proven)
    is_caught(world, "DEC-3")


def test_a07_tally_names_trustee_posting_another_trustees_decryption_share(world) -> None:
    lie(world, proven=DecryptionShare.from_bytes(posted(world, "roux").read_bytes()).proven)
    is_caught(world, "DEC-3")


def test_a07_tally_names_trustee_posting_another_trustees_signed_file(world) -> None:
    shutil.copy(posted(world, "roux"), posted(world, "petit"))
    is_caught(world, "SHR-1")


@pytest.mark.parametrize(
    "change", [{"election": b"o" * 32}, {"closing_size": 1}, {"closing_root": b"r" * 32}]
)
def test_a07_tally_names_trustee_posting_share_for_another_election_or_closing(world, change) -> None:
    lie(world, **change)
    is_caught(world, "SHR-1")


def test_a07_tally_names_trustee_using_another_trustees_key_share(world) -> None:
    liar, total = world.shares["petit"], world.verify_closing().sums["one-all"]
    foreign = KeyShare(liar.position, liar.trustee, world.shares["roux"].secret, liar.signing_key)
    lie(world, proven=prove_share(world.election.keys, foreign, sum_context(world.election, total)))
    is_caught(world, "DEC-4")


def test_a20_tally_names_trustee_posting_wrong_decryption_share(world) -> None:
    lie(world, proven=wrong_value(world, posted(world, "petit")))
    is_caught(world, "DEC-3")


def test_a20_tally_finish_names_trustees_whose_decryption_shares_are_missing(world) -> None:
    for trustee in ("petit", "roux"):
        shutil.rmtree(inbox_folder(world.folder, trustee))
    refuses(run("tally", "finish", world.folder), "RES-3", "Claire Petit", "Samir Roux", "Lucie Fontaine")
    assert world.record.names_in("shares") == []
    succeeds(with_share("tally decrypt", world.folder, "fontaine"))
    succeeds(run("tally", "finish", world.folder))


def test_a20_tally_decrypt_rejects_key_share_file_with_altered_index(world) -> None:
    """0, one's neighbour's, one that nobody has: the header is sealed with the secret."""
    path = world.folder / "shares" / "moreau.share"
    file = KeyShareFile.from_bytes(path.read_bytes())
    succeeds(with_share("tally decrypt", world.folder, "moreau"))
    for change in ({"member": 2}, {"member": 20}, {"group": 1}):
        path.write_bytes(file.replace(header=file.header.replace(**change)).to_bytes())
        refuses(with_share("tally decrypt", world.folder, "moreau"), "KEY-8", "moreau")
    value = json.loads(file.to_bytes())
    value["header"]["member"] = 0
    path.write_bytes(canonical_json(value))
    refuses(with_share("tally decrypt", world.folder, "moreau"), "KEY-9")


def test_a20_tally_finish_counts_delegate_and_substitute_once(tmp_path) -> None:
    plan = two_contests(policy=policy_with_substitute())
    world = closed(
        small_world(tmp_path / "w", votes={"one-all": ["a", "b"]}, contests=plan.contests, policy=plan.policy)
    )
    for trustee in ("garnier", "moreau", "vasseur"):
        succeeds(with_share("tally decrypt", world.folder, trustee))
    refuses(run("tally", "finish", world.folder), "RES-3", "Claire Petit")
    succeeds(with_share("tally decrypt", world.folder, "roux"))
    said = " ".join(succeeds(run("tally", "finish", world.folder)).split())
    assert re.search(r"Refused: Odile Vasseur, one-all: .*\(SHR-4\)", said)
    succeeds(run("verify", world.record.path))


# A15: the trustee's tool as an oracle


def test_a15_tally_decrypt_is_rejected_before_closing(tmp_path) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    seal_shares(world.folder)
    refuses(with_share("tally decrypt", world.folder, "moreau"), "END-1")
    assert not (world.folder / "inbox").exists()
    world.close()
    succeeds(with_share("tally decrypt", world.folder, "moreau"))


@pytest.mark.parametrize(
    ("unit", "ballots"), [("one-all", slice(0, 1)), ("one-all", slice(0, 2)), ("two-y", slice(0, 1))]
)
def test_a15_tally_decrypt_ignores_forged_sum_in_log(tmp_path, unit, ballots) -> None:
    """A single ballot; the sum less one ballot; a sum that is not in the plan. The log's own key signs it."""
    world = closed(small_world(tmp_path / "w", votes=VOTES))
    honest = world.verify_closing().sums
    key, product, chosen = world.election.key, 1, [json.loads(one) for one in world.ballots]
    for one in [one for one in chosen if one["unit"] == "one-all"][ballots]:
        product = product * int.from_bytes(decode_base64url(one["ciphertext"]), "big") % key.square
    count = len(range(*ballots.indices(3)))
    total = honest["one-all"].replace(
        unit=unit, units=(unit,), ballots=count, weight=count, ciphertext=key.ciphertext_bytes(product)
    )
    world.append(Kind.SUM, world.record.write(paths.sum_path(unit), total))
    succeeds(with_share("tally decrypt", world.folder, "moreau"))
    assert {path.name for path in inbox_folder(world.folder, "moreau").iterdir()} == {
        "one-all.json",
        "two-x.json",
    }
    context = sum_context(world.election, honest["one-all"])
    share = DecryptionShare.from_bytes(posted(world, "moreau").read_bytes())
    value, proof = share.proven.numbers(world.election.keys)
    position, _ = world.election.keys.trustee("moreau")
    clearing, bits = world.election.keys.clearing, world.election.keys.share_bits
    decryption.verify_decryption(  # of the honest sum
        decryption.DecryptionStatement(key, clearing, bits, position, context, value), proof
    )


def test_a15_tally_decrypt_rejects_log_with_one_ballot_removed(tmp_path) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    less = world.copy(tmp_path / "less")
    less.carry_upwards(
        [
            (Kind.SEAL, world.record.bytes_of(paths.SEAL)),
            (Kind.OPEN, world.record.bytes_of(paths.OPEN)),
            *((Kind.BALLOT, one) for one in world.ballots[1:]),
        ]
    )
    less.close(world.count_ballots())
    seal_shares(less.folder)
    refuses(with_share("tally decrypt", less.folder, "moreau"), "ACT-4")


# A16: sums whose difference is a vote


def plan_of(*units: tuple[str, tuple[str, ...], str], minimum: int = 1):
    counting = CountingPlan.make(
        minimum=minimum,
        units=tuple(
            Unit.make(id=unit, contest="one", sections=inside, merge_into=into)
            for unit, inside, into in units
        ),
    )
    return draft((contest("one", sections=("a", "b", "c")),), counting=counting)


ROLL = "voter_id,name,contests\nada,Ada,one:a\nbea,Bea,one:b\ncyd,Cyd,one:c\n"
DISJOINT = (("ab", ("a", "b"), ""), ("c", ("c",), "ab"))


@pytest.mark.parametrize(
    ("units", "check"),
    [
        ((("ab", ("a", "b"), ""), ("bc", ("b", "c"), "ab"), ("ca", ("c", "a"), "ab")), "MAN-4"),
        ((("ab", ("a", "b"), ""), ("abc", ("a", "b", "c"), "ab")), "MAN-4"),
        ((("ab", ("a", "b"), ""),), "MAN-4"),
        ((("ab", ("a", "b"), ""), ("c", ("c",), "c")), "MAN-5"),
    ],
)
def test_a16_seal_command_rejects_overlapping_units(tmp_path, units, check) -> None:
    folder = set_up(tmp_path / "e", plan_of(*DISJOINT), ROLL)
    manifest = folder / "manifest.json"
    value = json.loads(manifest.read_text())
    made = [
        {"id": unit, "contest": "one", "sections": list(inside), "merge_into": into}
        for unit, inside, into in units
    ]
    counting = {**value["counting"], "units": made}
    manifest.write_text(json.dumps({**value, "counting": counting}))
    refuses(run("seal", folder), check)
    assert not (folder / "record").exists()
    manifest.write_text(json.dumps(value))
    succeeds(run("seal", folder))


def test_a16_tally_commands_merge_or_withhold_small_units(tmp_path) -> None:
    contests = (contest("one", sections=("a", "b")), contest("two", accept_small=False))
    votes = {"one-a": ["a"], "one-b": ["b", "b", "c"], "two-all": ["a", "b"]}
    world = closed(small_world(tmp_path / "w", votes=votes, contests=contests, minimum=3))
    succeeds(run("tally", "start", world.folder))
    for trustee in LAWFUL:
        succeeds(with_share("tally decrypt", world.folder, trustee))
    said = " ".join(succeeds(run("tally", "finish", world.folder)).split())
    assert "Too few ballots to open, overall or of one weight, under the sealed plan." in said
    assert world.record.names_in("results") == ["results/one-a.json"]
    assert world.record.read("results/one-a.json", Result).counts == (0, 1, 2, 1)


# A21: the dealer


@pytest.fixture
def ceremony(tmp_path) -> Path:
    """Return a folder with a key that was dealt and not drilled."""
    folder = set_up(tmp_path / "e")
    (ceremony_folder(folder) / "drill.json").unlink()
    seal_shares(folder)
    return folder


def test_a21_ceremony_check_rejects_altered_key_share(ceremony) -> None:
    assert "is valid" in succeeds(with_share("ceremony check", ceremony, "moreau"))
    deal = dealt()[0]
    number = bytearray(deal.secrets["moreau"].key_share)
    number[-1] ^= 1
    secrets = (
        deal.secrets["moreau"].replace(key_share=bytes(number)),
        deal.secrets["moreau"].replace(signing_seed=b"s" * 32),
        deal.secrets["petit"],
    )
    for secret in secrets:
        file = seal_key_share(deal.record, "moreau", secret, "code of moreau", TOY_COST)
        (ceremony / "shares" / "moreau.share").write_bytes(file.to_bytes())
        refuses(with_share("ceremony check", ceremony, "moreau"), "KEY-5", "moreau")


@pytest.mark.parametrize("group", [0, 1])
def test_a21_ceremony_and_seal_commands_reject_altered_key_commitment(ceremony, group: int) -> None:
    path = ceremony_folder(ceremony) / "keys.json"
    keys = dealt()[0].record
    value = json.loads(path.read_bytes())
    other = value["groups"][1 - group]["commitments"][0]
    assert value["groups"][group]["commitments"][0] != other
    value["groups"][group]["commitments"][0] = other
    path.write_bytes(canonical_json(value))
    for trustee in ("lefevre", "moreau"):
        refuses(with_share("ceremony check", ceremony, trustee), "KEY-6")
    refuses(run("ceremony", "drill", ceremony), "KEY-6")
    refuses(run("seal", ceremony), "ACT-1")
    path.write_bytes(keys.to_bytes())
    succeeds(with_share("ceremony check", ceremony, "moreau"))


def test_honest_tally_finishes_and_passes_verify_command(world) -> None:
    """The world of these tests is one in which nothing is wrong but what they change."""
    succeeds(run("tally", "finish", world.folder))
    assert RecordFolder(world.record.path).has(paths.END)
    assert json.loads(succeeds(run("verify", world.record.path, "--json")))["verified"]
