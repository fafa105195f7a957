# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches what a hosted election leaves on its server, in backups and on the trustees' computers."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from hashlib import sha256
from itertools import combinations
from pathlib import Path

from adversarial.disk_search import Search, unpacked
from adversarial.linking_attack import sealed_rows
from evote import RecordFolder
from evote._core.crypto.merkle import leaf_hash
from evote._core.protocol.slot_key import SlotKey
from evote._core.record.key_share import KeyShareFile
from evote._core.record.log_entry import Entry, Kind
from evote.encoding import decode_base64url
from evote.keys.share_encryption import open_key_share


@dataclass(frozen=True)
class Cast:
    """What only its voter knows of a ballot: `person` is their address and voter ID, `receipt` reference and code."""

    person: tuple[str, ...]
    ballot: bytes
    receipt: tuple[str, ...]

    @property
    def traces(self) -> list[str | bytes]:
        digest, middle = sha256(self.ballot).digest(), len(self.ballot) // 2
        leaf = leaf_hash(Entry(Kind.BALLOT, digest).to_bytes())
        return [*self.receipt, digest, leaf, self.ballot[middle : middle + 60]]


def trustees_secrets(election: Path, files: Iterable[bytes], codes: Sequence[str]) -> list[str | bytes]:
    """Open the share files, given in the order of their codes; return every way to write a code, share or signing key."""
    keys, found = RecordFolder(election / "record").election().keys, []
    for file, code in zip(files, codes, strict=True):
        share = open_key_share(keys, KeyShareFile.from_bytes(file), code)
        number, bare = int(share.secret), re.sub(r"\W", "", code)
        middle = number.to_bytes((keys.share_bits + 7) // 8)[48:80]
        found += [
            code,
            bare,
            bare.lower(),
            middle,
            middle[::-1],
            str(number)[:60],
            share.signing_key.seed_bytes(),
        ]
    return found


def verify_no_secret(
    root: Path, election: Path, secrets: Iterable[str | bytes], tokens: Iterable[str]
) -> None:
    """No file below `root` holds one of the secrets, and none on the server a link's token or a factor of the key."""
    assert Search({"token": list(tokens)}).folder(root / "server") == {}
    assert Search({"secret": list(secrets)}).folder(root) == {}
    modulus = int.from_bytes(RecordFolder(election / "record").election().keys.modulus)
    for path in (path for path in (root / "server").rglob("*") if path.is_file()):
        for word in {
            word for part in unpacked(path.read_bytes()) for word in re.findall(rb"[\w-]{80,1100}", part)
        }:
            for read in (
                int,
                lambda text: int(text, 16),
                lambda text: int.from_bytes(decode_base64url(text)),
            ):
                with suppress(ValueError):
                    assert math.gcd(read(word.decode()), modulus) in (1, modulus), path


def verify_no_link(root: Path, election: Path, casts: Sequence[Cast], slot_key: bytes, backup: Path) -> None:
    """Nothing below `root` ties a ballot to its voter, although `backup`, the last taken during the vote, would with the key.

    Backups hold the voters in the order of their arrival, but no trace of any ballot as it is published. Later files
    hold the ballots, but never beside a voter, nor in that order.
    """
    facts = {("ballot", number): cast.traces for number, cast in enumerate(casts)}
    facts |= {("person", number): cast.person for number, cast in enumerate(casts)}
    found: Mapping[str, list[dict]] = Search(facts | {("slot key", 0): [slot_key]}).folder(root)
    kinds = {name: {kind for part in parts for kind, _ in part} for name, parts in found.items()}
    assert {"ballot"} in kinds.values()  # the search does find both
    assert {"person"} in kinds.values()
    assert {name: held for name, held in kinds.items() if held not in ({"ballot"}, {"person"})} == {}
    assert [name for name in kinds if kinds[name] == {"ballot"} and name.startswith("backups/")] == []
    assert [name for name in kinds if kinds[name] == {"person"} and name.startswith("trustees/")] == []
    spread = (len(casts) * (len(casts) - 1) * (2 * len(casts) + 5) / 18) ** 0.5  # of Kendall's statistic
    for name in (name for name in kinds if kinds[name] == {"ballot"}):
        for part in (part for part in found[name] if len(part) == len(casts)):
            pairs = [first < second for first, second in combinations(map(part.get, sorted(part)), 2)]
            assert abs(2 * sum(pairs) - len(pairs)) < 5 * spread, name
    box = backup / election.relative_to(root / "server" / "site") / "private" / "box.db"
    assert {SlotKey(slot_key).open(row)[1] for row in sealed_rows(box)} == {cast.ballot for cast in casts}
