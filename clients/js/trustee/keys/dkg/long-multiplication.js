// SPDX-License-Identifier: Apache-2.0
// Multiplying public numbers of 100,000 bits and more, for trial division.
//
// Chromium does this by Fourier transforms. Firefox takes quadratic time, so there Karatsuba's method is several times faster.

/** Below this many bits, splitting costs more than it saves. */
const SHORT_BITS = 6000;

/** @param {bigint} x @param {bigint} y @param {number} bits A bound on the length of both; an estimate only costs time. @returns {bigint} */
export function karatsuba(x, y, bits) {
  if (bits < SHORT_BITS || !x || !y) return x * y;
  const half = 64 * Math.ceil(bits / 128);
  const shift = BigInt(half);
  const [xLow, xHigh, yLow, yHigh] = [BigInt.asUintN(half, x), x >> shift, BigInt.asUintN(half, y), y >> shift];
  const [low, high] = [karatsuba(xLow, yLow, half), karatsuba(xHigh, yHigh, half)];
  const middle = karatsuba(xLow + xHigh, yLow + yHigh, half) - low - high;
  return (((high << shift) + middle) << shift) + low;
}

/** @type {typeof karatsuba} */
const native = (x, y) => x * y;

/** @type {typeof karatsuba | undefined} */
let fastest;

/** Time both methods. They give the same results, so a mistaken choice only costs time. */
function chooseMethod() {
  const bits = 2 ** 17;
  let sample = (1n << BigInt(bits)) / 7n;
  const [methods, best] = [[native, karatsuba], [Infinity, Infinity]];
  for (let round = 0; round < 4; round++)
    methods.forEach((method, i) => {
      const start = performance.now();
      sample ^= method(sample, sample + 2n, bits) >> BigInt(bits); // using the result keeps the compiler from skipping it
      best[i] = Math.min(best[i], performance.now() - start);
    });
  return best[1] < best[0] ? karatsuba : native;
}

/** Multiply two non-negative numbers of about this many bits. @param {bigint} x @param {bigint} y @param {number} bits */
export const multiplyLong = (x, y, bits) => (bits < 2 ** 15 ? x * y : (fastest ??= chooseMethod())(x, y, bits));
