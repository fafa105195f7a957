# SPDX-License-Identifier: GPL-3.0-or-later
"""Random edits of manifests that are right: one, two or three values are changed, taken away, doubled or exchanged."""

from __future__ import annotations

import copy
import json
import random
from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import Any

from evote._core.crypto.cosignatures import WitnessSigner
from evote._core.manifest.ballot_options import Partner
from evote.manifest import Witness
from records.honest import small_bureau
from support.simulator import contest, draft, drawn, sealed_manifest

LARGEST = 2**53 - 1
OTHERS = defaultdict(
    list,
    name=["LEFEVRE anne", "Garnier-Paul", "Union a", "U"],
    url=["", "http://a", "https://a:65536/", "https://a:65535", "https://a?x", "http://a/é", "ftp://a", "http://a:080", "http://"],
    parameters=["toy-512", "evote-2048", "evote-3072", "toy"],
    weight=[2**20, 2**40, 2**52, LARGEST],
    voters=[2, 3, 4, 5, LARGEST],
    parts=[7, 999_983, 1_000_000, 999_979],
    id=["blank", "checked", "sign-x", "signx"],
    merge_into=[""],
    tie_rule=["lot", "oldest-candidate", "most-votes"],
)  # fmt: skip
"""Values that a field may get, beside those that the manifest has elsewhere in fields of this name."""


def manifests() -> list[Any]:
    """Return right manifests of both versions as JSON values, with all that there can be in one."""
    one, two = contest("one", sections=("x", "y", "z")), contest("two", seats=2, sections=("p", "q"))
    first, *others = one.lists
    unions = (Partner.make(name="U", parts=2), Partner.make(name="V", parts=3))
    contests = (one.replace(lists=(first.replace(unions=unions), *others)), two.replace(accept_small=False))
    addresses = {"a": "", "b": "https://w.example:8443/x", "c": "http://[::1]:80/"}
    keys = {url: WitnessSigner.generate(f"w.example/{name}").witness_key for name, url in addresses.items()}
    named = tuple(Witness.make(key=key.to_text(), url=url) for url, key in keys.items())
    plan = draft(contests, witnesses=named, witness_quorum=2, minimum=3, policy=small_bureau())
    real = draft(tuple(map(drawn, contests)), mode="REAL", parameters="evote-2048", minimum=5)
    units = [unit.id for unit in plan.counting.units]
    plain = dict(zip(units, ((5, 9), (1, 1), (0, 0), (9, 9), (8, 8)), strict=True))
    weights = ({1: 5, 2: 7}, {1: 5}, {}, {1: 9, 3: 6, 7: 8}, {5: 8})
    sealed = dict(zip(units, map(Counter, weights), strict=True))
    made = (sealed_manifest(plan, plain), sealed_manifest(plan, sealed), sealed_manifest(real, sealed))
    return [json.loads(one.to_bytes()) for one in made]


def edited_manifests(seed: int, number: int) -> Iterator[Any]:
    """Yield manifests with random edits, some of which are right all the same."""
    source, right = random.Random(seed), manifests()
    for _ in range(number):
        made = copy.deepcopy(source.choice(right))
        for _ in range(source.choice((1, 1, 2, 3))):
            edit(source, made)
        if source.random() < 0.7:  # else the totals would refuse nearly every change of a weight
            add_up(made)
        yield made


def places(value: Any, path: tuple[str | int, ...] = ()) -> Iterator[tuple[str | int, ...]]:
    """Yield the places of all values and lists."""
    if not isinstance(value, dict):
        yield path
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield from places(value[key], (*path, key))


def field(path: tuple[str | int, ...]) -> str:
    return next(key for key in reversed(path) if isinstance(key, str))


def edit(source: random.Random, manifest: Any) -> None:
    """Change one value, or one list; texts of a contest's lists less often than the rest."""
    every = list(places(manifest))
    rest = [path for path in every if path[0] != "contests"]
    *above, last = source.choice(every if source.random() < 0.5 else rest)
    parent = manifest
    for key in above:
        parent = parent[key]
    value = parent[last]
    if isinstance(value, bool):
        parent[last] = not value
    elif isinstance(value, list):
        change_list(source, value)
    else:
        name = field((*above, last))
        alike = [
            found
            for path in every
            if field(path) == name and not isinstance(found := at(manifest, path), list)
        ]
        near = [0, 1, value + 1, max(value - 1, 0)] if isinstance(value, int) else []
        parent[last] = source.choice([*alike, *OTHERS[name], *near])


def at(value: Any, path: tuple[str | int, ...]) -> Any:
    for key in path:
        value = value[key]
    return value


def change_list(source: random.Random, items: list[Any]) -> None:
    """Take an item away, double one, or change their order."""
    way = source.randrange(3) if items else 3
    if way == 0:
        items.pop(source.randrange(len(items)))
    elif way == 1:
        items.insert(source.randrange(len(items) + 1), copy.deepcopy(source.choice(items)))
    else:
        source.shuffle(items)


def add_up(manifest: Any) -> None:
    """Make voters and weight of every roll those of its sealed weights."""
    for roll in manifest["roll"]:
        if "weights" in roll:
            roll["voters"] = sum(one["voters"] for one in roll["weights"])
            roll["weight"] = sum(one["voters"] * one["weight"] for one in roll["weights"])
