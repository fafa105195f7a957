# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django application in whose admin staff create and correct votes."""
