# SPDX-License-Identifier: GPL-3.0-or-later
"""Compresses pages with gzip. The style sheet, which is most of each page, is compressed only once."""

from __future__ import annotations

import secrets
import struct
import zlib
from functools import cache
from typing import Final

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.middleware.gzip import GZipMiddleware, re_accepts_gzip
from django.utils.cache import patch_vary_headers

from evote.web._hosting.screens.assets import style_sheet

_HEADER: Final = b"\x1f\x8b\x08\x08\0\0\0\0\0\xff"  # RFC 1952: deflate, a file name follows, no time


class PageCompression(GZipMiddleware):
    """Django's middleware, with a shorter way for a page that holds the style sheet."""

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        """Compress the response if the browser accepts that."""
        if (
            not isinstance(response, HttpResponse)
            or response.has_header("Content-Encoding")
            or response.has_header("ETag")
            or not re_accepts_gzip.search(request.META.get("HTTP_ACCEPT_ENCODING", ""))
        ):
            return super().process_response(request, response)
        page, (sheet, deflated_sheet) = response.content, _sheet(settings.ACCENT)
        before, tag, rest = page.partition(b"<style>")
        if not rest.startswith(sheet):
            return super().process_response(request, response)
        name = b"a" * secrets.randbelow(self.max_random_bytes) + b"\0"  # as Django pads against BREACH
        blocks = _deflate(before + tag) + deflated_sheet + _deflate(rest[len(sheet) :], zlib.Z_FINISH)
        response.content = _HEADER + name + blocks + struct.pack("<II", zlib.crc32(page), len(page))
        response["Content-Length"], response["Content-Encoding"] = len(response.content), "gzip"
        patch_vary_headers(response, ["Accept-Encoding"])
        return response


@cache
def _sheet(accent: str) -> tuple[bytes, bytes]:
    sheet = style_sheet(accent).encode()
    return sheet, _deflate(sheet)


def _deflate(data: bytes, ending: int = zlib.Z_FULL_FLUSH) -> bytes:
    """Return deflate blocks that end at a whole byte and refer to nothing before them, so that they can be joined."""
    compressor = zlib.compressobj(wbits=-zlib.MAX_WBITS)
    return compressor.compress(data) + compressor.flush(ending)
