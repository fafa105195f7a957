#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second, independent verifier for election records of format evote/1.

    python3 -I verify_record.py RECORD [--until sealed|open|closed|end] [--election HEX] [--json]

RECORD is a folder, or the http(s) address of one that `python3 -P -m http.server` serves. Python 3.11 is enough.
With -I, Python imports nothing from beside this file, where received files may lie.
Exit status: 0 verified, 1 not verified, 2 wrong usage, 3 could not be checked, for want of a file or of memory.

Part of it was written from the specification alone. It is meant to be read from top to bottom: tools, the table of
all objects, then the fifteen steps of «Record, verifying». Every check names its rule in the specification,
which says more. Every proof is verified by itself, by the equation that stands there, without batches. That
is SLOW: at 3072 bits about a second of one processor for each ballot of lists, more for one of questions, and one or
two minutes for the drill of the key.

Compare the election id that it prints with the one that the committee announced, or give that with --election.

What a record cannot show is not verified: who was on the roll and who voted, what a voter's device did, and
whether the dealer forgot the keys. Times are what those who signed them say. With voter credentials, the
committee can check the voters' signatures with verify_attendance.py. Figures for paper ballots are checked for
consistency and added; that they match the papers rests on the signatures."""

import argparse
import base64
import hashlib
import json
import math
import os
import re
import signal
import stat
import sys
import urllib.parse
import urllib.request
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ProcessPoolExecutor
from fractions import Fraction
from functools import lru_cache, reduce
from itertools import accumulate, combinations, count, islice, pairwise, product, repeat
from typing import Any, BinaryIO
from unicodedata import ucd_3_2_0 as unicode

SETS = {"evote-3072": 3072, "evote-4096": 4096, "evote-2048": 2048, "toy-512": 512}  # PAR-1: |n|
KAPPA, SIGMA, MAX = 256, 128, 2**53 - 1  # PAR-2, ENC-2
README = "fb2e4b94c786d8786249e4d5832965bd813c334218cecf3405dd111d27a5451e"  # REC-5
STAGES = {"sealed": "seal", "open": "open", "closed": "close", "end": "end"}  # REC-6
FILES = {
    "seal": "seal.json",
    "amend": "amendments/",
    "event": "events/",
    "open": "open.json",
    "close": "close.json",
    "paper": "paper/",
    "sum": "sums/",
    "share": "shares/",
    "result": "results/",
    "end": "end.json",
}
LEFTOVER = re.compile(  # ANS-3
    r"(?ia)\.(DS_Store|AppleDouble|Spotlight-V100|fseventsd|TemporaryItems|localized|directory|stfolder)|__MACOSX"
    r"|\.(_|Trash|nfs|~lock\.|dropbox).*|\..*\.(swp|tmp|icloud)|Icon\r|(eh)?Thumbs\.db|desktop\.ini|\$RECYCLE\.BIN"
    r"|System Volume Information|lost\+found|@eaDir|.*(~|:Zone\.Identifier)|~\$.*|#.*#|.*\.sync-conflict-\d{8}-.*"
    r"|.+(\([^()]+\)| (\d+|copy|copie))(\.\w+)*"
)


class Refused(Exception):
    """A finding: the rule that is broken, and what breaks it."""


class LaterFormat(Exception):
    """ANS-1: only a later verifier can judge this record."""


def check(holds: Any, finding: str) -> None:
    """Go on only if it holds."""
    if not holds:
        raise Refused(finding)


class Object(dict):
    """A JSON object. Its fields are attributes, but for `items`, `keys` and `values`, which a dict has."""

    __slots__ = ()
    __getattr__ = dict.__getitem__
    __setattr__ = dict.__setitem__


def same(found: Object, derived: dict[str, Any], about: str) -> Object:
    """What is published, if it has these values, which follow from the rest of the record."""
    wrong = ", ".join(name for name, value in derived.items() if found.get(name) != value)
    check(not wrong, f"{about} ({wrong})")
    return found


def distinct(*series: Iterable[Any]) -> bool:
    """Whether nothing stands twice in any of these."""
    return all(max(Counter(values).values(), default=1) == 1 for values in series)


def ids(objects: Iterable[Object]) -> list[str]:
    return [item.id for item in objects]


# ---- Hashes and signatures ---------------------------------------------------------------------------------


def sha(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def be(number: int, width: int) -> bytes:
    return number.to_bytes(width, "big")


def H(domain: str, *items: bytes | str) -> bytes:
    """FS-1: the digest of a domain and a list of byte strings, each after its length."""
    parts = [item.encode() if isinstance(item, str) else item for item in (f"evote/v1/{domain}", *items)]
    name, *framed = [be(len(part), 4) + part for part in parts]
    return sha(name + be(len(items), 4) + b"".join(framed))


def hash_to_unit(n: int, label: bytes | str, index: int) -> int:
    """FS-3: a unit modulo n that nobody chose."""
    width = n.bit_length() // 8
    for attempt in count():
        items = [be(n, width), label, be(index, 4), be(attempt, 4)]
        blocks = b"".join(H("hash-to-unit", *items, be(t, 4)) for t in range(-(-(width + 16) // 32)))
        value = int.from_bytes(blocks[: width + 16]) % n
        if math.gcd(value, n) == 1:
            return value


def jacobi(a: int, n: int) -> int:
    """The Jacobi symbol of a modulo an odd n."""
    sign = 1
    while a:
        while a % 2 == 0:
            a, sign = a // 2, -sign if n % 8 in (3, 5) else sign
        a, n, sign = n % a, a, -sign if a % 4 == n % 4 == 3 else sign
    return sign if n == 1 else 0


SMALL_ORDERS = math.lcm(*range(1, 1024, 2))  # Λ


def agree(x: int, y: int, modulus: int) -> bool:
    """SEL-4, DEC-3, DEC-4: whether two squares are equal, but for a factor of small order."""
    return x == y or pow(x, SMALL_ORDERS, modulus) == pow(y, SMALL_ORDERS, modulus)


def merkle(hashes: list[bytes]) -> bytes:
    """BRD-1: the root over the hashes of entries (RFC 6962)."""
    if len(hashes) < 2:
        return hashes[0] if hashes else sha(b"")
    k = 1 << (len(hashes) - 1).bit_length() - 1
    return sha(b"\1" + merkle(hashes[:k]) + merkle(hashes[k:]))


def decode64(text: str, alphabet: bytes = b"+/") -> bytes:
    """What canonical base64 with padding stands for; nothing if it is none."""
    try:
        data = base64.b64decode(text, alphabet)
    except ValueError:
        return b""
    return data if base64.b64encode(data, alphabet).decode() == text else b""


P, ORDER = 2**255 - 19, 2**252 + 27742317777372353535851937790883648493  # ENC-4: p and L of Ed25519
D, W = -121665 * pow(121666, -1, P) % P, 0x05FC536D880238B13933C6D305ACDFD5F098EFF289F4C345B027B2C28F95E826


def point(data: bytes) -> tuple[int, int]:
    """The point of this encoding (RFC 8032, 5.1.3); StopIteration if there is none."""
    sign, y = divmod(int.from_bytes(data, "little"), 2**255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    root = pow(square, (P + 3) // 8, P)
    x = next(x for x in (root, root * pow(2, (P - 1) // 4, P) % P) if x * x % P == square)
    return (x if x % 2 == sign else P - x), y


def add(p: tuple[int, int], q: tuple[int, int]) -> tuple[int, int]:
    t = D * p[0] * p[1] * q[0] * q[1] % P
    inverse = pow(1 - t * t, -1, P)
    x, y = p[0] * q[1] + p[1] * q[0], p[1] * q[1] + p[0] * q[0]
    return x * (1 - t) * inverse % P, y * (1 + t) * inverse % P


def signed(key: bytes, message: bytes, signature: bytes) -> bool:
    """ENC-4: whether R is the encoding of S·B − k·A, and S is below the order of B."""
    s, k = int.from_bytes(signature[32:], "little"), hashlib.sha512(signature[:32] + key + message).digest()
    try:
        base, (x, y) = point(b"\x58" + b"\x66" * 31), point(key)
    except StopIteration:
        return False
    total = 0, 1
    for factor, p in ((s, base), (int.from_bytes(k, "little") % ORDER, (-x, y))):
        while factor:
            total, p, factor = add(total, p) if factor % 2 else total, add(p, p), factor // 2
    encoded = (total[1] + total[0] % 2 * 2**255).to_bytes(32, "little")
    return len(signature) == 64 and s < ORDER and encoded == signature[:32]


def usable(key: bytes) -> bool:
    """ENC-4: whether a public key is written canonically, and is not of small order."""
    y = int.from_bytes(key, "little") % 2**255
    return y < P and y not in (0, 1, P - 1, W, P - W)


HIDDEN = (
    "0-1F 7F-9F AD 600-605 61C 6DD 70F 890-891 8E2 180E 200B-200F 2028-202E 2060-2064 2066-206F D800-F8FF FEFF "
    "FFF9-FFFB 110BD 110CD 13430-13438 1BCA0-1BCA3 1D173-1D17A E0001 E0020-E007F F0000-FFFFD 100000-10FFFD"
)
SPACES = "20 A0 1680 2000-200A 202F 205F 3000"
JOINING = (
    "620-65F 66E-6D3 6D5 6EE-6EF 6FA-6FC 6FF 710-77F 8A0-8C9 900-963 971-9E3 9F0-9F1 A01-A5E A70-AE3 B01-B63 "
    "B71 B82-BD7 C00-C63 C80-CE3 D00-D57 D5F-D63 D7A-DDF DF2-DF3 1000-103F 1780-17B3 17B6-17D3"
)
EMOJI = "2194-2195 2600-2767 27A1 2B1B 1F300-1FAFF"


def outside(table: str) -> str:
    """ENC-4: the pattern of a character that is in none of these ranges."""
    ends = [(entry.split("-")[0], entry.split("-")[-1]) for entry in table.split()]
    return "[^" + "".join(rf"\U{first:0>8}-\U{last:0>8}" for first, last in ends) + "]"


SHOWN, NAME = outside(HIDDEN), outside(f"{HIDDEN} {SPACES} 2B") + "{1,255}"  # BRD-5: 2B is the plus sign
LETTER, PICTURE = (outside(table).replace("^", "") for table in (JOINING, EMOJI))
JOINED = f"(?<={LETTER})[\u200c\u200d](?={LETTER})|(?<={PICTURE})\ufe0f?\u200d(?={PICTURE})"  # ENC-4
NOTE = "((?!\n)[^\\0-\\t\\v-\\x1f]+\n)\n((?:— [^ \n]+ [^ \n]+\n){1,100})"  # BRD-4: text, signatures


def note_key(text: str, algorithm: int, about: str) -> Object:
    """BRD-5, WIT-1: name, id and public key of a key that is published as text."""
    name, _, rest = text.partition("+")
    data = decode64(rest.partition("+")[2])
    key = Object(name=name, id=sha(f"{name}\n".encode() + data)[:4], public=data[1:])
    check(
        re.fullmatch(NAME, name)
        and rest.partition("+")[0] == key.id.hex()
        and len(data) == 33
        and data[0] == algorithm
        and usable(key.public),
        about,
    )
    return key


# ---- All objects and their fields --------------------------------------------------------------------------
#
# A line is an object: kinds of values, each before the fields that have it. `kind*0-9` is a list of 0 to 9,
# `3-5` a whole number from 3 to 5, `=a|b` one of these words; what ends in `?` may be empty. Documents, whose
# names begin with `evote/`, have `type` and `version`, too. After a colon stands the version or the sort of
# an object; a version has the fields of the one before as well, unless its line gives them another kind, or `-`.
# The fields in OPTIONAL may be left out, and so may those that `optional` names.

TABLE = """
evote/seal  digest manifest keys drill; text log_key reference_key register_key; digest*0-1 supersedes; text?
    reason; signature*0-200 signatures
evote/seal:3  digest circle
signature  id trustee; bytes64 signature
evote/manifest  =REAL|TEST mode; text parameters; title event title; origin origin; =fr|en*1-2 languages; timetable
    timetable; publication publication; =register|letters eligibility; contest*1-1000 contests; policy policy;
    counting counting; witness*0-50 witnesses; 0-50 witness_quorum; roll*0-1000 roll; software software;
    1-100 proxy_limit; text issuer; 5-10080 checking_minutes; true early_closing; =link sign_in;
    false ballot_audit; true shuffled_names;
    channels paper; =own-rules|fr-works-council|fr-civil-service regime; 1-100 round
evote/manifest:2  roll:2*0-1000 roll
evote/manifest:3  3-3 version
evote/manifest:4  4-4 version
evote/manifest:5  5-5 version
evote/manifest:6  6-6 version
evote/manifest:7  7-7 version
evote/manifest:8  8-8 version
timetable  time opens closes grace_ends
channels  =station|post*1-2 channels; time opens ends
publication  time*0-1000 times; =bureau|public audience; 0-86400 delay
contest  id id; title title body college; =list ballot; list*1-255 lists; evote/drawing*0-1 drawing; 1-1000
    seats; method method; tie*1-4 tie_rule; =vacant|second incomplete;
    section*1-1000 sections; bool accept_small; id substitutes_of; true passes_on; 1-10 substitutes_per_seat;
    ratio threshold; 1-1000 bonus_seats
contest:questions  id id; title title body college; =questions ballot; question*1-50 questions; section*1-1000
    sections; bool accept_small; id substitutes_of; true passes_on; ratio quorum; =people quorum_of
question  id id; title title; option*0-255 options; evote/drawing*0-1 drawing; 0-255 least; 1-255 most; bool
    blank strike; decision result; title*1-100 details; profession attachment
decision:seats  =seats rule; 1-1000 seats; method method; tie*1-4 tie_rule;
    =vacant|second incomplete; ratio quorum; =behind|by-votes? struck; reserve*1-20 reserved;
    =oldest-candidate|most-votes reserved_to; 1-10 substitutes_per_seat; ratio threshold; 1-1000 bonus_seats
reserve  text category; 1-1000 seats
decision:most-votes  =most-votes rule; 1-1000 seats; ratio majority; =valid|voters|registered of;
    =oldest-candidate|lot|run-off*1-1 tie_rule; id none_of_the_above
decision:answer  =answer rule; ratio majority quorum; =valid|voters|registered of; id*1-254 abstentions;
    =people quorum_of; id adopting
decision:counts  =counts rule; bool grades
decision:ranking  =ranking rule; =schulze|borda method; 1-255 seats; =oldest-candidate|lot|run-off*1-1 tie_rule;
    id none_of_the_above
decision:judgment  =judgment rule; title*2-10 grades; 1-255 seats; =oldest-candidate|lot|run-off*1-1 tie_rule;
    id none_of_the_above
ratio  0-1000 numerator; 1-1000 denominator; bool strict; 1-1000000000 minimum
option  id id; title name affiliation; union*0-20 unions; candidate*0-1000 candidates; profession*0-1
    professions
section  id id; title name
list  id id; title name affiliation; union*0-20 unions; candidate*1-1000 candidates; profession*0-1
    professions
union  text name; 1-1000000 parts
candidate  title name; text category; positive age_rank
profession  file file; digest digest
policy  group*1-10 groups; rule*0-6 shape_rules; bool accept_disjoint_quorums
group  id id; text name; 1-20 threshold; member*1-60 members
member  1-20 index; id id; text name; role role
counting  positive minimum; unit*1-1000 units
unit  id id contest; id*1-1000 sections; id? merge_into
witness  text key; text? url
roll  id unit; count voters weight; digest root
roll:2  sharing*0-100000 weights
software  text name release; digest digest
evote/drawing  subject subject; =commit-reveal|by-hand method; attempt*0-20 attempts; text*0-50 witnesses;
    text? remark; id*2-255 order
subject  =lists|tie purpose; origin origin; digest? election; id contest; id*2-255 items
evote/drawing:2  subject:2 subject
subject:2  dotted contest
attempt  participant*2-50 participants
participant  text name; digest commitment; secret*0-1 revealed
secret  digest salt; text? phrase
evote/keys  =REAL|TEST mode; text parameters; =dealer|distributed ceremony; bytes modulus; 1-65536
    share_bits; holders*1-10 groups; certificate certificate
holders  id id; 1-20 threshold size; modn*1-20 commitments; holder*1-60 trustees
holder  1-20 index; id id; text name role; digest key
certificate  modn*0-16 roots; modn*0-256 square_roots
evote/circle  2-2 version; digest attempt keys; bool accepts_unreviewed; voucher*3-9 participants;
    absence*0-600 absent
absence  id trustee; bytes64 signature
voucher  text name; id? trustee; digest key; bytes64 signature
evote/drill  digest keys; evote/drill-contribution*0-200 contributions; evote/drill-shares*0-200 shares;
    modn*48-48 roots
evote/drill-contribution  digest keys value; 1-20 group member
evote/drill-shares  digest keys seed; 1-20 group member; proven*48-48 values
proven  modn share value_commitment key_commitment; bytes response
evote/ballot  digest election; id contest unit; positive weight; modn2 ciphertext; proof proof
proof  modn2*2-256 a; challenge*2-256 e; selection*2-256 z
evote/ballot:2  - ciphertext; modn2*1-200 ciphertexts; proof:2 proof
proof:2  modn2*2-750 a; challenge*2-750 e; selection*2-750 z
evote/open  digest election; time time; 0-0 ballots marks; bool early; signature*0-200 signatures; signed
    register_signature
evote/close  digest election; time time; bool early; state ballots; mark*0-1000 marks; turnout*0-1000
    turnout; signature*0-200 signatures; signed register_signature
