# SPDX-License-Identifier: GPL-3.0-or-later
"""One seeded attempt of a circle."""

from __future__ import annotations

from collections.abc import Iterator

from support.circle import absentee, invited, seeded
from vectors.answers import plain, text_of
from vectors.cases.file import VectorFile

SEED = 17  # finds its key in the second batch


def files() -> Iterator[VectorFile]:
    file = VectorFile(
        "circles",
        "An invitation, each participant's secret and Ed25519 seed, and each absent holder's X25519 secret key give "
        "every message of every round, keys.json, circle.json and every holder's share.",
        ("DKG-1", "DKG-9"),
    )
    invitation = invited(4, batch=16, absent=[absentee("h4"), absentee("h5")], observers=["Observer"])
    file.accept(
        "three holders and an observer, with two holders absent",
        invitation=plain(invitation),
        participants=[
            {"secret": text_of(seeded("secret", SEED, j)), "signing_seed": text_of(seeded("key", SEED, j))}
            for j in invitation.circle.people
        ],
        absent=[{"box_secret": text_of(seeded("box", one.trustee))} for one in invitation.absent],
    )
    file.reject("DKG-1", "a holder is neither there nor expected", ["invitation", "absent", 1])
    file.reject(
        "DKG-1", "a box key of small order", ["invitation", "absent", 0, "box_key"], text_of(bytes(32))
    )
    yield file
