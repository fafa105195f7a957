# SPDX-License-Identifier: GPL-3.0-or-later
"""Motions and the headings of offices, as they are typed or pasted from an agenda."""
