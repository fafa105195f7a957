# SPDX-License-Identifier: GPL-3.0-or-later
"""How errors become answers (WEB-6), and what the operator reads of them."""

from __future__ import annotations

import asyncio
import errno
from unittest.mock import Mock

import pytest

from evote.box import BallotBox
from evote.errors import EncodingError, ParameterError, StateError, StorageError, VerificationError
from evote.web import create_app, descriptors
from support.website import authenticate


def test_the_boxs_own_errors_are_unavailable_and_their_text_stays_inside(site, monkeypatch, caplog) -> None:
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


def test_a_library_error_in_a_hook_is_a_failure_without_its_text(site_of) -> None:
    def fail(_: object) -> str:
        raise StorageError("secret")

    answer = site_of(authenticate=fail).device().get("/voter")
    assert (answer.status_code, answer.json()["error"]) == (500, "ServiceFailed")
    assert "secret" not in answer.text


def test_a_host_with_a_path_is_refused() -> None:
    with pytest.raises(ParameterError) as caught:
        create_app(Mock(), authenticate=authenticate, host="vote.example.org/check")
    assert caught.value.check == "REF-8"


def test_only_a_lack_of_descriptors_is_told_in_place_of_a_traceback(monkeypatch, caplog) -> None:
    monkeypatch.setattr(descriptors, "tell_operator", told := Mock())

    async def fail() -> None:
        loop = asyncio.get_running_loop()
        with descriptors.told_once():
            for number in (errno.EMFILE, errno.ENFILE, errno.EPIPE):
                loop.call_exception_handler({"message": "failed", "exception": OSError(number, "")})
        assert loop.get_exception_handler() is None
        loop.set_exception_handler(own := Mock())
        with descriptors.told_once():
            assert loop.get_exception_handler() is own
        assert loop.get_exception_handler() is own

    asyncio.run(fail())
    assert told.call_count == 2
    assert [record.exc_info[1].errno for record in caplog.records if record.exc_info] == [errno.EPIPE]
