# SPDX-License-Identifier: GPL-3.0-or-later
"""Ports for the servers of tests, which no other test can take in the meantime."""

from __future__ import annotations

import atexit
import socket


def listening_socket() -> socket.socket:
    """Return a socket that listens on a free port of this machine. Connections wait until a server takes it over."""
    return socket.create_server(("127.0.0.1", 0), backlog=128)


def reserved_port() -> int:
    """Return a port for a program that binds its own socket, or that is stopped and started again.

    A placeholder stays bound until this process ends, so the system gives the port to nobody who asks for any free one.
    It never listens, so a server that sets SO_REUSEADDR, as all do, can bind the port beside it.
    """
    placeholder = socket.socket()
    atexit.register(placeholder.close)
    placeholder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    placeholder.bind(("", 0))  # macOS lets a second socket bind only a narrower address
    return placeholder.getsockname()[1]
