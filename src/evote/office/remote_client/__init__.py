# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's side of an election that lives on a server: the HTTP client, the local copy and the key meeting."""
