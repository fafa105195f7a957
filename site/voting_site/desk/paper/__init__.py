# SPDX-License-Identifier: GPL-3.0-or-later
"""Entering the count of the paper ballots, on the server and on the laptop."""
