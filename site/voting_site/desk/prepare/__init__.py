# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages and forms on which an organiser prepares a draft, on the server or on the laptop."""
