# SPDX-License-Identifier: GPL-3.0-or-later
"""A model of the order in which trustees sign and decrypt. Begin with its README.md."""
