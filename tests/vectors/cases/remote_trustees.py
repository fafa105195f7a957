# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of what a trustee's tool produces: key generation, its number, share files, the drill, signatures, shares."""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.crypto.password_encryption import PasswordCost
from evote._core.protocol.drill_verification import drill_contexts, drill_seed
from evote._core.record.signed_acts import MinutesAct
from evote.keys.dkg.short_authentication_string import damm_digit
from evote.keys.share_encryption import seal_key_share
from support.dkg import EARLY, invited, seeded
from vectors.cases.elections import CLOSES, STAGES, TOY, Stage
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import SOURCE
from vectors.cases.tally import sums_of
from vectors.library_outputs import plain, text_of

PAGE_COST = PasswordCost(64 << 10, 3, 1)


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield circle_sizes()
    yield circle_numbers()
    yield typed_numbers()
    yield box_fingerprints()
    yield new_share_files()
    yield drill_shares()
    yield act_signatures()
    yield signed_shares()


def circle_sizes() -> VectorFile:
    """Key generation for every number of participants."""
    file = VectorFile(
        "circle-sizes",
        "An invitation and each participant's secret and Ed25519 seed give the attempt, each round's name and the "
        "SHA-256 of its messages, the SHA-256 of keys.json and circle.json, and every holder's share in B/8 bytes.",
        ("DKG-1", "DKG-9"),
    )
    for size, seed in EARLY.items():
        participants = [
            {"secret": text_of(seeded("secret", seed, j)), "signing_seed": text_of(seeded("key", seed, j))}
            for j in range(1, size + 1)
        ]
        file.accept(f"{size} participants", invitation=plain(invited(size)), participants=participants)
    return file


def circle_numbers() -> VectorFile:
    """The short authentication string."""
    file = VectorFile(
        "circle-numbers",
        "An attempt and each participant's random value give their commitments, and the nine digits.",
        ("RMT-3",),
    )
    for name, size, seed in (("three", 3, 0), ("nine", 9, 0), *(("", 4, seed) for seed in range(40))):
        values = [text_of(seeded("value", seed, j)) for j in range(size)]
        attempt = text_of(seeded("attempt", seed))
        gives = file.accept(name or "a leading zero", attempt=attempt, values=values)
        if not name:
            if gives["number"].startswith("0"):
                break
            file.accepted.pop()
    return file


def typed_numbers() -> VectorFile:
    """The number as it is typed."""
    file = VectorFile(
        "typed-numbers",
        "The number of a key generation as somebody typed it; its nine digits. What is refused here is a slip, and "
        "may be typed again.",
        ("RMT-3",),
    )
    for digits in ("00000572", "01234567", "98765432", "31415926"):
        file.accept(digits, typed=digits + damm_digit(digits))
    check = damm_digit("31415926")
    file.accept("with spaces and hyphens", typed=f" 314 159-26{check}\n")
    file.reject("RMT-3", "one digit is wrong", ["typed"], f"314 158 26{check}")
    file.reject("RMT-3", "two digits are swapped", ["typed"], f"341 159 26{check}")
    file.reject("RMT-3", "without the check digit", ["typed"], "314 159 26")
    file.reject("RMT-3", "a zero too many", ["typed"], f"0314 159 26{check}")
    file.reject("RMT-3", "a wide digit", ["typed"], f"\uff1314 159 26{check}")
    return file


def box_fingerprints() -> VectorFile:
    """The fingerprint of a closed box."""
    file = VectorFile(
        "box-fingerprints",
        "An election id and the `ballots` of its closing give the fingerprint; `pasted` is another trustee's.",
        ("RMT-11",),
    )
    for name, size in (("a size above 32 bits", 2**40 + 5), ("toy-512", TOY.log[1].ballots.size)):
        ballots = plain(TOY.log[1].ballots.replace(size=size))
        own = file.accept(name, election=text_of(TOY.election.id), ballots=ballots)["fingerprint"]
    pasted = bytes.fromhex(own).hex(" ", 2).upper() + "\n"
    file.accept("pasted in groups", election=text_of(TOY.election.id), ballots=ballots, pasted=pasted)
    file.reject("RMT-11", "a prefix", ["pasted"], own[:60])
    file.reject("RMT-11", "another last digit", ["pasted"], f"{int(own, 16) ^ 1:064x}")
    file.reject("RMT-11", "one ballot more", ["ballots", "size"], size + 1)
    file.reject("RMT-11", "another election", ["election"], text_of(bytes(32)))
    return file


