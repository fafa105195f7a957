# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk as a standalone program on the bureau's laptop, which needs no network."""
