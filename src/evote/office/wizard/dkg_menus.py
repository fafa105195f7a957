# SPDX-License-Identifier: GPL-3.0-or-later
"""The wizard's menus for distributed key generation: for the bureau, and for a trustee on their own machine."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import Member
from evote._core.record.key_share import KeyShareFile
from evote._core.record.keys import KeyRecord
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import AbsentTrusteeKeys, Invitation
from evote.office.ceremony.dealer_key_generation import verify_trustee_code
from evote.office.ceremony.dkg_runner import await_invitation, read_opened_attempt
from evote.office.ceremony.dkg_transport import RELAY_PORT, RelayClient, Transport, UsbTransport
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import write_share
from evote.office.documents.bureau_members_text import describe_member
from evote.office.wizard import dkg_steps
from evote.office.wizard.file_transfer import ask_usb_folder, export_to_usb_drive
from evote.office.wizard.prompts import BACK, MenuEntry, ask, ask_folder, choose, choose_entry, confirm, tell
from evote.office.wizard.runner import QUIT_ENTRY, result_with_retry, run_with_retry
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase
from evote.storage.files import is_folder, paths_in

_HELP: Final = Phrase("Every attempt starts from nothing, so it is always safe to begin again.")


def host_dkg(directory: Path, draft: Draft, actor: str) -> None:
    """Let the bureau choose the participants and transport for distributed key generation, then host it.

    The caller holds the dealing lock.
    """
    absent: dict[str, AbsentTrusteeKeys] = {}
    observers: list[str] = []
    first = draft.policy.members[0][1].id

    def add_absent_trustees() -> None:
        found = dkg_steps.read_absent_keys(ask_usb_folder())
        absent.update({draft.policy.find(keys.trustee)[1].id: keys for keys in found})

    def choose_first() -> None:
        nonlocal first
        present = [member for _, member in draft.policy.members if member.id not in absent]
        question = Phrase("Who counts twice, if the number of participants is even?")
        first = present[choose(question, list(map(describe_member, present)))].id

    def begin(*, by_usb_drive: bool) -> None:
        invitation = Invitation.of(
            draft,
            absent=list(absent.values()),
            observers=observers,
            first="" if first in absent else first,
            by_usb_drive=by_usb_drive,
            accepts_unreviewed=True,  # asked below, before anybody sees the invitation
        )
        dkg_steps.show_trust_assumptions(invitation)
        if not confirm("Does the committee accept this, and the unreviewed protocol?"):
            raise GoBack
        if by_usb_drive:
            dkg_steps.host_by_usb_drive(
                directory, invitation, actor, ask_folder("Folder on the stick:", "exchange")
            )
        else:
            dkg_steps.host_by_relay(directory, invitation, actor, "", RELAY_PORT)

    def show_blame() -> None:
        dkg_steps.show_blame_verdict(read_opened_attempt(UsbTransport(ask_usb_folder())))

    tell(
        "Each participant needs a copy of the election on their own machine, where they start the session too."
    )
    start_entries: list[MenuEntry] = [
        (
            Phrase("Begin, over the local network; this machine passes the messages on"),
            partial(begin, by_usb_drive=False),
        ),
        (
            Phrase("Begin, with one USB stick that goes round; allow an hour"),
            partial(begin, by_usb_drive=True),
        ),
    ]
    ways: list[MenuEntry] = [
        (
            Phrase("Write the files for the trustees to a stick"),
            partial(export_to_usb_drive, directory, Phrase("evote ceremony FOLDER")),
        ),
        *start_entries,
        (Phrase("A trustee is absent: read the keys that they have prepared"), add_absent_trustees),
        (
            Phrase("Invite an observer, who takes part without getting a share"),
            lambda: observers.append(ask("Participant's name:")),
        ),
        (Phrase("Choose who counts twice among an even number of participants"), choose_first),
        (Phrase("See why an attempt by stick was refused"), show_blame),
        QUIT_ENTRY,
    ]
    while True:
        way = choose_entry("What now?", ways)
        if run_with_retry(way[1], help_text=_HELP, other=BACK) and way in start_entries:
            return


def trustee_dkg_menu(directory: Path, draft: Draft) -> list[MenuEntry]:
    """Return a trustee's menu entries for distributed key generation: join by network or USB drive, or be absent."""
    return [
        (
            Phrase("Join the key generation over the local network"),
            lambda: _join(directory, draft, RelayClient(ask("The relay's address:"))),
        ),
        (
            Phrase("Join the key generation with the stick that goes round"),
            lambda: _join(directory, draft, UsbTransport(ask_folder("Folder on the stick:", "exchange"))),
        ),
        (
            Phrase("I will be absent from the key generation: prepare my keys"),
            partial(_prepare_absence, directory, draft),
        ),
    ]


