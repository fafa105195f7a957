# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of format version 5: shuffled names, the regime and the round, and the unions' audience that follows from them."""

from __future__ import annotations

from collections.abc import Mapping

from evote.manifest import Manifest
from evote.manifest.regime import REGIMES
from support.questions import named
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.cases.format_version_3 import _lists, _manifest, _sealed
from vectors.cases.format_version_4 import VERSION, owners
from vectors.library_outputs import plain


def extend(files: Mapping[str, VectorFile]) -> None:
    _elections(files["elections"])
    _outcomes(files["contest-outcomes"])


def _elections(file: VectorFile) -> None:
    def accept(name: str, **fields: object) -> None:
        manifest = owners(None).replace(version=5, **fields)
        file.accept(f"version 5, with {name}", **_sealed(manifest, TOY.election.keys))

    for regime in REGIMES:
        accept(f"the regime {regime}", regime=regime)
    file.reject("ENC-5", "it claims version 4", VERSION, 4)
    for other in ("", "fr-senate", True):
        file.reject("ENC-5", f"regime is {other!r}", ["manifest", "regime"], other)
    accept("a round, and a field of version 4", round=100, checking_minutes=5)
    file.reject("ENC-5", "it claims version 4", VERSION, 4)
    for other in (0, 101, "2"):
        file.reject("ENC-5", f"round is {other!r}", ["manifest", "round"], other)
    accept("shuffled names", shuffled_names=True)
    file.reject("ENC-5", "it claims version 4", VERSION, 4)
    for other in (False, 1, "true"):
        file.reject("ENC-5", f"shuffled_names is {other!r}", ["manifest", "shuffled_names"], other)
    accept("nothing that it adds")


def _outcomes(file: VectorFile) -> None:
    file.rules = (*file.rules, "MAN-21", "MAN-22")
    full = _lists("full", "PS", "RQ")
    with_motion = full.replace(questions=[named("For", "Against").replace(id="motion"), *full.questions])

    def add(name: str, manifest: Manifest, **fields: object) -> None:
        counts = [
            {"blank": 0, "valid": 10, "votes": [7, 3], "struck": [[0, 0], [0, 0]] if asked.strike else []}
            for asked in manifest.contests[0].questions
        ]
        file.accept(name, manifest=plain(manifest.replace(version=5, **fields)), counts={"full": counts})

    for regime in REGIMES:
        add(f"the audience under {regime}", _manifest(full), regime=regime)
    add("no audience in a declared second round", _manifest(full), regime="fr-works-council", round=2)
    add("no audience in a declared second round without a regime", _manifest(full), round=2)
    add("a works council's audience beside a motion", _manifest(with_motion), regime="fr-works-council")
    add("no audience beside a motion without a regime", _manifest(with_motion), round=1)
