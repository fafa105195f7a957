# SPDX-License-Identifier: GPL-3.0-or-later
"""Votes with proxies under `Elections`, in a folder or at an address."""

from __future__ import annotations

from pathlib import Path

import httpx

from evote import KeyPolicy
from evote.web import Vote
from support.embedded import MEMBERS, Host, page_of
from support.embedded_database import DatabaseHost
from support.hosted import OPENS, START, hosted_draft
from support.voter_client import Device

SIX = {**MEMBERS, "5": "Eve Lu", "6": "Flo Ha"}


def host_on_sqlite(folder: Path, **options) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{folder}/votes.db", **options)


def created(host: Host, givers: str = "1", policy: KeyPolicy | None = None, **draft) -> Vote:
    """Submit a vote in which member 2 holds the proxies of these members."""

    def prepare(vote: Vote) -> None:
        vote.allow_proxies(3)
        vote.office.import_proxies([{"giver": giver, "holder": "2"} for giver in givers])

    policy = policy or KeyPolicy.server_held("The club")
    return host.votes.create("agm", hosted_draft(policy, **draft), voters=SIX, prepare=prepare)


def opened(host: Host, givers: str = "1", **draft) -> Vote:
    vote = created(host, givers, **draft)
    host.at(START)
    host.at(OPENS)
    return vote


def device(host: Host, member: str, giver: str = "") -> Device:
    """Return a member's device, which may act for a giver."""
    headers = {"Evote-For": giver} if giver else {}
    return Device(f"{host.url}/agm", headers, {"member": member}, httpx.WSGITransport(host.app))


def cast_for(host: Host, giver: str, choice: str = "together") -> None:
    holder = device(host, "2", giver)
    holder.cast(holder.encrypt("council", choice))


def revoke_on_page(host: Host, giver: str) -> str:
    """Press the giver's button, and return the next page."""
    browser = host.browser(giver)
    field = page_of(browser.get("agm/")).select_one("main form input")
    return browser.post("agm/revoke-proxy", data={field["name"]: field["value"]}, follow_redirects=True).text
