# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading tables made in a spreadsheet, and writing tables that are safe to open in one.

Spec: BOX-1, MAN-16
"""
