# SPDX-License-Identifier: GPL-3.0-or-later
"""The votes of an `Elections` that was given a database's address. `Office` prepares each, and a board runs it."""
