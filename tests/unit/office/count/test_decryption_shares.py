# SPDX-License-Identifier: GPL-3.0-or-later
"""SHR-7: a decryption share declares whether it was made on the trustee's own machine."""

from __future__ import annotations

import pytest

from evote.errors import StateError
from evote.office.count.decryption_shares import machine_in_use
from evote.storage import MemoryStorage, StoragePath
from evote.storage.files import make_folder


@pytest.fixture
def folder() -> StoragePath:
    return StoragePath(MemoryStorage())


@pytest.mark.parametrize(
    ("office", "mode", "common", "machine"),
    [
        (False, "REAL", False, "own"),
        (False, "REAL", True, "common"),
        (True, "REAL", True, "common"),
        (True, "TEST", False, "common"),
    ],
)
def test_decryption_machine_counts_as_shared_in_office_folder_or_when_declared_shared(
    folder, office, mode, common, machine
) -> None:
    """SHR-7: the office's own machine serves several trustees."""
    if office:
        make_folder(folder / "private")
    assert machine_in_use(folder, mode, common=common) == machine


def test_real_election_decryption_on_office_machine_requires_shared_machine_flag(folder) -> None:
    make_folder(folder / "private")
    with pytest.raises(StateError) as refused:
        machine_in_use(folder, "REAL", common=False)
    assert refused.value.check == "SHR-7"