def _holder(stage: Stage, trustee: str = "moreau") -> dict[str, str]:
    """Return the fields that give a trustee of an election and their secrets."""
    secret = stage.deal.secrets[trustee]
    return {
        "election": stage.parameters,
        "trustee": trustee,
        "key_share": text_of(secret.key_share),
        "signing_seed": text_of(secret.signing_seed),
    }


def _mask(stage: Stage) -> str:
    keys = stage.deal.record
    return text_of(SOURCE.token_bytes(keys.public_key.parameters.mask_bits(keys.share_bits) // 8))


def new_share_files() -> VectorFile:
    """Writing a share file."""
    file = VectorFile(
        "new-share-files",
        "A trustee's key share and signing seed, an activation code, and the salt, nonce and cost of Argon2id, here "
        "that of the trustee's page; the share file.",
        ("KEY-9",),
    )
    SOURCE.begin("new-share-files")
    code = "jxrh dvky puys eypb"
    sealed = plain(
        seal_key_share(TOY.deal.record, "moreau", TOY.deal.secrets["moreau"], code, PAGE_COST).sealed
    )
    del sealed["ciphertext"]
    file.accept("64 MiB, 3 passes", **_holder(TOY), code=code, **sealed)
    return file


def drill_shares() -> VectorFile:
    """A trustee's part of the drill."""
    file = VectorFile(
        "drill-shares",
        "A trustee with their key share, everybody's contributions, and one mask w for each value of the drill; the "
        "label, and the SHA-256 of the trustee's drill shares.",
        ("DRL-2", "DRL-3"),
    )
    SOURCE.begin("drill-shares")
    keys, contributions = TOY.deal.record, TOY.drill.contributions
    masks = [_mask(TOY) for _ in drill_contexts(keys, drill_seed(keys, contributions))]
    file.accept("toy-512", **_holder(TOY), contributions=list(map(plain, contributions)), masks=masks)
    return file


def act_signatures() -> VectorFile:
    """What a trustee signs."""
    file = VectorFile(
        "act-signatures",
        "A trustee with their signing seed, and an act or a statement on their share; the file that they post.",
        ("ACT-8", "KEY-10", "KEY-12"),
    )
    election = TOY.election
    minutes = MinutesAct.make(
        election=election.id,
        time=CLOSES + 60,
        minutes=[{"contest": contest.id, "digest": bytes(32)} for contest in election.manifest.contests],
        remarks="Une observation :\naucune.",
        signatures=(),
    )
    acts = {
        "seal": election.seal.replace(signatures=()),
        "opening": TOY.opening.replace(signatures=()),
        "closing that others have signed": TOY.log[1],
        "minutes": minutes,
    }
    for name, act in acts.items():
        file.accept(name, **_holder(TOY), act=plain(act))
    file.accept("share check", **_holder(TOY), time=CLOSES)
    file.accept("destruction", **_holder(TOY), time=CLOSES, method="by-hand")
    return file


def signed_shares() -> VectorFile:
    """A decryption share as it is posted."""
    file = VectorFile(
        "signed-shares",
        "A sum, a trustee with their key share and signing seed, and the mask w; the signed decryption share.",
        ("SHR-1", "DEC-2"),
    )
    SOURCE.begin("signed-shares")
    for stage in STAGES:
        file.accept(stage.parameters, **_holder(stage), sum=sums_of(stage)[0], mask=_mask(stage))
    return file
