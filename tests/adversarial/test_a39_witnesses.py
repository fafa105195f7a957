# SPDX-License-Identifier: GPL-3.0-or-later
"""A39, with witnesses: the holder of the log's key forks the log and wants both forks decrypted.

Each box verifies by itself. The trustees' tools open only the one whose closing a quorum of witnesses has cosigned, and
honest witnesses cosign one history. As many liars as two quorums share break it: that is shown, too.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.crypto.cosignatures import WitnessSigner, add_cosignatures
from evote._core.crypto.signed_notes import split_note
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Kind
from evote.errors import CouldNotCheck, InvalidSignature, StateError, VerificationError
from evote.office.count.decryption_shares import post_decryption_shares
from evote.office.count.pipeline import finish_tally, start_tally
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage.election.witness.client import cosign_record
from evote.storage.election.witness.quorum import merge_cosignatures
from evote.storage.election.witness.server import Witness
from evote.storage.signing_key_files import load_key
from support.simulator import CLOSES, World, small_world
from support.witnesses import cosign_blindly, name_witnesses

VOTES = {"one-all": ["a", "b", "a"], "two-x": ["c"]}


def make_views(folder: Path, quorum: int) -> tuple[World, World]:
    """Return the box, and the box less one ballot and its mark, in an election with three witnesses."""
    witnesses = name_witnesses(folder, ["", "", ""])
    whole = small_world(folder / "whole", votes=VOTES, witnesses=witnesses, witness_quorum=quorum)
    less = whole.copy(folder / "less")
    record = whole.record
    less.ballots = less.ballots[1:]
    less.carry_upwards(
        [
            (Kind.SEAL, record.bytes_of(paths.SEAL)),
            (Kind.OPEN, record.bytes_of(paths.OPEN)),
            *((Kind.BALLOT, one) for one in less.ballots),
        ]
    )
    whole.close()
    less.close()
    return whole, less


@pytest.fixture
def views(tmp_path) -> tuple[World, World]:
    return make_views(tmp_path, 2)


def honest(world: World, number: int) -> None:
    """Let a witness that keeps its word cosign a view, if it does."""
    folder = world.folder.parent / f"w{number}"
    note = cosign_record(Witness(folder, [world.log_signer.note_key]), world.record, world.election)
    merge_cosignatures(world.record, world.election.manifest, world.private, note.decode().split("\n"))


def refused(world: World) -> set[str]:
    """Return the checks by which verifier and trustees' tools refuse; nothing is computed with a share."""
    with pytest.raises(VerificationError) as caught:
        world.verify_closing()
    for step in (start_tally, finish_tally):
        with pytest.raises(VerificationError) as again:
            step(world.folder, lambda *_: None)
        assert again.value.check == caught.value.check
    assert not (world.record.path / "sums").exists()
    found = {one.check for one in world.audit(until="closed").failures}
    assert caught.value.check in found
    return found


def test_honest_witnesses_cosign_only_one_of_two_forked_logs(views) -> None:
    whole, less = views
    for number in (0, 1):
        honest(whole, number)
        with pytest.raises(CouldNotCheck, match="cosigned more"):
            honest(less, number)
    honest(less, 2)  # the third was shown the other one only
    assert refused(less) == {"ACT-6"}
    assert whole.verify_closing().point.size == 7
    post_decryption_shares(
        whole.folder,
        whole.verify_closing(),
        whole.shares["moreau"],
        FileShareUsageLog([whole.folder / "served"]),
        CLOSES + 1,
    )


def test_closing_without_witness_quorum_is_rejected(views) -> None:
    whole, _ = views
    assert refused(whole) == {"ACT-6"}
    honest(whole, 1)
    assert refused(whole) == {"ACT-6"}
    honest(whole, 2)
    assert whole.audit(until="closed").verified


def test_cosignatures_copied_to_another_checkpoint_are_rejected(views) -> None:
    """Lines are carried from one box to the other: a known witness's wrong line rejects the note."""
    whole, less = views
    honest(whole, 0)
    honest(whole, 1)
    lines = split_note((whole.record.path / paths.CLOSING_CHECKPOINT).read_bytes())[1][1:]
    path = less.record.path / paths.CLOSING_CHECKPOINT
    path.write_bytes(path.read_bytes() + "".join(f"{line}\n" for line in lines).encode())
    assert refused(less) == {"WIT-3"}


def test_unknown_or_duplicated_witnesses_do_not_make_a_quorum(views) -> None:
    _, less = views
    honest(less, 2)
    names = [key.name for key in less.election.manifest.witness_keys]
    cosign_blindly(less.record.path, [WitnessSigner.generate(name) for name in (*names, "fourth.example")])
    assert refused(less) == {"ACT-6"}
    cosign_blindly(less.record.path, [load_key(less.folder.parent / "w2" / "witness.key", WitnessSigner)])
    assert refused(less) == {"WIT-3"}


def test_audit_rejects_manifest_with_witnesses_removed_after_sealing(views) -> None:
    _, less = views
    manifest = less.election.manifest.replace(witnesses=(), witness_quorum=0)
    less.record.write(paths.MANIFEST, manifest)
    assert "ACT-1" in {one.check for one in less.audit(until="closed").failures}


def test_closing_checkpoint_needs_witness_quorum_even_if_latest_checkpoint_has_one(views) -> None:
    whole, _ = views
    honest(whole, 0)
    honest(whole, 1)
    path = whole.record.path / paths.CLOSING_CHECKPOINT
    text, lines = split_note(path.read_bytes())
    path.write_bytes(f"{text}\n{lines[0]}\n{lines[1]}\n".encode())
    assert refused(whole) == {"ACT-6"}


def test_one_dishonest_witness_defeats_two_of_three_but_not_unanimous_quorum(tmp_path) -> None:
    """What the limitations say: 2 of 3 stand no liar, 3 of 3 stand two."""
    whole, less = make_views(tmp_path, 2)
    liar = load_key(tmp_path / "w2" / "witness.key", WitnessSigner)
    honest(whole, 0)
    honest(less, 1)
    for view in (whole, less):
        cosign_blindly(view.record.path, [liar])
        view.verify_closing()
    (tmp_path / "all").mkdir()
    whole, less = make_views(tmp_path / "all", 3)
    liars = [load_key(tmp_path / "all" / f"w{n}" / "witness.key", WitnessSigner) for n in (1, 2)]
    honest(whole, 0)
    with pytest.raises(CouldNotCheck, match="cosigned more"):
        honest(less, 0)
    for view in (whole, less):
        cosign_blindly(view.record.path, liars)
    whole.verify_closing()
    assert refused(less) == {"ACT-6"}


def test_witness_refuses_second_log_with_same_origin(tmp_path) -> None:
    """A cosignature does not name the log's key: the witness cosigns one log of a name, whoever signs it."""
    Witness.create(tmp_path / "w0", "w")
    first = small_world(tmp_path / "first", votes={})
    second = small_world(tmp_path / "second", votes={})
    assert first.election.manifest.origin == second.election.manifest.origin
    honest(first, 0)
    with pytest.raises(StateError) as caught:
        honest(second, 0)
    assert caught.value.check == "WIT-6"
    note = (first.record.path / "checkpoint").read_bytes()
    with pytest.raises(InvalidSignature):
        Checkpoint.from_note(note, second.log_signer.note_key)
    assert add_cosignatures(note, [], ()) == note
