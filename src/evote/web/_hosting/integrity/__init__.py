# SPDX-License-Identifier: GPL-3.0-or-later
"""The integrity checks of a served vote: their schedule, their findings, and what is remembered of them."""
