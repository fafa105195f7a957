# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' sign-in: two factors, passkeys or OpenID Connect, sessions, and recovery of a lost identifier."""
