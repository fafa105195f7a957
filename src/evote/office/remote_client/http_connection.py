# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's link, and HTTP requests with its token to a server that is not trusted.

The token goes into one header, to the link's own host, and nowhere else: redirects are not followed, and no message
or `repr` holds it.

Spec: RMT-19, RMT-20
"""

from __future__ import annotations

import base64
import http.client
import ipaddress
import json
import re
import ssl
import threading
import time
import urllib.request
import weakref
from contextlib import suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final, NamedTuple, Self
from urllib.parse import unquote, urlsplit

from evote.errors import CouldNotCheck, EvoteError, ParameterError, StateError, reason_of
from evote.languages import Language
from evote.office.remote.refusal import MISSING_TOKEN
from evote.phrases import Phrase, printable

_LINK: Final = re.compile(
    r"(?P<address>(?P<scheme>https?)://(?P<host>[A-Za-z0-9.-]{1,253}|\[[0-9A-Fa-f:.]{2,45}\])(?::(?P<port>[0-9]{1,5}))?"
    r"(?P<path>/(?:[A-Za-z0-9._~%/-]{0,500}/)?))#(?P<token>[A-Za-z0-9_-]{43})"
)
_RULE: Final = re.compile(r"[A-Z]{2,3}-[0-9]{1,2}")
_SILENCE_SECONDS: Final = 120  # the server verifies what is posted before it answers
_SLOWEST_BYTES_PER_SECOND: Final = 10_000
_MAX_ERROR_BYTES: Final = 16 << 10
_CHUNK: Final = 1 << 16
_REFUSALS: Final = (403, 404, 409, 410, 413, 422)


@dataclass(frozen=True, slots=True)
class Link:
    """The personal link by which a trustee reaches an election: its address, `#`, and a secret token."""

    address: str
    is_secure: bool
    host: str
    port: int
    path: str
    token: str = field(repr=False)

    @classmethod
    def parse(cls, text: str) -> Self:
        """Read a link as it was pasted; raise `ParameterError`, which never quotes it, if it cannot be used."""
        found = _LINK.fullmatch(text.strip().strip("<>\"'"))
        if not found or not 0 < int(found["port"] or 1) < 1 << 16:
            raise ParameterError(
                "This is not a trustee's link. Copy all of it, from https to the 43 characters after #.",
                check="RMT-20",
            )
        is_secure, host = found["scheme"] == "https", found["host"].strip("[]").lower()
        if not is_secure and not _is_loopback(host):
            raise ParameterError(
                "This link is not https, so anybody on the network could take your place. Ask the organiser for "
                "another.",
                check="RMT-20",
            )
        port = int(found["port"] or (443 if is_secure else 80))
        return cls(found["address"], is_secure, host, port, found["path"], found["token"])


def _is_loopback(host: str) -> bool:
    with suppress(ValueError):
        return ipaddress.ip_address(host).is_loopback
    return host == "localhost"


class Answer(NamedTuple):
    """An HTTP response. A body that exceeds the caller's limit is cut one byte after it."""

    status: int
    body: bytes


class ServerRefusal(StateError):
    """The server has refused a request; `status` is its HTTP status, and the reason is only what the server says."""

    status: int


class Channel:
    """One HTTP connection to the host of a link, which is opened when needed and kept for further requests."""

    def __init__(self, link: Link) -> None:
        self._connection, self._lock = _connection_to(link), threading.Lock()
        weakref.finalize(self, self._connection.close)

    def close(self) -> None:
        """Close the connection; a later request opens another."""
        self._connection.close()

    def send(self, method: str, path: str, headers: dict[str, str], body: bytes | None, limit: int) -> Answer:
        """Send one request and return the response, whatever its status; raise `OSError` or `HTTPException`."""
        with self._lock:
            # A POST must not be sent twice, so it cannot risk a connection that has gone stale.
            if method == "POST":
                self.close()
            if self._connection.sock is not None:
                with suppress(ConnectionError, ssl.SSLError):  # servers close idle connections
                    return self._send(method, path, headers, body, limit)
            return self._send(method, path, headers, body, limit)

    def _send(
        self, method: str, path: str, headers: dict[str, str], body: bytes | None, limit: int
    ) -> Answer:
        try:
            self._connection.request(method, path, body, headers)
            with self._connection.getresponse() as response:
                most = limit if response.status == HTTPStatus.OK else _MAX_ERROR_BYTES
                data = _read_body(response, most)
        except BaseException:
            self.close()
            raise
        if len(data) > most:  # the rest would be taken for the next response
            self.close()
        return Answer(response.status, data)


