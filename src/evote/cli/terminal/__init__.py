# SPDX-License-Identifier: GPL-3.0-or-later
"""What is said and asked at a terminal, in the reader's language."""
