# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's duties: what is due, what is checked first, and the use of the key share."""
