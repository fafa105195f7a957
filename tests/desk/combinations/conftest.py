# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets pytest explain the assertions of the modules that hold and check an election."""

import pytest

pytest.register_assert_rewrite("desk.combinations")
