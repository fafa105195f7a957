# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing CSV that is safe from formula injection."""

from evote._core.encoding.csv_writing import write_table

__all__ = ["write_table"]
