# SPDX-License-Identifier: GPL-3.0-or-later
"""Conformance suites for pytest, which an adapter to another database or storage must pass.

    from evote.testing import BoxStoreSuite, RegisterStoreSuite, StorageSuite

    class TestMyRegister(RegisterStoreSuite):
        @pytest.fixture
        def register(self): ...             # an empty register of yours; closed by you

    class TestMyBox(BoxStoreSuite):
        @pytest.fixture
        def box(self): ...                  # an empty box of yours

    class TestMyStorage(StorageSuite):
        @pytest.fixture
        def storage(self): ...              # an empty storage of yours

Spec: BOX-2, BOX-3, BOX-4, STO-1
"""

from evote.testing.box_store_conformance import BoxStoreSuite
from evote.testing.register_store_conformance import RegisterStoreSuite
from evote.testing.storage_conformance import StorageSuite

__all__ = ["BoxStoreSuite", "RegisterStoreSuite", "StorageSuite"]
