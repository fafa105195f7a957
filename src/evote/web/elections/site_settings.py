# SPDX-License-Identifier: GPL-3.0-or-later
"""The checked arguments of `Elections` that do not depend on where it keeps its votes."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import TYPE_CHECKING, Final, TypeGuard
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo

from evote._core.encoding.allowed_characters import is_visible, is_visible_title
from evote._core.manifest.draft import Draft
from evote._internal.clock import Clock
from evote.errors import ParameterError, StateError
from evote.notices import notice
from evote.office.remote.host_key import HostKey
from evote.office.remote.status import ExchangeStatus
from evote.web._hosting.notifications import Notification
from evote.web._hosting.screens.page_locale import screen_languages
from evote.web._hosting.screens.theme_colour_contrast import nearest_readable, parse_colour

if TYPE_CHECKING:
    from evote.web.elections.look import Theme

_NAME: Final = re.compile(r"[a-z0-9][a-z0-9_-]{0,63}")
STATIC: Final = "_static"
"""The folder of scripts and styles. No vote can have this name."""
ORGANISER: Final = "_organiser"
"""Likewise that of the organiser's pages."""


def is_name(name: object) -> TypeGuard[str]:
    """Tell whether a vote could have this name. Only such a name may become part of a path."""
    return isinstance(name, str) and bool(_NAME.fullmatch(name))


@dataclass(frozen=True, kw_only=True)
class SiteSettings:
    """The docstring of `Elections` describes the fields."""

    url: str
    sign_in: str
    home: str
    site_name: str
    logo: str
    contact: str
    languages: dict[str, str]
    theme: Theme
    zone: ZoneInfo
    clock: Clock
    key: HostKey
    backups: bool
    notify: Callable[[Notification], object] | None
    on_change: Callable[[str, ExchangeStatus], object] | None
    is_trial: bool  # on localhost, or in a `Sandbox`
    language_of: Callable[[str], object] | None = None
    adapt_draft: Callable[[Draft], Draft] | None = None  # only `Sandbox` sets it
    weakened_origins: set[str] = field(default_factory=set, compare=False)  # given a toy key by a `Sandbox`

    @cached_property
    def path(self) -> str:
        """The path of `url`, without a final slash."""
        return urlsplit(self.url).path

    @property
    def static(self) -> str:
        """The path of the scripts and styles."""
        return f"{self.path}/{STATIC}"

    @property
    def language(self) -> str:
        """The language of notifications and of `check`."""
        return next(iter(self.languages))

    def verify_https(self) -> None:
        """Raise `StateError` if a real vote would be served without TLS (REF-8)."""
        if not (self.is_trial or self.url.startswith("https://")):
            raise StateError(
                "Browsers encrypt ballots only over TLS, so a real vote cannot be held at {url}. Use https://.",
                url=self.url,
                argument="url",
                check="REF-8",
            )


def verify_backups_argument(backups: object, *, has_backup_to: bool = False) -> None:
    """Refuse anything that only looks like a decision to do without backups."""
    if not isinstance(backups, bool) or (has_backup_to and not backups):
        raise ParameterError("backups must be True, or False if there is no backup_to.", argument="backups")


def checked_link(argument: str, link: object) -> str:
    """Return an address to which pages link or redirect, unless a browser would resolve it oddly, or run it."""
    if not (isinstance(link, str) and re.fullmatch(r"(/|https?://)[^\s\x00-\x1f]*", link)):
        raise ParameterError(
            "{argument} must be an address that begins with /, http:// or https://.", argument=argument
        )
    return "".join(link)  # a plain `str`, as below


def checked_line(argument: str, name: object, *, may_be_empty: bool = False) -> str:
    """Return the name of the site or of a link. A hidden character could reverse the vote's title beside it."""
    if not (isinstance(name, str) and is_visible_title(name.strip()) and (name.strip() or may_be_empty)):
        raise ParameterError("{argument} must be one line of plain text.", argument=argument)
    return "".join(name).strip()  # a plain `str`: templates would not escape a framework's "safe" one


def checked_logo(path: object) -> str:
    """Return the logo's path, or "". Browsers drop tabs and read a backslash as a slash, and `//` names a host."""
    if not (isinstance(path, str) and is_visible(path) and re.fullmatch(r"(/[^/\\][^\\]*)?", path)):
        raise ParameterError(
            "{argument} must be a path on your own host, such as /static/logo.svg.", argument="logo"
        )
    return "".join(path)  # a plain `str`, as above


def checked_languages(codes: Sequence[str] | None) -> dict[str, str]:
    """Return the chosen languages with their own names; all of them by default."""
    known = screen_languages()
    if codes is None:
        return known
    if not codes or any(code not in known for code in codes):
        raise ParameterError("languages must be a list of some of these: {known}.", known=", ".join(known))
    return {code: known[code] for code in codes}


def checked_colour(argument: str, colour: object) -> str:
    """Return a colour as `#rrggbb`. It goes into the style sheet, so nothing else may pass."""
    try:
        return parse_colour(str(colour))
    except ValueError as error:
        raise ParameterError("{argument}: {reason}.", argument=argument, reason=str(error)) from None


def checked_accent(colour: object, background: str) -> str:
    """Return the accent, dark enough to be read on the page's background."""
    given = checked_colour("accent", colour)
    if (readable := nearest_readable(given, background)) != given:
        notice(
            "Text in the accent {colour} would be too pale to read, so the pages use {readable}.",
            colour=given,
            readable=readable,
        )
    return readable
