# SPDX-License-Identifier: GPL-3.0-or-later
"""Archiving an election, and purging its data."""
