# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site check` reports each missing requirement until it is met."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest
from django.test import override_settings

from support.local_site import LocalSite


@pytest.mark.e2e
def test_readiness_check_reports_each_problem_only_when_present(
    site: LocalSite, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    from django.contrib.auth.models import User

    from voting_site.command.production_readiness_check import report

    def said(**settings: object) -> str:
        with override_settings(**settings):
            assert not report()
        return capsys.readouterr().out

    User.objects.filter(username="1001").update(email="")
    (light := tmp_path / "light.png").write_bytes(bytes(15_000))
    (heavy := tmp_path / "heavy.png").write_bytes(bytes(15_001))
    usual = said(ORGANISER="n" * 60, EMBLEM=light)
    assert "Voters without an account: 24 of 28." in usual
    assert "need 6 emails and 6 text messages." in usual
    for name, value, sentence in (
        ("WITHOUT_TLS", True, "WITHOUT_TLS is on."),
        ("SEND_TEXT", "", "have no letter yet: 1."),
        ("SEND_TEXT", "voting_site.missing", "Text messages cannot be sent"),
        ("EMAIL_PER_MINUTE", 30, "1607 codes take an hour"),
        ("ALERTS_TO", [], "ALERTS_TO is empty"),
        ("ORGANISER", "", "ORGANISER is empty."),
        ("SUPPORT_PHONE", "", "SUPPORT_PHONE is empty."),
        ("ORGANISER", "n" * 61, "ORGANISER is cut short"),
        ("EMBLEM", heavy, "The emblem weighs 15 kB"),
    ):
        assert sentence not in usual
        assert sentence in said(**{name: value})
    User.objects.filter(username__in=("member", "cell")).delete()
    assert "The committee has no account" in said()


def test_readiness_check_reports_version_mismatch_and_mail_failure(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    from voting_site.command import production_readiness_check

    monkeypatch.setattr(production_readiness_check, "software", Mock())
    monkeypatch.setattr("django.core.mail.EmailMessage.send", Mock(side_effect=ConnectionRefusedError))
    assert not production_readiness_check.report("bureau@example.org")
    said = capsys.readouterr().out
    assert "was sealed with another version" in said
    assert "Email cannot be sent through" in said
    assert "An email was sent" not in said


def test_readiness_check_does_not_call_a_printed_email_sent(
    site: LocalSite, capsys: pytest.CaptureFixture[str]
) -> None:
    from voting_site.command.production_readiness_check import report

    with override_settings(EMAIL_BACKEND="django.core.mail.backends.console.EmailBackend"):
        assert not report("chair@example.org")
    said = capsys.readouterr().out
    assert "Emails are printed, with their sign-in codes" in said
    assert "An email was sent" not in said
