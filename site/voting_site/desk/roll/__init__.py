# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's table of voters: reading the spreadsheet, and storing it as the roll."""
