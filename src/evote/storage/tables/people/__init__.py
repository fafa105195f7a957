# SPDX-License-Identifier: GPL-3.0-or-later
"""The one reader of people: where their table ends, what their names are, who is a double, which line is nobody."""
