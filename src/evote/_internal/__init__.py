# SPDX-License-Identifier: GPL-3.0-or-later
"""Private modules that several packages share."""
