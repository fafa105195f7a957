# SPDX-License-Identifier: GPL-3.0-or-later
"""The record's files as values. `Board`, `BallotBox` and `Office` all build them here, and only store them."""
