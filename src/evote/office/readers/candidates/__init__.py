# SPDX-License-Identifier: GPL-3.0-or-later
"""From a table of candidates to the contests and lists of a draft."""
