# SPDX-License-Identifier: GPL-3.0-or-later
"""Recount examples/record with python-paillier (`pip install phe`), and nothing of evote; docs/verify.md.

It adds up the ballots of contests between lists, and encrypts each published total with its published nonce. Only one
total and one nonce give that ciphertext (OPN). The counts, blank first, are the digits of the total (OPN-4).
It checks neither those digits, nor the ballots' proofs, the log or the signatures. The verifiers do.

`phe` needs Python's own integers: with a key from evote, write `PaillierPublicKey(int(election.key.n))`.
"""

import base64
import json
from collections.abc import Iterator
from pathlib import Path

from phe import EncryptedNumber, PaillierPublicKey

record = Path(__file__).with_name("record")


def number(text: str) -> int:
    return int.from_bytes(base64.urlsafe_b64decode(text + "=="))


def read_ballots() -> Iterator[dict]:
    for path in filter(Path.is_file, (record / "ballots").rglob("*")):
        with path.open("rb") as bundle:
            while length := bundle.read(4):
                if ballot := bundle.read(int.from_bytes(length)):  # empty for the log's other entries
                    yield json.loads(ballot)


key = PaillierPublicKey(number(json.loads((record / "keys.json").read_bytes())["modulus"]))
ballots = list(read_ballots())
for path in sorted(record.glob("results/*.json")):
    result, units = (
        json.loads(path.read_bytes()),
        json.loads((record / "sums" / path.name).read_bytes())["units"],
    )
    total = EncryptedNumber(key, 1)
    for one in ballots:
        if one["unit"] in units:
            total += EncryptedNumber(key, number(one["ciphertext"])) * one["weight"]
    stated = key.raw_encrypt(number(result["value"]), number(result["nonce"]))
    added = total.ciphertext(be_secure=False)  # otherwise phe would randomise the sum again
    print(path.stem, result["counts"], added == stated)
