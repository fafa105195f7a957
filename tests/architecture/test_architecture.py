# SPDX-License-Identifier: GPL-3.0-or-later
"""The house keeps its rules: rooms, doors, names, identifiers."""

from __future__ import annotations

import ast
import hashlib
import re
import subprocess
import sys
from pathlib import Path

import evote
from evote.record.layout import README_TEXT

ROOT = Path(__file__).parents[2]
SOURCES = sorted((ROOT / "src" / "evote").rglob("*.py"))


def test_rooms_import_downwards_only() -> None:
    script = "from importlinter.cli import lint_imports; raise SystemExit(lint_imports())"
    run = subprocess.run(
        [sys.executable, "-c", script], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stdout
    assert "0 broken" in run.stdout


def test_the_verifier_loads_nothing_that_encrypts_decrypts_or_votes() -> None:
    script = "import sys, evote.verify; print(*sorted(sys.modules))"
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    loaded = set(run.stdout.split())
    assert "evote.verify" in loaded
    assert not loaded & {
        "evote.keys",
        "evote.ballot",
        "evote.tally",
        "evote.box",
        "evote.cli",
        "phe",
        "click",
        "sqlite3",
    }


def test_the_public_names_are_there_and_few() -> None:
    assert len(evote.__all__) <= 45
    assert dir(evote) == sorted(evote.__all__)
    for name in evote.__all__:
        assert getattr(evote, name).__doc__


def test_sources_hold_no_assert_and_name_their_licence() -> None:
    for path in SOURCES:
        text = path.read_text(encoding="utf-8")
        assert text.startswith("# SPDX-License-Identifier: GPL-3.0-or-later\n"), path
        assert not [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Assert)], path
        assert text.count("\n") <= 400, path


def test_public_functions_have_docstrings() -> None:
    for path in SOURCES:
        for node in ast.parse(path.read_text(encoding="utf-8")).body:
            if isinstance(node, ast.FunctionDef | ast.ClassDef) and not node.name.startswith("_"):
                assert ast.get_docstring(node), f"{path}: {node.name}"


def specification() -> tuple[str, str]:
    """Return the catalogue of checks, and all the rest of the specification."""
    pages = "\n".join(
        page.read_text(encoding="utf-8") for page in sorted((ROOT / "docs" / "spec").glob("*.md"))
    )
    before, _, after = pages.partition("## Catalogue of checks")
    tables, end, rest = after.partition("\n## ")
    return tables, before + end + rest


def catalogue() -> list[str]:
    """Return every identifier of the catalogue of checks, as often as it stands there."""
    found: list[str] = []
    for cell in re.findall(r"^\| ([A-Z]{3}-\d[^|]*) \|", specification()[0], re.MULTILINE):
        names = re.findall(r"[A-Z]{3}-\d+", cell)
        if " to " in cell:
            prefix, (first, last) = names[0][:4], (int(name[4:]) for name in names)
            names = [f"{prefix}{number}" for number in range(first, last + 1)]
        found += names
    return found


def test_the_catalogue_holds_every_check_of_the_code_once_and_no_other() -> None:
    raised: set[str] = set()
    for path in SOURCES:
        raised |= set(re.findall(r'"([A-Z]{3}-\d+)"', path.read_text(encoding="utf-8")))
    assert len(raised) > 60
    assert sorted(raised) == sorted(catalogue())


def test_every_rule_is_specified_and_defined_once() -> None:
    """A rule of its own is a heading, or bold at the beginning of a paragraph."""
    rules = specification()[1]
    assert set(catalogue()) <= set(re.findall(r"[A-Z]{3}-\d+", rules))
    defined = re.findall(r"^(?:###? |\*\*)([A-Z]{3}-\d+) ", rules, re.MULTILINE)
    assert len(defined) > 60
    assert sorted(defined) == sorted(set(defined))


def test_the_specification_holds_the_note_to_the_reader_byte_for_byte() -> None:
    """REC-5: who writes a verifier has nothing but the pages."""
    page = (ROOT / "docs" / "spec" / "record.md").read_text(encoding="utf-8")
    annex = page.partition("## Annex: README.txt\n")[2]
    assert annex.partition("```text\n")[2].partition("```")[0].encode() == README_TEXT
    assert hashlib.sha256(README_TEXT).hexdigest() in annex


def test_the_specification_names_every_domain_of_a_hash() -> None:
    """FS-2: its two tables are complete."""
    page = (ROOT / "docs" / "spec" / "transcript.md").read_text(encoding="utf-8")
    used = {
        domain
        for path in SOURCES
        for domain in re.findall(r'(?<!b)"evote/v1/([a-z-]+)"', path.read_text(encoding="utf-8"))
    }
    assert len(used) > 20
    assert used == set(re.findall(r"`(?:evote/v1|…)/([a-z-]+)`", page)) - {"example"}


def test_no_document_carries_keys_or_bases_of_its_own() -> None:
    """A45: verification keys and bases are derived; a proof that brought its own would verify anything."""
    from evote.record.ballot import Ballot, BallotProof
    from evote.record.keys import ProvenShare
    from evote.record.tally import DecryptionShare, Result

    assert set(BallotProof.model_fields) == {"a", "e", "z"}
    assert set(ProvenShare.model_fields) == {"share", "value_commitment", "key_commitment", "response"}
    fields = {name for kind in (Ballot, DecryptionShare, Result) for name in kind.model_fields}
    assert fields == {
        "type", "version", "election", "contest", "unit", "weight", "ciphertext", "proof",
        "closing_size", "closing_root", "trustee", "machine", "proven", "signature", "value", "nonce", "counts",
    }  # fmt: skip


def test_texts_for_people_are_literals_that_a_catalogue_can_hold() -> None:
    """LNG-1: no f-string or computed string is given where a text for people is due."""
    run = subprocess.run(
        [sys.executable, "scripts/make/catalogues.py", "--faults"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stderr


def test_examples_and_benchmarks_do_not_reach_into_the_command_line() -> None:
    files = [*(ROOT / "examples").rglob("*.py"), *(ROOT / "benchmarks").rglob("*.py")]
    assert not [path for path in files if "from evote.cli" in path.read_text(encoding="utf-8")]


def test_every_room_is_on_the_map() -> None:
    page, source = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8"), ROOT / "src" / "evote"
    rooms = {door.parent.relative_to(source).as_posix() for door in source.glob("*/**/__init__.py")}
    assert rooms == set(re.findall(r"(?m)^\| `([a-z/]+)/` \|", page))
