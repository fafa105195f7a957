# SPDX-License-Identifier: GPL-3.0-or-later
"""Architecture rules: import layers, public names, rule identifiers and generated pages."""

from __future__ import annotations

import ast
import hashlib
import re
import subprocess
import sys
from graphlib import TopologicalSorter
from pathlib import Path

import grimp
import pytest

import evote
from evote._core.record.paths import README_TEXT
from support.sources import nodes_where

ROOT = Path(__file__).parents[2]
SOURCES = sorted((ROOT / "src" / "evote").rglob("*.py"))


def loaded_by(program: str) -> set[str]:
    """Return the modules of a fresh process. The import contracts cannot see what a parent's `__init__.py` loads."""
    script = f"{program}\nimport sys\nprint(*sys.modules)"
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    return set(run.stdout.splitlines()[-1].split())


@pytest.mark.smoke
def test_board_loads_no_storage_office_or_database() -> None:
    loaded = loaded_by("from evote import Board\nfrom evote.board import Board")
    assert "evote.board.api" in loaded
    assert not loaded & {
        "evote.storage",
        "evote.office",
        "sqlalchemy",
        "sqlite3",
    }


@pytest.mark.smoke
def test_trustee_device_loads_no_other_ballot_box_spreadsheet_or_http_client() -> None:
    loaded = loaded_by("from evote import TrusteeDevice")
    assert "evote.office.trustee.duties" in loaded
    unwanted = (
        "office.box.service",
        "office.box.stores",
        "office.remote_client",
        "storage.tables.reading",
        "storage.election.http_fetch",
    )
    assert not loaded & {f"evote.{name}" for name in unwanted}


@pytest.mark.smoke
def test_verifier_imports_no_encryption_decryption_or_voting_module() -> None:
    loaded = loaded_by("import evote.verify")
    assert "evote.verify" in loaded
    assert not loaded & {
        "evote.keys",
        "evote.ballot",
        "evote.tally",
        "evote.office",
        "evote.cli",
        "phe",
        "click",
        "sqlite3",
    }


def test_only_the_builders_make_an_opening_closing_minutes_act_or_end() -> None:
    made = re.compile(r"\b(Opening|Closing|MinutesAct|End)\.make\(")
    makers = [path for path in SOURCES if made.search(path.read_text(encoding="utf-8"))]
    assert makers == [ROOT / "src" / "evote" / "_core" / "protocol" / "record_building" / "acts.py"]


def test_public_names_are_exported_and_documented() -> None:
    assert dir(evote) == sorted(evote.__all__)
    for name in evote.__all__:
        assert getattr(evote, name).__doc__


def test_sources_have_licence_header_and_no_assert() -> None:
    for path in SOURCES:
        text = path.read_text(encoding="utf-8")
        assert text.startswith("# SPDX-License-Identifier: GPL-3.0-or-later\n"), path
    assert [path for path, node in nodes_where(r"\bassert\b") if isinstance(node, ast.Assert)] == []


def test_public_functions_have_docstrings() -> None:
    for path in SOURCES:
        for node in ast.parse(path.read_text(encoding="utf-8")).body:
            if isinstance(node, ast.FunctionDef | ast.ClassDef) and not node.name.startswith("_"):
                is_overload = "overload" in map(ast.unparse, node.decorator_list)
                assert is_overload or ast.get_docstring(node), f"{path}: {node.name}"


def test_no_rule_is_defined_twice() -> None:
    """A rule of its own is a heading, or bold at the beginning of a paragraph.

    `tests/unit/verify/test_rules.py` demands that each rule has a definition, or else is explained by the sources.
    """
    rules = "\n".join(page.read_text(encoding="utf-8") for page in (ROOT / "spec").glob("*.md"))
    defined = re.findall(r"^(?:###? |\*\*)([A-Z]{3}-\d+)[ .]", rules, re.MULTILINE)
    assert len(defined) > 60
    assert sorted(defined) == sorted(set(defined))


def test_specification_quotes_record_readme_byte_for_byte() -> None:
    """REC-5: who writes a verifier has nothing but the pages."""
    page = (ROOT / "spec" / "record.md").read_text(encoding="utf-8")
    annex = page.partition("## Annex: README.txt\n")[2]
    assert annex.partition("```text\n")[2].partition("```")[0].encode() == README_TEXT
    assert hashlib.sha256(README_TEXT).hexdigest() in annex


def test_specification_lists_every_hash_domain_separator() -> None:
    """FS-2: its two tables are complete."""
    page = (ROOT / "spec" / "transcript.md").read_text(encoding="utf-8")
    used = {
        domain
        for path in (*SOURCES, *(ROOT / "clients" / "js" / "trustee").rglob("*.js"))
        for domain in re.findall(r'(?<!b)"evote/v1/([a-z-]+)"', path.read_text(encoding="utf-8"))
    }
    assert len(used) > 20
    assert used == set(re.findall(r"`(?:evote/v1|…)/([a-z-]+)`", page)) - {"example"}


def test_ballot_and_tally_documents_have_no_field_for_proof_verification_keys() -> None:
    """A45: verification keys and bases are derived; a proof that brought its own would verify anything."""
    from evote._core.record.ballot import Ballot, BallotProof
    from evote._core.record.keys import ProvenShare
    from evote._core.record.tally import DecryptionShare, Result

    assert set(BallotProof.model_fields) == {"a", "e", "z"}
    assert set(ProvenShare.model_fields) == {"share", "value_commitment", "key_commitment", "response"}
    fields = {name for kind in (Ballot, DecryptionShare, Result) for name in kind.model_fields}
    assert fields == {
        "type", "version", "election", "contest", "unit", "weight", "ciphertext", "ciphertexts", "proof",
        "closing_size", "closing_root", "trustee", "machine", "proven", "signature", "value", "nonce", "counts",
    }  # fmt: skip


def test_every_package_says_what_it_is_for() -> None:
    for path in SOURCES:
        if path.name == "__init__.py":
            assert ast.get_docstring(ast.parse(path.read_text(encoding="utf-8"))), path


def test_examples_and_scripts_do_not_import_cli_internals() -> None:
    """Within `src`, the layers of `lint-imports` see to it."""
    for folder in ("examples", "benchmarks", "scripts", "tools"):
        for path in (ROOT / folder).rglob("*.py"):
            assert not re.search(
                r"evote\.cli(\.| import (?!main$))", path.read_text(encoding="utf-8"), re.MULTILINE
            ), path


@pytest.mark.parametrize("package", ["evote", "voting_site"])
def test_package_has_no_import_cycles(package: str) -> None:
    graph = grimp.build_graph(package, exclude_type_checking_imports=True, cache_dir=None)
    order = TopologicalSorter({one: graph.find_modules_directly_imported_by(one) for one in graph.modules})
    assert set(order.static_order()) == graph.modules


@pytest.mark.smoke
@pytest.mark.parametrize("language", ["en", "fr"])
def test_cli_help_imports_no_third_party_package_except_click(language: str) -> None:
    script = """import sys
before = set(sys.modules)
from evote.__main__ import main
try:
    main()
finally:
    print(*{name.partition(".")[0] for name in set(sys.modules) - before}, file=sys.stderr)"""
    run = subprocess.run(
        [sys.executable, "-c", script, "--lang", language, "--help"],
        capture_output=True,
        text=True,
        check=True,
    )
    loaded = {name for name in run.stderr.split() if not name.startswith("_sysconfigdata")}
    assert "ceremony" in run.stdout
    assert loaded - sys.stdlib_module_names == {"click", "evote"}
    assert not loaded & {"sqlite3", "ssl"}
