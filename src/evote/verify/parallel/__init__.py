# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a log's ballots in parallel, and caching the results so that a later run can resume."""
