# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's session on a machine of their own: what is due from them now, with one share file and one code.

Everything is verified and shown before the code is asked for.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from evote.board.acts_folder import MINUTES, ActsFolder
from evote.board.inbox import inbox_folder, share_name
from evote.board.record_folder import ElectionFolder
from evote.cli.sessions.dealing import say_fingerprint
from evote.cli.sessions.guide import Leave, attempt, leaving_cleanly, require_terminal
from evote.cli.sessions.own_share import destroy_opened_share
from evote.cli.sessions.signing import HELP_SHARES
from evote.cli.terminal.console import progress_bar, waiting
from evote.cli.terminal.describing import describe_act
from evote.cli.terminal.dialogue import ask_path, confirm, heading, read_aloud, tell, tell_each
from evote.cli.terminal.people import named, open_with_code
from evote.disk import is_file, is_folder, printable
from evote.errors import StateError
from evote.keys.acts import sign_act, verify_waiting
from evote.keys.ceremony import take_part_in_drill
from evote.keys.drill_progress import read_drill_progress
from evote.keys.handover import share_files
from evote.keys.share_file import read_share_file
from evote.manifest.draft import read_draft
from evote.office.trustee import keys_of_share
from evote.phrases import Phrase
from evote.record import layout
from evote.record.key_share import KeyShare
from evote.record.keys import KeyRecord, KeyShareFile, TrusteeRecord
from evote.tally.memory import ServedElections
from evote.tally.session import post_decryption_shares
from evote.verify import verify_closing
from evote.verify.local import local_engine, trusting_means
from evote.verify.sums import needs_opening

Work = Callable[[KeyShare], None]


@dataclass(frozen=True, slots=True)
class Duty:
    """Something that is due from a trustee.

    Attributes:
        what: In words.
        prepare: Verifies and shows what it is about; returns what is done with the opened share.
    """

    what: Phrase
    prepare: Callable[[], Work]


def hold_trustee_session(directory: Path, command: Phrase) -> None:
    """Do what is due from a trustee in their copy of an election folder.

    Args:
        directory: The copy, as `evote export` wrote it.
        command: What to type to go on.

    Raises:
        StateError: The folder is none of an election (BOX-12).
        Refusal: There is no terminal.
    """
    require_terminal(
        Phrase("evote ceremony check {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote sign {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote tally decrypt {directory} --share FILE --code-file FILE", directory=directory),
    )
    record = ElectionFolder(directory).record
    sealed = record.has(layout.SEAL)
    mode = record.election().manifest.mode if sealed else read_draft(directory).mode
    with leaving_cleanly(command):
        heading(Phrase("A trustee's session"), mode)
        tell(
            "On this machine you do what is due from you, alone with your share and your code. Everything is verified "
            "before the code is asked for."
        )
        known: Path | None = None

        def serve() -> None:
            nonlocal known
            path = _ask_share_file(directory, known)
            file = read_share_file(path)
            known = path
            _serve(directory, path, file)

        attempt(serve, help_text=HELP_SHARES)
        tell("Take this folder back to the bureau, and your share file with you.")


def _serve(directory: Path, path: Path, file: KeyShareFile) -> None:
    keys = keys_of_share(directory, file)
    _, trustee = keys.trustee(file.header.trustee)
    duties = list(_duties(directory, keys, trustee, path))
    if not duties:
        tell("Nothing is due from {who} now.", who=named(trustee))
        return
    tell("This is due from {who}:", who=named(trustee))
    tell_each(one.what for one in duties)
    work = [one.prepare() for one in duties]
    if not confirm("Do you agree?"):
        raise Leave
    share = open_with_code(keys, file, trustee)
    for one in work:
        one(share)


def _ask_share_file(directory: Path, known: Path | None) -> Path:
    """Ask for a share file; in a folder it is the only one of this election's key."""
    path = ask_path("Your share file:", known, before_a_code=True)
    right = []
    for one, file in share_files(path) if is_folder(path) else ():
        with suppress(StateError):
            keys_of_share(directory, file)
            right.append(one)
    if is_folder(path) and len(right) != 1:
        raise StateError(
            "{folder} holds {number} share files of this election; is it your own stick? Or name the file itself.",
            folder=printable(path),
            number=len(right),
            check="KEY-8",
        )
    return right[0] if right else path


