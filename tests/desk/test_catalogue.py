# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk borrows texts from the library's catalogue."""

from __future__ import annotations

import ast

from babel.messages.pofile import read_po

from evote.languages import CATALOGUES
from voting_site.digests import PACKAGE


def test_the_librarys_texts_that_the_desk_uses_have_their_french() -> None:
    with (CATALOGUES / "fr" / "LC_MESSAGES" / "evote.po").open("rb") as file:
        known = read_po(file)
    calls = [
        node
        for path in (PACKAGE / "desk").rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Call)
    ]
    used = {
        one.args[0].value
        for one in calls
        if getattr(one.func, "id", "") in ("Phrase", "ModelFaults", "VerificationError")
        and isinstance(one.args[0], ast.Constant)
    }
    assert len(used) > 8
    assert not [one for one in used if one not in known]
