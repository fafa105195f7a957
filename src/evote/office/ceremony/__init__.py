# SPDX-License-Identifier: GPL-3.0-or-later
"""The key ceremony in an election folder: dealing or distributed key generation, share files, the drill."""
