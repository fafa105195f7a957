# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's desk: an election from the idea to the minutes, in a browser."""
