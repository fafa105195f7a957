# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypted backups of served votes: their files, their schedule, and restoring them."""
