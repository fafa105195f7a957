# SPDX-License-Identifier: GPL-3.0-or-later
"""Making the key in a circle, for commands and sessions: the office's, a participant's and an absent trustee's part."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Final

from evote.board.ceremony_folder import SENT_FILE, ceremony_folder, is_key_dealt
from evote.board.draft_file import DRAFT_FILE, read_draft
from evote.board.record_folder import ElectionFolder
from evote.crypto.password_encryption import STANDARD_COST, TOY_COST, SealingCost
from evote.errors import ParameterError, ProtocolError, StateError
from evote.keys.dkg.blame import Opened, judge
from evote.keys.dkg.invitation import Expected, Invitation
from evote.keys.dkg.offline_trustee import ExpectedFile, expect_share, fetch_share
from evote.keys.dkg.participant import Finished, Onlooker, Seat, Sent
from evote.keys.share_encryption import seal_key_share
from evote.manifest import Draft
from evote.office.ceremony.dealing import read_circle, read_verified_keys, save_deal
from evote.office.ceremony.dkg_relay import Relay, serving
from evote.office.ceremony.dkg_runner import Meeting, Refused, Wait
from evote.office.ceremony.dkg_transport import Away, Carrier, Stick, name_of
from evote.office.ceremony.share_files import destroy_share_file
from evote.office.ceremony.share_handover import read_share_files, write_share
from evote.params import ParameterSet
from evote.phrases import Phrase, printable
from evote.record import layout
from evote.record.keys import KeyRecord, KeyShareFile
from evote.storage.files import exists, is_file, paths_in, read_document, write_durably
from evote.verify.dkg import describe_circle
from evote.wizard.prompts import show_fingerprint, show_lines, tell, tell_each, waiting
from evote.wizard.runner import QuitSession
from evote.wizard.ui import current_ui

OPENED_FILE: Final = "opened.json"
EXPECTED: Final = "expected"
UNREVIEWED: Final = Phrase("No cryptographer from outside has reviewed the circle's protocol yet.")
_OVER: Final = Phrase("This attempt is over: the office begins a new one, and then everybody joins again.")


class CircleLeft(QuitSession):
    """Somebody has left a circle. Unlike other work, an attempt cannot be resumed."""


@contextmanager
def _if_left(left: Phrase) -> Iterator[None]:
    """Let an interrupt end with this sentence, in place of the usual advice to resume."""
    try:
        yield
    except (KeyboardInterrupt, EOFError):
        raise CircleLeft(left) from None


def say_circle(directory: Path, keys: KeyRecord) -> None:
    """Say who made the folder's key, if a circle did."""
    if circle := read_circle(directory, keys):
        tell(describe_circle(keys, circle))


def say_trust(invitation: Invitation) -> None:
    """Say who takes part, and who could take the key together."""
    tell("The key of '{event}' is made by these people, each on their own machine:", event=invitation.event)
    tell_each(
        one.name if one.trustee else Phrase("{name} (observer, without a share)", name=one.name)
        for one in invitation.participants
    )
    for one in invitation.absent:
        name = invitation.policy.find(one.trustee)[1].name
        show_lines(
            [
                Phrase(
                    "{name} is absent. Ask them whether this is the fingerprint of their keys:", name=name
                ),
                one.digest(),
            ]
        )
    if sets := invitation.could_take_the_key():
        tell("Besides a lawful quorum, these people could take the key unseen, if they all cheat now:")
        tell_each(", ".join(map(invitation.name, one)) for one in sets)
    else:
        tell("Only people who are a lawful quorum anyway could take the key.")
    tell("Whoever set up several of these machines could cheat on all of them.")
    tell(UNREVIEWED)


@contextmanager
def showing_waits() -> Iterator[Wait]:
    """Yield a function that shows what is awaited for as long as that holds."""
    with ExitStack() as shown:
        last = ""

        def wait(what: Phrase) -> None:
            nonlocal last
            if last != str(what):
                last = str(what)
                shown.close()
                shown.enter_context(waiting(what))
            current_ui().pause(0.1)

        yield wait


def _verify_expected_anew(directory: Path, invitation: Invitation) -> None:
    """Refuse an absent trustee's keys that the previous key has used: fetching has destroyed their secret half."""
    path = ceremony_folder(directory) / SENT_FILE
    for one in read_document(path, Sent).invitation.absent if is_file(path) else ():
        if one in invitation.absent:
            name = invitation.policy.find(one.trustee)[1].name
            raise StateError(
                "The keys of {name} served for the previous key; they must prepare new ones.",
                name=name,
                check="DKG-1",
            )


