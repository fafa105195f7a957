# SPDX-License-Identifier: GPL-3.0-or-later
"""Backing up a site into one encrypted file, and restoring it."""
