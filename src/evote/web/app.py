# SPDX-License-Identifier: GPL-3.0-or-later
"""Building the web API's FastAPI application: routes, request limits and error handlers.

Spec: WEB
"""

from __future__ import annotations

from importlib.metadata import version
from typing import TYPE_CHECKING, Final

from fastapi import FastAPI
from fastapi.exceptions import RequestValidationError
from starlette.exceptions import HTTPException

from evote.ballot.qr import verify_site_host
from evote.box import BallotBox
from evote.errors import EvoteError
from evote.record.ballot import Ballot
from evote.storage.location import LocationLike, as_location
from evote.web import api_routes, file_routes
from evote.web.errors import handle_http_error, handle_library_error, handle_validation_error
from evote.web.middleware import BodyLimits, ResponseGuard
from evote.web.publisher import publishing
from evote.web.service import Hook, Service

if TYPE_CHECKING:
    from fastapi.telemetry import TelemetryConfig

_PREFIX: Final = "/v1"
_SMALL_BODY: Final = 4 << 10
_BALLOT_PATHS: Final = (f"{_PREFIX}/ballot", f"{_PREFIX}/receipt")

SILENT: Final[TelemetryConfig] = {
    "tracing": False,
    "metrics": False,
    "logs": False,
    "operation_spans": False,
    "auto_configure": False,
}
"""Pass this as `FastAPI(telemetry=…)`; otherwise traces and logs would record who voted and when."""


def create_app(
    box: BallotBox,
    *,
    authenticate: Hook,
    host: str,
    bureau: Hook | None = None,
    record: LocationLike | None = None,
    sequencer: bool = False,
    threads: int = 8,
    body_seconds: float = 10.0,
) -> FastAPI:
    """Create the web API of a ballot box, to serve on its own or mount in another application.

    Args:
        box: The ballot box; stays open as long as the application is used.
        authenticate: Given the request, returns the voter's id on the roll, or raises `NotSignedIn`. A plain
            function is called in a worker thread.
        host: The host name, and port if any, of the page that checks references; it appears in QR codes.
        bureau: Given the request, returns the bureau member's id, or raises `BureauOnly`. Without it, nobody can read
            the bureau's data until the vote is closed.
        record: The record to serve, in any storage; by default it is not served.
        sequencer: Publish in the background. This uses the application's lifespan, which does not run when it is
            mounted; in that case use `publishing` in the parent's lifespan.
        threads: The maximum number of concurrent casts.
        body_seconds: Time for a request's body to arrive.

    Raises:
        ParameterError: `host` is not a host name (REF-8).

    Spec: WEB
    """
    verify_site_host(host)

    app = FastAPI(
        title="evote",
        summary="A ballot box for verifiable elections: evote/1.",
        version=version("evote"),
        lifespan=(lambda _: publishing(box)) if sequencer else None,
        openapi_url=f"{_PREFIX}/openapi.json",
        docs_url=None,  # these pages load third-party scripts
        redoc_url=None,
        redirect_slashes=False,
        generate_unique_id_function=lambda route: route.name,
        telemetry=SILENT,
    )
    folder = None if record is None else as_location(record)
    app.state.service = Service(box, authenticate, bureau, host, folder, threads)
    for router in (api_routes.voter_router, api_routes.public_router, file_routes.router):
        app.include_router(router, prefix=_PREFIX)
    _add_middleware(app, body_seconds)
    return app


def _add_middleware(app: FastAPI, body_seconds: float) -> None:
    """Add the request limits and uniform error responses."""
    app.add_exception_handler(EvoteError, handle_library_error)
    app.add_exception_handler(HTTPException, handle_http_error)
    app.add_exception_handler(RequestValidationError, handle_validation_error)
    app.add_middleware(
        BodyLimits,
        default=_SMALL_BODY,
        longer=dict.fromkeys(_BALLOT_PATHS, Ballot.max_bytes),
        seconds=body_seconds,
    )
    app.add_middleware(ResponseGuard)  # outermost
