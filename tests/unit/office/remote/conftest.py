# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests of hosted elections start from copies of one that is built once."""

from support.hosted_stages import hosted_at

__all__ = ["hosted_at"]
