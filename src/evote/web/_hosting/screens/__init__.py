# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter's screens: their templates, scripts and styles, and what they say in the reader's language."""
