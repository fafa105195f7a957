// SPDX-License-Identifier: Apache-2.0
// Multiplication and exponentiation modulo n, with public and with secret exponents (RMT-2).

import { bitLength } from "./numbers.js";

/** Arithmetic modulo one number. All arguments are non-negative, and factors are below n. */
export class Modulus {
  /** For each fold, a length, and 2^length modulo n. */
  #folds;

  /** @param {bigint} n */
  constructor(n) {
    const bits = bitLength(n);
    this.n = n;
    // Browsers divide more slowly than they multiply, so the top of a long product is first folded into the rest.
    this.#folds = (bits > 1024 ? [bits + (bits >> 1), bits + (bits >> 2)] : []).map((length) => {
      const shift = BigInt(length);
      return { length, shift, factor: (1n << shift) % n };
    });
  }

  /** @param {bigint} x @param {bigint} y */
  multiply(x, y) {
    let value = x * y;
    for (const { length, shift, factor } of this.#folds) value = BigInt.asUintN(length, value) + (value >> shift) * factor;
    return value % this.n;
  }

  /** @param {bigint[]} values */
  product(values) {
    return values.reduce((total, value) => this.multiply(total, value), 1n);
  }

  /** Return a power with a public exponent. @param {bigint} base @param {bigint} exponent */
  power(base, exponent) {
    return this.multiPower([[base, exponent]]);
  }

  /**
   * Return a product of powers with public exponents, by sliding windows that share their squarings (Straus).
   *
   * @param {Iterable<[bigint, bigint]>} terms Pairs of base and exponent.
   */
  multiPower(terms) {
    /** What to multiply in at each bit position. @type {bigint[][]} */
    const factors = [];
    for (const [base, exponent] of terms) {
      const digits = exponent.toString(2);
      const width = [12, 40, 120, 400, 1200].filter((length) => digits.length > length).length + 1;
      const [odd, square] = [[base], width > 1 ? this.multiply(base, base) : 0n];
      while (odd.length < 1 << (width - 1)) odd.push(this.multiply(odd[odd.length - 1], square));
      for (let start = digits.indexOf("1"); start >= 0; ) {
        const end = digits.lastIndexOf("1", start + width - 1) + 1;
        (factors[digits.length - end] ??= []).push(odd[parseInt(digits.slice(start, end), 2) >> 1]);
        start = digits.indexOf("1", end);
      }
    }
    let result = 1n;
    for (let position = factors.length - 1; position >= 0; position--) {
      result = this.multiply(result, result);
      for (const factor of factors[position] ?? []) result = this.multiply(result, factor);
    }
    return result;
  }

  /**
   * Return powers of one public base with secret exponents, by fixed windows (Yao; Brickell and others, 1992).
   *
   * The squarings involve the base only, so all exponents share them. Each window then costs one multiplication, into the
   * bucket of its digit, even if that is 0. So the sequence of operations depends on `bits` alone. BigInt itself is not
   * constant-time.
   *
   * @param {bigint} base
   * @param {bigint[]} exponents
   * @param {number} bits A public bound on their length.
   */
  secretPowers(base, exponents, bits) {
    const width = bits > 2000 ? 6 : 5;
    const steps = [base]; // base^(2^(width·i))
    while (steps.length * width < bits) {
      let step = steps[steps.length - 1];
      for (let i = 0; i < width; i++) step = this.multiply(step, step);
      steps.push(step);
    }
    const one = this.n + 1n; // as long as any other factor; a multiplication by 1 would be visibly faster
    return exponents.map((exponent) => {
      if (exponent >> BigInt(bits)) throw new RangeError("An exponent is negative, or longer than announced.");
      const buckets = new Array(1 << width).fill(one);
      steps.forEach((step, i) => {
        const digit = Number(BigInt.asUintN(width, exponent >> BigInt(width * i)));
        buckets[digit] = this.multiply(buckets[digit], step);
      });
      let [result, running] = [one, one]; // the product of buckets[d]^d
      for (let digit = buckets.length - 1; digit > 0; digit--) {
        running = this.multiply(running, buckets[digit]);
        result = this.multiply(result, running);
      }
      return result;
    });
  }
}
