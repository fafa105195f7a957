# SPDX-License-Identifier: GPL-3.0-or-later
"""QR codes of ballot references: content, size and host validation."""

from __future__ import annotations

import io
import re
import sys
from importlib.util import find_spec, module_from_spec

import pytest
import zxingcpp
from PIL import Image

from evote._core.record.ballot_reference import Reference
from evote.ballot.receipt_qr_code import (
    draw_qr,
    qr_png,
    qr_svg,
    reference_url,
    verify_qr_options,
    verify_site_host,
)
from evote.errors import ParameterError, StateError

REFERENCE = Reference(b"keyi", b"election", 1, bytes(range(32)), 1_718_180_400, bytes(range(100, 164)))
HOST = "vote.example.org"


def decode(image: bytes) -> str:
    (found,) = zxingcpp.read_barcodes(Image.open(io.BytesIO(image)), formats=zxingcpp.BarcodeFormat.QRCode)
    return found.text


def png_modules(image: bytes, scale: int) -> set[tuple[int, int]]:
    """Return the dark modules of a PNG (row, column), the margin counted."""
    picture = Image.open(io.BytesIO(image)).convert("L")
    size = picture.width // scale
    return {
        (row, column)
        for row in range(size)
        for column in range(size)
        if picture.getpixel((column * scale + scale // 2, row * scale + scale // 2)) < 128
    }


def svg_modules(image: bytes) -> set[tuple[int, int]]:
    """Return the dark modules of an SVG whose path draws horizontal strokes in the middle of rows."""
    path = re.search(r' d="([^"]+)"', image.decode())
    assert path is not None
    dark, row, column = set(), 0.0, 0
    for command, numbers in re.findall(r"([Mmh])([-\d. ]+)", path.group(1)):
        values = [float(number) for number in re.findall(r"-?\d*\.?\d+", numbers)]
        if command == "h":
            dark |= {(int(row), column + step) for step in range(int(values[0]))}
            column += int(values[0])
        else:
            across, down = values
            column = int(across) + (column if command == "m" else 0)
            row = down + (row if command == "m" else 0)
    return dark


def test_qr_png_decodes_to_ballot_reference_url() -> None:
    text = decode(qr_png(REFERENCE, HOST))
    assert text == reference_url(REFERENCE, HOST) == f"https://{HOST}/r#{REFERENCE}"
    assert Reference.parse(text) == REFERENCE


def test_qr_svg_and_png_have_same_dark_squares() -> None:
    dark = svg_modules(qr_svg(REFERENCE, HOST))
    assert len(dark) > 1000
    assert dark == png_modules(qr_png(REFERENCE, HOST, scale=3), 3)


@pytest.mark.parametrize(("host", "side"), [("a" * 10, 53), ("a" * 11, 57), ("a" * 43, 57), ("a" * 44, 61)])
def test_qr_code_uses_smallest_size_with_error_correction_level_m(host, side) -> None:
    image = Image.open(io.BytesIO(qr_png(REFERENCE, host, scale=1)))
    assert image.size == (side + 8, side + 8)
    (found,) = zxingcpp.read_barcodes(
        Image.open(io.BytesIO(qr_png(REFERENCE, host))), formats=zxingcpp.BarcodeFormat.QRCode
    )
    assert found.ec_level in ("M", "Q", "H")


def test_partly_erased_qr_code_still_decodes() -> None:
    image = Image.open(io.BytesIO(qr_png(REFERENCE, HOST))).convert("L")
    middle = image.width // 2
    image.paste(255, (middle - 40, middle - 40, middle + 40, middle + 40))
    (found,) = zxingcpp.read_barcodes(image, formats=zxingcpp.BarcodeFormat.QRCode)
    assert Reference.parse(found.text) == REFERENCE


@pytest.mark.parametrize(
    "host", ["vote.example.org", "localhost", "vote.example.org:8443", "10.0.0.1", "xn--lection-9xa.fr"]
)
def test_reference_url_accepts_bare_host_or_base_url(host) -> None:
    for written in (host, f"https://{host}", f"https://{host}/"):
        verify_site_host(written)
        assert reference_url(REFERENCE, written) == f"https://{host}/r#{REFERENCE}"
    assert reference_url(REFERENCE, f"http://{host}") == f"http://{host}/r#{REFERENCE}"


def test_reference_url_may_have_path_but_site_host_may_not() -> None:
    address = "http://testserver/votes/agm"
    assert reference_url(REFERENCE, address) == f"{address}/r#{REFERENCE}"
    with pytest.raises(ParameterError, match="no path"):
        verify_site_host(address)


@pytest.mark.parametrize(
    "host",
    [
        "", ".", "vote..example.org", "vote.example.org.", "-vote.example.org", "vote-.example.org", "Vote.example.org",
        "vote.example.org//", "vote.example.org/./r", "https:vote.example.org", "ftp://vote.example.org", "ada@vote.example.org", "vote example.org",
        "vote.example.org#", "vote.example.org?", "vote.example.org:", "vote.example.org:0", "vote.example.org:123456",
        "élection.fr", "vote.example.org\n", "vote.example.org\u0662", "[::1]", "a" * 64, ".".join(["a" * 60] * 5),
    ],
)  # fmt: skip
def test_qr_code_rejects_malformed_host(host) -> None:
    for draw in (reference_url, qr_svg, qr_png):
        with pytest.raises(ParameterError) as caught:
            draw(REFERENCE, host)
        assert caught.value.check == "REF-8"


@pytest.mark.parametrize("scale", [0, 41])
def test_qr_png_rejects_scale_out_of_range(scale) -> None:
    qr_png(REFERENCE, HOST, scale=40)
    with pytest.raises(ParameterError) as caught:
        qr_png(REFERENCE, HOST, scale=scale)
    assert caught.value.check == "REF-8"


def test_file_extension_selects_qr_image_format() -> None:
    for name in ("code.svg", "CODE.PNG"):
        verify_qr_options(name, HOST)
    assert draw_qr("code.svg", REFERENCE, HOST) == qr_svg(REFERENCE, HOST)
    assert draw_qr("CODE.PNG", REFERENCE, HOST) == qr_png(REFERENCE, HOST)
    for name in ("code", "code.pdf", "svg"):
        with pytest.raises(ParameterError) as caught:
            verify_qr_options(name, HOST)
        assert caught.value.check == "REF-8"


def test_qr_code_without_segno_raises_error_with_install_hint(monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "segno", None)
    spec = find_spec("evote.ballot.receipt_qr_code")
    spec.loader.exec_module(fresh := module_from_spec(spec))  # importing it must work, too
    with pytest.raises(StateError, match="pip install segno") as caught:
        fresh.verify_qr_options("code.svg", HOST)
    assert caught.value.check == "REF-8"
