# SPDX-License-Identifier: GPL-3.0-or-later
"""A key that no machine ever had: three to nine people make it together, each on their own machine."""
