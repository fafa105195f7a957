# SPDX-License-Identifier: GPL-3.0-or-later
"""Voter accounts: two-factor sign-in, and recovery of a lost identifier."""
