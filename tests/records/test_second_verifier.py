# SPDX-License-Identifier: GPL-3.0-or-later
"""`tools/verify_record.py` and `evote` give the same verdicts."""

from __future__ import annotations

import json
import random
import shutil
import subprocess
import sys
import threading
from collections import Counter
from concurrent.futures.process import BrokenProcessPool
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import ModuleType, SimpleNamespace

import pytest

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.validation import verify_manifest
from evote._core.record import paths
from evote.cli.verify.selftest_sentences import SENTENCES
from evote.errors import EvoteError
from evote.manifest import Manifest
from records.edits import edited_manifests
from records.honest import Election, paper_corrected, questions, sealed, witnessed
from records.outcomes import ELECTION, Outcome, random_outcomes
from records.selftest_archive import unpacked
from support.folders import copy_folder
from support.list_seats import derive_seats
from support.local_web import QuietFiles
from support.second_verifier import SECOND, TOOL, Judge, answer, list_counts, seats_file
from support.simulator import ORIGIN, PLAN, contest, sealed_manifest
from vectors.library_outputs import ELECTIONS, merges

from .test_mutations import all_mutations, changed_copy, entries_of, world  # noqa: F401 - a fixture

ROOT = Path(__file__).parents[2]
OF_REAL_SIZE = {
    "real",
    "opened-alone",
    "unsigned-minutes",
    "closed-early",
    "one-share-twice",
    "cancelled-alone",
    "paper-too-soon",
}


@pytest.fixture(scope="module")
def second() -> ModuleType:
    """The second verifier."""
    return SECOND


def verdict(second: ModuleType, record: Path, until: str = "end", election: str = "") -> bool:
    judge = second.Verifier(second.Record(str(record)), until, bytes.fromhex(election))
    verified = judge.verify()
    assert judge.unchecked == ""
    return verified


