# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses, engines, settings and checks of durability, for both the ballot box and the board."""
