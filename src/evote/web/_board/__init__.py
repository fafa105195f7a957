# SPDX-License-Identifier: GPL-3.0-or-later
"""A `Board` behind the voters' and the trustees' web APIs, and the scheduler that their requests drive."""
