# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared by all routes: the box, called in worker threads, and the integrator's hooks.

Spec: WEB-4, WEB-5, WEB-6
"""

from __future__ import annotations

import inspect
import logging
import re
from collections.abc import Awaitable, Callable, Container, Iterable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Annotated, Any, BinaryIO, Final, Literal, TypeVar, cast
from urllib.parse import unquote, urlsplit

from anyio import CapacityLimiter, sleep
from anyio.to_thread import run_sync
from fastapi import Depends, Header
from starlette.requests import Request

from evote._core.encoding.base64url import decode_base64url
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import (
    EncodingError,
    EvoteError,
    ParameterError,
    StateError,
    StorageError,
    VerificationError,
)
from evote.office.box.election_phase import Phase
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.web.document_response import ServedDocument
from evote.web.errors import (
    VOTING_ERRORS,
    AnotherOrigin,
    AnotherVoter,
    BureauOnly,
    NotFound,
    NotSignedIn,
    RequestRefused,
    ServiceFailed,
    Unavailable,
    WrongMediaType,
)
from evote.web.served_interfaces import ServedBox

log = logging.getLogger("evote.web")
Hook = Callable[[Request], Awaitable[str] | str]
"""A function of yours, plain or `async`, that takes a request and returns the id of who sent it."""
_Result = TypeVar("_Result")
_LOOKUP_THREADS: Final = 2
_READ_ATTEMPTS: Final = 4
_RETRY_SECONDS: Final = 0.25
_ORIGIN: Final = re.compile(
    r"(?P<origin>(?P<scheme>https?)://(?:[a-z0-9.-]+|\[[0-9a-f:]+\])(?::[0-9]{1,5})?)/?"
)


@dataclass
class Service:
    """The ballot box and the settings that the web API's routes share; `create_app` describes the settings."""

    box: ServedBox = field(repr=False)
    authenticate: Hook
    bureau: Hook | None
    host: str
    open_record_file: Callable[[str], BinaryIO]
    threads: int
    origins: frozenset[str]

    def __post_init__(self) -> None:
        self._writes = CapacityLimiter(self.threads)
        self._reads = CapacityLimiter(self.threads)
        self._lookups = CapacityLimiter(_LOOKUP_THREADS)
        self._documents: dict[str, tuple[bytes, ServedDocument]] = {}

    async def call(self, function: Callable[..., _Result], *arguments: object, absent: str = "") -> _Result:
        """Call the ballot box in a worker thread; once started, the call completes even if the client disconnects.

        `VOTING_ERRORS` pass through. A `StateError` whose check is `absent` becomes `NotFound`. Other library errors
        become `Unavailable`, and only storage errors are logged with their message (WEB-6).
        """
        return await self._run(partial(function, *arguments), self._reads, absent)

    async def write(self, function: Callable[..., _Result], *arguments: object) -> _Result:
        """Do as `call` does, in threads of their own: casts that wait for a lock must not hold up the reads."""
        return await self._run(partial(function, *arguments), self._writes)

    async def read_log(self, function: Callable[..., _Result], *arguments: object) -> _Result:
        """Run a call that reads the public log, in a small thread pool that is separate from the one serving voters.

        While the log is being written its files may disagree, so a failed call is retried.
        """
        for _ in range(_READ_ATTEMPTS - 1):
            try:
                return await run_sync(partial(function, *arguments), limiter=self._lookups)
            except (EncodingError, StorageError, VerificationError):  # it is tried again
                await sleep(_RETRY_SECONDS)
        return await self._run(partial(function, *arguments), self._lookups)

    async def _run(
        self, function: Callable[[], _Result], limiter: CapacityLimiter, absent: str = ""
    ) -> _Result:
        """Run a ballot box call in a worker thread, and convert its errors to the web API's, as `call` describes."""
        try:
            return await run_sync(function, limiter=limiter)
        except (*VOTING_ERRORS, RequestRefused):
            raise
        except EvoteError as error:
            if isinstance(error, StateError) and absent and error.check == absent:
                raise NotFound(str(error), check=absent) from None
            log.error("The box could not answer: %s %s.", type(error).__name__, error.check)  # noqa: TRY400
            if isinstance(error, StorageError):
                log_for_operator(error)
            raise Unavailable(check=error.check) from None
        except (OSError, MemoryError) as error:
            log.error("The box could not answer: %s.", type(error).__name__)  # noqa: TRY400
            raise Unavailable from None

    async def election(self) -> PublicElection:
        """Return the sealed election's seal, manifest and keys."""
        return await self.call(lambda: self.box.public)

    async def document(self, name: Literal["seal", "manifest", "keys"]) -> ServedDocument:
        """Return one of the sealed election's documents, ready to be sent."""
        return await self.call(self._document, name)

    def _document(self, name: str) -> ServedDocument:
        election = self.box.public
        election_id, served = self._documents.get(name, (b"", None))
        if served is None or election_id != election.id:  # until the opening, it can be sealed again
            served = ServedDocument(getattr(election, name))
            self._documents[name] = (election.id, served)
        return served

    async def is_public(self, *, record: bool) -> bool:
        """Tell whether anyone may read the election's record (if `record` is set) or else its turnout.

        Both are public after closing; the record is public from the start if the sealed audience says so.

        Spec: WEB-5
        """
        return await self.call(self._is_public, record)

    def _is_public(self, record: bool) -> bool:
        if record and self.box.public.manifest.publication.audience == "public":
            return True
        return self.box.phase in (Phase.CLOSED, Phase.TALLIED, Phase.CANCELLED)

    async def verify_bureau(self, request: Request) -> None:
        """Raise `BureauOnly` unless the application's `bureau` hook identifies the caller as a bureau member (WEB-5).

        The hook's own errors propagate.
        """
        if self.bureau is None:
            raise BureauOnly
        await self.identify(self.bureau, request, BureauOnly)

    async def identify(self, hook: Hook, request: Request, refusal: type[RequestRefused]) -> str:
        """Return the user id that the application's sign-in hook gives; raise `refusal` if it gives none.

        See WEB-4 and WEB-5. A synchronous hook runs in a thread.
        """
        if is_from_another_origin(request, self.host, self.origins):
            # The host's CORS middleware may have told the browser that this origin is welcome.
            raise AnotherOrigin
        found: Any
        if inspect.iscoroutinefunction(hook):
            found = await hook(request)
        else:
            found = await run_sync(hook, request, limiter=self._reads)
            if inspect.isawaitable(found):
                found = await found
        if found and not isinstance(found, str):  # no coercion: 401 or True would become a voter
            sentence = (
                f"A sign-in hook returned {type(found).__name__}; return the voter's id on the roll as text."
            )
            log_for_operator(sentence)
            raise ServiceFailed(sentence) if refusal is NotSignedIn else refusal
        if not isinstance(found, str) or not found:
            raise refusal
        return found


