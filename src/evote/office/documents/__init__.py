# SPDX-License-Identifier: GPL-3.0-or-later
"""Minutes, candidate lists and results: as whole files, or as sentences and figures for your own pages."""
