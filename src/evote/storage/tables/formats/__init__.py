# SPDX-License-Identifier: GPL-3.0-or-later
"""One reader for each file format of a table; each gives rows of text."""
