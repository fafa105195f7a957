# SPDX-License-Identifier: GPL-3.0-or-later
"""Bytes as they stand in headers and files.

Spec: ENC
"""

from evote._core.encoding.base64url import decode_base64url

__all__ = ["decode_base64url"]
