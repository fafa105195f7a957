# SPDX-License-Identifier: GPL-3.0-or-later
"""A shared folder's files, kept in PostgreSQL and on every server's disk."""
