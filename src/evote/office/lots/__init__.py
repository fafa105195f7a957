# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing lots, for the order of the lists or to break a tie."""
