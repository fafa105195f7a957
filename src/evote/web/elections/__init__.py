# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections`: votes inside another site, with their pages and their scheduler."""
