# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.restore`. The rules that it shares with the site are in `_hosting.backup`."""
