# SPDX-License-Identifier: GPL-3.0-or-later
"""What the pages say about the circle and about trust agrees with the code."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote.circle.blame import Opened
from evote.circle.seat import Sent
from evote.crypto.pieces import Circle

DOCS = Path(__file__).parents[2] / "docs"


def page(name: str) -> str:
    return " ".join((DOCS / name).read_text().split())


@pytest.mark.parametrize(
    ("name", "of"),
    [("limitations.md", "of"), ("spec/circle.md", "of"), ("how-to/circle.md", "of"), ("fr/cercle.md", "sur")],
)
def test_half_of_an_even_circle_is_said_to_be_enough(name: str, of: str) -> None:
    for size in (4, 6, 8):
        assert not Circle(size).is_tolerated(range(1, size // 2 + 1))
        assert f"{size // 2} {of} {size}" in page(name)


def test_the_limitations_name_all_that_is_trusted() -> None:
    parties = ("organiser who", "desk's laptop", "surrounding one real ballot")
    primitives = ("Ed25519", "X25519", "SHAKE-256", "ChaCha20-Poly1305", "Argon2id", "HMAC-SHA-256")
    assert [one for one in (*parties, *primitives) if one not in page("limitations.md")] == []


@pytest.mark.parametrize(("kind", "file"), [(Sent, "sent.json"), (Opened, "opened.json")])
def test_every_field_of_a_ceremony_file_is_specified(kind, file: str) -> None:
    table = (
        (DOCS / "spec/circle.md")
        .read_text()
        .partition(f"| field of `ceremony/{file}`")[2]
        .partition("\n\n")[0]
    )
    assert [one for one in kind.model_fields if f"`{one}`" not in table] == []
