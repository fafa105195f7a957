# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's folder: its record and log, its pending acts, its journal and its markers."""
