# SPDX-License-Identifier: GPL-3.0-or-later
"""The paths of the files in an election's published record.

Spec: REC-1
"""

from __future__ import annotations

import re
from typing import Final

from evote._core.params import MAX_AMENDMENTS

SEAL: Final = "seal.json"
MANIFEST: Final = "manifest.json"
KEYS: Final = "keys.json"
DRILL: Final = "drill.json"
CIRCLE: Final = "circle.json"  # only if a circle made the key
OPEN: Final = "open.json"
CLOSE: Final = "close.json"
MINUTES: Final = "minutes.json"
END: Final = "end.json"
README: Final = "README.txt"
CLOSING_CHECKPOINT: Final = "checkpoints/close"
OPENED: Final = "opened"  # next to the record, not in it: a count made without the log
SET_UP_FILES: Final = (MANIFEST, KEYS, DRILL)
EVENTS: Final = "events"
AMENDMENTS: Final = "amendments"
DESTROYED: Final = "destroyed"
PAPER: Final = "paper"
PROFESSIONS: Final = "professions"
MAX_PAPER_ACTS: Final = 10
MAX_EVENTS: Final = 100_000
_MAX_NUMBER: Final = {EVENTS: MAX_EVENTS, AMENDMENTS: MAX_AMENDMENTS}
_NUMBERED: Final = re.compile(r"([a-z]+)/([1-9][0-9]{0,5})\.json", re.ASCII)


def profession_path(file: str) -> str:
    """Return the path of a candidate list's campaign statement (profession de foi)."""
    return f"{PROFESSIONS}/{file}"


def sum_path(unit: str) -> str:
    """Return the path of a counting unit's encrypted sum."""
    return f"sums/{unit}.json"


def share_path(unit: str, trustee: str) -> str:
    """Return the path, in the public record, of a trustee's decryption share of one encrypted sum."""
    return f"shares/{unit}/{trustee}.json"


def result_path(unit: str) -> str:
    """Return the path of a counting unit's decrypted result."""
    return f"results/{unit}.json"


def seats_path(contest: str) -> str:
    """Return the path of a contest's outcome: its seats or winners."""
    return f"seats/{contest}.json"


def lots_path(contest: str) -> str:
    """Return the path, in the public record, of the drawing of lots that broke a tie."""
    return f"lots/{contest}.json"


def minutes_path(contest: str) -> str:
    """Return the path, in the public record, of a contest's official minutes."""
    return f"minutes/{contest}.json"


def destruction_path(trustee: str) -> str:
    """Return the path, in the public record, of a trustee's statement that their key share is destroyed."""
    return f"{DESTROYED}/{trustee}.json"


def event_path(number: int) -> str:
    """Return the path, in the public record, of a numbered event in the election's log of operations."""
    return f"{EVENTS}/{number}.json"


def amendment_path(number: int) -> str:
    """Return the path, in the public record, of a numbered amendment to the sealed election."""
    return f"{AMENDMENTS}/{number}.json"


def paper_path(number: int) -> str:
    """Return the path of the bureau's paper count or, from 2 on, of a correction."""
    return f"{PAPER}/{number}.json"


def is_numbered_path(name: str) -> bool:
    """Tell whether a path in the public record names a numbered file: a logged operation or an amendment."""
    found = _NUMBERED.fullmatch(name)
    return found is not None and int(found[2]) <= _MAX_NUMBER.get(found[1], 0)


README_TEXT: Final = b"""\
This folder is the complete public record of one election. Anybody can verify it.

With the software evote (Python 3.11 or later):   evote verify THIS_FOLDER

Without: every *.json file is canonical JSON (sorted keys, no white space); large integers are big-endian
bytes in base64url. The SHA-256 of seal.json is the election id. `checkpoint` is the signed head of a C2SP
tlog-tiles log (c2sp.org/tlog-tiles) with RFC 6962 hashing: `tile/` holds its hashes and entries, `ballots/`
the encrypted ballots. Each entry names the SHA-256 of a ballot or of a file here. A sum is the product of
the ciphertexts of its units' ballots modulo n^2; a result (m, R) is right if (1 + m n) R^n equals that
product modulo n^2. The specification of evote/1 gives every format, equation and check.
"""
