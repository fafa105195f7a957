# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections that the site serves: their ballot boxes and web APIs, and the tasks that watch them."""
