# SPDX-License-Identifier: GPL-3.0-or-later
"""`SqlBoard`: a board in SQLite, PostgreSQL or MariaDB. It lies outside `board`, which does no I/O."""
