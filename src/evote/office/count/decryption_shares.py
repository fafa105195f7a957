# SPDX-License-Identifier: GPL-3.0-or-later
"""Posting a trustee's decryption shares to the inbox, and reading and verifying them at the office.

Spec: SHR-1 to SHR-4, SHR-7
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from typing import Final

from evote._core.protocol.sum_verification import VerifiedClosing, find_invalid_shares, needs_opening
from evote._core.record import paths
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import KeyRecord
from evote._core.record.quorum_text import describe_need
from evote._core.record.tally import DecryptionShare, Machine, Sum
from evote.errors import REFUSALS, EvoteError, StateError
from evote.phrases import Joined, Phrase
from evote.storage.election.file_repair import damaged_file_error
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import inbox_folder, post, share_name
from evote.storage.file_location_type import Location
from evote.storage.files import exists, is_file, paths_in, read_bounded, read_document, write_durably
from evote.tally.combine import has_spare_share
from evote.tally.decrypt import ShareUsageLog, decrypt_sums

SPARE_SHARE: Final = Phrase("one more trustee, since the parts so far do not open the count")
_UNOPENED: Final = "unopened"

PostedShares = tuple[list[DecryptionShare], list[Phrase]]
"""The valid decryption shares in the inbox, and a message for each invalid one."""


def machine_in_use(directory: Location, mode: str, *, common: bool) -> Machine:
    """Return whether a trustee is decrypting on their "own" machine or a "common" one, as their share must declare.

    `common` means that the bureau lets several trustees decrypt here. Without it, the office's machine (the one with
    `private/`) raises `StateError` in REAL mode.

    Spec: SHR-7
    """
    at_office = ElectionFolder(directory).is_office
    if at_office and mode == "REAL" and not common:
        raise StateError(
            "This is the office's machine. Each trustee decrypts on their own machine, with what evote export wrote; "
            "if the committee decides that everyone uses this one, add --common-machine: the minutes will record this.",
            check="SHR-7",
        )
    return "common" if common or at_office else "own"


def post_decryption_shares(
    directory: Location,
    closing: VerifiedClosing,
    share: KeyShare,
    usage_log: ShareUsageLog,
    now: float,
    *,
    common: bool = False,
    out: Location | None = None,
    dispute: bool = False,
    deadline: int | None = None,
) -> tuple[DecryptionShare, ...]:
    """Compute a trustee's decryption share of each encrypted sum, write them to the inbox, and return them.

    It raises the errors of `decrypt_sums` and `machine_in_use`.

    Args:
        directory: The election folder, or a copy with `record/` only.
        closing: Fresh from `verify_closing` on this machine.
        share: Secret.
        out: Where to post if the folder is read-only.
        dispute: As in `decrypt_sums`, like `deadline`.

    Spec: SHR-1, SHR-5, SHR-7
    """
    machine = machine_in_use(directory, closing.election.manifest.mode, common=common)
    made = decrypt_sums(closing, share, usage_log, now, machine, dispute=dispute, deadline=deadline)
    for decryption in made:
        post(out or directory, share.trustee.id, share_name(decryption.unit), decryption)
    return made


def has_posted_shares(directory: Location, trustee: str, sums: Collection[Sum]) -> bool:
    """Tell whether a trustee has posted a readable decryption share of each of these sums that needs one.

    If no sum is known, any share will do. This answer is for display; `trustees_with_valid_shares` verifies the proofs.
    """
    wanted = {(total.election, total.unit) for total in sums if needs_opening(total)}
    names, posted = {share_name(unit) for _, unit in wanted}, set()
    for path in paths_in(inbox_folder(directory, trustee), "[!.]*.json"):
        if sums and path.name not in names:
            continue
        with suppress(*REFUSALS):
            share = read_document(path, DecryptionShare)
            if (share.trustee, share_name(share.unit)) == (trustee, path.name):
                posted.add((share.election, share.unit))
                if not sums:
                    break
    return wanted <= posted if sums else bool(posted)


def posted_trustees(directory: Location, closing: VerifiedClosing) -> list[str]:
    """Return the trustees of whom `has_posted_shares` holds, for the sums of a verified closing."""
    trustees = (trustee.id for trustee in closing.election.keys.trustees)
    return [trustee for trustee in trustees if has_posted_shares(directory, trustee, closing.sums.values())]


def trustees_with_valid_shares(
    directory: Location, closing: VerifiedClosing
) -> tuple[tuple[str, ...], list[Phrase]]:
    """Return the trustees with a valid decryption share of every encrypted sum, and a message per invalid file.

    Spec: SHR-2 to SHR-4
    """
    shares, refused = read_posted_shares(directory, closing)
    wanted = {unit for unit, total in closing.sums.items() if needs_opening(total)}
    given = {(share.trustee, share.unit) for share in shares}
    trustees = (trustee.id for trustee in closing.election.keys.trustees)
    return tuple(trustee for trustee in trustees if all((trustee, unit) in given for unit in wanted)), refused


def read_posted_shares(directory: Location, closing: VerifiedClosing) -> PostedShares:
    """Return the valid decryption shares in the inbox, and a message for each invalid one."""
    shares: dict[tuple[str, str], DecryptionShare] = {}
    refused: list[Phrase] = []
    for trustee in closing.election.keys.trustees:
        for unit, total in closing.sums.items():
            path = inbox_folder(directory, trustee.id) / share_name(unit)
            if not needs_opening(total) or not is_file(path):
                continue
            try:
                share = read_document(path, DecryptionShare)
                if (share.unit, share.trustee) != (unit, trustee.id):
                    raise StateError("it is filed under another name", check="SHR-1")
                shares[unit, trustee.id] = share
            except REFUSALS as error:
                refused.append(_refusal_message(trustee.name, unit, error))
    invalid = find_invalid_shares(closing.election, closing.sums, shares.values())
    for name, failure in invalid.items():
        _, trustee = closing.election.keys.trustee(name[1])
        refused.append(_refusal_message(trustee.name, name[0], failure))
    return [share for name, share in shares.items() if name not in invalid], refused


def _refusal_message(name: str, unit: str, error: EvoteError) -> Phrase:
    return Phrase("{name}, {unit}: {error} ({rule})", name=name, unit=unit, error=error, rule=error.check)


def verify_quorum(
    closing: VerifiedClosing, shares: Sequence[DecryptionShare], refused: Sequence[Phrase]
) -> None:
    """Raise `StateError` unless a quorum of trustees has given decryption shares for every sum to decrypt (RES-3).

    The message includes `refused`, the reasons why other shares were rejected.
    """
    keys = closing.election.keys
    for unit, total in closing.sums.items():
        given = [share.trustee for share in shares if share.unit == unit]
        if needs_opening(total) and (need := describe_need(keys, given)):
            wrong = Phrase(" Refused: {sentences}.", sentences=Joined("; ", refused)) if refused else ""
            raise StateError(
                "Still needed: {need}.{wrong}", need=need, wrong=wrong, check="RES-3", subject=unit
            )


def note_unopened(directory: Location, shares: Sequence[DecryptionShare]) -> None:
    """Note at the office that these shares have not opened a sum, so that the other trustees are asked (SHR-6)."""
    folder = ElectionFolder(directory)
    if folder.is_office:
        trustees = sorted({share.trustee for share in shares})
        write_durably(folder.private / _UNOPENED, " ".join(trustees).encode())


def awaits_spare_share(directory: Location, keys: KeyRecord, posted: Collection[str]) -> bool:
    """Tell whether the shares of the trustees who have posted were tried in vain, and another could still come."""
    path = ElectionFolder(directory).private / _UNOPENED
    if not is_file(path):
        return False
    tried = read_bounded(path, 1 << 16).decode(errors="replace").split()
    return set(posted) <= set(tried) and has_spare_share(keys, posted)


def logged_shares(
    directory: Location, closing: VerifiedClosing, digests: set[bytes]
) -> list[DecryptionShare]:
    """Read the decryption shares with these digests from the record or the inbox; raise `StateError` if one is lost.

    Spec: ANS-4
    """
    record = ElectionFolder(directory).record.path
    found, damaged_path = list[DecryptionShare](), record / "shares"
    for unit in sorted(closing.sums):
        for trustee in sorted(trustee.id for trustee in closing.election.keys.trustees):
            published = record / paths.share_path(unit, trustee)
            for path in (published, inbox_folder(directory, trustee) / share_name(unit)):
                with suppress(*REFUSALS):
                    share = read_document(path, DecryptionShare)
                    if share.digest() in digests and share not in found:
                        found.append(share)
                        break
            else:
                damaged_path = published if exists(published) else damaged_path
    if len(found) < len(digests):
        raise damaged_file_error(damaged_path)
    return found
