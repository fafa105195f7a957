# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends what is in the outbox, in the background."""
