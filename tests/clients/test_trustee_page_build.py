# SPDX-License-Identifier: GPL-3.0-or-later
"""`trustee.html` is one file that follows from its sources, and runs nothing else (RMT-13)."""

from __future__ import annotations

import base64
import hashlib
import re
import shutil
from pathlib import Path

import pytest

import evote
from support.node import CLIENT, ROOT, npm, run

PAGE = (ROOT / "src" / "evote" / "web" / "trustee.html").read_text(encoding="utf-8")
REBUILD = "Run `npm ci && npm run trustee` in clients/js."


def test_trustee_page_was_built_from_the_current_sources() -> None:
    listed = {name: digest for digest, name in re.findall(r"^([0-9a-f]{64})  (\S+)$", PAGE, re.MULTILINE)}
    assert {*listed} >= {one.relative_to(CLIENT).as_posix() for one in CLIENT.glob("trustee/page/*")}, REBUILD
    assert listed == {name: hashlib.sha256((CLIENT / name).read_bytes()).hexdigest() for name in listed}, (
        REBUILD
    )
    (version,) = re.findall(r"with esbuild ([\d.]+),", PAGE)
    assert f'"esbuild": "{version}"' in (CLIENT / "package.json").read_text(encoding="utf-8"), REBUILD


def test_trustee_page_shows_the_release_of_the_library() -> None:
    assert f'id="release">evote {evote.__version__}</p>' in PAGE, REBUILD


def test_content_security_policy_allows_only_the_page_s_own_script_and_style() -> None:
    (text,) = re.findall(r'<meta http-equiv="Content-Security-Policy" content="([^"]+)">', PAGE)
    policy = dict(directive.split(" ", 1) for directive in text.split("; "))
    for tag in ("script", "style"):
        (content,) = re.findall(rf"<{tag}>(.*?)</{tag}>", PAGE, re.DOTALL)
        digest = base64.b64encode(hashlib.sha256(content.encode()).digest()).decode()
        assert policy.pop(f"{tag}-src") == f"'sha256-{digest}'"
    assert policy == {
        "default-src": "'none'",
        "worker-src": "blob:",
        "require-trusted-types-for": "'script'",
        "trusted-types": "worker",
        "connect-src": "https: http://localhost:* http://*.localhost:* http://127.0.0.1:*",
        "img-src": "data:",
        "base-uri": "'none'",
        "form-action": "'none'",
    }
    assert not re.search(r"innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(", PAGE)


@pytest.mark.smoke
def test_build_refuses_a_french_catalogue_that_does_not_match_the_sources() -> None:
    report = run("node", "--test", "--test-reporter=tap", CLIENT / "test" / "page" / "catalogue.test.js")
    assert re.search(r"^ok .*No translation", report, re.MULTILINE)


@pytest.mark.e2e
@pytest.mark.merge
def test_build_in_another_folder_reproduces_the_trustee_page(tmp_path: Path) -> None:
    copy = tmp_path / "client"
    shutil.copytree(CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "types"))
    npm("ci", cwd=copy)
    printed = npm("run", "trustee", tmp_path / "trustee.html", cwd=copy)
    assert (tmp_path / "trustee.html").read_text(encoding="utf-8") == PAGE, REBUILD
    assert f"{hashlib.sha256(PAGE.encode()).hexdigest()}  trustee.html" in printed
    npm("run", "check", cwd=copy)


@pytest.mark.smoke
def test_page_states_a_contests_quorum_and_that_no_candidate_stood() -> None:
    report = run(
        "node", "--test", "--test-reporter=tap", CLIENT / "test" / "page" / "describe_election.test.js"
    )
    assert re.search(r"^# pass 4$", report, re.MULTILINE)


@pytest.mark.smoke
def test_page_describes_drawings_and_ages() -> None:
    report = run("node", "--test", "--test-reporter=tap", CLIENT / "test" / "page" / "describe_ties.test.js")
    assert re.search(r"^# pass [1-9]", report, re.MULTILINE)
