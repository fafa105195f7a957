# SPDX-License-Identifier: GPL-3.0-or-later
"""Witnesses of the log: their protocol, the server, and collecting their cosignatures."""
