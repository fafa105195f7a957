# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosting, joining and diagnosing distributed key generation, with messages for the user; for commands and wizard."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Final

from evote._core.crypto.password_encryption import STANDARD_COST, TOY_COST, PasswordCost
from evote._core.manifest.draft import Draft
from evote._core.params import ParameterSet
from evote._core.record import paths
from evote._core.record.key_coalitions import describe_key_access
from evote._core.record.key_share import KeyShareFile, KeyShareSecret
from evote._core.record.keys import KeyRecord
from evote.errors import ParameterError, ProtocolError, StateError
from evote.keys.dkg.cheater_identification import OpenedAttempt, assign_blame
from evote.keys.dkg.offline_trustee import AbsentTrusteeFile, fetch_share, generate_absent_keys
from evote.keys.dkg.participant import DealMessages, DkgParticipant, DkgResult, TranscriptVerifier
from evote.keys.dkg.session_parameters import AbsentTrusteeKeys, Invitation
from evote.keys.dkg.short_authentication_string import format_number
from evote.keys.share_encryption import seal_key_share
from evote.office.ceremony.dealer_key_generation import read_circle, read_verified_keys, save_deal
from evote.office.ceremony.dkg_relay import Relay, serve_relay
from evote.office.ceremony.dkg_runner import AttemptAborted, RoundRunner, WaitCallback
from evote.office.ceremony.dkg_transport import Transport, TransportUnavailable, UsbTransport, attempt_name
from evote.office.ceremony.share_files import destroy_share_file
from evote.office.ceremony.share_handover import read_share_files, write_share
from evote.office.documents.bureau_members_text import describe_member, describe_substitutions
from evote.office.remote_client.key_meeting import KeyMeeting
from evote.office.review.key_coalition_check import coalition_remedy
from evote.office.wizard.prompts import ask, confirm, show_fingerprint, show_lines, tell, tell_each, waiting
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import SENT_FILE, ceremony_folder, is_key_dealt
from evote.storage.files import exists, is_file, paths_in, read_document, write_durably
from evote.verify.dkg_statement_check import describe_circle

OPENED_FILE: Final = "opened.json"
ABSENT_KEYS_FOLDER: Final = "expected"
UNREVIEWED: Final = Phrase("No cryptographer from outside has reviewed the distributed key generation yet.")
HELP_WRITING: Final = Phrase("Use another stick, or choose a writable folder.")
CANCEL_DEAL: Final = Phrase("Quit now and cancel this deal")
_ATTEMPT_OVER: Final = Phrase(
    "This attempt is over: the office begins a new one, and then everybody joins again."
)


class DkgInterrupted(QuitSession):
    """The user interrupted distributed key generation, which, unlike other steps, cannot be resumed."""


@contextmanager
def on_interrupt(message: Phrase) -> Iterator[None]:
    """Turn Ctrl-C or end of input during distributed key generation into `DkgInterrupted` with this message.

    It replaces the usual advice on how to resume.
    """
    try:
        yield
    except (KeyboardInterrupt, EOFError):
        raise DkgInterrupted(message) from None


def show_dkg_participants(directory: Path, keys: KeyRecord) -> None:
    """Show who generated the election's key, if it came from distributed key generation."""
    if circle := read_circle(directory, keys):
        tell(describe_circle(keys, circle))


def describe_seat(invitation: Invitation, index: int) -> Phrase:
    """Name a participant, always with their role: a name that the relay chose can imitate another name, or a role."""
    person = invitation.participants[index - 1]
    if person.trustee:
        return describe_member(invitation.policy.find(person.trustee)[1])
    return Phrase("{name} (observer, without a share)", name=person.name)


def show_trust_assumptions(invitation: Invitation) -> None:
    """Show who takes part in distributed key generation, and which coalitions could learn the private key."""
    tell("The key of '{event}' is made by these people, each on their own machine:", event=invitation.event)
    tell_each(describe_seat(invitation, index) for index in invitation.access_structure.participants)
    for sentence in describe_substitutions(invitation.policy):
        tell(sentence)
    for absent in invitation.absent:
        name = invitation.policy.find(absent.trustee)[1].name
        tell(
            "{name} is absent. Compare all four lines with the fingerprint that they give for their keys:",
            name=name,
        )
        current_ui().show_digest(absent.digest())
    if coalitions := invitation.unsafe_coalitions():
        tell("Besides a lawful quorum, these people could take the key unseen, if they all cheat now:")
        tell_each(", ".join(map(invitation.name, coalition)) for coalition in coalitions)
        for remedy in coalition_remedy(invitation.policy, invitation.participants):
            tell(remedy)
    else:
        tell("Only people who are a lawful quorum anyway could take the key.")
    tell("Whoever set up several of these machines could cheat on all of them.")
    tell(UNREVIEWED)