def parse_origins(origins: Iterable[str]) -> frozenset[str]:
    """Return origins as a browser writes them in its header `Origin`, or raise `ParameterError` (WEB-4)."""
    parsed = set()
    for origin in origins:  # a lone string fails at its first letter
        found = _ORIGIN.fullmatch(origin.lower()) if isinstance(origin, str) else None
        if found is None:
            raise ParameterError(
                'Give a list of origins without paths or wildcards, such as ["https://app.example.org"].',
                argument="origins",
                check="WEB-4",
            )
        default_port = ":443" if found["scheme"] == "https" else ":80"
        parsed.add(found["origin"].removesuffix(default_port))
    return frozenset(parsed)


def is_from_another_origin(request: Request, url: str, allowed: Container[str] = ()) -> bool:
    """Tell whether the browser says that another origin, not in `allowed`, made this request, other than by a link.

    `url` is the service's public address, as `base_url` returns it.
    """
    origin = request.headers.get("Origin", "")
    if origin in allowed:
        return False
    if "Sec-Fetch-Site" not in request.headers:
        # An old browser names only the origin, and a program or a link names none.
        return bool(origin) and not _is_own_origin(origin, request, url)
    is_link = (
        request.method == "GET"
        and request.headers.get("Sec-Fetch-Mode") == "navigate"
        # These navigate too, and may let the page that holds them learn the response's status.
        and request.headers.get("Sec-Fetch-Dest") not in ("embed", "frame", "iframe", "object")
    )
    return request.headers.get("Sec-Fetch-Site") in ("same-site", "cross-site") and not is_link


def _is_own_origin(origin: str, request: Request, url: str) -> bool:
    """Compare with `url`, since a proxy may rewrite `Host`, and with `Host`, since a site may have several names."""
    public = urlsplit(url)
    if origin == f"{public.scheme}://{request.headers.get('Host')}":
        return True
    return origin in parse_origins([f"{public.scheme}://{public.netloc}"])


async def _service(request: Request) -> Service:  # FastAPI would run a plain function in a thread
    return cast("Service", request.app.state.service)


CurrentService = Annotated[Service, Depends(_service)]


def verify_same_voter(voter: str, named: str | None) -> None:
    """Check that the signed-in voter is the one the page was made for. Use it in your own views too.

    Args:
        voter: The signed-in voter's id.
        named: The header `Evote-Voter` of the request, or None.

    Raises:
        AnotherVoter: The header names somebody else (WEB-9).

    Spec: WEB-9
    """
    if named is not None and unquote(named) != voter:
        raise AnotherVoter


async def _voter(
    request: Request,
    service: CurrentService,
    evote_voter: Annotated[
        str | None, Header(description="For whom the page was made: the voter's id, percent-encoded.")
    ] = None,
) -> str:
    """Return the id of the signed-in voter, who must be the one that the request names, if any."""
    voter = await service.identify(service.authenticate, request, NotSignedIn)
    verify_same_voter(voter, evote_voter)
    return voter


async def _place(
    voter: Annotated[str, Depends(_voter)],
    evote_for: Annotated[
        str | None, Header(description="The elector whose proxy the voter uses: their id, percent-encoded.")
    ] = None,
) -> tuple[str, str | None]:
    """Return whose ballot a request is about, and who claims to hold their proxy; the box checks that (PRX-3)."""
    return (voter, None) if evote_for is None else (unquote(evote_for), voter)


async def _signature(
    evote_mark: Annotated[
        str | None, Header(description="With voting codes, the voter's signature as base64url. Never log it.")
    ] = None,
) -> bytes | None:
    """Return the signature of the voter's mark. A malformed one counts as missing, which the box refuses (ELG-8)."""
    with suppress(EncodingError):
        return decode_base64url(evote_mark or "") or None
    return None


async def _body(request: Request) -> bytes:
    """Return the request's body, requiring the JSON media type, which a cross-site form cannot send."""
    kind = request.headers.get("content-type", "").partition(";")[0].strip().lower()
    if kind != "application/json":
        raise WrongMediaType
    return await request.body()


Voter = Annotated[str, Depends(_voter)]
Place = Annotated[tuple[str, str | None], Depends(_place)]
Signature = Annotated[bytes | None, Depends(_signature)]
Body = Annotated[bytes, Depends(_body)]
