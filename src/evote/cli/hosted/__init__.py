# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands for a vote in a site's database. They load `evote.web` only when they need it."""
