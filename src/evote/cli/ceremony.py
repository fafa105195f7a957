# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands of the key ceremony: the guided session, and its single steps for unattended runs."""

from __future__ import annotations

import os
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import click

from evote._core.manifest.draft import Draft
from evote._core.record import paths
from evote._core.record.key_share import KeyShareFile
from evote._core.record.quorum_text import names_at
from evote.cli.key_share import check_share, unlock_share
from evote.cli.remote.commands import join_by_link
from evote.cli.remote.trustee_link import LINK_VARIABLE, connecting, is_link, verify_not_a_link
from evote.cli.terminal import options
from evote.cli.terminal.console import say, spinner
from evote.cli.terminal.i18n import Misuse, Refusal
from evote.cli.terminal.options import FILE_OR_FOLDER_PATH
from evote.cli.terminal.prompts import ask_new_code
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.secret_input import ask_code, ask_without_echo, read_codes
from evote.keys.activation_codes import random_code
from evote.keys.dkg.offline_trustee import AbsentTrusteeFile
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.notices import notice
from evote.office.ceremony.dealer_key_generation import dealing_lock, read_verified_keys, verify_trustee_code
from evote.office.ceremony.dkg_runner import await_invitation, read_opened_attempt
from evote.office.ceremony.dkg_transport import RelayClient, UsbTransport
from evote.office.ceremony.quorum_decryption_drill import read_drill_progress
from evote.office.ceremony.share_files import destroy_share_file, is_half_destroyed, read_share_file
from evote.office.ceremony.share_handover import write_share
from evote.office.documents.bureau_members_text import describe_member, describe_substitutions
from evote.office.organiser_api import Office
from evote.office.remote_client.local_copy import is_trustees_own_copy
from evote.office.remote_client.relay_transport import ServerRelay
from evote.office.wizard import dkg_menus, dkg_steps
from evote.office.wizard.prompts import confirm
from evote.phrases import Phrase
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_dealt_anew, read_keys
from evote.storage.files import make_folder, read_document


@click.group(cls=options.DefaultCommandGroup)
def ceremony() -> None:
    """The set-up of an election by its committee, from the lists to the open vote.

    evote ceremony DIR is a guided session on a terminal: it takes you through every step, says who must be present, and
    resumes after an interruption. On a trustee's copy it performs that trustee's tasks. The commands below run single
    steps, unattended.

    Example: evote ceremony election
    """


@ceremony.command(name=options.DefaultCommandGroup.DEFAULT, hidden=True)
@options.folder_argument
@options.actor_option
def session(directory: Path, actor: str) -> None:
    """Guide the committee through setting up an election.

    Example: evote ceremony election
    """
    from evote.cli.wizard import run_ceremony_wizard

    run_ceremony_wizard(directory, actor)


@ceremony.command()
@options.folder_argument
@click.option("--out", "shares", required=True, type=options.OUT_FOLDER,
              help="Folder for the share files, on a medium that the trustees take away.")  # fmt: skip
@click.option("--codes", type=options.FILE_PATH,
              help="Activation codes for scripted runs: lines of trustee, TAB, code.")  # fmt: skip
@click.option(
    "--again", is_flag=True, help="Deal a new key; once it is tested, trustees' tools refuse the old one."
)
@options.actor_option
def deal(directory: Path, shares: Path, codes: Path | None, actor: str, *, again: bool) -> None:
    """Generate the election key, certify it, split it among the committee, and forget it.

    Run it on a machine without a network. Each trustee types their own activation code.

    Example: evote ceremony deal election --out /media/usb/shares
    """
    office = Office.open(directory, actor=actor)
    with ExitStack() as shown:

        def chosen() -> dict[str, str]:
            for sentence in describe_substitutions(office.draft.policy):
                say(sentence)
            found = read_codes(codes) if codes else _choose_codes(office.draft)
            bits = office.draft.sizes.modulus_bits // 2
            shown.enter_context(spinner(Phrase("Searching for two safe primes of {bits} bits", bits=bits)))
            return found

        files = office.deal_keys(chosen, shares, again=again)
    for trustee in files:
        say("Wrote {path}.share", path=shares / trustee)
    dkg_steps.show_key_fingerprint(read_keys(directory))
    say("Each trustee takes their own file; then destroy those in {folder}.", folder=shares)
    say("Next: each trustee runs, twice: evote ceremony check {directory} --share FILE", directory=directory)