def show_seat(invitation: Invitation, index: int) -> None:
    """Say whose seat a participant is about to take; it comes last before their consent."""
    person = invitation.participants[index - 1]
    if person.trustee:
        member = describe_seat(invitation, index)
        tell("You take part as the trustee {who}, and get a share. If that is not you, stop.", who=member)
    else:
        tell(
            "You take part as the observer {name}, and get no share. If you are a trustee, stop and tell the others: "
            "somebody else would get your share.",
            name=person.name,
        )


@contextmanager
def wait_indicator(seconds: float = 0.1) -> Iterator[WaitCallback]:
    """Yield a callback for polling loops, which shows a waiting message and pauses briefly."""
    with ExitStack() as shown:
        last = ""

        def wait(what: Phrase) -> None:
            nonlocal last
            if last != str(what):
                last = str(what)
                shown.close()
                shown.enter_context(waiting(what))
            current_ui().pause(seconds)

        yield wait


def _reject_reused_absent_keys(directory: Path, invitation: Invitation) -> None:
    """Raise `StateError` if an absent trustee's keys for receiving a share were used in the previous key generation.

    Fetching that share destroyed the secret keys, so they cannot be used again.
    """
    path = ceremony_folder(directory) / SENT_FILE
    for absent in read_document(path, DealMessages).invitation.absent if is_file(path) else ():
        if absent in invitation.absent:
            name = invitation.policy.find(absent.trustee)[1].name
            raise StateError(
                "The keys of {name} served for the previous key; they must prepare new ones.",
                name=name,
                check="DKG-1",
            )


def host_by_relay(directory: Path, invitation: Invitation, actor: str, host: str, port: int) -> None:
    """Host distributed key generation on an HTTP relay, and store the public result.

    The caller holds the dealing lock.
    """
    _reject_reused_absent_keys(directory, invitation)
    relay = Relay(invitation)
    with serve_relay(relay, host, port) as address:
        tell("Each participant joins with this address: {address}", address=address)
        try:
            _host(directory, relay, invitation, actor)
        except ProtocolError:
            _wait_for_readers(relay, _ATTEMPT_OVER, for_everybody=False)
            raise
        made = Phrase(
            "The key is made. A participant who still waits can stop, and gets the key with a new copy of the election."
        )
        if not _wait_for_readers(relay, made, for_everybody=True):
            tell(made)


def _wait_for_readers(relay: Relay, message: Phrase, *, for_everybody: bool) -> bool:
    """Keep the key generation relay running until the participants have read the last round; False on a timeout."""
    with on_interrupt(message), wait_indicator() as wait:
        pause = partial(wait, Phrase("Waiting until the participants have read the last step"))
        return relay.wait_for_readers(pause, for_everybody=for_everybody)


def host_by_usb_drive(directory: Path, invitation: Invitation, actor: str, folder: Path) -> None:
    """Host distributed key generation on a USB drive that is passed around, and store the public result.

    The caller holds the dealing lock.
    """
    _reject_reused_absent_keys(directory, invitation)
    (drive := UsbTransport(folder)).invite(invitation)
    tell(
        "The stick goes from one participant to the next, for eleven steps, which take an hour or so. "
        "Then bring it back here."
    )
    _host(directory, drive, invitation, actor)


def _host(directory: Path, transport: Transport, invitation: Invitation, actor: str) -> None:
    """Follow distributed key generation without taking part, verifying every round, and store the public result."""
    verifier = TranscriptVerifier(invitation)
    with on_interrupt(_ATTEMPT_OVER), blame_on_abort(directory, is_offline=transport.is_offline):
        _run_round(transport, verifier)
        _show_attempt_fingerprint(verifier)
        with wait_indicator() as wait:
            result = RoundRunner(transport, verifier, wait).finish()
    _store_result(directory, result, actor)


