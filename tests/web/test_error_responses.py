# SPDX-License-Identifier: GPL-3.0-or-later
"""How errors map to HTTP responses (WEB-6), and what is logged for the operator."""

from __future__ import annotations

import asyncio
import errno
from unittest.mock import Mock

import pytest

from evote.box import BallotBox
from evote.errors import EncodingError, ParameterError, StateError, StorageError, VerificationError
from evote.web import background_ballot_publisher, create_app
from support.web_api import authenticate


def test_internal_box_errors_return_503_without_leaking_message(site, monkeypatch, caplog) -> None:
    for error in (
        StateError("secret", check="BOX-15"),
        EncodingError("secret", check="ENC-5"),
        ParameterError("secret", check="BOX-2"),
        VerificationError("secret", check="ATT-6"),
        OSError("secret"),
        MemoryError("secret"),
    ):
        monkeypatch.setattr(BallotBox, "receipt", Mock(side_effect=error))
        answer = site.device().post("/receipt", b"{}")
        assert (answer.status_code, answer.json()["error"]) == (503, "Unavailable")
        assert answer.json()["check"] == getattr(error, "check", "WEB-6")
        assert int(answer.headers["retry-after"]) > 0
        assert type(error).__name__ in caplog.text
        assert "secret" not in answer.text + caplog.text


def test_library_error_in_hook_returns_500_without_leaking_message(site_of) -> None:
    def fail(_: object) -> str:
        raise StorageError("secret")

    answer = site_of(authenticate=fail).device().get("/voter")
    assert (answer.status_code, answer.json()["error"]) == (500, "ServiceFailed")
    assert "secret" not in answer.text


def test_create_app_rejects_host_with_query() -> None:
    with pytest.raises(ParameterError) as caught:
        create_app(Mock(), authenticate=authenticate, host="vote.example.org/check?vote=1")
    assert caught.value.check == "REF-8"


def test_event_loop_errors_keep_traceback_in_log_except_file_descriptor_exhaustion(
    monkeypatch, caplog
) -> None:
    monkeypatch.setattr(background_ballot_publisher, "log_for_operator", told := Mock())

    async def fail() -> None:
        loop = asyncio.get_running_loop()
        with background_ballot_publisher.logging_file_limit():
            for number in (errno.EMFILE, errno.ENFILE, errno.EPIPE):
                loop.call_exception_handler({"message": "failed", "exception": OSError(number, "")})
        assert loop.get_exception_handler() is None
        loop.set_exception_handler(own := Mock())
        with background_ballot_publisher.logging_file_limit():
            assert loop.get_exception_handler() is own
        assert loop.get_exception_handler() is own

    asyncio.run(fail())
    assert told.call_count == 2
    assert [record.exc_info[1].errno for record in caplog.records if record.exc_info] == [errno.EPIPE]
