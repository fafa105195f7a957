# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Elections` and the voting site share. It is private: only the site, which pins this version, may import it."""
