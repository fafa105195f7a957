# SPDX-License-Identifier: GPL-3.0-or-later
"""Organisers' accounts: inviting and removing them, their recovery codes, and resetting them."""
