# SPDX-License-Identifier: GPL-3.0-or-later
"""Text messages: phone numbers, GSM-7, the two gateways with their reports, and a hand-written function."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from random import Random
from threading import Event
from unittest.mock import patch

import pytest
from django.test import RequestFactory

from fuzz.mutators import change
from support.provider_settings import provider_site
from support.smtp_server import DROP_AFTER
from support.text_gateways import TextGateway, gateway_in_process, http_answer
from voting_site.configuration import SettingError
from voting_site.providers import texts
from voting_site.providers.deadline import Deadline
from voting_site.providers.outcomes import (
    Deferred,
    Limits,
    MessageRefused,
    NotAuthorised,
    OutcomeUnknown,
    Rejected,
    Report,
    Unavailable,
)
from voting_site.providers.phones import mobile_e164

PHONE, URL, FUNCTION = (
    "06 12 34 56 78",
    "https://vote.example.org/report/",
    "support.django_in_process.send_text",
)


@pytest.fixture(params=["brevo", "twilio"])
def gateway(request: pytest.FixtureRequest) -> Iterator[TextGateway]:
    with gateway_in_process(request.param) as gateway, provider_site(**gateway.environment):
        yield gateway


def send(text: str = "Text", url: str = "", phone: str = PHONE) -> None:
    texts.TextConnection().send(phone, text, url)


def parse(body: bytes, headers: dict[str, str], path: str = "/report/") -> Report | None:
    return texts.parse_report(RequestFactory().generic("POST", path, body, headers=headers), "r")


@pytest.mark.parametrize(
    ("region", "phone", "number", "country"),
    [
        *(
            ("FR", phone, "+33612345678", "+33")
            for phone in (PHONE, "+33 (0)6.12.34.56.78", "0033612345678", "33612345678")
        ),
        ("FR", "06 00 00 00 01", "+33600000001", "+33"),
        ("FR", "0692 12 34 56", "+262692123456", "+262"),
        ("FR", "0639 01 23 45", "+262639012345", "+262"),
        ("FR", "+33 690 00 12 34", "+590690001234", "+590"),
        ("FR", "0694 20 12 34", "+594694201234", "+594"),
        ("FR", "0696 20 12 34", "+596696201234", "+596"),
        ("RE", PHONE, "+33612345678", "+33"),
        ("FR", "32470123456", "+32470123456", "+32"),
        ("BE", "0470 12 34 56", "+32470123456", "+32"),
        ("FR", "01 23 45 67 89", "", "+33"),
        ("FR", "09 51 23 45 67", "", "+33"),
        ("FR", "0262 21 23 45", "", "+262"),
        *(("FR", phone, "", "") for phone in ("", "none", "06 12 34 56 7", "06 12 34 56 789")),
    ],
)
def test_phone_is_normalised(region: str, phone: str, number: str, country: str) -> None:
    with provider_site(PHONE_REGION=region):
        assert (mobile_e164(phone), texts.phone_country(phone)) == (number, country)
        assert texts.can_receive_texts(phone) == bool(number)


def test_parts_are_counted_after_transliteration() -> None:
    expected = {
        "’" * 160: 1,
        "a" * 161: 2,
        "a" * 306: 2,
        "€" * 81: 2,
        "€" * 153: 3,
        "я" * 70: 1,
        "я" * 135: 3,
    }
    assert {text: texts.text_parts(text) for text in expected} == expected


def test_gateway_gets_e164_and_gsm(gateway: TextGateway) -> None:
    send("Œuvre – l’élection\u202f: «reçu» À bientôt…")
    send("Выборы – й")
    with pytest.raises(Rejected):
        send(phone="01 23 45 67 89")
    assert [text.text for text in gateway.accepted] == [
        'OEuvre - l\'élection : "recu" A bientot...',
        "Выборы – й",
    ]
    assert {(text.recipient, text.report_url) for text in gateway.accepted} == {("+33612345678", "")}


def test_gateway_failures_are_classified(gateway: TextGateway) -> None:
    errors = {
        "400": {"brevo": MessageRefused, "twilio": Rejected}[gateway.name],
        "402": NotAuthorised,
        "429": Unavailable,
        "503": Unavailable,
        "504": OutcomeUnknown,
        DROP_AFTER: OutcomeUnknown,
    }
    gateway.decide = lambda _, attempt: list(errors)[attempt - 1]
    for error in errors.values():
        with pytest.raises(error):
            send()
    before = texts.text_fingerprint()
    with provider_site(**gateway.environment | {"TEXT_KEY": "wrong"}):
        assert texts.text_fingerprint() != before
        with pytest.raises(NotAuthorised):
            send()


@pytest.mark.usefixtures("gateway")
def test_odd_answers_are_neither_success_nor_leaked() -> None:
    for answer, error in (
        (http_answer(200, "A proxy's page"), OutcomeUnknown),
        (http_answer(400, {"code": "33612345678"}), Deferred),
        (http_answer(429, {}, {"Retry-After": "7"}), Unavailable),
    ):
        with (
            patch("requests.Session.send", return_value=answer),
            pytest.raises(error, match=r"^\d{3}$") as raised,
        ):
            send()
    assert raised.value.retry_after == 7


@pytest.mark.parametrize(
    ("gateway", "answer", "error", "status"),
    [
        ("twilio", {"code": 21212}, NotAuthorised, "21212, TEXT_FROM"),
        ("twilio", {"code": 21606}, NotAuthorised, "21606, TEXT_FROM"),
        ("twilio", {"code": 21617}, MessageRefused, "21617"),
        ("twilio", {"code": 21408}, MessageRefused, "21408"),
        ("brevo", {"message": "Invalid sender"}, NotAuthorised, "TEXT_FROM"),
    ],
    indirect=["gateway"],
)
@pytest.mark.usefixtures("gateway")
def test_our_own_fault_is_not_blamed_on_the_number(answer: dict, error: type, status: str) -> None:
    with (
        patch("requests.Session.send", return_value=http_answer(400, answer)),
        pytest.raises(error, match=status),
    ):
        send()


@pytest.mark.parametrize(
    ("state", "code"), [("rejected", 30002), ("soft_bounce", 30003), ("blocked", 30004), ("skipped", 30006)]
)
def test_report_without_evidence_blames_no_number(gateway: TextGateway, state: str, code: int) -> None:
    bodies = {
        "brevo": f'{{"msg_status": "{state}"}}'.encode(),
        "twilio": f"MessageStatus=failed&ErrorCode={code}".encode(),
    }
    with patch("voting_site.providers.twilio._verify_signature"):
        report = parse(bodies[gateway.name], {})
    assert (report.delivered, report.blames_address) == (False, False)


def test_reports_are_parsed(gateway: TextGateway) -> None:
    send(url=URL)
    status = {"brevo": "hard_bounce", "twilio": "undelivered 30005"}[gateway.name]
    reports = [parse(*gateway.report(gateway.accepted[0], delivered=state)) for state in (True, False, None)]
    assert reports == [
        Report("r", delivered=True),
        Report("r", delivered=False, status=status, blames_address=True),
        None,
    ]
    for body in (
        b"",
        b"\xff",
        b"[" * 50_000,
        b'{"msg_status": []}',
        b"MessageStatus=delivered",
        b" " * 3_000_000,
    ):
        with pytest.raises(ValueError, match="delivery report"):
            parse(body, {})


def test_signature_by_twilios_library_holds_only_for_its_address_and_body() -> None:
    body, headers = (
        b"To=%2B33612345678&MessageStatus=delivered&Note=%C3%A9&Empty=",
        {"X-Twilio-Signature": "p7OpNS/W40hwWwnBC12jzeUBU3E="},
    )
    with provider_site(**TextGateway("twilio").environment):
        assert parse(body, headers).delivered
        for changed in ((body, headers, "/other/"), (body + b"x", headers)):
            with pytest.raises(ValueError, match="signature"):
                parse(*changed)


def test_function_gets_phone_as_stored_and_its_error_is_unavailable() -> None:
    with provider_site(SEND_TEXT=FUNCTION), patch(FUNCTION, side_effect=[None, KeyError(PHONE)]) as function:
        send("l’élection", phone="01 23")
        function.assert_called_once_with("01 23", "l’élection")
        assert texts.text_limits() == Limits(16)
        with pytest.raises(Unavailable, match=r"^KeyError$"):
            send()


def test_hung_call_is_unknown_and_hung_threads_are_limited() -> None:
    deadline, released = Deadline(0, threads=1), Event()
    for error in (OutcomeUnknown, Unavailable):
        with pytest.raises(error):
            deadline.call(released.wait)
    released.set()


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("TEXT_KEY", ""),
        ("TEXT_FROM", "Comité"),
        ("TEXT_URL", "http://example.org"),
        ("PHONE_REGION", "France"),
        ("TEXT_CONNECTIONS", "0"),
    ],
)
def test_wrong_setting_is_named(name: str, value: str) -> None:
    with (
        pytest.raises(SettingError, match=name),
        provider_site(**TextGateway("brevo").environment | {name: value}),
    ):
        pass


def test_fuzzed_delivery_report_is_read_or_refused(gateway) -> None:
    send(url="https://vote.example.org/report/")
    source, (sample, headers) = Random(1), gateway.report(gateway.accepted[0], delivered=False)
    for _ in range(500):
        with suppress(ValueError):
            report = parse(change(sample, [sample], source), headers)
            assert report is None or (not report.delivered and len(report.status) < 40)
