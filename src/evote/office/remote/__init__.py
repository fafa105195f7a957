# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's side of an election whose trustees take part over a network, or whose key the server holds."""
