# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk as a program of its own, on a machine that needs no network."""
