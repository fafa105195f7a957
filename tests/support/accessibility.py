# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking a page with axe-core."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from playwright.sync_api import Page

from support.shared import built_once

AXE = "axe-core@4.14.1"
_IS_SMALL_IN_FULL_VIEW = """async (selector) => {
  document.querySelector(selector).scrollIntoView({ block: "center", behavior: "instant" });
  return (await axe.run(selector, { runOnly: ["target-size"] })).violations.length > 0;
}"""


@pytest.fixture(scope="module")
def axe(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Fetch the program that finds barriers."""
    if shutil.which("npm") is None:
        missing = pytest.fail if "EVOTE_REQUIRE_BROWSER" in os.environ else pytest.skip
        missing("There is no npm here.")
    install = [
        "npm",
        "install",
        "--silent",
        "--ignore-scripts",
        "--no-audit",
        "--no-fund",
        "--prefix",
        ".",
        AXE,
    ]
    folder = built_once(tmp_path_factory, "axe", lambda here: subprocess.run(install, cwd=here, check=True))
    return folder / "node_modules" / "axe-core" / "axe.min.js"


def axe_faults(page: Page, axe: Path) -> list[tuple[str, object]]:
    """Return which of all axe-core's rules the page breaks."""
    page.evaluate(axe.read_text(encoding="utf-8"))
    found = page.evaluate(
        "axe.run({resultTypes: ['violations', 'incomplete'], rules: {'target-size': {enabled: true}}})"
    )
    assert found["passes"]
    faults = []
    for one in found["violations"]:
        nodes = one["nodes"]
        if one["id"] == "target-size":  # a sticky bar covers part of whatever is scrolled under it
            nodes = [node for node in nodes if page.evaluate(_IS_SMALL_IN_FULL_VIEW, node["target"][0])]
        faults += [(one["id"], [node["html"] for node in nodes])] if nodes else []
    faults += [  # text of the colour of its ground is no violation to axe, but something to look at
        ("unseen", [node["html"]])
        for one in found["incomplete"]
        for node in one["nodes"]
        if any((check["data"] or {}).get("messageKey") == "equalRatio" for check in node["any"])
    ]
    return faults
