# SPDX-License-Identifier: GPL-3.0-or-later
"""Terminal input and output in the user's language."""
