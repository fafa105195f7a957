# SPDX-License-Identifier: GPL-3.0-or-later
"""Setting up an election: its folder, roll and lists, the check list, and the sealing."""
