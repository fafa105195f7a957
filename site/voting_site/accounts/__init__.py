# SPDX-License-Identifier: GPL-3.0-or-later
"""Who voters are: signing in with two proofs, and getting a lost identifier back."""
