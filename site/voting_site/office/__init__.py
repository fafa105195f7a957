# SPDX-License-Identifier: GPL-3.0-or-later
"""The election office: pages for the bureau and the help desk, and importing and correcting accounts."""
