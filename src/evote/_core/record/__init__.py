# SPDX-License-Identifier: GPL-3.0-or-later
"""Frozen types for every published file and for the ballot reference. Its public names are in `evote.record`.

Spec: REC
"""
