# SPDX-License-Identifier: GPL-3.0-or-later
"""The costly part of verifying: ballots, shared among processes and remembered in certificates."""
