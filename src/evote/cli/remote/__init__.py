# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of a trustee whose election lives on a server."""
