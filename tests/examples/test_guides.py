# SPDX-License-Identifier: GPL-3.0-or-later
"""The guides' install commands work in a clone, and the files that they create are ignored by Git."""

from __future__ import annotations

import re
import textwrap
import tomllib
from collections.abc import Iterator

import pytest

from support.web_api import EXAMPLES

ROOT = EXAMPLES.parent
PAGES = sorted((ROOT / "docs" / "how-to").glob("*.md"))


def blocks(text: str) -> Iterator[str]:
    yield from map(textwrap.dedent, re.findall(r"```console\n(.+?)```", text, re.DOTALL))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_documented_pip_commands_avoid_pypi_and_use_existing_extras(page) -> None:
    known = set(tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["optional-dependencies"])
    for words in re.findall(r"pip install (.+?)(?:  |`|$)", page.read_text(encoding="utf-8"), re.MULTILINE):
        assert "evote" not in re.sub(r'"evote\S* @ git\+[^"]+"|\S+\.whl', "", words)  # never by name alone
        if extras := re.search(r"'\.\[(.+?)\]'", words):
            assert set(extras[1].split(",")) <= known


@pytest.mark.parametrize(
    ("name", "page", "heading"),
    [("fastapi", "embed", "## FastAPI"), ("flask", "embed", "## Flask"), ("django", "django", "# ")],
)
def test_example_install_commands_match_example_imports(name, page, heading) -> None:
    guide = (ROOT / "docs" / "how-to" / f"{page}.md").read_text(encoding="utf-8")
    install, run = list(blocks(guide.partition(heading)[2]))[:2]
    assert "'.[web" in install
    assert run.startswith("cd examples\n")
    example = EXAMPLES / f"{name}_app.py"
    files = [example] if example.exists() else sorted((EXAMPLES / "django_site").rglob("*.py"))
    text = "".join(file.read_text() for file in files)
    for module in ("a2wsgi", "django", "flask"):
        assert (module in install.split()) == bool(re.search(rf"^from {module}\b", text, re.MULTILINE)), (
            module
        )
    assert ("gunicorn" in install.split()) == bool(re.search(r"\bgunicorn ", run))
    assert ("itsdangerous" in install.split()) == ("starlette.middleware.sessions" in text)


def test_files_created_by_example_guides_are_gitignored() -> None:
    made = {
        found
        for page in PAGES
        for block in blocks(page.read_text(encoding="utf-8"))
        if "cd examples" in block
        for found in re.findall(r"(?:> |SITE_DATABASE=)([a-z.]+)", block)
    }
    assert made == {"users.json", "site.db"}
    ignored = (ROOT / ".gitignore").read_text().split()
    assert {"examples/users.json", "examples/site.db*"} <= set(ignored)


def test_django_guide_quotes_actual_database_settings() -> None:
    page = (ROOT / "docs" / "how-to" / "django.md").read_text(encoding="utf-8")
    (block,) = re.findall(r"```python\n(DATABASES.+?)```", page, re.DOTALL)
    assert textwrap.indent(block, "    ") in (EXAMPLES / "django_site" / "settings.py").read_text()
