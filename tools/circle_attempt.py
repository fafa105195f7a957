# SPDX-License-Identifier: GPL-3.0-or-later
"""Play one honest attempt of spec/circle.md, written from the specification alone, and compare it with the
test vectors. It looks for no lies and keeps nothing secret.
Usage: python tools/circle_attempt.py tests/vectors/circles.json
"""

import json
import sys
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections import defaultdict
from collections.abc import Iterator
from hashlib import sha256, shake_256
from itertools import combinations, count, islice, zip_longest
from math import factorial, gcd, isqrt, prod
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

Json = dict[str, Any]
Item = bytes | str | int  # a text stands for its UTF-8 bytes, a number for its u32be
Items = dict[int, list[bytes]]  # what each participant posts in a round
Shared = dict[tuple[int, ...], int]  # the piece of each set; the public piece is that of ()
SIZES = {
    "toy-512": (512, 2**20),
    "evote-2048": (2048, 2**21),
    "evote-3072": (3072, 2**24),
    "evote-4096": (4096, 2**25),
}
NONCE = bytes(12)


def encode(data: bytes) -> str:
    return urlsafe_b64encode(data).decode().rstrip("=")


def decode(text: str) -> bytes:
    return urlsafe_b64decode(text + "==")


def canonical(document: Json) -> bytes:
    return json.dumps(document, ensure_ascii=False, separators=(",", ":"), sort_keys=True).encode()


def frame(*items: Item) -> bytes:
    raw = (x.encode() if isinstance(x, str) else x.to_bytes(4) if isinstance(x, int) else x for x in items)
    return b"".join(len(x).to_bytes(4) + x for x in raw)


def framed(domain: str, *items: Item) -> bytes:
    return frame(f"evote/v1/{domain}") + len(items).to_bytes(4) + frame(*items)


def digest(domain: str, *items: Item) -> bytes:
    return sha256(framed(domain, *items)).digest()


