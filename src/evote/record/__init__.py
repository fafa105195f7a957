# SPDX-License-Identifier: GPL-3.0-or-later
"""Frozen types for every published file and for the ballot reference. No I/O.

Spec: REC
"""