def _run_round(transport: Transport, party: TranscriptVerifier) -> None:
    with wait_indicator() as wait:
        RoundRunner(transport, party, wait).run_round()


def _show_attempt_fingerprint(party: TranscriptVerifier) -> None:
    """Show the fingerprint of this key generation run, which participants compare aloud to authenticate each other."""
    show_fingerprint(
        "Fingerprint of this attempt",
        party.transcript.attempt,
        "All four lines must be the same on every machine.",
    )


def _store_result(directory: Path, result: DkgResult, actor: str) -> None:
    """Save the result of distributed key generation: the public key and the participants' signatures.

    If a trustee is absent, the encrypted subshares from which they will recover their share are saved too.
    """
    beside = {paths.CIRCLE: result.circle.to_bytes()}
    beside |= {SENT_FILE: result.sent.to_bytes()} if result.sent.invitation.absent else {}
    save_deal(directory, result.keys, actor=actor, beside=beside)


def verify_invitation_matches(draft: Draft, invitation: Invitation) -> None:
    """Raise `ParameterError` unless a key generation invitation has this election's mode, parameters and key policy."""
    expected = (draft.mode, draft.parameters, draft.policy)
    if (invitation.mode, invitation.parameters, invitation.policy) != expected:
        raise ParameterError(
            "This key generation is for another committee or election than this folder's; ask for a new copy.",
            check="KEY-8",
        )


def verify_not_joined(transport: Transport, invitation: Invitation, index: int) -> None:
    """Raise `StateError` if somebody has already joined key generation under this participant's index."""
    with suppress(TransportUnavailable):
        if index in transport.senders(attempt_name(invitation), 1):
            raise StateError(
                "Somebody has already joined as {name}. If that was you, the office must begin a new attempt.",
                name=invitation.name(index),
                check="DKG-1",
            )


def join_dkg(
    directory: Path,
    transport: Transport,
    participant: DkgParticipant,
    code: str,
    *,
    is_attended: bool,
    save: Callable[[KeyShareFile], Path],
) -> DkgResult:
    """Take part in distributed key generation, and return its public result.

    Nothing secret is written before all have accepted the key, and then only encrypted under the activation code.

    Args:
        directory: The participant's copy of the election. Over a relay, it receives the key record.
        transport: Carries the messages.
        participant: A fresh participant.
        code: The trustee's activation code; secret. Empty for an observer.
        is_attended: Whether to go on only once a person has compared the attempt with the others.
        save: Writes the share file, and returns its path.

    Raises:
        ProtocolError: The attempt was aborted; the user has been told who is to blame.
    """
    invitation = participant.invitation
    with on_interrupt(_ATTEMPT_OVER), blame_on_abort(directory, is_offline=transport.is_offline):
        make_key = _make_key_by_usb_drive if transport.is_offline else _make_key_by_relay
        keys, secret = make_key(transport, participant, is_attended=is_attended)
        trustee = invitation.participants[participant.index - 1].trustee
        path = secret and save(seal_key_share(keys, trustee, secret, code, argon2_cost(invitation.sizes)))
    participant.sign_result()  # only now: a signature tells the others that this share is safely stored
    unknown = (
        Phrase("Keep {path} until the office says whether it has this key.", path=printable(path))
        if path
        else Phrase("Ask the office whether it has this key.")
    )
    try:
        with on_interrupt(unknown), wait_indicator() as wait:
            result = RoundRunner(transport, participant, wait).finish()
    except AttemptAborted as aborted:
        tell(unknown)
        raise aborted.error from None
    if is_file(directory / DRAFT_FILE) and not (transport.is_offline or ElectionFolder(directory).is_office):
        _store_result(directory, result, "")
    return result


def _make_key_by_usb_drive(
    transport: Transport, participant: DkgParticipant, *, is_attended: bool
) -> tuple[KeyRecord, KeyShareSecret | None]:
    """Hold the rounds up to P10. The number would cost two more turns of the stick, so the whole hash is compared."""
    _run_round(transport, participant)
    _show_attempt_fingerprint(participant)
    _run_round(transport, participant)  # only now has every machine shown it
    if is_attended:
        confirm_attempt_fingerprint()
    with wait_indicator() as wait:
        runner = RoundRunner(transport, participant, wait)
        while participant.message:
            wait(Phrase("Making the key"))
            runner.run_round()
    return participant.output()


