# SPDX-License-Identifier: GPL-3.0-or-later
"""The circle in guided sessions: what the bureau decides, and what a trustee does on their own machine."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Final

from evote.circle.carriers import PORT, Carrier, RelayClient, Stick
from evote.circle.invitation import Expected, Invitation
from evote.circle.meeting import await_invitation, opened_on
from evote.circle.seat import Seat
from evote.disk import is_folder, paths_in
from evote.errors import StateError
from evote.keys.ceremony import verify_code_of
from evote.keys.handover import write_share
from evote.keys.share_file import read_share_file
from evote.manifest import Draft, Member
from evote.phrases import Phrase
from evote.record.keys import KeyShareFile
from evote.sessions import circle
from evote.sessions.carrying import export_to_stick
from evote.sessions.dialogue import BACK, Way, ask, ask_folder, choose, confirm, read_aloud, tell
from evote.sessions.front import Back, front
from evote.sessions.guide import LATER, attempt, leave
from evote.sessions.people import named

_HELP: Final = Phrase("Every attempt starts from nothing, so it is always safe to begin again.")


def hold_circle(directory: Path, draft: Draft, actor: str) -> None:
    """Let the bureau form a circle, and host its attempt. The caller holds `dealing`."""
    absent: dict[str, Expected] = {}
    observers: list[str] = []
    first = draft.policy.members[0][1].id

    def expect() -> None:
        found = circle.read_expected(front().ask_path(Phrase("Folder on the stick:"), "stick"))
        absent.update({draft.policy.find(one.trustee)[1].id: one for one in found})

    def put_first() -> None:
        nonlocal first
        present = [one for _, one in draft.policy.members if one.id not in absent]
        first = present[
            choose("Who counts twice, if the number of participants is even?", list(map(named, present)))
        ].id

    def begin(*, by_stick: bool) -> None:
        invitation = Invitation.of(
            draft,
            absent=list(absent.values()),
            observers=observers,
            first="" if first in absent else first,
            by_stick=by_stick,
            accepts_unreviewed=True,  # asked below, before anybody sees the invitation
        )
        circle.say_trust(invitation)
        if not confirm("Does the bureau accept this, and the unreviewed protocol?"):
            raise Back
        if by_stick:
            circle.host_by_stick(directory, invitation, actor, ask_folder("Folder on the stick:", "stick"))
        else:
            circle.host_by_relay(directory, invitation, actor, "", PORT)

    def explain() -> None:
        circle.say_verdict(opened_on(Stick(front().ask_path(Phrase("Folder on the stick:"), "stick"))))

    tell(
        "Each participant needs a copy of the election on their own machine, where they start the session too."
    )
    beginnings: list[Way] = [
        (
            Phrase("Begin, over the local network; this machine passes the messages on"),
            partial(begin, by_stick=False),
        ),
        (Phrase("Begin, with one USB stick that goes round; allow an hour"), partial(begin, by_stick=True)),
    ]
    ways: list[Way] = [
        (
            Phrase("Write the files for the trustees to a stick"),
            partial(export_to_stick, directory, Phrase("evote ceremony FOLDER")),
        ),
        *beginnings,
        (Phrase("A trustee is absent: read the keys that they have prepared"), expect),
        (
            Phrase("Invite an observer, who takes part without getting a share"),
            lambda: observers.append(ask("Participant's name:")),
        ),
        (Phrase("Choose who counts twice in an even circle"), put_first),
        (Phrase("See why an attempt by stick was refused"), explain),
        (LATER, leave),
    ]
    while True:
        way = ways[choose("What now?", [words for words, _ in ways])]
        if attempt(way[1], help_text=_HELP, other=BACK) and way in beginnings:
            return


def circle_ways(directory: Path, draft: Draft) -> list[Way]:
    """Return what a trustee can do on their own machine while the key is to be made."""
    return [
        (
            Phrase("Join the circle over the local network"),
            lambda: _join(directory, draft, RelayClient(ask("The relay's address:"))),
        ),
        (
            Phrase("Join the circle with the stick that goes round"),
            lambda: _join(directory, draft, Stick(ask_folder("Folder on the stick:", "stick"))),
        ),
        (Phrase("I will be absent from the circle: prepare my keys"), partial(_expect, directory, draft)),
    ]


def _new_code(draft: Draft, member: Member) -> str:
    front().call(named(member))
    return front().ask_new_code(member.name, partial(verify_code_of, member, others={}, draft=draft))


def _own_folder(member: Member) -> Path:
    front().wait_for_stick(named(member))
    return ask_folder("Its folder:", "home of a share")


def _join(directory: Path, draft: Draft, carrier: Carrier) -> None:
    with circle.showing_waits() as wait:
        invitation = await_invitation(carrier, wait)
    circle.verify_invited(draft, invitation)
    circle.say_trust(invitation)
    if not confirm("Do you agree?"):
        raise Back
    me = 1 + choose("Who are you?", [Phrase("{who}", who=one.name) for one in invitation.participants])
    circle.verify_vacant(carrier, invitation, me)
    trustee = invitation.participants[me - 1].trustee
    code = _new_code(draft, draft.policy.find(trustee)[1]) if trustee else ""

    def save(file: KeyShareFile) -> Path:
        member, written = draft.policy.find(trustee)[1], list[Path]()

        def write() -> None:
            written.append(write_share(file, _own_folder(member)))
            front().hand_over(named(member), written[-1])

        attempt(
            write,
            help_text=Phrase("Use another stick, or choose a writable folder."),
            later=Phrase("Quit now and cancel this deal"),
        )
        return written[-1]

    finished = circle.join_circle(
        directory, carrier, Seat(invitation, me), code, agree=agree_on_attempt, save=save
    )
    say_made(finished.keys.digest())


def agree_on_attempt() -> None:
    """Ask whether the attempt's fingerprint is the same everywhere, and stop if not."""
    if not confirm("Is it the same on every machine?"):
        raise StateError(
            "Somebody else may be speaking for a participant. Begin a new attempt, by stick.", check="DKG-1"
        )


def say_made(fingerprint: bytes) -> None:
    """Say that a participant's work is done."""
    read_aloud(
        "Fingerprint of the public key",
        fingerprint,
        "Everybody writes it down. It must be the same on every machine on which a share is checked.",
    )
    tell(
        "Switch this machine off and on again, so that its memory forgets. Open your share on no other machine."
    )


def _expect(directory: Path, draft: Draft) -> None:
    members = [one for _, one in draft.policy.members]
    member = members[choose("Who are you?", list(map(named, members)))]
    code = _new_code(draft, member)
    front().hand_over(named(member), circle.expect(directory, draft, member.id, code, _own_folder(member)))


def fetch_guided(directory: Path) -> None:
    """Let an absent trustee turn the file that they prepared into their share."""

    def find(folder: Path) -> Path | None:
        found = paths_in(folder, "*.expected")
        return found[0] if len(found) == 1 else None

    path = front().ask_share(Phrase("The file that you prepared (.expected):"), None, find)
    path = (is_folder(path) and find(path)) or path
    if not (code := front().ask_hidden(Phrase("Your activation code (hidden):"))):
        raise Back
    share = circle.fetch(directory, path, code)
    front().hand_over(Phrase("{who}", who=read_share_file(share).header.name), share)
