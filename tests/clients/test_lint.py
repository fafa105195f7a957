# SPDX-License-Identifier: GPL-3.0-or-later
"""JavaScript that is not listed in `lint/exempt.txt` passes ESLint and, unless it is a test, the type check."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from support.node import CLIENT, ROOT, npm, run

LINT = Path(__file__).parent / "lint"
WITH_TSCONFIG = (CLIENT / "src", CLIENT / "trustee", CLIENT / "checker")
"""`npm run check` checks every file in these, old or new."""
TESTS = (ROOT / "tests", CLIENT / "test")
WITHOUT_ANNOTATIONS = {"noImplicitAny": False, "strictNullChecks": False, "useUnknownInCatchVariables": False}
"""Readers copy the examples, so those need no annotations. What they ask of the client is still checked."""


def is_below(path: Path, folders: tuple[Path, ...]) -> bool:
    return any(path.is_relative_to(folder) for folder in folders)


def check_types(tools: Path, file: Path) -> None:
    """Pages import the client from a folder `client`, which their server puts beside or above them."""
    options = json.loads((CLIENT / "tsconfig.json").read_text())["compilerOptions"]
    options |= {
        "declaration": False,
        "module": "preserve",
        "rootDirs": [tools, file.parent, file.parent.parent],
    }
    if file.is_relative_to(ROOT / "examples"):
        options |= WITHOUT_ANNOTATIONS
    config = {"compilerOptions": options, "files": [file]}
    (tools / "tsconfig.json").write_text(json.dumps(config, default=str))
    run("tsc", cwd=tools)


@pytest.mark.e2e
@pytest.mark.merge
def test_new_javascript_passes_eslint_and_the_type_check(tmp_path: Path) -> None:
    tools = shutil.copytree(LINT, tmp_path / "lint", ignore=shutil.ignore_patterns("node_modules"))
    shutil.copytree(CLIENT / "types", tools / "client")
    npm("ci", cwd=tools)
    options = ("--config", tools / "eslint.config.js", "--format=json")
    report = json.loads(run(tools / "node_modules/.bin/eslint", *options, ".", cwd=ROOT))
    assert not [file for file in report if file["messages"]]
    linted = {Path(file["filePath"]) for file in report}
    assert {CLIENT / "src/sent.js", CLIENT / "test/vote-again.test.js", LINT / "eslint.config.js"} <= linted
    for file in linted:
        if not is_below(file, (*WITH_TSCONFIG, *TESTS)):
            check_types(tools, file)


def test_exempt_files_exist_and_do_not_become_more() -> None:
    _comment, *exempt = (LINT / "exempt.txt").read_text().splitlines()
    assert not [name for name in exempt if not (ROOT / name).is_file()]
    assert len(exempt) <= 272