def confirm_attempt_fingerprint() -> None:
    """Raise `StateError` unless all machines show the same whole fingerprint: a forger can match any short part."""
    if not confirm("Are all four lines the same on every machine?"):
        raise StateError(
            "Somebody else may be speaking for a participant. Begin a new attempt, by stick.", check="DKG-1"
        )


def _make_key_by_relay(
    transport: Transport, participant: DkgParticipant, *, is_attended: bool
) -> tuple[KeyRecord, KeyShareSecret | None]:
    """Hold the rounds up to P10, with the number of RMT-3 between the first two."""
    meeting = KeyMeeting(transport, participant)
    try:
        with wait_indicator() as wait:
            meeting.begin(wait)
        if is_attended:
            caption = Phrase("Fingerprint of this attempt, needed only if it is refused:")
            show_lines([caption, participant.transcript.attempt])
            compare_number(meeting, participant.invitation)
        else:
            _show_attempt_fingerprint(participant)
            number = format_number(meeting.skip_comparison())
            tell("If the others compare a number, read them this one: {number}", number=number)
    except BaseException:
        meeting.abandon()
        raise
    with wait_indicator() as wait:
        return meeting.search(wait)


def compare_number(meeting: KeyMeeting, invitation: Invitation) -> None:
    """Take a participant through steps 4 to 6 of RMT-3; raise `ProtocolError` if they hear another number."""
    description = Phrase(
        "This shows that nobody stands between you and the others. If a second number is ever read out, even as a "
        "correction, answer no: everybody then starts again."
    )
    current_ui().begin_step(Phrase("Comparing the number"), description, invitation.mode, ())
    if meeting.is_chair:
        tell("Read this number to everybody at once. Each of the others then reads it back:")
    else:
        while True:
            try:
                meeting.enter_number(
                    ask(Phrase("Type the number that {name} reads out:", name=invitation.name(1)))
                )
                break
            except ParameterError as error:
                tell(error.phrase)
        tell("It is this machine's number too. Read it back to everybody:")
    tell_each([format_number(meeting.number)])
    for index in tuple(meeting.unconfirmed):
        question = Phrase(
            "Have you heard {name} read out this number, and no other?", name=describe_seat(invitation, index)
        )
        meeting.confirm(index, is_same=confirm(question))


def argon2_cost(sizes: ParameterSet) -> PasswordCost:
    """Return the Argon2id cost for encrypting a key share: the lowest for toy keys, otherwise the standard one."""
    return TOY_COST if sizes.toy else STANDARD_COST


@contextmanager
def blame_on_abort(directory: Path, *, is_offline: bool) -> Iterator[None]:
    """If distributed key generation aborts in this block, save the secrets revealed and show who is to blame."""
    try:
        yield
    except AttemptAborted as aborted:
        opened = aborted.opened if aborted.error.check != "DKG-9" else None  # all had accepted the key
        if opened and is_file(directory / DRAFT_FILE):
            write_durably(ceremony_folder(directory) / OPENED_FILE, opened.to_bytes())
        if opened and is_offline and not all(opened.openings):
            tell(
                "Pass the stick round once more. Then the office can see why: evote ceremony open DIR --medium STICK"
            )
        elif opened:
            show_blame_verdict(opened)
        raise aborted.error from None


def read_opened(directory: Path) -> OpenedAttempt:
    """Read the saved evidence of the last aborted distributed key generation; raise `StateError` if there is none."""
    if not is_file(path := ceremony_folder(directory) / OPENED_FILE):
        raise StateError("{folder} holds no refused attempt.", folder=printable(directory), check="DKG-1")
    return read_document(path, OpenedAttempt)


def show_blame_verdict(opened: OpenedAttempt) -> bool:
    """Replay an aborted distributed key generation and show who is to blame; return whether anybody is named."""
    with waiting("Computing every message again"):
        verdict = assign_blame(opened)
    names = ", ".join(map(opened.invitation.name, verdict.named))
    show_fingerprint(
        "Fingerprint of this attempt",
        opened.transcript().attempt,
        "What follows holds only if every participant's machine has shown all four lines of this fingerprint.",
    )
    match verdict.kind:
        case "two messages":
            tell("Named: {names}, whose machine signed two different messages for one round.", names=names)
        case "lie":
            tell(
                "Named: {names}, whose machine signed a wrong message in the round '{round}'.",
                names=names,
                round=verdict.round,
            )
        case "unopened":
            tell(
                "Not opened on the machine of {names}. An opening can be lost on its way, so ask for their copy of "
                "the election: evote ceremony open DIR --copy COPY. A missing opening is no evidence against anybody.",
                names=names,
            )
        case "nobody":
            tell(
                "No signed message is wrong: one was damaged on its way, a machine gave up, or the search was unlucky."
            )
    tell(
        "This key is thrown away; no ballot was encrypted for it. Start again with the same people. If it fails "
        "again, change the machine concerned, or use a trustee's own relay. Only then should the committee replace "
        "the participant concerned."
    )
    return bool(verdict.named)


