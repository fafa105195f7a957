# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections` on PostgreSQL, in server processes that share no disk, behind a balancer; and trustees who reach it.

The database's clock is the only one that a test sets. The servers' own clocks stay true.
"""

from __future__ import annotations

import http.client
import os
import queue
import signal
import subprocess
import sys
import tarfile
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import closing, contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from io import BytesIO
from pathlib import Path

import httpx

from evote import KeyPolicy, Receipt, Trustee, tally, verify
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.crypto.signing import SigningKey
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.share_encryption import seal_key_share
from evote.office import RemoteElection
from evote.office.remote_client.key_meeting import KeyMeeting, seat_of
from evote.office.remote_client.relay_transport import ServerRelay
from evote.office.trustee.preparation import prepare_duty
from evote.storage import read_files
from evote.web import Elections, Vote
from support.folders import DATA_ONLY
from support.hosted import CODE, OPENS, hosted_draft
from support.known_primes import known_primes
from support.offline_check import answers_to
from support.ports import listening_socket
from support.postgres import Cluster, end_with_the_tests
from support.second_verifier import second_report
from support.sql_boards import address_on
from support.voter_client import Device
from support.waiting import DEADLINE, wait_until

PROGRAM = Path(__file__).parents[1] / "database_elections" / "host_site.py"
_SETTABLE_CLOCK = """
    CREATE TABLE clock AS SELECT NULL::timestamptz AS stopped_at;
    CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz SECURITY DEFINER LANGUAGE sql
        AS 'SELECT coalesce(stopped_at, pg_catalog.clock_timestamp()) FROM clock';
    ALTER DATABASE {} SET search_path = public, pg_catalog
"""
_OF_ONE_HOP = ("connection", "content-length", "transfer-encoding", "date", "server")


def roll_of(size: int) -> dict[str, str]:
    return {str(number): f"Voter {number}" for number in range(1, size + 1)}


def draw_lists(vote: Vote) -> None:
    for lists in vote.lists_to_draw():
        vote.draw_by_hand(lists.id, sorted(lists.options), witnesses=["Ada", "Bea"])


def verify_thrice(record: Path, election: str) -> None:
    """Have the library's verifier, the second one and the page's accept a finished record."""
    verify.verify_record(record, election=election)
    assert second_report(record).findings == []
    assert [found["answer"] for found in answers_to(record)] == ["adopted"]


def verified_download(archive: httpx.Response, folder: Path, election: str) -> Path:
    """Unpack `record.tar` into a folder, and return the record once all three verifiers have accepted it."""
    with tarfile.open(fileobj=BytesIO(archive.content)) as files:
        files.extractall(folder, **DATA_ONLY)
    verify_thrice(folder / "record", election)
    return folder / "record"


class Server:
    """One process of `host_site.py`. Its `disk` is its home, its working folder and its temporary folder."""

    def __init__(self, site: Site, kind: str, **environment: str) -> None:
        self.disk = site.folder / f"disk-{len(site.started)}"
        self.log = self.disk.with_suffix(".log")
        self.disk.mkdir()
        own = {name: value for name, value in os.environ.items() if not name.startswith(("EVOTE_", "XDG_"))}
        own |= {"EVOTE_DATABASE": site.address, "EVOTE_KEY": os.environ["EVOTE_KEY"]}
        with listening_socket() as listening, self.log.open("wb") as log:
            self.port = listening.getsockname()[1]
            self.url = f"http://localhost:{self.port}/votes"
            self.process = subprocess.Popen(
                [sys.executable, PROGRAM, kind, site.url, str(listening.fileno())],
                cwd=self.disk,
                env=own | {"HOME": str(self.disk), "TMPDIR": str(self.disk)} | environment,
                pass_fds=[listening.fileno()],
                stdout=log,
                stderr=log,
                preexec_fn=end_with_the_tests,  # noqa: PLW1509 - one system call
            )

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    @contextmanager
    def frozen(self) -> Iterator[None]:
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)


class _Balancer(BaseHTTPRequestHandler):
    """Sends each client's next request to the next server."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self) -> None:
        site, client = self.server.site, self.headers["Authorization"] or self.headers["Cookie"]
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        site.requests[client] += 1
        port = site.servers[site.requests[client] % len(site.servers)].port
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=DEADLINE)) as connection:
            connection.request(self.command, self.path, body, dict(self.headers))
            answer = connection.getresponse()
            data = answer.read()
        if answer.status >= 500:
            site.failures.append(f"{answer.status} {self.command} {self.path}: {data[:300]}")
        self.send_response(answer.status)
        for name, value in answer.getheaders():
            if name.lower() not in _OF_ONE_HOP:
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = forward  # noqa: N815

    def handle(self) -> None:
        with suppress(ConnectionError):  # the browser has left, or the server was killed
            super().handle()

    def log_message(self, *_: object) -> None:
        pass


