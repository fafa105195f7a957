# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk on the server, which runs an election by the clock, with remote trustees or a server-held key."""
