# SPDX-License-Identifier: GPL-3.0-or-later
"""A file of test vectors: accepted cases, and rejected ones that are one change away from them."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from vectors.library_outputs import ANSWERS

Place = Sequence[str | int]


@dataclass
class VectorFile:
    """A file while it is made.

    Attributes:
        name: Without `.json`; also what answers to it.
        about: What is given and what it gives, in a sentence or two.
        rules: Identifiers of the specification.
        shared: Further fields, with values that several cases name.
    """

    name: str
    about: str
    rules: tuple[str, ...]
    accepted: list[dict[str, Any]] = field(default_factory=list)
    rejected: list[dict[str, Any]] = field(default_factory=list)
    shared: dict[str, Any] = field(default_factory=dict)

    def accept(self, name: str, /, **given: Any) -> dict[str, Any]:
        """Add a case, and return what the library makes of it."""
        given = json.loads(json.dumps(given))  # tuples are lists
        gives = ANSWERS[self.name](given)
        self.accepted.append({"name": name, "given": given, "gives": gives})
        return gives

    def reject(self, check: str, change: str, at: Place, *value: Any) -> None:
        """Add a case that differs from the last accepted one in one value.

        Args:
            check: What must refuse it.
            change: In words.
            at: Where, below `given`.
            value: What stands there then; nothing: what stands there is taken away.
        """
        case = {"from": self.accepted[-1]["name"], "change": change, "at": list(at)}
        self.rejected.append({**case, **({"value": value[0]} if value else {}), "check": check})

    def to_text(self) -> str:
        """Return the file."""
        fields = {name: getattr(self, name) for name in ("about", "rules", "accepted", "rejected")}
        return json.dumps(fields | self.shared, indent=1, ensure_ascii=False) + "\n"
