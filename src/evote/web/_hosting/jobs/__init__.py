# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs of the clock, one in each module."""
