# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-4, BRD-5, MAN-8: character tables agree across implementations and Python versions."""

from __future__ import annotations

import hashlib
import runpy
import unicodedata
from pathlib import Path

import pytest

from evote._core.encoding.allowed_characters import EMOJI, HIDDEN, JOINING, SPACES
from evote._core.manifest.trustee_threshold_policy import Member, _person
from support.second_verifier import SECOND

ROOT = Path(__file__).parents[4]


@pytest.mark.e2e
def test_character_tables_match_unicode_14() -> None:
    made = runpy.run_path(str(ROOT / "scripts" / "make" / "characters.py"))
    if unicodedata.unidata_version != made["VERSION"]:
        pytest.skip("Python 3.11 alone has this version of Unicode")
    assert (made["table"](made["HIDDEN"]), made["table"](made["SPACES"])) == (HIDDEN, SPACES)


def test_character_tables_match_across_implementations_and_specification() -> None:
    assert (SECOND.HIDDEN, SECOND.SPACES) == (HIDDEN, SPACES)
    client = (ROOT / "clients" / "js" / "src" / "characters.js").read_text(encoding="utf-8")
    assert f'SPACES = "{SPACES}";' in client
    encoding, board = ((ROOT / "spec" / page).read_text() for page in ("encoding.md", "board.md"))
    assert (SECOND.JOINING, SECOND.EMOJI) == (JOINING, EMOJI)
    for table in (HIDDEN, JOINING, EMOJI):
        assert table in " ".join(encoding.split())
        assert f'"{table}";' in client.replace('" +\n  "', "")
    assert f"({SPACES.replace(' ', ', ')})" in board.replace("\n", " ").replace("in hexadecimal ", "")


def test_name_normalisation_matches_second_verifier_and_pinned_digest() -> None:
    known = hashlib.sha256()
    for code in (*range(0xD800), *range(0xE000, 0x20000)):
        name = f"É{chr(code)}a Œ"
        person = SECOND.person(name)
        if code % 16 == 0:
            assert _person(Member.model_construct(name=name)) == person
        known.update(" ".join(person).encode())
    assert known.hexdigest() == "93f3da4e44735eefeb8e35dc18392a139d68a6f6480203e3deeb4cfd5de2b806"