def _ask_new_code(draft: Draft, member: Member) -> str:
    current_ui().set_current_person(describe_member(member))
    return current_ui().ask_new_code(
        member.name, partial(verify_trustee_code, member, others={}, draft=draft)
    )


def _ask_share_folder(member: Member) -> Path:
    current_ui().wait_for_usb_drive(describe_member(member))
    return ask_folder("Folder on that stick:", "share")


def _choose_seat(draft: Draft, invitation: Invitation) -> int:
    """Ask who is here. The relay names the observers, so they never stand beside the trustees of one's own copy."""
    members = [member for _, member in draft.policy.members]
    observers = [index for index, person in enumerate(invitation.participants, 1) if not person.trustee]
    entries = list(map(describe_member, members))
    if observers:
        entries.append(Phrase("None of these trustees: I am an observer, and get no share"))
    chosen = choose("Who are you?", entries)
    if chosen < len(members):
        return invitation.index_of(members[chosen].id)
    names = [Phrase("{name} (observer, without a share)", name=invitation.name(index)) for index in observers]
    return observers[choose("Who are you?", names)]


def _join(directory: Path, draft: Draft, transport: Transport) -> None:
    """Guide a participant through distributed key generation, from accepting the invitation to saving their share."""
    with dkg_steps.wait_indicator() as wait:
        invitation = await_invitation(transport, wait)
    dkg_steps.verify_invitation_matches(draft, invitation)
    index = _choose_seat(draft, invitation)
    dkg_steps.verify_not_joined(transport, invitation, index)
    dkg_steps.show_trust_assumptions(invitation)
    dkg_steps.show_seat(invitation, index)
    if not confirm("Do you agree?"):
        raise GoBack
    trustee = invitation.participants[index - 1].trustee
    code = _ask_new_code(draft, draft.policy.find(trustee)[1]) if trustee else ""

    def save(file: KeyShareFile) -> Path:
        member = draft.policy.find(trustee)[1]

        def write() -> Path:
            path = write_share(file, _ask_share_folder(member))
            current_ui().deliver_share(describe_member(member), path)
            return path

        return result_with_retry(write, dkg_steps.HELP_WRITING, dkg_steps.CANCEL_DEAL)

    participant = DkgParticipant(invitation, index)
    finished = dkg_steps.join_dkg(directory, transport, participant, code, is_attended=True, save=save)
    show_generated_key(finished.keys)


def show_generated_key(keys: KeyRecord) -> None:
    """Show the new public key's fingerprint, and tell the participant to restart their machine."""
    dkg_steps.show_key_fingerprint(keys)
    dkg_steps.advise_restart()


def _prepare_absence(directory: Path, draft: Draft) -> None:
    """Guide a trustee who will miss distributed key generation through creating keys to receive their share later."""
    members = [member for _, member in draft.policy.members]
    member = members[choose("Who are you?", list(map(describe_member, members)))]
    code = _ask_new_code(draft, member)
    path = dkg_steps.prepare_absent_keys(directory, draft, member.id, code, _ask_share_folder(member))
    current_ui().deliver_share(describe_member(member), path)


def fetch_share_guided(directory: Path) -> None:
    """Guide a trustee who missed distributed key generation through recovering their key share.

    It is decrypted with the `.expected` file that they prepared beforehand.
    """

    def find(folder: Path) -> Path | None:
        found = paths_in(folder, "*.expected")
        return found[0] if len(found) == 1 else None

    path = current_ui().ask_share_file(Phrase("The file that you prepared (.expected):"), None, find)
    path = (is_folder(path) and find(path)) or path
    if not (code := current_ui().ask_hidden(Phrase("Your activation code (hidden):"))):
        raise GoBack
    share = dkg_steps.fetch_share_file(directory, path, code)
    current_ui().deliver_share(Phrase("{who}", who=read_share_file(share).header.name), share)