evote/close:2  mark:2*0-1000 marks
state  count size; digest root
mark  id unit; count voters weight; digest root
mark:2  sharing*0-100000 weights
sharing  positive weight voters
turnout  id contest; cell*1-400 cells; count represented
cell  hour start end; count voters
evote/amend  digest election; 1-100 number; time time; text reason; change change; signature*0-200 signatures
evote/amend:4  change change
change:cancel  =cancel what
change:reference-key  =reference-key what; text key; =lost|stolen cause
change:hours  =hours what; time closes grace_ends; channels paper
change:software  =software what; software software
change:suspend  =suspend what; id*0-1000 contests
change:resume  =resume what; id*0-1000 contests
evote/event  1-100000 number; digest previous; minute time; text actor; operation operation; text? reason
    detail
evote/event:4  =abandoned operation
evote/paper  4-4 version; digest election closing; 1-10 number; text? reason; time time opened closed;
    sheet*0-1000 contests; signature*0-200 signatures
sheet  id contest; figure station post represented set_aside envelopes; text? note; figures*1-50 questions
figures  figure blank void; figure*0-255 votes; strikes*0-255 struck
evote/sum  digest election closing_root; count closing_size ballots weight; id contest unit; id*1-1000 units;
    modn2 ciphertext
evote/share  digest election closing_root; count closing_size; id unit trustee; =own|common machine; proven
    proven; signed signature
evote/result  digest election; id contest unit; modn value nonce; count*2-256 counts
evote/sum:2  dotted unit
evote/share:2  dotted unit
evote/result:2  dotted unit; count*1-2046 counts
evote/seats  digest election; id contest; bool withheld; count blank votes_cast seats vacant; text method;
    filled*1-255 lists; step*0-1000 steps; votes*0-5100 unions; id*0-255 lots; digest*0-1 drawing
evote/seats:2  - blank votes_cast seats vacant method lists steps unions lots drawing; decided*1-50 questions
decided  id question; count blank votes_cast vacant; count*0-255 votes; struck*0-255 struck; bool quorum;
    filled*0-255 lists; step*0-1000 steps; votes*0-5100 unions; id*0-255 winners tied lots; id*0-1 median;
    digest*0-1 drawing; row*2-255 table; tier*1-255 order
filled  id list; count votes by_quotient by_bonus won seats; title*0-1000 elected substitutes
step  count seat; claim*1-255 claims; id winner; text decided_by; id*0-255 tied
claim  id list; count numerator denominator
votes  title union; count numerator denominator
evote/minutes  digest election closing_root manifest keys; =REAL|TEST mode; title event body college title; id
    contest; time opened closed; count closing_size registered voters weight; software software; fraction
    participation quotient; cell*1-400 turnout; part*1-255 shares; evote/seats outcome; incident*0-101
    incidents; opener*0-600 key_holders
evote/minutes:2  - quotient shares
evote/minutes:4  fraction quotient; part*1-255 shares; breakdown paper
breakdown  count ballots; figures*1-50 electronic; entered*1-10 acts
entered  1-10 number; time time opened closed; text? reason; sheet count
fraction  count numerator denominator
part  id list; title name; fraction share
incident  id what; count number; time time; text reason
opener  id trustee; text name; role role; =own|common machine
evote/minutes-act  digest election; time time; adopted*1-1000 minutes; remarks? remarks; signature*0-200
    signatures
adopted  id contest; digest digest
evote/share-destruction  digest election; id trustee; time time; =overwritten|by-hand method; signed
    signature
evote/end  digest election; committed*0-1000000 files
committed  text path; digest digest
"""
OBJECTS: dict[str, dict[str, str]] = {}
for line in TABLE.strip().replace("\n    ", " ").split("\n"):
    title, rest = line.split(maxsplit=1)
    first, _, sort = title.partition(":")
    fields = {"type": f"={first}", "version": f"{sort or 1}-{sort or 1}"} if "/" in title else {}
    fields |= {field: part.split()[0] for part in rest.split(";") for field in part.split()[1:]}
    fields = OBJECTS.get(f"{first}:2", OBJECTS[first]) | fields if sort.isdigit() else fields
    OBJECTS[title] = {field: kind for field, kind in fields.items() if kind != "-"}
SORTS = {"change": "what", "contest": "ballot", "decision": "rule"}  # the field that tells the sort
INNER_LISTS = {"struck": "count*1-1000", "strikes": "figure*0-1000", "row": "count*2-255", "tier": "id*1-255"}
PREFERENTIAL = ("ranking", "judgment")  # the rules of RNK
OPTIONAL = {
    "issuer",
    "proxy_limit",
    "represented",
    "substitutes_of",
    "details",
    "attachment",
    "abstentions",
    "reserved",
    "category",
}  # ENC-5: only from version 3 of a manifest
OPTIONAL_4 = {"reserved_to", "quorum_of", "none_of_the_above"}  # only from version 4
OPTIONAL_4 |= {"checking_minutes", "early_closing", "sign_in", "ballot_audit", "paper"}
OPTIONAL_5 = {"regime", "round", "shuffled_names"}  # only from version 5
OPTIONAL_6 = {"substitutes_per_seat", "adopting"}  # only from version 6
OPTIONAL_7 = {"passes_on"}  # only from version 7
OPTIONAL_8 = {"threshold", "bonus_seats"}  # only from version 8
LIMITS = {
    "manifest": 2**22,
    "drill": 2**26,
    "close": 2**25,
    "event": 2**14,
    "paper": 2**24,
    "seats": 2**24,
    "minutes": 2**25,
    "end": 2**26,
}  # ENC-6; all others have 2^20
NUMBERS = {
    "count": f"0-{MAX}",
    "positive": f"1-{MAX}",
    "figure": "0-1000000000",
    "time": "0-253118303999",
    "minute": "0-253118303999/60",
    "hour": "0-253118303999/3600",
}
PATTERNS = {
    "id": "[a-z0-9]([a-z0-9-]{0,62}[a-z0-9])?",
    "origin": "[a-z0-9][a-z0-9./-]{0,199}",
    "file": "[a-z0-9][a-z0-9._-]{0,99}",
    "method": "highest-average|largest-remainder|sainte-lague",
    "tie": "most-votes|most-candidates|oldest-candidate|youngest-candidate|lot",
    "role": "president|secretary|delegate|substitute|trustee|technician",
    "rule": "president-holds|secretary-holds|delegates-two-thirds|two-at-most|one-in-a-quorum|no-technician",
    "operation": "roll-imported|key-dealt|drill-passed|sealed|opened|closed|published|amended|tally-started|"
    "tally-finished|share-destroyed|act-withdrawn|settled|attendance-exported|integrity-checked|"
    "proxies-changed|notes-received|alert",
}
SCALAR = r'(?:"[^"\\]*+(?>\\.[^"\\]*+)*+"|\w++)'
first_copy = lru_cache(4096)(str)  # of a text that was seen lately
PATTERNS["dotted"] = rf"{PATTERNS['id']}(\.{PATTERNS['id']})?"


def optional(kind: str) -> set[str]:
    """ENC-5, RNK-9: the fields that an object of this kind may lack."""
    own = {"decided": {"table", "order"}, "evote/minutes:4": {"quotient", "shares"}}
    own["contest:questions"] = {"substitutes_of", "passes_on", "quorum", "quorum_of"}
    own["ratio"] = {"strict", "minimum"}
    own["filled"] = {"substitutes", "by_bonus"}
    earlier = OPTIONAL | OPTIONAL_4 | OPTIONAL_5 | OPTIONAL_6 | OPTIONAL_7
    own["contest"] = own["decision:seats"] = earlier | OPTIONAL_8  # a group of trustees must have its threshold
    return own.get(kind, earlier)


def typed(kind: str, value: Any, bits: int, at: str) -> Any:
    """ENC-2 to ENC-5, PAR: the value in its type, if it is of this kind in every part. Lists change in place."""
    kind, listed, size = INNER_LISTS.get(kind, kind).partition("*")
    if listed:
        low, high = map(int, size.split("-"))
        check(type(value) is list and low <= len(value) <= high, f"ENC-5 {at}")
        for place, item in enumerate(value):
            value[place] = typed(kind, item, bits, f"{at} {place + 1}")
        return value
    if type(value) is dict and (sort := f"{kind}:{value.get(SORTS.get(kind, 'version'))}") in OBJECTS:
        kind = sort
    if fields := OBJECTS.get(kind):
        check(
            type(value) is dict and fields.keys() - optional(kind) <= value.keys() <= fields.keys(),
            f"ENC-5 {at} (fields)",
        )
        if "parameters" in fields:  # manifest and keys name the set of their numbers
            check(typed("text", value["parameters"], 0, at) in SETS, f"PAR-1 {at}")
            bits = SETS[value["parameters"]]
        return Object(
            {name: typed(fields[name], value[name], bits, f"{at} {name}") for name in fields if name in value}
        )
    if kind[-1] == "?" and value == "":
        return value
    kind = kind.rstrip("?")
    if number := re.fullmatch("([0-9]+)-([0-9]+)/?([0-9]*)", NUMBERS.get(kind, kind)):
        low, high, step = (int(part or 1) for part in number.groups())
        right = type(value) is int and low <= value <= high and value % step == 0
    elif kind in ("true", "false"):
        right = value is (kind == "true")
    elif kind in ("bool", *SORTS) or type(value) is not str:
        right = kind == "bool" and type(value) is bool
    elif kind in PATTERNS or kind[0] == "=":
        right = re.fullmatch(PATTERNS.get(kind, kind[1:]), value)
    elif kind == "title":
        right = 0 < len(value) <= 1000 and re.fullmatch(f"{SHOWN}*", re.sub(JOINED, "", value))
    elif kind in ("text", "remarks"):
        size, shown = (1000, value) if kind == "text" else (10**5, value.replace("\n", ""))
        right = 0 < len(value) <= size and re.fullmatch(f"{SHOWN}*", shown)
    else:  # bytes, or a large number
        data = decode64(value + "=" * (-len(value) % 4), b"-_") if "=" not in value else b""
        lengths = {"digest": [32], "bytes64": [64], "signed": range(65)}.get(kind, [len(data)])
        right = (data or not value) and len(data) in lengths
        widths = {
            "modn": bits // 8,
            "modn2": bits // 4,
            "challenge": KAPPA // 8,
            "selection": (bits // 2 + KAPPA + SIGMA) // 8,
        }
        check(not right or len(data) == widths.get(kind, len(data)), f"PAR-3 {at}")
        value = int.from_bytes(data) if kind in widths else data
    check(right, f"ENC-5 {at}")
    return value


def shape(kind: str) -> str:
    """ENC-6: a pattern of the keys and list lengths that this kind can have in canonical JSON; values are free."""
    kind, listed, size = INNER_LISTS.get(kind, kind).partition("*")
    if listed:
        return rf"\[(?>(?:{shape(kind)},?){{0,{size.split('-')[1]}}})\]"
    sorts = [
        "".join(
            f'(?:"{name}":{shape(fields[name])},?)' + "?" * (name in optional(title))
            for name in sorted(fields)
        )
        for title, fields in OBJECTS.items()
        if kind in (title, title.partition(":")[0])
    ]
    return rf"\{{(?>{'|'.join(sort + '(?=})' for sort in sorts)})\}}" if sorts else SCALAR


@lru_cache(maxsize=2**14)
def shared_row(*figures: int) -> list[int]:
    """ENC-6: one copy of a short row of strike-outs, which takes 24 times its size."""
    return list(figures)


def share_texts(item: dict) -> dict:
    """ENC-6: the object, with one copy of equal texts in its lists. A short text takes 17 times its size."""
    for values in [value for value in item.values() if type(value) is list]:
        values[:] = [first_copy(value) if type(value) is str else value for value in values]
    for place, row in enumerate(rows if type(rows := item.get("struck")) is list else ()):
        if type(row) is list and len(row) < 5 and all(type(figure) is int for figure in row):
            rows[place] = shared_row(*row)
    return item


def canonical(value: Any) -> bytes:
    """ENC-1: the one byte string of an object."""
    data = bytearray()
    for part in json.JSONEncoder(ensure_ascii=False, sort_keys=True, separators=(",", ":")).iterencode(value):
        data += part.encode()
    return bytes(data)


def parse(data: bytes, kind: str, bits: int, at: str) -> Object:
    """ENC: a document in its types, with its digest as `sha` and its bytes as `data`."""
    small = (
        len(data) <= 2**18
    )  # arbitrary JSON can take 50 times its size, so more is parsed only if it has the shape
    check(
        small or re.fullmatch(shape(f"evote/{kind}").encode(), data), f"ENC-5 {at} (fields, or their number)"
    )
    try:
        plain = json.loads(data.decode(), object_hook=share_texts)
        is_canonical = canonical(plain) == data
    except (ValueError, RecursionError):
        raise Refused(f"ENC-5 {at}") from None
    found = typed(f"evote/{kind}", plain, bits, at)
    if kind == "amend" and found.change.what != "hours":
        check((found.version == 4) == (found.change.what == "cancel"), f"ENC-5 {at} (version)")
    if kind == "amend" and "paper" in found.change:
        check(found.version == 4, f"ENC-5 {at} (version)")
    check(is_canonical, f"ENC-1 {at}")
    found.sha, found.data = sha(data), data
    return found


def statement(document: Object, domain: str, *signatures: str) -> bytes:
    """ACT-2, ACT-8, SHR-3, KEY-12: the 32 bytes that are signed: a document with its signatures empty."""
    field = (
        rf'("(?:{"|".join(signatures)})":)(?:(\[)[^]]*(])|(")[^"]*("))'  # no text holds an unescaped quote
    )
    return H(domain, re.sub(field.encode(), rb"\1\2\3\4\5", document.data))


# ---- Files, and what the steps compute ---------------------------------------------------------------------


class Record:
    """Files on this machine, or behind `python -m http.server`."""

    def __init__(self, root: str) -> None:
        self.root, self.online, self.left = root.rstrip("/") + "/", re.match("https?://", root), set()

    def open(self, path: str) -> BinaryIO:
        if self.online:
            return urllib.request.urlopen(self.root + urllib.parse.quote(path), timeout=60)
        return open(self.root + path, "rb")

    def read(self, path: str, limit: int) -> bytes:
        """A file, or so many bytes of a longer one. What came from a server is whole, or nothing is said of it."""
        with self.open(path) as file:
            data = file.read(limit)
            if self.online and file.length and len(data) < limit:
                raise OSError(f"{path}: {file.length} bytes did not arrive")
            if (
                self.online
                and file.headers.get_content_type() == "text/html"
                and not re.search("(^|/|html?)$", path)
            ):
                raise OSError(f"{path}: the server sent a web page in its place")
        return data

    def names(self) -> set[str]:
        """The paths of all files. What is no plain file gets an @ at its end, as no known file has."""
        files, folders = set(), [""]
        for folder in folders:  # which grows
            if folder.count("/") > 100:
                raise OSError(f"{folder}: folders without end")
            if self.online:
                page = self.read(folder, 2**28).decode()
                if "Directory listing for" not in page:
                    raise OSError(f"{self.root}{folder}: the server sent no list of files")
                links = re.findall('<li><a href="([^"]+)">([^<]*)</a>', page)
                found = [urllib.parse.unquote(link) + "@" * shown.endswith("@") for link, shown in links]
            else:
                kinds = {stat.S_IFDIR: "/", stat.S_IFREG: ""}
                found = [
                    entry.name + kinds.get(stat.S_IFMT(entry.stat(follow_symlinks=False).st_mode), "@")
                    for entry in os.scandir(self.root + folder)
                ]
            self.left |= {folder + name for name in found if LEFTOVER.fullmatch(re.sub("[/@]$", "", name))}
            found = [name for name in found if folder + name not in self.left]
            folders += [folder + name for name in found if name[-1] == "/"]
            files |= {folder + name for name in found if name[-1] != "/"}
        return files


def tile_name(number: int, width: int) -> str:
    """BRD-10: the name of a tile or bundle, in groups of three digits, with its width if it is not full."""
    *groups, last = re.findall("...", str(number).zfill(-(-len(str(number)) // 3) * 3))
    return "".join(f"x{group}/" for group in groups) + last + f".p/{width}" * (width < 256)


def framed(data: bytes, width: int, number: int, about: str) -> list[bytes]:
    """BRD-11, BRD-12: so many items, each after its length."""
    items, start = [], 0
    for _ in range(number):
        end = start + width + int.from_bytes(data[start : start + width])
        items.append(data[start + width : end])
        start = end
    check(start == len(data), about)
    return items


def person(name: str) -> tuple[str, ...]:
    """MAN-8: who somebody is: the words of the name in any order, without case and accents."""
    kinds = ((c, unicode.category(c)) for c in unicode.normalize("NFKD", name))
    folded = "".join(c if kind == "Cn" else c.casefold() for c, kind in kinds)  # Cn: not in Unicode 3.2
    letters = (
        c if unicode.category(c)[0] in "LN" or unicode.category(c) == "Cn" else " "
        for c in folded
        if not unicode.combining(c)
    )
    return tuple(sorted(filter(None, "".join(letters).split(" ")))) or (name,)


def sharing(item: Object, about: str) -> dict[int, int]:
    """WGT: how many of a roll's or closing's voters have which weight; nothing in version 1, which does not say it."""
    pairs, found = item.get("weights", []), {pair.weight: pair.voters for pair in item.get("weights", [])}
    total = sum(found.values()), sum(weight * voters for weight, voters in found.items())
    right = all(a.weight < b.weight for a, b in pairwise(pairs)) and total == (item.voters, item.weight)
    check(right or "weights" not in item, about)
    return found


def can_weigh(voters: int, weight: int) -> bool:
    """MAN-12, ACT-3: whether so many voters, each of weight 1 or more, can have this weight together."""
    return weight >= voters if voters > 0 else voters == weight == 0


def on_roll(roll: Object, voters: int, weight: int, each: dict[int, int]) -> bool:
    """ACT-3, ACT-4: whether these can be some of a roll's voters. `each` has their number for each weight."""
    sealed = sharing(roll, f"MAN-12 {roll.unit}")
    return (
        can_weigh(voters, weight)
        and can_weigh(roll.voters - voters, roll.weight - weight)
        and ("weights" not in roll or all(number <= sealed.get(x, 0) for x, number in each.items()))
    )


