# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells an operator whether the site works: `/readyz`, `/metrics`, and emails about the server itself."""
