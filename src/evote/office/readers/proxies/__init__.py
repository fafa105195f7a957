# SPDX-License-Identifier: GPL-3.0-or-later
"""From a table of proxies to the voters who give and hold them."""