def merge(c: Object, ballots: dict[str, Counter], minimum: int, version: int) -> list[list[Object]]:
    """SUM-2, WGT-6: the groups of units that are opened together; none if the contest is withheld.

    `ballots` has, for each unit, how many there are of each weight."""

    def is_small(group: list[Object]) -> bool:
        numbers = sum((ballots[unit.id] for unit in group), Counter()).values()
        return sum(numbers) < minimum or version > 1 and min(numbers) < minimum

    groups = [[unit] for unit in c.units]
    while len(groups) > 1 and (small := [group for group in groups if is_small(group)]):
        targets = [u.merge_into for u in small[0] if u.merge_into not in ["", *ids(small[0])]]
        others = [group for group in groups if group is not small[0]]
        other = next(group for group in others if not targets or targets[0] in ids(group))
        others[others.index(other)] = [u for u in c.units if u in small[0] or u in other]
        groups = sorted(others, key=lambda group: c.units.index(group[0]))
    withheld = not c.accept_small and any(is_small(g) and any(ballots[u.id] for u in g) for g in groups)
    return [] if withheld else groups


def questions(c: Object) -> list[Object]:
    """QST: the questions of a contest, each with its name. A contest of lists counts as one."""
    if c.ballot == "questions":
        return [Object(q, name=f"{c.id}.{q.id}") for q in c.questions]
    rule = Object(c, rule="seats", struck="", quorum=Object(numerator=0, denominator=1))
    return [
        Object(
            id=c.id,
            name=c.id,
            options=c.lists,
            drawing=c.drawing,
            least=1,
            most=1,
            blank=True,
            strike=False,
            result=rule,
        )
    ]


def ratio(item: Object) -> Fraction:
    return Fraction(item.numerator, item.denominator)


def reaches(quorum: Object, present: int, roll: int) -> bool:
    """SEA-28: whether this turnout is enough."""
    bound = quorum.get("minimum", ratio(quorum) * roll)
    return bool(present > bound if "strict" in quorum else present >= bound)


def check_thresholds(owner: Object, version: int) -> None:
    """ENC-5, QST-16: `strict` and `minimum` in the majority and quorum of a contest or rule."""
    for name in ("majority", "quorum"):
        if name in owner and {"strict", "minimum"} & owner[name].keys():
            item = owner[name]
            check(version >= 6 and item.get("strict", True), f"ENC-5 manifest.json ({name})")
            check(name == "quorum" and owner.get("rule") != "seats", f"QST-16 {name}")
            check("strict" not in item or 0 < ratio(item) < 1, "QST-16 strict")
            check("minimum" not in item or not item.numerator, "QST-16 minimum")


def needs_version_8(rule: Object) -> bool:
    """ENC-5: whether a contest or rule has a threshold, a bonus, Sainte-Laguë or a tie for the youngest."""
    values = {rule.get("method"), *rule.get("tie_rule", ())}
    return bool(OPTIONAL_8 & rule.keys() or values & {"sainte-lague", "youngest-candidate"})


def check_list_rules(q: Object, is_paired: bool) -> None:
    """MAN-28, QST-16: where the rules of version 8 can be used."""
    rule = q.result
    check(not q.strike and not is_paired, f"MAN-28 {q.name}")
    if "threshold" in rule:
        check(rule.threshold.get("strict", True), f"ENC-5 {q.name} (threshold)")
        check("minimum" not in rule.threshold, f"QST-16 {q.name}")
        check(0 < 2 * ratio(rule.threshold) <= 1, f"MAN-28 {q.name}")
    if "bonus_seats" in rule:
        is_allowed = rule.method != "sainte-lague" and rule.incomplete == "vacant"
        check(is_allowed and rule.bonus_seats <= rule.seats, f"MAN-28 {q.name}")
    check(not {"oldest-candidate", "youngest-candidate"} <= {*rule.tie_rule}, f"MAN-28 {q.name}")
    check(rule.method != "sainte-lague" or rule.seats * len(q.options) <= 50_000, f"MAN-28 {q.name}")


def plus(form: dict[int, int], factor: int, other: dict[int, int]) -> dict[int, int]:
    """A form and a multiple of another. A form has the multiple of each ciphertext; number 0 holds 1."""
    return {k: x for k in form | other if (x := form.get(k, 0) + factor * other.get(k, 0))}


def form_sum(forms: Iterable[dict[int, int]]) -> dict[int, int]:
    return reduce(lambda total, form: plus(total, 1, form), forms, {})


def one_of(made: Object, forms: Iterable[dict[int, int]]) -> dict[int, int]:
    """ONEOF: add a ciphertext that holds one of these forms to a plan."""
    made.ciphertexts += 1
    made.clauses.append([plus({made.ciphertexts: 1}, -1, form) for form in forms])
    return {made.ciphertexts: 1}


