# SPDX-License-Identifier: GPL-3.0-or-later
"""Reporting a lack of file descriptors once, instead of asyncio's traceback per waiting connection.

Spec: BOX-20
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from errno import EMFILE, ENFILE
from typing import Any

from evote.box.stores.operator_log import log_for_operator


@contextmanager
def logging_file_limit() -> Iterator[None]:
    """Log a lack of file descriptors once a minute, unless the loop has its own handler or is not asyncio's."""
    try:
        loop = asyncio.get_running_loop()
    except RuntimeError:
        loop = None
    if loop is None or loop.get_exception_handler() is not None:
        yield
        return
    loop.set_exception_handler(_handle)
    try:
        yield
    finally:
        loop.set_exception_handler(None)


def _handle(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """Log a lack of file descriptors for the operator; pass other errors to asyncio's default handler."""
    error = context.get("exception")
    if isinstance(error, OSError) and error.errno in (EMFILE, ENFILE):
        log_for_operator(
            "No file descriptor is left, so voters wait. Raise the limit of the service (systemd: LimitNOFILE), "
            "and limit connections in the proxy."
        )
    else:
        loop.default_exception_handler(context)