def draw(key: bytes, what: str, c: int, i: int, bits: int) -> int:
    return int.from_bytes(shake_256(framed("circle-draw", key, what, c, i)).digest((bits + 7) // 8)) >> (
        -bits % 8
    )


def hash_to_unit(n: int, label: str, i: int) -> int:
    size = n.bit_length() // 8
    steps = range((size + 16 + 31) // 32)
    tries = (
        b"".join(digest("hash-to-unit", n.to_bytes(size), label, i, r, t) for t in steps) for r in count()
    )
    return next(x for x in (int.from_bytes(blocks[: size + 16]) % n for blocks in tries) if gcd(x, n) == 1)


def jacobi(a: int, n: int) -> int:
    sign = 1
    while a := a % n:
        if a % 2 == 0:
            a, sign = a // 2, -sign if n % 8 in (3, 5) else sign
        else:
            a, n, sign = n, a, -sign if a % 4 == n % 4 == 3 else sign
    return sign if n == 1 else 0


def blum_values(n: int) -> Iterator[int]:
    return (y for y in (hash_to_unit(n, "blum", i) for i in count()) if jacobi(y, n) == 1)


def odd_primes(bound: int) -> list[int]:
    sieve = bytearray([1]) * bound
    for r in range(3, isqrt(bound) + 1, 2):
        sieve[r * r :: r] = bytes(len(range(r * r, bound, r)))
    return [r for r in range(3, bound, 2) if sieve[r]]


class Circle:
    """All participants at once. It starts with DKG-P1 to DKG-P3."""

    def __init__(self, given: Json) -> None:
        self.invitation = given["invitation"]
        self.bits, self.bound = SIZES[self.invitation["parameters"]]
        self.size, self.wide, self.mu = self.bits // 8, self.bits // 8 + 32, 2 ** (self.bits + 256)
        k = len(given["participants"])
        self.people = people = range(1, k + 1)
        subsets = (a for size in people for a in combinations(people, size))
        self.sets = sets = [a for a in subsets if len(a) + (k % 2 == 0 and 1 in a) == k // 2]
        self.holding = {a: [j for j in people if j not in a] for a in sets}
        self.led = {j: [a for a in sets if self.holding[a][0] == j] for j in people}
        self.rounds: list[Json] = []
        self.queued: Items = defaultdict(list)
        self.chain = sha256(canonical(self.invitation)).digest()

        own = dict(enumerate(given["participants"], 1))
        secret = {j: decode(own[j]["secret"]) for j in people}
        self.signer = {
            j: Ed25519PrivateKey.from_private_bytes(decode(own[j]["signing_seed"])) for j in people
        }
        self.boxer = {
            j: X25519PrivateKey.from_private_bytes(digest("circle-x25519", secret[j])) for j in people
        }
        self.box_key = {j: self.boxer[j].public_key().public_bytes_raw() for j in people}
        self.signing_key = {j: self.signer[j].public_key().public_bytes_raw() for j in people}
        self.post("keys", {j: [self.box_key[j], self.signing_key[j]] for j in people})
        self.attempt = self.chain

        number = {a: i for i, a in enumerate(sets)}
        part = {
            a: {j: draw(secret[j], "part", number[a], 0, 256).to_bytes(32) for j in self.holding[a]}
            for a in sets
        }

        def parts(j: int, i: int) -> bytes:
            common = b"".join(part[a][j] for a in sets if j not in a and i not in a)
            return self.box(self.boxer[j], self.box_key[i], "parts", j, i).encrypt(NONCE, common, None)

        self.post("parts", {j: [parts(j, i) if i != j else b"" for i in people] for j in people})
        self.key = {a: digest("circle-key", self.attempt, number[a], *part[a].values()) for a in sets}
        confirmation = {a: digest("circle-confirm", self.key[a]) for a in sets}
        self.post("confirm", {j: [b"" if j in a else confirmation[a] for a in sets] for j in people})

    def post(self, name: str, items: Items | None = None) -> None:
        """One round: everybody posts their `items`, then whatever is queued for them."""
        bodies = {j: frame(name, *(items[j] if items else []), *self.queued.pop(j, [])) for j in self.people}
        hashes = {j: sha256(body).digest() for j, body in bodies.items()}
        signed = {
            j: digest("circle-message", self.chain, len(self.rounds) + 1, j, hashes[j]) for j in self.people
        }
        messages = [encode(self.signer[j].sign(signed[j]) + bodies[j]) for j in self.people]
        self.rounds.append({"name": name, "messages": messages})
        self.chain = digest("circle-round", self.chain, *hashes.values())

    def box(self, own: X25519PrivateKey, other: bytes, *label: Item) -> ChaCha20Poly1305:
        common = own.exchange(X25519PublicKey.from_public_bytes(other))
        return ChaCha20Poly1305(digest("circle-box", common, self.attempt, *label))

    def drawn(self, what: str, c: int, i: int, bits: int) -> Shared:
        return {a: draw(self.key[a], what, c, i, bits) for a in self.sets}

    def multiply(self, x: Shared, y: Shared, w: Shared, m: int, what: str, c: int) -> int:
        """Queue everybody's summand of xy + w modulo m. Their sum."""
        total = {j: sum(w.get(a, 0) for a in self.led[j]) for j in self.people}
        for a in x:
            for b in y:
                total[min(set(self.people) - {*a, *b})] += x[a] * y[b]
        for a, holding in self.holding.items():
            masks = [draw(self.key[a], what, c, j, m.bit_length() + 128) for j in holding]
            for i, j in enumerate(holding):
                total[j] += masks[i] - masks[(i + 1) % len(holding)]
        for j in self.people:
            self.queued[j].append((total[j] % m).to_bytes(self.wide if m == self.mu else self.size))
        return sum(total.values()) % m

    def factor(self, what: str, c: int, residue: int) -> Shared:
        primes = odd_primes(100)
        m = 8 * prod(primes)
        f = self.bits // 2 - 4 - len(self.sets).bit_length() - m.bit_length()
        first = -(-3 * 2 ** (self.bits // 2 - 2) // (m // 8)) * (m // 8)
        pieces: Shared = {(): next(x for x in count(first, m // 8) if x % 8 == residue)}
        for i, (a, d) in enumerate(self.drawn(what, c, 0, f + 256).items()):
            rest, x = d >> f, 0
            for r in primes[i :: len(self.sets)]:
                rest, digit = divmod(rest, r - 2)
                x += (2 + digit) * (m // r) * pow(m // r, -1, r)
            pieces[a] = m * (d % 2**f) + x % m
        return pieces

    def root(self, i: int, y: int, n: int, p: Shared, q: Shared) -> int | None:
        """Queue the powers of y, the value number i of its round. Its root, if that is right."""
        others = [j for j in self.people if not self.led[j]]
        power = {j: pow(y, sum(p[a] + q[a] for a in led) // 8, n) for j, led in self.led.items() if led}
        divisor, other = prod(power.values()), others[i % len(others)]
        power[other] = pow(y, (n + 5 - p[()] - q[()]) // 8, n)
        for j in self.people:
            self.queued[j].append(power[j].to_bytes(self.size) if j in power else b"")
        root = power[other] * pow(divisor, -1, n) % n
        return root if root * root % n in (y, n - y) else None

    def search(self) -> tuple[int, int, Shared, Shared]:
        """DKG-P4 and DKG-P5: c, n, p and q."""
        primes, batch = odd_primes(self.bound), self.invitation["batch"]
        candidates = count()
        while True:
            left = []
            for c in islice(candidates, batch):
                p, q = self.factor("p", c, 3), self.factor("q", c, 7)
                n = self.multiply(p, q, {}, 2**self.bits, "n", c)
                if n.bit_length() == self.bits and n % 8 == 5 and all(n % r for r in primes):
                    left.append((c, n, p, q))
            self.post("products")
            roots = [self.root(i, next(blum_values(n)), n, p, q) for i, (_, n, p, q) in enumerate(left)]
            self.post("tests")
            for candidate, root in zip(left, roots, strict=True):
                if root:
                    return candidate


def deal(circle: Circle, given: Json, g: int, f: list[Shared], e: int) -> tuple[list[Json], Json]:
    """Queue the boxes of DKG-P9 for group g. Its trustees in keys.json, and their shares."""
    invitation, width = circle.invitation, (circle.bits + 320) // 8
    present = {one["trustee"]: j for j, one in enumerate(invitation["participants"], 1)}
    absent = {
        one["trustee"]: one | own for one, own in zip(invitation["absent"], given["absent"], strict=True)
    }
    trustees, shares = [], {}
    for member in invitation["policy"]["groups"][g - 1]["members"]:
        holder = member["id"]
        if i := present.get(holder):
            opener, box_key, key = circle.boxer[i], circle.box_key[i], encode(circle.signing_key[i])
        else:
            opener = X25519PrivateKey.from_private_bytes(decode(absent[holder]["box_secret"]))
            box_key, key = decode(absent[holder]["box_key"]), absent[holder]["signing_key"]
        value = {a: sum(x[a] * member["index"] ** degree for degree, x in enumerate(f)) for a in circle.sets}
        held = [a for a in circle.sets if i in circle.holding[a]]
        share = sum(value[a] for a in held) + (e if g == 1 else 0)
        for j in circle.people:
            sent = sum(value[a] for a in circle.led[j] if a not in held).to_bytes(width)
            box = circle.box(circle.boxer[j], box_key, "share", holder, j).encrypt(NONCE, sent, None)
            circle.queued[j].append(box)
            share += int.from_bytes(
                circle.box(opener, circle.box_key[j], "share", holder, j).decrypt(NONCE, box, None)
            )
        shares[holder] = encode(share.to_bytes(width))
        trustees.append(member | {"key": key})
    return trustees, shares


def join(circle: Circle, keys: Json) -> Json:
    """DKG-P11: circle.json."""
    fingerprint, consent = sha256(canonical(keys)).digest(), circle.invitation["accepts_unreviewed"]
    named = dict(enumerate(circle.invitation["participants"], 1))
    listed = [x for j, one in named.items() for x in (one["name"], one["trustee"], circle.signing_key[j])]
    signed = digest("circle-joined", circle.attempt, fingerprint, bytes([consent]), *listed)
    signature = {j: circle.signer[j].sign(signed) for j in named}
    circle.post("joined", {j: [signature[j]] for j in named})
    signers = [
        named[j] | {"key": encode(circle.signing_key[j]), "signature": encode(signature[j])} for j in named
    ]
    head = {
        "type": "evote/circle",
        "version": 2,
        "attempt": encode(circle.attempt),
        "keys": encode(fingerprint),
    }
    absent = [
        {"trustee": one["trustee"], "signature": one["signature"]} for one in circle.invitation["absent"]
    ]
    return head | {"accepts_unreviewed": consent, "participants": signers, "absent": absent}


def play(given: Json) -> Json:
    circle = Circle(given)
    people, led, bits, size, wide, mu = (
        circle.people,
        circle.led,
        circle.bits,
        circle.size,
        circle.wide,
        circle.mu,
    )
    groups = dict(enumerate(circle.invitation["policy"]["groups"], 1))
    sizes = {g: len({member["index"] for member in group["members"]}) for g, group in groups.items()}
    delta = factorial(max(sizes.values()))
    c, n, p, q = circle.search()

    # DKG-P6
    square_roots = [circle.root(i, y, n, p, q) for i, y in enumerate(islice(blum_values(n), 128))]
    mask, r = circle.drawn("a", c, 0, bits + 256), circle.drawn("r", c, 0, bits + 256)
    m = circle.multiply(mask, q, r, mu, "aq", c)
    circle.post("roots")
    t = int.from_bytes(digest("circle-check", circle.attempt, n.to_bytes(size), m.to_bytes(wide)))

    # DKG-P7
    u = {a: x % n for a, x in circle.drawn("u", c, 0, bits + 128).items()}
    phi = {a: -p[a] - q[a] + (0 if a else n + 1) for a in p}
    theta = circle.multiply(u, phi, {}, n, "theta", c)
    rho = {a: (t * p[a] + mask[a]) % mu for a in circle.sets}
    circle.post("first pieces", {j: [rho[a].to_bytes(wide) for a in led[j]] for j in people})
    b = (t * p[()] + sum(rho.values())) % mu

    # DKG-P8
    f = {g: [{a: delta * x for a, x in circle.drawn("f", g, 0, bits + 144).items()}] for g in groups}
    for g, group in groups.items():
        f[g] += [circle.drawn("f", g, degree, bits + 208) for degree in range(1, group["threshold"])]
    w = {a: sum(f[g][0][a] for g in groups) for a in circle.sets}
    psi = {(): 2**160 * n} | {a: -pow(theta * delta, -1, n) * x % n for a, x in u.items()}
    chi = {a: delta * x * pow(n, -1, mu) % mu for a, x in psi.items()}
    e = (circle.multiply(chi, phi, {a: -x for a, x in w.items()}, mu, "D", c) + pow(n, -1, mu)) % mu
    circle.post(
        "second pieces", {j: [((b * q[a] + r[a]) % mu).to_bytes(wide) for a in led[j]] for j in people}
    )

    # DKG-P9
    v = pow(hash_to_unit(n, "v", 0), 2 * delta, n)

    def joint_power(base: int, exponent: Shared, public: int) -> str:
        posted = {j: pow(base, sum(exponent[a] for a in led[j]), n) for j in people}
        for j in people:
            circle.queued[j].append(posted[j].to_bytes(size))
        return encode((prod(posted.values()) * pow(base, public, n) % n).to_bytes(size))

    commitments = {
        g: [joint_power(v, x, e if (g, i) == (1, 0) else 0) for i, x in enumerate(f[g])] for g in groups
    }
    roots = [joint_power(hash_to_unit(n, "gcd", i), w, e) for i in range(1, 9)]
    shares, records = {}, []
    for g, group in groups.items():
        trustees, dealt = deal(circle, given, g, f[g], e)
        shares |= dealt
        record = {"id": group["id"], "threshold": group["threshold"], "size": sizes[g]}
        records.append(record | {"commitments": commitments[g], "trustees": trustees})
    circle.post("deal")

    # DKG-P10
    keys: Json = {name: circle.invitation[name] for name in ("mode", "parameters")}
    keys |= {
        "type": "evote/keys",
        "version": 1,
        "ceremony": "distributed",
        "modulus": encode(n.to_bytes(size)),
    }
    keys |= {"share_bits": bits + 320, "groups": records}
    keys["certificate"] = {
        "roots": roots,
        "square_roots": [encode(s.to_bytes(size)) for s in square_roots if s],
    }
    circle.post("accept", {j: [canonical(keys), e.to_bytes(wide)] for j in people})
    return {"rounds": circle.rounds, "keys": keys, "circle": join(circle, keys), "shares": shares}


def differences(ours: Any, theirs: Any, path: str) -> Iterator[str]:
    if isinstance(ours, dict) and isinstance(theirs, dict):
        for name in ours | theirs:
            yield from differences(ours.get(name), theirs.get(name), f"{path}.{name}")
    elif isinstance(ours, list) and isinstance(theirs, list):
        for i, (x, y) in enumerate(zip_longest(ours, theirs)):
            yield from differences(x, y, f"{path}[{i}]")
    elif type(ours) is not type(theirs) or ours != theirs:
        yield path


def main(path: str) -> int:
    equal = []
    for case in json.loads(Path(path).read_bytes())["accepted"]:
        place = next(differences(play(case["given"]), case["gives"], "gives"), None)
        print(f"{case['name']}: {f'differs at {place}' if place else 'equal'}")
        equal.append(place is None)
    return 0 if equal and all(equal) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