def host_by_relay(directory: Path, invitation: Invitation, actor: str, host: str, port: int) -> None:
    """Be the relay of an attempt, and keep its key. The caller holds `dealing`."""
    _verify_expected_anew(directory, invitation)
    relay = Relay(invitation)
    with serving(relay, host, port) as address:
        tell("Each participant joins with this address: {address}", address=address)
        try:
            _host(directory, relay, invitation, actor)
        except ProtocolError:
            _linger(relay, _OVER, for_everybody=False)
            raise
        made = Phrase(
            "The key is made. A participant who still waits can stop, and gets the key with a new copy of the election."
        )
        if not _linger(relay, made, for_everybody=True):
            tell(made)


def _linger(relay: Relay, left: Phrase, *, for_everybody: bool) -> bool:
    with _if_left(left), showing_waits() as wait:
        rest = partial(wait, Phrase("Waiting until the participants have read the last step"))
        return relay.linger(rest, for_everybody=for_everybody)


def host_by_stick(directory: Path, invitation: Invitation, actor: str, folder: Path) -> None:
    """Write the invitation to a stick, and keep the key that it brings back. The caller holds `dealing`."""
    _verify_expected_anew(directory, invitation)
    (stick := Stick(folder)).invite(invitation)
    tell(
        "The stick goes from one participant to the next, for eleven steps, which take an hour or so. "
        "Then bring it back here."
    )
    _host(directory, stick, invitation, actor)


def _host(directory: Path, carrier: Carrier, invitation: Invitation, actor: str) -> None:
    onlooker = Onlooker(invitation)
    with _if_left(_OVER), _blaming(directory, carrier):
        _round(carrier, onlooker)
        _say_attempt(onlooker)
        with showing_waits() as wait:
            finished = Meeting(carrier, onlooker, wait).finish()
    _keep(directory, finished, actor)


def _round(carrier: Carrier, place: Onlooker) -> None:
    with showing_waits() as wait:
        Meeting(carrier, place, wait).round()


def _say_attempt(place: Onlooker) -> None:
    show_fingerprint(
        "Fingerprint of this attempt", place.transcript.attempt, "It must be the same on every machine."
    )


def _keep(directory: Path, finished: Finished, actor: str) -> None:
    beside = {layout.CIRCLE: finished.circle.to_bytes()}
    beside |= {SENT_FILE: finished.sent.to_bytes()} if finished.sent.invitation.absent else {}
    save_deal(directory, finished.keys, actor=actor, beside=beside)


def verify_invited(draft: Draft, invitation: Invitation) -> None:
    """Raise `ParameterError` unless a circle makes the key of this draft."""
    if (invitation.mode, invitation.parameters, invitation.policy) != (
        draft.mode,
        draft.parameters,
        draft.policy,
    ):
        raise ParameterError(
            "This circle is for another bureau or election than this folder's; ask for a new copy.",
            check="KEY-8",
        )


def verify_vacant(carrier: Carrier, invitation: Invitation, me: int) -> None:
    """Refuse a place in which somebody has posted, before its trustee is asked for anything."""
    with suppress(Away):
        if me in carrier.senders(name_of(invitation), 1):
            raise StateError(
                "Somebody has already joined as {name}. If that was you, the office must begin a new attempt.",
                name=invitation.name(me),
                check="DKG-1",
            )


def join_circle(
    directory: Path,
    carrier: Carrier,
    seat: Seat,
    code: str,
    *,
    agree: Callable[[], object],
    save: Callable[[KeyShareFile], Path],
) -> Finished:
    """Take part in an attempt. Nothing secret is written before the key is made, and then only under the code.

    Args:
        directory: The participant's copy of the election; it gets the key record, if it is at hand.
        code: A trustee's activation code; secret.
        agree: Called after the attempt's fingerprint is shown; it raises if that differs elsewhere.
        save: Writes the share file.
    """
    invitation = seat.invitation
    with _if_left(_OVER), _blaming(directory, carrier):
        _round(carrier, seat)
        _say_attempt(seat)
        if carrier.goes_round:  # only then has every machine shown it
            _round(carrier, seat)
        agree()
        with showing_waits() as wait:
            meeting = Meeting(carrier, seat, wait)
            while seat.message:
                wait(Phrase("Making the key"))
                meeting.round()
        keys, secret = seat.made()
        trustee = invitation.participants[seat.me - 1].trustee
        path = secret and save(seal_key_share(keys, trustee, secret, code, _cost(invitation.sizes)))
    seat.vouch()
    unknown = (
        Phrase("Keep {path} until the office says whether it has this key.", path=printable(path))
        if path
        else Phrase("Ask the office whether it has this key.")
    )
    try:
        with _if_left(unknown), showing_waits() as wait:
            finished = Meeting(carrier, seat, wait).finish()
    except Refused as refused:
        tell(unknown)
        raise refused.error from None
    if is_file(directory / DRAFT_FILE) and not (carrier.goes_round or ElectionFolder(directory).is_office):
        _keep(directory, finished, "")
    return finished


