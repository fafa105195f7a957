# SPDX-License-Identifier: GPL-3.0-or-later
"""`requirements.lock` satisfies both `pyproject.toml` wherever evote runs, and holds only versions and hashes."""

from __future__ import annotations

import importlib
import re
from itertools import product
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).parents[2]
PYTHONS = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text(encoding="utf-8"))
PLATFORMS = [
    ("linux", "x86_64"),
    ("linux", "aarch64"),
    ("darwin", "x86_64"),
    ("darwin", "arm64"),
    ("win32", "AMD64"),
]
HASH = "--hash=sha256:" + "0" * 64


@pytest.fixture
def lock_file(monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "scripts" / "parts")
    return importlib.import_module("lock_file")


@pytest.fixture
def pins(lock_file):
    return lock_file.parse((ROOT / "requirements.lock").read_text(encoding="utf-8"))


def version(pinned: Requirement) -> str:
    (exact,) = pinned.specifier
    return exact.version


def applies(requirement: Requirement, python: str, platform: tuple[str, str]) -> bool:
    machine = {
        "python_version": python,
        "python_full_version": f"{python}.0",
        "sys_platform": platform[0],
        "platform_machine": platform[1],
    }
    return requirement.marker is None or requirement.marker.evaluate(machine)


def unsatisfied(declared: dict[str, list[str]], pins) -> set[str]:
    """Return the requirements for which, on some machine, their part has not exactly one version, which fits."""
    versions = {}
    for pin in pins:
        pinned = Requirement(pin.requirement)
        for part in pin.parts:
            versions.setdefault((part, pinned.name), []).append(pinned)
    found = set()
    for part, lines in declared.items():
        for line in lines:
            wanted = Requirement(line)
            candidates = versions.get((part, canonicalize_name(wanted.name)), [])
            fitting = [
                one for one in candidates if version(one) in wanted.specifier and wanted.extras <= one.extras
            ]
            for machine in product(PYTHONS, PLATFORMS):
                chosen = [one for one in candidates if applies(one, *machine)]
                if applies(wanted, *machine) and (len(chosen) != 1 or chosen[0] not in fitting):
                    found.add(line)
    return found


def test_lock_satisfies_every_requirement_on_every_python_and_platform(lock_file, pins) -> None:
    assert PYTHONS
    assert unsatisfied(lock_file.declared(ROOT), pins) == set(), "Run ./scripts/lock.sh."


def test_changed_requirements_are_noticed(pins) -> None:
    changed = {
        "click<8",
        "click[colour]",
        "absent",
        "pytest",  # locked, but not for this part
        "cryptography>=49",  # not on Intel Macs
    }
    assert unsatisfied({"library": ["click", *changed]}, pins) == changed


def test_lock_holds_no_address() -> None:
    assert not re.search(r"://|@|--(?!hash=)", (ROOT / "requirements.lock").read_text(encoding="utf-8"))


@pytest.mark.parametrize(
    "line",
    [
        "--index-url https://packages.example/simple",
        f"click @ https://packages.example/click.whl {HASH}",
        f"click>=8 {HASH}",
        "click==8.5.1",
        "<<<<<<< HEAD",
    ],
)
def test_line_other_than_a_version_with_hashes_is_refused(lock_file, line: str) -> None:
    with pytest.raises(lock_file.LockError, match="not an exact version with hashes"):
        lock_file.parse(line)


def test_every_python_gets_the_django_with_long_term_support(pins) -> None:
    (django,) = (pin.requirement for pin in pins if pin.requirement.startswith("django=="))
    assert re.fullmatch(r"django==5\.2\.\d+", django)


def test_site_allows_no_untested_minor_version_of_what_it_extends(lock_file, pins) -> None:
    locked = {one.name: version(one) for one in (Requirement(pin.requirement) for pin in pins)}
    ranges = {one.name: one.specifier for one in map(Requirement, lock_file.declared(ROOT)["site"])}
    for name in ("uvicorn", "a2wsgi"):
        major, minor = locked[name].split(".")[:2]
        assert f"{major}.{int(minor) + 1}" not in ranges[name]
