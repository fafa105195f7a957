# SPDX-License-Identifier: GPL-3.0-or-later
"""From a table of people to the electoral roll, with or without rules of eligibility."""
