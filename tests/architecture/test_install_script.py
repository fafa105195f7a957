# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts install from the lock, only what is needed, and only when something has changed."""

from __future__ import annotations

import importlib
import re
import shutil
import subprocess
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


def read(name: str) -> str:
    return (ROOT / name).read_text(encoding="utf-8")


class Clone:
    """The files that an installation reads, and a stand-in for pip."""

    def __init__(self, root: Path) -> None:
        self.root, self.failure = root, None
        self.calls, self.packages = [], set()
        for name in ("pyproject.toml", "requirements.lock", "site/pyproject.toml", "tools/verify_record.py"):
            (root / name).parent.mkdir(exist_ok=True)
            shutil.copy(ROOT / name, root / name)

    def pip(self, command: list[str], **_: object) -> None:
        self.calls.append(words := command[3:])
        if self.failure:
            raise self.failure
        for word in words:
            if words[0] == "install" and word.startswith("--requirement="):
                self.packages |= set(re.findall(r"(?m)^[\w-]+", Path(word.partition("=")[2]).read_text()))

    def install(self, *parts: str) -> int:
        return importlib.import_module("install").install(self.root, self.root, list(parts))

    def installs(self, *parts: str) -> bool:
        before = len(self.calls)
        assert self.install(*parts) == 0
        return len(self.calls) > before

    def change(self, name: str, old: str, new: str) -> None:
        assert old in read(name)
        (self.root / name).write_text(read(name).replace(old, new), encoding="utf-8")


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Clone:
    monkeypatch.syspath_prepend(ROOT / "scripts" / "parts")
    monkeypatch.setattr(subprocess, "run", (made := Clone(tmp_path)).pip)
    return made


@pytest.mark.parametrize(
    ("parts", "present", "absent"),
    [
        ([".[documents]"], {"gmpy2", "typst"}, {"django", "pytest"}),
        ([".[dev]", "./site"], {"gmpy2", "pytest", "fido2"}, {"patroni", "uv"}),
        (["--site"], {"gmpy2", "django", "psycopg-binary"}, {"pytest", "ruff", "hatchling", "patroni"}),
        (["--patroni"], {"patroni", "python-etcd", "psycopg-binary"}, {"gmpy2", "django"}),
    ],
)
def test_pip_fetches_only_the_parts_asked_for_and_nothing_without_a_hash(
    clone: Clone, parts: list[str], present: set[str], absent: set[str]
) -> None:
    assert clone.installs(*parts)
    assert present <= clone.packages
    assert not absent & clone.packages
    for words in clone.calls:
        if words[0] != "check":
            assert "--no-deps" in words
            assert "--require-hashes" in words or "--no-index" in words


def test_scripts_skip_already_installed_packages(clone: Clone) -> None:
    demo, desk, tests = [".[documents]"], [".", "./site"], [".[dev]", "./site"]
    assert [clone.installs(*parts) for parts in (demo, demo, desk, desk)] == [True, False, True, False]
    assert [clone.installs(*parts) for parts in (tests, tests, desk, demo)] == [True, False, False, False]
    assert [clone.installs("--patroni") for _ in range(2)] == [True, False]


def test_server_is_always_reinstalled_and_replaces_an_editable_installation(clone: Clone) -> None:
    assert all(clone.installs(*parts) for parts in ([".", "./site"], ["--site"], ["--site"], [".", "./site"]))


def test_dev_extra_includes_documents_docs_and_web_extras() -> None:
    extras = tomllib.loads(read("pyproject.toml"))["project"]["optional-dependencies"]
    assert {*extras["documents"], *extras["docs"], *extras["web"]} <= set(extras["dev"])


@pytest.mark.parametrize(
    ("name", "old", "new", "again"),
    [
        ("pyproject.toml", '"click>=', '"click>=1,>=', True),
        ("site/pyproject.toml", '"django>=', '"django>=1,>=', True),
        ("requirements.lock", "\ndjango==5.2.", "\ndjango==5.2.1", True),
        ("tools/verify_record.py", "import ", "import  ", True),
        ("pyproject.toml", "line-length = 110", "line-length = 100", False),
    ],
)
def test_scripts_reinstall_only_when_requirements_change(
    clone: Clone, name: str, old: str, new: str, again: bool
) -> None:
    assert clone.installs(".", "./site")
    clone.change(name, old, new)
    assert clone.installs(".", "./site") == again


@pytest.mark.parametrize(
    ("failure", "status"), [(subprocess.CalledProcessError(2, "pip"), 2), (KeyboardInterrupt(), 130)]
)
def test_failed_installation_ends_with_a_sentence_and_is_tried_again(
    clone: Clone, capsys, failure: BaseException, status: int
) -> None:
    assert clone.installs(".")
    clone.failure = failure
    assert clone.install(".[documents]") == status
    assert "run the script again" in capsys.readouterr().err.lower()
    clone.failure = None
    assert not clone.installs(".")  # what was there still starts without the network
    assert clone.installs(".[documents]")


def test_extra_that_the_lock_lacks_installs_nothing(clone: Clone, capsys) -> None:
    assert clone.install(".[absent]") == 1
    assert "requirements.lock has no part called absent." in capsys.readouterr().err
    assert not clone.packages


@pytest.mark.smoke
@pytest.mark.parametrize(
    ("line", "status"), [("--help", 0), ("", 2), ("site", 2), ("sight opt", 2), ("site --user", 2)]
)
def test_operators_script_explains_itself_and_installs_nothing(
    tmp_path: Path, line: str, status: int
) -> None:
    command = [ROOT / "scripts" / "install.sh", *line.split()]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == status
    assert (done.stdout + done.stderr).startswith("Usage: install.sh site|patroni FOLDER\n")
    assert not list(tmp_path.iterdir())
