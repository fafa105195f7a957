# SPDX-License-Identifier: GPL-3.0-or-later
"""An SMTP server and an IMAP mailbox without sockets, for the default tier."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import MagicMock, patch

_USUAL = {"GREETING": "220 Ready", "STARTTLS": "220 Go on", "AUTH": "235 OK", "DATA": "354 Go on"}


class ScriptedSmtp:
    """The socket of `smtplib`. A stage is GREETING, a command, or MESSAGE for the end of the data.

    Attributes:
        answers: By stage, what to answer once instead of success; "" drops the connection.
        last: By stage, what the client last sent.
        waits: By stage, how long the client would wait for the answer.
    """

    def __init__(self) -> None:
        self.offers = ["STARTTLS", "AUTH PLAIN LOGIN XOAUTH2", "DSN"]
        self.answers: dict[str, str] = {}
        self.verbs: list[str] = []
        self.last: dict[str, str] = {}
        self.waits: dict[str, float] = {}
        self.connect = MagicMock(wraps=self._connect)

    def _connect(self, _address: tuple[str, int], timeout: float, _source: None) -> ScriptedSmtp:
        self.settimeout(timeout)
        self._answer("GREETING")
        return self

    def _answer(self, stage: str) -> None:
        offers = "".join(f"250-{offer}\n" for offer in ("hello", *self.offers)) if stage == "EHLO" else ""
        self._stage = stage
        self._lines = self.answers.pop(stage, _USUAL.get(stage, f"{offers}250 OK")).splitlines()

    def sendall(self, data: bytes) -> None:
        verb, _, rest = ("MESSAGE " * data.endswith(b"\r\n.\r\n") + data.decode()).strip().partition(" ")
        self.verbs.append(stage := verb.upper())
        self.last[stage] = rest
        self._answer(stage)

    def readline(self, _limit: int) -> bytes:
        self.waits[self._stage] = self._timeout
        return f"{self._lines.pop(0)}\r\n".encode() if self._lines else b""

    def settimeout(self, seconds: float) -> None:
        self._timeout = seconds

    def makefile(self, _mode: str) -> ScriptedSmtp:
        return self

    def close(self) -> None: ...


@contextmanager
def scripted_smtp() -> Iterator[ScriptedSmtp]:
    server = ScriptedSmtp()
    with (
        patch("socket.create_connection", server.connect),
        patch("ssl.SSLContext.wrap_socket", return_value=server),
        patch("ssl.SSLContext.load_default_certs"),
    ):
        yield server


@contextmanager
def scripted_imap(found: list[bytes]) -> Iterator[MagicMock]:
    """Stand in for `imaplib` with a mailbox in which every search finds these emails, with UIDs from 1."""

    def by_uid(command: str, uid: str, *_: str) -> tuple[str, list]:
        if command == "FETCH":
            return "OK", [(b"", found[int(uid) - 1]), b")"]
        return "OK", [b" ".join(b"%d" % (index + 1) for index in range(len(found)))]

    with (
        patch("imaplib.IMAP4_SSL") as connect,
        patch("ssl.SSLContext.load_default_certs"),
        patch.dict("voting_site.outbox.bounces._examined", clear=True),
    ):
        imap = connect.return_value
        imap.select.return_value = imap.response.return_value = "OK", [b"1"]
        imap.capability.return_value = "OK", [b"IMAP4rev1 UIDPLUS"]
        imap.uid.side_effect = by_uid
        yield imap


def bounce(message_id: str, action: str = "failed", returned: str = "text/rfc822-headers") -> bytes:
    """Return a delivery status notification (RFC 3464) for a message."""
    return (
        (
            "From: MAILER-DAEMON@example.org\nContent-Type: multipart/report; report-type=delivery-status; boundary=b\n\n"
            "--b\n\nNot delivered.\n--b\nContent-Type: message/delivery-status\n\nReporting-MTA: dns; example.org\n\n"
            f"Final-Recipient: rfc822; a@example.org\nAction: {action}\nStatus: 5.1.1 (a@example.org)\n\n"
            f"--b\nContent-Type: {returned}\n\nMessage-ID:\n {message_id}\n\n--b--\n"
        )
        .replace("\n", "\r\n")
        .encode()
    )
