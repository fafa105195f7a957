# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating a vote, changing it before the opening, and its second round."""
