# SPDX-License-Identifier: GPL-3.0-or-later
"""The count in an election folder: sums, decryption shares, results, ties and minutes."""
