# SPDX-License-Identifier: GPL-3.0-or-later
"""The connections to providers, against a real SMTP server and the gateways' mocks on loopback."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core.mail import EmailMessage

from support.certificates import loopback_certificate
from support.django_in_process import configured, site_environment
from support.ports import reserved_port
from support.smtp_server import DROP_AFTER, DROP_BEFORE, STALL, SmtpServer, smtp_server
from support.text_gateways import http_answer, text_gateway
from voting_site.outbox.mail import MailConnection
from voting_site.providers.outcomes import Deferred, NotAuthorised, OutcomeUnknown, Rejected, Unavailable
from voting_site.providers.texts import TextConnection

pytestmark = [pytest.mark.e2e, pytest.mark.filterwarnings("ignore:Session.login_data")]


@contextmanager
def connected(folder: Path, server: SmtpServer, **changed: str) -> Iterator[MailConnection]:
    with (
        configured(site_environment(folder, **server.environment | changed)),
        closing(MailConnection()) as connection,
    ):
        yield connection


def send(connection: MailConnection, body: str = "Text") -> None:
    connection.send(EmailMessage("Subject", body, to=["a@example.org"]), "0" * 32, wants_report=True)


def test_connection_is_reused_and_replaced_when_dropped(tmp_path: Path) -> None:
    with smtp_server(connections=1) as server, connected(tmp_path, server) as connection:
        send(connection, "Été\n.\n..\r.\rQUIT")
        send(connection)
        server.drop_connections()
        send(connection)
    assert (server.opened, len(server.accepted), server.violations) == (2, 3, [])
    assert server.accepted[0].message.get_content().splitlines() == ["Été", ".", "..", ".", "QUIT"]


@pytest.mark.parametrize(
    ("action", "error", "arrived"),
    [
        ("450 4.2.0 Later", Deferred, 0),
        ("550 5.1.1 Unknown", Rejected, 0),
        (DROP_BEFORE, Unavailable, 0),
        (DROP_AFTER, OutcomeUnknown, 1),
    ],
)
def test_next_email_leaves_after_a_failure(tmp_path: Path, action: str, error: type, arrived: int) -> None:
    with (
        smtp_server(decide=lambda _, attempt: action * (attempt == 1)) as server,
        connected(tmp_path, server) as connection,
    ):
        with pytest.raises(error):
            send(connection)
        send(connection)
    assert len(server.accepted) == arrived + 1


def test_stall_after_the_message_is_unknown(tmp_path: Path) -> None:
    with (
        smtp_server(decide=lambda *_: STALL) as server,
        connected(tmp_path, server) as connection,
        patch("voting_site.providers.smtp.FINAL_ANSWER_SECONDS", 0.2),
        pytest.raises(OutcomeUnknown),
    ):
        send(connection)


def test_exceeded_limits_are_unavailable(tmp_path: Path) -> None:
    with smtp_server(connections=1, rate=1, window=3600) as server, connected(tmp_path, server) as connection:
        send(connection)
        for sender in (MailConnection(), connection):
            with pytest.raises(Unavailable):
                send(sender)
    assert server.violations == ["connections", "rate"]


def test_relay_with_untrusted_certificate_gets_starttls_but_no_password(tmp_path: Path) -> None:
    with smtp_server(certificate=loopback_certificate(tmp_path)) as server:
        with connected(tmp_path, server, SSL_CERT_FILE="") as connection:
            send(connection)
        with (
            connected(tmp_path, server, SSL_CERT_FILE="", EMAIL_USER="a", EMAIL_PASSWORD="b") as connection,
            pytest.raises(NotAuthorised, match="certificate"),
        ):
            send(connection)
    assert ([mail.encrypted for mail in server.accepted], server.sign_ins) == ([True], 0)


def test_accented_password_works_and_wrong_one_is_tried_once(tmp_path: Path) -> None:
    with smtp_server(certificate=loopback_certificate(tmp_path), credentials=("vote", "Été")) as server:
        with connected(tmp_path, server) as connection:
            send(connection)
        with (
            connected(tmp_path, server, EMAIL_PASSWORD="Hiver") as connection,
            pytest.raises(NotAuthorised, match="535"),
        ):
            send(connection)
    assert (len(server.accepted), server.sign_ins) == (1, 2)


def test_refused_oauth_token_is_replaced(tmp_path: Path) -> None:
    oauth = {f"EMAIL_OAUTH_{name}": "x" for name in ("CLIENT", "SECRET", "TENANT")}
    oauth |= {"EMAIL_OAUTH": "microsoft", "EMAIL_OAUTH_URL": f"http://127.0.0.1:{reserved_port()}/"}
    tokens = [http_answer(200, {"access_token": token, "expires_in": 3600}) for token in ("old", "new")]
    with (
        smtp_server(certificate=loopback_certificate(tmp_path), credentials=("vote", "new")) as server,
        connected(tmp_path, server, **oauth) as connection,
        patch("requests.Session.send", side_effect=tokens),
    ):
        with pytest.raises(NotAuthorised):
            send(connection)
        send(connection)
    assert len(server.accepted) == 1


@pytest.mark.parametrize("name", ["brevo", "twilio"])
def test_gateway_that_drops_is_unknown_and_one_that_is_down_is_unavailable(tmp_path: Path, name: str) -> None:
    with (
        text_gateway(name, decide=lambda _, attempt: DROP_AFTER * (attempt == 1)) as gateway,
        closing(TextConnection()) as connection,
    ):
        with configured(environment := site_environment(tmp_path, **gateway.environment)):
            with pytest.raises(OutcomeUnknown):
                connection.send("06 12 34 56 78", "Text", "")
            connection.send("06 12 34 56 78", "Text", "")
        with (
            configured(environment | {"TEXT_URL": f"http://127.0.0.1:{reserved_port()}"}),
            pytest.raises(Unavailable),
        ):
            connection.send("06 12 34 56 78", "Text", "")
    assert [text.recipient for text in gateway.accepted] == ["+33612345678"] * 2
