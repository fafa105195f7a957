# SPDX-License-Identifier: GPL-3.0-or-later
"""The witness client: collecting cosignatures from honest, hostile and slow witnesses, or from files."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from itertools import chain, repeat
from pathlib import Path
from threading import Event
from types import SimpleNamespace

import pytest

from evote._core.crypto.cosignatures import WitnessSigner, read_cosignatures
from evote._core.crypto.signed_notes import split_note
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote.errors import (
    BoardInconsistency,
    CouldNotCheck,
    EvoteError,
    InvalidSignature,
    StateError,
    VerificationError,
)
from evote.manifest import Manifest
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.witness import client
from evote.storage.election.witness.client import (
    CosignResult,
    ask_witnesses,
    cosign_published,
    cosign_record,
    verify_no_rollback,
)
from evote.storage.election.witness.quorum import count_cosignatures, import_cosignatures, verify_cosigned
from evote.storage.election.witness.server import SIZE_TYPE, Submission, Witness
from evote.storage.files import write_durably
from evote.storage.signing_key_files import load_key
from evote.verify import audit_record
from support.local_web import LocalWeb
from support.ports import reserved_port
from support.simulator import World, contest, draft, sealed_manifest
from support.waiting import DEADLINE
from support.witnesses import name_witnesses, reply

CHECKPOINT = "checkpoint"
NAMES = tuple(f"witness.example/w{n}" for n in range(3))


def respond(witness: Witness, seen: list[Submission] | None = None) -> Callable:
    """Return a handler that serves a witness."""

    def answer(handler) -> None:
        if seen is not None:
            seen.append(Submission.from_bytes(handler.body))
        found = witness.add_checkpoint(handler.body)
        reply(handler, found.status, found.body.encode(), found.content_type)

    return answer


def make_world(folder: Path, urls: list[str], quorum: int) -> World:
    """Return an open election that names witnesses w0, w1, …, whose folders are beside it."""
    plan = draft((contest("one"),), witnesses=name_witnesses(folder, urls), witness_quorum=quorum)
    rolls = {unit.id: (9, 9) for unit in plan.counting.units}
    world = World(folder / "election", sealed_manifest(plan, rolls))
    world.open()
    return world


class Scene:
    """An election and its witnesses, each of which can be told what to answer."""

    def __init__(
        self, folder: Path, web: LocalWeb, stack: ExitStack, count: int = 3, quorum: int = 2
    ) -> None:
        self.folder, self.web = folder, web
        self.answers: list[Callable | None] = [None] * count
        self.seen: list[list[Submission]] = [[] for _ in range(count)]
        urls = [
            stack.enter_context(web.answering(lambda handler, n=n: self.answers[n](handler)))
            for n in range(count)
        ]
        self.world = make_world(folder, urls, quorum)
        self.answers = [respond(self.witness(n), self.seen[n]) for n in range(count)]

    def witness(self, number: int) -> Witness:
        return Witness(self.folder / f"w{number}", [self.world.log_signer.note_key])

    @property
    def record(self) -> RecordFolder:
        return self.world.record

    @property
    def manifest(self) -> Manifest:
        return self.world.election.manifest

    def ask(self, **options) -> CosignResult:
        return cosign_published(self.record, self.world.election, self.world.private, **options)

    def present(self, path: str = CHECKPOINT) -> tuple[str, ...]:
        return count_cosignatures(self.record, self.manifest, path).present

    def publish(self, count: int = 1) -> None:
        self.world.publish([self.world.encrypt("one-all", "a") for _ in range(count)])


@pytest.fixture
def scene(tmp_path, local_web) -> Iterator[Scene]:
    with ExitStack() as stack:
        yield Scene(tmp_path, local_web, stack)


def test_witnesses_cosign_each_new_checkpoint_once(scene) -> None:
    """WIT-7"""
    for count in (0, 2, 1):
        scene.publish(count)
        result = scene.ask()
        assert (result.cosigned.present, result.failures, result.cosigned.complete) == (NAMES, (), True)
        assert scene.present() == NAMES
        assert set(
            read_cosignatures((scene.record.path / CHECKPOINT).read_bytes(), scene.manifest.witness_keys)
        )
        scene.world.reader().verify_log()
    assert [one.old for one in scene.seen[0]] == [0, 0, 2, 0, 4]  # the sizes come from the conflicts
    assert all(len(split_note(one.note)[1]) == 1 for one in scene.seen[0])  # the log's own signature alone
    before = [len(one) for one in scene.seen]
    scene.ask()  # nobody is asked who has cosigned
    assert [len(one) for one in scene.seen] == before
    scene.world.close()
    assert scene.ask().cosigned.path == paths.CLOSING_CHECKPOINT
    assert scene.present() == scene.present(paths.CLOSING_CHECKPOINT) == NAMES
    assert audit_record(scene.record.path, until="closed").verified


def test_cosigning_without_witnesses_leaves_checkpoint_unchanged(tmp_path) -> None:
    world = make_world(tmp_path, [], 0)
    before = (world.record.path / CHECKPOINT).read_bytes()
    result = cosign_published(world.record, world.election, world.private)
    assert (result.cosigned.complete, result.failures) == (True, ())
    verify_no_rollback(world.record, world.election, world.private)
    assert (world.record.path / CHECKPOINT).read_bytes() == before
    world.close()
    verify_cosigned(world.record, world.election.manifest)


def hang(scene: Scene, first: bytes = b"") -> Callable:
    def answer(handler) -> None:
        handler.wfile.write(first)
        scene.web.ended.wait()

    return answer


def signed_by_another(scene: Scene) -> Callable:
    def answer(handler) -> None:
        text = split_note(Submission.from_bytes(handler.body).note)[0]
        line = WitnessSigner.generate(NAMES[2]).cosign(text, 5)
        reply(handler, 200, f"{line}\n".encode())

    return answer


def of_another_text(scene: Scene) -> Callable:
    signer = load_key(scene.folder / "w2" / "witness.key", WitnessSigner)
    line = signer.cosign("other\n1\nAAAA\n", 5)
    return lambda handler: reply(handler, 200, f"{line}\n".encode())


HOSTILE = {
    "redirected": lambda scene: lambda handler: reply(handler, 307, Location=scene.manifest.witnesses[0].url),
    "to a file": lambda scene: (
        lambda handler: reply(handler, 302, Location=(scene.record.path / CHECKPOINT).as_uri())
    ),
    "too long": lambda scene: lambda handler: reply(handler, 200, b"\xe2\x80\x94 " * 10_000),
    "nothing": lambda scene: lambda handler: reply(handler, 200),
    "binary": lambda scene: lambda handler: reply(handler, 200, bytes(range(256))),
    "no http": lambda scene: lambda handler: handler.wfile.write(b"\0\r\n"),
    "another key": signed_by_another,
    "another text": of_another_text,
    "no size": lambda scene: lambda handler: reply(handler, 409, b"x\n", SIZE_TYPE),
    "size again": lambda scene: lambda handler: reply(handler, 409, b"0\n", SIZE_TYPE),
    "huge size": lambda scene: lambda handler: reply(handler, 409, b"9" * 40, SIZE_TYPE),
    "plain conflict": lambda scene: lambda handler: reply(handler, 409, b"1\n"),
    "error": lambda scene: lambda handler: reply(handler, 500),
    "unknown": lambda scene: lambda handler: reply(handler, 404),
    "hangs": hang,
    "drips": lambda scene: hang(scene, b"HTTP/1.0 200 OK\r\n\r\nx"),
}


@pytest.mark.parametrize("hostile", HOSTILE)
def test_witness_quorum_is_reached_despite_one_hostile_witness_of_three(scene, hostile, monkeypatch) -> None:
    good, bad, asked = scene.answers[2], HOSTILE[hostile](scene), Event()
    scene.answers[2] = lambda handler: (asked.set(), bad(handler))
    scene.world.close()
    with monkeypatch.context() as patch:
        if hostile in ("hangs", "drips"):  # the time is up as soon as two have answered
            clock = chain((0, 0, 0), repeat(DEADLINE))
            patch.setattr(client, "time", SimpleNamespace(monotonic=clock.__next__))
        result = scene.ask()
    assert asked.wait(60)  # a request that the client gave up on must not arrive during a later test
    assert result.cosigned.present == scene.present() == NAMES[:2]
    assert result.cosigned.complete
    assert len(result.failures) == 1
    assert str(result.failures[0]).startswith(NAMES[2])
    assert audit_record(scene.record.path, until="closed").verified
    scene.answers[2] = good
    assert scene.ask().cosigned.present == NAMES


def test_witness_reporting_changing_sizes_is_asked_at_most_three_times(scene) -> None:
    scene.publish(5)
    sizes = iter((1, 2, 3, 4, 5, 6))
    scene.answers[0] = lambda handler: reply(handler, 409, b"%d\n" % next(sizes), SIZE_TYPE)
    assert scene.ask().cosigned.present == NAMES[1:]
    assert next(sizes) == 4  # three requests at most


def test_unreachable_witnesses_are_reported_and_do_not_block_log(tmp_path, local_web) -> None:
    world = make_world(tmp_path, [local_web.nobody(), f"http://127.0.0.1:{reserved_port()}/", ""], 2)
    result = cosign_published(world.record, world.election, world.private, seconds=1)
    assert result.cosigned.present == ()
    assert len(result.failures) == 2  # the third is asked by file
    verify_no_rollback(
        world.record, world.election, world.private, seconds=1
    )  # those who do not answer stop nothing


def test_duplicated_cosignature_in_record_is_reported(scene) -> None:
    scene.ask()
    path = scene.record.path / CHECKPOINT
    good = path.read_bytes()
    path.write_bytes(good + good.splitlines(keepends=True)[-1])
    result = scene.ask()
    assert (result.cosigned.complete, len(result.failures)) == (False, 1)
    report = audit_record(scene.record.path, until="open")
    assert {one.check for one in report.failures} == {"WIT-3"}
    path.write_bytes(good)
    assert audit_record(scene.record.path, until="open").verified


def test_stale_cosignatures_are_rejected_and_writer_restart_keeps_current_ones(scene) -> None:
    """Cosignatures of an older checkpoint never bring it back; a writer that starts again keeps what is there."""
    old = (scene.record.path / CHECKPOINT).read_bytes()
    replies = ask_witnesses(scene.record, scene.world.election, CHECKPOINT, scene.manifest.witnesses, 5)
    scene.publish()
    new = (scene.record.path / CHECKPOINT).read_bytes()
    lines = "".join(f"{one.line}\n" for one in replies).encode()
    with pytest.raises(InvalidSignature) as caught:
        import_cosignatures(scene.record, scene.manifest, scene.world.private, lines)
    assert caught.value.check == "WIT-8"
    assert (scene.record.path / CHECKPOINT).read_bytes() == new != old
    scene.ask()
    cosigned = (scene.record.path / CHECKPOINT).read_bytes()
    assert scene.present() == NAMES
    with LogWriter(scene.record.path, scene.world.private, scene.world.log_signer):
        assert (scene.record.path / CHECKPOINT).read_bytes() == cosigned


def test_log_rollback_is_detected_through_witnesses(scene, tmp_path) -> None:
    """Record and state are from a backup, with all cosignatures of its time."""
    scene.ask()
    backup = scene.world.copy(tmp_path / "backup")
    scene.publish(3)
    scene.ask()
    verify_no_rollback(scene.record, scene.world.election, scene.world.private)
    before = (backup.record.path / CHECKPOINT).read_bytes()
    with pytest.raises(StateError) as caught:
        verify_no_rollback(backup.record, backup.election, backup.private)
    assert caught.value.check == "BRD-18"
    assert (backup.record.path / CHECKPOINT).read_bytes() == before
    backup.publish([backup.encrypt("one-all", "b")])  # who goes on all the same is not cosigned
    result = cosign_published(backup.record, backup.election, backup.private)
    assert result.cosigned.present == ()
    assert result.others == tuple(NAMES)


def test_lying_witness_is_named_and_can_be_distrusted(scene) -> None:
    scene.answers[1] = lambda handler: reply(handler, 409, b"1000000\n", SIZE_TYPE)
    with pytest.raises(StateError) as caught:
        verify_no_rollback(scene.record, scene.world.election, scene.world.private)
    assert caught.value.check == "BRD-18"
    assert NAMES[1] in str(caught.value)
    distrusted = scene.world.private / "distrusted-witnesses"
    distrusted.write_text(f"somebody\n{NAMES[1]}\n")
    verify_no_rollback(scene.record, scene.world.election, scene.world.private)
    distrusted.write_bytes(b"\xff")
    with pytest.raises(EvoteError) as caught:
        verify_no_rollback(scene.record, scene.world.election, scene.world.private)
    assert caught.value.check == "BRD-18"


def test_witnesses_do_not_cosign_forked_log(scene, tmp_path) -> None:
    fork = scene.world.copy(tmp_path / "fork")
    scene.publish(2)
    scene.ask()
    fork.publish([fork.encrypt("one-all", "b") for _ in range(2)])
    fork.close()
    scene.world.close()
    result = cosign_published(fork.record, fork.election, fork.private)
    assert result.cosigned.present == ()
    assert len(result.failures) == 3
    assert scene.ask().cosigned.present == NAMES
    report = audit_record(fork.record.path, until="closed")
    assert [one.check for one in report.failures] == ["ACT-6"]


# By file


def test_cosignatures_imported_from_files_reach_witness_quorum(scene, tmp_path) -> None:
    record, election, private = scene.record, scene.world.election, scene.world.private
    scene.world.close()
    note = cosign_record(scene.witness(0), record, election)
    assert split_note(note)[0] == record.closing_checkpoint(election).to_text()
    with pytest.raises(VerificationError) as caught:
        verify_cosigned(record, scene.manifest)
    assert caught.value.check == "ACT-6"
    assert NAMES[1] in str(caught.value)
    assert import_cosignatures(record, scene.manifest, private, note) == (
        paths.CLOSING_CHECKPOINT,
        CHECKPOINT,
    )
    assert import_cosignatures(record, scene.manifest, private, note) == ()  # all of it was there
    again = cosign_record(scene.witness(0), record, election)  # later, the same witness
    assert import_cosignatures(record, scene.manifest, private, again) == ()
    bare = cosign_record(scene.witness(1), record, election).rpartition(b"\n\n")[2]
    assert import_cosignatures(record, scene.manifest, private, b"noise\n" + bare)
    verify_cosigned(record, scene.manifest)
    assert scene.present(paths.CLOSING_CHECKPOINT) == scene.present() == NAMES[:2]


def test_importing_unknown_stale_or_malformed_cosignatures_is_rejected(scene, tmp_path) -> None:
    record, private = scene.record, scene.world.private
    stranger = Witness.create(tmp_path / "stranger", NAMES[0])
    assert stranger not in scene.manifest.witness_keys
    unknown = cosign_record(
        Witness(tmp_path / "stranger", [scene.world.log_signer.note_key]), record, scene.world.election
    )
    old = cosign_record(scene.witness(0), record, scene.world.election)
    scene.publish()
    before = (record.path / CHECKPOINT).read_bytes()
    for data in (unknown, old, b"", b"\xff", b"\xff\xfe\0", b"\xe2\x80\x94 \n", bytes(100)):
        with pytest.raises(EvoteError) as caught:
            import_cosignatures(record, scene.manifest, private, data)
        assert caught.value.check in ("WIT-8", "BRD-4")
    assert (record.path / CHECKPOINT).read_bytes() == before


def test_offline_witness_rejects_forked_or_older_log(scene, tmp_path) -> None:
    fork, old = scene.world.copy(tmp_path / "fork"), scene.world.copy(tmp_path / "old")
    scene.publish(2)
    fork.publish([fork.encrypt("one-all", "b") for _ in range(2)])
    cosign_record(scene.witness(0), scene.record, scene.world.election)
    for other, answer in ((fork, BoardInconsistency), (old, CouldNotCheck)):
        with pytest.raises(answer) as caught:
            cosign_record(scene.witness(0), other.record, other.election)
        assert caught.value.check == "BRD-15"
    cosign_record(scene.witness(0), scene.record, scene.world.election)


def test_imported_cosignatures_are_each_added_to_checkpoint_they_sign(scene) -> None:
    """When the log has gone on after the closing, each line goes to the checkpoint that it is of."""
    scene.world.close()
    lines = [cosign_record(scene.witness(n), scene.record, scene.world.election) for n in (0, 1)]
    import_cosignatures(scene.record, scene.manifest, scene.world.private, b"".join(lines))
    scene.world.append(Kind.EVENT, b"{}")
    both = cosign_record(scene.witness(2), scene.record, scene.world.election)
    assert both.count(b"\n\n") == 2
    changed = import_cosignatures(scene.record, scene.manifest, scene.world.private, both)
    assert changed == (paths.CLOSING_CHECKPOINT, CHECKPOINT)
    assert scene.present(paths.CLOSING_CHECKPOINT) == NAMES
    assert scene.present() == NAMES[2:]


def test_closing_checkpoint_takes_no_cosignature_after_record_has_ended(scene) -> None:
    scene.world.close()
    for n in (0, 1):
        note = cosign_record(scene.witness(n), scene.record, scene.world.election)
        import_cosignatures(scene.record, scene.manifest, scene.world.private, note)
    late = cosign_record(scene.witness(2), scene.record, scene.world.election)
    closing = (scene.record.path / paths.CLOSING_CHECKPOINT).read_bytes()
    write_durably(scene.record.path / paths.END, b"{}")
    import_cosignatures(scene.record, scene.manifest, scene.world.private, late)
    assert (scene.record.path / paths.CLOSING_CHECKPOINT).read_bytes() == closing
    scene.ask()
    assert (scene.record.path / paths.CLOSING_CHECKPOINT).read_bytes() == closing


@pytest.mark.parametrize("status", [409, 422])
def test_witness_status_409_or_422_for_different_root_is_reported_as_fork(scene, status) -> None:
    size = scene.record.log(scene.world.election).checkpoint.size
    answers = iter([(409, b"%d\n" % size, SIZE_TYPE), (status, b"another root\n")])
    scene.answers[0] = lambda handler: reply(handler, *next(answers))
    result = scene.ask()
    assert result.others == NAMES[:1]
    assert "it has cosigned ANOTHER HISTORY" in str(result.failures[0])


def test_checkpoint_with_sixteen_large_signatures_is_accepted(scene) -> None:
    with (scene.record.path / CHECKPOINT).open("a") as note:
        note.writelines(f"— other{number} {'A' * 6672}\n" for number in range(16))
    assert scene.ask().cosigned.present == NAMES
    assert audit_record(scene.record.path, until="open").verified
