# SPDX-License-Identifier: GPL-3.0-or-later
"""Two builds of the same sources are the same bytes; the wheel alone runs an election and holds the specification."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tomllib
import zipfile
from importlib import import_module
from importlib.metadata import files, metadata
from pathlib import Path

import pytest

from evote.software import software_digest

ROOT = Path(__file__).parents[2]
FILES = (
    "LICENSE",
    "README.md",
    "CHANGELOG.md",
    "SECURITY.md",
    "pyproject.toml",
    "requirements.lock",
    ".gitignore",
)
FOLDERS = ("src", "docs", "scripts", "examples", "clients", "tools", "site")


def build(folder: Path, mode: int, time: int) -> dict[str, bytes]:
    """Build from a copy of the sources whose files have this mode and time."""
    for name in FOLDERS:
        shutil.copytree(
            ROOT / name, folder / name, ignore=shutil.ignore_patterns("__pycache__", "node_modules")
        )
    for name in FILES:
        shutil.copyfile(ROOT / name, folder / name)
    for path in folder.rglob("*"):
        if path.is_file():
            path.chmod(mode | path.stat().st_mode & 0o100)  # git keeps that bit
            os.utime(path, (time, time))
    environment = os.environ | {"SOURCE_DATE_EPOCH": "1800000000"}
    hatchling = [sys.executable, "-m", "hatchling", "build"]
    subprocess.run(hatchling, cwd=folder, env=environment, check=True)
    subprocess.run(
        [*hatchling, "-t", "wheel", "-d", "../dist"], cwd=folder / "site", env=environment, check=True
    )
    return {path.name: path.read_bytes() for path in (folder / "dist").iterdir()}


@pytest.mark.exhaustive
def test_wheel_builds_reproducibly_and_runs_standalone(tmp_path: Path) -> None:
    (tmp_path / "one").mkdir()
    (tmp_path / "another").mkdir()
    built = build(tmp_path / "one", 0o644, 1_700_000_000)
    assert build(tmp_path / "another", 0o600, 1_750_000_000) == built
    kinds = {(name.partition("-")[0], name.rpartition(".")[2]) for name in built}
    assert kinds == {("evote", "whl"), ("evote", "gz"), ("evote_site", "whl")}

    (wheel,) = (tmp_path / "one" / "dist").glob("evote-*.whl")  # tests/site/test_command.py runs the other
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}

    def run(*command: str | Path) -> str:
        done = subprocess.run(
            command, cwd=tmp_path, env=environment, stdout=subprocess.PIPE, text=True, check=True
        )
        return done.stdout

    commands = tmp_path / "fresh" / "bin"
    run(sys.executable, "-m", "venv", tmp_path / "fresh")
    run(commands / "pip", "install", "--quiet", wheel)
    assert software_digest().hex() in run(commands / "evote", "--version").replace(" ", "")
    assert "\nVERIFIED\n" in run(commands / "evote", "demo", "--parameters", "toy-512", "--voters", "5")
    assert "C_u = ∏_b c_b^{w_b}" in run(commands / "evote", "verify", "--explain", "SUM-1")
    assert "RECORD" in run(commands / "evote-verify-record", "--help")
    (package,) = (tmp_path / "fresh").glob("lib/*/site-packages/evote")
    assert (package / "web/trustee.html").read_bytes() == (ROOT / "src/evote/web/trustee.html").read_bytes()
    pages = {page.name: page.read_bytes() for page in (ROOT / "docs" / "spec").glob("*.md")}
    assert {page.name: page.read_bytes() for page in (package / "specification").iterdir()} == pages


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("project", "module", "digest"),
    [
        (".", "evote.software", "software_digest"),
        ("site", "voting_site.serving.asset_digests", "site_digest"),
    ],
)
def test_wheel_omits_catalogue_sources_and_has_the_digest_of_the_clone(
    tmp_path: Path, project: str, module: str, digest: str
) -> None:
    hatchling = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", tmp_path]
    subprocess.run(hatchling, cwd=ROOT / project, check=True)
    with zipfile.ZipFile(next(tmp_path.glob("*.whl"))) as wheel:
        catalogues = [Path(name) for name in wheel.namelist() if "/locale/" in name]
        assert {path.suffix for path in catalogues if path.name != "checker.json"} == {".mo"}
        assert {path.parts[2] for path in catalogues} >= {"de", "es", "fr", "it", "nl", "pt"}
        wheel.extractall(tmp_path / "installed")
    program = f"import {module} as module; print(module.__file__); print(module.{digest}().hex())"
    printed = subprocess.check_output([sys.executable, "-c", program], cwd=tmp_path / "installed", text=True)
    file, installed = printed.splitlines()
    assert Path(file).is_relative_to(tmp_path)
    assert installed == getattr(import_module(module), digest)().hex()


def test_classifiers_name_every_supported_python() -> None:
    classifiers = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["classifiers"]
    assert re.findall(r"Python :: 3\.(\d+)", " ".join(classifiers)) == ["11", "12", "13", "14"]


@pytest.mark.smoke
def test_installed_package_metadata_and_hints_do_not_assume_a_clone() -> None:
    assert not [path for path in (ROOT / "src").rglob("*.py") if "pip install '.[" in path.read_text()]
    assert not re.search(r"\]\((?!https://)", metadata("evote").json["description"])
    assert "evote-verify-record" in {one.name for one in files("evote")}
    without = "import sys; sys.modules['fastapi'] = None; import evote.web"
    done = subprocess.run([sys.executable, "-c", without], capture_output=True, text=True, check=False)
    assert "pip install fastapi" in done.stderr.splitlines()[-1]


@pytest.mark.exhaustive
def test_release_tests_pass_with_lowest_allowed_dependency_versions(tmp_path: Path) -> None:
    subprocess.run(
        [ROOT / "scripts" / "lowest.sh", "tests/released"],
        env=os.environ | {"VENV": str(tmp_path / "lowest")},
        check=True,
    )
