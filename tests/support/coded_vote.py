# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote of `Elections` with voting codes, in which members vote through the web API."""

from __future__ import annotations

import httpx

from evote import Choice, Contest, Slot, encrypt_ballot
from evote._core.encoding.base64url import encode_base64url
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.signed_acts import Closing
from evote.verify.claims.credential_checks import verify_credentials
from support.credentials import Issuer
from support.embedded import MEMBERS
from support.embedded_database import SERVER_HELD
from support.hosted import OPENS, START, hosted_draft
from support.voter_client import Device

CONTESTS = [
    Contest.of_lists(title, {"A": ["First"], "B": ["Second"]}, seats=1) for title in ("Council", "Board")
]


def roll(members=MEMBERS) -> list[dict]:
    return [{"voter_id": one, "name": name, "contests": "council;board"} for one, name in members.items()]


def device_of(host, member: str) -> Device:
    return Device(f"{host.url}/agm", cookies={"member": member}, transport=httpx.WSGITransport(host.app))


def signed_ballot(device: Device, credential, contest: str = "council", choice: str = "a", **headers: str):
    """Return a ballot's bytes, and the headers with its voter's signature."""
    election = device.election()
    slot = Slot(
        **device.http.post("/slot", json={"contest": contest}, headers=headers).raise_for_status().json()
    )
    mark = encode_base64url(credential.sign_mark(election, slot))
    return encrypt_ballot(election, slot, Choice.list(choice)).to_bytes(), {"Evote-Mark": mark, **headers}


class CodedVote:
    """The vote `agm` of a host. `host` may be replaced by another server."""

    def __init__(self, host, policy=SERVER_HELD, **fields) -> None:
        self.host, self.draft = host, hosted_draft(policy, contests=CONTESTS, **fields)
        self.issuer = Issuer(self.draft.origin, MEMBERS)
        self.vote = host.votes.create("agm", self.draft, voters=roll(), prepare=self.import_keys)

    def import_keys(self, vote) -> None:
        vote.office.import_keys(self.issuer.keys)

    def open(self) -> CodedVote:
        self.host.at(START)
        self.host.at(OPENS)
        return self

    def device(self, member: str) -> Device:
        return device_of(self.host, member)

    def prepared(self, member: str, contest: str = "council"):
        return signed_ballot(self.device(member), self.issuer.credential(member), contest)

    def send(self, member: str, ballot: bytes, headers: dict) -> str:
        """Return the rule that refuses a cast, or ""."""
        answer = self.device(member).post("/ballot", ballot, **headers)
        return "" if answer.is_success else answer.json().get("check") or answer.text

    def cast(self, member: str, contest: str = "council") -> None:
        assert self.send(member, *self.prepared(member, contest)) == ""

    def closing(self) -> Closing:
        return Closing.from_bytes(self.device("1").get("/record/close.json").raise_for_status().content)

    def lines(self):
        return read_attendance_list(self.vote.export_attendance(reason="The committee's check."))

    def report(self):
        """Make the committee's check after the closing."""
        election = self.device("1").election()
        return verify_credentials(election, self.closing(), self.lines(), self.issuer.keys, self.issuer.notes)
