# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided sessions: their steps, words and order. A `Front` decides only how to ask."""
