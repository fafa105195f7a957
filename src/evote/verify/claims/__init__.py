# SPDX-License-Identifier: GPL-3.0-or-later
"""What somebody presents, checked against a record: attendance, a dispute, a proposed act."""
