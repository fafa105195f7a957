# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser sets: `settings.toml` in the site's folder, and the environment for the rest."""

from __future__ import annotations

import json
import os
import tomllib
from difflib import get_close_matches
from pathlib import Path
from typing import Any, Final

from evote.encoding.text import decode_text

FOLDER: Final = "EVOTE_SITE"
"""The environment variable that names the site's folder."""
FILE: Final = "settings.toml"
SECRET_FILE: Final = "secret"  # noqa: S105 - the name of a file
ONLINE: Final = ".desk/online.json"
"""In the desk's folder: which of its elections the site shows."""
NAMES: Final = """
    ELECTIONS DESK HOST SECRET SITE_DATABASE SITE_POSTGRESQL EVOTE_CONNECTIONS WORKERS ADDRESS PORT PROOFS_AT_ONCE
    WITHOUT_TLS ORGANISER SITE_NAME EMBLEM ACCENT PAGES ACCESSIBILITY SUPPORT_PHONE SUPPORT_HOURS TIME_ZONE
    KIOSK NUMBER_NAME SESSION_SECONDS SEND_TEXT CHECK_MINUTES ALERTS_TO
    EMAIL_BACKEND EMAIL_HOST EMAIL_PORT EMAIL_USER EMAIL_PASSWORD EMAIL_FROM
    OPENID OPENID_PROFILE OPENID_NAME OPENID_CLIENT OPENID_SECRET OPENID_DISCOVERY OPENID_SCOPE OPENID_ACR OPENID_CLAIM
    OPENID_AUTH FORWARDED_ALLOW_IPS
""".split()  # noqa: SIM905


class WrongSetting(SystemExit):
    """Ends the program with one sentence about a setting."""


class Configuration:
    """The settings as given. Relative paths start at the site's folder."""

    def __init__(self) -> None:
        named = os.environ.get(FOLDER)
        self.folder = Path(named).absolute() if named else None
        self._given: dict[str, Any] = {name: os.environ[name] for name in NAMES if name in os.environ}
        if self.folder:
            self._given |= _read(self.folder)

    def text(self, name: str, default: str = "") -> str:
        """Return a setting, or its default if it is missing or empty."""
        value = self._given.get(name, "")
        if isinstance(value, bool) or not isinstance(value, str | int):
            raise WrongSetting(f"The setting {name} must be text between quotation marks.")
        return str(value) or default

    def needed(self, name: str) -> str:
        """Return a setting that has no default."""
        if value := self.text(name):
            return value
        raise WrongSetting(f"The setting {name} is missing: docs/how-to/voting-site.md describes it.")

    def number(self, name: str, default: int, least: int = 1) -> int:
        """Return a whole number."""
        value = str(self._given.get(name, "")).strip() or str(default)
        if not value.isdecimal() or len(value) > 9 or int(value) < least:
            raise WrongSetting(f"The setting {name} must be a whole number, {least} or more.")
        return int(value)

    def choice(self, name: str, *allowed: str) -> str:
        """Return one of a few words; the first is the default."""
        value = self.text(name, allowed[0])
        if value not in allowed:
            raise WrongSetting(f"The setting {name} must be one of: {', '.join(filter(None, allowed))}.")
        return value

    def switch(self, name: str) -> bool:
        """Tell whether something is turned on: by `true` in the file, or by any value in the environment."""
        return self._given.get(name, False) is not False

    def texts(self, name: str, separator: str) -> list[str]:
        """Return a list, which the environment gives as one text."""
        value = self._given.get(name, "")
        parts = value if isinstance(value, list) else self.text(name).split(separator)
        return [str(part).strip() for part in parts if str(part).strip()]

    def online(self) -> dict[str, str]:
        """Return what the desk has noted of the election that it put online; nothing if there is none."""
        file = self.path(self.text("DESK")) / ONLINE
        try:
            return dict(json.loads(file.read_bytes())) if self.text("DESK") and file.exists() else {}
        except (OSError, TypeError, ValueError):
            raise WrongSetting(
                f"{file} cannot be read. Remove it, then put the election online again."
            ) from None

    def path(self, given: str) -> Path:
        """Return where a file or folder is."""
        return (self.folder or Path()) / given


def _read(folder: Path) -> dict[str, Any]:
    file, secret = folder / FILE, folder / SECRET_FILE
    try:
        given = tomllib.loads(decode_text(file.read_bytes()))
        kept = {"SECRET": secret.read_text(encoding="utf-8").strip()} if secret.exists() else {}
    except FileNotFoundError:
        raise WrongSetting(
            f"{folder} is not a site: it has no {FILE}. See: evote-site setup --help"
        ) from None
    except OSError as error:
        raise WrongSetting(f"{error.filename} cannot be read: {error.strerror}.") from None
    except ValueError as error:
        raise WrongSetting(f"{file}: {error}.") from None
    for name, value in given.items():
        if name not in NAMES:
            alike = "".join(f" Did you mean {one}?" for one in get_close_matches(name.upper(), NAMES, 1))
            raise WrongSetting(f"{file}: there is no setting {name}.{alike}")
        if name in ("KIOSK", "WITHOUT_TLS") and not isinstance(value, bool):
            raise WrongSetting(f"{file}: {name} must be true or false, without quotation marks.")
    return kept | {name: value for name, value in given.items() if value != ""}
