# SPDX-License-Identifier: GPL-3.0-or-later
"""Versions agree, Git keeps every byte, and the scripts install only what has changed."""

from __future__ import annotations

import json
import os
import re
import runpy
import shutil
import subprocess
import tomllib
from pathlib import Path
from types import SimpleNamespace

import pytest

import evote

ROOT = Path(__file__).parents[2]


def read(name: str) -> str:
    return (ROOT / name).read_text(encoding="utf-8")


def test_all_package_versions_match_library_version() -> None:
    library, site = (
        tomllib.loads(read(name))["project"] for name in ("pyproject.toml", "site/pyproject.toml")
    )
    clients = [json.loads(read(name)) for name in ("package.json", "clients/js/package.json")]
    assert {one["version"] for one in (library, site, *clients)} == {evote.__version__}
    assert f"evote=={evote.__version__}" in site["dependencies"]
    assert re.search(r"(?m)^## ([\d.]+)", read("CHANGELOG.md"))[1] == evote.__version__


def test_changelog_and_security_policy_list_tested_releases() -> None:
    tested = {one.parent.name for one in ROOT.glob("tests/released/*/names.txt")}
    supported = read("SECURITY.md").partition("## Supported versions")[2].partition("\n## ")[0]
    assert set(re.findall(r"(?m)^## .*commit (\w+)", read("CHANGELOG.md"))) == tested
    assert set(re.findall(r"\b[0-9a-f]{7,}\b", supported)) == tested
    assert evote.__version__ in supported


@pytest.mark.smoke
@pytest.mark.skipif(not shutil.which("git"), reason="needs git")
def test_git_autocrlf_checkout_leaves_record_bytes_unchanged(tmp_path: Path) -> None:
    shutil.copy(ROOT / ".gitattributes", tmp_path)
    shutil.copytree(ROOT / "examples" / "record", tmp_path / "record")
    for words in ("init -q", "add .", "-c core.autocrlf=true checkout-index --all --prefix=windows/"):
        subprocess.run(["git", *words.split()], cwd=tmp_path, check=True)
    for name in ("checkpoint", "README.txt"):
        assert (tmp_path / "windows/record" / name).read_bytes() == (tmp_path / "record" / name).read_bytes()


class Clone:
    """The files that an installation reads, and a stand-in for pip."""

    def __init__(self, root: Path) -> None:
        self.root, self.status, self.calls = root, 0, 0
        for name in ("pyproject.toml", "site/pyproject.toml", "tools/verify_record.py"):
            (root / name).parent.mkdir(exist_ok=True)
            shutil.copy(ROOT / name, root / name)

    def pip(self, *_: object, **__: object) -> SimpleNamespace:
        self.calls += 1
        return SimpleNamespace(returncode=self.status)

    def installs(self, *parts: str) -> bool:
        before = self.calls
        install = runpy.run_path(str(ROOT / "scripts" / "parts" / "install.py"))["install"]
        assert install(self.root, self.root, list(parts)) == self.status
        return self.calls > before

    def change(self, name: str, old: str, new: str) -> None:
        assert old in read(name)
        (self.root / name).write_text(read(name).replace(old, new), encoding="utf-8")


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Clone:
    monkeypatch.setattr(subprocess, "run", (made := Clone(tmp_path)).pip)
    return made


def test_scripts_skip_already_installed_packages(clone: Clone) -> None:
    demo, desk, tests = [".[documents]"], [".", "./site"], [".[dev]", "./site"]
    assert [clone.installs(*parts) for parts in (demo, demo, desk, desk, demo)] == [
        True,
        False,
        True,
        False,
        False,
    ]
    assert [clone.installs(*parts) for parts in (tests, tests, desk, demo)] == [True, False, False, False]


def test_dev_extra_includes_documents_and_docs_extras() -> None:
    extras = tomllib.loads(read("pyproject.toml"))["project"]["optional-dependencies"]
    assert {*extras["documents"], *extras["docs"]} <= set(extras["dev"])


@pytest.mark.parametrize(
    ("name", "old", "new", "again"),
    [
        ("pyproject.toml", '"click>=', '"click>=1,>=', True),
        ("site/pyproject.toml", '"django>=', '"django>=1,>=', True),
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


def test_scripts_retry_installation_after_failure(clone: Clone) -> None:
    clone.status = 1
    assert clone.installs(".")
    clone.status = 0
    assert clone.installs(".")


@pytest.mark.smoke
@pytest.mark.parametrize("script", ["demo.sh", "desk.sh", "server.sh", "voting_site.sh"])
def test_launcher_scripts_run_in_callers_working_directory(script: str, tmp_path: Path) -> None:
    (programs := tmp_path / "venv" / "bin").mkdir(parents=True)
    for name, text in {"python": "", "pip": "", "evote": "pwd", "evote-site": "pwd"}.items():
        (programs / name).write_text(f"#!/bin/sh\n{text}\n")
        (programs / name).chmod(0o755)
    settings = {"PATH": os.environ["PATH"], "VENV": str(programs.parent)}
    said = subprocess.check_output([ROOT / "scripts" / script], cwd=tmp_path, env=settings, text=True)
    assert Path(said.strip()).samefile(tmp_path)
