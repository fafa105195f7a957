# SPDX-License-Identifier: GPL-3.0-or-later
"""Synthetic voters, a scripted committee and timings, for demonstrations and benchmarks."""
