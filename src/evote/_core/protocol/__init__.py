# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of keys, ballots and tallies that provers and verifiers share. No I/O."""