@pytest.mark.smoke
def test_second_verifier_uses_only_standard_library() -> None:
    done = subprocess.run(
        [sys.executable, "-I", "-S", str(TOOL), "--help"], capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    assert "evote" not in {
        line.split()[1] for line in TOOL.read_text().splitlines() if line.startswith("import ")
    }


@pytest.mark.parametrize("path", ["missing", "notes.txt", "."])
def test_second_verifier_gives_no_verdict_on_non_record_path(
    second, tmp_path, monkeypatch, capsys, path: str
) -> None:
    (tmp_path / "notes.txt").touch()
    monkeypatch.setattr(sys, "argv", ["verify_record.py", str(tmp_path / path), "--json"])
    with pytest.raises(SystemExit) as left:
        second.main()
    assert left.value.code == 2
    assert json.loads(capsys.readouterr().out)["verified"] is None


@pytest.mark.parametrize(
    "step", [pytest.param(17, marks=pytest.mark.e2e), pytest.param(1, marks=pytest.mark.exhaustive)]
)
def test_second_verifier_gives_expected_verdicts_on_selftest_records(second, step) -> None:
    folder, told = unpacked()
    specimens = list(told.values())
    assert len(specimens) > 70
    if step > 1:  # one record with a key of real size takes longer than all of the sample
        specimens = [one for one in specimens if one.name not in OF_REAL_SIZE]
    for one in specimens[::step]:
        found = verdict(second, folder / one.name, one.until, one.election)
        assert found == one.right, one.sentence


@pytest.mark.sample(
    "cancelled",
    "cancelled-alone",
    "shortened",
    "counted-after-cancelling",
    "abandoned-too-soon",
    "abandoned-and-counted",
)
@pytest.mark.e2e
@pytest.mark.parametrize(
    "name", [name for name in SENTENCES if any(word in name for word in ("shortened", "cancel", "abandoned"))]
)
def test_second_verifier_judges_each_ending_by_its_rule(second, name: str) -> None:
    folder, told = unpacked()
    verifier = second.Verifier(second.Record(str(folder / name)), told[name].until, b"")
    assert verifier.verify() == told[name].right
    assert [rule for rule, *_ in verifier.findings[:1]] == list(told[name].checks)


def first_seats(one: Outcome) -> tuple[bytes, str]:
    """What `evote` says must be published, or the rule by which it refuses the drawing of lots."""
    try:
        return derive_seats(ELECTION, one.contest, one.counts, one.drawing).to_bytes(), ""
    except EvoteError as error:
        return b"", error.check


def second_seats(second: ModuleType, one: Outcome) -> tuple[bytes, str]:
    """The same by the second verifier."""
    judge = Judge()
    judge.election, judge.manifest = (
        ELECTION.id,
        second.Object(origin=ORIGIN, parameters="toy-512", version=2),
    )
    made = second.typed("contest", json.loads(one.contest.to_bytes()), 0, "contest")
    made.update(version=1, weight=0, withheld=one.counts is None, questions=second.questions(made))
    lots = {"one": one.drawing.to_bytes()} if one.drawing else {}
    try:
        return seats_file(judge, made, list_counts(made, one.counts), lots), ""
    except second.Refused as refusal:
        return b"", str(refusal).split()[0]


@pytest.mark.parametrize(
    "number",
    [
        200,
        pytest.param(10_000, marks=pytest.mark.exhaustive),
    ],
)
def test_both_verifiers_agree_on_random_seat_allocations_with_ties_and_lots(second, number) -> None:
    drawn = 0
    for one in random_outcomes(number, number):
        first = first_seats(one)
        assert second_seats(second, one) == first, one
        drawn += one.drawing is not None and not first[1]
    assert drawn > number // 20


def first_rule(manifest: object) -> str:
    try:
        verify_manifest(Manifest.from_bytes(canonical_json(manifest)))
    except EvoteError as error:
        return error.check
    return ""


@pytest.mark.parametrize(
    "number",
    [
        150,
        pytest.param(10_000, marks=pytest.mark.exhaustive),
    ],
)
def test_both_verifiers_agree_on_randomly_edited_manifests(number) -> None:
    """Which of several broken rules is named does not matter."""
    refused = Counter()
    for manifest in edited_manifests(number, number):
        rule = first_rule(manifest)
        assert bool(answer("manifests", {"manifest": manifest})) == bool(rule), manifest
        refused[rule] += 1
    assert refused[""] > number // 5
    assert len(refused) > 10


@pytest.mark.parametrize("number", [200, pytest.param(10_000, marks=pytest.mark.exhaustive)])
def test_both_verifiers_merge_small_counting_units_identically(number, monkeypatch) -> None:
    """With and without sealed weights; small numbers, so that most units are too small."""
    source = random.Random(number)
    plan = SimpleNamespace(manifest=sealed_manifest(PLAN, {"one-all": (1, 1)}))
    monkeypatch.setitem(ELECTIONS, "toy", plan)
    for _ in range(number):
        names, sealed = "abcde"[: source.randint(1, 5)], source.random() < 0.5
        units = []
        for name in names:
            weights = source.choices((1, 2, 7), (8, 4, 1), k=source.randint(0, 12))
            target = source.choice(["", *names]).replace(name, "")
            units.append({"id": name, "merge_into": target, "ballots": weights if sealed else len(weights)})
        given = {
            "election": "toy",
            "minimum": source.randint(1, 12),
            "accept_small": source.random() < 0.5,
            "units": units,
        }
        assert answer("merges", given) == merges(given), given


@pytest.mark.parametrize("name", ["plain", "stuffed"])
def test_second_verifier_accepts_honest_record_and_rejects_forged_one(second, name) -> None:
    folder, told = unpacked()
    assert verdict(second, folder / name) == told[name].right


@pytest.mark.e2e
def test_both_verifiers_accept_one_drawing_of_lots_deciding_two_seats(second, tmp_path) -> None:
    one = contest("one", seats=2).replace(tie_rule=("lot",))
    made = sealed(tmp_path / "world", {"one-all": (6, 6)}, (one,))
    made.tied = {"one": ("a", "b", "c")}
    made.open()
    made.vote({"one-all": "aabbcc"})
    made.finish()
    steps = json.loads((made.record.path / "seats" / "one.json").read_bytes())["steps"]
    assert [step["decided_by"] for step in steps] == ["lot", "lot"]
    assert made.audit().failures == []
    assert verdict(second, made.record.path)


@pytest.mark.e2e
def test_both_verifiers_agree_on_key_id_collision_and_bad_cosignature(second, tmp_path, monkeypatch) -> None:
    """Key ids that collide, an empty folder, and a wrong cosignature in a closing that was not asked for."""
    seeds = {"": 32_529, "/register": 129_204}  # under their names, the keys of these seeds have one id
    monkeypatch.setattr(
        NoteSigner, "generate", lambda name: NoteSigner(name, seeded(seeds.get(name.removeprefix(ORIGIN))))
    )
    made = witnessed(tmp_path / "world")
    assert len({one.note_key.id for one in (made.log_signer, made.register_signer)}) == 1
    made.amend(made.amendment("lost"))
    made.finish()
    (made.record.path / "/".join("abcdefghijklmnop")).mkdir(parents=True)
    assert made.audit().failures == []
    assert verdict(second, made.record.path)
    note = made.record.path / paths.CLOSING_CHECKPOINT
    text = note.read_text()
    last = text.rstrip("\n")[-8]
    note.write_text(f"{text[:-9]}{'A' if last != 'A' else 'B'}{text[-8:]}")
    for until in ("open", "closed"):
        assert made.audit(until=until).failures[0].check == "WIT-3"
        assert not verdict(second, made.record.path, until)


def seeded(seed: int | None) -> SigningKey:
    """The key of a number, or any other."""
    return SigningKey.generate() if seed is None else SigningKey.from_seed(seed.to_bytes(32, "big"))


def test_second_verifier_reports_killed_worker_as_unchecked_not_as_finding(second, world, tmp_path) -> None:  # noqa: F811
    def killed(*_: object) -> None:
        raise BrokenProcessPool("a worker was killed")

    judge = second.Verifier(second.Record(str(world.record.path)), "end", b"", killed)
    assert not judge.verify()
    assert (judge.findings, judge.unchecked) == ([], "BrokenProcessPool: a worker was killed")


@pytest.fixture(scope="module")
def with_paper(tmp_path_factory) -> Election:
    made = paper_corrected(tmp_path_factory.mktemp("paper") / "world")
    made.finish()
    return made


@pytest.fixture(scope="module")
def with_questions(tmp_path_factory) -> Election:
    made = questions(tmp_path_factory.mktemp("questions") / "world")
    made.finish()
    return made


@pytest.mark.exhaustive
@pytest.mark.parametrize("kind", ["world", "with_questions", "with_paper"])
def test_both_verifiers_agree_on_records_with_one_field_changed(second, request, kind, tmp_path) -> None:
    """Each run takes another sample, from its seed."""
    world = request.getfixturevalue(kind)  # noqa: F811
    assert verdict(second, world.record.path)
    entries, source = entries_of(world), random.Random(request.config.option.hypothesis_seed)
    every = [(*one, carried) for one in all_mutations(world) for carried in (False, True)]
    differ = []
    for name, field, make, carried in source.sample(every, 400):
        copy = changed_copy(world, tmp_path / "copy", name, make(), entries, carried=carried)
        first = copy.audit().verified
        if verdict(second, copy.record.path) != first:
            differ.append((name, field, carried, first))
        shutil.rmtree(copy.folder)
    assert differ == []


@pytest.mark.exhaustive
def test_second_verifier_checks_record_served_by_static_http_server(world, tmp_path) -> None:  # noqa: F811
    """What a stranger does with `python -m http.server` on a record's folder."""
    copy_folder(world.record.path, tmp_path / "record")
    handler = partial(SimpleHTTPRequestHandler, directory=str(tmp_path / "record"))
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        command = [sys.executable, "-I", str(TOOL), f"http://127.0.0.1:{server.server_port}"]
        right = subprocess.run(command, capture_output=True, text=True, check=False)
        result = tmp_path / "record" / "results" / "one-all.json"
        result.write_bytes(result.read_bytes().replace(b'"counts":[1,', b'"counts":[2,'))
        wrong = subprocess.run(command, capture_output=True, text=True, check=False)
        server.shutdown()
    assert (right.returncode, right.stdout.splitlines()[-1]) == (0, "VERIFIED"), right.stdout + right.stderr
    assert (wrong.returncode, wrong.stdout.splitlines()[-1]) == (1, "NOT VERIFIED")


def test_second_verifier_gives_no_verdict_on_truncated_download(second, world, local_web) -> None:  # noqa: F811
    class Cutting(QuietFiles):
        def copyfile(self, source, outputfile) -> None:
            data = source.read()
            outputfile.write(data[:-1] if self.path.endswith("/keys.json") else data)

    judge = second.Verifier(second.Record(local_web.serve_folder(world.record.path, Cutting)), "end", b"")
    assert not judge.verify()
    assert (judge.findings, judge.unchecked) == ([], "OSError: keys.json: 1 bytes did not arrive")