class Site:
    """A database, and the processes that serve it at `url`.

    Attributes:
        votes: The organiser's, in this process.
        servers: Those behind the balancer.
        requests: How many each client has sent.
        failures: The answers with a status from 500 on.
    """

    def __init__(self, postgres: Cluster, folder: Path) -> None:
        self.postgres, self.folder = postgres, folder
        self.address = address_on(postgres, "postgresql")
        self.database = self.address.rpartition("/")[2]
        self.sql(_SETTABLE_CLOCK.format(self.database))
        self._stopped_at: int | None = None
        self.started: list[Server] = []
        self.servers: list[Server] = []
        self.requests: Counter[str | None] = Counter()
        self.failures: list[str] = []
        self._balancer = ThreadingHTTPServer(("127.0.0.1", 0), _Balancer)
        self._balancer.site = self
        threading.Thread(target=self._balancer.serve_forever, daemon=True).start()
        self.url = f"http://localhost:{self._balancer.server_port}/votes"
        self.votes = Elections(self.address, url=self.url, sign_in="/login?next={next}", zone="Europe/Paris")

    def sql(self, statement: str, values: Sequence[object] = ()) -> list[tuple]:
        return self.postgres.sql(statement, values, self.database)

    def now(self) -> float:
        return self._stopped_at or time.time()

    def set_time(self, now: int) -> None:
        """Stop the database's clock at a time. A ballot is dated back by its wait, so cast none just after a limit."""
        self.sql("UPDATE clock SET stopped_at = to_timestamp(%s)", [now])
        self._stopped_at = now

    def live_until(self, end: int) -> None:
        """Let time pass while a scheduler runs, so that there is no gap."""
        while self.now() < end:
            self.set_time(min(int(self.now()) + 600, end))
            self.votes.tick()

    def open_vote(self, *, mode: str = "TEST", opens: int = OPENS, voters: int = 9) -> Vote:
        """Create `agm` with a server-held key, and open it. A real one has 2048 bits, from known primes."""
        parameters = "evote-2048" if mode == "REAL" else "toy-512"
        draft = hosted_draft(KeyPolicy.server_held("The club"), opens=opens, mode=mode, parameters=parameters)
        self.set_time(opens - 60)
        with known_primes(parameters):
            vote = self.votes.create(
                "agm",
                draft.replace(counting=draft.counting.replace(minimum=5), languages=["en"]),
                voters=roll_of(voters),
                prepare=draw_lists,
            )
            self.live_until(opens + 60)
        assert vote.status().stage == "voting"
        return vote

    def has(self, row: str) -> bool:
        return bool(self.sql("SELECT 1 FROM evote_board WHERE name = %s", [row]))

    def start(self, kind: str, **environment: str) -> Server:
        """Start a process that is not behind the balancer."""
        self.started.append(Server(self, kind, **environment))
        return self.started[-1]

    def serve(self, *kinds: str) -> list[Server]:
        """Kill the servers behind the balancer, and put new ones in their place."""
        former, self.servers = (
            self.servers,
            [self.start(kind) for kind in kinds or ("django_wsgi", "plain_asgi")],
        )
        for server in former:
            server.kill()
        return self.servers

    def close(self) -> None:
        for server in self.started:
            server.kill()
            print(f"{server.log.name}:\n{server.log.read_text()}")
        self._balancer.shutdown()
        self._balancer.server_close()
        self.votes._votes.close()

    def get(self, path: str, member: str = "") -> httpx.Response:
        return httpx.get(f"{self.url}/{path}", cookies={"member": member} if member else {}, timeout=DEADLINE)

    def device(self, name: str, member: str, server: Server | None = None) -> Device:
        return Device(f"{(server or self).url}/{name}", cookies={"member": member})

    def cast(
        self, name: str, member: str, choice: str, contest: str = "council", server: Server | None = None
    ) -> Receipt:
        with self.device(name, member, server) as device:
            return device.cast(device.encrypt(contest, choice))

    def votes_for(self, name: str, contest: str = "council") -> dict[str, int]:
        """Return a contest's result, from the verified record."""
        return tally.read_result(read_files(self.verified_record(name))).votes[contest]

    def verified_record(self, name: str) -> Path:
        """Await the results, download the record, and return its folder once all verifiers have accepted it."""
        wait_until(lambda: "record.tar" in self.get(f"{name}/results/").text, self.votes[name].status)
        archive = self.get(f"{name}/published/record.tar")
        return verified_download(archive, self.folder / f"{name}-record", self.votes[name].election_id)


