# SPDX-License-Identifier: GPL-3.0-or-later
"""The servers and published limits of common mail providers. docs/providers.md gives the sources."""

from __future__ import annotations

from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Final

from voting_site.providers.outcomes import Limits


@dataclass(frozen=True)
class Preset:
    """What is known of a mail provider.

    Attributes:
        hosts: Its host names, as patterns.
        keeps_copies: Whether it keeps a copy of each email in the sender's mailbox.
        needs_oauth: Whether it refuses passwords by default, including those made for applications.
    """

    hosts: tuple[str, ...]
    limits: Limits
    keeps_copies: bool = False
    needs_oauth: bool = False


PRESETS: Final = {
    "microsoft-365": Preset(
        ("smtp*.office365.com", "outlook.office365.com"),
        Limits(3, 30, 10_000),
        keeps_copies=True,
        needs_oauth=True,
    ),
    "google-workspace": Preset(
        ("smtp.gmail.com", "smtp.googlemail.com"), Limits(3, per_day=2000), keeps_copies=True
    ),
    "gmail": Preset((), Limits(3, per_day=500), keeps_copies=True),
    "google-relay": Preset(("smtp-relay.gmail.com",), Limits(3, per_day=10_000)),
    "ovhcloud": Preset(("ssl0.ovh.net", "smtp.mail.ovh.net"), Limits(3, 3)),  # 200 an hour
    "amazon-ses-sandbox": Preset((), Limits(1, 60, 200)),
    "other": Preset(("*",), Limits(3)),
}


def recognise(host: str, user: str) -> str:
    """Return the name of the preset for a mail server."""
    host = host.lower().rstrip(".")
    name = next(
        name for name, preset in PRESETS.items() if any(fnmatchcase(host, one) for one in preset.hosts)
    )
    is_personal = user.lower().endswith(("@gmail.com", "@googlemail.com"))
    return "gmail" if name == "google-workspace" and is_personal else name
