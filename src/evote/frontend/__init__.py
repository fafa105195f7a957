# SPDX-License-Identifier: GPL-3.0-or-later
"""What only a front end needs, such as the voting site.

The modules are `drafts`, `tables`, `text`, `files`, `databases`, `commands` and `wizards`.
They define nothing, and load each name on first use. Released names also remain in their own packages.
"""
