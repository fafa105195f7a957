# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers of what organisers write. Each takes a file and a draft, returns what it understood, and stores nothing."""
