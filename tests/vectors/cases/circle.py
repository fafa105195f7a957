# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded attempts of a circle."""

from __future__ import annotations

from collections.abc import Iterator

from evote.keys.dkg.session_parameters import Invitation
from evote.manifest import Group, KeyPolicy, Member
from support.dkg import absentee, bureau_of, invited, seeded
from vectors.cases.file import VectorFile
from vectors.library_outputs import plain, text_of


def cases() -> dict[str, tuple[Invitation, int]]:
    """Return invitations, each with a seed that finds its key in the second batch, after a failed test."""
    places = ((2, "delegate"), (3, "president"), (2, "substitute"), (1, "secretary"), (4, "delegate"))
    members = [
        Member.make(index=index, id=f"h{at}", name=f"Holder {at}", role=role)
        for at, (index, role) in enumerate(places, 1)
    ]
    policy = KeyPolicy.make(
        groups=[Group.make(id="all", name="All", threshold=3, members=members)], shape_rules=()
    )
    five = Invitation.of(bureau_of(3).replace(policy=policy), accepts_unreviewed=True).replace(
        nonce=bytes(32), batch=16
    )
    four = invited(4, batch=16, absent=[absentee("h4"), absentee("h5")], observers=["Observer"])
    return {
        "five holders, one a substitute": (five, 68),
        "three holders and an observer; two are absent": (four, 77),
    }


def files() -> Iterator[VectorFile]:
    file = VectorFile(
        "circles",
        "An invitation, each participant's secret and Ed25519 seed, and each absent holder's X25519 secret key give "
        "each round's name and messages, keys.json, circle.json and, by identifier, every holder's share in B/8 bytes.",
        ("DKG-1", "DKG-9"),
    )
    for name, (invitation, seed) in cases().items():
        file.accept(
            name,
            invitation=plain(invitation),
            participants=[
                {
                    "secret": text_of(seeded("secret", seed, j)),
                    "signing_seed": text_of(seeded("key", seed, j)),
                }
                for j in invitation.access_structure.participants
            ],
            absent=[{"box_secret": text_of(seeded("box", one.trustee))} for one in invitation.absent],
        )
    file.reject("DKG-1", "a holder is neither there nor expected", ["invitation", "absent", 1])
    file.reject(
        "DKG-1", "a box key of small order", ["invitation", "absent", 0, "box_key"], text_of(bytes(32))
    )
    yield file