def ranking_plan(made: Object, c: Object, q: Object) -> list[tuple]:
    """RNK-3: add the clauses of a ranking to a plan; its blocks. Places count from 0 here."""
    m, s, blocks, one = len(q.options), -(-13 // c.b), [], {0: 1}
    check(2 * m * m + 3 * m + 2 <= 750, f"QST-6 {c.id}")  # before so many forms are built
    powers = [1 << c.b * s * i for i in range(m)]
    p = [one_of(made, [{0: power} for power in powers]) for _ in range(m)]  # step 1
    made.clauses.append([plus(form_sum(p), -sum(powers), one)])  # 2
    u, v, r = [form_sum(p[t + 1 :]) for t in range(m)], [{}] * m, []
    for t in reversed(range(m - 1)):  # 3
        v[t] = one_of(made, [u[t], v[t + 1]])
    for i, name in enumerate(ids(q.options)):  # 4
        r.append(one_of(made, [plus(v[t], m * (i + 1), plus(p[t], -powers[i], one)) for t in range(m)]))
        cells = {j * s: (q.id, name, j) for j in range(m) if j != i}
        blocks.append((r[i], [cells.get(k, (q.id, None)) for k in range(m * s)]))
    made.clauses.append([plus(form_sum(r), -1, form_sum(v))])  # 5
    blocks.append((z := one_of(made, [{}, one]), [(q.id, "blank")]))  # 6
    untied = [plus(form_sum([u[t], z]), -1, v[t]) for t in range(m - 1)]
    made.clauses.append([*untied, plus(form_sum([v[0], one]), -1, z)])  # 7
    return blocks


def plan(c: Object, room: int) -> Object:
    """«The ballot plan», QST-6: the number of ciphertexts, the clauses, and the sums: forms with their counters.

    A counter is (question, option or "blank"), and then the place of a name if it counts strike-outs, or the
    column if it is a cell of a table. Those of a ranking that count nothing are (question, None)."""
    made, blocks, one = Object(ciphertexts=0, clauses=[], sums=[]), [], {0: 1}

    def choose(base: dict[int, int], factors: Iterable[int] = (0, 1)) -> dict[int, int]:
        return one_of(made, [plus({}, factor, base) for factor in factors])

    def place(size: int) -> dict[int, int]:
        if size <= 16 or c.ballot == "list":
            return choose(one, [1 << c.b * i for i in range(size)])
        r = math.isqrt(size - 1) + 1
        row = choose(one, [1 << c.b * min(start, size - r) for start in range(0, size, r)])
        return choose(row, [1 << c.b * i for i in range(r)])

    def judgment(q: Object) -> None:
        """RNK-4."""
        grades = range(len(q.result.grades))
        blocks.append((z := choose(one), [(q.id, "blank")]))
        for name in ids(q.options):
            row = choose(plus(one, -1, z), [1 << c.b * j for j in grades])
            blocks.append((row, [(q.id, name, j) for j in grades]))

    for q in c.questions:
        places = [(q.id, name) for name in ["blank"] * q.blank + ids(q.options)]
        if q.options and q.result.rule == "ranking":
            blocks += ranking_plan(made, c, q)
        elif q.options and q.result.rule == "judgment":
            judgment(q)
        elif q.least == q.most == 1:
            pages = -(-len(places) // (room // c.b))
            size = -(-len(places) // pages)
            left = y = place(size)
            for s in range(pages):
                page = choose(left) if s < pages - 1 else left
                left = plus(left, -1, page)
                blocks.append((page, [places[min(s * size + i, len(places) - 1)] for i in range(size)]))
            names = range(max((len(option.candidates) for option in q.options), default=0) * q.strike)
            blocks += [(choose(y), [(*counter, name) for counter in places]) for name in names]
        else:
            total = {}
            for counter in places:
                blocks.append((mark := choose(one), [counter]))
                total = plus(total, q.most if counter[1] == "blank" else 1, mark)
            if q.blank or q.least or q.most < len(q.options):
                made.clauses.append([plus(total, -v, one) for v in range(q.least, q.most + 1)])
    for form, counters in blocks:
        if not made.sums or c.b * (len(made.sums[-1].counters) + len(counters)) > room:
            made.sums.append(Object(form={}, counters=[]))
        last = made.sums[-1]
        last.form, last.counters = (
            plus(last.form, 1 << c.b * len(last.counters), form),
            last.counters + counters,
        )
    forms, bits = sum(map(len, made.clauses)), 2 * (room + 2)
    length = forms * (bits // 4 + 32 + (bits // 2 + KAPPA + SIGMA) // 8) + made.ciphertexts * bits // 4
    check(
        c.ballot == "list"
        or forms <= 750
        and made.ciphertexts <= 200
        and len(made.sums) <= 8
        and all(c.b * len(counters) <= room for _, counters in blocks)
        and length <= 750_000,
        f"QST-6 {c.id}",
    )
    return made


def sum_names(c: Object, unit: str) -> dict[str, Object]:
    """SUM-1: the sums of the plan, by the names that they have in the group of this unit."""
    return {unit + f".{number}" * (number > 1): part for number, part in enumerate(c.plan.sums, 1)}


def by_lot(tied: list[str], lots: list[str]) -> list[str]:
    """SEA-6: those who are tied, in the order that was drawn."""
    check({*tied} <= {*lots}, f"{'LOT-1' if lots else 'SEA-6'} {','.join(tied)} (drew no lots)")
    return sorted(tied, key=lots.index)


def admitted(rule: Object, votes: list) -> list:
    """SEA-30: each list's votes, and none for a list that does not reach the threshold."""
    valid = sum(votes)
    return [v if "threshold" not in rule or reaches(rule.threshold, v, valid) else 0 for v in votes]


def by_bonus(rule: Object, votes: list[Fraction]) -> list[int]:
    """SEA-31: the bonus of each list. Only one that has more votes than every other has any."""
    most = max(admitted(rule, votes), default=0)
    is_alone = most > 0 and votes.count(most) == 1
    return [rule.get("bonus_seats", 0) if is_alone and v == most else 0 for v in votes]


def allocate(c: Object, lists: list[Object], votes: list[Fraction], total: int, lots: list[str]) -> tuple:
    """SEA-2 to SEA-7, SEA-10, SEA-32: seats by quotient, seats won, steps after it, and the lists that drew lots."""
    steps, drew, waiting = [], [], set()
    averages, names, sizes = c.method != "largest-remainder", ids(lists), [len(x.candidates) for x in lists]
    room = [x.limit for x in lists] if c.incomplete == "second" else [c.seats] * len(sizes)
    bonus, shared = by_bonus(c, votes), c.seats - c.get("bonus_seats", 0)
    if "threshold" in c:
        votes = admitted(c, votes)
        total = int(sum(votes))
    if "bonus_seats" in c and not any(bonus):
        votes = [0] * len(votes)
    gap = 2 if c.method == "sainte-lague" else 1  # between one divisor and the next
    quotient = [min(v * shared // total, most) if total and gap == 1 else 0 for v, most in zip(votes, room)]
    won = [x + y for x, y in zip(bonus, quotient)]
    ranks = {
        "most-votes": lambda i: votes[i],
        "most-candidates": lambda i: sizes[i],
        "youngest-candidate": lambda i: lists[i].candidates[won[i]].age_rank if won[i] < sizes[i] else 0,
        "oldest-candidate": lambda i: (
            won[i] < sizes[i],
            won[i] < lists[i].free,  # SEA-19: full members count as the youngest
            -lists[i].candidates[won[i]].age_rank if won[i] < sizes[i] else 0,
        ),
    }
    while sum(won) < c.seats and (able := {i for i, v in enumerate(votes) if v and won[i] < room[i]}):
        waiting = waiting if able - waiting else set()  # SEA-10: a new round
        claims = {
            i: (votes[i].numerator, votes[i].denominator * (gap * (won[i] - bonus[i]) + 1))
            if averages
            else (int(votes[i]) * shared % total, shared)
            for i in sorted(able - waiting)
        }
        best = max(Fraction(*claim) for claim in claims.values())
        equal = tied = [i for i, claim in claims.items() if Fraction(*claim) == best]
        decided = "average" if averages else "remainder"
        for rule in [rule for rule in c.tie_rule if rule != "lot"]:  # SEA-5
            if len(equal) > 1:
                equal, decided = [i for i in equal if ranks[rule](i) == max(map(ranks[rule], equal))], rule
        if len(equal) > 1:
            if c.seats - sum(won) >= len(equal) or all(won[i] >= sizes[i] for i in equal):  # SEA-4
                decided = "no-effect"
            else:
                decided, drawn = "lot", [names[i] for i in equal]
                drew = drew or drawn  # for the next seat of the same tie the winner is missing
                equal = [names.index(by_lot(drawn, lots)[0])]
        steps.append(
            {
                "seat": sum(won) + 1,
                "winner": names[equal[0]],
                "decided_by": decided,
                "tied": [names[i] for i in tied] if len(tied) > 1 else [],
                "claims": [
                    {"list": names[i], "numerator": x, "denominator": y} for i, (x, y) in claims.items()
                ],
            }
        )
        won[equal[0]] += 1
        waiting = waiting if averages else waiting | {equal[0]}
    return quotient, won, steps, drew


def separate_lists(q: Object) -> set[str]:
    """SEA-11: the lists that name no unions, and share their affiliation with another such list."""
    single = Counter(item.affiliation for item in q.options if not item.unions)
    return {item.id for item in q.options if not item.unions and single[item.affiliation] > 1}


def union_votes(q: Object, votes: list[int], version: int) -> Counter:
    """SEA-11: the votes of each union, from the ballots of each list."""
    unions, apart = Counter(), separate_lists(q) if version >= 3 else set()
    for item, ballots in zip(q.options, votes):
        parts = item.unions or [Object(name=item.name if item.id in apart else item.affiliation, parts=1)]
        for union in parts:
            unions[union.name] += Fraction(ballots * union.parts, sum(part.parts for part in parts))
    return unions


def reserve(rule: Object, lists: list[Object], means: list[Fraction], elected: list[list[str]]) -> None:
    """SEA-23: change who is elected from each list, until every reserved seat is filled or set aside."""
    due, aside = {x.category: x.seats for x in rule.get("reserved", ())}, Counter()
    by_votes = rule.get("reserved_to") != "oldest-candidate"
    for category, number in due.items():
        while True:
            inside = [[x for x in item.candidates if x.name in names] for item, names in zip(lists, elected)]
            have = Counter(x.get("category") for people in inside for x in people)
            if have[category] + aside[category] >= number:
                break
            loose = [
                [x for x in xs if have[x.get("category")] > due.get(x.get("category"), 0)] for xs in inside
            ]
            offers = []
            for i, item in enumerate(lists):
                waiting = [x for x in item.candidates[: item.free] if x.name not in elected[i]]
                able = [x for x in waiting if x.get("category") == category and item.votes[x.name] > 0]
                offers += [
                    (not loose[i], -item.votes[x.name] * by_votes, x.age_rank, i, x.name) for x in able[:1]
                ]
            foreign, _, _, taker, name = min(offers, default=(True, 0, 0, 0, None))
            if not foreign:
                elected[taker].remove(loose[taker][-1].name)
            elif have.total() + aside.total() == rule.seats:
                *_, giver = min(
                    (means[i] / len(inside[i]), means[i], -xs[-1].age_rank, i)
                    for i, xs in enumerate(loose)
                    if xs
                )
                elected[giver].remove(loose[giver][-1].name)
            if offers:
                elected[taker] = [
                    x.name for x in lists[taker].candidates if x.name in (name, *elected[taker])
                ]
            else:
                aside[category] += 1


def seats(q: Object, found: Object, version: int, full: set[str], passes_on: bool) -> list[str]:
    """SEA-8, SEA-13 to SEA-15, SEA-19, SEA-27, SEA-29: add lists, steps and unions to what was found; who drew lots.

    `full` has the names of the full members, if these are the seats of their substitutes."""
    rule, lists, means = q.result, [], []
    for item, ballots, struck in zip(q.options, found.votes, found.struck or repeat([])):
        demoted = [x if 10 * x >= ballots else 0 for x in struck]
        behind = struck if rule.struck == "by-votes" and any(demoted) else demoted
        order = sorted(range(len(item.candidates)), key=lambda i: behind[i] if behind else 0)
        people = sorted((item.candidates[i] for i in order), key=lambda x: x.name in full)
        lists.append(Object(id=item.id, candidates=people, free=sum(x.name not in full for x in people)))
        lists[-1].limit = lists[-1].free if passes_on else len(people)
        lists[-1].votes = {x.name: ballots - times for x, times in zip(item.candidates, struck)}
        means.append((ballots - Fraction(sum(struck), len(order))) * found.quorum)
    quotient, won, found.steps, drew = allocate(rule, lists, means, sum(found.votes), found.lots)
    elected = [
        [x.name for x in item.candidates[: min(number, item.free)]] for item, number in zip(lists, won)
    ]
    if found.quorum:
        reserve(rule, lists, means, elected)
    found.lists = [
        Object(
            list=item.id,
            votes=found.votes[i],
            by_quotient=quotient[i],
            won=won[i],
            seats=len(elected[i]),
            elected=elected[i],
        )
        for i, item in enumerate(lists)
    ]
    if "bonus_seats" in rule:
        for filled, number in zip(found.lists, by_bonus(rule, means)):
            filled.by_bonus = number
    if "substitutes_per_seat" in rule:
        for item, filled in zip(q.options, found.lists):
            others = [x.name for x in item.candidates[filled.seats :]]
            filled.substitutes = others[: rule.substitutes_per_seat * filled.seats]
    found.unions = [
        {"union": name, "numerator": x.numerator, "denominator": x.denominator}
        for name, x in union_votes(q, found.votes, version).items()
    ]
    found.vacant = rule.seats - sum(map(len, elected))
    takers = [mean > 0 and number < item.free for item, number, mean in zip(lists, won, means)]
    kept = [number > item.free for item, number in zip(lists, won)]
    q.kept_seat = rule.incomplete == "second" and any(kept) and any(takers)  # for SEA-22
    return drew


def needed(rule: Object, **bases: int) -> int:
    """SEA-16: the fewest votes that have the majority. `bases` are those of `valid`, `voters` and `registered`."""
    share = ratio(rule.majority)
    return bases[rule.of] // 2 + 1 if share == Fraction(1, 2) else max(1, math.ceil(share * bases[rule.of]))


def winners(q: Object, found: Object, least: int) -> list[str]:
    """SEA-16, SEA-17: add the winners, and who was tied, to what was found; who drew lots."""
    rule = q.result
    votes = {
        name: v for name, v in zip(ids(q.options), found.votes) if name not in rule.get("abstentions", ())
    }
    able = [name for name, v in votes.items() if v >= least and found.quorum]
    ranked = sorted(able, key=lambda name: -votes[name])
    if rule.rule == "answer":
        alone = len(ranked) < 2 or votes[ranked[0]] > votes[ranked[1]]
        found.winners = ranked[:1] * alone
        return []
    return fill_seats(q, found, tiers({name: -votes[name] for name in able}))


def tiers(keys: dict[str, Any]) -> list[list[str]]:
    """The options grouped by equal keys, the lowest first, each group in the order of the ballot."""
    return [[name for name in keys if keys[name] == key] for key in sorted({*keys.values()})]


def fill_seats(q: Object, found: Object, order: list[list[str]]) -> list[str]:
    """SEA-17, SEA-24, RNK-9: add the winners from these tiers, and who was tied, to what was found; who drew lots."""
    drawn, found.vacant = q.result.tie_rule == ["lot"], q.result.seats
    ages = {item.id: [x.age_rank for x in item.candidates] for item in q.options}
    for tier in order:
        if q.result.get("none_of_the_above") in tier:
            break
        if 0 < found.vacant < len(tier):
            found.tied = tier
            if q.result.tie_rule == ["run-off"]:  # SEA-25
                break
            tier = by_lot(tier, found.lots) if drawn else sorted(tier, key=lambda name: min(ages[name]))
        found.winners += tier[: found.vacant]
        found.vacant = q.result.seats - len(found.winners)
    return found.tied * drawn


def table_of(q: Object, counts: Counter) -> list[list[int]]:
    """RNK: the pairwise table of a ranking, or the merit profiles of a judgment."""
    columns = range(len(q.result.get("grades", q.options)))
    return [[counts[q.id, name, j] for j in columns] for name in ids(q.options)]


def table_adds_up(q: Object, d: list[list[int]], valid: int) -> bool:
    """RNK-5."""
    if q.result.rule == "judgment":
        return all(sum(row) == valid for row in d)
    return all(d[i][j] + d[j][i] <= valid for i, j in product(range(len(d)), repeat=2))


def schulze(d: list[list[int]]) -> list[int]:
    """RNK-6: the number of each option's tier. The empty strength, of no path, is below all others."""
    options, tier = range(len(d)), {}
    p = [[(d[i][j], -d[j][i]) if d[i][j] > d[j][i] else () for j in options] for i in options]
    for via, i, j in product(options, repeat=3):
        p[i][j] = max(p[i][j], min(p[i][via], p[via][j]))
    for number in options:
        left = [i for i in options if i not in tier]
        tier |= {i: number for i in left if not any(p[j][i] > p[i][j] for j in left)}
    return [tier[i] for i in options]


def majority_values(profiles: list[list[int]], valid: int) -> list[tuple[int, ...]]:
    """RNK-8: each option's successive majority grades, without the rounds that cannot decide anything.

    Number an option's votes from 1, best first. They are taken away in the order of their distance from
    valid/2 + 3/4. Two options first differ at the first vote taken, or beside the end of a grade of either."""
    ends = [[*accumulate(row)] for row in profiles]
    deciding = {valid // 2 + 1, *(end + step for row in ends for end in row for step in (0, 1))}
    taken = sorted(deciding - {0, valid + 1}, key=lambda vote: abs(4 * vote - 2 * valid - 3))
    return [tuple(bisect_left(row, vote) for vote in taken) for row in ends]


def order_of(q: Object, table: list[list[int]], valid: int) -> list[list[str]]:
    """RNK-6 to RNK-8: the tiers of options, best first."""
    if q.result.rule == "judgment":
        keys = majority_values(table, valid)
    else:
        keys = schulze(table) if q.result.method == "schulze" else [-sum(row) for row in table]
    return tiers(dict(zip(ids(q.options), keys)))


def motion(q: Object, found: Object, least: int) -> str:
    """SEA-20: in words, whether a motion was adopted; nothing if the question is no motion."""
    sides = {
        word: side
        for side, words in enumerate(("no non against contre", "yes oui for pour"))
        for word in words.split()
    }
    adopting = q.result.get("adopting")
    answers = sorted(
        (int(x.id == adopting) if adopting else sides.get(" ".join(person(x.name)), -1), v, x.id)
        for x, v in zip(q.options, found.votes)
        if x.id not in q.result.get("abstentions", ()) and (adopting or x.name.casefold() != "abstention")
    )
    if q.result.rule != "answer" or [side for side, _, _ in answers] != [0, 1]:
        return ""
    (_, against, _), (_, votes, yes) = answers
    least = max(least, against + 1) if 2 * ratio(q.result.majority) < 1 else least
    if found.quorum and not votes + against:
        return "not adopted: nobody voted for or against"
    state = "adopted" if found.winners == [yes] else "rejected" if found.quorum else "undecided"
    return f"{state}: {votes} for, {against} against, {least} needed"


def is_of_seats(c: Object) -> bool:
    """MAN-17, SEA-21, SEA-22: whether a contest has lists, or only one question, under `seats`."""
    return [q.result.rule for q in c.questions] == ["seats"]


def elected(c: Object) -> set[str]:
    """SEA-19, SEA-22: the names of those who fill a seat of a contest that has been decided."""
    return {name for found in c.decided for item in found.lists for name in item.elected}


FULL = {"titulaire", "titulaires", "full"}
SUBSTITUTE = {word + plural for word in ("suppleant", "suppleante", "substitute") for plural in ("", "s")}


def named_for(c: Object) -> list[set[str]]:
    """MAN-18: the kinds of word that a contest's id or title has: none, FULL, SUBSTITUTE or both."""
    return [kind for kind in (FULL, SUBSTITUTE) if kind & {*person(f"{c.id} {c.title}")}]


def pairs(contests: list[Object]) -> dict[str, str]:
    """MAN-18: the id of the full members' contest by that of their substitutes', declared or not."""
    found = {c.id: c.substitutes_of for c in contests if "substitutes_of" in c}
    ignored = FULL | SUBSTITUTE | {"membre", "membres", "member", "members"}
    for fields in (("body", "college"), ("body", "college", "title")):
        groups, taken = {}, {*found, *found.values()}
        for c in [c for c in contests if is_of_seats(c) and c.id not in taken]:
            words = tuple(tuple(word for word in person(c[field]) if word not in ignored) for field in fields)
            groups.setdefault(words, []).append(c)
        for group in groups.values():
            full, others = ([c.id for c in group if named_for(c) == [kind]] for kind in (FULL, SUBSTITUTE))
            found |= {others[0]: full[0]} if len(full) == len(others) == 1 else {}
    return found


def audience(m: Object) -> dict[str, tuple[Fraction, Fraction]]:
    """SEA-21: share and weight of each union in a works council's first round; the weight is 0 below a tenth."""
    if m.get("round", 1) > 1 or m.get("regime", "fr-works-council") != "fr-works-council":
        return {}
    full, counted, votes = {*pairs(m.contests).values()}, [], Counter()
    for c in m.contests:
        of_lists = [place for place, q in enumerate(c.questions) if q.result.rule == "seats"]
        if len(of_lists) != 1:
            continue
        q, alone = c.questions[of_lists[0]], "substitutes_of" not in c and named_for(c) != [SUBSTITUTE]
        if "regime" in m:
            included = c.id in full or alone
        else:  # it is guessed
            included = is_of_seats(c) and q.result.quorum.numerator and (c.id in full or q.strike and alone)
        if included:
            counted.append((c, q))
            votes.update(union_votes(q, c.decided[of_lists[0]].votes, 3))
    if not (total := votes.total()) or any(c.withheld and q.options for c, q in counted):
        return {}
    representative = {name: v for name, v in votes.items() if 10 * v >= total}
    return {
        name: (v / total, v / sum(representative.values()) if name in representative else Fraction(0))
        for name, v in votes.items()
    }


def paper_hours_fit(paper: Object, grace_ends: int) -> bool:
    """PAP-1: whether paper comes after the last electronic ballot; only a station has hours of its own."""
    return grace_ends <= paper.opens <= paper.ends and (
        "station" in paper.channels or paper.opens == paper.ends
    )


def figures_add_up(q: Object, found: Object, envelopes: int) -> bool:
    """PAP-4: whether so many paper ballots can give these figures for a question."""
    valid = envelopes - found.blank - found.void
    return (
        len(found.votes) == len(q.options)
        and [*map(len, found.struck)] == [len(x.candidates) for x in q.options if q.strike]
        and max(found.votes) <= valid
        and q.least * valid <= sum(found.votes) <= q.most * valid
        and (q.least > 0 or found.blank == 0)
        and all(max(row) <= b and sum(row) <= (len(row) - 1) * b for row, b in zip(found.struck, found.votes))
    )


def paper_counts(c: Object, sheet: Object) -> Counter:
    """PAP-6: what a contest's paper ballots add to each counter. A void ballot counts as a blank one."""
    counts = Counter(weight=sheet.envelopes, ballots=sheet.envelopes)
    for q, found in zip(c.questions, sheet.questions):
        counts[q.id, "blank"] = found.blank + found.void
        for name, votes, row in zip(ids(q.options), found.votes, found.struck or repeat([])):
            counts.update({(q.id, name): votes} | {(q.id, name, i): times for i, times in enumerate(row)})
    return counts


def figures_of(q: Object, counts: Counter) -> dict[str, Any]:
    """RES-4: the blank votes, votes and strike-outs of a question."""
    return {
        "blank": counts[q.id, "blank"],
        "votes": [counts[q.id, x.id] for x in q.options],
        "struck": [[counts[q.id, x.id, i] for i in range(len(x.candidates))] for x in q.options if q.strike],
    }


# ---- The steps, in the order of «Record, verifying» --------------------------------------------------------


class Verifier:
    """One verification. What a step establishes becomes an attribute, which later steps need."""

    def __init__(
        self, record: Record, until: str, election: bytes, run: Callable = map, tell: Any = id
    ) -> None:
        """`run` is map, or that of a pool of processes: it computes powers, and nothing else. `tell` takes a line."""
        self.record, self.until, self.wanted, self.run, self.tell = record, until, election, run, tell
        self.cancelled = self.abandoned = ""  # the reason that was published
        self.minutes_digest = ""
        self.paper = []  # the paper acts; the last one counts
        self.unchecked = ""  # why, if something kept this program from judging
        self.findings, self.notes, self.announced, self.counted, self.election = [], [], {}, False, b""

    def verify(self) -> bool:
        """REC-6: whether the record reached the stage that was asked for, and no step has a finding."""
        for step in [member for member in vars(Verifier).values() if re.match("[0-9]", member.__doc__ or "")]:
            number, sentence = step.__doc__.split(". ", 1)
            if self.findings and int(number) < 5 or int(number) > 9 and not self.counted:
                break
            try:
                step(self)
                self.tell(f"ok        {step.__doc__}")
            except Refused as refusal:
                self.findings.append((*str(refusal).split(" ", 1), f"Not so: {sentence}"))
                self.tell(f"NOT SO    {step.__doc__} {refusal}")
            except (Exception, KeyboardInterrupt) as error:
                self.tell(f"left out  {step.__doc__}")
                if not self.findings:  # else it needs what an earlier step did not establish
                    kind = "" if isinstance(error, LaterFormat) else f"{type(error).__name__}: "
                    self.unchecked = f"{kind}{error}"
                    break
        return not self.findings and not self.unchecked

    def data(self, path: str, rule: str = "REC-2", limit: int = 2**26) -> bytes:
        check(path in self.files or path in self.record.left, f"{rule} {path} (missing, or no plain file)")
        data = self.record.read(path, limit + 1)
        check(len(data) <= limit, f"{'REC-2' if path.endswith('.json') else rule} {path} (too large)")
        return data

    def read(self, path: str, kind: str, missing: str = "REC-2") -> Object:
        bits = 0 if kind in ("seal", "manifest") else SETS[self.manifest.parameters]
        return parse(self.data(path, missing, LIMITS.get(kind, 2**20)), kind, bits, path)

    def derived(self, path: str, kind: str, rule: str, **values: Any) -> Object:
        """The document there, if it is of this election and has these values."""
        return same(self.read(path, kind), {"election": self.election, **values}, f"{rule} {path}")

    def below(self, *folders: str) -> list[str]:
        return sorted(path for path in self.files if path.startswith(folders))

    def known_format(self) -> None:
        """ANS-1: a later version of the manifest may come with other changes, so it is looked for before all else."""
        try:
            data = self.data("manifest.json", limit=LIMITS["manifest"])
        except Refused:  # reported in its turn
            return
        found = re.search(rb'"type": ?"evote/manifest",\s*"version": ?([1-9][0-9]{0,14})\s*[,}]', data)
        if found and (version := int(found[1])) > 1 and f"evote/manifest:{version}" not in OBJECTS:
            if self.wanted:  # then a replaced file shows in any format
                check(
                    sha(self.data("seal.json", limit=2**20)) == self.wanted,
                    "ACT-1 seal.json (of another election)",
                )
                try:
                    sealed = self.read("seal.json", "seal").manifest
                except Refused:  # a seal of a later format
                    sealed = None
                check(sealed in (None, sha(data)), "ACT-1 seal.json (manifest)")
            raise LaterFormat(f"the manifest has format version {version}: upgrade this verifier")

    def seal_and_files(self) -> None:
        """1. Seal, manifest and keys belong together."""
        self.files = self.record.names()
        self.notes += [f"left alone and not checked: {name}" for name in sorted(self.record.left)]
        self.known_format()
        seal = self.seal = self.read("seal.json", "seal")
        self.election = seal.sha
        check(self.wanted in (b"", seal.sha), f"ACT-1 seal.json (of election {seal.sha.hex()})")
        check(len(seal.supersedes) == bool(seal.reason), "ACT-1 seal.json (reason)")
        self.manifest = self.read("manifest.json", "manifest")
        self.keys = self.read("keys.json", "keys")
        same(seal, {"manifest": self.manifest.sha, "keys": self.keys.sha}, "ACT-1 seal.json")
        names = {"log_key": "", "reference_key": "/reference", "register_key": "/register"}
        self.seal_keys = [note_key(seal[field], 1, f"BRD-5 {field}") for field in names]
        for key, name in zip(self.seal_keys, names.values()):
            check(key.name == self.manifest.origin + name, f"ACT-1 seal.json (name of {key.name})")
        check(distinct(key.public for key in self.seal_keys), "ACT-1 seal.json (one key twice)")
        if "issuer" in self.manifest:
            issuer = note_key(self.manifest.issuer, 1, "ELG-4 issuer")
            check(
                all(issuer.public != key.public for key in self.seal_keys),
                "ELG-4 issuer (a key of the service)",
            )
        self.notes += [f"replaces election {old.hex()}: {seal.reason}" for old in seal.supersedes]

    def joiners(self, people: list[Object]) -> None:
        """ENC-4: joiners need version 6, and are never all that tells two titles apart."""
        m = self.manifest
        titled = [m, *m.contests, *self.questions, *people, *(x for q in self.questions for x in q.options)]
        titled += [section for c in m.contests for section in c.sections]
        fields = ("event", "title", "body", "college", "affiliation")
        titles = {item[field] for item in titled for field in fields if field in item}
        titles |= {item.name for item in titled if "name" in item and "options" not in item}
        for q in self.questions:
            titles |= {*q.get("details", ()), *(q.result.grades if q.result.rule == "judgment" else ())}
        plain = {re.sub("[\u200c\u200d]", "", title) for title in titles}
        check(m.version >= 6 or plain == titles, "ENC-5 manifest.json (needs version 6)")
        check(len(plain) == len(titles), "MAN-26 manifest.json")

    def manifest_rules(self) -> None:
        """2. The manifest keeps its rules."""
        m, hours, units = self.manifest, self.manifest.timetable, self.manifest.counting.units
        self.contests, self.units = {c.id: c for c in m.contests}, {u.id: u for u in units}
        self.members = [member for group in m.policy.groups for member in group.members]
        for c in m.contests:
            c.version, c.questions = 1 if c.ballot == "list" else 2, questions(c)
            check(c.version <= m.version, f"ENC-5 {c.id} (questions in version 1)")
            check(m.version >= 5 or not {"quorum", "quorum_of"} & c.keys(), f"ENC-5 {c.id} (needs version 5)")
        self.questions = [q for c in m.contests for q in c.questions]
        people = [x for q in self.questions for item in q.options for x in item.candidates]
        for item in [m, *m.contests, *self.questions, *people, *(q.result for q in self.questions)]:
            later = OPTIONAL & item.keys() or item.get("options") == [] or item.get("of") == "voters"
            later = later or item.get("rule") in PREFERENTIAL
            check(m.version >= 3 or not later, "ENC-5 manifest.json (needs version 3)")
            later = OPTIONAL_4 & item.keys() or item.get("tie_rule") == ["run-off"]
            check(m.version >= 4 or not later, "ENC-5 manifest.json (needs version 4)")
            check(m.version >= 6 or not OPTIONAL_6 & item.keys(), "ENC-5 manifest.json (needs version 6)")
            check(m.version >= 7 or not OPTIONAL_7 & item.keys(), "ENC-5 manifest.json (needs version 7)")
            check(m.version >= 8 or not needs_version_8(item), "ENC-5 manifest.json (needs version 8)")
            check_thresholds(item, m.version)
        self.joiners(people)
        check(m.version >= 5 or not OPTIONAL_5 & m.keys(), "ENC-5 manifest.json (needs version 5)")
        check((m.eligibility == "letters") == ("issuer" in m), "ELG-4 eligibility")
        if "issuer" in m:
            self.issuer = note_key(m.issuer, 1, "ELG-4 issuer")
            check(re.fullmatch(".+/issuer", self.issuer.name), "ELG-4 issuer (name)")
            self.notes.append(
                "voters have credentials; their signatures are in the committee's list, not in the record"
            )
        self.professions = {
            (p.file, p.digest) for q in self.questions for x in q.options for p in x.professions
        }
        self.professions |= {
            (q.attachment.file, q.attachment.digest) for q in self.questions if "attachment" in q
        }
        check(
            distinct(
                ids(m.contests),
                ids(units),
                ids(m.policy.groups),
                ids(self.members),
                m.languages,
                [file for file, _ in self.professions],
            ),
            "MAN-1 manifest",
        )
        check(hours.opens < hours.closes <= hours.grace_ends <= hours.closes + 1800, "MAN-2 timetable")
        times = [hours.opens, *m.publication.times, hours.closes]
        check(all(a < b for a, b in pairwise(times)), "MAN-3 publication")
        check([roll.unit for roll in m.roll] == [*self.units], "MAN-12 roll")
        check(all(can_weigh(roll.voters, roll.weight) for roll in m.roll), "MAN-12 roll")
        reserved = "drill-contribution|drill-shares|checked|destroyed|sign-.*"
        for unit, roll in zip(units, m.roll):
            check(unit.contest in self.contests and not re.fullmatch(reserved, unit.id), f"MAN-4 {unit.id}")
            unit.voters, unit.sharing = roll.voters, sharing(roll, f"MAN-12 {unit.id}")
            most = min(roll.weight, roll.weight - roll.voters + 1)  # as every other voter has 1 or more
            unit.weights = unit.sharing if m.version > 1 else range(1, most + 1)  # BAL-3, WGT-2
            few = 0 < roll.voters < 5 or len(unit.sharing) > 1 and min(unit.sharing.values()) < 5
            seen = f"{unit.id}: so few voters, or with one weight, that all see whether they voted, and perhaps how"
            unsealed = m.version == 1 and roll.weight > roll.voters
            self.notes += [seen] * few + [f"{unit.id}: nothing says how many have which weight"] * unsealed
        check(m.parameters != "toy-512" or m.mode == "TEST", "MAN-11 manifest")
        weak = {"toy-512": "toy-512 protects nothing", "evote-2048": "evote-2048 is for use until 2030"}
        self.notes += ["this is a test election, which binds nobody"] * (m.mode == "TEST")
        self.notes += [told for name, told in weak.items() if name == m.parameters]
        self.notes += [f"sums of {m.counting.minimum} ballots may be opened"] * (m.counting.minimum < 5)

    def contest_rules(self) -> None:
        """2. Its contests keep theirs."""
        for c in self.manifest.contests:
            sections = ids(c.sections)
            check(distinct(sections), f"MAN-1 {c.id}")
            c.units = [unit for unit in self.units.values() if unit.contest == c.id]
            check(sorted(x for unit in c.units for x in unit.sections) == sorted(sections), f"MAN-4 {c.id}")
            check(all(u.merge_into in {"", *ids(c.units)} - {u.id} for u in c.units), f"MAN-5 {c.id}")
            check(len(c.units) == 1 or [u.merge_into for u in c.units].count("") < 2, f"MAN-5 {c.id}")
            rolls = [roll for roll in self.manifest.roll if self.units[roll.unit].contest == c.id]
            c.voters, c.weight = sum(roll.voters for roll in rolls), sum(roll.weight for roll in rolls)
            check(c.weight <= MAX, f"MAN-12 {c.id}")
            if self.manifest.version > 1 and not c.accept_small:
                minimum = self.manifest.counting.minimum
                rare = any(len(u.sharing) > 1 and min(u.sharing.values()) < minimum for u in c.units)
                check(not rare, f"WGT-1 {c.id}")
                check(len(c.units) == 1 or not any(0 < u.voters < minimum for u in c.units), f"WGT-7 {c.id}")
                check(minimum >= 5 or self.manifest.mode == "TEST", f"WGT-8 {c.id}")
            c.b, room = (
                max(1, c.weight.bit_length()),
                SETS[self.manifest.parameters] // 2 - 2,
            )  # PAR-4: M = 2^b
            check(c.version == 2 or c.b * (len(c.lists) + 1) <= room, f"MAN-6 {c.id}")
            check(distinct(ids(c.questions)), f"QST-1 {c.id}")
            is_valid = "quorum" in c and (0 < ratio(c.quorum) <= 1 or "minimum" in c.quorum)
            check(is_valid or not {"quorum", "quorum_of"} & c.keys(), f"QST-14 {c.id}")
            for q in c.questions:
                self.question_rules(c, q, room)
                self.option_rules(c, q)
            c.plan = plan(c, room)
        named = Counter(c.get("substitutes_of") for c in self.manifest.contests)
        for c in [c for c in self.manifest.contests if "substitutes_of" in c]:
            full = self.contests.get(c.substitutes_of)
            check(
                full
                and "substitutes_of" not in full
                and named[full.id] == 1
                and is_of_seats(c)
                and is_of_seats(full),
                f"MAN-17 {c.id}",
            )
            here, there = (
                Counter(p.name for x in one.questions[0].options for p in x.candidates) for one in (c, full)
            )
            check(all(here[name] == there[name] == 1 for name in here & there), f"MAN-17 {c.id}")
            check(
                all("substitutes_per_seat" not in x.questions[0].result for x in (c, full)), f"MAN-24 {c.id}"
            )
        for c in [c for c in self.manifest.contests if "passes_on" in c]:
            check("substitutes_of" in c and c.questions[0].result.incomplete == "second", f"MAN-27 {c.id}")

    def question_rules(self, c: Object, q: Object, room: int) -> None:
        """QST-1 to QST-5, QST-7, QST-9 to QST-12 and RNK-1, which a contest of lists keeps by itself."""
        rule, size = q.result, len(q.options)
        if needs_version_8(rule):
            has_substitutes = any(x.get("substitutes_of") == c.id for x in self.manifest.contests)
            check_list_rules(q, "substitutes_of" in c or has_substitutes)
        if size and rule.rule in PREFERENTIAL:
            fits = size >= max(2, rule.seats) and q.least == q.most == 1 and q.blank
            check(fits and distinct(rule.get("grades", ())), f"RNK-1 {q.name}")
        check(q.least <= q.most <= max(1, size) and len(q.name) <= 95, f"QST-1 {q.name}")
        check(
            size or len(c.questions) == 1 and "seats" in rule and q.blank,
            f"QST-9 {q.name}",
        )
        apart = rule.get("abstentions")
        check(
            not apart or apart == [x for x in ids(q.options) if x in apart] and len(apart) < size,
            f"QST-10 {q.name}",
        )
        sides = set(ids(q.options)) - set(apart or ())
        check("adopting" not in rule or rule.adopting in sides and len(sides) == 2, f"QST-15 {q.name}")
        reserved, people = rule.get("reserved", []), [x.candidates for x in q.options]
        categories = [x.category for x in reserved]
        check(all(x.get("category") in (None, *categories) for xs in people for x in xs), f"QST-11 {q.name}")
        check(
            not reserved
            or distinct(categories, *([x.name for x in xs] for xs in people))
            and sum(x.seats for x in reserved) <= rule.seats
            and q.strike
            and "oldest-candidate" in rule.tie_rule,
            f"QST-11 {q.name}",
        )
        check(reserved or "reserved_to" not in rule, f"QST-11 {q.name}")
        check(not q.strike or "substitutes_per_seat" not in rule, f"MAN-24 {q.name}")
        nobody, texts = rule.get("none_of_the_above"), {x.id for x in q.options if not x.candidates}
        check(not nobody or nobody in texts and size > 1, f"QST-12 {q.name}")
        check(q.least or not q.blank, f"QST-2 {q.name}")
        check(q.least < size or q.blank, f"QST-3 {q.name}")
        able = q.blank and rule.get("method") == "highest-average" and c.b * (size + 1) <= room
        check(q.strike == bool(rule.get("struck")) and (able or not q.strike), f"QST-4 {q.name}")
        revealing = q.strike or size and rule.rule == "ranking"
        check(not revealing or len(c.units) == 1 and c.weight == c.voters, f"QST-5 {q.name}")
        single = rule.rule in ("seats", "answer") or rule.get("grades")
        named = rule.rule == "seats" or "oldest-candidate" in rule.get("tie_rule", [])
        check(
            all(ratio(rule[name]) <= 1 for name in ("majority", "quorum") if name in rule)
            and (q.least == q.most == 1 or not single)
            and (texts <= {nobody} or not named)
            and (rule.rule != "answer" or 2 * ratio(rule.majority) >= 1 or self.manifest.version >= 3),
            f"QST-7 {q.name}",
        )

    def option_rules(self, c: Object, q: Object) -> None:
        """MAN-1, MAN-10, MAN-14, MAN-15: of the lists of a contest, or the options of a question."""
        names, ties = ids(q.options), q.result.get("tie_rule", ["lot"])
        ranks = [candidate.age_rank for item in q.options for candidate in item.candidates]
        check(distinct([*names, "blank"], ranks, ties), f"MAN-1 {q.name}")
        decisive = ("lot", "oldest-candidate", "youngest-candidate", "run-off")
        check(ties[-1] in decisive and "lot" not in ties[:-1], f"MAN-10 {q.name}")
        for drawing in q.drawing:
            self.drawing_rules(drawing, "lists", q.name, names, b"")
            check(drawing.order == names, f"MAN-14 {q.name}")
        needed = self.manifest.mode == "REAL" and q.result.rule == "seats" and len(names) > 1
        check(q.drawing or not needed, f"MAN-14 {q.name}")
        common = [item.unions for item in q.options if item.unions]
        parts = math.lcm(*(sum(union.parts for union in unions) for unions in common))
        check(
            all(len(unions) > 1 and distinct(union.name for union in unions) for unions in common)
            and parts * max(1, c.weight) <= MAX,
            f"MAN-15 {q.name}",
        )

    def drawing_rules(self, d: Object, purpose: str, contest: str, lists: list[str], election: bytes) -> None:
        """LOT-1 to LOT-5: this was to be drawn, and the secrets give this order. LOT-8: a note tells it."""
        about, origin, items = f"drawing of {contest}", self.manifest.origin, sorted(lists)
        same(
            d.subject,
            {
                "purpose": purpose,
                "origin": origin,
                "election": election or "",
                "contest": contest,
                "items": items,
            },
            f"LOT-1 {about}",
        )
        check(sorted(d.order) == items and (d.version == 2) == ("." in contest), f"LOT-1 {about}")
        by_hand, told = d.method == "by-hand", [f"{about} ({purpose}, {d.method}): {', '.join(d.order)}"]
        right = d.witnesses and distinct(d.witnesses) if by_hand else d.attempts and not d.witnesses
        check(right, f"LOT-5 {about}")
        for number, people in enumerate([attempt.participants for attempt in d.attempts], 1):
            check(all(a.name < b.name for a, b in pairwise(people)), f"LOT-2 {about}")
            context = H("drawing", election, be(number, 4), purpose, origin, contest, *items)
            secrets = [(p.name, secret.salt, secret.phrase) for p in people for secret in p.revealed]
            opened = [H("drawing-commitment", context, *secret) for secret in secrets]
            check(opened == [p.commitment for p in people if p.revealed], f"LOT-3 {about}")
            void = by_hand or number < len(d.attempts)
            check(void == (len(opened) < len(people)), f"LOT-3 {about}")
            commitments = [part for p in people for part in (p.name, p.commitment)]
            announced = H("drawing-commitments", context, *commitments)
            told.append(f"announced {announced.hex(' ', 2)}")
            told += [p.name + " DID NOT REVEAL" * (not p.revealed) for p in people]
        self.notes.append("; ".join([*told, *(f"seen by {witness}" for witness in d.witnesses)]))
        if not by_hand:
            self.announced[purpose] = [*self.announced.get(purpose, []), announced]
            together = H("drawing-announcements", *self.announced[purpose]).hex(" ", 2)
            self.notes += [f"with those before, announced {together}"] * (len(self.announced[purpose]) > 1)
            seed = H("drawing-seed", context, *(part for secret in secrets for part in secret))
            numbers = (int.from_bytes(H("drawing-number", seed, be(c, 4))) for c in count())
            for i in range(len(items) - 1, 0, -1):
                x = next(x for x in numbers if x < 2**256 - 2**256 % (i + 1)) % (i + 1)
                items[i], items[x] = items[x], items[i]
            check(items == d.order, f"LOT-4 {about}")

    def paper_rules(self) -> None:
        """2. Paper votes, if allowed, come last and can be counted by hand."""
        m = self.manifest
        if "paper" not in m:
            return
        check(m.paper.channels in (["station"], ["post"], ["station", "post"]), "PAP-1 channels")
        check(paper_hours_fit(m.paper, m.timetable.grace_ends), "PAP-1 hours")
        for c in m.contests:
            check(c.weight == c.voters, f"PAP-1 {c.id} (weights)")
            check(
                all(q.result.rule not in PREFERENTIAL for q in c.questions), f"PAP-1 {c.id} (kind of ballot)"
            )
            check(c.accept_small or not c.questions[0].options, f"PAP-1 {c.id} (accept_small)")

    def policy_rules(self) -> None:
        """2. So do those who hold the key, and the witnesses."""
        m, policy, members = self.manifest, self.manifest.policy, self.members
        for group in policy.groups:
            group.size = len({member.index for member in group.members})
            held = sorted(member.index for member in group.members if member.role != "substitute")
            check(held == [*range(1, group.size + 1)] and group.threshold <= group.size, f"MAN-7 {group.id}")
        roles = Counter(member.role for member in members)
        presidents, secretaries = (
            {person(x.name) for x in members if x.role == role} for role in ("president", "secretary")
        )
        holds = {
            "president-holds": presidents,
            "secretary-holds": secretaries - presidents,
            "delegates-two-thirds": 3 * roles["delegate"] >= 2 * (len(members) - roles["substitute"]),
            "two-at-most": max(Counter(person(member.name) for member in members).values()) <= 2,
            "one-in-a-quorum": all(
                distinct(who for who, _ in {(person(x.name), x.index) for x in g.members})
                for g in policy.groups
                if g.threshold > 1
            ),
            "no-technician": not roles["technician"],
        }
        for rule in policy.shape_rules:
            check(holds[rule], f"MAN-8 {rule}")
        common = any(2 * group.threshold > group.size for group in policy.groups)
        check(policy.accept_disjoint_quorums or common, "MAN-9 policy")
        self.witnesses = [note_key(witness.key, 4, f"MAN-13 {witness.key}") for witness in m.witnesses]
        names = [m.origin, *(key.name for key in self.witnesses)]
        check(distinct(names, [key.public for key in self.witnesses]), "MAN-13 witnesses")
        address = r"https?://([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]{0,4})?(/[!-~]*)?"
        for url in [witness.url for witness in m.witnesses if witness.url]:
            found = re.fullmatch(address, url)
            port = int((found[2] or ":1")[1:]) if found else MAX
            check(port < 65536 and not re.search(r"[?#@\\]", url), f"MAN-13 {url}")
        number = len(m.witnesses)
        check(number < 2 * m.witness_quorum <= 2 * number or number == m.witness_quorum == 0, "MAN-13 quorum")

    def key(self) -> None:
        """3. The key is dealt by the policy."""
        keys, m, n = self.keys, self.manifest, int.from_bytes(self.keys.modulus)
        check(keys.mode == m.mode, "KEY-14 keys.json")
        dealt, policy = (
            [(g.id, g.threshold, g.size, [(t.index, t.id, t.name, t.role) for t in g[who]]) for g in groups]
            for groups, who in ((keys.groups, "trustees"), (m.policy.groups, "members"))
        )
        check(dealt == policy and keys.parameters == m.parameters, "KEY-8 keys.json")
        self.bits, self.trustees = SETS[m.parameters], {t.id: t for g in keys.groups for t in g.trustees}
        public = [trustee.key for trustee in self.trustees.values()]
        check(distinct(public) and all(map(usable, public)), "KEY-7 signing keys")
        reduced = keys.share_bits == self.bits and keys.ceremony == "dealer"
        integers = keys.share_bits == self.bits + 320 and (keys.ceremony != "dealer" or len(keys.groups) > 1)
        check(reduced or integers, "KEY-7 keys.json")
        leaking = [group for group in m.policy.groups if 1 < group.threshold < group.size]
        if reduced and len(keys.groups) > 1 and leaking:  # KEY-15
            group = min(leaking, key=lambda group: group.threshold)
            self.notes.append(
                "This key was dealt by an earlier release. Trustees who are no quorum, such as "
                f"{group.threshold + 1} of the group '{group.name}', may be able to read every ballot. "
                "They cannot change the count. SECURITY.md says what to do."
            )
        check(n % 2 and n.bit_length() == self.bits == 8 * len(keys.modulus), "MOD-1 modulus")
        self.n, self.nn, self.delta = n, n * n, math.factorial(max(group.size for group in keys.groups))
        self.H2 = pow(hash_to_unit(n, "h", 0), 4 * n, self.nn)  # KEY-1: H²
        self.v = pow(hash_to_unit(n, "v", 0), 2 * self.delta, n)  # KEY-2
        self.verification = {}  # KEY-4: v_{g,i} of every position (g, i), in order
        for g, group in enumerate(keys.groups, 1):
            a = group.commitments
            check(
                len(a) == group.threshold and self.invertible(*a) and all(x * x % n != 1 for x in a),
                f"KEY-7 commitments of {group.id}",
            )
            for i in range(1, group.size + 1):
                self.verification[g, i] = math.prod(pow(x, i**k, n) for k, x in enumerate(a)) % n
            for trustee in group.trustees:
                trustee.position = g, trustee.index

    def invertible(self, *numbers: int) -> bool:
        """PAR-3: whether these are units modulo n."""
        return all(0 < x < self.n and math.gcd(x, self.n) == 1 for x in numbers)

    def modulus(self) -> None:
        """3. The modulus has two prime factors, both 3 modulo 4, and gcd(n, φ(n)) = 1."""
        n, roots, squares = self.n, self.keys.certificate.roots, self.keys.certificate.square_roots
        for k in range(2, self.bits // 20 + 1):
            root = 0  # the greatest with root^k ≤ n, bit by bit
            for bit in reversed(range(self.bits // k + 1)):
                root += (root + 2**bit) ** k <= n and 2**bit
            check(root**k != n, "MOD-3 modulus")
        y = next(y for y in (hash_to_unit(n, "prime", i) for i in count()) if jacobi(y, n) == -1)
        check(pow(y, (n - 1) // 2, n) != n - 1, "MOD-2 modulus")
        check(all(n % factor for factor in range(3, 2**20, 2)), "MOD-4 modulus")
        check((len(roots), len(squares)) == (8, 128), "MOD-5 certificate")
        check(self.invertible(*roots, *squares), "MOD-6 certificate")
        for i, power in enumerate(self.run(pow, roots, repeat(n), repeat(n)), 1):
            check(power == hash_to_unit(n, "gcd", i), f"MOD-7 root {i}")
        values = (y for y in (hash_to_unit(n, "blum", i) for i in count()) if jacobi(y, n) == 1)
        for j, (root, y) in enumerate(zip(squares, values), 1):
            check(root * root % n in (y, n - y), f"MOD-8 square root {j}")

    def commitments(self) -> None:
        """3. What is shared takes n-th roots of v."""
        secret = math.prod(group.commitments[0] for group in self.keys.groups)
        check(pow(secret, self.n, self.n) == self.v, "KEY-6 keys.json")

    def circle(self) -> None:
        """3. All who made the key without a dealer have signed for it."""
        if self.keys.ceremony == "dealer":
            check("circle" not in self.seal, "ACT-1 seal.json (binds a circle, but a dealer made the key)")
            return
        circle, at = self.read("circle.json", "circle"), "DKG-9 circle.json"
        check(self.seal.get("circle", circle.sha) == circle.sha, "ACT-1 circle.json (not the sealed one)")
        people, holders = circle.participants, {t.key: (t.id, t.name) for t in self.trustees.values()}
        check(circle["keys"] == self.keys.sha and (circle.accepts_unreviewed or self.keys.mode == "TEST"), at)
        check(any(p.trustee for p in people) and distinct([p.key for p in people]), at)
        check(
            all(holders.get(p.key, ("", p.name)) == (p.trustee, p.name) and usable(p.key) for p in people), at
        )
        observers = [p.name for p in people if not p.trustee]
        check(
            distinct(p.name.casefold() for p in people)
            and not {*observers} & {x for _, x in holders.values()},
            at,
        )
        named = [part for p in people for part in (p.name, p.trustee, p.key)]
        message = H(
            "circle-joined", circle.attempt, self.keys.sha, bytes([circle.accepts_unreviewed]), *named
        )
        check(all(signed(p.key, message, p.signature) for p in people), at)
        check(sorted(p.trustee for p in (*people, *circle.absent) if p.trustee) == sorted(self.trustees), at)
        for one in circle.absent:
            check(signed(self.trustees[one.trustee].key, H("circle-absent", one.trustee), one.signature), at)
        kinds = {
            "trustees who took part": [p.name for p in people if p.trustee],
            "observers": observers,
            "absent trustees": [self.trustees[one.trustee].name for one in circle.absent],
        }
        told = "; ".join(f"{kind}: {', '.join(names) or 'none'}" for kind, names in kinds.items())
        self.notes.append(f"key made by a circle, they state; {told}")
        unbound = "the seal does not bind circle.json: its observers may have been changed since"
        self.notes += [unbound] * ("circle" not in self.seal)

    def drill(self) -> None:
        """4. The key opens with every required quorum."""
        drill, keys, n, at = self.read("drill.json", "drill"), self.keys.sha, self.n, "drill.json"
        positions = list(self.verification)
        check(drill.sha == self.seal.drill, f"ACT-1 {at}")
        given = [(part["keys"], part.group, part.member) for part in drill.contributions]
        check(given == [(keys, *place) for place in positions] and drill["keys"] == keys, f"DRL-1 {at}")
        seed = H("drill-values", keys, *(part.value for part in drill.contributions))  # DRL-2
        given = [(part["keys"], part.seed, part.group, part.member) for part in drill.shares]
        check(given == [(keys, seed, *place) for place in positions], f"DRL-3 {at}")
        values = [hash_to_unit(n, seed, k) for k in range(1, 49)]
        for place, part in zip(positions, drill.shares):
            for k, (x, proof) in enumerate(zip(values, part["values"]), 1):
                context = [keys, be(k, 4), be(x, self.bits // 8)]
                self.share_rules("drill", context, x, place, proof, f"{at}, position {place}, value {k}")
        check(self.invertible(*drill.roots), f"DRL-4 {at}")
        check([*self.run(pow, drill.roots, repeat(n), repeat(n))] == values, f"DRL-4 {at}")
        targets = [pow(root, 4 * self.delta**2, n) for root in drill.roots]
        base = [(g, i) for g, group in enumerate(self.keys.groups, 1) for i in range(1, group.threshold + 1)]
        swaps = [(old, new) for old in base for new in positions if new not in base and new[0] == old[0]]
        for quorum in [base, *([new if place == old else place for place in base] for old, new in swaps)]:
            opened = [1] * 48
            for g, i in quorum:
                rest = [j for h, j in quorum if h == g and j != i]
                factor = self.delta * math.prod(rest) // math.prod(j - i for j in rest)  # SHR-6: λ_{g,i}
                shares = drill.shares[positions.index((g, i))]["values"]
                opened = [x * pow(part.share, 2 * factor, n) % n for x, part in zip(opened, shares)]
            check(opened == targets, f"DRL-5 quorum {quorum}")

    def share_rules(self, domain: str, context: list, x: int, place: tuple, proof: Object, at: str) -> None:
        """DEC-1 to DEC-4: the share of x is made with the key share that the key record commits to."""
        n, key, share, z = self.n, self.verification[place], proof.share, proof.response
        t1, t2 = proof.value_commitment, proof.key_commitment
        check(len(z) == (self.keys.share_bits + KAPPA + SIGMA) // 8 + 1, f"PAR-3 {at}")
        z = int.from_bytes(z)
        check(
            self.invertible(share, t1, t2) and z < 2 ** (self.keys.share_bits + KAPPA + SIGMA + 1),
            f"DEC-1 {at}",
        )
        check(2 * share < n, f"DEC-2 {at}")
        numbers = [be(number, self.bits // 8) for number in (key, share, t1, t2)]
        e = int.from_bytes(H(domain, *context, *(be(i, 4) for i in place), *numbers))
        exponents = [8 * self.delta * z, 2 * z, 2 * e, e]
        xz, vz, share_e, key_e = self.run(pow, [x, self.v, share, key], exponents, repeat(n))
        check(agree(xz, (t1 * share_e) ** 2 % n, n), f"DEC-3 {at}")
        check(agree(vz, (t2 * key_e) ** 2 % n, n), f"DEC-4 {at}")

    def log(self) -> None:
        """5. The log is whole and signed."""
        size, root, cosigned = self.checkpoint("checkpoint", "REC-2")
        if self.witnesses and self.until in ("sealed", "open"):
            self.notes.append(
                f"{cosigned} witnesses have cosigned this log, {self.manifest.witness_quorum} are needed"
            )
        entries, leaves, expected, level = [], [], set(), 0
        for start in range(0, size, 256):
            name = tile_name(start // 256, min(256, size - start))
            path = f"tile/entries/{name}"
            expected |= {path, f"ballots/{name}"}
            for line in framed(self.data(path, "BRD-11"), 2, min(256, size - start), f"BRD-11 {path}"):
                entry = re.fullmatch("evote/([a-z]+)/v1 (.{43})\n", line.decode(errors="replace"))
                digest = entry and entry[1] in ["ballot", *FILES] and decode64(entry[2] + "=", b"-_")
                check(digest, f"BRD-8 entry {len(entries)}")
                entries.append((entry[1], digest))
                leaves.append(sha(b"\0" + line))
        first = "( amend| event)*($| paper)" * ("paper" in self.manifest)  # before anything of the count
        order = (
            "( seal( amend| event)*( open( ballot| amend| event)*"
            f"( close{first}( paper| sum| share| result| amend| event)*( end)?)?)?)?"
        )
        check(re.fullmatch(order, "".join(f" {kind}" for kind, _ in entries)), "BRD-9 log")
        hashes = leaves
        while hashes:
            parts = [hashes[start : start + 256] for start in range(0, len(hashes), 256)]
            for number, part in enumerate(parts):
                path = f"tile/{level}/{tile_name(number, len(part))}"
                expected.add(path)
                check(self.data(path, "BRD-10") == b"".join(part), f"BRD-10 {path}")
            hashes, level = [merkle(part) for part in parts if len(part) == 256], level + 1
        check(merkle(leaves) == root, "BRD-13 checkpoint")
        for path in self.below("tile/", "ballots/"):
            check(path in expected, f"BRD-14 {path}")
        self.entries, self.leaves = entries, leaves
        self.place = {kind: place for place, (kind, _) in enumerate(entries)}  # the last one of each kind
        self.counted = self.until == "end" and "end" in self.place

    def checkpoint(self, path: str, rule: str) -> tuple[int, bytes, int]:
        """BRD-4, BRD-6, BRD-7, WIT-3: size and root that the log's key signed, and how many witnesses did."""
        data, log, signers = self.data(path, rule, 131072), self.seal_keys[0], []
        note = re.fullmatch(NOTE, data.decode(errors="replace"))
        check(note and note[0].encode() == data, f"BRD-4 {path}")
        for line in note[2].split("\n")[:-1]:
            name, blob = line.split(" ")[1], decode64(line.split(" ")[2])
            check(re.fullmatch(NAME, name) and len(blob) > 4, f"BRD-4 {path}")
            for key in [key for key in [log, *self.witnesses] if (key.name, key.id) == (name, blob[:4])]:
                rule, text, signature = "BRD-6", note[1], blob[4:]
                if key is not log:
                    rule, time, signature = "WIT-3", int.from_bytes(blob[4:12]), blob[12:]
                    text = f"cosignature/v1\ntime {time}\n{text}" if 0 < time < 2**63 else ""
                check(signed(key.public, text.encode(), signature) and key not in signers, f"{rule} {path}")
                signers.append(key)
        check(log in signers, f"BRD-6 {path}")
        text = re.fullmatch("(.+)\n(0|[1-9][0-9]{0,15})\n(.+)\n", note[1])
        check(text and text[1] == log.name and int(text[2]) <= MAX, f"BRD-7 {path}")
        size, root = int(text[2]), decode64(text[3])
        check(len(root) == 32 and (size or root == merkle([])), f"BRD-7 {path}")
        return size, root, len(signers) - 1

    def ballots(self) -> None:
        """6. Every ballot holds a lawful answer, and no two are alike."""
        boxes, seen = {unit: Object(sharing=Counter(), products={}) for unit in self.units}, set()
        for start in range(0, len(self.entries), 256):
            part = self.entries[start : start + 256]
            path = f"ballots/{tile_name(start // 256, len(part))}"
            bundle = framed(self.data(path, "BRD-12", 2**29), 4, len(part), f"BRD-12 {path}")
            for place, (kind, digest), data in zip(count(start), part, bundle):
                right = 0 < len(data) <= 2**20 and sha(data) == digest if kind == "ballot" else not data
                check(right, f"BRD-12 entry {place}")
                if data:
                    ballot = parse(data, "ballot", self.bits, f"ballot {place}")
                    self.ballot_rules(ballot, f"ballot {place}", seen)
                    box = boxes[ballot.unit]  # SUM-1
                    box.sharing[ballot.weight] += 1
                    for k, c in enumerate(ballot.ciphertexts, 1):
                        box.products[k] = box.products.get(k, 1) * pow(c, ballot.weight, self.nn) % self.nn
        for box in boxes.values():
            box.ballots = sum(box.sharing.values())
            box.weight = sum(weight * number for weight, number in box.sharing.items())
        self.boxes = boxes

    def ballot_rules(self, ballot: Object, at: str, seen: set[int]) -> None:
        """BAL-2 to BAL-4, SEL-1 to SEL-4."""
        contest, unit, n, nn = self.contests.get(ballot.contest), self.units.get(ballot.unit), self.n, self.nn
        check(ballot.election == self.election, f"BAL-2 {at}")
        check(
            contest
            and unit in contest.units
            and ballot.weight in unit.weights
            and ballot.version == contest.version
            and contest.questions[0].options,
            f"BAL-3 {at}",
        )
        c = ballot.ciphertexts = ballot.get("ciphertexts") or [ballot.ciphertext]
        a, e, z = ballot.proof.a, ballot.proof.e, ballot.proof.z
        forms = [form for clause in contest.plan.clauses for form in clause]
        check(len(c) == contest.plan.ciphertexts and len(a) == len(e) == len(z) == len(forms), f"SEL-1 {at}")
        check(
            all(0 < x < nn and math.gcd(x, n) == 1 for x in [*c, *a])
            and all(x < 2 ** (self.bits // 2 + KAPPA + SIGMA) for x in z),
            f"SEL-2 {at}",
        )
        check(c[0] ** 2 % nn not in seen, f"BAL-4 {at}")
        seen.add(c[0] ** 2 % nn)
        items = [
            self.election,
            contest.id,
            unit.id,
            be(ballot.weight, 8),
            be(len(forms), 4),
            be(contest.b, 4),
        ]
        items += [be(n, self.bits // 8), *(be(x, self.bits // 4) for x in [*c, *a])]
        challenge, parts = int.from_bytes(H("selection", *items)), iter(e)
        for clause in contest.plan.clauses:
            check(sum(islice(parts, len(clause))) % 2**KAPPA == challenge, f"SEL-3 {at}")
        bases = [self.encrypted(form, dict(enumerate(c, 1))) for form in forms]
        left, right = (self.run(pow, *powers, repeat(nn)) for powers in ((repeat(self.H2), z), (bases, e)))
        for x, y, commitment in zip(left, right, a):
            check(agree(x, (commitment * y) ** 2 % nn, nn), f"SEL-4 {at}")

    def encrypted(self, form: dict[int, int], c: dict[int, int]) -> int:
        """SEL, SUM-1: the ciphertext that a form stands for. c_0 is g, and g^x = 1 + xn."""
        return math.prod(pow(c[k], x, self.nn) if k else 1 + x * self.n for k, x in form.items()) % self.nn

    def acts(self) -> None:
        """7. Seal, amendments, opening, closing and paper acts are allowed, and signed unless a note denies it."""
        now, number, latest, seen = Object(self.manifest.timetable), 0, 0, set()
        now.software, now.suspended, keys = self.manifest.software, set(), list(self.seal_keys)
        now.paper = self.manifest.get("paper")
        self.by_bureau(self.seal, "seal")
        self.closing_times = []  # in force at each entry
        resealed = {"what": "resealed", "number": 0, "time": 0, "reason": self.seal.reason}
        self.taken, self.incidents = {}, [(resealed, [*self.contests]) for _ in self.seal.supersedes]
        for place, (kind, digest) in enumerate(self.entries):
            seen.add(kind)
            self.closing_times.append(now.closes)
            check(not self.cancelled or kind == "event", f"CAN-{1 if kind == 'amend' else 2} entry {place}")
            if kind in ("open", "close"):
                act, about = self.read(f"{kind}.json", kind), f"ACT-{2 if kind == 'open' else 3} {kind}.json"
                self.taken[self.by_bureau(act, kind)] = place
                message = statement(act, "register-act", "signatures", "register_signature")
                check(signed(self.seal_keys[2].public, message, act.register_signature), about)
                early = act.time < now[kind + "s"]
                same(act, {"election": self.election, "early": early}, about)
                check(not early or self.manifest.mode == "TEST", about)
                self.notes += [f"{kind}.json came before its hour"] * early
                check(act.time <= now.grace_ends if kind == "open" else act.time >= self.open.time, about)
                setattr(self, kind, act)
                self.last = min(act.time, now.grace_ends)
            elif kind == "paper" and now.paper:  # without it in the manifest, step 8 finds the file
                name = f"paper-{len(self.paper) + 1}"
                at = f"paper/{len(self.paper) + 1}.json"
                act = same(self.read(at, "paper", "PAP-3"), {"sha": digest}, f"PAP-3 {at}")
                self.taken[self.by_bureau(act, name)] = place
                self.paper_act(act, len(self.paper) + 1, now.paper, at)
                self.paper.append(act)
            elif kind == "amend":
                number += 1
                at = f"amendments/{number}.json"
                values = {"sha": digest, "election": self.election, "number": number}
                act = same(self.read(at, "amend", "ACT-7"), values, f"ACT-7 {at}")
                self.taken[self.by_bureau(act, f"amend-{number}")] = place
                what, concerned = act.change.what, self.amend(act, now, keys, seen, at)
                self.notes.append(
                    f"amendment {number}: {json.dumps(json.loads(act.data)['change'])}: {act.reason}"
                )
                incident = {"what": what, "number": number, "time": act.time, "reason": act.reason}
                self.incidents += [(incident, concerned)] * ("close" not in seen)
            if kind in ("amend", "close"):  # ACT-12
                self.notes += [f"{kind} states an earlier time than what was before"] * (act.time < latest)
                latest = act.time

    def amend(self, act: Object, now: Object, keys: list, seen: set[str], at: str) -> list[str]:
        """AMD, CAN-2: apply an amendment to the terms and keys in force; return the contests that it concerns."""
        change, what, concerned = act.change, act.change.what, [*self.contests]
        check(what != "cancel" or not {"share", "paper"} & seen, f"CAN-2 {at}")
        late = {"result"} if what in ("reference-key", "software", "cancel") else {"close"}
        check(not late & seen, f"AMD-4 {at}")
        if what == "reference-key":
            new = note_key(change.key, 1, f"ACT-7 {at}")
            fresh = not any(new.id == key.id or new.public == key.public for key in keys)
            check(fresh and new.name == keys[1].name, f"ACT-7 {at}")
            keys.append(new)
        elif what == "cancel":
            self.cancelled, self.counted = act.reason, False
        elif what == "hours" and act.version == 4 and "paper" not in change:
            check(
                "early_closing" in self.manifest
                and max(act.time, now.opens) < change.closes < now.closes
                and change.grace_ends - change.closes == now.grace_ends - now.closes,
                f"AMD-1 {at}",
            )
            now.closes, now.grace_ends = change.closes, change.grace_ends
        elif what == "hours":
            check(
                act.time < now.closes < change.closes <= change.grace_ends <= change.closes + 1800
                and now.grace_ends <= change.grace_ends,
                f"AMD-1 {at}",
            )
            now.closes, now.grace_ends = change.closes, change.grace_ends
            if "paper" in change:
                old, new = now.paper, change.paper
                check(old and old != new and old.channels == new.channels, f"AMD-1 {at}")
                check(old.opens <= new.opens and old.ends <= new.ends, f"AMD-1 {at}")
                now.paper = new
        elif what == "software":
            check(now.software != change.software, f"AMD-2 {at}")
            now.software = change.software
        else:
            able = [c for c in self.contests if (c in now.suspended) == (what == "resume")]
            concerned = change.contests or able
            check(concerned and concerned == [c for c in able if c in concerned], f"AMD-3 {at}")
            now.suspended ^= {*concerned}
        check(not now.paper or paper_hours_fit(now.paper, now.grace_ends), f"PAP-1 {at}")
        return concerned

    def paper_act(self, act: Object, number: int, paper: Object, at: str) -> None:
        """PAP-3, PAP-4: the act belongs to the closing, and its figures are consistent. `paper` is in force."""
        m, closing = self.manifest, statement(self.close, "act", "signatures")
        same(act, {"election": self.election, "closing": closing, "number": number}, f"PAP-3 {at}")
        check(bool(act.reason) == (number > 1), f"PAP-3 {at} (reason)")
        check(act.opened <= act.closed, f"PAP-3 {at} (hours)")
        check(
            m.mode == "TEST" or act.time >= max(paper.ends, act.closed, self.close.time), f"PAP-3 {at} (time)"
        )
        contests = [c for c in m.contests if c.questions[0].options]
        check([sheet.contest for sheet in act.contests] == ids(contests), f"PAP-4 {at} (contests)")
        for c, sheet in zip(contests, act.contests):
            about, signatures = f"PAP-4 {at}, {c.id}", sheet.station + sheet.post
            check("station" in paper.channels or not sheet.station, f"{about} (no station)")
            check("post" in paper.channels or not sheet.post + sheet.set_aside, f"{about} (no postal votes)")
            check(("represented" in sheet) == ("proxy_limit" in m), f"{about} (represented)")
            check(sheet.get("represented", 0) <= signatures, f"{about} (represented)")
            check(len(sheet.questions) == len(c.questions), f"{about} (questions)")
            for q, found in zip(c.questions, sheet.questions):
                check(figures_add_up(q, found, sheet.envelopes), f"{about} (figures of {q.id})")
            online = sum(mark.voters for mark in self.close.marks if mark.unit in ids(c.units))
            usual = sheet.envelopes == signatures <= c.voters - online
            check(usual or sheet.note.strip(" "), f"{about} (a difference without a note)")

    def by_bureau(self, act: Object, name: str) -> str:
        """ACT-8: a lawful quorum signed; in a test, or nobody. ACT-11: how an event takes this act back."""
        signers, message = [s.trustee for s in act.signatures], statement(act, "act", "signatures")
        check(signers == sorted({*signers} & self.trustees.keys()), f"ACT-8 {name} (who signed)")
        for trustee, signature in [(self.trustees[s.trustee], s.signature) for s in act.signatures]:
            check(signed(trustee.key, message, signature), f"ACT-8 {name} (signature of {trustee.id})")
        check(self.lawful(signers) or not signers and self.manifest.mode == "TEST", f"ACT-8 {name} (quorum)")
        self.notes += [f"nobody signed the act «{name}»"] * (not signers)
        return f"Act {name}, {message.hex()[:16]}."

    def lawful(self, trustees: Iterable[str]) -> bool:
        """RES-3: whether every group reaches its threshold; a delegate and the substitute count once."""
        groups = Counter(g for g, _ in {self.trustees[trustee].position for trustee in trustees})
        return all(groups[g] >= group.threshold for g, group in enumerate(self.keys.groups, 1))

    def closing(self) -> None:
        """7. What was closed is what the log has, and the turnout fits it."""
        if "close" not in self.place:
            for roll, box in zip(self.manifest.roll, self.boxes.values()):
                check(
                    on_roll(roll, box.ballots, box.weight, box.sharing),
                    f"ACT-4 {roll.unit} (more than the roll)",
                )
            return
        close, size, at = self.close, self.place.get("ballot", -1) + 1, "checkpoints/close"
        same(close.ballots, {"size": size, "root": merkle(self.leaves[:size])}, "ACT-10 close.json")
        check([mark.unit for mark in close.marks] == [*self.units], "ACT-3 marks")
        check(close.version == min(2, self.manifest.version), "ACT-3 close.json (version)")
        for mark, roll, box in zip(close.marks, self.manifest.roll, self.boxes.values()):
            marked = sharing(mark, f"ACT-3 marks of {mark.unit}")
            check(on_roll(roll, mark.voters, mark.weight, marked), f"ACT-3 marks of {mark.unit}")
            marks, ballots = (mark.voters, mark.weight), (box.ballots, box.weight)
            check(marks == ballots, f"ACT-4 {mark.unit} (number, weight: marks {marks}, ballots {ballots})")
            check(close.version == 1 or marked == box.sharing, f"WGT-3 {mark.unit}")
        check([turnout.contest for turnout in close.turnout] == [*self.contests], "ACT-9 turnout")
        for c, turnout in zip(self.manifest.contests, close.turnout):
            cells, limit, by_proxy = (
                turnout.cells,
                self.manifest.get("proxy_limit", 0),
                turnout.get("represented", 0),
            )
            c.cells, c.marks = cells, [mark for mark in close.marks if self.units[mark.unit] in c.units]
            hours = [self.open.time // 3600 * 3600, *(cell.end for cell in cells)]
            check(
                [cell.start for cell in cells] == hours[:-1]
                and all(a < b for a, b in pairwise(hours))
                and hours[-1] == self.last // 3600 * 3600 + 3600,
                f"ACT-9 {c.id} (hours)",
            )
            minimum = self.manifest.counting.minimum * (len(cells) > 1)
            check(all(cell.voters >= minimum for cell in cells), f"ACT-9 {c.id} (minimum)")
            voters = sum(mark.voters for mark in c.marks)
            check(sum(cell.voters for cell in cells) == voters, f"ACT-9 {c.id} (sum)")
            others = (
                sum(roll.voters for roll in self.manifest.roll if self.units[roll.unit] in c.units) - by_proxy
            )
            check(("represented" in turnout) == (limit > 0), f"PRX-4 {c.id} (field)")
            check(by_proxy <= min(voters, limit * others), f"PRX-4 {c.id} (number)")
        size = self.place["close"] + 1
        self.closed = {"closing_size": size, "closing_root": merkle(self.leaves[:size])}
        *state, cosigned = self.checkpoint(at, "ACT-5")
        check(state == [*self.closed.values()], f"ACT-5 {at}")
        needless = self.until in ("sealed", "open") or self.until == "end" and self.cancelled
        check(cosigned >= self.manifest.witness_quorum or needless, f"ACT-6 {at}")

    def paper_ballots(self) -> int | None:
        """The envelopes of all contests, by the paper act that counts; None without one."""
        return sum(sheet.envelopes for sheet in self.paper[-1].contests) if self.paper else None

    def paper_verdict(self) -> list[str]:
        """PAP-7: what a verified record shows of its paper ballots and what it cannot; then notes and corrections."""
        if not self.paper:
            return []
        last, online = self.paper[-1], sum(box.ballots for box in self.boxes.values())
        signers = [self.trustees[s.trustee] for s in last.signatures]
        alone = not signers or [(x.id, x.role) for x in self.members] == [("server", "technician")]
        basis = (
            "rest on the organiser's word alone"
            if alone
            else f"were signed by {', '.join(t.name for t in signers)}"
        )
        added, word = ", and are added correctly" * self.counted, "that word" if alone else "those signatures"
        told = [f"The count of the {online} electronic ballots is proved."] * self.counted
        told += [
            f"The figures for {self.paper_ballots()} paper ballots {basis}{added}.",
            "This record cannot show that they match the papers, or that nobody voted both online and on paper.",
            f"That rests on {word}, and on the lists and ballots that the committee keeps.",
        ]
        for sheet in last.contests:
            few = 0 < sheet.envelopes < self.manifest.counting.minimum
            told += [f"{sheet.contest}: only {sheet.envelopes} paper ballots, so choices may show"] * few
            told += [f"{sheet.contest}: the committee notes: {sheet.note}"] * bool(sheet.note.strip(" "))
        for old, new in pairwise(self.paper):
            told.append(f"Corrected when the electronic result could already be known: {new.reason}")
            if (old.opened, old.closed) != (new.opened, new.closed):
                told.append(f"Former hours: {old.opened} to {old.closed}, in seconds since 1970")
            told += [
                f"Former figures: {canonical(x).decode()}" for x in old.contests if x not in new.contests
            ]
        for old, new in combinations(self.paper, 2):  # PAP-5
            for x, y in zip(old.contests, new.contests):
                if 0 < (change := abs(x.envelopes - y.envelopes)) < self.manifest.counting.minimum:
                    acts = f"paper acts {old.number} and {new.number}"
                    told.append(f"{x.contest}: {acts} differ by only {change} envelopes, so choices may show")
        return told

    def known_files(self) -> None:
        """8. Every file is known, and committed as far as the record is verified."""
        known = {f"{name}.json" for name in "seal manifest keys drill open close minutes end".split()}
        known |= {"README.txt", "checkpoint", "checkpoints/close", *self.below("tile/", "ballots/")}
        known |= {"circle.json"} if self.keys.ceremony == "distributed" else set()
        known |= {f"professions/{file}" for file, _ in self.professions}
        sums = [name for c in self.manifest.contests for unit in c.units for name in sum_names(c, unit.id)]
        known |= {f"shares/{name}/{trustee}.json" for name in sums for trustee in self.trustees}
        known |= {f"{folder}/{name}.json" for folder in ("sums", "results") for name in sums}
        known |= {f"{folder}/{c}.json" for folder in ("seats", "minutes") for c in self.contests}
        known |= {f"lots/{q.name}.json" for q in self.questions}
        known |= {f"destroyed/{trustee}.json" for trustee in self.trustees}
        known |= {f"amendments/{number}.json" for number in range(1, 101)}
        known |= {f"paper/{number}.json" for number in range(1, 11) if "paper" in self.manifest}
        known |= {f"events/{number}.json" for number in range(1, 100001)}
        for path in self.files:
            check(path in known, f"REC-1 {path}")
        for kind, path in FILES.items():
            if (
                self.counted
                or self.cancelled
                and self.until == "end"
                or kind not in ("sum", "share", "result", "end")
            ):
                named = [digest for entry, digest in self.entries if entry == kind]
                files = [sha(self.data(name)) for name in self.below(path)]
                check(sorted(named) == sorted(files) and distinct(files), f"REC-3 {path}")
        for file, digest in self.professions:
            check(sha(self.data(f"professions/{file}")) == digest, f"REC-4 {file}")
        check(sha(self.data("README.txt")).hex() == README, "REC-5 README.txt")

    def operations(self) -> None:
        """9. Operations are a chain, and no act was taken back before."""
        previous, time, self.withdrawn = bytes(32), 0, set()
        events = [(place, digest) for place, (kind, digest) in enumerate(self.entries) if kind == "event"]
        for number, (place, digest) in enumerate(events, 1):
            at = f"events/{number}.json"
            values = {"sha": digest, "number": number, "previous": previous}
            event = same(self.read(at, "event", "EVT-1"), values, f"EVT-1 {at}")
            check(event.time >= time, f"EVT-1 {at}")
            previous, time = event.sha, event.time
            if event.operation == "act-withdrawn":
                self.withdrawn.add(event.detail)
                check(self.taken.get(event.detail, -1) < place, f"ACT-11 {event.detail}")
            if (event.operation, event.detail) == ("abandoned", f"Election {self.election.hex()[:16]}."):
                counted = {"share", "result"} & {kind for kind, _ in self.entries[:place]}
                check(
                    event.reason and event.time + 60 > self.closing_times[place] and not counted,
                    f"CAN-5 {at}",
                )
                self.notes.append(f"declared abandoned, on the organiser's word alone: {event.reason}")
                self.abandoned = (
                    "" if self.cancelled or {"share", "result", "end"} & {*self.place} else event.reason
                )

    def stage(self) -> None:
        """9. The record has reached its stage; a cancelled one holds nothing of a count but its sums."""
        if "checking_minutes" in self.manifest:
            self.notes.append("the record cannot prove that the trustees waited for the checking period")
        if self.cancelled:
            found = self.below("shares/", "results/", "seats/", "lots/", "minutes", "destroyed/", "end.json")
            check(not found, f"CAN-2 {' '.join(found)}")
            if "sum" in self.place:
                self.sums()
        why = (
            "unfinished: declared abandoned"
            if self.abandoned
            else f"has not reached the stage «{self.until}»"
        )
        check(
            STAGES[self.until] in self.place or self.cancelled and self.until == "end", f"END-1 log ({why})"
        )

    def sums(self) -> None:
        """10. The sums are the products of the ballots."""
        opened, minimum, version = {}, self.manifest.counting.minimum, self.manifest.version
        for c in self.manifest.contests:
            groups = merge(c, {unit: box.sharing for unit, box in self.boxes.items()}, minimum, version)
            c.withheld, ballots = not groups, sum(self.boxes[unit.id].ballots for unit in c.units)
            self.notes += [f"{c.id}: {ballots} ballots, fewer than planned for a count"] * (
                0 < ballots < minimum
            )
            for group in groups:
                boxes = [self.boxes[unit.id] for unit in group]
                products = {
                    k: math.prod(box.products.get(k, 1) for box in boxes) % self.nn
                    for k in range(1, c.plan.ciphertexts + 1)
                }
                for name, part in sum_names(c, group[0].id).items():
                    opened[name] = Object(
                        self.closed,
                        version=c.version,
                        contest=c.id,
                        unit=name,
                        units=ids(group),
                        ballots=sum(box.ballots for box in boxes),
                        weight=sum(box.weight for box in boxes),
                        ciphertext=self.encrypted(part.form, products),
                    )
        for name, total in opened.items():
            self.derived(f"sums/{name}.json", "sum", "SUM-3", **total)
        check({*self.below("sums/")} == {f"sums/{name}.json" for name in opened}, "SUM-3 sums")
        self.totals = opened

    def shares(self) -> None:
        """11. Every decryption share is right, and a lawful quorum made them."""
        self.machines, holders = {}, {name: {} for name in self.totals}
        for path in self.below("shares/"):
            _, unit, name = path[:-5].split("/")
            share = self.derived(path, "share", "SHR-1", **self.closed, unit=unit, trustee=name)
            total, trustee = self.totals.get(unit), self.trustees.get(name)
            check(total and total.ballots and total.version == share.version, f"SHR-1 {path}")
            check(trustee, f"SHR-2 {path}")
            message = statement(share, "share", "signature")
            check(signed(trustee.key, message, share.signature), f"SHR-3 {path}")
            check(trustee.position not in holders[unit], f"SHR-4 {path}")
            holders[unit][trustee.position] = trustee.id
            context = [
                self.election,
                be(share.closing_size, 8),
                share.closing_root,
                unit,
                be(total.ciphertext, self.bits // 4),
            ]
            x = total.ciphertext % self.n
            self.share_rules("decryption", context, x, trustee.position, share.proven, path)
            self.machines[trustee.id] = min(share.machine, self.machines.get(trustee.id, "own"))  # or common
        for name, total in self.totals.items():
            check(self.lawful(holders[name].values()) or not total.ballots, f"RES-3 {name}")

    def openings(self) -> None:
        """12. Every sum is opened, and holds these counts."""
        counts = {c.id: Counter() for c in self.manifest.contests}
        for group in [name for name in self.totals if name in self.units]:  # the first sum has its name
            c, weight, found = self.contests[self.totals[group].contest], self.totals[group].weight, Counter()
            for name, part in sum_names(c, group).items():
                for counter, digit in zip(part.counters, self.opening(c, name, len(part.counters))):
                    found[counter] += digit
            check(weight < 2**c.b, f"OPN-4 {group}")
            for q in c.questions:
                if q.options and q.result.rule in PREFERENTIAL:
                    valid = weight - found[q.id, "blank"]
                    check(table_adds_up(q, table_of(q, found), valid), f"OPN-4 {group} ({q.name})")
                    continue
                marks = sum(found[q.id, x.id] for x in q.options) + q.most * found[q.id, "blank"]
                check(
                    q.least * weight <= marks <= q.most * weight
                    and all(
                        found[q.id, x.id, i] <= found[q.id, x.id]
                        for x in q.options
                        for i in range(len(x.candidates))
                    ),
                    f"OPN-4 {group} ({q.name})",
                )
                names = {x.id: len(x.candidates) for x in q.options}
                stray = sum(
                    n for x, n in found.items() if x[0] == q.id and x[2:] and x[2] >= names.get(x[1], 0)
                )
                told = f"{q.name}: ballots struck out names that do not exist ({stray} in all), perhaps as a signature"
                self.notes += [told] * (stray > 0)  # QST-13
            counts[c.id] += found + Counter(weight=weight, ballots=self.totals[group].ballots)  # RES-4
        check({*self.below("results/")} == {f"results/{name}.json" for name in self.totals}, "RES-1 results")
        self.counts = counts

    def opening(self, c: Object, name: str, counters: int) -> list[int]:
        """OPN, RES-1, RES-2: the digits of one sum."""
        total, at = self.totals[name], f"results/{name}.json"
        result = self.derived(at, "result", "RES-1", version=c.version, contest=c.id, unit=name)
        m, nonce = result.value, result.nonce
        check(self.invertible(nonce), f"OPN-1 {at}")
        check(m < 2 ** (c.b * counters), f"OPN-3 {at}")
        digits = [(m >> c.b * i) % 2**c.b for i in range(counters)]
        check(c.version == 2 or sum(digits) == total.weight, f"OPN-4 {at}")
        check((1 + m * self.n) * pow(nonce, self.n, self.nn) % self.nn == total.ciphertext, f"OPN-2 {at}")
        check(digits == result.counts, f"RES-2 {at}")
        return digits

    def decide(self, c: Object, q: Object) -> Object:
        """SEA, LOT: the result of a question, as its counts and the drawing of lots, if there was one, give it."""
        counts, rule, path, drew = self.counts[c.id], q.result, f"lots/{q.name}.json", []
        lots = [self.read(path, "drawing")] if path in self.files else []
        blank = counts[q.id, "blank"]
        valid = counts["weight"] - blank - sum(counts[q.id, x] for x in rule.get("abstentions", ()))
        present = counts["weight"] if rule.rule == "answer" else valid  # SEA-15
        present, roll = (counts["ballots"], c.voters) if "quorum_of" in rule else (present, c.weight)
        turnout, everybody = (
            (counts["ballots"], c.voters) if "quorum_of" in c else (counts["weight"], c.weight)
        )
        void = (
            c.withheld or "quorum" in c and q.options and not reaches(c.quorum, turnout, everybody)
        )  # SEA-26
        found = Object(
            figures_of(q, counts),
            question=q.id,
            votes_cast=valid,
            quorum=not void and ("quorum" not in rule or reaches(rule.quorum, present, roll)),
            lists=[],
            steps=[],
            unions=[],
            winners=[],
            tied=[],
            median=[],
            vacant=0,
            lots=[name for drawing in lots for name in drawing.order],
            drawing=[drawing.sha for drawing in lots],
        )
        if rule.rule == "seats":
            full = elected(self.contests[c.substitutes_of]) if "substitutes_of" in c else set()
            drew = seats(q, found, self.manifest.version, full, "passes_on" in c)
        elif rule.rule in PREFERENTIAL and not q.options:
            found.vacant = rule.seats
        elif rule.rule in PREFERENTIAL:
            found.table = table_of(q, counts)
            found.votes, found.order = [*map(sum, found.table)], order_of(q, found.table, valid)
            drew = fill_seats(q, found, found.order if valid and found.quorum else [])
        elif rule.rule != "counts":
            q.needed = needed(rule, valid=valid, voters=counts["weight"], registered=c.weight)
            drew = winners(q, found, q.needed)
        elif rule.grades:  # SEA-18
            found.median = [x.id for x, v in zip(q.options, accumulate(found.votes)) if 2 * v > valid][:1]
            found.median *= found.quorum
        check(drew or not lots, f"SEA-8 lots of {q.name}")
        for drawing in lots:
            self.drawing_rules(drawing, "tie", q.name, drew, self.election)
        return found

    def outcome(self, c: Object) -> Object:
        """What `seats/<contest>.json` must be: a contest of lists has the fields of its one question itself."""
        found = c.decided = [self.decide(c, q) for q in c.questions]
        fields = {"questions": found} if c.version == 2 else c | found[0]
        names = OBJECTS["evote/seats" + ":2" * (c.version == 2)]
        return Object(
            {name: fields.get(name) for name in names},
            type="evote/seats",
            version=c.version,
            election=self.election,
            contest=c.id,
            withheld=c.withheld,
        )

    def add_paper(self, c: Object) -> Object | None:
        """PAP-6: add the last paper act to a contest's counts; return `paper` of its minutes, if they have it."""
        online, fields = self.counts[c.id], ("number", "time", "reason", "opened", "closed")
        acts = [
            Object({name: act[name] for name in fields}, count=sheet)
            for act in self.paper
            for sheet in act.contests
            if sheet.contest == c.id
        ]
        if not acts:
            return None
        self.counts[c.id] = online + paper_counts(c, acts[-1].count)
        electronic = [figures_of(q, online) | {"void": 0} for q in c.questions]
        return Object(ballots=online["ballots"], electronic=electronic, acts=acts)

    def seats_and_minutes(self) -> None:
        """13. Seats and minutes follow from counts, manifest and acts."""
        m = self.manifest
        for c in sorted(m.contests, key=lambda c: "substitutes_of" in c):  # SEA-19: full members first
            paper = self.add_paper(c)
            envelopes = paper.acts[-1].count.envelopes if paper else 0
            outcome, of_lists = self.outcome(c), {"quotient": None, "shares": None}
            self.derived(f"seats/{c.id}.json", "seats", "SEA-9", **outcome)
            voters, weight = (
                envelopes + sum(mark[field] for mark in c.marks) for field in ("voters", "weight")
            )
            if c.version == 1:
                of_lists = {
                    "quotient": {
                        "numerator": sum(admitted(c, [x.votes for x in outcome.lists])),
                        "denominator": c.seats - c.get("bonus_seats", 0),
                    },
                    "shares": [
                        {
                            "list": x.id,
                            "name": x.name,
                            "share": {"numerator": y.votes, "denominator": outcome.votes_cast},
                        }
                        for x, y in zip(c.lists, outcome.lists)
                    ],
                }
            self.derived(
                f"minutes/{c.id}.json",
                "minutes",
                "MIN-1",
                **self.closed,
                **of_lists,
                version=4 if paper else c.version,
                paper=paper,
                mode=m.mode,
                event=m.event,
                body=c.body,
                college=c.college,
                contest=c.id,
                title=c.title,
                opened=self.open.time,
                closed=self.close.time,
                manifest=m.sha,
                keys=self.keys.sha,
                software=m.software,
                registered=c.voters,
                voters=voters,
                weight=weight,
                turnout=c.cells,
                outcome=outcome,
                participation={"numerator": voters, "denominator": c.voters},
                incidents=[incident for incident, concerned in self.incidents if c.id in concerned],
                key_holders=[
                    {"trustee": t.id, "name": t.name, "role": t.role, "machine": self.machines[t.id]}
                    for t in self.trustees.values()
                    if t.id in self.machines
                ],
            )
            for q, found in zip(c.questions, outcome.get("questions", [outcome])):
                told = [f"{x.list} {x.votes} votes, {x.seats} seats" for x in found.lists]
                told = told or [f"{x.id} {votes} votes" for x, votes in zip(q.options, found.votes)]
                told += [
                    f"{name}: {', '.join(found[name])}" for name in ("winners", "median") if found.get(name)
                ]
                if "substitutes_per_seat" in q.result:
                    for role in ("elected", "substitutes"):
                        told.append(
                            f"{role}: {', '.join(name for x in found.lists for name in x[role]) or 'nobody'}"
                        )
                if "table" in found:  # its `votes` are no votes
                    told = [f"{x.id} {row}" for x, row in zip(q.options, found.table)]
                    order = " > ".join(" = ".join(tier) for tier in found.order)
                    told = [f"won by {', '.join(found.winners) or 'nobody'}", f"order {order}", *told]
                told += filter(None, [motion(q, found, q.needed)] if "needed" in q else [])
                figures = "no quorum, " * (not found.get("quorum", True)) + "; ".join(
                    [f"blank {found.blank}", *told]
                )
                state = "no candidates" if not q.options else "withheld" if c.withheld else figures
                self.notes.append(f"{q.name}: {state}")
        self.note_rules()

    def note_rules(self) -> None:
        """SEA-21, SEA-22: the unions' audience, and where an election sealed today would be counted otherwise."""
        m, holders = self.manifest, {}
        for name, (share, weight) in audience(m).items():
            passed = "above 50 %" if 2 * weight > 1 else "above 30 %" if 10 * weight > 3 else "at most 30 %"
            told = f"reaches 10 %; weight {weight}, {passed}" if weight else "below 10 %"
            self.notes.append(f"audience of {name}: {share} of the valid votes, {told}")
        for c in filter(is_of_seats, m.contests):
            for name in sorted(elected(c)):
                other = holders.setdefault((c.body, c.college, name), c.id)
                self.notes += [f"{name} is elected twice, in {other} and {c.id}"] * (other != c.id)
        for q, rule in [(q, q.result) for q in self.questions]:
            earlier = {
                "empty ballots raise the majority": rule.rule == "most-votes"
                and not q.least
                and rule.majority.numerator
                and rule.of == "valid",
                "abstentions are counted as an answer": rule.rule == "answer"
                and not {"abstentions", "adopting"} & rule.keys()
                and any(x.name.casefold() == "abstention" for x in q.options),
                "separate lists of one affiliation are added up": rule.rule == "seats"
                and m.version < 3
                and separate_lists(q),
                "seats that full members leave are kept from the other lists": q.get("kept_seat"),
            }
            self.notes += [
                f"{q.name}: {told}, as they no longer would" for told, holds in earlier.items() if holds
            ]

    def adoption(self) -> None:
        """14. The minutes are final, and signed unless a note denies it; destructions are their trustees'."""
        files = [{"contest": c, "digest": sha(self.data(f"minutes/{c}.json"))} for c in self.contests]
        act = self.derived("minutes.json", "minutes-act", "MIN-2", minutes=files)
        check(self.by_bureau(act, "minutes") not in self.withdrawn, "ACT-11 minutes.json")
        check(act.time >= self.close.time, "MIN-2 minutes.json (before the closing)")
        self.minutes_digest = statement(act, "act", "signatures").hex()
        for path in self.below("destroyed/"):
            said = self.derived(path, "share-destruction", "KEY-12", trustee=path[10:-5])
            message = statement(said, "share-statement", "signature")
            check(signed(self.trustees[said.trustee].key, message, said.signature), f"KEY-12 {path}")
            self.notes.append(f"{said.trustee} says that their key share is destroyed ({said.method})")

    def end(self) -> None:
        """15. The record is complete."""
        apart = {*self.below("tile/", "ballots/"), "end.json", "checkpoint"}
        files = [{"path": path, "digest": sha(self.data(path))} for path in sorted(self.files - apart)]
        self.derived("end.json", "end", "END-2", files=files)


def main() -> int:
    parser = argparse.ArgumentParser(description="Verify an election record of format evote/1, slowly.")
    parser.add_argument("record", metavar="RECORD", help="folder of the record, or its http(s) address")
    parser.add_argument("--until", choices=STAGES, default="end", help="stage up to which it is verified")
    parser.add_argument("--election", metavar="HEX", help="election id that the record must have")
    parser.add_argument("--json", action="store_true", help="print verdict and findings as JSON")
    options = parser.parse_args()
    record, election = Record(options.record), "".join((options.election or "").split())
    if options.election is not None and not re.fullmatch("[0-9a-fA-F]{64}", election):
        parser.error("an election id has 64 hexadecimal digits")
    try:
        found = record.online or {"seal.json", "keys.json", "checkpoint"} & {*os.listdir(record.root)}
    except (FileNotFoundError, NotADirectoryError):
        found = None
    if not found:  # a mistyped path says nothing of any record
        mistake = (
            f"{options.record} is no record: give the folder that holds seal.json, or its http(s) address"
        )
        if os.path.isfile(options.record):
            mistake += ". Unpack a tar file with: mkdir received && tar -xf FILE -C received record"
        print(json.dumps({"verified": None, "refused": mistake})) if options.json else None
        parser.error(mistake)
    sys.stdout.reconfigure(errors="backslashreplace")

    def tell(line: str, most: int = 1000) -> None:
        shown = "".join(c if c.isprintable() else "?" for c in line[:most])
        print(shown, flush=True) if not options.json else None

    os.environ["PYTHONSAFEPATH"] = "1"  # or the workers would import from the working directory
    with ProcessPoolExecutor(initializer=signal.signal, initargs=(signal.SIGINT, signal.SIG_IGN)) as pool:
        verifier = Verifier(record, options.until, bytes.fromhex(election), pool.map, tell)
        verified = verifier.verify()
    found = verifier.election.hex()
    for line in (*(f"Note: {note}" for note in verifier.notes), f"Election {found}, up to: {options.until}"):
        tell(line)
    minutes = verifier.minutes_digest if verified else ""
    if minutes and [(x.id, x.role) for x in verifier.members] == [("server", "technician")]:
        tell(
            f"Fingerprint of the minutes, which no trustee confirms, as the server alone held the key: {minutes}"
        )
    elif minutes:
        tell(f"Fingerprint of the minutes, to compare with the trustees' announcements: {minutes}")
    unchecked = f"COULD NOT BE CHECKED, which says nothing of the record: {verifier.unchecked}"
    if verified and verifier.cancelled:
        tell("Cancelled by the committee: no result.")
    paper = verifier.paper_verdict() if verified else []
    for line in paper:
        tell(line, len(line))
    accepted = "Verified, except for the paper ballots." if paper else "VERIFIED"
    tell(accepted if verified else unchecked if verifier.unchecked else "NOT VERIFIED")
    if options.json:
        failures = [dict(zip(("check", "subject", "sentence"), finding)) for finding in verifier.findings]
        print(
            json.dumps(
                {
                    "verified": None if verifier.unchecked else verified,
                    "election": found,
                    "minutes": minutes,
                    "cancelled": verifier.cancelled if verified else "",
                    "paper_ballots": verifier.paper_ballots() if verified else None,
                    "paper": paper,
                    "notes": verifier.notes,
                    "failures": failures,
                    "unchecked": verifier.unchecked,
                }
            )
        )
    return 3 if verifier.unchecked else int(not verified)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, MemoryError, KeyboardInterrupt) as error:
        print(f"COULD NOT BE CHECKED, which says nothing of the record: {error!r}", file=sys.stderr)
        print(json.dumps({"verified": None, "unchecked": repr(error)})) if "--json" in sys.argv else None
        sys.exit(3)
