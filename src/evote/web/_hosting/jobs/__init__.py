# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs of the scheduler, one in each module."""
