# SPDX-License-Identifier: GPL-3.0-or-later
"""HAProxy before two servers, as in the example but without TLS, which browsers do not ask of localhost."""

from __future__ import annotations

import re
import socket
from collections.abc import Mapping

from support.ports import reserved_port
from support.standby.sandbox import EXAMPLES, Sandbox, example, require


class Balancer:
    """Serves `url` from whichever of `ports` has /readyz on its `health_ports`; `changes` edit the example."""

    def __init__(self, sandbox: Sandbox, changes: Mapping[str, str] | None = None) -> None:
        self.port = reserved_port()
        self.url = f"http://localhost:{self.port}"
        self.ports, self.health_ports = ({name: reserved_port() for name in "ab"} for _ in range(2))
        page = sandbox.write("waiting.http", (EXAMPLES / "waiting.http").read_text(encoding="utf-8"))
        local = {
            "user haproxy": "nbthread 1",
            "maxconn 32768": "no strict-limits\n    maxconn 4000",
            "maxconn 16384": "maxconn 2000",
            "127.0.0.1:4 ": f"127.0.0.1:{reserved_port()} ",
            "bind :80": f"bind 127.0.0.1:{self.port}",
            "bind :443 ssl crt /etc/ssl/private/vote.example.org.pem alpn h2,http/1.1": "",
            "http-request redirect scheme https code 301 unless { ssl_fc }": "",
            "/etc/haproxy/waiting.http": page,
            **{f"127.0.0.1:{port}": f"127.0.0.1:{reserved_port()}" for port in (8011, 8012)},
        }
        for number, (name, port) in enumerate(self.ports.items(), 1):
            local[f"192.0.2.{number}:8000 check port 8001"] = (
                f"127.0.0.1:{port} check port {self.health_ports[name]}"
            )
        file = sandbox.write(f"haproxy-{self.port}.cfg", example("haproxy.cfg", {**local, **(changes or {})}))
        self.program = sandbox.start("haproxy", require("haproxy"), "-db", "-f", file)
        sandbox.wait_until(self._listens)

    def is_down(self, name: str) -> bool:
        """Tell whether HAProxy has given up a server."""
        return re.findall(rf"Server site/{name} is (UP|DOWN)", self.program.log.read_text())[-1:] == ["DOWN"]

    def _listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0
