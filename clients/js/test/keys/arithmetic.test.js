// SPDX-License-Identifier: Apache-2.0
// The arithmetic of the trustee's page against plain reference versions (RMT-2).

import assert from "node:assert/strict";
import { test } from "node:test";

import { oddPrimes, power } from "../../src/arithmetic.js";
import { readNumber, utf8 } from "../../src/bytes.js";
import * as hashes from "../../src/hashes.js";
import { karatsuba } from "../../trustee/keys/dkg/long-multiplication.js";
import { primeProduct, withoutSmallFactors } from "../../trustee/keys/dkg/trial-division.js";
import { Modulus } from "../../trustee/keys/exponentiation.js";
import { hashToUnit } from "../../trustee/keys/hashing.js";
import { estimateSearch } from "../../trustee/keys/index.js";
import { bitLength, gcd, inverse, jacobi, product, range, toBytes, toNumber } from "../../trustee/keys/numbers.js";
import { WorkerPool } from "../../trustee/workers.js";
import { circleOfSize, seeded, work } from "./support.js";

const random = seeded("arithmetic");
const number = (bits) => (toNumber(random(Math.ceil(bits / 8))) >> BigInt(-bits & 7)) | (1n << BigInt(bits - 1));

test("numbers are read and written in big-endian bytes, and never truncated", () => {
  for (const length of [0, 1, 7, 64, 384]) {
    const bytes = random(length);
    assert.equal(toNumber(bytes), readNumber(bytes));
    assert.deepEqual(toBytes(toNumber(bytes), length + 1), Uint8Array.of(0, ...bytes));
  }
  assert.throws(() => toBytes(256n, 1), RangeError);
  assert.throws(() => toBytes(-1n, 8), RangeError);
  assert.deepEqual([0n, 1n, 15n, 16n, 1n << 3072n].map(bitLength), [0, 1, 4, 5, 3073]);
});

function plainGcd(a, b) {
  while (b) [a, b] = [b, a % b];
  return a;
}

function plainJacobi(a, n) {
  let sign = 1;
  a %= n;
  while (a) {
    while (!(a & 1n)) {
      a >>= 1n;
      if ((n & 7n) === 3n || (n & 7n) === 5n) sign = -sign;
    }
    if ((a & 3n) === 3n && (n & 3n) === 3n) sign = -sign;
    [a, n] = [n % a, a];
  }
  return n === 1n ? sign : 0;
}

test("Lehmer's gcd and the Jacobi symbol agree with the plain algorithms", () => {
  const pairs = range(40).flatMap((n) => range(90).map((value) => [BigInt(value), BigInt(2 * n + 1)]));
  for (let i = 0; i < 600; i++) {
    const common = i % 3 ? 1n : number(1 + random.below(200)) | 1n;
    pairs.push([number(1 + random.below(600)) * common, (number(1 + random.below(600)) | 1n) * common]);
  }
  for (const bits of [49n, 50n, 51n, 53n, 64n, 100n, 3072n])
    for (const n of [(1n << bits) - 1n, (1n << bits) + 1n]) pairs.push([n - 1n, n], [n - 2n, n], [n >> 1n, n], [n, n], [number(3000), n]);
  let fibonacci = [1n, 1n];
  while (fibonacci[1] < 1n << 700n || !(fibonacci[1] & 1n)) fibonacci = [fibonacci[1], fibonacci[0] + fibonacci[1]];
  for (const [value, n] of [...pairs, fibonacci]) {
    assert.equal(gcd(n, value), plainGcd(n, value), `${value} ${n}`);
    assert.equal(jacobi(value, n), plainJacobi(value, n), `${value} ${n}`);
  }
});

test("only a unit has an inverse", () => {
  assert.equal(inverse(-3n, 7n), 2n);
  assert.throws(() => inverse(6n, 9n), RangeError);
});

test("the synchronous hash to a unit is the voter's client's", async () => {
  const n = number(512) | 1n;
  for (const index of range(8)) assert.equal(hashToUnit(n, utf8("v"), index), await hashes.hashToUnit(n, utf8("v"), index));
});

