# SPDX-License-Identifier: GPL-3.0-or-later
"""Synthetic voters, a scripted bureau and timings, for demonstrations and benchmarks."""
