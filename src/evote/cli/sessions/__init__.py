# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided sessions: `evote ceremony` and `evote tally`."""
