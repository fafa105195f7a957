# SPDX-License-Identifier: GPL-3.0-or-later
"""A site with the organiser's pages, on which the member `staff-NAME` may organise the vote NAME."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import httpx

from evote.testing.simulated_trustees import SimulatedTrustees
from support.completeness import recording
from support.embedded import member_of, page_of
from support.embedded_database import DatabaseHost
from support.hosted import GRACE_ENDS, OPENS, TRUSTEES, hosted_draft

ROOT = "/_organiser/"


def may_organise(environ: dict, name: str) -> bool:
    return member_of(environ) in (f"staff-{name}", "staff")


class StaffedHost(DatabaseHost):
    def __init__(self, address: str, **options) -> None:
        super().__init__(address, may_organise=may_organise, **options)
        self.staff = self.browser("staff")

    def text(self, path: str = "agm/") -> str:
        return text_of(self.staff.get(ROOT + path))

    def offered(self, name: str = "agm") -> list[str]:
        """Return the paths of the forms to which a vote's page links, below that page."""
        own = f"/votes{ROOT}{name}/"
        links = (link["href"] for link in page_of(self.staff.get(f"{ROOT}{name}/")).select("main a"))
        return sorted({link.removeprefix(own) for link in links if link.startswith(own)})

    def filled(self, path: str, name: str = "agm", **typed: str) -> dict[str, str]:
        """Return what a form would post, with its boxes ticked."""
        response = self.staff.get(f"{ROOT}{name}/{path}")
        assert response.status_code == 200, text_of(response)
        fields = page_of(response).select("main input:not([type=radio])")
        return {one["name"]: one.get("value", "on") for one in fields} | typed

    def submit(self, path: str, name: str = "agm", **typed: str) -> httpx.Response:
        return self.staff.post(f"{ROOT}{name}/{path}", data=self.filled(path, name, **typed))

    def decide(self, path: str, name: str = "agm", **typed: str) -> None:
        button = page_of(self.staff.get(f"{ROOT}{name}/{path}")).select_one("main button")
        response = self.submit(path, name, **typed)
        assert response.status_code == 303, text_of(response)
        recording.note_button(button.get(recording.SOURCE, ""))


def text_of(response: httpx.Response) -> str:
    return " ".join(page_of(response).select_one("main").get_text(" ").split())


def every_stage(host: StaffedHost, folder: Path) -> Iterator[str]:
    """Take the vote `agm` through stages that, under `as_if_real`, offer every form between them."""
    vote = host.create(draft=hosted_draft(early_closing=True))
    host.play(trustees := SimulatedTrustees(folder / "trustees"))
    for trustee in TRUSTEES:
        vote.issue_token(trustee)
    host.at(OPENS)
    host.cast("1", "together")
    host.cast("2", "renewal")
    yield "open"

    vote.cancel_vote(reason="A mistake.")
    host.clock.now += 3600
    host.votes.tick()
    yield "gap"

    vote.withdraw_decision()
    vote.continue_vote(reason="A power cut.", restored=False)
    host.at(GRACE_ENDS + 1)
    host.play(trustees)
    yield "tie"

    vote.draw_by_hand("council", ["together", "renewal"], witnesses=["Ann"])
    host.play(trustees)
    yield "ended"
