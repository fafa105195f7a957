# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the manual and check its links. `scripts/site.sh` and `scripts/wheel.sh` run this.

Sphinx reads a temporary copy of the sources, to which the full reference is added, so the clone stays as it is.
"""

from __future__ import annotations

import argparse
import re
import runpy
import shutil
import stat
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Callable
from pathlib import Path
from typing import Any
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

import paper
from checks import catalogue
from links import faults

ROOT = Path(__file__).resolve().parents[2]


def copy_sources(copy: Path) -> None:
    """Copy what the source archive holds, since a page may link to any of it."""
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    included = settings["tool"]["hatch"]["build"]["targets"]["sdist"]["include"]
    ignored = shutil.ignore_patterns(".*", "__pycache__", "node_modules")
    copy.mkdir()
    for name in ("pyproject.toml", *(path.removeprefix("/") for path in included)):
        if (ROOT / name).is_dir():
            shutil.copytree(ROOT / name, copy / name, ignore=ignored)
        else:
            shutil.copyfile(ROOT / name, copy / name)


def generator(name: str) -> dict[str, Any]:
    """Return the names of a script in `scripts/make`."""
    return runpy.run_path(str(ROOT / "scripts" / "make" / f"{name}.py"))


def rewrite(page: Path, change: Callable[[str], str]) -> None:
    """Replace the text of a page by what a function makes of it."""
    page.write_text(change(page.read_text(encoding="utf-8")), encoding="utf-8")


def add_generated_pages(copy: Path) -> None:
    """Add what is not committed: the reference, the catalogue of rules, the review's page and the lists of files."""
    for name, text in generator("reference")["full_pages"]().items():
        page = copy / "docs" / "reference" / name
        page.parent.mkdir(parents=True, exist_ok=True)
        page.write_text(text, encoding="utf-8")
    (copy / "spec" / "checks.md").write_text(catalogue(), encoding="utf-8")
    (copy / "spec" / "review.md").write_text(generator("tables")["review_page"](), encoding="utf-8")
    rewrite(copy / "proofs" / "README.md", generator("review")["with_lists"])


def with_pdf_link(page: str) -> str:
    """Put a link to the paper's PDF below the title of its page, in HTML, since Sphinx does not know that file."""
    link = '<p><a href="../paper.pdf">This paper as a PDF</a></p>'
    return re.sub(r"(?m)^# .*\n", rf"\g<0>\n{link}\n\n", page, count=1)


def build(manual: Path) -> None:
    """Write the manual into a folder, and exit on any warning or dead link."""
    with tempfile.TemporaryDirectory() as work:
        copy = Path(work, "sources").resolve()
        copy_sources(copy)
        add_generated_pages(copy)
        rewrite(copy / "proofs" / "paper.md", with_pdf_link)
        sphinx = [sys.executable, "-m", "sphinx", "-q", "-W", "--keep-going", "-c", "scripts/site"]
        command = [*sphinx, "-d", Path(work, "doctrees"), ".", manual]
        done = subprocess.run(command, cwd=copy, stderr=subprocess.PIPE, text=True, check=False)
    if done.returncode or done.stderr:
        sys.exit(done.stderr.replace(f"{copy}/", "") + "Sphinx could not build the manual cleanly.")
    paper.write_pdf(manual / "paper.pdf")
    if found := faults(manual):
        sys.exit("\n".join(["These addresses lead nowhere, or load a file from a third party:", *found]))


def pack(manual: Path, archive: Path) -> None:
    """Write a ZIP file that depends only on the names and contents of the files."""
    with ZipFile(archive, "w") as packed:
        for path in sorted(path for path in manual.rglob("*") if path.is_file()):
            entry = ZipInfo(f"{archive.stem}/{path.relative_to(manual).as_posix()}")  # dated 1980
            entry.external_attr = (stat.S_IFREG | 0o644) << 16
            packed.writestr(entry, path.read_bytes(), ZIP_DEFLATED)


def main() -> None:
    """Build the manual where the arguments say."""
    parser = argparse.ArgumentParser(description="Build the manual, and check its links.")
    parser.add_argument("folder", type=Path, help="a new folder for the manual")
    parser.add_argument("--zip", type=Path, help="also pack the manual into this file")
    arguments = parser.parse_args()
    build(arguments.folder.resolve())
    if arguments.zip:
        pack(arguments.folder, arguments.zip)


if __name__ == "__main__":
    main()
