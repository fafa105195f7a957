# SPDX-License-Identifier: GPL-3.0-or-later
"""The checker's logic in Node, and `checker.html` against its sources."""

from __future__ import annotations

import hashlib
import re
import shutil
from pathlib import Path

import pytest

from support.node import CLIENT, ROOT, npm, run

PAGE = (ROOT / "src" / "evote" / "cli" / "checker.html").read_text(encoding="utf-8")
REBUILD = "Run `npm ci && npm run checker` in clients/js."


@pytest.mark.smoke
def test_checker_makes_every_check_of_the_phone() -> None:
    report = run("node", "--test", "--test-reporter=tap", CLIENT / "test" / "checker" / "checker.test.js")
    for rule in ("CHK-2", "CHK-3", "CHK-4", "CHK-5", "CHK-6", "CHK-7", "CHK-8"):
        assert re.search(rf"^ok .*{rule}", report, re.MULTILINE)


def test_checker_was_built_from_the_current_sources() -> None:
    listed = {name: digest for digest, name in re.findall(r"^([0-9a-f]{64})  (\S+)$", PAGE, re.MULTILINE)}
    assert {*listed} >= {one.relative_to(CLIENT).as_posix() for one in CLIENT.glob("checker/*.js")}, REBUILD
    assert listed == {name: hashlib.sha256((CLIENT / name).read_bytes()).hexdigest() for name in listed}, (
        REBUILD
    )
    assert "checker/vendor/LICENSE-qr:" in PAGE


@pytest.mark.e2e
@pytest.mark.merge
def test_build_from_the_pinned_packages_reproduces_the_checker(tmp_path: Path) -> None:
    copy = tmp_path / "client"
    shutil.copytree(CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "qr.js", "LICENSE-qr"))
    npm("ci", cwd=copy)
    run("node", "checker/vendor/make.js", cwd=copy)
    npm("run", "checker", tmp_path / "checker.html", cwd=copy)
    assert (tmp_path / "checker.html").read_text(encoding="utf-8") == PAGE, REBUILD
