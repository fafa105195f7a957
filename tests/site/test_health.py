# SPDX-License-Identifier: GPL-3.0-or-later
"""Readiness, metrics that say nothing about the turnout, and emails about a full disk."""

from __future__ import annotations

import errno
import os
import re
import shutil
import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from threading import Event
from unittest.mock import Mock, patch

import pytest
from django.conf import settings
from django.core import mail
from django.db import connection
from django.test import override_settings
from prometheus_client.parser import text_string_to_metric_families

from evote.errors import CouldNotCheck
from evote.office.spare import attach_spare
from evote.storage.election.restore_marker import RESTORED_FILE, Restored
from support.many_votes import ManyVotes
from support.ports import listening_socket, reserved_port
from support.scripted_mail import scripted_smtp
from support.site_client import Stranger
from support.waiting import DEADLINE, wait_until
from voting_site.configuration import FOLDER, Configuration, SettingError
from voting_site.health import server
from voting_site.health.metrics import Gauge, gauges_of
from voting_site.health.server import REPORT_TO, Health, health_port

ROOT = Path(__file__).parents[2]
READY, METRICS = b"GET /readyz HTTP/1.1\r\n\r\n", b"GET /metrics HTTP/1.1\r\n\r\n"


def metrics_of(health: Health) -> str:
    return health.answer(METRICS).decode().partition("\r\n\r\n")[2]


def samples(text: str) -> list:
    return [sample for family in text_string_to_metric_families(text) for sample in family.samples]


def measured() -> str:
    """Return the metrics of a site whose one worker has just measured everything."""
    from voting_site.health.disks import Disks
    from voting_site.health.probes import PROBES

    health, disks = Health(), Disks()
    with patch("evote.storage.disk_health.LOW_BYTES", 1):
        disks.measure()
        health.reports = {probe: (float("inf"), gauges_of(probe())) for probe in (disks.values, *PROBES)}
    return metrics_of(health)


def faults() -> set[str]:
    return {sample.name.removeprefix("evote_") for sample in samples(measured()) if sample.value} ^ {"ready"}


def test_sign_in_and_cast_change_no_metric_and_none_names_an_election(votes: ManyVotes) -> None:
    without_any_election = measured()
    vote = votes.add("a")
    anna = votes.sign_in(vote)
    assert measured() == without_any_election
    with votes.device(anna, vote) as device:
        device.cast(device.encrypt("csn"))
    assert measured() == without_any_election
    assert not any(sample.labels for sample in samples(without_any_election))


def test_each_fault_sets_its_own_metric_and_leaves_the_site_ready(votes: ManyVotes) -> None:
    from voting_site.elections.registry import served_elections
    from voting_site.outbox import channels

    served = served_elections(votes.add("a"))[0]
    with patch("voting_site.health.probes._installed"):
        assert faults() == {"software_differs"}
    for store, read in (
        (served.box._context.register, "rights"),
        (served.box._context.ballots.store, "state"),
    ):
        with patch.object(store, read, side_effect=CouldNotCheck("Away.")):
            assert faults() == {"election_unavailable"}
    marker = served.folder / "private" / RESTORED_FILE
    marker.write_bytes(Restored.make(outcome="halted", backup_time=1, ballots=0, amendments=0).to_bytes())
    assert faults() == {"election_halted"}
    marker.unlink()
    channels.stop(channels.EMAIL, "535")
    assert faults() == {"outbox_stopped"}
    channels.resume(channels.EMAIL)
    due = next(moment for moment in served.public.publication_times if moment > time.time())
    votes.site.clock.move_to(due + served.manifest.publication.delay)
    assert faults() == {"publication_overdue"}  # although no ballot waits
    served.box.publish()
    assert faults() == set()


@pytest.fixture
def backed_up(votes: ManyVotes, tmp_path: Path) -> Iterator[Mock]:
    """Give the site both folders of its backups; yield what returns the time of the last one."""
    folders = {name: tmp_path / name for name in ("SPARE", "BACKUP_TO")}
    for folder in folders.values():
        folder.mkdir()
    with (
        override_settings(**folders),
        patch.dict(os.environ, {FOLDER: str(votes.desk)}),
        patch("voting_site.health.probes.last_backup_time", return_value=time.time()) as last,
    ):
        yield last


