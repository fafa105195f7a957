# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the organiser's settings from `settings.toml` in the site's folder, and from the environment."""

from __future__ import annotations

import os
from difflib import get_close_matches
from pathlib import Path
from typing import Any, Final

from evote._core.encoding.text_decoding import decode_text
from evote.cli.terminal.i18n import translated
from voting_site.settings_file import parse_settings

FOLDER: Final = "EVOTE_SITE"
"""The environment variable that names the site's folder."""
FILE: Final = "settings.toml"
SECRET_FILE: Final = "secret"  # noqa: S105 - the name of a file
PAGE_SETTINGS_FILE: Final = "site.json"
"""The settings that an organiser changes on a page; see `site_settings`."""
ONLINE_FILE: Final = ".desk/online.json"
"""The file in the desk's folder that names the election that an earlier release put online, at the root."""
NAMES: Final = """
    ELECTIONS DESK HOST SECRET SITE_DATABASE SITE_POSTGRESQL EVOTE_CONNECTIONS WORKERS ADDRESS PORT PROOFS_AT_ONCE
    WITHOUT_TLS ORGANISER SITE_NAME EMBLEM ACCENT PAGES ACCESSIBILITY TIME_ZONE
    SUPPORT_EMAIL SUPPORT_PHONE SUPPORT_HOURS
    KIOSK NUMBER_NAME VOTER_LANGUAGES SESSION_SECONDS SEND_TEXT CHECK_MINUTES ALERTS_TO SPARE BACKUP_TO BACKUPS
    EMAIL_BACKEND EMAIL_HOST EMAIL_PORT EMAIL_USER EMAIL_PASSWORD EMAIL_FROM
    EMAIL_TLS EMAIL_PROVIDER EMAIL_CONNECTIONS EMAIL_PER_MINUTE EMAIL_PER_DAY
    EMAIL_OAUTH EMAIL_OAUTH_TENANT EMAIL_OAUTH_CLIENT EMAIL_OAUTH_SECRET EMAIL_OAUTH_REFRESH_TOKEN EMAIL_OAUTH_URL
    BOUNCE_HOST BOUNCE_PORT BOUNCE_USER BOUNCE_PASSWORD
    TEXT_ACCOUNT TEXT_KEY TEXT_FROM TEXT_URL TEXT_CONNECTIONS TEXT_PER_MINUTE PHONE_REGION
    OPENID OPENID_PROFILE OPENID_NAME OPENID_CLIENT OPENID_SECRET OPENID_DISCOVERY OPENID_SCOPE OPENID_ACR OPENID_CLAIM
    OPENID_AUTH OPENID_CERTIFICATE OPENID_KEY FORWARDED_ALLOW_IPS HEALTH_ADDRESS HEALTH_PORT LEASE_SECONDS
""".split()  # noqa: SIM905


class SettingError(SystemExit):
    """A setting is missing or invalid. Exits the program with a one-sentence message."""


def site_folder() -> Path | None:
    """Return the site's folder; None if all its settings come from the environment."""
    named = os.environ.get(FOLDER)
    return Path(named).absolute() if named else None


class Configuration:
    """Typed access to the organiser's settings. Relative paths start at the site's folder."""

    def __init__(self) -> None:
        self.folder = site_folder()
        self._values: dict[str, Any] = {name: os.environ[name] for name in NAMES if name in os.environ}
        if self.folder:
            self._values |= _read_settings(self.folder)

    def has(self, name: str) -> bool:
        """Return whether a setting is given and not empty."""
        return bool(str(self._values.get(name, "")).strip())

    def text(self, name: str, default: str = "") -> str:
        """Return a setting as text, or `default` if it is missing or empty."""
        value = self._values.get(name, "")
        if isinstance(value, bool) or not isinstance(value, str | int):
            raise SettingError(
                translated("The setting {name} must be text between quotation marks.", name=name)
            )
        return str(value) or default

    def required(self, name: str) -> str:
        """Return a setting that has no default; raise SettingError if it is missing."""
        if value := self.text(name):
            return value
        guide = "providers" if name.startswith(("EMAIL_", "BOUNCE_", "TEXT_")) else "server"
        raise SettingError(
            translated("The setting {name} is missing: docs/{guide}.md describes it.", name=name, guide=guide)
        )

    def number(self, name: str, default: int, least: int = 1) -> int:
        """Return an integer setting, or `default` if it is missing; raise SettingError if invalid or below `least`."""
        value = str(self._values.get(name, "")).strip() or str(default)
        if not value.isdecimal() or len(value) > 9 or int(value) < least:
            raise SettingError(
                translated(
                    "The setting {name} must be a whole number, {least} or more.", name=name, least=least
                )
            )
        return int(value)

    def choice(self, name: str, *allowed: str) -> str:
        """Return a setting that must be one of `allowed`; the first is the default."""
        value = self.text(name, allowed[0])
        if value not in allowed:
            raise SettingError(
                translated(
                    "The setting {name} must be one of: {choices}.",
                    name=name,
                    choices=", ".join(filter(None, allowed)),
                )
            )
        return value

    def switch(self, name: str) -> bool:
        """Return a boolean setting, which is turned on by `true` in the file or by any value in the environment."""
        return self._values.get(name, False) is not False

    def texts(self, name: str, separator: str) -> list[str]:
        """Return a list setting; in the environment its items are joined by `separator`."""
        value = self._values.get(name, "")
        parts = value if isinstance(value, list) else self.text(name).split(separator)
        return [str(part).strip() for part in parts if str(part).strip()]

    def path(self, configured: str) -> Path:
        """Resolve a configured path against the site's folder."""
        return (self.folder or Path()) / configured


def _read_settings(folder: Path) -> dict[str, Any]:
    """Read and validate the settings file and the secret file of a site's folder."""
    file, secret = folder / FILE, folder / SECRET_FILE
    try:
        values = parse_settings(decode_text(file.read_bytes()))
        secrets = {"SECRET": secret.read_text(encoding="utf-8").strip()} if secret.exists() else {}
    except FileNotFoundError:
        raise SettingError(
            translated(
                "{folder} is not a site: it has no {settings}. See: evote-site setup --help",
                folder=folder,
                settings=FILE,
            )
        ) from None
    except OSError as error:
        raise SettingError(
            translated("{filename} cannot be read: {reason}.", filename=error.filename, reason=error.strerror)
        ) from None
    except UnicodeDecodeError:
        raise SettingError(
            translated("The encoding of {path} is unclear: save it as UTF-8.", path=file)
        ) from None
    except ValueError as error:
        raise SettingError(translated("{path}: {reason}.", path=file, reason=error)) from None
    for name, value in values.items():
        if name not in NAMES:
            suggestion = "".join(
                translated(" Did you mean {close_name}?", close_name=close_name)
                for close_name in get_close_matches(name.upper(), NAMES, 1)
            )
            raise SettingError(
                translated(
                    "{file}: there is no setting {name}.{suggestion}",
                    file=file,
                    name=name,
                    suggestion=suggestion,
                )
            )
        if name in ("KIOSK", "WITHOUT_TLS") and not isinstance(value, bool):
            raise SettingError(
                translated(
                    "{file}: {name} must be true or false, without quotation marks.", file=file, name=name
                )
            )
    return secrets | {name: value for name, value in values.items() if value != ""}
