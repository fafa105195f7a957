# SPDX-License-Identifier: GPL-3.0-or-later
"""Setting up an election: creating its folder, importing voters and candidates, checking and sealing."""