def test_backup_metric_tells_only_whether_one_is_overdue(votes: ManyVotes, backed_up: Mock) -> None:
    before = measured()
    backed_up.return_value -= 20  # as after a publication of fewer ballots
    assert measured() == before
    backed_up.return_value -= 1800
    assert faults() == set()
    votes.add("a")
    assert faults() == {"backup_overdue"}
    backed_up.return_value = None
    assert faults() == {"backup_overdue"}


def test_full_or_missing_spare_and_backup_disks_have_their_own_metrics(
    votes: ManyVotes, backed_up: Mock
) -> None:
    attach_spare(votes.add("a").folders[0], settings.SPARE)
    assert faults() == set()
    real, full = os.statvfs, Mock(f_bavail=0, f_frsize=4096)
    for folder, fault in ((settings.SPARE, "spare_unavailable"), (settings.BACKUP_TO, "backup_disk_low")):
        with patch("os.statvfs", lambda path, folder=folder: full if path == folder else real(path)):
            assert faults() == {fault}
    shutil.rmtree(*settings.SPARE.iterdir())  # leaves an empty mount point
    assert faults() == {"spare_unavailable"}


def test_every_metric_has_an_alert_rule(backed_up: Mock) -> None:
    found = {sample.name: sample.value for sample in samples(measured())}
    rules = (ROOT / "examples/monitoring/alerts.yml").read_text(encoding="utf-8")
    assert found.keys() <= set(re.findall(r"expr: .*(evote_\w+)", rules))


def test_readiness_needs_a_recent_report_and_every_added_condition() -> None:
    health = Health()
    health.reports["silent"] = time.monotonic() - server.SILENCE_SECONDS, gauges_of({"outbox_stopped": 1})
    assert health.answer(READY).endswith(b"not ready: workers\n")
    health.reports |= {low: (float("inf"), gauges_of({"disk_low": low, "unknown": 1})) for low in (1, 0)}
    assert health.answer(READY).startswith(b"HTTP/1.1 200")
    health.conditions["lease"] = lambda: False
    health.gauges.append(lambda: [Gauge("evote_lag", "Lag.", 0.5, {"database": "box"})])
    assert health.answer(READY).endswith(b"not ready: lease\n")
    assert [sample[:3] for sample in samples(metrics_of(health))] == [
        ("evote_disk_low", {}, 1),
        ("evote_lag", {"database": "box"}, 0.5),
        ("evote_ready", {}, 0),
    ]


@pytest.mark.smoke
def test_probe_that_hangs_or_raises_reports_its_failure(votes: ManyVotes, monkeypatch) -> None:
    from voting_site.health import worker

    release = Event()
    measure = Mock(side_effect=lambda: release.wait(DEADLINE) and {"down": 0})
    probe, broken = worker.Probe(measure, {"down": 1}), worker.Probe(Mock(side_effect=OSError), {"down": 1})
    assert wait_until(broken.values) == {"down": 1}
    monkeypatch.setattr(worker, "PROBE_SECONDS", 0)
    assert [probe.values(), probe.values(), probe.values()] == [{}, {"down": 1}, {"down": 1}]
    assert wait_until(lambda: measure.call_count) == 1
    release.set()
    wait_until(lambda: probe.values() == {"down": 0})