def _duties(directory: Path, keys: KeyRecord, trustee: TrusteeRecord, path: Path) -> Iterator[Duty]:
    record, folder = ElectionFolder(directory).record, ActsFolder(directory)
    if not record.has(layout.SEAL) or record.election().keys != keys:
        yield from _drill_duties(directory, keys, trustee)
    for name in folder.proposed():
        if folder.election_of(name).keys != keys:
            continue  # proposed before this key was dealt
        if not _has_signed(folder, name, trustee) and folder.collect(name, keys).need:
            yield Duty(Phrase("to sign the act {name}", name=name), lambda name=name: _sign(folder, name))  # type: ignore[misc]
    if record.has(layout.CLOSING_CHECKPOINT) and not is_folder(record.path / "shares"):
        yield from _decryption_duties(directory, keys, trustee, path)
    adopted = folder.has(MINUTES) and (
        not folder.collect(MINUTES, keys).need or _has_signed(folder, MINUTES, trustee)
    )
    if adopted or record.has(layout.END):
        yield Duty(
            Phrase("to destroy your share, which nothing needs any more"), lambda: _destroyer(directory, path)
        )


def _has_signed(folder: ActsFolder, name: str, trustee: TrusteeRecord) -> bool:
    return trustee.id in folder.read_any(name).signers or folder.posted(name, trustee.id) is not None


def _destroyer(directory: Path, path: Path) -> Work:
    def destroy(share: KeyShare) -> None:
        if confirm("Destroy your share for good?"):
            election = ElectionFolder(directory).election()
            destroy_opened_share(directory, election, share, path)

    return destroy


def _drill_duties(directory: Path, keys: KeyRecord, trustee: TrusteeRecord) -> Iterator[Duty]:
    position, _ = keys.trustee(trustee.id)
    place, progress = (position.group, position.member), read_drill_progress(directory, keys)

    def prepare() -> Work:
        say_fingerprint(keys)
        return take_part

    def take_part(share: KeyShare) -> None:
        with waiting("Working with the share"):
            contributed, posted = take_part_in_drill(directory, keys, share, progress)
        if contributed:
            tell("{who} has contributed to the drill.", who=named(trustee))
        if posted:
            tell("{who} has posted the shares of the drill.", who=named(trustee))

    if place in progress.without_contribution:
        yield Duty(Phrase("the contribution to the drill"), prepare)
    elif not progress.without_contribution and place in progress.without_shares:
        yield Duty(Phrase("the shares of the drill"), prepare)


def _sign(folder: ActsFolder, name: str) -> Work:
    with local_engine(None) as engine, progress_bar("Verifying what is signed") as progress:
        act, election = verify_waiting(
            folder, name, time.time(), means=trusting_means(engine), progress=progress
        )
    describe_act(act, election, folder.record)

    def sign(share: KeyShare) -> None:
        folder.verify_still_waits(name, act)
        folder.post_signature(name, sign_act(election.keys, act, share))
        tell("Signed by {who}.", who=named(share.trustee))

    return sign


def _decryption_duties(
    directory: Path, keys: KeyRecord, trustee: TrusteeRecord, path: Path
) -> Iterator[Duty]:
    def prepare() -> Work:
        with local_engine(None) as engine, progress_bar("Verifying the record") as progress:
            closing = verify_closing(
                ElectionFolder(directory).record.path, progress=progress, means=trusting_means(engine)
            )
        read_aloud("Closing root", closing.point.root, "It must be the one that the bureau has read aloud.")
        posted = inbox_folder(directory, trustee.id)
        wanted = [unit for unit, total in closing.sums.items() if needs_opening(total)]
        if all(is_file(posted / share_name(unit)) for unit in wanted):
            tell("Your part was posted already; it is made again.")

        def decrypt(share: KeyShare) -> None:
            memory = ServedElections.of_share_file(path, trustee.id, keys.digest())
            with waiting("Decrypting"):
                made = post_decryption_shares(directory, closing, share, memory, time.time())
            tell("{who} has decrypted their part of {counts}.", who=named(trustee),
                 counts=Phrase("{number} count", "{number} counts", len(made)))  # fmt: skip

        return decrypt

    yield Duty(Phrase("to decrypt your part of the counts"), prepare)