def _choose_codes(draft: Draft) -> dict[str, str]:
    """Ask every trustee for a new activation code, and return the codes by trustee id."""
    chosen: dict[str, str] = {}
    for _, member in draft.policy.members:
        verify = partial(verify_trustee_code, member, others=chosen, draft=draft)
        chosen[member.id] = ask_new_code(
            describe_member(member), verify, partial(ask_without_echo, option="--codes")
        )
    return chosen


optional_folder_argument = click.argument(
    "directory", metavar="[DIR]", type=options.FOLDER_PATH, required=False
)
medium_option = click.option(
    "--medium", type=options.OUT_FOLDER, help="The stick that goes round, instead of a network."
)


@ceremony.command()
@options.folder_argument
@click.option("--absent", multiple=True, type=FILE_OR_FOLDER_PATH,
              help="The copy in which an absent trustee ran evote ceremony expect. Repeatable.")  # fmt: skip
@click.option(
    "--observer", multiple=True, metavar="NAME", help="Somebody who takes part without a share. Repeatable."
)
@click.option(
    "--first",
    default="",
    metavar="TRUSTEE",
    help="Who counts twice if the number of participants is even; by default the first. Any half that includes "
    "this person can get the key.",
)
@medium_option
@click.option("--listen", default="", metavar="ADDRESS", help="Listen on this address only.")
@click.option(
    "--port", default=8642, show_default=True, type=click.IntRange(0, 65535), help="The port to listen on."
)
@click.option(
    "--accept-unreviewed", is_flag=True, help="The committee accepts that the protocol is not reviewed yet."
)
@click.option(
    "--again", is_flag=True, help="Deal a new key; once it is tested, trustees' tools refuse the old one."
)
@options.actor_option
def relay(directory: Path, absent: tuple[Path, ...], observer: tuple[str, ...], first: str, medium: Path | None,
          listen: str, port: int, actor: str, *, accept_unreviewed: bool, again: bool) -> None:  # fmt: skip
    """Invite the trustees to make the key without a dealer, pass their messages on, and keep the public key.

    This machine learns nothing secret. Each participant runs evote ceremony join on a machine of their own.

    Example: evote ceremony relay election
    """
    invitation = Invitation.of(
        read_draft(directory),
        absent=[absentee for place in absent for absentee in dkg_steps.read_absent_keys(place)],
        observers=observer,
        first=first,
        by_usb_drive=bool(medium),
        accepts_unreviewed=accept_unreviewed,
    )
    with dealing_lock(directory, again=again):
        dkg_steps.show_trust_assumptions(invitation)
        if medium:
            dkg_steps.host_by_usb_drive(directory, invitation, actor, medium)
        else:
            dkg_steps.host_by_relay(directory, invitation, actor, listen, port)
    dkg_steps.show_key_fingerprint(read_keys(directory))
    say(
        "Next: the drill, for which each trustee needs a new copy: evote export {directory} STICK",
        directory=directory,
    )


@ceremony.command()
@optional_folder_argument
@click.option("--as", "who", metavar="TRUSTEE", help="Your id, or an observer's name; a link says it.")
@click.option("--relay", "address", metavar="ADDRESS",
              help="The address that the relay shows; or your link to a server, or - to be asked for it.")  # fmt: skip
