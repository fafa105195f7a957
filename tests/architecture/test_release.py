# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that `scripts/wheel.sh` builds from the last commit are reproducible, and work outside the clone.

The oldest and the newest supported Python must be on the PATH, under names such as `python3.14`.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from pathlib import Path
from zipfile import ZipFile

import httpx
import pytest

import evote
from support import node
from support.ports import reserved_port
from support.waiting import DEADLINE, wait_until

ROOT = Path(__file__).parents[2]
OLDEST, *_, NEWEST = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text(encoding="utf-8"))
SOURCES = f"evote-{evote.__version__}"
LIBRARY = f"evote-{evote.__version__}-py3-none-any.whl"
SITE = f"evote_site-{evote.__version__}-py3-none-any.whl"
CLIENT = f"evote-client-{evote.__version__}.tgz"
MANUAL = f"evote-manual-{evote.__version__}"
TOY_DEMO = ("--template", "board", "--parameters", "toy-512", "--voters", "5", "--lang", "en")

pytestmark = [
    pytest.mark.exhaustive,
    pytest.mark.skipif(not (ROOT / ".git").exists(), reason="needs a clone"),
]


def environment(**settings: object) -> dict[str, str]:
    """Return this process's variables, without those that could lead a program back to the clone."""
    inherited = {name: value for name, value in os.environ.items() if name not in ("PYTHONPATH", "VENV")}
    return inherited | {"PYTHON": sys.executable} | {name: str(value) for name, value in settings.items()}


def run(*command: object, cwd: Path, umask: int = 0o022, **settings: object) -> str:
    words = [*map(str, command)]
    return subprocess.check_output(words, cwd=cwd, env=environment(**settings), umask=umask, text=True)


@contextmanager
def serving(*command: object, cwd: Path, url: str, **settings: object) -> Iterator[str]:
    """Start a server, wait until it answers at `url`, and yield what it has printed."""
    log = cwd / "server.log"
    with log.open("wb") as file:
        server = subprocess.Popen(
            [*map(str, command)], cwd=cwd, env=environment(**settings), stdout=file, stderr=file
        )

    def answers() -> bool:
        assert server.poll() is None, log.read_text()
        with suppress(httpx.TransportError):
            httpx.get(url, timeout=DEADLINE)
            return True
        return False

    try:
        wait_until(answers, log.read_text)
        yield log.read_text()
    finally:
        server.send_signal(signal.SIGINT)
        server.wait(DEADLINE)


def fetch_page(url: str) -> str:
    return httpx.get(url, follow_redirects=True, timeout=DEADLINE).raise_for_status().text


def checksums(folder: Path) -> dict[str, str]:
    return {path.name: sha256(path.read_bytes()).hexdigest() for path in folder.iterdir()}


def build_in_fresh_clone(origin: Path, clone: Path, umask: int, **settings: object) -> Path:
    run("git", "clone", "--quiet", origin, clone, cwd=origin, umask=umask)
    run("./scripts/wheel.sh", cwd=clone, umask=umask, **settings)
    return clone / "dist"


@pytest.fixture(scope="module")
def dist(tmp_path_factory: pytest.TempPathFactory) -> Path:
    if not shutil.which("npm"):
        node.missing("NO NPM: install it to build a release")
    return build_in_fresh_clone(ROOT, tmp_path_factory.mktemp("release") / "evote", 0o022)


@pytest.fixture
def unpacked(dist: Path, tmp_path: Path) -> Path:
    run("tar", "-xzf", dist / f"{SOURCES}.tar.gz", cwd=tmp_path)
    return tmp_path / SOURCES


def test_checksums_list_every_file_of_the_release(dist: Path) -> None:
    listed = {name: digest for digest, name in map(str.split, (dist / "SHA256SUMS").read_text().splitlines())}
    archives = {f"{SOURCES}.tar.gz", LIBRARY, SITE, CLIENT, f"{MANUAL}.zip"}
    assert set(listed) == {*archives, "trustee.html", "checker.html"}
    assert listed == {name: digest for name, digest in checksums(dist).items() if name != "SHA256SUMS"}


def test_manual_has_the_full_reference_and_leaves_the_clone_unchanged(dist: Path) -> None:
    with ZipFile(dist / f"{MANUAL}.zip") as manual:
        assert f"{MANUAL}/index.html" in manual.namelist()
        assert b"Office.voters" in manual.read(f"{MANUAL}/docs/reference/python/evote.html")
    assert run("git", "status", "--porcelain", cwd=dist.parent) == ""


def test_another_folder_umask_and_time_zone_give_the_same_bytes(dist: Path, tmp_path: Path) -> None:
    settings = {"TZ": "Asia/Tokyo", "SOURCE_DATE_EPOCH": 10**9}
    again = build_in_fresh_clone(dist.parent, tmp_path / "another name", 0o077, **settings)
    assert checksums(again) == checksums(dist)


