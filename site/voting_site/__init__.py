# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site of evote: pages, accounts and the election office, over one or more ballot boxes."""
