# SPDX-License-Identifier: GPL-3.0-or-later
"""Three etcd members, and the four databases on two PostgreSQL nodes under Patroni, with TLS and passwords."""

from __future__ import annotations

import base64
import secrets
import ssl
from contextlib import suppress
from pathlib import Path

import httpx
import psycopg

from support.ports import reserved_port
from support.postgres import require_programs
from support.standby.sandbox import Program, Sandbox, example, guide_commands, require

NODES = ("a", "b")
DATABASES = ("evote_site", "evote_register", "evote_box", "evote_files")
"""Each is also the name of its owner, and of its service."""
_ADDRESSES = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3"}
_ETCD, _PEER, _PATRONI, _POSTGRESQL = 2379, 2380, 8008, 5432


class Databases:
    """Returns once the standby is synchronous.

    `quick` shortens Patroni's cycle to its minimum, one second, and makes connections cheap: no TLS, and MD5 passwords.

    Attributes:
        nodes: Patroni with its PostgreSQL, by name.
        etcd: The members, by name.
        ports: Of PostgreSQL, by node.
        service_file: For PGSERVICEFILE.
    """

    def __init__(self, sandbox: Sandbox, *, quick: bool = False) -> None:
        self._sandbox, self._quick, self._password = sandbox, quick, f"p{secrets.token_hex(16)}"
        self._ports = {
            (name, port): reserved_port()
            for name in _ADDRESSES
            for port in (_ETCD, _PEER, _PATRONI, _POSTGRESQL)
        }
        self.ports = {name: self._ports[name, _POSTGRESQL] for name in NODES}
        self._patroni = sandbox.readable_copy(Path(require("patroni")).parents[1])
        self._http = sandbox.enter_context(httpx.Client(verify=self._certify(), trust_env=False, timeout=3))
        self.etcd = {name: self._start_etcd(name) for name in _ADDRESSES}
        sandbox.wait_until(lambda: all(self._answers(name, _ETCD, "health") for name in self.etcd))
        self.nodes = {"a": self._start_patroni("a")}
        self.primary()
        self.nodes["b"] = self._start_patroni("b")
        self._create_databases()
        self.wait_for_standby()
        self.sql("CHECKPOINT")  # or a killed node would replay all this
        local = {
            "192.0.2.1,192.0.2.2": "127.0.0.1,127.0.0.1",
            "5432,5432": "{a},{b}".format(**self.ports),
            "PASSWORD_OF_": self._password,
            "/etc/evote/tls": sandbox.folder,
        } | ({"verify-full": "disable\ngssencmode=disable"} if quick else {})
        self.service_file = sandbox.write("pg_service.conf", example("pg_service.conf", local))

    def _certify(self) -> ssl.SSLContext:
        """Make the certificates as the guide does. All machines have the same address here, and so share one."""
        local = {
            " ".join(_ADDRESSES.values()): "127.0.0.1",
            "IP:$ip": "IP:$ip,DNS:localhost",  # by this name Patroni reaches a PostgreSQL on loopback
            "$ip.key": "host.key",
            "$ip.pem": "host.pem",
        }
        self._sandbox.run(guide_commands("openssl", local))
        folder = self._sandbox.folder
        context = ssl.create_default_context(cafile=folder / "ca.pem")
        context.verify_flags |= ssl.VERIFY_X509_STRICT  # as Patroni verifies from Python 3.13
        context.load_cert_chain(folder / "host.pem", folder / "host.key")
        return context

    def _create_databases(self) -> None:
        """Run the guide's commands, and type each password twice."""
        typing = f"printf '%s\\n' {self._password}$name {self._password}$name"
        self._sandbox.run(
            guide_commands("createuser", {"createuser": f"{typing} | createuser"}),
            PATH=str(require_programs()),
            PGHOST="127.0.0.1",
            PGPORT=str(self.ports[self.primary()]),
            PGUSER="postgres",
            PGPASSWORD=f"{self._password}postgres",
            PGOPTIONS=f"-c password_encryption={'md5' if self._quick else 'scram-sha-256'}",
        )

    def etcd_health(self) -> str:
        """Return what the guide's check of all etcd members prints; it fails unless all are healthy."""
        require("etcdctl")
        local = {"192.0.2.1:2379": self._at("a", _ETCD), "/etc/evote/tls": self._sandbox.folder}
        return self._sandbox.run(guide_commands("endpoint health", local))

    def _at(self, name: str, port: int) -> str:
        return f"127.0.0.1:{self._ports[name, port]}"

    def _common(self, name: str, port: int) -> dict[str, object]:
        members = {f"{address}:{port}": self._at(member, port) for member, address in _ADDRESSES.items()}
        return members | {"name: a": f"name: {name}", "/etc/evote/tls": self._sandbox.folder}

    def _start_etcd(self, name: str) -> Program:
        local = {f" https://192.0.2.1:{port}": f" https://{self._at(name, port)}" for port in (_ETCD, _PEER)}
        local |= self._common(name, _PEER) | {"/var/lib/etcd/evote": f"etcd-{name}"}
        file = self._sandbox.write(f"etcd-{name}.yml", example("etcd.yml", local))
        return self._sandbox.start(f"etcd-{name}", require("etcd"), "--config-file", file)

    def _start_patroni(self, name: str) -> Program:
        local = self._common(name, _ETCD) | {
            **{f"192.0.2.1:{port}": self._at(name, port) for port in (_PATRONI, _POSTGRESQL)},
            "192.0.2.0/24": "127.0.0.1/32",
            "mode: automatic": 'mode: "off"',  # a watchdog would reset this machine
            "loop_wait: 2": f"loop_wait: {1 if self._quick else 2}",
            "max_connections: 200": "max_connections: 400",  # trials run several sites
            "/usr/lib/postgresql/15/bin": require_programs(),
            "/var/lib/postgresql/evote": self._sandbox.folder / f"postgresql-{name}",
            "/var/run/postgresql": '""\n    dynamic_shared_memory_type: mmap',  # nothing outside the folder
            "PASSWORD_OF_": self._password,
        }
        if self._quick:
            local |= {"verify-full": "disable", "hostssl": "host", "scram-sha-256": "md5"}
        file = self._sandbox.write(f"patroni-{name}.yml", example("patroni.yml", local))
        programs = self._patroni / "bin"  # the script's first line names the original's interpreter
        return self._sandbox.start(f"patroni-{name}", programs / "python", programs / "patroni", file)

    def _answers(self, name: str, port: int, path: str) -> bool:
        with suppress(httpx.TransportError):
            return self._http.get(f"https://{self._at(name, port)}/{path}").is_success
        return False

    def _wait_for(self, role: str) -> str:
        return self._sandbox.wait_until(
            lambda: next((name for name in self.nodes if self._answers(name, _PATRONI, role)), "")
        )

    def primary(self) -> str:
        """Wait until a node accepts writes, and return its name."""

        def writable() -> str:
            name = self._wait_for("primary")  # it has the leader's key, but may not be promoted yet
            with suppress(psycopg.OperationalError), self.connect(name) as connection:
                return "" if connection.execute("SELECT pg_is_in_recovery()").fetchone()[0] else name
            return ""

        return self._sandbox.wait_until(writable)

    def wait_for_standby(self) -> str:
        """Wait until a node is synchronous and Patroni would promote it, and return its name."""
        self._sandbox.wait_until(
            lambda: (
                self._wait_for("synchronous")
                and self.sql("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'")
            )
        )
        return self._wait_for("synchronous")

    def connect(self, node: str, database: str = "postgres") -> psycopg.Connection:
        """Connect as the superuser."""
        address = f"postgresql://postgres:{self._password}postgres@127.0.0.1:{self.ports[node]}/{database}"
        return psycopg.connect(address, autocommit=True, connect_timeout=10)

    def sql(self, *statements: str, database: str = "postgres") -> list[tuple]:
        """Run statements on the primary, and return the rows of the last."""
        with self.connect(self.primary(), database) as connection:
            *_, last = map(connection.execute, statements)
            return last.fetchall() if last.description else []

    def url(self, database: str) -> str:
        """Return a database's URL for `Office.use_stores`."""
        hosts = "&".join(f"host=127.0.0.1:{port}" for port in self.ports.values())
        account = f"{database}:{self._password}{database}"
        return f"postgresql+psycopg://{account}@/{database}?{hosts}&target_session_attrs=read-write"

    def empty(self) -> None:
        """Make the four databases afresh."""
        for name in DATABASES:
            self.sql(
                f"DROP DATABASE IF EXISTS {name} WITH (FORCE)",
                f"CREATE DATABASE {name} OWNER {name}",
                f"REVOKE CONNECT ON DATABASE {name} FROM PUBLIC",
            )
        self.sql("CHECKPOINT")  # or a killed node would replay all this

    def flush(self) -> None:
        """Have both nodes write all that is committed to their tables' files."""
        ((position,),) = self.sql("CHECKPOINT", "SELECT pg_current_wal_flush_lsn()::text")
        with self.connect(self.wait_for_standby()) as standby:
            has_replayed = f"SELECT pg_last_wal_replay_lsn() >= '{position}'"
            self._sandbox.wait_until(lambda: standby.execute(has_replayed).fetchone()[0])
            standby.execute("CHECKPOINT")

    def kill(self, name: str) -> None:
        """Kill a machine's PostgreSQL, Patroni and etcd. Patroni finds out by itself."""
        self.nodes[name].kill()
        self.etcd[name].kill()

    def fail_over(self) -> str:
        """Kill the primary, and delete its key instead of waiting until that expires. Return the node to `rejoin`."""
        old = self.primary()
        self.nodes[old].kill()
        key = {"key": base64.b64encode(b"/service/evote/leader").decode()}
        self._http.post(
            f"https://{self._at('c', _ETCD)}/v3/kv/deleterange", json=key, timeout=60
        ).raise_for_status()
        self.primary()
        return old

    def switch_over(self) -> None:
        """Have Patroni swap the roles, with a clean shutdown. The old primary rejoins by itself."""
        roles = {"candidate": self.wait_for_standby(), "leader": self.primary()}
        address = f"https://{self._at(roles['leader'], _PATRONI)}/switchover"
        answer = self._http.post(address, json=roles, timeout=120)
        assert answer.is_success or "status unknown" in answer.text, answer.text
        self._sandbox.wait_until(lambda: self.primary() == roles["candidate"])

    def rejoin(self, name: str) -> None:
        """Start what was killed on a machine, and wait until there is a synchronous standby again."""
        if not self.etcd[name].is_running:
            self.etcd[name] = self._start_etcd(name)
        if not self.nodes[name].is_running:
            self.nodes[name] = self._start_patroni(name)
        self.wait_for_standby()
