# SPDX-License-Identifier: GPL-3.0-or-later
"""A12: unknown files or fields, such as a list of ballots to exclude, make the audit fail."""

from __future__ import annotations

import base64
import hashlib
import shutil

import pytest

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.signed_acts import End
from evote.verify.tally_checks import committed_files
from support.simulator import World, load_json, save_json, small_world


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    made = small_world(tmp_path_factory.mktemp("a12") / "w", votes={"one-all": ["a", "b"], "two-x": ["c"]})
    made.close()
    made.tally()
    assert made.audit().verified
    return made


@pytest.fixture
def world(base, tmp_path) -> World:
    return base.copy(tmp_path / "w")


def checks(world: World) -> set[str]:
    return {one.check for one in world.audit().failures}


UNKNOWN = [
    "exclude.json",
    "ignore",
    ".hidden",
    "ballots.json",
    "sums/one-other.json",
    "shares/one-all/nobody.json",
    "shares/one-all.json",
    "results/one-all.json.bak",
    "results/two-z.json",
    "seats/three.json",
    "minutes/one.md",
    "professions/b.txt",
    "checkpoints/open",
    "checkpoints/close.1",
    "private/log.key",
]


@pytest.mark.parametrize("name", UNKNOWN)
def test_audit_rejects_unknown_file_in_record(world, name) -> None:
    world.write(name, b"{}")
    assert "REC-1" in checks(world)


@pytest.mark.parametrize("name", ["exclude.json", "sums/one-other.json"])
def test_audit_rejects_unknown_file_even_if_signed_final_file_list_includes_it(world, name) -> None:
    """Signed anew by the log's own key: its end names the file, and the verifier still does not know it."""
    kinds = [
        (Kind.SUM, "sums"),
        (Kind.SHARE, "shares"),
        (Kind.RESULT, "results"),
    ]
    items = [(one.entry.kind, one.ballot) for one in world.reader().items() if one.entry.kind == Kind.BALLOT]
    record = world.record
    before = [
        (Kind.SEAL, record.bytes_of(paths.SEAL)),
        (Kind.OPEN, record.bytes_of(paths.OPEN)),
        *items,
    ]
    before.append((Kind.CLOSE, record.bytes_of(paths.CLOSE)))
    after = [(kind, record.bytes_of(path)) for kind, folder in kinds for path in record.names_in(folder)]
    world.write(name, b"{}")
    world.carry_upwards([*before, *after])
    end = record.read(paths.END, End).replace(files=committed_files(record))
    world.append(Kind.END, record.write(paths.END, end))
    assert "REC-1" in checks(world)


@pytest.mark.parametrize(
    ("path", "check"),
    [
        ("tile/exclude", "BRD-14"),
        ("tile/0/001", "BRD-14"),
        ("ballots/001.p/1", "BRD-14"),
        ("ballots/skip", "BRD-14"),
    ],
)
def test_audit_rejects_unknown_file_among_log_files(world, path, check) -> None:
    shutil.rmtree(world.private)  # a copy: at the office such a file may be of a publication under way
    world.write(path, b"")
    assert check in checks(world)


def test_audit_rejects_symlink_in_place_of_record_file(world, tmp_path) -> None:
    path = world.record.path / paths.README
    (tmp_path / "elsewhere").write_bytes(path.read_bytes())
    path.unlink()
    path.symlink_to(tmp_path / "elsewhere")
    assert "REC-1" in checks(world)


@pytest.mark.parametrize(
    "name",
    [
        paths.SEAL,
        paths.MANIFEST,
        paths.KEYS,
        paths.DRILL,
        paths.OPEN,
        paths.CLOSE,
        paths.END,
    ]
    + ["sums/one-all.json", "results/one-all.json", "seats/one.json", "minutes/one.json"]
    + [f"shares/one-all/{trustee}.json" for trustee in ("garnier", "moreau", "roux")],
)
@pytest.mark.parametrize("field", ["exclude", "skip", "ballots_to_ignore"])
def test_audit_rejects_unknown_field_in_record_file(world, name, field) -> None:
    save_json(world.record.path / name, {**load_json(world.record.path / name), field: []})
    assert "ENC-5" in checks(world)


def test_audit_rejects_sealed_manifest_with_unknown_field(world) -> None:
    path, seal = world.record.path / paths.MANIFEST, world.record.path / paths.SEAL
    data = save_json(path, {**load_json(path), "exclude": ["ballot 3"]})
    digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
    save_json(seal, {**load_json(seal), "manifest": digest})
    report = world.audit()
    assert [one.check for one in report.failures] == ["ENC-5"]
    assert not report.verified
