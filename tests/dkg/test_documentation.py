# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of the DKG and of the trust assumptions agrees with the code."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.crypto.replicated_sharing import AccessStructure
from evote.keys.dkg.cheater_identification import OpenedAttempt
from evote.keys.dkg.participant import DealMessages

DOCS = Path(__file__).parents[2] / "docs"


def page(name: str) -> str:
    return " ".join((DOCS / name).read_text().split())


@pytest.mark.parametrize(
    ("name", "of"),
    [
        ("limitations.md", "of"),
        ("../spec/circle.md", "of"),
        ("trustee-commands.md", "of"),
        ("fr/commandes-du-detenteur.md", "sur"),
    ],
)
def test_docs_state_that_half_of_an_even_number_of_dkg_participants_can_recover_key(
    name: str, of: str
) -> None:
    for size in (4, 6, 8):
        assert not AccessStructure(size).is_tolerated(range(1, size // 2 + 1))
        assert f"{size // 2} {of} {size}" in page(name)


def test_manual_lists_trusted_parties_and_primitives() -> None:
    parties = ("the recovery folder together with the backups", "committee's laptop", "dishonest dealer")
    primitives = ("Ed25519", "X25519", "SHAKE-256", "ChaCha20-Poly1305", "Argon2id", "HMAC-SHA-256")
    assert [one for one in parties if one not in page("limitations.md")] == []
    assert [one for one in primitives if one not in page("../proofs/security.md")] == []


@pytest.mark.parametrize(("kind", "file"), [(DealMessages, "sent.json"), (OpenedAttempt, "opened.json")])
def test_specification_lists_every_field_of_dkg_files(kind, file: str) -> None:
    table = (
        (DOCS.parent / "spec/circle.md")
        .read_text()
        .partition(f"| field of `ceremony/{file}`")[2]
        .partition("\n\n")[0]
    )
    assert [one for one in kind.model_fields if f"`{one}`" not in table] == []
