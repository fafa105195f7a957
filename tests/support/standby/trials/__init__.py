# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults at every commit and file change of a site with a standby. tests/README.md describes them."""