test("powers with public and secret exponents are right", () => {
  for (const size of [512, 2048]) {
    const n = number(size) | 1n;
    const [modulus, base] = [new Modulus(n), n - number(size - 9)];
    for (const bits of [1, 6, 41, 401, 2001]) {
      const exponents = [0n, 1n << BigInt(bits - 1), (1n << BigInt(bits)) - 1n, number(bits)];
      const expected = exponents.map((exponent) => power(base, exponent, n));
      assert.deepEqual(exponents.map((exponent) => modulus.power(base, exponent)), expected);
      assert.deepEqual(modulus.secretPowers(base, exponents, bits), expected);
      assert.equal(modulus.multiPower(exponents.map((exponent) => [base, exponent])), product(expected) % n);
    }
  }
});

test("RMT-2: the multiplications of a secret power do not depend on the exponent", () => {
  const n = number(512) | 1n;
  const trace = (exponent) => {
    const [modulus, squarings] = [new Modulus(n), []];
    modulus.multiply = (x, y) => (squarings.push(x === y && x !== n + 1n && x !== 1n), (x * y) % n);
    modulus.secretPowers(n / 3n, [exponent], 500);
    return { count: squarings.length, start: squarings.slice(0, 495) };
  };
  for (const exponent of [0n, 1n, 1n << 499n, (1n << 500n) - 1n]) assert.deepEqual(trace(exponent), trace(number(500)));
  for (const exponent of [-1n, 1n << 500n]) assert.throws(() => trace(exponent), RangeError);
});

test("Karatsuba's product is right whatever length is announced", () => {
  for (const [left, right, announced] of [[70_001, 70_000, 70_001], [90_000, 100, 90_000], [50_000, 40_000, 13_000], [9, 9, 50_000]]) {
    const [x, y] = [number(left), number(right)];
    assert.equal(karatsuba(x, y, announced), x * y);
  }
});

test("a chunk is the product of the primes in its range", () => {
  const primes = oddPrimes(30_000).filter((prime) => prime > 4096);
  assert.equal(primeProduct(4096, 30_000), product(primes.map(BigInt)));
});

test("RMT-2: trial division finds a factor at every border, and multiplies no number longer than 2^19 bits", async () => {
  const [bits, bound] = [4096, 2 ** 21];
  const primes = oddPrimes(bound + 100);
  const around = (border) => [primes.findLast((prime) => prime < border), primes.find((prime) => prime > border)];
  const factors = [3, ...[2 ** 12, 2 ** 12 + 180_000, 2 ** 20, 2 ** 20 + 180_000, bound].flatMap(around), ...range(130).map(() => 1)];
  const large = 2n ** 127n - 1n;
  const candidates = factors.map((factor) => ({ factor, n: BigInt(factor) * large ** 32n }));
  const pool = new WorkerPool(undefined, 2);
  const map = pool.map.bind(pool);
  let longest = 0;
  pool.map = (task, calls, options) => {
    if (task === "multiplyChunks") for (const [numbers, chunks] of calls) longest = Math.max(longest, ...[product(numbers), ...chunks].map(bitLength));
    return map(task, calls, options);
  };
  const left = await withoutSmallFactors(candidates, bits, bound, { pool });
  assert.deepEqual(left, candidates.filter(({ factor }) => factor === 1 || factor > bound));
  assert.ok(longest > 2 ** 17 && longest < 2 ** 19);
  assert.deepEqual(await withoutSmallFactors([], bits, bound, work), []);
});

test("RMT-2: the estimate follows the workers' timings, and warns above three minutes", async () => {
  const { invitation } = await circleOfSize(3);
  const real = { structure: invitation.structure, bits: 3072, batch: 1024 };
  const timed = (size) => ({ pool: { size, map: async (_, calls) => calls.map(() => ({ summand: 0.25, power: 100, chunk: 20 })) } });
  assert.deepEqual(await estimateSearch(real, timed(1)), { seconds: 186, slow: true });
  assert.deepEqual(await estimateSearch(real, timed(2)), { seconds: 93, slow: false });
  assert.ok(Number.isInteger((await estimateSearch(invitation, work)).seconds));
});
