# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and validation of the organiser's settings (deployment/settings.toml)."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from unittest.mock import patch

import pytest

from evote.web._hosting.screens import theme_colour_contrast
from support.django_in_process import SITE, read_settings, site_environment
from support.site_commands import environment
from voting_site.configuration import FOLDER, SettingError

Read = Callable[..., dict[str, object]]


@pytest.fixture
def read(tmp_path: Path) -> Read:
    def settings(**given: str) -> dict[str, object]:
        with patch.dict(os.environ, environment(**site_environment(tmp_path, **given)), clear=True):
            return read_settings(SITE)

    return settings


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({}, {"CHECK_MINUTES": 60, "PROOFS_AT_ONCE": 2, "ACCESSIBILITY": "", "KIOSK": False}),
        ({}, {"DATA_UPLOAD_MAX_MEMORY_SIZE": 65_536, "DATA_UPLOAD_MAX_NUMBER_FIELDS": 1000}),
        ({}, {"EMAIL_PORT": 25, "EMAIL_USE_SSL": False, "EMAIL_USE_TLS": False}),
        ({"EMAIL_PORT": "465", "EMAIL_USER": "a"}, {"EMAIL_USE_SSL": True, "EMAIL_USE_TLS": False}),
        ({"EMAIL_PORT": "587"}, {"EMAIL_USE_SSL": False, "EMAIL_USE_TLS": True}),
        ({"EMAIL_USER": "a", "EMAIL_PASSWORD": "b"}, {"EMAIL_USE_TLS": True, "EMAIL_HOST_PASSWORD": "b"}),
        (
            {"HOST": "a.example:8443"},
            {"ALLOWED_HOSTS": ["a.example"], "DEFAULT_FROM_EMAIL": "vote@a.example"},
        ),
        ({"CHECK_MINUTES": "0", "SESSION_SECONDS": " 1"}, {"CHECK_MINUTES": 0, "SESSION_COOKIE_AGE": 1}),
        ({"ALERTS_TO": "a@x.example, b@x.example,"}, {"ALERTS_TO": ["a@x.example", "b@x.example"]}),
        (
            {"SEND_TEXT": "voting_site.accounts.sending.to_console"},  # its path in earlier releases
            {"SEND_TEXT": "voting_site.outbox.messaging.to_console"},
        ),
        (
            {"SEND_TEXT": "voting_site.accounts.messaging.to_console"},  # likewise in earlier releases
            {"SEND_TEXT": "voting_site.outbox.messaging.to_console"},
        ),
        ({"ACCENT": " 00A"}, {"ACCENT": "#0000aa"}),
        ({"TIME_ZONE": "Indian/Reunion"}, {"TIME_ZONE": "Indian/Reunion"}),
        ({"WITHOUT_TLS": "1"}, {"SITE_ADDRESS": "http://vote.example.org", "SESSION_COOKIE_SECURE": False}),
    ],
    ids=str,
)
def test_organiser_settings_map_to_django_settings(
    read: Read, given: dict[str, str], expected: dict[str, object]
) -> None:
    found = read(**given)
    assert {name: found[name] for name in expected} == expected


@pytest.mark.parametrize(
    ("name", "value"),
    [
        *((name, "") for name in ("ELECTIONS", "HOST", "SECRET", "SITE_DATABASE")),
        *(("SESSION_SECONDS", value) for value in ("0", "-1", "1.5", "1000000000")),
        ("ACCESSIBILITY", "total"),
        ("OPENID_PROFILE", "another"),
        ("EMBLEM", "missing.svg"),
        ("ACCENT", "#12345"),
        ("ACCENT", "#777777"),
        ("TIME_ZONE", "Europe/Nowhere"),
    ],
)
def test_invalid_site_setting_error_names_setting(read: Read, name: str, value: str) -> None:
    with pytest.raises(SettingError, match=f"^The setting {name}"):
        read(**{name: value})


def test_bad_emblem_type_database_path_or_setting_type_is_rejected(read: Read, tmp_path: Path) -> None:
    (tmp_path / "emblem.gif").touch()
    with pytest.raises(SettingError, match="SVG, PNG or JPEG"):
        read(EMBLEM=str(tmp_path / "emblem.gif"))
    with pytest.raises(SettingError, match="cannot be written"):
        read(SITE_DATABASE=str(tmp_path / "missing" / "site.db"))
    (tmp_path / "settings.toml").write_text("ORGANISER = true")
    with pytest.raises(SettingError, match="ORGANISER must be text"):
        read(**{FOLDER: str(tmp_path)})


def test_accent_colour_is_accepted_only_with_wcag_contrast() -> None:
    """By WCAG's formula, #6b6b6b has 4.58 on #fbeae8 and #6d6d6d has 4.44."""
    assert theme_colour_contrast.parse_accent("#6b6b6b") == "#6b6b6b"
    with pytest.raises(ValueError, match="too pale"):
        theme_colour_contrast.parse_accent("#6d6d6d")
