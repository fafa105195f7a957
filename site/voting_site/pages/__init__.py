# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages for voters and the public."""
