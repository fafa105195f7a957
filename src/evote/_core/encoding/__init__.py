# SPDX-License-Identifier: GPL-3.0-or-later
"""Canonical bytes: JSON of published objects and fixed-width integers.

The format is JSON because a record must be readable in thirty years, and by a program that someone writes in an
afternoon. Every language and browser has a JSON parser, and parsing costs about a twentieth as much as verifying.

Spec: ENC
"""
