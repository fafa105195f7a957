# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and verifying the decryption shares in the inbox.

Spec: SHR-1 to SHR-4
"""

from __future__ import annotations

from contextlib import suppress

from evote.board.damage_check import damaged_file_error
from evote.board.record_folder import ElectionFolder
from evote.board.trustee_inbox import inbox_folder, share_name
from evote.errors import REFUSALS, EvoteError, StateError
from evote.phrases import Phrase
from evote.protocol.sums import VerifiedClosing, find_invalid_shares, needs_opening
from evote.record import layout
from evote.record.tally import DecryptionShare
from evote.storage.files import exists, is_file, read_document
from evote.storage.location import Location


def posted_trustees(directory: Location, closing: VerifiedClosing) -> list[str]:
    """Return which trustees have posted a share of every sum."""
    wanted = [unit for unit, total in closing.sums.items() if needs_opening(total)]
    return [
        trustee.id
        for trustee in closing.election.keys.trustees
        if all(is_file(inbox_folder(directory, trustee.id) / share_name(unit)) for unit in wanted)
    ]


def trustees_with_valid_shares(
    directory: Location, closing: VerifiedClosing
) -> tuple[tuple[str, ...], list[Phrase]]:
    """Return the trustees who posted a valid share of every sum, and a message for each invalid file.

    Spec: SHR-2 to SHR-4
    """
    shares, refused = read_posted_shares(directory, closing)
    wanted = {unit for unit, total in closing.sums.items() if needs_opening(total)}
    given = {
        one.id: {share.unit for share in shares if share.trustee == one.id}
        for one in closing.election.keys.trustees
    }
    return tuple(trustee for trustee, units in given.items() if wanted <= units), refused


def read_posted_shares(
    directory: Location, closing: VerifiedClosing
) -> tuple[list[DecryptionShare], list[Phrase]]:
    """Return the valid posted shares, and a message for each invalid one."""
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
                refused.append(_refusal(trustee.name, unit, error))
    invalid = find_invalid_shares(closing.election, closing.sums, shares.values())
    for name, failure in invalid.items():
        _, trustee = closing.election.keys.trustee(name[1])
        refused.append(_refusal(trustee.name, name[0], failure))
    return [share for name, share in shares.items() if name not in invalid], refused


def _refusal(name: str, unit: str, error: EvoteError) -> Phrase:
    return Phrase("{name}, {unit}: {error} ({rule})", name=name, unit=unit, error=error, rule=error.check)


def logged_shares(
    directory: Location, closing: VerifiedClosing, digests: set[bytes]
) -> list[DecryptionShare]:
    """Return the logged shares from the record, falling back on the inbox; raise `StateError` if one is lost.

    Spec: ANS-4
    """
    record = ElectionFolder(directory).record.path
    found, spoilt = list[DecryptionShare](), record / "shares"
    for unit in sorted(closing.sums):
        for trustee in sorted(one.id for one in closing.election.keys.trustees):
            published = record / layout.share_path(unit, trustee)
            for path in (published, inbox_folder(directory, trustee) / share_name(unit)):
                with suppress(*REFUSALS):
                    share = read_document(path, DecryptionShare)
                    if share.digest() in digests and share not in found:
                        found.append(share)
                        break
            else:
                spoilt = published if exists(published) else spoilt
    if len(found) < len(digests):
        raise damaged_file_error(spoilt)
    return found
