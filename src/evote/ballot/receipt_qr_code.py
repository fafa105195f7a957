# SPDX-License-Identifier: GPL-3.0-or-later
"""QR codes of ballot references. Drawing one raises `StateError` without the `evote[qr]` extra.

Spec: REF-8
"""

from __future__ import annotations

import io
import re
from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from evote._core.record.ballot_reference import Reference
from evote.errors import ParameterError, StateError

if TYPE_CHECKING:
    from segno import QRCode

_LABEL: Final = r"[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?"
_HOST: Final = rf"{_LABEL}(?:\.{_LABEL})*(?::[1-9][0-9]{{0,4}})?"
# A segment of RFC 3986, but neither `.` nor `..`, which a browser would remove.
_SEGMENT: Final = r"/(?!\.\.?(?:/|$))(?:[\w.~!$&'()*+,;=:@-]|%[0-9A-Fa-f]{2})+"
_ADDRESS: Final = re.compile(rf"(?P<scheme>https?://)?(?P<host>{_HOST})(?P<path>(?:{_SEGMENT})*)/?", re.ASCII)
_MAX_HOST_LENGTH: Final = 253
_MAX_PATH_LENGTH: Final = 255
_QUIET_ZONE: Final = 4
_MAX_SCALE: Final = 40


def verify_site_host(host: str) -> None:
    """Raise `ParameterError` unless `host` is a lower-case ASCII host name with an optional port and no path.

    It may start with `https://` or, for a trial without TLS, `http://`.

    Spec: REF-8
    """
    found = _match_address(host)
    if found is None or found["path"]:
        raise ParameterError(
            "Invalid host name: use lower case and no path, as in vote.example.org.", check="REF-8"
        )


def base_url(host: str) -> str:
    """Return the URL below which `/r` checks references, with its scheme and without a final slash.

    Args:
        host: As for `verify_site_host`, but a path may follow.

    Spec: REF-8
    """
    found = _match_address(host)
    if found is None:
        raise ParameterError(
            "Invalid address: use a lower-case host name and, if needed, a path in ASCII, "
            "as in club.example.org/votes/agm.",
            check="REF-8",
        )
    return f"{found['scheme'] or 'https://'}{found['host']}{found['path']}"


def _match_address(text: str) -> re.Match[str] | None:
    found = _ADDRESS.fullmatch(text)
    if found is None or len(found["host"]) > _MAX_HOST_LENGTH or len(found["path"]) > _MAX_PATH_LENGTH:
        return None
    return found


def reference_url(reference: Reference, host: str) -> str:
    """Return the URL that the QR code of a ballot reference holds: `https://<host><path>/r#<compact form>`.

    Browsers do not send the fragment to the server.

    Args:
        reference: From a checked receipt.
        host: The site that checks references; see `base_url`.

    Spec: REF-8
    """
    return f"{base_url(host)}/r#{reference}"


def qr_svg(reference: Reference, host: str) -> bytes:
    """Return the QR code of a ballot reference's URL as an SVG document that scales to fit.

    Spec: REF-8
    """
    out = io.BytesIO()
    _qr_code(reference, host).save(out, kind="svg", border=_QUIET_ZONE, omitsize=True)
    return out.getvalue()


def qr_png(reference: Reference, host: str, *, scale: int = 8) -> bytes:
    """Return the QR code of a ballot reference's URL as a black and white PNG.

    Each module (square) is `scale` pixels wide, from 1 to 40.

    Spec: REF-8
    """
    if not 1 <= scale <= _MAX_SCALE:
        raise ParameterError("A QR code module must be 1 to 40 pixels wide.", check="REF-8")
    out = io.BytesIO()
    _qr_code(reference, host).save(out, kind="png", border=_QUIET_ZONE, scale=scale)
    return out.getvalue()


def verify_qr_options(name: str, host: str) -> None:
    """Check, before a ballot is cast, that its receipt's QR code can be drawn.

    The file name must end in .svg or .png, the host must be valid, and the `evote[qr]` extra must be installed.

    Spec: REF-8
    """
    if not name.lower().endswith((".svg", ".png")):
        raise ParameterError("The QR code's file name must end in .svg or .png.", check="REF-8")
    base_url(host)
    _import_make_qr()


def draw_qr(name: str, reference: Reference, host: str) -> bytes:
    """Return the QR code of a ballot reference as SVG or PNG, according to the file name's extension.

    Spec: REF-8
    """
    draw = qr_svg if name.lower().endswith(".svg") else qr_png
    return draw(reference, host)


def _qr_code(reference: Reference, host: str) -> QRCode:
    """Make the smallest QR code of a ballot reference's URL with error correction level M or better."""
    return _import_make_qr()(reference_url(reference, host), error="m", mode="byte")


def _import_make_qr() -> Callable[..., QRCode]:
    """Import segno's `make_qr`; raise `StateError` if the optional package is missing."""
    try:
        from segno import make_qr
    except ModuleNotFoundError:
        raise StateError("A QR code needs segno; to install it: pip install segno", check="REF-8") from None
    return make_qr
