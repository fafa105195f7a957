# SPDX-License-Identifier: GPL-3.0-or-later
"""The circle in guided sessions: what the bureau decides, and what a trustee does on their own machine."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Final

from evote.errors import StateError
from evote.keys.dkg.invitation import Expected, Invitation
from evote.keys.dkg.participant import Seat
from evote.manifest import Draft, Member
from evote.office.ceremony.dealing import verify_trustee_code
from evote.office.ceremony.dkg_runner import await_invitation, opened_on
from evote.office.ceremony.dkg_transport import PORT, Carrier, RelayClient, Stick
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import write_share
from evote.phrases import Phrase
from evote.record.keys import KeyShareFile
from evote.storage.files import is_folder, paths_in
from evote.wizard import dkg_steps
from evote.wizard.bureau_summary import describe_member
from evote.wizard.file_transfer import export_to_usb_drive
from evote.wizard.prompts import BACK, MenuEntry, ask, ask_folder, choose, confirm, show_fingerprint, tell
from evote.wizard.runner import LATER, quit_session, run_with_retry
from evote.wizard.ui import GoBack, current_ui

_HELP: Final = Phrase("Every attempt starts from nothing, so it is always safe to begin again.")


def hold_circle(directory: Path, draft: Draft, actor: str) -> None:
    """Let the bureau form a circle, and host its attempt. The caller holds `dealing`."""
    absent: dict[str, Expected] = {}
    observers: list[str] = []
    first = draft.policy.members[0][1].id

    def expect() -> None:
        found = dkg_steps.read_expected(current_ui().ask_path(Phrase("Folder on the stick:"), "exchange"))
        absent.update({draft.policy.find(one.trustee)[1].id: one for one in found})

    def put_first() -> None:
        nonlocal first
        present = [one for _, one in draft.policy.members if one.id not in absent]
        first = present[
            choose(
                "Who counts twice, if the number of participants is even?",
                list(map(describe_member, present)),
            )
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
        dkg_steps.say_trust(invitation)
        if not confirm("Does the bureau accept this, and the unreviewed protocol?"):
            raise GoBack
        if by_stick:
            dkg_steps.host_by_stick(
                directory, invitation, actor, ask_folder("Folder on the stick:", "exchange")
            )
        else:
            dkg_steps.host_by_relay(directory, invitation, actor, "", PORT)

    def explain() -> None:
        dkg_steps.say_verdict(
            opened_on(Stick(current_ui().ask_path(Phrase("Folder on the stick:"), "exchange")))
        )

    tell(
        "Each participant needs a copy of the election on their own machine, where they start the session too."
    )
    beginnings: list[MenuEntry] = [
        (
            Phrase("Begin, over the local network; this machine passes the messages on"),
            partial(begin, by_stick=False),
        ),
        (Phrase("Begin, with one USB stick that goes round; allow an hour"), partial(begin, by_stick=True)),
    ]
    ways: list[MenuEntry] = [
        (
            Phrase("Write the files for the trustees to a stick"),
            partial(export_to_usb_drive, directory, Phrase("evote ceremony FOLDER")),
        ),
        *beginnings,
        (Phrase("A trustee is absent: read the keys that they have prepared"), expect),
        (
            Phrase("Invite an observer, who takes part without getting a share"),
            lambda: observers.append(ask("Participant's name:")),
        ),
        (Phrase("Choose who counts twice in an even circle"), put_first),
        (Phrase("See why an attempt by stick was refused"), explain),
        (LATER, quit_session),
    ]
    while True:
        way = ways[choose("What now?", [words for words, _ in ways])]
        if run_with_retry(way[1], help_text=_HELP, other=BACK) and way in beginnings:
            return


def circle_ways(directory: Path, draft: Draft) -> list[MenuEntry]:
    """Return what a trustee can do on their own machine while the key is to be made."""
    return [
        (
            Phrase("Join the circle over the local network"),
            lambda: _join(directory, draft, RelayClient(ask("The relay's address:"))),
        ),
        (
            Phrase("Join the circle with the stick that goes round"),
            lambda: _join(directory, draft, Stick(ask_folder("Folder on the stick:", "exchange"))),
        ),
        (Phrase("I will be absent from the circle: prepare my keys"), partial(_expect, directory, draft)),
    ]


def _new_code(draft: Draft, member: Member) -> str:
    current_ui().set_current_person(describe_member(member))
    return current_ui().ask_new_code(
        member.name, partial(verify_trustee_code, member, others={}, draft=draft)
    )


def _own_folder(member: Member) -> Path:
    current_ui().wait_for_usb_drive(describe_member(member))
    return ask_folder("Its folder:", "share")


def _join(directory: Path, draft: Draft, carrier: Carrier) -> None:
    with dkg_steps.showing_waits() as wait:
        invitation = await_invitation(carrier, wait)
    dkg_steps.verify_invited(draft, invitation)
    dkg_steps.say_trust(invitation)
    if not confirm("Do you agree?"):
        raise GoBack
    me = 1 + choose("Who are you?", [Phrase("{who}", who=one.name) for one in invitation.participants])
    dkg_steps.verify_vacant(carrier, invitation, me)
    trustee = invitation.participants[me - 1].trustee
    code = _new_code(draft, draft.policy.find(trustee)[1]) if trustee else ""

    def save(file: KeyShareFile) -> Path:
        member, written = draft.policy.find(trustee)[1], list[Path]()

        def write() -> None:
            written.append(write_share(file, _own_folder(member)))
            current_ui().deliver_share(describe_member(member), written[-1])

        run_with_retry(
            write,
            help_text=Phrase("Use another stick, or choose a writable folder."),
            later=Phrase("Quit now and cancel this deal"),
        )
        return written[-1]

    finished = dkg_steps.join_circle(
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
    show_fingerprint(
        "Fingerprint of the public key",
        fingerprint,
        "Everybody writes it down. It must be the same on every machine on which a share is checked.",
    )
    tell(
        "Switch this machine off and on again, so that its memory forgets. Open your share on no other machine."
    )


def _expect(directory: Path, draft: Draft) -> None:
    members = [one for _, one in draft.policy.members]
    member = members[choose("Who are you?", list(map(describe_member, members)))]
    code = _new_code(draft, member)
    current_ui().deliver_share(
        describe_member(member), dkg_steps.expect(directory, draft, member.id, code, _own_folder(member))
    )


def fetch_guided(directory: Path) -> None:
    """Let an absent trustee turn the file that they prepared into their share."""

    def find(folder: Path) -> Path | None:
        found = paths_in(folder, "*.expected")
        return found[0] if len(found) == 1 else None

    path = current_ui().ask_share_file(Phrase("The file that you prepared (.expected):"), None, find)
    path = (is_folder(path) and find(path)) or path
    if not (code := current_ui().ask_hidden(Phrase("Your activation code (hidden):"))):
        raise GoBack
    share = dkg_steps.fetch(directory, path, code)
    current_ui().deliver_share(Phrase("{who}", who=read_share_file(share).header.name), share)
