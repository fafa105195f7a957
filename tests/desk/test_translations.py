# SPDX-License-Identifier: GPL-3.0-or-later
"""Library messages that the desk uses must be in the library's French catalogue."""

from __future__ import annotations

import ast

from babel.messages.pofile import read_po

from evote.languages import CATALOGUES
from voting_site.serving.asset_digests import PACKAGE


def test_library_messages_used_by_desk_are_in_french_catalogue() -> None:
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
        if getattr(one.func, "id", "") in ("Phrase", "FaultsWithHeadings", "VerificationError")
        and isinstance(one.args[0], ast.Constant)
    }
    assert len(used) > 5
    assert not [one for one in used if one not in known]