def test_source_archive_holds_every_file_of_the_commit(dist: Path) -> None:
    with tarfile.open(dist / f"{SOURCES}.tar.gz") as archive:
        held = {name.removeprefix(f"{SOURCES}/") for name in archive.getnames()}
    committed = run("git", "ls-files", "-z", cwd=dist.parent).split("\0")[:-1]
    assert held == {*committed, "PKG-INFO"}


def test_source_archive_runs_the_demonstration_and_rebuilds_the_release(dist: Path, unpacked: Path) -> None:
    assert "\nVERIFIED\n" in run("./scripts/demo.sh", *TOY_DEMO, cwd=unpacked)
    run("./scripts/wheel.sh", cwd=unpacked)
    assert checksums(unpacked / "dist") == checksums(dist)


@pytest.mark.parametrize("source", ["archive", "git"])
def test_npm_package_installs_and_imports_in_an_empty_folder(dist: Path, tmp_path: Path, source: str) -> None:
    package = dist / CLIENT if source == "archive" else f"git+{dist.parent.as_uri()}"
    node.npm("install", "--prefix", tmp_path, package, cwd=tmp_path)
    program = 'import { Client } from "@evote/client"; console.log(typeof Client);'
    assert node.run("node", "--input-type=module", cwd=tmp_path, given=program) == "function\n"


def check_library(commands: Path, sources: Path, folder: Path) -> None:
    assert "\nVERIFIED\n" in run(commands / "evote", "demo", "demo", *TOY_DEMO, cwd=folder)
    run(commands / "evote-verify-record", "demo/record", cwd=folder)
    assert "C_u = ∏_b c_b^{w_b}" in run(commands / "evote", "verify", "--explain", "SUM-1", cwd=folder)
    (package,) = commands.parent.glob("lib/*/site-packages/evote")
    pages = {page.name: page.read_bytes() for page in (sources / "spec").glob("*.md")}
    assert {page.name: page.read_bytes() for page in (package / "specification").iterdir()} == pages


def check_embedding_example(commands: Path, sources: Path, folder: Path) -> None:
    python, examples, port = commands / "python", sources / "examples", reserved_port()
    url = f"http://localhost:{port}"
    club = (python, examples / "club" / "demo.py", "--port", port, "--minutes", 600)
    with serving(*club, cwd=folder, url=url) as printed:
        election = re.search(r"Election id: (\w+)", printed)[1]
        assert "Council" in fetch_page(f"{url}/votes/council/v1/manifest.json")
        voted = run(python, examples / "cast_vote.py", url, election, "1", "council", "blue", cwd=folder)
        assert "The receipt is valid." in voted


def check_site(commands: Path, folder: Path) -> None:
    demo, port = (commands / "evote-site", "demo", "site-demo"), reserved_port()
    url = f"http://localhost:{port}"
    settings = {"PORT": port, "PROVIDER_PORT": reserved_port(), "PARAMETERS": "toy-512"}
    with serving(*demo, cwd=folder, url=url, **settings):
        assert "Démonstration du logiciel evote" in fetch_page(url)
    assert "The vote is closed and counted." in run(*demo, "--count", cwd=folder, **settings)


@pytest.mark.parametrize("source", ["wheels", "git"])
@pytest.mark.parametrize("version", [OLDEST, NEWEST])
def test_demonstrations_and_embedding_example_run_outside_the_clone(
    dist: Path, unpacked: Path, tmp_path: Path, version: str, source: str
) -> None:
    if not shutil.which(f"python{version}"):
        pytest.skip(f"NO PYTHON {version}: put python{version} on the PATH")
    library, site = f"{dist / LIBRARY}[web]", dist / SITE
    if source == "git":
        address = f"git+file://localhost{dist.parent}"  # after a name, older pip refuses an empty host
        library, site = f"evote[web] @ {address}", f"evote-site @ {address}#subdirectory=site"
    commands = tmp_path / "venv" / "bin"
    install = (commands / "pip", "install", "--quiet", "--no-compile")
    run(f"python{version}", "-m", "venv", commands.parent, cwd=tmp_path)

    run(*install, library, "httpx", cwd=tmp_path)  # `cast_vote.py` needs httpx
    in_clone = run(dist.parent / ".venv" / "bin" / "evote", "--version", cwd=tmp_path)
    assert run(commands / "evote", "--version", cwd=tmp_path) == in_clone  # with the digest
    check_library(commands, unpacked, tmp_path)
    check_embedding_example(commands, unpacked, tmp_path)

    run(*install, site, cwd=tmp_path)  # only now, since the library must work without it
    check_site(commands, tmp_path)
