# SPDX-License-Identifier: GPL-3.0-or-later
"""The guards of Definitions.v, and a copy of that file in which each can be switched off, so that one build serves all."""

from __future__ import annotations

import re

from proofs.coq import DEFINITIONS

SWITCH = "REMOVED_GUARDS"
"""The environment variable that lists guards by their place in `GUARDS`."""
_ANYTHING = "[@nil (nat * Z)]"  # a clause whose only form is 0

LINES = {
    found["name"]: (f"&& «{found['check']}»{found['comment']}", "true")
    for found in re.finditer(
        r"(?m)^ +&& (?P<check>.*\S)(?P<comment> +\(\* (?P<name>(?!MOD-).*) \*\))$", DEFINITIONS
    )
}
"""A check that has a line of its own is named by its comment. The key's certificate is no part of the count checker."""

GUARDS = LINES | {
    # name: the guard between « and », in enough text to find it; and what takes its place
    "MOD-1 length": ("key_ok := «within (2 ^ (bits pk - 1)) n (2 ^ bits pk)»", "true"),
    "KEY-1 root": ("&& «is_unit (root pk)»", "true"),
    "SEL-1 to SEL-3": ("(fun B => «sel123 pk P B» &&", "true"),
    "room for a counter": ("«(1 <=? capacity)»", "true"),
    "room for each sum": ("«forallb (fun s => length (snd s) <=? capacity) (blocks P)»", "true"),
    "one list": ("Plan 1 [«choose (made 0) (const 1) (each (S L) digit)»]", _ANYTHING),
    "one place": ("«choose (made 0) (const 1) (each N digit)»", _ANYTHING),
    "one row": ("«choose (made 0) (const 1) (each (ceiling N r) (fun j => digit (min (j * r) (N - r))))»", _ANYTHING),
    "one column": ("«choose (made 1) (made 0) (each r digit)»", _ANYTHING),
    "page": ("«bit (u + s) (rest s)»", _ANYTHING),
    "what earlier pages leave": ("bit (u + s) («rest s»)", "y"),
    "strike-out": ("«bit (v + j) y»", _ANYTHING),
    "mark": ("«bit i (const 1)»", _ANYTHING),
    "total of marks": ("«one_of marks (each (S most - least) (fun v => const (least + v)))»", _ANYTHING),
    "blank counts as most marks": ("then «Z.of_nat most» else", "1"),
    "RNK-3 step 1": ("«one_of (made t) (each L D)»", _ANYTHING),
    "RNK-3 step 2": ("«[minus (total L made) (total L D)]»", _ANYTHING),
    "RNK-3 step 3": ("«one_of (below t) [later t; below (S t)]»", _ANYTHING),
    "RNK-3 step 4": ("«one_of (row i) (each L (fun t => below t ++ times (L * (i + 1)) (minus (made t) (D i))))»", _ANYTHING),
    "RNK-3 step 5": ("«[minus (total L row) (total L below)]»", _ANYTHING),
    "RNK-3 step 6": ("«bit (3 * L - 1) (const 1)»", _ANYTHING),
    "RNK-3 step 7": ("«each (L - 1) (fun t => minus (later t) (below t) ++ blank) ++ [minus (below O ++ const 1) blank]»", _ANYTHING),
    "RNK-3 factor i + 1": ("times (L * «(i + 1)»)", "1"),
    "RNK-3 factor m": ("times («L» * (i + 1))", "1"),
    "RNK-3 stride": ("«ceiling 13 b»", "1%nat"),
    "RNK-4 blank": ("«bit 0 (const 1)»", _ANYTHING),
    "RNK-4 grade": ("«choose (made (S o)) (minus (const 1) (made 0)) (each G digit)»", _ANYTHING),
    "RNK-4 no grade if blank": ("«minus (const 1) (made 0)»", "const 1"),
    # No guard, but an input that the driver cannot give: a wrong hint for the inverse of g^3.
    "right hints": ("(x * «inverse pk x»)", "if x =? 1 + 3 * n then 0 else inverse pk x"),
}  # fmt: skip

_REMOVED = f"""
Require Extraction.
Parameter removed : Z -> bool.
Extract Constant removed =>
  "fun k -> Stdlib.List.mem (Big_int_Z.string_of_big_int k) (Stdlib.String.split_on_char ',' (Sys.getenv ""{SWITCH}""))".
"""


def with_switches() -> str:
    """Return Definitions.v with `if removed k then ... else guard` in the place of guard k. Guards may nest."""
    insertions = [(DEFINITIONS.index("\nDefinition "), 0, _REMOVED)]
    for number, (name, (marked, instead)) in enumerate(GUARDS.items()):
        before, guard, after = re.split("[«»]", marked)
        assert DEFINITIONS.count(before + guard + after) == 1, (
            f"Definitions.v has lost or changed the guard: {name}"
        )
        start = DEFINITIONS.index(before + guard + after) + len(before)
        insertions += [
            (start, -len(guard), f"(if removed {number}%Z then {instead} else "),
            (start + len(guard), 0, ")"),
        ]
    text = DEFINITIONS
    for place, _, inserted in sorted(insertions, reverse=True):
        text = text[:place] + inserted + text[place:]
    return text
