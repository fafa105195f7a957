# SPDX-License-Identifier: GPL-3.0-or-later
"""What the wheels hold and declare. `test_release.py` builds and tries a whole release."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tomllib
import zipfile
from importlib import import_module
from importlib.metadata import files, metadata
from pathlib import Path

import pytest

from support.guide_blocks import ALL_PAGES

ROOT = Path(__file__).parents[2]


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
        assert {path.parts[path.parts.index("locale") + 1] for path in catalogues} >= {
            "de",
            "es",
            "fr",
            "it",
            "nl",
            "pt",
        }
        wheel.extractall(tmp_path / "installed")
    program = f"import {module} as module; print(module.__file__); print(module.{digest}().hex())"
    printed = subprocess.check_output([sys.executable, "-c", program], cwd=tmp_path / "installed", text=True)
    file, installed = printed.splitlines()
    assert Path(file).is_relative_to(tmp_path)
    assert installed == getattr(import_module(module), digest)().hex()


@pytest.mark.parametrize("project", [".", "site"])
def test_classifiers_name_every_supported_python(project: str) -> None:
    classifiers = tomllib.loads((ROOT / project / "pyproject.toml").read_text())["project"]["classifiers"]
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
        [ROOT / "scripts" / "lowest.sh", "tests/released", "tests/examples/test_club_in_a_folder.py"],
        env=os.environ | {"VENV": str(tmp_path / "lowest")},
        check=True,
    )


def test_manual_promises_only_the_pythons_of_the_classifiers() -> None:
    known = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text())
    pages = {ROOT / "README.md", *ALL_PAGES}
    pages.remove(ROOT / "spec/record.md")  # it quotes the record's README, whose bytes are fixed
    for page in pages:
        for promised in re.findall(r"\b3\.11 (?:or later|to 3\.\d+)", page.read_text()):
            assert promised == f"{known[0]} to {known[-1]}", page
