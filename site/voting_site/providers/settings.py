# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's settings for the mail server, the bounce mailbox and the text message gateway."""

from __future__ import annotations

import re
from ipaddress import ip_address
from typing import Any, Final
from urllib.parse import quote, urlsplit

import phonenumbers

from evote.cli.terminal.i18n import translated
from voting_site.configuration import Configuration, SettingError
from voting_site.providers.presets import PRESETS

SITE_BACKEND: Final = "voting_site.site_settings.EmailBackend"
_CONSOLE: Final = "voting_site.outbox.messaging.to_console"
_FORMER_CONSOLES: Final = [f"voting_site.accounts.{name}.to_console" for name in ("sending", "messaging")]
"""Its paths in earlier releases."""


def provider_settings(config: Configuration) -> dict[str, Any]:
    """Return the settings by name; raise SettingError if one is missing or invalid."""
    return _mail(config) | _oauth(config) | _bounces(config) | _texts(config)


def is_loopback(host: str) -> bool:
    """Return whether a host is this machine, so that what is sent to it crosses no network."""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host.lower() == "localhost"


def _mail(config: Configuration) -> dict[str, Any]:
    port, user = config.number("EMAIL_PORT", 25), config.text("EMAIL_USER")
    return {
        "EMAIL_BACKEND": config.text("EMAIL_BACKEND", SITE_BACKEND),
        "EMAIL_HOST": config.text("EMAIL_HOST", "127.0.0.1"),
        "EMAIL_PORT": port,
        "EMAIL_HOST_USER": user,
        "EMAIL_HOST_PASSWORD": config.text("EMAIL_PASSWORD"),
        "DEFAULT_FROM_EMAIL": config.text("EMAIL_FROM", f"vote@{config.required('HOST').partition(':')[0]}"),
        "EMAIL_TLS": config.choice("EMAIL_TLS", "required", "optional"),
        "EMAIL_PROVIDER": config.choice("EMAIL_PROVIDER", "", *PRESETS),
        "EMAIL_CONNECTIONS": _optional_number(config, "EMAIL_CONNECTIONS", least=1),
        "EMAIL_PER_MINUTE": _optional_number(config, "EMAIL_PER_MINUTE", least=0),
        "EMAIL_PER_DAY": _optional_number(config, "EMAIL_PER_DAY", least=0),
        "EMAIL_TIMEOUT": 10,
        # These two are read only by another backend that EMAIL_BACKEND names.
        "EMAIL_USE_SSL": port == 465,
        "EMAIL_USE_TLS": port != 465 and (port == 587 or bool(user)),
    }


def _oauth(config: Configuration) -> dict[str, Any]:
    if not (provider := config.choice("EMAIL_OAUTH", "", "microsoft", "google")):
        return {"EMAIL_OAUTH_URL": "", "EMAIL_OAUTH_SECRETS": {}}
    config.required("EMAIL_HOST")
    config.required("EMAIL_USER")
    form = {
        "client_id": config.required("EMAIL_OAUTH_CLIENT"),
        "client_secret": config.required("EMAIL_OAUTH_SECRET"),
    }
    if provider == "microsoft":
        url = f"https://login.microsoftonline.com/{quote(config.required('EMAIL_OAUTH_TENANT'))}/oauth2/v2.0/token"
        form |= {"grant_type": "client_credentials", "scope": "https://outlook.office365.com/.default"}
    else:
        url = "https://oauth2.googleapis.com/token"
        form |= {"grant_type": "refresh_token", "refresh_token": config.required("EMAIL_OAUTH_REFRESH_TOKEN")}
    return {"EMAIL_OAUTH_URL": _url(config, "EMAIL_OAUTH_URL", url), "EMAIL_OAUTH_SECRETS": form}


def _bounces(config: Configuration) -> dict[str, Any]:
    host = config.text("BOUNCE_HOST")
    return {
        "BOUNCE_HOST": host,
        "BOUNCE_PORT": config.number("BOUNCE_PORT", 993),
        "BOUNCE_USER": host
        and (config.text("BOUNCE_USER", config.text("EMAIL_USER")) or config.required("BOUNCE_USER")),
        "BOUNCE_PASSWORD": host and config.text("BOUNCE_PASSWORD", config.text("EMAIL_PASSWORD")),
    }


def _texts(config: Configuration) -> dict[str, Any]:
    send = (
        config.text("SEND_TEXT", _CONSOLE) if config.switch("WITHOUT_TLS") else config.required("SEND_TEXT")
    )
    url = {"brevo": "https://api.brevo.com", "twilio": "https://api.twilio.com"}.get(send, "")
    sender, key = url and config.required("TEXT_FROM"), url and config.required("TEXT_KEY")
    if send == "brevo" and not re.fullmatch("[A-Za-z0-9]{1,11}|[0-9]{12,15}", sender):
        raise SettingError(
            translated(
                "The setting TEXT_FROM must be at most 11 letters and digits, without accents or spaces."
            )
        )
    if not re.fullmatch("[!-~]*", key):
        raise SettingError(translated("The setting TEXT_KEY cannot contain accents or spaces."))
    if (region := config.text("PHONE_REGION", "FR").upper()) not in phonenumbers.SUPPORTED_REGIONS:
        raise SettingError(
            translated("The setting PHONE_REGION must be the two letters of a country, such as FR.")
        )
    return {
        "SEND_TEXT": _CONSOLE if send in _FORMER_CONSOLES else "" if send == "none" else send,
        "TEXT_URL": url and _url(config, "TEXT_URL", url).rstrip("/"),
        "TEXT_ACCOUNT": config.required("TEXT_ACCOUNT") if send == "twilio" else "",
        "TEXT_KEY": key,
        "TEXT_FROM": sender,
        "TEXT_CONNECTIONS": config.number("TEXT_CONNECTIONS", 4 if url else 16),
        "TEXT_PER_MINUTE": _optional_number(config, "TEXT_PER_MINUTE", least=0),
        "PHONE_REGION": region,
    }


def _optional_number(config: Configuration, name: str, least: int) -> int | None:
    return config.number(name, least, least) if config.has(name) else None


def _url(config: Configuration, name: str, default: str) -> str:
    """Return an address that credentials are sent to."""
    url = config.text(name, default)
    try:
        parts = urlsplit(url)
    except ValueError:
        parts = urlsplit("")
    if parts.hostname and (
        parts.scheme == "https" or (parts.scheme == "http" and is_loopback(parts.hostname))
    ):
        return url
    raise SettingError(
        translated("The setting {name} must be an address that begins with https://.", name=name)
    )
