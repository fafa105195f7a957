# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's desk: a web interface to prepare, run and count an election."""