@medium_option
@click.option("--out", "home", type=options.OUT_FOLDER, help="The folder for your share file.")
@options.code_file_option
@click.option("--yes", is_flag=True, help="Ask nothing; compare the attempt's fingerprint afterwards.")
@click.option("--again", is_flag=True, help="As the chair, with a link: replace the attempt by a new one.")
def join(directory: Path | None, who: str | None, address: str | None, medium: Path | None, home: Path | None,
         code_file: Path | None, *, yes: bool, again: bool) -> None:  # fmt: skip
    """Make the key together with the other trustees, on your own machine and your copy of the election.

    Nothing secret is written before the end. After an interruption, the office begins a new attempt.

    With a link to a server, DIR, --as and --out are optional, and the drill follows at once.

    Example: evote ceremony join copy --as moreau --relay 192.168.1.20:8642 --out /media/usb
    """
    verify_not_a_link(directory, home)
    if not medium and (is_link(address) if address else LINK_VARIABLE in os.environ):
        if yes:
            raise Refusal("With a link, --yes is not possible: a person must compare the number.")
        join_by_link(address, directory, home, code_file, who=who or "", again=again)
        return
    if bool(address) == bool(medium):
        raise Refusal("Give either --relay or --medium.")
    if directory is None or who is None or again:
        raise Misuse(
            "Without a link, give DIR and --as, and leave out --again. A link has 43 characters after #."
        )
    if not yes and not is_interactive():
        raise Refusal("There is no terminal for the questions; add --yes.")
    draft, transport = read_draft(directory), UsbTransport(medium) if medium else RelayClient(address or "")
    with dkg_steps.wait_indicator() as wait:
        invitation = await_invitation(transport, wait)
    dkg_steps.verify_invitation_matches(draft, invitation)
    me, code = invitation.index_of(who), ""
    dkg_steps.verify_not_joined(transport, invitation, me)
    if (trustee := invitation.participants[me - 1].trustee) and home is None:
        raise Refusal("Say with --out where your share file goes.")
    # The relay can name an observer after any slip that a trustee might type, so only a person takes such a seat.
    if not trustee and (yes or home or code_file):
        raise Refusal(
            "{who!r} is an observer here, and gets no share. A trustee gives their id: {ids}. An observer leaves out "
            "--yes, --out and --code-file.",
            who=who,
            ids=", ".join(member.id for _, member in draft.policy.members),
        )
    dkg_steps.show_trust_assumptions(invitation)
    dkg_steps.show_seat(invitation, me)
    if not yes and not confirm("Do you agree?"):
        raise SystemExit(1)
    if trustee and home:
        code = _new_code_for(draft, trustee, code_file)
        make_folder(home)  # before anybody waits for it

    def save(file: KeyShareFile) -> Path:
        path = write_share(file, home or Path())
        say("Written for {who}: {path}", who=file.header.name, path=path)
        return path

    finished = dkg_steps.join_dkg(
        directory, transport, DkgParticipant(invitation, me), code, is_attended=not yes, save=save
    )
    dkg_menus.show_generated_key(finished.keys)


def _new_code_for(draft: Draft, trustee: str, code_file: Path | None) -> str:
    """Return a trustee's new activation code, read from `code_file` or a prompt, once its strength is checked."""
    member = draft.policy.find(trustee)[1]
    verify = partial(verify_trustee_code, member, others={}, draft=draft)
    if code_file is None:
        return ask_new_code(describe_member(member), verify, partial(ask_without_echo, option="--code-file"))
    verify(code := ask_code(member.name, code_file), rehearsed=draft.mode == "TEST")
    return code


@ceremony.command()
@options.folder_argument
@click.option("--as", "who", required=True, metavar="TRUSTEE", help="Your id.")
@click.option("--out", "home", required=True, type=options.OUT_FOLDER, help="The folder for your share file.")
@options.code_file_option
def expect(directory: Path, who: str, home: Path, code_file: Path | None) -> None:
    """Prepare to get a share from a key generation that you will miss.

    Give your copy of the election back to the office, and keep the file that is written to --out.

    Example: evote ceremony expect copy --as roux --out /media/usb
    """
    draft = read_draft(directory)
    path = dkg_steps.prepare_absent_keys(directory, draft, who, _new_code_for(draft, who, code_file), home)
    say("Written for {who}: {path}", who=describe_member(draft.policy.find(who)[1]), path=path)


@ceremony.command()
@options.folder_argument
@click.option(
    "--expected", required=True, type=options.FILE_PATH, help="The file that evote ceremony expect wrote."
)
@options.code_file_option
def fetch(directory: Path, expected: Path, code_file: Path | None) -> None:
    """Get your share from a key generation that you missed, with a new copy of the election.

    Example: evote ceremony fetch copy --expected /media/usb/roux-1a2b3c4d.expected
    """
    if is_half_destroyed(expected):  # that starts only once the share is safely written
        destroy_share_file(expected)
        say("The share was fetched before; it is in {folder}.", folder=expected.parent)
        dkg_steps.show_fetched_key_fingerprint(read_keys(directory))
        return
    member = read_draft(directory).policy.find(read_document(expected, AbsentTrusteeFile).public.trustee)[1]
    path = dkg_steps.fetch_share_file(directory, expected, ask_code(member.name, code_file))
    say("Written for {who}: {path}", who=describe_member(member), path=path)
    dkg_steps.show_fetched_key_fingerprint(read_keys(directory))