def prepare_absent_keys(directory: Path, draft: Draft, trustee: str, code: str, folder: Path) -> Path:
    """Create the keys with which a trustee who will miss distributed key generation receives their share later.

    The public keys are written to `directory`, and the encrypted secret ones to `folder`.

    Returns:
        The path of the secret `.expected` file.
    """
    file = generate_absent_keys(draft.policy.find(trustee)[1].id, code, argon2_cost(draft.sizes))
    path = folder / f"{trustee}-{file.public.digest().hex()[:8]}.expected"
    write_durably(path, file.to_bytes(), mode=0o600)
    write_durably(directory / ABSENT_KEYS_FOLDER / f"{trustee}.json", file.public.to_bytes())
    show_fingerprint(
        "Fingerprint of your keys",
        file.public.digest(),
        "Write down all four lines: the key generation will ask you for them.",
    )
    return path


def read_absent_keys(folder: Path) -> list[AbsentTrusteeKeys]:
    """Read the public keys of trustees who will miss key generation, from a copy of the election or from one file."""
    key_paths = [folder] if is_file(folder) else paths_in(folder / ABSENT_KEYS_FOLDER, "*.json")
    if not key_paths:
        raise StateError(
            "{folder} holds no keys of an absent trustee.", folder=printable(folder), check="DKG-1"
        )
    return [read_document(path, AbsentTrusteeKeys) for path in key_paths]


def fetch_share_file(directory: Path, path: Path, code: str) -> Path:
    """Recover the key share of a trustee who missed distributed key generation, and return the share file's path.

    It replaces their `.expected` file, and is encrypted under the same activation code.
    """
    draft = read_draft(directory)
    if not is_key_dealt(directory):
        raise StateError(
            "This copy is older than the key generation; ask the office for a new one.", check="KEY-8"
        )
    keys = read_verified_keys(directory, draft)
    circle, sent = read_circle(directory, keys), ceremony_folder(directory) / SENT_FILE
    if circle is None or not exists(sent):
        raise StateError("No share of this key was sent to an absent trustee.", check="DKG-6")
    file = read_document(path, AbsentTrusteeFile)
    secret = fetch_share(keys, circle, read_document(sent, DealMessages), file, code)
    share = seal_key_share(keys, file.public.trustee, secret, code, argon2_cost(draft.sizes))
    earlier = (existing for existing, found in read_share_files(path.parent) if found.header == share.header)
    written = next(earlier, None) or write_share(share, path.parent)
    destroy_share_file(path)  # with the public files, it would give the share again
    tell(describe_circle(keys, circle))
    if warning := describe_key_access(draft.policy, circle.participants, is_made=True):
        tell(warning)
    return written


def show_key_fingerprint(keys: KeyRecord) -> None:
    """Show the fingerprint of a key that was made without a dealer, for everybody to write down and compare.

    A dealt key needs none: each share file names it, and the election id covers it.
    """
    if not keys.is_distributed:
        return
    show_fingerprint(
        "Fingerprint of the public key",
        keys.digest(),
        "Everybody writes it down. It must be the same on every machine on which a share is checked.",
    )


def show_fetched_key_fingerprint(keys: KeyRecord) -> None:
    """Show an absent trustee the key's fingerprint; only the participants can tell them that the meeting took place."""
    show_fingerprint(
        "Fingerprint of the public key",
        keys.digest(),
        "Compare it yourself with each person who took part, observers included. Otherwise one person could have "
        "played them all.",
    )


def advise_restart() -> None:
    """Tell a participant to restart their machine, whose memory may still hold their part of the primes."""
    tell(
        "Switch this machine off and on again, so that its memory forgets. Open your share on no other machine."
    )