@pytest.mark.smoke
def test_slow_and_odd_clients_do_not_block_the_port(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HEALTH_PORT", str(port := reserved_port()))
    monkeypatch.setattr(server, "MAX_CLIENTS", 4)
    monkeypatch.setattr(server, "CLIENT_SECONDS", 2 * DEADLINE)

    def send(data: bytes, to: int = port) -> socket.socket:
        client = clients.enter_context(socket.create_connection(("127.0.0.1", to), DEADLINE))
        client.sendall(data)
        return client

    def status(client: socket.socket) -> bytes:
        try:
            return client.recv(4096)[9:12]
        except ConnectionResetError:
            return b""

    with ExitStack() as clients, health_port(Configuration()):
        slow = [send(b"GET /rea") for _ in range(10)]
        for request, expected in {
            READY: b"503",
            b"HEAD /metrics?a=b HTTP/1.0\n\n": b"200",
            b"GET /healthz HTTP/1.1\r\n\r\n": b"404",
            b"POST /readyz HTTP/1.1\r\n\r\n": b"405",
            b"\x16\x03\xff\n\n": b"400",
            b"a" * 9000: b"",
            b"a: b\r\n" * 2000: b"",
        }.items():
            assert status(send(request)) == expected
        assert status(slow[0]) == b""
        inner, password = os.environ[REPORT_TO].split()
        assert status(send(b"wrong\n\n{}\n", int(inner))) == b""
        with send(f"{password}\n\n{{}}\n".encode(), int(inner)), health_port(Configuration()):
            wait_until(lambda: status(send(READY)) == b"200")
        wait_until(lambda: status(send(READY)) == b"503")
        monkeypatch.setattr(server, "CLIENT_SECONDS", 0)
        assert status(send(b"")) == b""
    assert REPORT_TO not in os.environ


@pytest.mark.smoke
def test_port_is_optional_and_on_loopback_and_a_bad_one_gets_a_sentence(monkeypatch) -> None:
    with patch("socket.create_server", wraps=socket.create_server) as listen:
        with health_port(Configuration()):
            listen.assert_not_called()
        with listening_socket() as taken:
            for port in ("x", 0, 8000, 70_000, taken.getsockname()[1]):
                monkeypatch.setenv("HEALTH_PORT", str(port))
                with pytest.raises(SettingError, match="HEALTH_PORT"), health_port(Configuration()):
                    pass
    assert listen.call_args.args[0][0] == "127.0.0.1"


def test_disk_problems_are_emailed_once_with_retries_and_without_the_database(votes: ManyVotes) -> None:
    from voting_site.health.disks import RECOVERY_CHECKS, Disks
    from voting_site.votes import put_online

    put_online("a", votes.desk / "a", alerts_to=["chair@example.org"])
    put_online("b", votes.desk / "b", alerts_to=["rehearsal@example.org"], rehearsal=True)
    disks, both = Disks(), ("bureau@example.org", "chair@example.org")

    def mails_within(minutes: int) -> list[tuple[str, str]]:
        mail.outbox.clear()
        for _ in range(minutes):
            disks.measure()
            disks.warn()
        return [(*one.to, one.subject.rpartition(" / ")[2]) for one in mail.outbox]

    with patch("evote.storage.disk_health.LOW_BYTES", 1 << 62), connection.execute_wrapper(queries := Mock()):
        assert mails_within(2) == [(both[0], "The server’s disk is nearly full")]
        for _ in range(2):
            with patch("os.fsync", side_effect=OSError(errno.ENOSPC, "No space left on device")):
                with patch.object(mail.EmailMessage, "send", side_effect=ConnectionRefusedError):
                    assert mails_within(1) == []
                assert mails_within(2) == [(to, "Votes cannot be stored") for to in both]
            assert mails_within(RECOVERY_CHECKS - 1) == []
            assert mails_within(2) == [(to, "Votes can be stored again") for to in both]
    queries.assert_not_called()


def test_staff_is_emailed_when_the_disk_cannot_be_read(start_votes) -> None:
    from voting_site.votes import put_online

    votes = start_votes(EMAIL_BACKEND="", EMAIL_HOST="localhost", EMAIL_FROM="vote@example.org")
    from voting_site.health.staff_mail import email_staff, remember_contacts

    put_online("a", votes.desk / "a", alerts_to=["chair@example.org"])
    remember_contacts()
    told = set()
    with (
        scripted_smtp() as smtp,
        override_settings(SITE_SETTINGS_FILE=votes.desk / "site.json"),
        patch.object(Path, "read_bytes", side_effect=OSError(errno.EIO, "Input/output error")),
    ):
        smtp.answers["RCPT"] = "451 Later"
        sent = [email_staff(lambda: ("Subject", "Text"), committees=True, told=told) for _ in range(2)]
    assert (sent, smtp.verbs.count("MESSAGE"), len(told)) == ([False, True], 2, 2)


def test_unknown_paths_answer_404_on_a_site_without_a_vote_at_its_root(votes: ManyVotes) -> None:
    visitor = Stranger(votes.site)
    for path in ("/healthz", "/readyz", "/metrics", "/nonsense.php", "/proof/nonsense"):
        assert visitor.visit(path).response.status_code == 404, path
    for path in ("/", "/proof/", "/proof", "/r", "/sign-in/", "/scrutins/0123456789ab/cd/"):
        assert "No vote is under way" in visitor.visit(path).text, path
