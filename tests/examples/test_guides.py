# SPDX-License-Identifier: GPL-3.0-or-later
"""The guides' install commands work in a clone."""

from __future__ import annotations

import re
import tomllib

import pytest

from support.web_api import EXAMPLES

ROOT = EXAMPLES.parent
PAGES = sorted((ROOT / "docs").glob("*.md"))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_documented_pip_commands_avoid_pypi_and_use_existing_extras(page) -> None:
    known = set(tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["optional-dependencies"])
    for words in re.findall(r"pip install (.+?)(?:  |`|$)", page.read_text(encoding="utf-8"), re.MULTILINE):
        assert "evote" not in re.sub(
            r'"evote\S* @ git\+[^"]+"|\S+\.whl|\./evote', "", words
        )  # never by name alone
        if extras := re.search(r"'\.\[(.+?)\]'", words):
            assert set(extras[1].split(",")) <= known
