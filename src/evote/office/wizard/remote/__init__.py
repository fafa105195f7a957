# SPDX-License-Identifier: GPL-3.0-or-later
"""Guided sessions for an election that lives on a server: at the committee's laptop, or for one trustee."""