def _connection_to(link: Link) -> http.client.HTTPConnection:
    """Prepare a connection, through the system's proxy if it has one. A proxy gets a tunnel, and never the token."""
    if not link.is_secure:
        return http.client.HTTPConnection(link.host, link.port, timeout=_SILENCE_SECONDS)
    context = ssl.create_default_context()  # the system's authorities, or those of SSL_CERT_FILE
    setting = urllib.request.getproxies().get("https")
    if not setting or _is_loopback(link.host) or urllib.request.proxy_bypass(link.host):
        return http.client.HTTPSConnection(link.host, link.port, timeout=_SILENCE_SECONDS, context=context)
    try:
        proxy = urlsplit(setting if "//" in setting else f"//{setting}")
        connection = http.client.HTTPSConnection(
            proxy.hostname or "", proxy.port or 80, timeout=_SILENCE_SECONDS, context=context
        )
    except (ValueError, http.client.InvalidURL):
        raise ParameterError("The proxy's address (https_proxy) cannot be read.", check="RMT-20") from None
    login = base64.b64encode(unquote(f"{proxy.username}:{proxy.password or ''}").encode()).decode()
    connection.set_tunnel(
        link.host, link.port, {"Proxy-Authorization": f"Basic {login}"} if proxy.username else {}
    )
    return connection


def _read_body(response: http.client.HTTPResponse, limit: int) -> bytes:
    """Read at most `limit + 1` bytes; raise if the body is truncated, or trickles in."""
    start, data = time.monotonic(), bytearray()
    while len(data) <= limit and (chunk := response.read1(min(_CHUNK, limit + 1 - len(data)))):
        data += chunk
        if time.monotonic() - start > _SILENCE_SECONDS + len(data) / _SLOWEST_BYTES_PER_SECOND:
            raise TimeoutError
    if len(data) <= limit and response.length:
        raise http.client.IncompleteRead(b"")
    return bytes(data)


class ApiConnection:
    """Sends requests to the trustees' API of one link, and turns every failure into an `EvoteError`."""

    def __init__(self, link: Link, language: Language) -> None:
        self._link, self._language = link, language
        self.channel = Channel(link)

    def request(self, method: str, route: str, body: bytes | None = None, *, limit: int = 0) -> bytes:
        """Return the untrusted body of the answer to a request below `v1/`, cut one byte after `limit`.

        Raises:
            ServerRefusal: The request is refused; repeating it will not help.
            StateError: The server does not know the token (RMT-19).
            CouldNotCheck: There is no usable answer; the request may or may not have taken effect.
        """
        link = self._link
        headers = {
            "Authorization": f"Bearer {link.token}",
            "Accept-Language": self._language,
            "User-Agent": "evote",
        }
        if body is not None:
            is_json = route in ("key", "remarks")
            headers["Content-Type"] = "application/json" if is_json else "application/octet-stream"
        try:
            answer = self.channel.send(method, f"{link.path}v1/{route}", headers, body, limit)
        except ssl.SSLCertVerificationError as error:
            raise CouldNotCheck(
                "The certificate of {host} is not accepted ({reason}), so nothing was sent. If the site has its own "
                "certificate authority, set SSL_CERT_FILE to that authority's file.",
                host=link.host,
                reason=printable(error.verify_message),
                check="RMT-20",
            ) from None
        except (OSError, ValueError, http.client.HTTPException) as error:  # becomes `CouldNotCheck`
            # The text of a protocol error quotes the server's bytes.
            reason = reason_of(error) if isinstance(error, OSError) and error.errno else type(error).__name__
            raise self._no_answer(reason) from None
        if answer.status == (HTTPStatus.OK if method == "GET" or limit else HTTPStatus.NO_CONTENT):
            return answer.body
        raise self._error_for(answer)

    def shown(self, text: str, most: int = 1000) -> str:
        """Return a text from the server as it may be shown: short, without control characters or the token."""
        return printable(" ".join(text.replace(self._link.token, "…")[:most].split()))

    def _no_answer(self, reason: Phrase | str) -> CouldNotCheck:
        return CouldNotCheck(
            "{url} does not answer ({reason}).", url=self._link.address, reason=reason, check="RMT-20"
        )

    def _error_for(self, answer: Answer) -> EvoteError:
        message, check = f"HTTP {answer.status}", ""
        with suppress(ValueError, RecursionError):
            match json.loads(answer.body):
                case {"message": str(said), "check": str(rule)}:
                    message, check = self.shown(said), rule if _RULE.fullmatch(rule) else ""
        if answer.status == HTTPStatus.UNAUTHORIZED and check == "RMT-17":
            return CouldNotCheck(MISSING_TOKEN, check=check)
        if answer.status == HTTPStatus.UNAUTHORIZED:
            return StateError(
                "The server does not know this link; it may have been replaced. Ask the organiser for a new one.",
                check="RMT-19",
            )
        if HTTPStatus.MULTIPLE_CHOICES <= answer.status < HTTPStatus.BAD_REQUEST:
            return CouldNotCheck(
                "{url} redirects to another address, to which your link is not sent. Ask the organiser for a new link.",
                url=self._link.address,
                check="RMT-20",
            )
        if answer.status not in _REFUSALS:
            return self._no_answer(f"HTTP {answer.status}")
        refusal = ServerRefusal("The server refuses: {reason}", reason=message, check=check or "RMT-20")
        refusal.status = answer.status
        return refusal


def unusable_answer(route: str) -> CouldNotCheck:
    """Return the error for an answer that no honest server gives. It is no verdict on the election's record."""
    return CouldNotCheck(
        "The server's answer to '{route}' is malformed or too large. Check the link, and that evote is up to date.",
        route=route,
        check="RMT-20",
    )