def _cost(sizes: ParameterSet) -> SealingCost:
    return TOY_COST if sizes.toy else STANDARD_COST


@contextmanager
def _blaming(directory: Path, carrier: Carrier) -> Iterator[None]:
    """Keep the openings of a refused attempt, and say whom they name."""
    try:
        yield
    except Refused as refused:
        opened = refused.opened if refused.error.check != "DKG-9" else None  # all had accepted the key
        if opened and is_file(directory / DRAFT_FILE):
            write_durably(ceremony_folder(directory) / OPENED_FILE, opened.to_bytes())
        if opened and carrier.goes_round and not all(opened.openings):
            tell(
                "Pass the stick round once more. Then the office can see why: evote ceremony open DIR --medium STICK"
            )
        elif opened:
            say_verdict(opened)
        raise refused.error from None


def read_opened(directory: Path) -> Opened:
    """Return what a machine has kept of the last refused attempt, its own opening included."""
    if not is_file(path := ceremony_folder(directory) / OPENED_FILE):
        raise StateError("{folder} holds no refused attempt.", folder=printable(directory), check="DKG-1")
    return read_document(path, Opened)


def say_verdict(opened: Opened) -> bool:
    """Compute a refused attempt again and say whom that names; tell whether it names anybody."""
    with waiting("Computing every message again"):
        verdict = judge(opened)
    names = ", ".join(map(opened.invitation.name, verdict.named))
    show_fingerprint(
        "Fingerprint of this attempt",
        opened.transcript().attempt,
        "What follows holds only if this is the fingerprint that the participants compared.",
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
                "the election: evote ceremony open DIR --copy COPY. A liar can refuse, so whoever is present and will "
                "not open is left out of the next attempt.",
                names=names,
            )
        case "nobody":
            tell(
                "No signed message is wrong: one was damaged on its way, a machine gave up, or the search was unlucky."
            )
    tell(
        "This key is thrown away; no ballot was encrypted for it. Begin a new attempt. "
        "A liar can be left out as absent."
    )
    return bool(verdict.named)


def expect(directory: Path, draft: Draft, trustee: str, code: str, folder: Path) -> Path:
    """Make an absent trustee's keys: the secret ones go to their own folder, the public ones into the copy."""
    file = expect_share(draft.policy.find(trustee)[1].id, code, _cost(draft.sizes))
    path = folder / f"{trustee}-{file.public.digest().hex()[:8]}.expected"
    write_durably(path, file.to_bytes(), mode=0o600)
    write_durably(directory / EXPECTED / f"{trustee}.json", file.public.to_bytes())
    show_fingerprint(
        "Fingerprint of your keys", file.public.digest(), "Write it down: the circle will ask you for it."
    )
    return path


def read_expected(folder: Path) -> list[Expected]:
    """Return the keys of absent trustees in a copy of the election, or in one file."""
    paths = [folder] if is_file(folder) else paths_in(folder / EXPECTED, "*.json")
    if not paths:
        raise StateError(
            "{folder} holds no keys of an absent trustee.", folder=printable(folder), check="DKG-1"
        )
    return [read_document(one, Expected) for one in paths]


def fetch(directory: Path, path: Path, code: str) -> Path:
    """Turn an absent trustee's file into their share file, next to it and under the same code."""
    draft = read_draft(directory)
    if not is_key_dealt(directory):
        raise StateError("This copy is older than the circle; ask the office for a new one.", check="KEY-8")
    keys = read_verified_keys(directory, draft)
    circle, sent = read_circle(directory, keys), ceremony_folder(directory) / SENT_FILE
    if circle is None or not exists(sent):
        raise StateError("No circle has sent a share to an absent trustee for this key.", check="DKG-6")
    file = read_document(path, ExpectedFile)
    secret = fetch_share(keys, circle, read_document(sent, Sent), file, code)
    share = seal_key_share(keys, file.public.trustee, secret, code, _cost(draft.sizes))
    earlier = (one for one, found in read_share_files(path.parent) if found.header == share.header)
    written = next(earlier, None) or write_share(share, path.parent)
    destroy_share_file(path)  # with the public files, it would give the share again
    tell(describe_circle(keys, circle))
    return written
