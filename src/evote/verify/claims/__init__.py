# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking against a record what somebody presents: an attendance proof, a voter's complaint or a proposed act."""
