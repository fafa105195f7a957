# SPDX-License-Identifier: GPL-3.0-or-later
"""Keys for several groups as releases up to 0.3.0 dealt them, with shares that are reduced modulo m' (KEY-15)."""

from __future__ import annotations

import tarfile
from contextlib import AbstractContextManager
from pathlib import Path
from unittest.mock import patch

from evote.manifest import Contest, Draft, Group, KeyPolicy, toy_draft
from support.folders import DATA_ONLY


def earlier_dealer() -> AbstractContextManager:
    """Deal as those releases did, within a block."""
    return patch("evote.keys.dealer._needs_integer_shares", return_value=False)


def unpack_exposed_keys(folder: Path) -> Path:
    """Unpack what `tests/released/44e14316/make_exposed_keys.py` stored."""
    with tarfile.open(Path(__file__).parents[1] / "released/44e14316/exposed-keys.tar.xz") as archive:
        archive.extractall(folder, **DATA_ONLY)
    return folder


def draft_with_groups(*shapes: tuple[int, int]) -> Draft:
    """Return a draft with one group for each (threshold, size). Member i of group g has the id `t<g>-<i>`."""
    groups = []
    for g, (threshold, size) in enumerate(shapes, 1):
        members = [
            {"index": i, "id": f"t{g}-{i}", "name": f"Trustee {g}.{i}", "role": "trustee"}
            for i in range(1, size + 1)
        ]
        groups.append(Group.make(id=f"g{g}", name=f"Group {g}", threshold=threshold, members=members))
    draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
    return draft.replace(policy=KeyPolicy.make(groups=groups, accept_disjoint_quorums=True))
