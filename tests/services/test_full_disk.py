# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk is full: ballots are refused with the truth, nothing is half done, and once there is room it goes on by itself."""

from __future__ import annotations

from evote.errors import StorageError
from support.hardware import PAGE, fill
from support.polling import close, encrypted, entered, name, polling_place, verify_kept, verify_record

# Full at one step of a cast or a publication after another.
LEFT = tuple(pages * PAGE for pages in (0, 3, 4, 5, 7))


def test_voting_goes_on_once_there_is_room(disk) -> None:
    folder = polling_place(disk / "e", len(LEFT) + 1)
    ballots, other = encrypted(folder, len(LEFT) + 1), disk / "other"
    refused = []
    with entered(folder) as box:
        references = [str(box.cast(name(0), ballots[0]).reference)]
        for number, left in enumerate(LEFT, start=1):
            fill(other, left)
            for attempt in (
                lambda voter=number: box.cast(name(voter), ballots[voter]),
                lambda: box.publish(forced=True),
            ):
                try:
                    attempt()
                except StorageError as error:
                    refused.append(str(error))
            other.unlink()
            references.append(str(box.cast(name(number), ballots[number]).reference))
            box.publish(forced=True)
    assert len(refused) > len(LEFT)
    assert all("full" in sentence or "No space left" in sentence for sentence in refused), refused
    verify_kept(folder, references)
    close(folder)
    verify_record(folder, "closed")