@contextmanager
def site_on(postgres: Cluster, folder: Path) -> Iterator[Site]:
    """Yield a site without servers. None of those that it gets may write a file, fail a request or raise."""
    with closing(Site(postgres, folder)) as site:
        yield site
    assert [path for server in site.started for path in server.disk.rglob("*")] == []
    assert site.failures == []
    assert not any("Traceback" in server.log.read_text() for server in site.started)


class RemoteTrustee:
    """A trustee with a link and a machine of their own, played in Python."""

    def __init__(self, site: Site, name: str, trustee: str, link: str = "") -> None:
        self.site, self.id = site, trustee
        self.link = link or f"{site.url}/{name}/trustee/#{site.votes[name].issue_token(trustee)}"
        self.election = RemoteElection(self.link)
        self.copy, self.share = site.folder / name / trustee / "copy", site.folder / name / trustee / "share"
        self.code = CODE
        self.share.parent.mkdir(parents=True, exist_ok=True)

    def join(self, call: queue.Queue[str], wait: Callable[[object], None]) -> None:
        """Make the key with the others, who hear the chair's number on `call`, and store the share."""
        relay = ServerRelay(self.election)
        invitation = Invitation.from_bytes(relay.invitation())
        seat = seat_of(invitation, self.election.state().you)
        seeds = bytes([seat]) * 32, SigningKey.from_seed(bytes([100 + seat]) * 32)
        meeting = KeyMeeting(relay, DkgParticipant(invitation, seat, *seeds))
        meeting.begin(wait)
        for _ in meeting.unconfirmed if meeting.is_chair else ():
            call.put(meeting.number)
        if not meeting.is_chair:
            meeting.enter_number(call.get(timeout=DEADLINE))
        for other in list(meeting.unconfirmed):
            meeting.confirm(other, is_same=True)
        keys, secret = meeting.search(wait)
        file = seal_key_share(keys, self.id, secret, CODE, TOY_COST)
        self.share.write_bytes(file.to_bytes())
        if self.election.state().stores_shares:
            self.election.store_share(file)
        meeting.finish(wait)

    def do(self, step: str, act: str = "", *, fingerprints: Sequence[str] = ()) -> str:
        """Wait until a duty is due, and do it. Return the box's fingerprint, if it has shown one."""
        wait_until(lambda: (step, act) in self.election.state().duties, lambda: str(self.election.state()))
        self.election.sync(self.copy)
        holder, fingerprint = Trustee.open(self.copy, self.share, self.code, clock=self.site.now), ""
        if step == "drill":
            holder.drill()
        else:
            task = prepare_duty(self.copy, act or step, self.share, clock=self.site.now)
            if fingerprint := task.fingerprint:
                task = task.with_nobody_decrypted().with_fingerprints(fingerprints)
            holder.perform(task)
        assert self.election.sync(self.copy).refused == []
        return fingerprint


def make_key(trustees: Sequence[RemoteTrustee]) -> None:
    """Hold the key meeting, and both rounds of the test decryption."""
    call: queue.Queue[str] = queue.Queue()
    is_over = threading.Event()

    def wait(_for_what: object) -> None:  # no pause, since the server holds a repeated question
        assert not is_over.is_set(), "another trustee has failed"

    with ThreadPoolExecutor(len(trustees)) as threads:
        try:
            for done in as_completed([threads.submit(one.join, call, wait) for one in trustees]):
                done.result()
        finally:
            is_over.set()
    for trustee in (*trustees, *trustees[:-1]):  # the last to come does both rounds at once
        trustee.do("drill")


def sign(trustees: Sequence[RemoteTrustee], act: str) -> None:
    for trustee in trustees:
        trustee.do("sign", act)


def decrypt(trustees: Sequence[RemoteTrustee]) -> None:
    """Sign the closing, and decrypt."""
    sent = {one.id: one.do("sign", "close") for one in trustees}
    for one in trustees:
        one.do("decrypt", fingerprints=[sent[other] for other in sent if other != one.id])