@ceremony.command(name="open")
@optional_folder_argument
@medium_option
@click.option(
    "--relay", "link", metavar="LINK", help="Read the attempt from a server: your link, or - to be asked."
)
@click.option("--copy", "copies", multiple=True, type=options.FOLDER_PATH,
              help="The copy of a participant whose opening is missing. Repeatable.")  # fmt: skip
def open_attempt(
    directory: Path | None, medium: Path | None, link: str | None, copies: tuple[Path, ...]
) -> None:
    """Compute a refused attempt again, and name whoever has lied. Exit with 1 if somebody is named.

    Example: evote ceremony open election
    """
    verify_not_a_link(directory)
    if link:
        with connecting(link) as (election, _):
            opened = read_opened_attempt(ServerRelay(election))
    elif medium:
        opened = read_opened_attempt(UsbTransport(medium))
    elif directory:
        opened = dkg_steps.read_opened(directory)
    else:
        raise Misuse("Give DIR, --medium or --relay.")
    for copy in copies:
        opened = opened.merged_with(dkg_steps.read_opened(copy))
    if dkg_steps.show_blame_verdict(opened):
        if link and not copies:  # RMT-5
            say(
                "The server could have invented this whole attempt, so hold nothing against anybody yet. Run the "
                "command again with --copy FOLDER, where FOLDER/ceremony/opened.json is your own file from an "
                "attempt whose number was confirmed."
            )
        raise SystemExit(1)


@ceremony.command()
@click.option("--number", default=6, show_default=True, type=click.IntRange(1, 100), help="Number of codes.")
def codes(number: int) -> None:
    """Print random activation codes, to be cut apart, folded and drawn by the trustees.

    Each trustee draws one unseen, types it in the ceremony, and keeps it in a sealed envelope. The codes are easy to
    type on a French and on an English keyboard.

    Example: evote ceremony codes --number 6
    """
    for _ in range(number):
        say("{code}", code=random_code())


@ceremony.command()
@options.share_arguments
@options.out_option
def check(directory: Path, share_file: Path, code_file: Path | None, out: Path | None) -> None:
    """Check a trustee's own share and do their part of the drill.

    Each trustee runs it twice: first for the contribution, then, when all have contributed, for the shares. At any time
    after sealing, it signs a statement that the share opens.

    Example: evote ceremony check election --share moreau.share
    """
    file, record = read_share_file(share_file), ElectionFolder(directory).record
    if record.has(paths.SEAL) and (election := record.election()).seal.keys == file.header.keys:
        sealed = unlock_share(directory, share_file, code_file, election.keys, out)
        if not record.has(paths.OPEN) and is_dealt_anew(directory, election.keys):
            notice(
                "A new key was dealt after sealing; this share belongs to the old one. Use your new share."
            )
        check_share(sealed)
        return
    keys = read_verified_keys(directory, read_draft(directory))
    unlocked = unlock_share(directory, share_file, code_file, keys, out)
    with spinner(Phrase("Computing the drill shares")):
        contributed, posted = unlocked.drill()
    say("The share of {who} is valid.", who=describe_member(unlocked.person))
    dkg_steps.show_dkg_participants(directory, keys)
    if not is_trustees_own_copy(directory):
        dkg_steps.show_key_fingerprint(keys)
    if contributed:
        say("Contributed to the drill.")
    if posted:
        say("Posted the drill shares.")
    progress = read_drill_progress(directory, keys, out)
    if is_trustees_own_copy(directory):
        say("Next, send it to the server: evote sync {directory}", directory=directory)
    elif progress.without_contribution:
        say("Still to contribute: {names}.", names=names_at(keys, progress.without_contribution))
    elif progress.without_shares:
        say("Still to post shares: {names}.", names=names_at(keys, progress.without_shares))
    else:
        say("Everyone has posted. Next: evote ceremony drill {directory}", directory=directory)


@ceremony.command()
@options.folder_argument
@options.actor_option
def drill(directory: Path, actor: str) -> None:
    """Open the drill values with every required quorum, to show that the key will open on election night.

    Example: evote ceremony drill election
    """
    with spinner(Phrase("Opening the drill values with every required quorum")):
        Office.open(directory, actor=actor).drill()
    say("The key opens with every required quorum.")
    if read_hosting_note(directory):
        say("Next: evote host {directory}", directory=directory)
        return
    say("Next, to hold the vote in this folder: evote seal {directory}", directory=directory)
    say(
        "To hold it in your own site's database, do not seal, but run: evote host {directory} URL",
        directory=directory,
    )
