// Made by esbuild 0.28.2 from the files that the comments below name. Do not edit it.
// Those of clients/js/src are under Apache-2.0, and the others under GPL-3.0-or-later, unless a licence follows here.
/* clients/js/src/vendor/LICENSE-noble-ed25519:

The MIT License (MIT)

Copyright (c) 2019 Paul Miller (https://paulmillr.com)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
*/

// src/evote/web/_hosting/screens/static/time.js
var { zone, zoneWords, here, days, months, pattern, offset, now: served } = (
  /** @type {Record<string, string>} */
  document.body.dataset
);
var french = document.documentElement.lang === "fr";
var DAY = 864e5;
function offsetAt(time2) {
  if (offset && Math.abs(+time2 - 1e3 * +served) < DAY) return 1e3 * +offset;
  const [there, utc] = [zone, "UTC"].map((timeZone) => time2.toLocaleString("sv", { timeZone }).replace(" ", "T"));
  return Date.parse(`${there}Z`) - Date.parse(`${utc}Z`);
}
function tell(time2, ahead) {
  const local = new Date(+time2 + ahead);
  const [day, hour, minute] = [local.getUTCDate(), local.getUTCHours(), local.getUTCMinutes()];
  const two = (number) => `${number}`.padStart(2, "0");
  const clock = french ? `${hour} h${minute ? ` ${two(minute)}` : ""}` : `${two(hour)}:${two(minute)}`;
  const [weekday, month] = [days.split(",")[(local.getUTCDay() + 6) % 7], months.split(",")[local.getUTCMonth()]];
  const parts = [weekday, french && day === 1 ? "1er" : day, month, local.getUTCFullYear(), clock];
  return pattern.replace(/\$(\d)/g, (_, place) => `${parts[place]}`);
}
var clocks = () => [Date.now(), performance.now()];
var begun = clocks();
var now = () => new Date(served ? 1e3 * +served + Math.max(...clocks().map((clock, i) => clock - begun[i])) : Date.now());
function zoneNote(time2) {
  const own = -6e4 * time2.getTimezoneOffset();
  return ` (${zoneWords}${own === offsetAt(time2) ? "" : `${french ? " " : ""}; ${tell(time2, own)} ${here}`})`;
}
var written = (time2) => tell(time2, offsetAt(time2)) + zoneNote(time2);

// clients/js/src/errors.js
var Refused = class extends Error {
  /**
   * @param {string} check Identifier of the rule in the specification, such as `SEL-4`.
   * @param {string} message One sentence, in English.
   * @param {string} [subject] The file of the record that is at fault, where that matters.
   */
  constructor(check2, message, subject = "") {
    super(message);
    this.name = "Refused";
    this.check = check2;
    this.subject = subject;
  }
};
var PASSING = [0, 408, 429, 500, 502, 503, 504];
var ServiceError = class extends Error {
  /**
   * @param {number} status HTTP status; 0 if there was no answer.
   * @param {string} kind
   * @param {string} check Rule that was broken, or "".
   * @param {string} message
   * @param {import("./client.js").Receipt} [receipt]
   */
  constructor(status, kind, check2, message, receipt) {
    super(message);
    this.name = "ServiceError";
    this.status = status;
    this.kind = /** @type {ServiceErrorKind} */
    kind;
    this.check = check2;
    this.receipt = receipt;
    this.passing = PASSING.includes(status) || kind === "NotUnderstood";
  }
};
var CouldNotCheck = class extends ServiceError {
  /** @override */
  passing = true;
};
var DeviceError = class extends Error {
  /**
   * @param {"Unsupported" | "Closed"} kind The browser lacks something, or the client was closed.
   * @param {string} message
   */
  constructor(kind, message) {
    super(message);
    this.name = "DeviceError";
    this.kind = kind;
  }
};
function require2(holds, check2, message) {
  if (!holds) throw new Refused(check2, message);
}
async function citing(check2, message, task) {
  try {
    return await task();
  } catch (error) {
    throw error instanceof Refused ? new Refused(check2, message) : error;
  }
}

// clients/js/src/bytes.js
var encoder = new TextEncoder();
var decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
var utf8 = (text2) => encoder.encode(text2);
function readText(bytes2) {
  try {
    return decoder.decode(bytes2);
  } catch {
    throw new Refused("ENC-5", "The data is not valid UTF-8.");
  }
}
function concat(...parts) {
  const whole = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
var equal = (one, other) => one.length === other.length && one.every((byte, place) => byte === other[place]);
var HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
var hex = (bytes2) => {
  const pairs = new Array(bytes2.length);
  for (let at = 0; at < bytes2.length; at++) pairs[at] = HEX[bytes2[at]];
  return pairs.join("");
};
var digitValue = (code) => (code & 15) + 9 * (code >> 6);
function readHex(text2) {
  const digits = text2.replace(/\s/g, "");
  require2(/^([0-9a-fA-F]{2})*$/.test(digits), "ENC-5", "This is not hexadecimal.");
  const bytes2 = new Uint8Array(digits.length / 2);
  for (let at = 0; at < bytes2.length; at++)
    bytes2[at] = 16 * digitValue(digits.charCodeAt(2 * at)) + digitValue(digits.charCodeAt(2 * at + 1));
  return bytes2;
}
var base64 = (bytes2) => {
  const step = 8192;
  let binary = "";
  for (let at = 0; at < bytes2.length; at += step) binary += Reflect.apply(String.fromCharCode, null, bytes2.slice(at, at + step));
  return btoa(binary);
};
function readBase64(text2) {
  try {
    const binary = atob(text2);
    const bytes2 = new Uint8Array(binary.length);
    for (let at = 0; at < bytes2.length; at++) bytes2[at] = binary.charCodeAt(at);
    return btoa(binary) === text2 ? bytes2 : void 0;
  } catch {
    return void 0;
  }
}
var base64url = (bytes2) => base64(bytes2).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
function readBase64url(text2) {
  const standard = text2.replaceAll("-", "+").replaceAll("_", "/");
  const bytes2 = readBase64(standard + "=".repeat((4 - text2.length % 4) % 4));
  if (!bytes2 || base64url(bytes2) !== text2) throw new Refused("ENC-3", "This is not canonical base64url.");
  return bytes2;
}
var u32be = (value) => writeNumber(BigInt(value), 4);
var u64be = (value) => writeNumber(BigInt(value), 8);
var readNumber = (bytes2) => bytes2.length ? BigInt(`0x${hex(bytes2)}`) : 0n;
var writeNumber = (value, width) => readHex(value.toString(16).padStart(2 * width, "0"));

// clients/js/src/characters.js
var HIDDEN = "0-1F 7F-9F AD 600-605 61C 6DD 70F 890-891 8E2 180E 200B-200F 2028-202E 2060-2064 2066-206F D800-F8FF FEFF FFF9-FFFB 110BD 110CD 13430-13438 1BCA0-1BCA3 1D173-1D17A E0001 E0020-E007F F0000-FFFFD 100000-10FFFD";
var SPACES = "20 A0 1680 2000-200A 202F 205F 3000";
var JOINING = "620-65F 66E-6D3 6D5 6EE-6EF 6FA-6FC 6FF 710-77F 8A0-8C9 900-963 971-9E3 9F0-9F1 A01-A5E A70-AE3 B01-B63 B71 B82-BD7 C00-C63 C80-CE3 D00-D57 D5F-D63 D7A-DDF DF2-DF3 1000-103F 1780-17B3 17B6-17D3";
var EMOJI = "2194-2195 2600-2767 27A1 2B1B 1F300-1FAFF";
var PLUS = "2B";
var outside = (table) => `[^${table.replace(/[^- ]+/g, "\\u{$&}").replaceAll(" ", "")}]`;
var inside = (table) => outside(table).replace("^", "");
var TEXT = `${outside(HIDDEN)}{1,1000}`;
var KEY_NAME = `${outside(`${HIDDEN} ${SPACES} ${PLUS}`)}{1,255}`;
var [LETTER, PICTURE] = [JOINING, EMOJI].map(inside);
var JOINED = `${LETTER}[\\u200c\\u200d](?=${LETTER})|${PICTURE}\\ufe0f?\\u200d(?=${PICTURE})`;

// clients/js/src/documents.js
var canonicalBytes = (value) => utf8(JSON.stringify(sorted(value)));
function sorted(value) {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([one], [other]) => one < other ? -1 : 1);
  return Object.fromEntries(entries.map(([key, item]) => [key, sorted(item)]));
}
function readDocument(bytes2, kind) {
  require2(bytes2.length <= kind.limit, "ENC-6", `${kind.type} exceeds its size limit.`);
  let value;
  try {
    value = JSON.parse(readText(bytes2));
  } catch {
    throw new Refused("ENC-5", `${kind.type} is not valid JSON.`);
  }
  if (!kind.shape(value)) {
    const refusal2 = new Refused("ENC-5", `${kind.type} has an unknown, missing or invalid field.`);
    throw kind.isOfLaterRelease(value) ? Object.assign(refusal2, { isOfLaterRelease: true }) : refusal2;
  }
  require2(equal(canonicalBytes(value), bytes2), "ENC-1", `${kind.type} is not in its canonical form.`);
  return value;
}
var Kind = class {
  /**
   * @param {string} type
   * @param {Record<string, Shape> | undefined} fields Of version 1, if there is one, without `type` and `version`.
   * @param {number} limit In bytes.
   * @param {Record<number, Record<string, Shape>>} [later] The fields of each later version.
   * @param {Record<number, Record<string, Shape>>} [optional] The fields that a version may also have.
   */
  constructor(type, fields, limit = 1 << 20, later = {}, optional = {}) {
    this.type = type;
    this.limit = limit;
    const versions = Object.entries({ ...fields && { 1: fields }, ...later });
    this.shape = either(...versions.map(([one, own]) => object({ type: oneOf(type), version: integer(+one, +one), ...own }, optional[+one])));
    this.newest = Math.max(...versions.map(([one]) => +one));
    this.hasNewWord = () => false;
  }
  /** Return whether an object that is not of this shape may be right for a later release. @param {any} value */
  isOfLaterRelease(value) {
    return value?.type === this.type && positive(value.version) && (value.version > this.newest || this.hasNewWord(value));
  }
};
var object = (fields, optional = {}) => (value) => typeof value === "object" && value !== null && !Array.isArray(value) && Object.keys(fields).every((name) => Object.hasOwn(value, name)) && Object.entries(value).every(
  ([name, item]) => Object.hasOwn(fields, name) ? fields[name](item) : Object.hasOwn(optional, name) && optional[name](item)
);
var list = (shape, least, most) => (value) => Array.isArray(value) && value.length >= least && value.length <= most && value.every((item) => shape(item));
var integer = (least, most) => (value) => Number.isSafeInteger(value) && Number(value) >= least && Number(value) <= most;
var matching = (pattern2) => (value) => typeof value === "string" && pattern2.test(value);
var oneOf = (...words2) => (value) => typeof value === "string" && words2.includes(value);
var either = (...shapes) => (value) => shapes.some((shape) => shape(value));
var bytes = (length) => (value) => {
  if (typeof value !== "string") return false;
  try {
    const found = readBase64url(value).length;
    return length === void 0 || found === length;
  } catch {
    return false;
  }
};
var flag = (value) => typeof value === "boolean";
var empty = oneOf("");
var count = integer(0, Number.MAX_SAFE_INTEGER);
var positive = integer(1, Number.MAX_SAFE_INTEGER);
var time = integer(0, 253118303999);
var digest = bytes(32);
var identifier = matching(/^[a-z0-9]([a-z0-9-]{0,62}[a-z0-9])?$/);
var words = matching(new RegExp(`^${TEXT}$`, "u"));
var JOINERS = new RegExp(JOINED, "gu");
var title = (value) => typeof value === "string" && words(value.replace(JOINERS, (found) => `${found.slice(0, -1)} `));

// clients/js/src/vendor/noble-ed25519.js
var freeze = Object.freeze;
var P = 0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffedn;
var N = 0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3edn;
var _d = 0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3n;
var Gx = 0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51an;
var Gy = 0x6666666666666666666666666666666666666666666666666666666666666658n;
var _a = P - 1n;
var ed25519_CURVE = freeze({
  p: P,
  n: N,
  h: 8n,
  a: _a,
  d: _d,
  Gx,
  Gy
});
var LEN = 32;
var isBytes = (a) => {
  return a instanceof Uint8Array || ArrayBuffer.isView(a) && a.constructor.name === "Uint8Array" && a.BYTES_PER_ELEMENT === 1;
};
var abytes = (value, length, title2 = "") => {
  if (isBytes(value) && (length === void 0 || value.length === length))
    return value;
  const bytes2 = isBytes(value);
  const ofLen = length !== void 0 ? ` of length ${length}` : "";
  const got = bytes2 ? `length=${value.length}` : `type=${typeof value}`;
  const message = (title2 ? `"${title2}" ` : "") + "expected Uint8Array" + ofLen + ", got " + got;
  if (!bytes2)
    throw new TypeError(message);
  throw new RangeError(message);
};
var snapshotBytes = (value, title2 = "", length) => Uint8Array.from(abytes(value, length, title2));
var padh = (n, pad) => n.toString(16).padStart(pad, "0");
var bytesToHex = (bytes2) => {
  let hex2 = "";
  for (const byte of abytes(bytes2))
    hex2 += padh(byte, 2);
  return hex2;
};
var hexToBytes = (hex2) => {
  const e = "hex invalid";
  if (typeof hex2 !== "string")
    throw new TypeError(e);
  if (hex2.length % 2 || !/^[\da-f]*$/i.test(hex2))
    throw new RangeError(e);
  const array = new Uint8Array(hex2.length / 2);
  for (let ai = 0, hi = 0; ai < array.length; ai++, hi += 2) {
    const n1 = hex2.charCodeAt(hi);
    const n2 = hex2.charCodeAt(hi + 1);
    array[ai] = ((n1 & 15) + (n1 >> 6) * 9) * 16 + (n2 & 15) + (n2 >> 6) * 9;
  }
  return array;
};
var concatBytes = (...arrays) => {
  let sum2 = 0;
  for (const a of arrays)
    sum2 += abytes(a).length;
  const res = new Uint8Array(sum2);
  let pad = 0;
  for (const a of arrays) {
    res.set(a, pad);
    pad += a.length;
  }
  return res;
};
var arange = (n, min, max, msg = "bad number: out of range") => {
  if (typeof n !== "bigint")
    throw new TypeError(msg);
  if (min <= n && n < max)
    return n;
  throw new RangeError(msg);
};
var mod = (a, b = P) => (a %= b) >= 0n ? a : b + a;
var P_MASK = (1n << 255n) - 1n;
var modP = (num) => {
  if (num < 0n)
    throw new RangeError("negative coordinate");
  let r = (num >> 255n) * 19n + (num & P_MASK);
  r = (r >> 255n) * 19n + (r & P_MASK);
  return r % P;
};
var modN = (a) => mod(a, N);
var invert = (number, modulo) => {
  if (number === 0n)
    throw new Error("invert: expected non-zero number");
  if (modulo <= 1n)
    throw new Error("invert: expected modulus > 1, got " + modulo);
  let a = mod(number, modulo);
  let b = modulo;
  let x = 0n, u = 1n;
  while (a !== 0n) {
    const q = b / a;
    const r = b - a * q;
    const m = x - u * q;
    b = a, a = r, x = u, u = m;
  }
  const gcd2 = b;
  if (gcd2 !== 1n)
    throw new Error("invert: does not exist");
  return mod(x, modulo);
};
var _hash = (name) => {
  const fn = hashes[name];
  if (typeof fn !== "function")
    throw new Error("hashes." + name + " not set");
  return fn;
};
var callHashAsync = async (name, ...m) => abytes(await _hash(name)(concatBytes(...m)), 64, "digest");
var apoint = (p) => {
  if (p instanceof Point)
    return p;
  throw new TypeError("Point expected");
};
var B256 = 2n ** 256n;
var Point = class _Point {
  static BASE;
  static ZERO;
  X;
  Y;
  Z;
  T;
  // Constructor only bounds-checks and freezes XYZT coordinates; it does not prove the point is
  // on-curve or that T matches X*Y/Z.
  constructor(X, Y, Z, T) {
    const max = B256;
    this.X = arange(X, 0n, max);
    this.Y = arange(Y, 0n, max);
    this.Z = arange(Z, 1n, max);
    this.T = arange(T, 0n, max);
    freeze(this);
  }
  static CURVE() {
    return ed25519_CURVE;
  }
  static fromAffine(p) {
    return new _Point(p.x, p.y, 1n, modP(p.x * p.y));
  }
  /** RFC8032 5.1.3: Uint8Array to Point. */
  static fromBytes(bytes2, zip215 = false) {
    const normed = snapshotBytes(bytes2, "point", LEN);
    const lastByte = normed[31];
    normed[31] = lastByte & ~128;
    const y = bytesToNumberLE(normed);
    if (!zip215)
      arange(y, 0n, P);
    const y2 = modP(y * y);
    const u = mod(y2 - 1n);
    const v = modP(_d * y2 + 1n);
    let { isValid, value: x } = uvRatio(u, v);
    if (!isValid)
      throw new Error("bad point: y not sqrt");
    const isLastByteOdd = !!(lastByte & 128);
    if (!zip215 && x === 0n && isLastByteOdd)
      throw new Error("bad point: x==0, isLastByteOdd");
    if (isLastByteOdd !== !!(x & 1n))
      x = mod(-x);
    return new _Point(x, y, 1n, modP(x * y));
  }
  static fromHex(hex2, zip215) {
    return _Point.fromBytes(hexToBytes(hex2), zip215);
  }
  get x() {
    return this.toAffine().x;
  }
  get y() {
    return this.toAffine().y;
  }
  /** Checks if the point is valid and on-curve. */
  assertValidity() {
    const a = _a;
    const d = _d;
    const p = this;
    if (p.is0())
      throw new Error("bad point: ZERO");
    const { X, Y, Z, T } = p;
    const X2 = modP(X * X);
    const Y2 = modP(Y * Y);
    const Z2 = modP(Z * Z);
    const Z4 = modP(Z2 * Z2);
    const aX2 = modP(X2 * a);
    const left = modP(Z2 * (aX2 + Y2));
    const right = mod(Z4 + modP(d * modP(X2 * Y2)));
    if (left !== right)
      throw new Error("bad point: equation left != right (1)");
    const XY = modP(X * Y);
    const ZT = modP(Z * T);
    if (XY !== ZT)
      throw new Error("bad point: equation left != right (2)");
    return this;
  }
  /** Equality check: compare points P&Q. */
  equals(other) {
    const { X: X1, Y: Y1, Z: Z1 } = this;
    const { X: X2, Y: Y2, Z: Z2 } = apoint(other);
    return modP(X1 * Z2) === modP(X2 * Z1) && modP(Y1 * Z2) === modP(Y2 * Z1);
  }
  is0() {
    return this.equals(I);
  }
  /** Flip point over y coordinate. */
  negate() {
    return new _Point(mod(-this.X), this.Y, this.Z, mod(-this.T));
  }
  /** Point doubling. Complete formula. Cost: `4M + 4S + 1*a + 6add + 1*2`. */
  double() {
    const { X: X1, Y: Y1, Z: Z1 } = this;
    const a = _a;
    const A = modP(X1 * X1);
    const B = modP(Y1 * Y1);
    const C = modP(2n * Z1 * Z1);
    const D = modP(a * A);
    const x1y1 = mod(X1 + Y1);
    const E = mod(modP(x1y1 * x1y1) - A - B);
    const G2 = mod(D + B);
    const F = mod(G2 - C);
    const H = mod(D - B);
    const X3 = modP(E * F);
    const Y3 = modP(G2 * H);
    const T3 = modP(E * H);
    const Z3 = modP(F * G2);
    return new _Point(X3, Y3, Z3, T3);
  }
  /** Point addition. Complete formula. Cost: `9M + 1*a + 1*d + 7add`. */
  add(other) {
    const { X: X1, Y: Y1, Z: Z1, T: T1 } = this;
    const { X: X2, Y: Y2, Z: Z2, T: T2 } = apoint(other);
    const a = _a;
    const d = _d;
    const A = modP(X1 * X2);
    const B = modP(Y1 * Y2);
    const C = modP(modP(T1 * d) * T2);
    const D = modP(Z1 * Z2);
    const E = mod(modP(mod(X1 + Y1) * mod(X2 + Y2)) - A - B);
    const F = mod(D - C);
    const G2 = mod(D + C);
    const H = mod(B - modP(a * A));
    const X3 = modP(E * F);
    const Y3 = modP(G2 * H);
    const T3 = modP(E * H);
    const Z3 = modP(F * G2);
    return new _Point(X3, Y3, Z3, T3);
  }
  subtract(other) {
    return this.add(apoint(other).negate());
  }
  /**
   * Point-by-scalar multiplication. Safe mode requires `1 <= n < CURVE.n`.
   * Unsafe mode additionally permits `n = 0` and returns the identity point for that case.
   * Uses {@link wNAF} for base point.
   * Uses fake point to mitigate side-channel leakage.
   * @param n - scalar by which point is multiplied
   * @param safe - safe mode guards against timing attacks; unsafe mode is faster
   */
  multiply(n, safe = true) {
    if (!safe && n === 0n)
      return I;
    arange(n, 1n, N);
    if (!safe && this.is0())
      return I;
    if (n === 1n)
      return this;
    if (this.equals(G))
      return wNAF(n).p;
    let p = I;
    let f = G;
    let d = this;
    for (let i = 0; safe ? i < 256 : n > 0n; i++) {
      if (n & 1n)
        p = p.add(d);
      else if (safe)
        f = f.add(d);
      d = d.double();
      n >>= 1n;
    }
    return p;
  }
  multiplyUnsafe(scalar) {
    return this.multiply(scalar, false);
  }
  /** Convert point to 2d xy affine point. (X, Y, Z) ∋ (x=X/Z, y=Y/Z) */
  toAffine() {
    const { X, Y, Z } = this;
    if (this.equals(I))
      return { x: 0n, y: 1n };
    const iz = invert(Z, P);
    if (modP(Z * iz) !== 1n)
      throw new Error("invalid inverse");
    return { x: modP(X * iz), y: modP(Y * iz) };
  }
  toBytes() {
    const { x, y } = this.toAffine();
    const b = numTo32bLE(y);
    b[31] |= x & 1n ? 128 : 0;
    return b;
  }
  toHex() {
    return bytesToHex(this.toBytes());
  }
  clearCofactor() {
    return this.multiply(8n, false);
  }
  isSmallOrder() {
    return this.clearCofactor().is0();
  }
  isTorsionFree() {
    return this.multiply(N / 2n, false).double().add(this).is0();
  }
};
var G = new Point(Gx, Gy, 1n, mod(Gx * Gy));
var I = new Point(0n, 1n, 1n, 0n);
Point.BASE = G;
Point.ZERO = I;
var numTo32bLE = (num) => hexToBytes(padh(arange(num, 0n, B256), 64)).reverse();
var bytesToNumberLE = (b) => BigInt("0x" + bytesToHex(Uint8Array.from(abytes(b)).reverse()));
var pow2 = (x, power2) => {
  let r = x;
  while (power2-- > 0) {
    r = modP(r * r);
  }
  return r;
};
var pow_2_252_3 = (x) => {
  const x2 = modP(x * x);
  const b2 = modP(x2 * x);
  const b4 = modP(pow2(b2, 2) * b2);
  const b5 = modP(pow2(b4, 1) * x);
  const b10 = modP(pow2(b5, 5) * b5);
  const b20 = modP(pow2(b10, 10) * b10);
  const b40 = modP(pow2(b20, 20) * b20);
  const b80 = modP(pow2(b40, 40) * b40);
  const b160 = modP(pow2(b80, 80) * b80);
  const b240 = modP(pow2(b160, 80) * b80);
  const b250 = modP(pow2(b240, 10) * b10);
  return modP(pow2(b250, 2) * x);
};
var RM1 = 0x2b8324804fc1df0b2b4d00993dfbd7a72f431806ad2fe478c4ee1b274a0ea0b0n;
var uvRatio = (u, v) => {
  const v3 = modP(v * modP(v * v));
  const v7 = modP(modP(v3 * v3) * v);
  const pow = pow_2_252_3(modP(u * v7));
  let x = modP(u * modP(v3 * pow));
  const vx2 = modP(v * modP(x * x));
  const root1 = x;
  const root2 = modP(x * RM1);
  const useRoot1 = vx2 === u;
  const useRoot2 = vx2 === mod(-u);
  const noRoot = vx2 === mod(-u * RM1);
  if (useRoot1)
    x = root1;
  if (useRoot2 || noRoot)
    x = root2;
  if ((mod(x) & 1n) === 1n)
    x = mod(-x);
  return { isValid: useRoot1 || useRoot2, value: x };
};
var modL_LE = (hash) => modN(bytesToNumberLE(hash));
var hashedToExtK = (hashed) => {
  const copy = snapshotBytes(hashed);
  const head = copy.slice(0, 32);
  head[0] &= 248;
  head[31] &= 127;
  head[31] |= 64;
  const prefix = copy.slice(32);
  const scalar = modL_LE(head);
  const point = G.multiply(scalar);
  const pointBytes = point.toBytes();
  return { head, prefix, scalar, point, pointBytes };
};
var getExtendedPublicKeyAsync = (secretKey) => callHashAsync("sha512Async", abytes(secretKey, LEN, "secretKey")).then(hashedToExtK);
var getPublicKeyAsync = (secretKey) => getExtendedPublicKeyAsync(secretKey).then((p) => p.pointBytes);
var hashFinishAsync = async (res) => res[1](await callHashAsync("sha512Async", res[0]));
var _sign = (e, rBytes, msg) => {
  const { pointBytes: A, scalar: s } = e;
  const r = modL_LE(rBytes);
  const R = G.multiply(r).toBytes();
  const hashable = concatBytes(R, A, msg);
  const finish = (hashed) => {
    const S = modN(r + modL_LE(hashed) * s);
    return abytes(concatBytes(R, numTo32bLE(S)), 64);
  };
  return [hashable, finish];
};
var signAsync = async (message, secretKey) => {
  const m = snapshotBytes(message, "message");
  const e = await getExtendedPublicKeyAsync(secretKey);
  return hashFinishAsync(_sign(e, await callHashAsync("sha512Async", e.prefix, m), m));
};
var hashes = {
  sha512Async: async (message) => {
    const s = globalThis?.crypto?.subtle;
    if (!s)
      throw new Error("crypto.subtle must be defined, consider polyfill");
    return new Uint8Array(await s.digest("SHA-512", concatBytes(message)));
  },
  sha512: void 0
};
var precompute = () => {
  const points = [];
  let p = G;
  let b;
  for (let w = 0; w < 33; w++) {
    b = p;
    points.push(b);
    for (let i = 1; i < 128; i++) {
      b = b.add(p);
      points.push(b);
    }
    p = b.double();
  }
  return points;
};
var Gpows = void 0;
var ctneg = (cnd, p) => {
  const n = p.negate();
  return cnd ? n : p;
};
var wNAF = (n) => {
  const comp = Gpows || (Gpows = precompute());
  let p = I;
  let f = G;
  for (let w = 0; w < 33; w++) {
    let wbits = Number(n & 255n);
    n >>= 8n;
    if (wbits > 128) {
      wbits -= 256;
      n += 1n;
    }
    const off = w * 128;
    const offP = off + Math.abs(wbits) - 1;
    const isOddW = w % 2 !== 0;
    const isNeg = wbits < 0;
    if (wbits === 0) {
      f = f.add(ctneg(isOddW, comp[off]));
    } else {
      p = p.add(ctneg(isNeg, comp[offP]));
    }
  }
  if (n !== 0n)
    throw new Error("invalid wnaf");
  return { p, f };
};

// clients/js/src/ed25519.js
var P2 = 2n ** 255n - 19n;
var L = 2n ** 252n + 27742317777372353535851937790883648493n;
var W = 0x05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826n;
var SMALL = [0n, 1n, P2 - 1n, W, P2 - W];
var littleEndian = (bytes2) => bytes2.reduceRight((value, byte) => value << 8n | BigInt(byte), 0n);
function isUsableKey(key) {
  const y = littleEndian(key) & 2n ** 255n - 1n;
  return key.length === 32 && y < P2 && !SMALL.includes(y);
}
async function verifySignature(key, message, signature) {
  if (signature.length !== 64 || littleEndian(signature.subarray(32)) >= L || !isUsableKey(key)) return false;
  const native = await importKey(key);
  const right = native && await crypto.subtle.verify("Ed25519", native, buffer(signature), buffer(message));
  return right || verifyByPoints(key, message, signature);
}
var buffer = (bytes2) => (
  /** @type {BufferSource} */
  bytes2
);
async function importKey(key) {
  try {
    return await crypto.subtle.importKey("raw", buffer(key), "Ed25519", false, ["verify"]);
  } catch {
    return void 0;
  }
}
async function verifyByPoints(key, message, signature) {
  const r = signature.subarray(0, 32);
  const digest2 = await crypto.subtle.digest("SHA-512", buffer(concat(r, key, message)));
  const k = littleEndian(new Uint8Array(digest2)) % L;
  const s = littleEndian(signature.subarray(32));
  try {
    const negated = Point.fromBytes(key).negate().multiply(k, false);
    return equal(Point.BASE.multiply(s, false).add(negated).toBytes(), r);
  } catch {
    return false;
  }
}

// clients/js/src/arithmetic.js
function bitLength(value) {
  const digits = value.toString(16);
  return 4 * (digits.length - 1) + 32 - Math.clz32(parseInt(digits[0], 16));
}
var LEADING_BITS = 50;
function gcd(a, b, onQuotient) {
  b %= a;
  for (let shift = bitLength(a); b; ) {
    const length = Math.ceil(Math.log2(Number(a >> BigInt(shift)) + 1));
    shift = Math.max(0, (length ? shift + length : bitLength(a)) - LEADING_BITS);
    let [x, y] = [Number(a >> BigInt(shift)), Number(b >> BigInt(shift))];
    let [A, B, C, D] = [1, 0, 0, 1];
    while (y + C > 0 && y + D > 0) {
      const quotient = Math.floor((x + A) / (y + C));
      if (quotient !== Math.floor((x + B) / (y + D))) break;
      onQuotient?.(quotient % 4);
      [A, B, C, D] = [C, D, A - quotient * C, B - quotient * D];
      [x, y] = [y, x - quotient * y];
    }
    if (B) {
      [a, b] = [BigInt(A) * a + BigInt(B) * b, BigInt(C) * a + BigInt(D) * b];
    } else {
      const quotient = a / b;
      onQuotient?.(Number(quotient & 3n));
      [a, b] = [b, a - quotient * b];
    }
  }
  return a;
}
function jacobi(value, n) {
  let [a, b, sign, belowIsA] = [Number(n & 3n), Number(value % n & 3n), 1, true];
  const divisor = gcd(n, value, (quotient) => {
    if (belowIsA && b & 1) {
      if (a === 3 && b === 3) sign = -sign;
      belowIsA = false;
    } else if (b === 2 && quotient * (a >> 1) + (quotient >> 1) & 1) {
      sign = -sign;
    }
    [a, b, belowIsA] = [b, a - quotient * b & 3, !belowIsA];
  });
  return divisor === 1n ? sign : 0;
}
function oddPrimes(bound) {
  const composite = new Uint8Array(bound);
  const primes = [];
  for (let one = 3; one < bound; one += 2) {
    if (composite[one]) continue;
    primes.push(one);
    for (let multiple = one * one; multiple < bound; multiple += 2 * one) composite[multiple] = 1;
  }
  return primes;
}
function isPower(n, k, bits) {
  const exponent = BigInt(k);
  let root = 0n;
  for (let bit = 1n << BigInt(Math.floor(bits / k)); bit; bit >>= 1n) if ((root | bit) ** exponent <= n) root |= bit;
  return root ** exponent === n;
}
function power(base, exponent, modulus) {
  const odd = [base % modulus];
  const square = odd[0] * odd[0] % modulus;
  const bits = exponent.toString(2);
  if (bits.length > 20) for (let i = 1; i < 16; i++) odd.push(odd[i - 1] * square % modulus);
  let result = 1n % modulus;
  for (let at = 0; at < bits.length; ) {
    let end = bits[at] === "0" ? at + 1 : Math.min(at + (odd.length > 1 ? 5 : 1), bits.length);
    while (bits[end - 1] === "0" && end > at + 1) end--;
    for (let i = at; i < end; i++) result = result * result % modulus;
    if (bits[at] === "1") result = result * odd[parseInt(bits.slice(at, end), 2) >> 1] % modulus;
    at = end;
  }
  return result;
}
function inverse(x, n) {
  let [rest, next, y, nextY] = [x % n, n, 1n, 0n];
  while (next) {
    const quotient = rest / next;
    [rest, next, y, nextY] = [next, rest - quotient * next, nextY, y - quotient * nextY];
  }
  const square = n * n;
  return (y * (2n - x * y) % square + square) % square;
}
var PairRing = class {
  #cut;
  /** 2^cut, as quotient and remainder by n. */
  #fold;
  #down;
  #further;
  #reciprocal;
  /** @param {bigint} n */
  constructor(n) {
    const bits = BigInt(n.toString(2).length);
    this.n = n;
    this.#cut = bits + bits / 2n;
    this.#fold = { quotient: (1n << this.#cut) / n, remainder: (1n << this.#cut) % n };
    this.#down = bits - 2n;
    this.#further = bits / 2n + 12n;
    this.#reciprocal = (1n << this.#down + this.#further) / n;
  }
  /** @param {bigint} value @returns {Pair} */
  split(value) {
    return [value % this.n, value / this.n % this.n];
  }
  /** @param {Pair} pair */
  join([low, high]) {
    return (low + high * this.n) % (this.n * this.n);
  }
  /** @param {Pair} x @param {Pair} y @returns {Pair} */
  multiply([a, b], [c, d]) {
    return this.#reduce(a * c, a * d + b * c);
  }
  /** @param {Pair} x @returns {Pair} */
  square([a, b]) {
    return this.#reduce(a * a, a * b << 1n);
  }
  /** Return x^exponent modulo n², by digits of five bits. @param {bigint} x @param {bigint} exponent Public. */
  power(x, exponent) {
    const table = [this.split(1n), this.split(x)];
    while (table.length < 32) table.push(this.multiply(table[table.length - 1], table[1]));
    let result = table[0];
    for (const digit of exponent.toString(32)) {
      for (let i = 0; i < 5; i++) result = this.square(result);
      result = this.multiply(result, table[parseInt(digit, 32)]);
    }
    return this.join(result);
  }
  /** Return the same number in halves below 2n. @param {bigint} low @param {bigint} high @returns {Pair} */
  #reduce(low, high) {
    const top = low >> this.#cut;
    const rest = this.#folded(low, top);
    const carry = this.#quotient(rest);
    const carried = high + top * this.#fold.quotient + carry;
    const sum2 = this.#folded(carried, carried >> this.#cut);
    return [rest - carry * this.n, sum2 - this.#quotient(sum2) * this.n];
  }
  /** Return a shorter number that equals x modulo n. @param {bigint} x Below 16n². @param {bigint} top Its bits above the cut. */
  #folded(x, top) {
    return BigInt.asUintN(Number(this.#cut), x) + top * this.#fold.remainder;
  }
  /** Return ⌊x/n⌋ or one less. @param {bigint} x Folded. */
  #quotient(x) {
    return (x >> this.#down) * this.#reciprocal >> this.#further;
  }
};
var COMBS = 5;
var FixedBase = class {
  #ring;
  #base;
  #height;
  /** The last tooth made. @type {Pair | undefined} */
  #tooth;
  /** @type {Pair[][]} */
  #tables = [];
  /** The last factor of a power, by its number of combs. @type {Pair[]} */
  #corrections = [];
  /**
   * @param {bigint} base A unit below n².
   * @param {bigint} n
   * @param {number} bits Usual length of an exponent. Its tables are made at once.
   * @param {number} [teeth] Bits of an exponent that one product covers. Each doubles the tables.
   */
  constructor(base, n, bits, teeth = 8) {
    this.teeth = teeth;
    this.bits = bits;
    this.#ring = new PairRing(n);
    this.#base = this.#ring.split(base);
    this.#height = Math.ceil((bits + 1) / teeth / COMBS);
    this.#reach(bits);
  }
  /**
   * Return base^exponent modulo n².
   *
   * @param {bigint} exponent Of either sign.
   * @param {number} [bits] A public bound on its length.
   */
  power(exponent, bits = this.bits) {
    if ((exponent < 0n ? -exponent : exponent) >> BigInt(bits)) throw new RangeError("An exponent is longer than announced.");
    const combs = this.#reach(bits);
    return this.#ring.join(this.#ring.multiply(this.#comb(exponent, combs), this.#corrections[combs]));
  }
  /** Make what exponents of this length need, and return their number of combs. @param {number} bits */
  #reach(bits) {
    const ring = this.#ring;
    const combs = Math.ceil((bits + 1) / this.teeth / this.#height);
    while (this.#tables.length < combs) {
      const table = [this.#base];
      for (let i = 0; i < this.teeth; i++) {
        const tooth = this.#nextTooth();
        table.push(...table.map((entry) => ring.multiply(entry, tooth)));
      }
      this.#tables.push(table);
    }
    this.#corrections[combs] ??= ring.split(inverse(ring.join(this.#comb(0n, combs)), ring.n));
    return combs;
  }
  #nextTooth() {
    if (this.#tooth) for (let i = 0; i < this.#height; i++) this.#tooth = this.#ring.square(this.#tooth);
    return this.#tooth ??= this.#base;
  }
  /** Return base^exponent times a factor that depends on the number of combs only. @param {bigint} exponent @param {number} combs */
  #comb(exponent, combs) {
    const [ring, height, teeth] = [this.#ring, this.#height, this.teeth];
    const length = combs * teeth * height;
    const digits = (exponent + (3n << BigInt(length - 1))).toString(2);
    let result = this.#base;
    for (let row = height - 1; row >= 0; row--) {
      result = ring.square(result);
      for (let comb = 0; comb < combs; comb++) {
        let entry = 0;
        for (let i = 0; i < teeth; i++) entry |= (digits.charCodeAt(length - (comb * teeth + i) * height - row) & 1) << i;
        result = ring.multiply(result, this.#tables[comb][entry]);
      }
    }
    return result;
  }
};

// clients/js/src/hashes.js
var sha256 = async (bytes2) => new Uint8Array(await crypto.subtle.digest(
  "SHA-256",
  /** @type {BufferSource} */
  bytes2
));
var framed = (bytes2) => [u32be(bytes2.length), bytes2];
var framedDigest = (domain, items) => sha256(concat(...framed(utf8(domain)), u32be(items.length), ...items.flatMap(framed)));
async function hashToUnit(n, label, index) {
  const width = n.toString(16).length / 2;
  const blocks = Math.ceil((width + 16) / 32);
  for (let attempt = 0; ; attempt++) {
    const items = [writeNumber(n, width), label, u32be(index), u32be(attempt)];
    const digests = Array.from(
      { length: blocks },
      (_, t) => framedDigest("evote/v1/hash-to-unit", [...items, u32be(t)])
    );
    const value = readNumber(concat(...await Promise.all(digests)).slice(0, width + 16)) % n;
    if (gcd(n, value) === 1n) return value;
  }
}
var leafHash = (entry) => sha256(concat(Uint8Array.of(0), entry));
var nodeHash = (left, right) => sha256(concat(Uint8Array.of(1), left, right));

// clients/js/src/key.js
var SETS = /* @__PURE__ */ new Map([["evote-2048", 2048], ["evote-3072", 3072], ["evote-4096", 4096], ["toy-512", 512]]);
var CHALLENGE_BITS = 256;
var SLACK_BITS = 128;
var USUAL_MULTIPLE_BITS = 8;
var MANY_POWERS = 120;
var ROOTS = 8;
var SQUARE_ROOTS = 128;
var SMALL_BITS = 20;
var verified = "";
var PublicKey = class _PublicKey {
  /**
   * @param {bigint} n
   * @param {bigint} h
   * @param {bigint} base H = h^n modulo n².
   * @param {number} bits Of n.
   */
  constructor(n, h, base, bits) {
    this.n = n;
    this.square = n * n;
    this.h = h;
    this.base = base;
    this.bits = bits;
    this.exponentBits = bits / 2;
    this.responseBits = bits / 2 + CHALLENGE_BITS + SLACK_BITS;
    this.table = void 0;
  }
  /**
   * Read a modulus, and derive the rest.
   *
   * Spec: KEY-1, MOD-1
   *
   * @param {string} parameters Name of a set.
   * @param {string} modulus As in `keys.json`.
   */
  static async read(parameters, modulus) {
    const bits = SETS.get(parameters);
    require2(bits, "PAR-1", "The parameter set is unknown.");
    const bytes2 = readBase64url(modulus);
    const n = readNumber(bytes2);
    require2(
      bytes2.length === bits / 8 && n & 1n && n >> BigInt(bits - 1),
      "MOD-1",
      "The key length does not match its parameter set."
    );
    const x = await hashToUnit(n, utf8("h"), 0);
    const h = n - x * x % n;
    return new _PublicKey(n, h, new PairRing(n).power(h, n), bits);
  }
  /** Return the table for powers of H, making it unless there is one large enough. @param {number} [powers] How many are to come. */
  prepare(powers = 0) {
    const teeth = powers < MANY_POWERS ? 8 : 10;
    if (!this.table || this.table.teeth < teeth) this.table = new FixedBase(this.base, this.n, this.responseBits + USUAL_MULTIPLE_BITS, teeth);
    return this.table;
  }
  /** Return the number of bytes of a ciphertext. */
  get ciphertextBytes() {
    return this.bits / 4;
  }
  /** Return g^m modulo n², for any whole number m. @param {bigint} m */
  messagePower(m) {
    return 1n + (m % this.n + this.n) % this.n * this.n;
  }
  /** Return whether a number is in its range and invertible modulo n². @param {bigint} x */
  isUnit(x) {
    return x > 0n && x < this.square && gcd(this.n, x) === 1n;
  }
};
async function verifyModulus({ n, bits }, certificate) {
  const [roots, squares] = [[...certificate.roots], [...certificate.square_roots]];
  const claim = JSON.stringify([String(n), bits, roots, squares]);
  if (claim === verified) return;
  const wrong = "The key's certificate is invalid.";
  const exponents = [2, ...oddPrimes(Math.ceil(bits / SMALL_BITS))];
  require2(!exponents.some((k) => isPower(n, k, bits)), "MOD-3", wrong);
  const { value: nonSquare } = await unitsWithSymbol(n, "prime", -1).next();
  require2(power(nonSquare, n / 2n, n) !== n - 1n, "MOD-2", wrong);
  require2(oddPrimes(2 ** SMALL_BITS).every((prime) => n % BigInt(prime)), "MOD-4", wrong);
  require2(roots.length === ROOTS && squares.length === SQUARE_ROOTS, "MOD-5", wrong);
  const numbers = [...roots, ...squares].map((text2) => {
    const bytes2 = readBase64url(text2);
    require2(bytes2.length === bits / 8, "PAR-3", wrong);
    return readNumber(bytes2);
  });
  for (const x of numbers) require2(x > 0n && x < n, "MOD-6", wrong);
  const product = numbers.reduce((total, x) => total * x % n);
  require2(gcd(n, product) === 1n, "MOD-6", wrong);
  for (let i = 1; i <= ROOTS; i++)
    require2(power(numbers[i - 1], n, n) === await hashToUnit(n, utf8("gcd"), i), "MOD-7", wrong);
  const values = unitsWithSymbol(n, "blum", 1);
  for (const root of numbers.slice(ROOTS)) {
    const { value: y } = await values.next();
    const square = root ** 2n % n;
    require2(square === y || square === n - y, "MOD-8", wrong);
  }
  verified = claim;
}
async function* unitsWithSymbol(n, label, symbol) {
  for (let index = 0; ; index++) {
    const value = await hashToUnit(n, utf8(label), index);
    if (jacobi(value, n) === symbol) yield value;
  }
}
var ciphertextOf = (key, value) => writeNumber(value, key.ciphertextBytes);
var INTEGER_SHARE_EXTRA_BITS = 320;
function hasValidShareBits({ ceremony, groups, share_bits }, bits) {
  if (share_bits === bits) return ceremony === "dealer";
  return share_bits === bits + INTEGER_SHARE_EXTRA_BITS && (ceremony === "distributed" || groups.length > 1);
}

// clients/js/src/questions.js
var ONE = /* @__PURE__ */ new Map([[0, 1n]]);
var ZERO = /* @__PURE__ */ new Map();
var NO_OR_YES = [0n, 1n];
var AT_ONCE = 16;
var RANKING_DIGIT_BITS = 13;
var MOST = { forms: 750, ciphertexts: 200, sums: 8, bytes: 75e4 };
var range = (length) => Array.from({ length }, (_, i) => i);
function plus(left, right, times2) {
  const total = new Map(left);
  for (const [k, multiple] of right) total.set(k, (total.get(k) ?? 0n) + times2 * multiple);
  return new Map([...total].filter(([, multiple]) => multiple));
}
var sumOf = (forms) => forms.reduce((total, form) => plus(total, form, 1n), ZERO);
var isRanked = ({ result, options }) => result.rule === "ranking" && options.length > 0;
var scaleOf = ({ result, options }) => result.rule === "judgment" && options.length ? result.grades : [];
var isPreferential = (question2) => isRanked(question2) || scaleOf(question2).length > 0;
function questionsOf({ questions: questions2, id, title: title2, lists, seats, method, tie_rule, incomplete, substitutes_per_seat, threshold: threshold2, bonus_seats }) {
  if (questions2) return questions2;
  const result = { rule: "seats", seats, method, tie_rule, incomplete, quorum: { numerator: 0, denominator: 1 }, struck: "" };
  if (substitutes_per_seat) result.substitutes_per_seat = substitutes_per_seat;
  if (threshold2) result.threshold = threshold2;
  if (bonus_seats) result.bonus_seats = bonus_seats;
  return [{ id, title: title2, options: lists, least: 1, most: 1, blank: true, strike: false, result }];
}
function readChoice(contest, choice) {
  const questions2 = questionsOf(contest);
  const unknown = contest.questions ? "QST-8" : "MAN-1";
  if (typeof choice === "string") {
    require2(choice === "blank" || questions2.length === 1, "QST-8", "The contest has several questions: answer each by its id.");
    return questions2.map((question2) => readAnswer(question2, choice, unknown));
  }
  const ids = questions2.map((one) => one.id);
  const named = Object.keys(choice ?? {});
  const complete = !Array.isArray(choice) && named.length === ids.length && ids.every((id) => named.includes(id));
  require2(complete, typeof choice === "object" ? "QST-8" : unknown, `Answer exactly these questions: ${ids.join(", ")}.`);
  return questions2.map((question2) => readAnswer(question2, choice[question2.id], unknown));
}
function readAnswer(question2, answer3, unknown) {
  const { id, options, least, most, blank, strike } = question2;
  const wrong = `Question ${id} does not allow this answer.`;
  if (isPreferential(question2)) return { marked: [], struck: [], levels: readLevels(question2, answer3, wrong) };
  const isList = typeof answer3 === "object" && !Array.isArray(answer3);
  const { list: list2, struck = [], ...rest } = isList && answer3 || { list: answer3 };
  require2(Array.isArray(struck) && Object.keys(rest).length === 0, "QST-8", wrong);
  const ids = options.map((option2) => option2.id);
  const given = answer3 === "blank" ? [] : Array.isArray(answer3) ? [...answer3] : [list2];
  const marked = given.map((one) => ids.indexOf(one) + 1);
  require2(!marked.includes(0), unknown, `There is no such choice: question ${id} offers ${[...blank ? ["blank"] : [], ...ids].join(", ")}.`);
  const number = least <= marked.length && marked.length <= most || blank && marked.length === 0;
  require2(number && new Set(marked).size === marked.length, "QST-8", wrong);
  const names = strike && marked.length ? options[marked[0] - 1].candidates.length : 0;
  const places = range(names).map((i) => i + 1).filter((place) => struck.includes(place));
  require2(places.length === struck.length, "QST-8", wrong);
  return names && places.length === names ? { marked: [], struck: [] } : { marked, struck: places };
}
var isRecord = (value) => Object.prototype.toString.call(value) === "[object Object]";
function readLevels(question2, answer3, wrong) {
  const [ids, scale, ranked] = [question2.options.map((option2) => option2.id), scaleOf(question2), isRanked(question2)];
  const blank = ids.map(() => 0);
  if (answer3 === "blank" || Array.isArray(answer3) && answer3.length === 0) return blank;
  const values = answer3?.[ranked ? "ranks" : "grades"];
  require2(isRecord(values) && Object.keys(answer3).length === 1, "QST-8", wrong);
  const given = new Map(Object.entries(values));
  for (const [id, value] of given)
    require2(ids.includes(id) && (ranked ? Number.isInteger(value) && value > 0 : scale.includes(value)), "QST-8", wrong);
  if (!ranked) return given.size ? ids.map((id) => scale.indexOf(given.get(id)) + 1 || scale.length) : blank;
  const used = [...new Set(given.values())].sort((x, y) => x - y);
  const ranks = ids.map((id) => used.indexOf(given.get(id)) + 1);
  return new Set(ranks).size > 1 ? ranks : blank;
}
function placesOf({ levels = [] }) {
  const ranks = levels.map((rank) => rank || levels.length + 1);
  const order = range(ranks.length).sort((i, j) => ranks[i] - ranks[j] || i - j);
  return { order, ties: order.map((option2, t) => ranks[option2] === ranks[order[t + 1]]) };
}
function verifyQuestions(questions2) {
  require2(new Set(questions2.map((one) => one.id)).size === questions2.length, "QST-1", "Two questions have the same id.");
  for (const { id, options, least, most, blank, strike, result } of questions2) {
    const wrong = `Question ${id} cannot be asked as it is written.`;
    if (options.length && (result.rule === "ranking" || result.rule === "judgment")) {
      require2(options.length >= Math.max(2, result.seats) && least === 1 && most === 1 && blank, "RNK-1", wrong);
      require2(result.rule === "ranking" || new Set(result.grades).size === result.grades.length, "RNK-1", wrong);
    }
    require2(least <= most && most <= Math.max(options.length, 1), "QST-1", wrong);
    require2(!blank || least > 0, "QST-2", wrong);
    require2(blank || least < options.length, "QST-3", wrong);
    require2(!strike || blank && result.rule === "seats", "QST-4", wrong);
    require2(!strike || most === 1, "QST-7", wrong);
    const fillsSeats = "seats" in result;
    require2(options.length > 0 || questions2.length === 1 && fillsSeats && blank, "QST-9", wrong);
  }
}
var Plan = class {
  /** @type {Clause[]} */
  clauses = [];
  /** Those of all clauses, in order. @type {Form[]} */
  forms = [];
  /** What the tally opens. @type {{ form: Form, labels: Label[] }[]} */
  sums = [];
  /** Their number. */
  ciphertexts = 0;
  #sizes;
  #room;
  /**
   * Spec: QST, "The ballot plan"
   *
   * @param {Contest} contest Its questions passed `verifyQuestions`.
   * @param {number} digitBits Bits of a counter (PAR-4).
   * @param {Sizes} sizes
   * @throws {import("./errors.js").Refused} MAN-6, QST-4, QST-6
   */
  constructor(contest, digitBits, sizes) {
    this.digitBits = digitBits;
    this.#sizes = sizes;
    this.#room = Math.floor((sizes.bits / 2 - 2) / digitBits);
    if (!contest.questions) this.#lists(contest.lists.length + 1);
    for (const [q, question2] of (contest.questions ?? []).entries())
      if (isRanked(question2)) this.#ranking(q, question2.options.length);
      else if (isPreferential(question2)) this.#judgment(q, question2.options.length, scaleOf(question2).length);
      else if (question2.least === 1 && question2.most === 1) this.#oneMark(q, question2);
      else this.#marks(q, question2);
  }
  /** Return the length of the greatest multiple of any ciphertext but g. */
  get multipleBits() {
    const multiples = this.forms.flatMap((form) => [...form].filter(([k]) => k).map(([, x]) => x < 0n ? -x : x));
    return Math.max(...multiples.map((x) => x.toString(2).length));
  }
  /** @param {number} options Including blank. */
  #lists(options) {
    require2(options <= this.#room, "MAN-6", "The contest has more options than can be counted.");
    const vote = this.#choose(ONE, this.#powers(range(options)), (answers) => answers[0].marked[0] ?? 0);
    this.#count(vote, range(options).map((option2) => [0, option2]));
  }
  /** @param {number} q @param {Question} question */
  #oneMark(q, { options, blank, strike }) {
    const first = blank ? 0 : 1;
    const places = options.length + 1 - first;
    const pages = Math.ceil(places / this.#room);
    const size = Math.ceil(places / pages);
    require2(!strike || pages === 1, "QST-4", "The question has more lists than can be counted with strike-outs.");
    const placeOf = (answers) => (answers[q].marked[0] ?? 0) - first;
    const vote = this.#place(size, (answers) => placeOf(answers) % size);
    let left = vote;
    for (const page of range(pages)) {
      const isOnPage = (answers) => Number(Math.floor(placeOf(answers) / size) === page);
      const block = page < pages - 1 ? this.#choose(left, NO_OR_YES, isOnPage) : left;
      this.#count(block, range(size).map((i) => [q, Math.min(page * size + i, places - 1) + first]));
      left = plus(left, block, -1n);
    }
    const lengths = [0, ...options.map((option2) => option2.candidates.length)];
    for (const name of range(strike ? Math.max(...lengths) : 0)) {
      const struck = this.#choose(vote, NO_OR_YES, (answers) => Number(answers[q].struck.includes(name + 1)));
      this.#count(struck, lengths.map((length, option2) => name < length ? [q, option2, name] : []));
    }
  }
  /** @param {number} q @param {Question} question */
  #marks(q, { options, least, most, blank }) {
    let total = ZERO;
    for (let option2 = blank ? 0 : 1; option2 <= options.length; option2++) {
      const isMarked = ({ marked }) => option2 ? marked.includes(option2) : marked.length === 0;
      const mark = this.#choose(ONE, NO_OR_YES, (answers) => Number(isMarked(answers[q])));
      this.#count(mark, [[q, option2]]);
      total = plus(total, mark, option2 ? 1n : BigInt(most));
    }
    if (!blank && least === 0 && most === options.length) return;
    const forms = range(most - least + 1).map((i) => plus(total, ONE, -BigInt(least + i)));
    this.#add({ forms, makes: false, pick: (answers) => (answers[q].marked.length || (blank ? most : 0)) - least });
  }
  /** Spec: RNK-3 @param {number} q @param {number} m Options. */
  #ranking(q, m) {
    const stride = Math.ceil(RANKING_DIGIT_BITS / this.digitBits);
    const digits = this.#powers(range(m).map((i) => i * stride));
    const places = range(m).map((t) => this.#choose(ONE, digits, (answers) => placesOf(answers[q]).order[t]));
    this.#add({ forms: [plus(sumOf(places), ONE, -digits.reduce((x, y) => x + y))], makes: false, pick: () => 0 });
    const later = range(m - 1).map((t) => sumOf(places.slice(t + 1)));
    const below = places.map(() => ZERO);
    for (const t of range(m - 1).reverse()) below[t] = this.#oneOf([later[t], below[t + 1]], (answers) => Number(placesOf(answers[q]).ties[t]));
    const rows = digits.map((digit, i) => {
      const forms = places.map((place, t) => plus(below[t], plus(place, ONE, -digit), BigInt(m * (i + 1))));
      const row = this.#oneOf(forms, (answers) => placesOf(answers[q]).order.indexOf(i));
      this.#count(row, range(m * stride).map((at) => at % stride || at === i * stride ? [] : [q, i + 1, at / stride]));
      return row;
    });
    this.#add({ forms: [plus(sumOf(rows), sumOf(below), -1n)], makes: false, pick: () => 0 });
    const blank = this.#blank(q);
    const somePreference = later.map((form, t) => plus(sumOf([form, blank]), below[t], -1n));
    const allEqual = plus(sumOf([below[0], ONE]), blank, -1n);
    this.#add({ forms: [...somePreference, allEqual], makes: false, pick: (answers) => placesOf(answers[q]).ties.indexOf(false) });
  }
  /** Spec: RNK-4 @param {number} q @param {number} options @param {number} grades */
  #judgment(q, options, grades) {
    const valid = plus(ONE, this.#blank(q), -1n);
    for (const i of range(options)) {
      const row = this.#choose(valid, this.#powers(range(grades)), (answers) => (answers[q].levels?.[i] || grades) - 1);
      this.#count(row, range(grades).map((grade) => [q, i + 1, grade]));
    }
  }
  /** Make and count a ciphertext that holds 1 if a ranking or judgment is blank. @param {number} q */
  #blank(q) {
    const blank = this.#choose(ONE, NO_OR_YES, (answers) => Number(!answers[q].levels?.some(Boolean)));
    this.#count(blank, [[q, 0]]);
    return blank;
  }
  /** PLACE: make a ciphertext that holds M^i. @param {number} places @param {Clause["pick"]} pick Returns i. */
  #place(places, pick) {
    if (places <= AT_ONCE) return this.#choose(ONE, this.#powers(range(places)), pick);
    const width = Math.ceil(Math.sqrt(places));
    const starts = range(Math.ceil(places / width)).map((j) => Math.min(j * width, places - width));
    const rowOf = (answers) => Math.floor(pick(answers) / width);
    const row = this.#choose(ONE, this.#powers(starts), rowOf);
    return this.#choose(row, this.#powers(range(width)), (answers) => pick(answers) - starts[rowOf(answers)]);
  }
  /**
   * CHOOSE: make a ciphertext that holds the base times one of the factors.
   *
   * @param {Form} base
   * @param {bigint[]} factors
   * @param {Clause["pick"]} pick
   * @returns {Form}
   */
  #choose(base, factors, pick) {
    return this.#oneOf(factors.map((factor) => plus(ZERO, base, factor)), pick);
  }
  /** ONEOF: make a ciphertext that holds one of the forms. @param {Form[]} forms @param {Clause["pick"]} pick @returns {Form} */
  #oneOf(forms, pick) {
    const made = /* @__PURE__ */ new Map([[++this.ciphertexts, 1n]]);
    this.#add({ forms: forms.map((form) => plus(made, form, -1n)), makes: true, pick });
    return made;
  }
  /** @param {Clause} clause */
  #add(clause) {
    this.clauses.push(clause);
    this.forms.push(...clause.forms);
    const { bits, responseBits } = this.#sizes;
    const bytes2 = this.forms.length * (bits / 4 + 32 + responseBits / 8) + this.ciphertexts * bits / 4;
    requireSmall(this.forms.length <= MOST.forms && this.ciphertexts <= MOST.ciphertexts && bytes2 <= MOST.bytes);
  }
  /** Lay a block of counters into the last sum, or into a new one. @param {Form} block @param {Label[]} labels */
  #count(block, labels) {
    let sum2 = this.sums[this.sums.length - 1];
    if (!sum2 || sum2.labels.length + labels.length > this.#room) this.sums.push(sum2 = { form: /* @__PURE__ */ new Map(), labels: [] });
    requireSmall(this.sums.length <= MOST.sums && labels.length <= this.#room);
    sum2.form = plus(sum2.form, block, 1n << BigInt(this.digitBits * sum2.labels.length));
    sum2.labels.push(...labels);
  }
  /** Return M^i for each place i. @param {number[]} places */
  #powers(places) {
    return places.map((i) => 1n << BigInt(this.digitBits * i));
  }
};
var requireSmall = (small) => require2(small, "QST-6", "The contest asks more than a ballot can hold.");

// clients/js/src/kinds.js
var MODE = oneOf("REAL", "TEST");
var SET = oneOf("evote-2048", "evote-3072", "evote-4096", "toy-512");
var ORIGIN = matching(/^[a-z0-9][a-z0-9./-]{0,199}$/);
var SIGNATURES = list(object({ trustee: identifier, signature: bytes(64) }), 0, 200);
var SOFTWARE = object({ name: words, release: words, digest });
var ROLE = oneOf("president", "secretary", "delegate", "substitute", "trustee", "technician");
var SEALED = {
  manifest: digest,
  keys: digest,
  drill: digest,
  log_key: words,
  reference_key: words,
  register_key: words,
  supersedes: list(digest, 0, 1),
  reason: either(words, empty),
  signatures: SIGNATURES
};
var SEAL = new Kind("evote/seal", SEALED, 1 << 20, { 3: { ...SEALED, circle: digest } });
var SECRET = object({ salt: digest, phrase: either(words, empty) });
var PARTICIPANT = object({ name: words, commitment: digest, revealed: list(SECRET, 0, 1) });
var QUESTION_NAME = (value) => typeof value === "string" && list(identifier, 1, 2)(value.split("."));
var drawing = (contest) => ({
  method: oneOf("commit-reveal", "by-hand"),
  subject: object({
    purpose: oneOf("lists", "tie"),
    origin: ORIGIN,
    election: either(digest, empty),
    contest,
    items: list(identifier, 2, 255)
  }),
  attempts: list(object({ participants: list(PARTICIPANT, 2, 50) }), 0, 20),
  witnesses: list(words, 0, 50),
  remark: either(words, empty),
  order: list(identifier, 2, 255)
});
var DRAWING = new Kind("evote/drawing", drawing(identifier), 1 << 20, { 2: drawing(QUESTION_NAME) });
var DRAWN = list(DRAWING.shape, 0, 1);
var titleIn = (version) => version >= 6 ? title : words;
var person = (version) => ({ name: titleIn(version), age_rank: positive });
var FILE = object({ file: matching(/^[a-z0-9][a-z0-9._-]{0,99}$/), digest });
var option = (version) => ({
  id: identifier,
  name: titleIn(version),
  affiliation: titleIn(version),
  unions: list(object({ name: words, parts: integer(1, 1e6) }), 0, 20),
  professions: list(FILE, 0, 1)
});
var ballotList = (version) => object({ ...option(version), candidates: list(object(person(version)), 1, 1e3) });
var SEAT_COUNT = integer(1, 1e3);
var seatRules = (version) => ({
  seats: SEAT_COUNT,
  method: oneOf("highest-average", "largest-remainder", ...version >= 8 ? ["sainte-lague"] : []),
  tie_rule: list(oneOf("most-votes", "most-candidates", "oldest-candidate", "lot", ...version >= 8 ? ["youngest-candidate"] : []), 1, 4),
  incomplete: oneOf("vacant", "second")
});
var FRACTION = { numerator: integer(0, 1e3), denominator: integer(1, 1e3) };
var threshold = (version) => object(FRACTION, version >= 6 ? { strict: (value) => value === true, minimum: integer(1, 1e9) } : {});
var PASSING_ON = { passes_on: (value) => value === true };
var optionalSeatRules = (version) => ({
  ...version >= 6 && { substitutes_per_seat: integer(1, 10) },
  ...version >= 8 && { threshold: threshold(version), bonus_seats: SEAT_COUNT }
});
function question(version) {
  const [third, fourth] = [version >= 3, version >= 4];
  const none = fourth ? { none_of_the_above: identifier } : void 0;
  const majority = { majority: threshold(version), of: oneOf("valid", "registered", ...third ? ["voters"] : []) };
  const candidates = list(object(person(version), third ? { category: words } : {}), 0, 1e3);
  const reserved = list(object({ category: words, seats: SEAT_COUNT }), 1, 20);
  const tie = { tie_rule: list(oneOf("oldest-candidate", "lot", ...fourth ? ["run-off"] : []), 1, 1) };
  const preferential = [
    object({ rule: oneOf("ranking"), method: oneOf("schulze", "borda"), seats: integer(1, 255), ...tie }, none),
    object({ rule: oneOf("judgment"), grades: list(titleIn(version), 2, 10), seats: integer(1, 255), ...tie }, none)
  ];
  return object({
    id: identifier,
    title: titleIn(version),
    options: list(object({ ...option(version), candidates }), third ? 0 : 1, 255),
    drawing: DRAWN,
    least: integer(0, 255),
    most: integer(1, 255),
    blank: flag,
    strike: flag,
    result: either(
      object({ rule: oneOf("seats"), ...seatRules(version), quorum: threshold(version), struck: oneOf("behind", "by-votes", "") }, third ? { reserved, ...fourth && { reserved_to: oneOf("oldest-candidate", "most-votes") }, ...optionalSeatRules(version) } : {}),
      object({ rule: oneOf("most-votes"), seats: SEAT_COUNT, ...majority, ...tie }, none),
      object({ rule: oneOf("answer"), ...majority, quorum: threshold(version) }, third ? { abstentions: list(identifier, 1, 254), ...fourth && { quorum_of: oneOf("people") }, ...version >= 6 && { adopting: identifier } } : {}),
      object({ rule: oneOf("counts"), grades: flag }),
      ...third ? preferential : []
    )
  }, third ? { details: list(titleIn(version), 1, 100), attachment: FILE } : {});
}
var anyContest = (version) => ({
  id: identifier,
  title: titleIn(version),
  body: titleIn(version),
  college: titleIn(version),
  accept_small: flag,
  sections: list(object({ id: identifier, name: titleIn(version) }), 1, 1e3)
});
var listContest = (version) => ({ ...anyContest(version), ballot: oneOf("list"), lists: list(ballotList(version), 1, 255), drawing: DRAWN, ...seatRules(version) });
function contests(version) {
  const paired = version >= 3 ? { substitutes_of: identifier, ...version >= 7 && PASSING_ON } : void 0;
  const ofQuestions = { ...anyContest(version), ballot: oneOf("questions"), questions: list(question(version), 1, 50) };
  const optional = version >= 5 ? { ...paired, quorum: threshold(version), quorum_of: oneOf("people") } : paired;
  const ofLists = object(listContest(version), version >= 6 ? { ...paired, ...optionalSeatRules(version) } : paired);
  return list(either(ofLists, object(ofQuestions, optional)), 1, 1e3);
}
var GROUP = object({
  id: identifier,
  name: words,
  threshold: integer(1, 20),
  members: list(object({ index: integer(1, 20), id: identifier, name: words, role: ROLE }), 1, 60)
});
var UNIT = object({
  id: identifier,
  contest: identifier,
  sections: list(identifier, 1, 1e3),
  merge_into: either(identifier, empty)
});
var ROLL = { unit: identifier, voters: count, weight: count, root: digest };
var WEIGHTS = list(object({ weight: positive, voters: positive }), 0, 1e5);
var WEIGHED_ROLL = list(object({ ...ROLL, weights: WEIGHTS }), 0, 1e3);
var ELECTION = {
  mode: MODE,
  parameters: SET,
  origin: ORIGIN,
  event: words,
  title: words,
  languages: list(oneOf("fr", "en"), 1, 2),
  timetable: object({ opens: time, closes: time, grace_ends: time }),
  eligibility: oneOf("register"),
  publication: object({ times: list(time, 0, 1e3), audience: oneOf("bureau", "public"), delay: integer(0, 86400) }),
  policy: object({
    groups: list(GROUP, 1, 10),
    accept_disjoint_quorums: flag,
    shape_rules: list(oneOf(
      "president-holds",
      "secretary-holds",
      "delegates-two-thirds",
      "two-at-most",
      "one-in-a-quorum",
      "no-technician"
    ), 0, 6)
  }),
  counting: object({ minimum: positive, units: list(UNIT, 1, 1e3) }),
  witnesses: list(object({ key: words, url: either(words, empty) }), 0, 50),
  witness_quorum: integer(0, 50),
  software: SOFTWARE
};
var OPTIONAL = { proxy_limit: integer(1, 100), issuer: words };
var PAPER = object({ channels: list(oneOf("station", "post"), 1, 2), opens: time, ends: time });
var VOTING_OPTIONS = {
  paper: PAPER,
  checking_minutes: integer(5, 10080),
  early_closing: (value) => value === true,
  sign_in: oneOf("link"),
  ballot_audit: (value) => value === false
};
var SHUFFLING = { shuffled_names: (value) => value === true };
var DECLARED = { regime: oneOf("own-rules", "fr-works-council", "fr-civil-service"), round: integer(1, 100) };
var OPTIONAL_FROM_5 = { ...OPTIONAL, ...VOTING_OPTIONS, ...DECLARED, ...SHUFFLING };
var MANIFEST = new Kind(
  "evote/manifest",
  { ...ELECTION, contests: list(object(listContest(1)), 1, 1e3), roll: list(object(ROLL), 0, 1e3) },
  4 << 20,
  {
    2: { ...ELECTION, contests: contests(2), roll: WEIGHED_ROLL },
    3: { ...ELECTION, contests: contests(3), roll: WEIGHED_ROLL, eligibility: oneOf("register", "letters") },
    4: { ...ELECTION, contests: contests(4), roll: WEIGHED_ROLL, eligibility: oneOf("register", "letters") },
    5: { ...ELECTION, contests: contests(5), roll: WEIGHED_ROLL, eligibility: oneOf("register", "letters") },
    6: { ...ELECTION, event: title, title, contests: contests(6), roll: WEIGHED_ROLL, eligibility: oneOf("register", "letters") },
    7: { ...ELECTION, event: title, title, contests: contests(7), roll: WEIGHED_ROLL, eligibility: oneOf("register", "letters") },
    8: { ...ELECTION, event: title, title, contests: contests(8), roll: WEIGHED_ROLL, eligibility: oneOf("register", "letters") }
  },
  { 3: OPTIONAL, 4: { ...OPTIONAL, ...VOTING_OPTIONS }, 5: OPTIONAL_FROM_5, 6: OPTIONAL_FROM_5, 7: OPTIONAL_FROM_5, 8: OPTIONAL_FROM_5 }
);
var KEYS = new Kind("evote/keys", {
  mode: MODE,
  parameters: SET,
  ceremony: oneOf("dealer", "distributed"),
  modulus: bytes(),
  share_bits: integer(1, 65536),
  groups: list(object({
    id: identifier,
    threshold: integer(1, 20),
    size: integer(1, 20),
    commitments: list(bytes(), 1, 20),
    trustees: list(object({ index: integer(1, 20), id: identifier, name: words, role: ROLE, key: digest }), 1, 60)
  }), 1, 10),
  certificate: object({ roots: list(bytes(), 0, 16), square_roots: list(bytes(), 0, 256) })
});
var AMENDED = { election: digest, number: integer(1, 100), time, reason: words, signatures: SIGNATURES };
var HOURS = { what: oneOf("hours"), closes: time, grace_ends: time };
var AMENDMENT = new Kind("evote/amend", {
  ...AMENDED,
  change: either(
    object({ what: oneOf("reference-key"), key: words, cause: oneOf("lost", "stolen") }),
    object(HOURS),
    object({ what: oneOf("software"), software: SOFTWARE }),
    object({ what: oneOf("suspend", "resume"), contests: list(identifier, 0, 1e3) })
  )
}, 1 << 20, { 4: { ...AMENDED, change: either(object(HOURS, { paper: PAPER }), object({ what: oneOf("cancel") })) } });
var KNOWN_CHANGE = oneOf("reference-key", "hours", "software", "suspend", "resume", "cancel");
AMENDMENT.hasNewWord = (act) => identifier(act.change?.what) && !KNOWN_CHANGE(act.change.what) && AMENDMENT.shape({ ...act, change: { what: "hours", closes: 0, grace_ends: 0 } });
var PLACE = { election: digest, contest: identifier, unit: identifier, weight: positive };
function proof(forms) {
  const moves = list(bytes(), 2, forms);
  return object({ a: moves, e: moves, z: moves });
}
var BALLOT = new Kind(
  "evote/ballot",
  { ...PLACE, ciphertext: bytes(), proof: proof(256) },
  1 << 20,
  { 2: { ...PLACE, ciphertexts: list(bytes(), 1, MOST.ciphertexts), proof: proof(MOST.forms) } }
);
var timeInStepsOf = (step) => (value) => time(value) && Number(value) % step === 0;
var SIGNATURE = (value) => typeof value === "string" && value.length <= 86 && bytes()(value);
var BY_REGISTER = { election: digest, time, early: flag, signatures: SIGNATURES, register_signature: SIGNATURE };
var MARKS = { unit: identifier, voters: count, weight: count, root: digest };
var MARKED_WEIGHTS = list(object({ weight: positive, voters: positive }), 0, 1e5);
var CELL = object({ start: timeInStepsOf(3600), end: timeInStepsOf(3600), voters: count });
var CLOSED = {
  ...BY_REGISTER,
  ballots: object({ size: count, root: digest }),
  turnout: list(object({ contest: identifier, cells: list(CELL, 1, 400) }, { represented: count }), 0, 1e3)
};
var CLOSING = new Kind("evote/close", { ...CLOSED, marks: list(object(MARKS), 0, 1e3) }, 32 << 20, {
  2: { ...CLOSED, marks: list(object({ ...MARKS, weights: MARKED_WEIGHTS }), 0, 1e3) }
});

// clients/js/src/notes.js
var ED25519 = 1;
var MAX_NOTE_BYTES = 131072;
var NAME = new RegExp(`^${KEY_NAME}$`, "u");
var PUBLISHED_KEY = new RegExp(`^(${KEY_NAME})\\+([0-9a-f]{8})\\+(.+)$`, "u");
async function readNoteKey(text2) {
  const wrong = "The key is malformed.";
  const parts = PUBLISHED_KEY.exec(text2);
  const data = parts && readBase64(parts[3]);
  require2(parts && data && data.length === 33 && data[0] === ED25519, "BRD-5", wrong);
  const [, name, written3] = parts;
  const id = (await sha256(concat(utf8(`${name}
`), data))).slice(0, 4);
  const publicKey = data.slice(1);
  require2(hex(id) === written3 && isUsableKey(publicKey), "BRD-5", wrong);
  return { text: text2, name, id, publicKey };
}
async function openNote(note2, keys) {
  const malformed = "This is not a signed note.";
  require2(note2.length <= MAX_NOTE_BYTES, "BRD-4", malformed);
  const whole = readText(note2);
  const end = whole.lastIndexOf("\n\n") + 1;
  const [text2, lines] = [whole.slice(0, end), whole.slice(end + 1)];
  require2(end > 1 && text2[0] !== "\n" && !/[\0-\x09\x0b-\x1f]/.test(text2), "BRD-4", malformed);
  require2(/^(— [^ \n]+ [^ \n]+\n){1,100}$/.test(lines), "BRD-4", malformed);
  const signed = /* @__PURE__ */ new Set();
  for (const line of lines.split("\n").slice(0, -1)) {
    const [, name, written3] = line.split(" ");
    const data = readBase64(written3);
    require2(NAME.test(name) && data && data.length > 4, "BRD-4", malformed);
    const key = keys.find((one) => one.name === name && equal(one.id, data.subarray(0, 4)));
    if (!key) continue;
    const right = !signed.has(key) && await verifySignature(key.publicKey, utf8(text2), data.subarray(4));
    require2(right, "BRD-6", "The note's signature is invalid.");
    signed.add(key);
  }
  require2(signed.size, "BRD-6", "The note is not signed by a trusted key.");
  return text2;
}
async function readCheckpoint(note2, key) {
  const [origin, size, written3, ...rest] = (await openNote(note2, [key])).split("\n");
  const root = readBase64(written3 ?? "");
  const right = origin === key.name && /^(0|[1-9][0-9]{0,15})$/.test(size) && Number.isSafeInteger(Number(size));
  require2(right && rest.join() === "" && rest.length === 1, "BRD-7", "This is not a valid checkpoint for this log.");
  require2(root?.length === 32, "BRD-7", "This is not a valid checkpoint for this log.");
  const isEmpty = base64(root) === base64(await sha256(new Uint8Array()));
  require2(size !== "0" || isEmpty, "BRD-7", "This is not a valid checkpoint for this log.");
  return { size: Number(size), root };
}

// clients/js/src/settings.js
function verifySettings(api, { voter, holder, timeout, headers, ...others }) {
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`There is no option \`${unknown}\`. To send a token, use \`headers\`.`);
  if (headers !== void 0 && typeof headers !== "function") checkedHeaders(headers);
  if (holder !== void 0 && voter === void 0) throw new TypeError("With `holder`, `voter` must name the giver of the proxy.");
  if (api === void 0 || api === null) throw new TypeError('The URL of the web API is missing, for example "/vote/v1".');
  if (timeout !== void 0 && !(typeof timeout === "number" && timeout > 0 && timeout <= 864e5))
    throw new TypeError("The timeout must be a positive number of milliseconds, at most a day.");
}
function checkedHeaders(headers) {
  try {
    if (headers instanceof Headers || headers.constructor.name === "Object") return new Headers(headers);
  } catch {
  }
  throw new TypeError('`headers` must be an object such as { Authorization: "Bearer …" }, or a function that returns one.');
}
function pinnedId(expected) {
  if (typeof expected === "string" && /^[0-9a-f]{64}$/i.test(expected.replace(/\s/g, ""))) return expected;
  if (typeof expected === "object" && expected?.unpinned === true) return void 0;
  const advice = "Pass the announced election id (64 hexadecimal digits), or { unpinned: true } to accept any election.";
  throw new TypeError(`The election id is missing or malformed. ${advice}`);
}
function announcedId(expected) {
  if (ArrayBuffer.isView(expected) && expected.length === 32) return expected;
  const text2 = pinnedId(
    /** @type {ExpectedElection} */
    expected
  );
  return text2 === void 0 ? void 0 : readHex(text2);
}

// clients/js/src/election.js
var LONGEST_GRACE = 1800;
var Election = class {
  /**
   * @param {Uint8Array} id
   * @param {import("./kinds.js").Manifest} manifest
   * @param {import("./kinds.js").Keys} keys
   * @param {PublicKey} key
   * @param {import("./notes.js").NoteKey[]} noteKeys The log, reference and register keys.
   */
  constructor(id, manifest, keys, key, noteKeys) {
    this.id = id;
    this.manifest = manifest;
    this.keys = keys;
    this.key = key;
    this.noteKeys = noteKeys;
    this.inForce = asSealed(manifest, noteKeys);
    this.isProposed = false;
  }
  get logKey() {
    return this.noteKeys[0];
  }
  /**
   * Read the files of an election, and verify its seal, its key policy and its key's certificate.
   *
   * Spec: ACT-1, ACT-7, ACT-8, KEY-7, KEY-8, MOD
   *
   * @param {object} files As published in the record; untrusted.
   * @param {Uint8Array} files.seal
   * @param {Uint8Array} files.manifest
   * @param {Uint8Array} files.keys
   * @param {Uint8Array[]} [files.amendments] In order.
   * @param {Uint8Array | string | { unpinned: true }} expected The election id that the committee announced, as bytes or as
   *   for `Client.open`.
   * @param {boolean} [proposed] For trustees: the seal is not signed yet, so a real election takes no ballot.
   * @throws {import("./errors.js").Refused}
   */
  static async read({ seal, manifest, keys, amendments = [] }, expected, proposed = false) {
    const election = await readUncertified({ seal, manifest, keys }, announcedId(expected), proposed);
    await verifyModulus(election.key, election.keys.certificate);
    await election.amend(amendments);
    return election;
  }
  /**
   * Check all amendments, and put them into force. If one is wrong, or one that was in force is gone, nothing changes.
   *
   * Spec: ACT-7, AMD
   *
   * @param {Uint8Array[]} files All of them, in order; untrusted.
   * @throws {import("./errors.js").Refused}
   */
  async amend(files) {
    const now2 = asSealed(this.manifest, this.noteKeys);
    for (const [place, file] of files.entries()) {
      const act = readDocument(file, AMENDMENT);
      const own = act.election === base64url(this.id) && act.number === place + 1;
      require2(own, "ACT-7", "An amendment is missing or belongs to a different election.");
      await verifyBureau(this.keys, act);
      await applyAmendment(now2, act, this.manifest, this.noteKeys);
      now2.amendments.push(`evote/amend/v1 ${base64url(await sha256(file))}
`);
    }
    const continued = this.inForce.amendments.every((one, place) => one === now2.amendments[place]);
    require2(continued, "ACT-7", "An amendment that was in force is being withheld.");
    this.inForce = now2;
  }
  /**
   * Return how ballots of a contest are made.
   *
   * Spec: PAR-4, MAN-6, QST-6
   *
   * @param {string} contestId
   */
  counting(contestId) {
    const contest = this.manifest.contests.find((one) => one.id === contestId);
    require2(contest, "MAN-1", "The election has no such contest.");
    require2(questionsOf(contest).every((one) => one.options.length > 0), "BAL-3", "A contest without candidates takes no ballot.");
    const units = this.manifest.counting.units.filter((unit) => unit.contest === contestId).map((unit) => unit.id);
    const rolls = this.manifest.roll.filter((entry) => units.includes(entry.unit));
    const weight = rolls.reduce((total, entry) => total + BigInt(entry.weight), 0n);
    const digitBits = Math.max(1, weight === 0n ? 0 : weight.toString(2).length);
    const plan = new Plan(contest, digitBits, this.key);
    return { contest, rolls, digitBits, options: plan.forms.length, plan };
  }
};
async function readUncertified({ seal: sealed, manifest: written3, keys: dealt }, announced, proposed = false) {
  const id = await sha256(sealed);
  require2(!announced || equal(id, announced), "ACT-1", "This is not the election that was announced.");
  const seal = readDocument(sealed, SEAL);
  const [manifest, keys] = [readDocument(written3, MANIFEST), readDocument(dealt, KEYS)];
  const wrong = "The files of the election do not belong together.";
  require2(seal.manifest === base64url(await sha256(written3)), "ACT-1", wrong);
  require2(seal.keys === base64url(await sha256(dealt)), "ACT-1", wrong);
  require2(seal.supersedes.length === 0 === (seal.reason === ""), "ACT-1", wrong);
  const texts = [seal.log_key, seal.reference_key, seal.register_key];
  const noteKeys = await Promise.all(texts.map(readNoteKey));
  const names = ["", "/reference", "/register"].map((end) => manifest.origin + end);
  require2(noteKeys.every((key2, i) => key2.name === names[i]), "ACT-1", wrong);
  require2(new Set(noteKeys.map((key2) => base64url(key2.publicKey))).size === 3, "ACT-1", wrong);
  await verifyIssuer(manifest, noteKeys);
  const trustees = keys.groups.flatMap((group) => group.trustees);
  require2(trustees.every((one) => isUsableKey(readBase64url(one.key))), "KEY-7", wrong);
  require2(new Set(trustees.map((one) => one.key)).size === trustees.length, "KEY-7", wrong);
  const bits = 8 * readBase64url(keys.modulus).length;
  require2(hasValidShareBits(keys, bits), "KEY-7", wrong);
  require2(manifest.mode === keys.mode, "KEY-14", wrong);
  require2(manifest.parameters === keys.parameters, "KEY-8", wrong);
  const planned = manifest.policy.groups.map((group) => [group.id, group.threshold, group.members]);
  const holders = (people) => people.map(({ key: _, ...member }) => member);
  const held = keys.groups.map((group) => [group.id, group.threshold, holders(group.trustees)]);
  require2(equal(canonicalBytes(planned), canonicalBytes(held)), "KEY-8", wrong);
  require2(manifest.mode === "TEST" || manifest.parameters !== "toy-512", "MAN-11", wrong);
  const { contests: contests2, counting } = manifest;
  for (const questions2 of contests2.map(questionsOf)) {
    for (const { options } of questions2) requireNames(["blank", ...options.map((one) => one.id)]);
    verifyQuestions(questions2);
  }
  for (const parts of [contests2, counting.units, trustees]) requireNames(parts.map((one) => one.id));
  if (!proposed) await verifyBureau(keys, seal);
  const key = await PublicKey.read(keys.parameters, keys.modulus);
  const election = new Election(id, manifest, keys, key, noteKeys);
  election.isProposed = proposed && manifest.mode === "REAL";
  return election;
}
async function verifyIssuer({ eligibility, issuer }, noteKeys) {
  const wrong = "The election does not name a valid issuer of voting codes.";
  require2(eligibility === "letters" === (issuer !== void 0), "ELG-4", wrong);
  if (issuer === void 0) return;
  const { name, publicKey } = await citing("ELG-4", wrong, () => readNoteKey(issuer));
  require2(/.\/issuer$/.test(name) && !noteKeys.some((key) => equal(key.publicKey, publicKey)), "ELG-4", wrong);
}
var requireNames = (names) => require2(new Set(names).size === names.length, "MAN-1", "The election uses the same id twice.");
async function verifyBureau(keys, act) {
  const wrong = "The committee has not signed this.";
  const signers = act.signatures.map((one) => one.trustee);
  require2(signers.every((name, i) => i === 0 || signers[i - 1] < name), "ACT-8", wrong);
  const message = await framedDigest("evote/v1/act", [canonicalBytes({ ...act, signatures: [] })]);
  for (const { trustee, signature } of act.signatures) {
    const key = keys.groups.flatMap((group) => group.trustees).find((one) => one.id === trustee)?.key;
    const right = key && await verifySignature(readBase64url(key), message, readBase64url(signature));
    require2(right, "ACT-8", wrong);
  }
  const lawful = keys.groups.every((group) => {
    const positions = group.trustees.filter((one) => signers.includes(one.id)).map((one) => one.index);
    return new Set(positions).size >= group.threshold;
  });
  require2(lawful || keys.mode === "TEST" && signers.length === 0, "ACT-8", wrong);
}
function asSealed({ timetable, publication, software, paper }, noteKeys) {
  const { closes, grace_ends: graceEnds } = timetable;
  return {
    amendments: [],
    referenceKeys: [{ key: noteKeys[1], withdrawn: "" }],
    closes,
    graceEnds,
    ...paper && { paper },
    publicationTimes: [...publication.times, graceEnds],
    software,
    suspended: []
  };
}
var followsOnlineVote = ({ channels, opens, ends }, graceEnds) => graceEnds <= opens && (channels.includes("station") ? opens <= ends : opens === ends);
var postpones = ({ channels, opens, ends }, former) => channels.join() === former.channels.join() && opens >= former.opens && ends >= former.ends && (opens > former.opens || ends > former.ends);
async function applyAmendment(now2, { version, change, time: time2, reason }, manifest, noteKeys) {
  require2(!now2.cancelled, "CAN-1", "A cancelled vote cannot be amended.");
  if (change.what === "cancel") {
    now2.cancelled = reason;
  } else if (change.what === "reference-key") {
    const key = await readNoteKey(change.key);
    const others = [...noteKeys, ...now2.referenceKeys.map((one) => one.key)];
    const fresh = !others.some((one) => equal(one.publicKey, key.publicKey) || equal(one.id, key.id));
    require2(fresh && key.name === noteKeys[1].name, "ACT-7", "The new reference key is misnamed or has been used before.");
    Object.assign(now2.referenceKeys[now2.referenceKeys.length - 1], { withdrawn: change.cause, reason });
    now2.referenceKeys.push({ key, withdrawn: "" });
  } else if (change.what === "hours" && version === 4 && !change.paper) {
    const { closes, grace_ends: graceEnds } = change;
    const earlier = Math.max(time2, manifest.timetable.opens) < closes && closes < now2.closes;
    const sameGrace = graceEnds - closes === now2.graceEnds - now2.closes;
    require2(manifest.early_closing && earlier && sameGrace, "AMD-1", "The closing time cannot be brought forward in this way.");
    Object.assign(now2, { closes, graceEnds });
  } else if (change.what === "hours") {
    const { closes, grace_ends: graceEnds } = change;
    const later = time2 < now2.closes && closes > now2.closes && graceEnds >= now2.graceEnds;
    const short = closes <= graceEnds && graceEnds <= closes + LONGEST_GRACE;
    require2(later && short, "AMD-1", "The closing time can only be postponed, with a grace period of at most 30 minutes.");
    if (graceEnds > Math.max(...now2.publicationTimes)) now2.publicationTimes.push(graceEnds);
    Object.assign(now2, { closes, graceEnds });
    if (change.paper) {
      require2(now2.paper && postpones(change.paper, now2.paper), "AMD-1", "The paper vote can only be postponed.");
      now2.paper = change.paper;
    }
    require2(!now2.paper || followsOnlineVote(now2.paper, graceEnds), "PAP-1", "The paper vote must follow the online vote.");
  } else if (change.what === "software") {
    const same = equal(canonicalBytes(change.software), canonicalBytes(now2.software));
    require2(!same, "AMD-2", "This software is already in force.");
    now2.software = change.software;
  } else {
    const ids = manifest.contests.map((contest) => contest.id);
    const able = ids.filter((one) => now2.suspended.includes(one) === (change.what === "resume"));
    const chosen = change.contests.length ? change.contests : able;
    const inOrder = able.filter((one) => chosen.includes(one));
    require2(chosen.length && equal(canonicalBytes(chosen), canonicalBytes(inOrder)), "AMD-3", "A contest cannot be suspended or resumed twice.");
    now2.suspended = ids.filter((one) => now2.suspended.includes(one) !== chosen.includes(one));
  }
}

// clients/js/src/answers.js
var FIELDS = { election: "amendments", slot: "unit", ballot: "reference", receipt: "reference", code: "ballots", voter: "contests", "voter/ballots": "ballots" };
var WEB_PAGE = /^\s*<(!doctype|!-- |\?xml|html|head|body|meta|script|title|h1>)/i;
var BINARY = /[\0-\x08\x0e-\x1f\ufffd]/;
function objectIn(bytes2) {
  try {
    const told = JSON.parse(readText(bytes2));
    return typeof told === "object" && told !== null && !Array.isArray(told) ? told : void 0;
  } catch {
    return void 0;
  }
}
function isForeign(path, bytes2) {
  const text2 = new TextDecoder().decode(bytes2);
  if (WEB_PAGE.test(text2)) return true;
  if (path.endsWith(".json")) return !text2.includes('"evote/');
  if (path.startsWith("record/checkpoint")) return !/^\S+\n\d+\n|\n\n\u2014 /.test(text2);
  if (path.startsWith("record/")) return !BINARY.test(text2);
  const [told, field2] = [objectIn(bytes2), FIELDS[path]];
  return !told || field2 !== void 0 && Object.keys(told).length > 0 && !(field2 in told);
}
var notUnderstood = (status) => new CouldNotCheck(status, "NotUnderstood", "", "The response did not come from a voting service. Check the API URL and any proxy.");
function refusal({ status, bytes: bytes2 }) {
  if (!status) return new CouldNotCheck(0, "Unreachable", "", "The voting service cannot be reached.");
  const { error, check: check2, message = "The voting service refused the request." } = objectIn(bytes2) ?? {};
  const temporary = PASSING.includes(status) || status > 500;
  const own = [error, check2, message].every((one) => typeof one === "string");
  if (own) return new (temporary ? CouldNotCheck : ServiceError)(status, error, check2, message);
  if (status === 401) return new ServiceError(status, "NotSignedIn", "", "The voter is not signed in.");
  if (status === 429) return new CouldNotCheck(status, "TooManyRequests", "", "The voting service is receiving too many requests.");
  if (status === 500) return new CouldNotCheck(status, "ServiceFailed", "", "The voting service failed.");
  return temporary ? new CouldNotCheck(status, "Unavailable", "", "The voting service is temporarily unavailable.") : notUnderstood(status);
}

// clients/js/src/cancel.js
function throwIfAborted(signal) {
  if (signal?.aborted) throw reasonOf(signal);
}
var reasonOf = (signal) => signal.reason ?? new DOMException("The call was cancelled.", "AbortError");
async function cancellable(signal, task, stop) {
  if (!signal) return task();
  throwIfAborted(signal);
  let cancel = () => {
  };
  return new Promise((resolve, reject) => {
    cancel = () => {
      reject(reasonOf(signal));
      stop?.();
    };
    signal.addEventListener("abort", cancel);
    task().then(resolve, reject);
  }).finally(() => signal.removeEventListener("abort", cancel));
}

// clients/js/src/service.js
var ATTEMPTS = 4;
var TIMEOUT = 1e4;
var DEADLINE = 6e4;
var UPLOAD_RATE = 4;
var LONGEST_ANSWER = 4 << 20;
var SIGNED_IN = ["slot", "ballot", "voter", "voter/ballots"];
var CHANGING = ["election", "record/checkpoint", "record/checkpoints/close"];
var Service = class _Service {
  #api;
  #fetch;
  #headers;
  /** Shared with the views that `until` returns. */
  #patience;
  /** @type {AbortSignal | undefined} */
  signal;
  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {typeof fetch} request
   * @param {number} [timeout]
   * @param {import("./settings.js").ClientOptions["headers"]} [headers]
   */
  constructor(api, request, timeout, headers) {
    this.#api = api.replace(/\/$/, "");
    this.#fetch = request;
    this.#headers = headers;
    this.#patience = { timeout: timeout ?? TIMEOUT, onceHeard: timeout ?? DEADLINE, deadline: Math.max(timeout ?? 0, DEADLINE) };
  }
  /** Return a view of this service whose requests a signal can cancel. @param {AbortSignal} [signal] */
  until(signal) {
    const view = new _Service(this.#api, this.#fetch, void 0, this.#headers);
    view.#patience = this.#patience;
    view.signal = signal;
    return view;
  }
  /** Return the bytes of a file. @param {string} path */
  async file(path) {
    try {
      return (await this.#request(path)).bytes;
    } catch (error) {
      throw error instanceof ServiceError && error.status === 404 ? new CouldNotCheck(404, error.kind, error.check, error.message) : error;
    }
  }
  /** Return a file of the log. A 404 proves nothing: the log may have grown, or a replica may lag. @param {string} path */
  ofLog = async (path) => {
    const file = await this.file(`record/${path}`).catch(absent);
    if (!file) throw new CouldNotCheck(404, "Unavailable", "BRD-14", "A log file is temporarily unavailable.");
    return file;
  };
  /**
   * Request a JSON object.
   *
   * @param {string} path
   * @param {Uint8Array | object} [body] Sent as JSON.
   * @param {string} [voter] The expected voter. The request is refused if somebody else is signed in (WEB-9).
   * @param {string} [holder] Who is signed in instead, and holds that voter's proxy (PRX-3).
   * @param {string} [mark] The voter's signature (ELG-8).
   * @returns {Promise<Record<string, any>>}
   */
  async json(path, body, voter, holder, mark) {
    return objectIn((await this.#request(path, body, voter, holder, mark)).bytes);
  }
  /** Send a request, retrying temporary failures. @param {string} path @param {Uint8Array | object} [body] @param {string} [voter] @param {string} [holder] @param {string} [mark] */
  async #request(path, body, voter, holder, mark) {
    const data = body === void 0 || body instanceof Uint8Array ? body : utf8(JSON.stringify(body));
    const headers = data ? { "Content-Type": "application/json" } : {};
    if (voter !== void 0) headers["Evote-Voter"] = encodeURIComponent(holder ?? voter);
    if (voter !== void 0 && holder !== void 0) headers["Evote-For"] = encodeURIComponent(voter);
    if (mark !== void 0) headers["Evote-Mark"] = mark;
    const options = { credentials: SIGNED_IN.includes(path) ? "same-origin" : "omit", headers };
    if (CHANGING.includes(path)) options.cache = "no-store";
    if (data) Object.assign(options, { method: "POST", body: data });
    for (let attempt = 1; ; attempt++) {
      if (this.#headers && SIGNED_IN.includes(path)) Object.assign(options, { headers: await this.#signIn(headers), redirect: "manual" });
      const answer3 = await this.#ask(path, options, data?.length ?? 0);
      if (answer3.ok && !isForeign(path, answer3.bytes)) return answer3;
      const refused = answer3.ok ? notUnderstood(answer3.status) : refusal(answer3);
      if (attempt === ATTEMPTS || !PASSING.includes(answer3.status)) throw refused;
      await pause(attempt, this.signal);
    }
  }
  /** Return the page's present headers, together with a request's own. @param {Record<string, string>} own */
  async #signIn(own) {
    const ask = async () => typeof this.#headers === "function" ? this.#headers() : this.#headers;
    const refuse = (error) => {
      throw new ServiceError(401, "NotSignedIn", "", `The function \`headers\` failed: ${error?.message ?? error}`);
    };
    const headers = checkedHeaders(
      /** @type {Headers} */
      await cancellable(this.signal, () => ask().catch(refuse))
    );
    for (const [name, value] of Object.entries(own)) headers.set(name, value);
    return Object.fromEntries(headers);
  }
  /**
   * Send a request once. An incomplete response has status 0.
   *
   * @param {string} path
   * @param {RequestInit} options
   * @param {number} upload Size of the body in bytes.
   */
  async #ask(path, options, upload) {
    const { timeout, deadline } = this.#patience;
    const waiting = new AbortController();
    const abort = () => waiting.abort();
    const end = setTimeout(abort, deadline + upload / UPLOAD_RATE);
    let silence = setTimeout(abort, timeout + upload / UPLOAD_RATE);
    const heard = () => {
      clearTimeout(silence);
      silence = setTimeout(abort, timeout);
    };
    const exchange = async () => {
      try {
        const answer3 = await this.#fetch(`${this.#api}/${path}`, { ...options, signal: waiting.signal });
        this.#patience.timeout = Math.max(timeout, this.#patience.onceHeard);
        const status = answer3.type === "opaqueredirect" ? 302 : answer3.status;
        return { ok: answer3.ok, status, bytes: await bytesOf(answer3, heard, path === "record/close.json" ? CLOSING.limit : LONGEST_ANSWER) };
      } catch (error) {
        if (error instanceof Refused || this.signal?.aborted) throw error;
        const timedOut = waiting.signal.aborted && /** @type {Error} */
        error?.name === "AbortError";
        if (!timedOut) return { ok: false, status: 0, bytes: new Uint8Array() };
        this.#patience.timeout = Math.min(2 * timeout, deadline);
        throw new CouldNotCheck(0, "Unreachable", "", "The voting service did not respond in time.");
      } finally {
        clearTimeout(silence);
      }
    };
    try {
      return await cancellable(this.signal, exchange, abort);
    } finally {
      for (const timer of [silence, end]) clearTimeout(timer);
    }
  }
};
function absent(error) {
  if (error instanceof ServiceError && [401, 403, 404].includes(error.status)) return void 0;
  throw error;
}
var pause = (attempt, signal) => cancellable(signal, () => new Promise((resolve) => setTimeout(resolve, 250 * 3 ** attempt)));
async function patiently(act, passes, signal) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await act();
    } catch (error) {
      if (attempt === ATTEMPTS || !passes(error)) throw error;
      await pause(attempt, signal);
    }
  }
}
async function bytesOf({ body }, heard, limit) {
  const parts = [];
  const reader2 = body?.getReader();
  for (let left = limit; reader2; ) {
    heard();
    const { done, value } = await reader2.read();
    if (done) break;
    parts.push(value);
    left -= value.length;
    if (left >= 0) continue;
    await reader2.cancel();
    throw new Refused("ENC-6", "The response exceeds the size limit.");
  }
  return concat(...parts);
}

// clients/js/src/witnesses.js
var WITNESS_KEY = new RegExp(`^(${KEY_NAME})\\+([0-9a-f]{8})\\+(.+)$`, "u");
var COSIGNATURE_ALGORITHM = 4;
async function readWitnessKey(text2) {
  const wrong = "The key of a witness is malformed.";
  const [, name, writtenId, encoded] = WITNESS_KEY.exec(text2) ?? [];
  const data = name ? readBase64(encoded) : void 0;
  require2(data?.length === 33 && data[0] === COSIGNATURE_ALGORITHM, "MAN-13", wrong);
  const id = (await sha256(concat(utf8(`${name}
`), data))).slice(0, 4);
  require2(hex(id) === writtenId && isUsableKey(data.slice(1)), "MAN-13", wrong);
  return { text: text2, name, id, publicKey: data.slice(1) };
}
async function countCosignatures(note2, witnesses) {
  const [text2, lines] = readText(note2).split("\n\n");
  const cosigned = /* @__PURE__ */ new Set();
  for (const line of lines.split("\n").slice(0, -1)) {
    const [, name, written3] = line.split(" ");
    const data = readBase64(written3) ?? new Uint8Array();
    const witness = witnesses.find((key) => key.name === name && equal(key.id, data.subarray(0, 4)));
    if (!witness) continue;
    const time2 = readNumber(data.subarray(4, 12));
    const message = utf8(`cosignature/v1
time ${time2}
${text2}
`);
    const isValid = time2 > 0n && time2 < 2n ** 63n && await verifySignature(witness.publicKey, message, data.subarray(12));
    require2(isValid && !cosigned.has(witness), "WIT-3", "The cosignature of a witness is invalid.");
    cosigned.add(witness);
  }
  return cosigned.size;
}

// clients/js/src/closed-box.js
var FILE2 = "close.json";
var otherLog = () => new Refused("ACT-10", "The ballots in the log do not match the closing.", FILE2);
var aboutClosing = (error) => error instanceof Refused ? new Refused(error.check, error.message, FILE2) : error;
function expectedSigner({ manifest }) {
  const members = manifest.policy.groups.flatMap((group) => group.members);
  return members.length === 1 && members[0].id === "server" && members[0].role === "technician" ? "server" : "trustees";
}
async function readClosedBox(election, log, read) {
  const signer = expectedSigner(election);
  let closing;
  try {
    closing = await readClosing(election, read);
  } catch (error) {
    if (error instanceof ServiceError) return { signer, unread: true };
    throw aboutClosing(error);
  }
  if (!closing) return { signer, unread: await log.endsClosed() };
  const { size, root } = closing.ballots;
  if (size > log.size) {
    if (await log.hasClosing()) throw otherLog();
    return { signer };
  }
  if (base64url(await log.rootAt(size)) !== root) throw otherLog();
  const box = { signer: closing.signatures.length ? signer : "nobody", size };
  if (election.manifest.witnesses.length === 0) return box;
  const lines = await log.lines();
  try {
    if (await isCosigned(election, log, read, lines, size)) return box;
  } catch (error) {
    if (error instanceof ServiceError) return { ...box, awaitsWitnesses: true, unread: true };
    throw aboutClosing(error);
  }
  return { ...box, awaitsWitnesses: true, unread: lines.some((line) => line.startsWith("evote/result/")) };
}
async function isCosigned({ manifest, logKey }, log, read, lines, ballotsSize) {
  const size = lines.findIndex((line) => line.startsWith("evote/close/")) + 1;
  if (size === 0) return false;
  require2(!lines.slice(size).some((line) => /^evote\/(ballot|close)\//.test(line)), "BRD-9", "The log goes on after its closing.");
  const note2 = await read("checkpoints/close").catch(absent);
  if (!note2) return false;
  const saved = await readCheckpoint(note2, logKey);
  if (size <= ballotsSize || saved.size !== size || !equal(await log.rootAt(size), saved.root)) throw otherLog();
  const witnesses = await Promise.all(manifest.witnesses.map(({ key }) => readWitnessKey(key)));
  return await countCosignatures(note2, witnesses) >= manifest.witness_quorum;
}
async function readClosing(election, read) {
  const file = await read(FILE2).catch(absent);
  if (!file) return void 0;
  const closing = readDocument(file, CLOSING);
  require2(closing.election === base64url(election.id), "ACT-3", "The closing belongs to another election.");
  await verifyBureau(election.keys, closing);
  return closing;
}
function confirmationOf({ signer, size, unread = false, awaitsWitnesses = false }, index) {
  if (size !== void 0 && index >= size) throw otherLog();
  return { confirmed: size !== void 0 && !awaitsWitnesses, closingSigner: signer, closingUnread: unread };
}
var unconfirmed = (election) => ({ confirmed: false, closingSigner: expectedSigner(election), closingUnread: false });
var isWrongClosing = (error) => error instanceof Refused && error.subject === FILE2;

// clients/js/src/label.js
var anyOf = (table) => new RegExp(inside(table), "gu");
var WHITE_SPACE = anyOf(`9-D 85 2028-2029 ${SPACES}`);
var INVISIBLE = anyOf(`${HIDDEN} 34F 115F-1160 17B4-17B5 180B-180F 2065 2800 3164 FE00-FE0F FFA0 FFF0-FFF8 E0000-E0FFF`);
var PUNCTUATION = anyOf("21-26 28-2C 2E-2F 3A-40 5B-60 7B-7E 2024-2027 2044 2215 3002 FE50-FE6B FF01-FF06 FF08-FF0C FF0E-FF20 FF3B-FF40 FF5B-FF65");
var MAX_DIGITS = 4;
var MAX_CHARACTERS = 60;
var labelFor = (name) => cleanLabel(name.normalize("NFC"));
function cleanLabel(text2) {
  let digits = 0;
  const plain = text2.replace(WHITE_SPACE, " ").replace(INVISIBLE, "").replace(PUNCTUATION, " ").replace(/[0-9]/g, (digit) => digits++ < MAX_DIGITS ? digit : "").replace(/ +/g, " ");
  return [...plain.trim()].slice(0, MAX_CHARACTERS).join("").trim();
}
var streamSeed = async (seed, label) => label ? framedDigest("evote/v1/ballot-label", [seed, utf8(label)]) : seed;

// clients/js/src/seed.js
var SEED_BYTES = 32;
var BATCH = 32;
var newSeed = () => crypto.getRandomValues(new Uint8Array(SEED_BYTES));
function streamOf(seed) {
  let [unread, counter] = [new Uint8Array(), 0];
  const nextBlock = () => framedDigest("evote/v1/ballot-stream", [seed, u32be(counter++)]);
  return async (bits) => {
    while (unread.length < bits / 8) unread = concat(unread, ...await Promise.all(Array.from({ length: BATCH }, nextBlock)));
    const number = readNumber(unread.subarray(0, bits / 8));
    unread = unread.subarray(bits / 8);
    return number;
  };
}

// clients/js/src/audit-codes.js
var COMMITMENT = { prefix: "evote-c:", tag: 1, wrong: "This is not a valid commitment code." };
var OPENING = { prefix: "evote-o:", tag: 2, wrong: "This is not a valid opening code." };
var NAMED_OPENING = { ...OPENING, prefix: "evote-n:", tag: 3 };
var RUNS = /.{1,100}/g;
var ID_BYTES = 8;
var MAX_CHARACTERS2 = 1024;
var writeAnswer = ({ marked, struck, levels }) => Uint8Array.from(levels ?? [marked.length, ...[...marked].sort((x, y) => x - y), struck.length, ...struck]);
function readAnswer2(question2, take2) {
  const { options, blank } = question2;
  if (isPreferential(question2)) {
    const given = Array.from(take2(options.length), (level, i) => (
      /** @type {const} */
      [options[i].id, level]
    )).filter(([, level]) => level);
    if (given.length === 0) return "blank";
    if (isRanked(question2)) return { ranks: Object.fromEntries(given) };
    return { grades: Object.fromEntries(given.map(([id, level]) => [id, scaleOf(question2)[level - 1]])) };
  }
  const ids = Array.from(take2(take2(1)[0]), (option2) => options[option2 - 1]?.id);
  const struck = Array.from(take2(take2(1)[0]));
  return struck.length ? { list: ids[0], struck } : ids.length === 0 && blank ? "blank" : ids;
}
var write = ({ prefix, tag }, election, items) => prefix + base64url(concat(Uint8Array.of(tag), election.id.subarray(0, ID_BYTES), ...items));
function reader({ prefix, tag, wrong }, election, text2) {
  const framed2 = typeof text2 === "string" && text2.length <= MAX_CHARACTERS2 && text2.startsWith(prefix);
  require2(framed2 && bytes()(text2.slice(prefix.length)), "CHK-5", wrong);
  const data = readBase64url(text2.slice(prefix.length));
  let at = 0;
  const take2 = (length) => {
    require2(at + length <= data.length, "CHK-5", wrong);
    return data.slice(at, at += length);
  };
  require2(take2(1)[0] === tag, "CHK-5", wrong);
  require2(equal(take2(ID_BYTES), election.id.subarray(0, ID_BYTES)), "CHK-5", "The scanned code belongs to a different election.");
  return take2;
}
var writeCommitment = (election, leafHash2) => write(COMMITMENT, election, [leafHash2]);
function writeOpening(election, slot, choice, seed, label = "") {
  const { contests: contests2, counting } = election.manifest;
  const indices = [contests2.findIndex((one) => one.id === slot.contest), counting.units.findIndex((one) => one.id === slot.unit)];
  const answers = readChoice(contests2[indices[0]], choice).map(writeAnswer);
  const items = [...indices.map((index) => writeNumber(BigInt(index), 2)), u64be(slot.weight), seed, ...answers];
  if (!label) return write(OPENING, election, items);
  const encoded = utf8(label);
  const [prefix, symbols] = write(NAMED_OPENING, election, [...items, Uint8Array.of(encoded.length), encoded]).split(":");
  return `${prefix}:${symbols.match(RUNS)?.join(".")}`;
}
function readOpening(election, text2) {
  const isNamed = typeof text2 === "string" && text2.startsWith(NAMED_OPENING.prefix);
  const take2 = isNamed ? reader(NAMED_OPENING, election, text2.replaceAll(".", "")) : reader(OPENING, election, text2);
  const number = (width) => Number(readNumber(take2(width)));
  const { contests: contests2, counting } = election.manifest;
  const [contest, unit, weight, seed] = [contests2[number(2)], counting.units[number(2)], number(8), take2(SEED_BYTES)];
  require2(contest && unit && Number.isSafeInteger(weight), "CHK-5", OPENING.wrong);
  const slot = { contest: contest.id, unit: unit.id, weight };
  const choice = Object.fromEntries(questionsOf(contest).map((question2) => [question2.id, readAnswer2(question2, take2)]));
  const label = isNamed ? cleanLabel(new TextDecoder().decode(take2(number(1)))) : "";
  require2(writeOpening(election, slot, choice, seed, label) === text2, "CHK-5", OPENING.wrong);
  return { slot, choice, seed, label };
}
async function withoutLabel(election, text2) {
  const { slot, choice, seed, label } = readOpening(election, text2);
  return writeOpening(election, slot, choice, await streamSeed(seed, label));
}

// clients/js/src/reference.js
var CHARACTERS = 159;
var FORM = "A[Q-Za-f][\\w-]{61}AAA[\\w-]{93}";
function findReferences({ id }, typed) {
  const symbols = typed.replace(/[^\w-]/g, "");
  const marker = base64url(id.subarray(1, 7));
  return Array.from(symbols.matchAll(new RegExp(`(?=(${FORM})|.{8}${marker})`, "g")), ({ index: start, 1: whole }) => ({
    text: symbols.slice(start, start + CHARACTERS),
    start,
    isWhole: whole !== void 0 && decoded(whole) !== void 0,
    isOurs: symbols.startsWith(marker, start + 8)
  }));
}
async function readReference(election, typed) {
  const whole = findReferences(election, typed).filter(({ isWhole }) => isWhole).reverse();
  const ours = whole.filter(({ isOurs }) => isOurs);
  let refusal2;
  for (const { text: text2 } of ours.length ? ours : whole.slice(0, 1)) {
    try {
      return await verifyReference(election, text2);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      refusal2 ??= error;
    }
  }
  throw refusal2 ?? new Refused("REF-1", "This is not a reference, or it is incomplete.");
}
async function verifyReference(election, text2) {
  const data = readBase64url(text2);
  const found = election.inForce.referenceKeys.find((one) => equal(one.key.id, data.subarray(1, 5)));
  const contest = election.manifest.contests[Number(readNumber(data.subarray(13, 15)))]?.id;
  const own = found && contest && equal(data.subarray(5, 13), election.id.subarray(0, 8));
  require2(own, "REF-2", "The reference belongs to a different election.");
  const [leafHash2, publishBy] = [data.slice(15, 47), readNumber(data.subarray(47, 55))];
  const lines = ["evote/reference/v1", election.manifest.origin, base64url(election.id), contest];
  const signed = utf8([...lines, base64url(leafHash2), publishBy, ""].join("\n"));
  const right = await verifySignature(found.key.publicKey, signed, data.subarray(55));
  require2(right, "REF-3", "This election has not signed the reference, or it was mistyped.");
  return { text: text2, contest, leafHash: leafHash2, publishBy: Number(publishBy), withdrawn: found.withdrawn };
}
function decoded(text2) {
  try {
    return readBase64url(text2);
  } catch {
    return void 0;
  }
}
async function verifyReceipt(election, ballot, receipt) {
  const reference = await readReference(election, receipt.reference);
  const own = equal(reference.leafHash, ballot.leafHash) && reference.contest === ballot.contest;
  require2(own && receipt.code === ballot.code, "REF-6", "The receipt does not match the ballot that was sent.");
  const delay = election.manifest.publication.delay;
  const promised = election.inForce.publicationTimes.includes(reference.publishBy - delay);
  require2(promised && !reference.withdrawn, "REF-6", "The receipt has the wrong publication time or a withdrawn signing key.");
  return reference;
}
var ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
var times = (value) => value & 16 ? value << 1 ^ 37 : value << 1;
var checkSymbol = (symbols) => symbols.reduceRight((sum2, symbol) => times(sum2 ^ symbol), 0);
async function shortCode(election, leaf) {
  const digest2 = readNumber(await sha256(concat(utf8("evote/code/v1\0"), election, leaf)));
  const symbols = Array.from({ length: 11 }, (_, i) => Number(digest2 >> BigInt(251 - 5 * i) & 31n));
  return written2([...symbols, checkSymbol(symbols)]);
}
var written2 = (symbols) => symbols.map((symbol) => ALPHABET[symbol]).join("").replace(/^(.{4})(.{4})/, "$1-$2-");
function readCode(typed) {
  const found = typed.match(/^(?:.*[\W_])?((?:[^\W_][\W_]*){12})$/s)?.[1] ?? "";
  const plain = found.toUpperCase().replace(/[\W_]/g, "").replace(/[IL]/g, "1").replaceAll("O", "0");
  const symbols = Array.from(plain, (character) => ALPHABET.indexOf(character));
  const right = symbols.length === 12 && !symbols.includes(-1) && checkSymbol(symbols.slice(0, 11)) === symbols[11];
  require2(right, "REF-5", "The code is mistyped.");
  return written2(symbols);
}

// clients/js/src/log.js
var TILE_WIDTH = 256;
var HASH_BYTES = 32;
var AT_ONCE2 = 8;
var SHORT_LOG = 128 * TILE_WIDTH;
var NEWEST_BUNDLES = 32;
async function verifyInclusion({ leaf, index, size, path, root }) {
  const wrong = "The entry is not in this log.";
  require2(index >= 0 && index < size && path.every((hash2) => hash2.length === HASH_BYTES), "BRD-2", wrong);
  let [place, last, hash] = [BigInt(index), BigInt(size) - 1n, leaf];
  for (const next of path) {
    require2(last !== 0n, "BRD-2", wrong);
    if (place & 1n || place === last) {
      hash = await nodeHash(next, hash);
      while (!(place & 1n) && place !== 0n) [place, last] = [place >> 1n, last >> 1n];
    } else {
      hash = await nodeHash(hash, next);
    }
    [place, last] = [place >> 1n, last >> 1n];
  }
  require2(last === 0n && equal(hash, root), "BRD-2", wrong);
}
async function rootOf(leaves) {
  let level = leaves;
  if (level.length === 0) return sha256(new Uint8Array());
  while (level.length > 1) {
    const pairs = Array.from({ length: Math.ceil(level.length / 2) }, (_, i) => level.slice(2 * i, 2 * i + 2));
    level = await Promise.all(pairs.map(([left, right]) => right ? nodeHash(left, right) : left));
  }
  return level[0];
}
function tilePath(number, width, level = 0) {
  const groups = String(number).padStart(Math.ceil(String(number).length / 3) * 3, "0").match(/.../g) ?? [];
  const name = groups.map((group, i) => i < groups.length - 1 ? `x${group}` : group).join("/");
  return `tile/${level}/${name}${width < TILE_WIDTH ? `.p/${width}` : ""}`;
}
async function filesOf(size, level, read, newest = Infinity) {
  const tiles = Array.from({ length: Math.ceil(size / TILE_WIDTH) }, (_, number) => {
    const width = Math.min(TILE_WIDTH, size - number * TILE_WIDTH);
    return { width, path: tilePath(number, width, level) };
  }).slice(-newest);
  const files = [];
  for (let first = 0; first < tiles.length; first += AT_ONCE2) {
    const some = tiles.slice(first, first + AT_ONCE2);
    files.push(...await Promise.all(some.map(async ({ width, path }) => ({ width, file: await read(path) }))));
  }
  return files;
}
async function findBallot(election, leaf, note2, read, seen) {
  const log = await readWholeLog(election, note2, read, seen);
  const { head, leaves } = log;
  const index = leaves.findIndex((one) => equal(one, leaf));
  if (index >= 0) return { index, head, closed: false, ...confirmationOf(await readClosedBox(election, log, read), index) };
  const lines = await log.lines();
  const closed = lines.some(isClosing) || (await readClosedBox(election, log, read)).size !== void 0;
  return { index, head, closed, dated: () => dateOf(lines, read), ...unconfirmed(election) };
}
async function readWholeLog(election, note2, read, seen) {
  const head = await readCheckpoint(note2, election.logKey);
  const leaves = (await filesOf(head.size, 0, read)).flatMap(({ file, width }) => hashesOf(file, width));
  await verifyLeaves(leaves, head, seen);
  const readLines = async () => {
    const entries = await entriesOf(head.size, read);
    const hashes2 = await Promise.all(entries.map(leafHash));
    const right = hashes2.length === leaves.length && hashes2.every((hash, place) => equal(hash, leaves[place]));
    require2(right, "BRD-11", "A log file is damaged.");
    const lines2 = entries.map(readText);
    compareAmendments(election, lines2);
    return lines2;
  };
  let known;
  const lines = () => known ??= readLines();
  const hasClosing = async () => (await lines()).some(isClosing);
  return { head, leaves, lines, hasClosing, endsClosed: () => endsClosed(head.size, read), size: head.size, rootAt: (size) => rootOf(leaves.slice(0, size)) };
}
var isClosing = (line) => line.startsWith("evote/close/");
async function endsClosed(size, read) {
  for (let end = size; end > 0; end = (Math.ceil(end / TILE_WIDTH) - 1) * TILE_WIDTH) {
    const lines = (await entriesOf(end, read, 1)).map(readText).reverse();
    const last = lines.find((line) => isClosing(line) || line.startsWith("evote/ballot/"));
    if (last) return isClosing(last);
  }
  return false;
}
async function claimedLeaf(head, index, read) {
  const number = Math.floor(index / TILE_WIDTH);
  const width = Math.min(TILE_WIDTH, head.size - number * TILE_WIDTH);
  return hashesOf(await read(tilePath(number, width)), width)[index % TILE_WIDTH];
}
async function dateOf(lines, read) {
  const events = lines.filter((line) => line.startsWith("evote/event/"));
  if (events.length === 0) return 0;
  const file = await read(`events/${events.length}.json`);
  require2(events.pop() === `evote/event/v1 ${base64url(await sha256(file))}
`, "REC-3", "A log file is damaged.");
  return Number(JSON.parse(readText(file)).time);
}
async function proveBallot(election, leaf, note2, read, seen, ask) {
  const head = await readCheckpoint(note2, election.logKey);
  if (head.size <= SHORT_LOG || seen && seen.size > head.size) return void 0;
  try {
    if (election.manifest.witnesses.length > 0 && await endsClosed(head.size, read)) return void 0;
    const index = await ask();
    if (!(Number.isInteger(index) && index >= 0 && index < head.size)) return void 0;
    const tile = await signedTiles(head, read);
    const there = (await tile(0, Math.floor(index / TILE_WIDTH)))[index % TILE_WIDTH];
    const continued = !seen || equal(await rootAt(seen.size, tile), seen.root);
    if (!continued || !equal(there, leaf)) return void 0;
    const log = { size: head.size, rootAt: (size) => rootAt(size, tile), lines: async () => [], hasClosing: async () => true, endsClosed: () => endsClosed(head.size, read) };
    return { index, head, closed: false, ...confirmationOf(await readClosedBox(election, log, read), index) };
  } catch (error) {
    if (error instanceof Refused || error instanceof ServiceError) return void 0;
    throw error;
  }
}
async function signedTiles(head, read) {
  const known = /* @__PURE__ */ new Map();
  const tile = async (level, number) => {
    const width = Math.min(TILE_WIDTH, Math.floor(head.size / TILE_WIDTH ** level) - number * TILE_WIDTH);
    const path = tilePath(number, width, level);
    const hashes2 = known.get(path) ?? hashesOf(await read(path), width);
    known.set(path, hashes2);
    if (width < TILE_WIDTH) return hashes2;
    const above = await tile(level + 1, Math.floor(number / TILE_WIDTH));
    require2(equal(await rootOf(hashes2), above[number % TILE_WIDTH]), "BRD-10", "A log file is damaged.");
    return hashes2;
  };
  require2(equal(await rootAt(head.size, tile), head.root), "BRD-13", "The log is not the one that was signed.");
  return tile;
}
async function rootAt(size, tile) {
  let rest = [];
  for (let level = 0, count2 = size; count2 > 0; level++, count2 = Math.floor(count2 / TILE_WIDTH)) {
    if (count2 % TILE_WIDTH === 0) continue;
    const hashes2 = await tile(level, Math.floor(count2 / TILE_WIDTH));
    rest = [await rootOf([...hashes2.slice(0, count2 % TILE_WIDTH), ...rest])];
  }
  return rootOf(rest);
}
function hashesOf(file, width) {
  require2(file.length === width * HASH_BYTES, "BRD-10", "A log file is damaged.");
  return Array.from({ length: width }, (_, i) => file.slice(i * HASH_BYTES, (i + 1) * HASH_BYTES));
}
async function verifyAmendments(election, note2, read, seen) {
  const head = await readCheckpoint(note2, election.logKey);
  const entries = await entriesOf(head.size, read, NEWEST_BUNDLES);
  const whole = head.size <= NEWEST_BUNDLES * TILE_WIDTH;
  if (whole) await verifyLeaves(await Promise.all(entries.map(leafHash)), head, seen);
  compareAmendments(election, entries.map(readText), whole);
  return whole ? head : void 0;
}
async function verifyLeaves(leaves, head, seen) {
  const signed = leaves.length === head.size && equal(await rootOf(leaves), head.root);
  require2(signed, "BRD-13", "The log is not the one that was signed.");
  if (!seen) return;
  const continued = seen.size <= head.size && equal(await rootOf(leaves.slice(0, seen.size)), seen.root);
  require2(continued, "BRD-15", "The log has been rewritten since this device read it.");
}
async function entriesOf(size, read, newest) {
  const entries = [];
  for (const { file } of await filesOf(size, "entries", read, newest))
    for (let at = 0; at < file.length; ) {
      const start = at + 2;
      at = start + file[start - 2] * 256 + file[start - 1];
      entries.push(file.slice(start, at));
    }
  return entries;
}
function compareAmendments(election, lines, whole = true) {
  const named = lines.filter((line) => line.startsWith("evote/amend/")).join("");
  const known = election.inForce.amendments.join("");
  require2(whole ? known === named : known.endsWith(named), "ACT-7", "An amendment is being withheld.");
}

// clients/js/src/place.js
var hasSeveralPlaces = (election, { contest }) => election.counting(contest).rolls.flatMap((one) => one.weights ?? []).length > 1;
function isRare(election, { unit, weight }) {
  const weights = rollOf(election, unit)?.weights ?? [];
  const same = weights.find((one) => one.weight === weight);
  return weights.length > 1 && (same?.voters ?? 0) < election.manifest.counting.minimum;
}
var rollOf = (election, unit) => election.manifest.roll.find((one) => one.unit === unit);
async function verifyPlace(election, slot) {
  const wrong = "The voting service did not prove that this unit and weight match the voter's entry on the sealed roll.";
  const unit = election.manifest.counting.units.find((one) => one.id === slot.unit && one.contest === slot.contest);
  const roll = rollOf(election, slot.unit);
  const { voter, section, salt, place, roll_path: path } = slot;
  const texts = [voter, section, salt].every((one) => typeof one === "string" && one);
  require2(positive(slot.weight), "WGT-4", wrong);
  require2(unit && roll && texts && Number.isSafeInteger(place) && Array.isArray(path), "WGT-4", wrong);
  require2(unit.sections.includes(String(section)), "WGT-4", wrong);
  const keys = election.manifest.issuer ? [slot.key] : [];
  require2([...keys, ...path].every(digest), "WGT-4", wrong);
  return citing("WGT-4", wrong, async () => {
    const names = [slot.unit, voter, section].map((one) => utf8(String(one)));
    const entry = await framedDigest("evote/v1/roll-entry", [...names, u64be(slot.weight), ...[salt, ...keys].map((one) => readBase64url(String(one)))]);
    const [leaf, root] = [await leafHash(entry), readBase64url(roll.root)];
    await verifyInclusion({ leaf, index: Number(place), size: roll.voters, path: path.map(readBase64url), root });
    return entry;
  });
}

// clients/js/src/powers.js
var POWERS_PER_THREAD = 40;
var QUEUED = 3;
var batches = 0;
function yieldThread() {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = resolve;
    port2.postMessage(0);
  }).finally(() => port1.close());
}
async function basePowers(key, exponents, { length, total, progress, helpers, signal }) {
  const wanted = Math.max(0, Math.floor(total / POWERS_PER_THREAD) - 1);
  const ports = helpers?.ports(wanted) ?? [];
  const task = { batch: ++batches, key: { n: key.n, h: key.h, base: key.base, bits: key.bits }, share: total / (ports.length + 1), length };
  const values = exponents.map(() => 0n);
  let [next, done] = [0, 0];
  function hear({ data: { batch, index, value } }) {
    if (batch !== task.batch) return;
    if (value) values[index] = value;
    for (let free = value ? 1 : QUEUED; free > 0 && next < exponents.length; free--, next++)
      this.postMessage({ ...task, index: next, exponent: exponents[next] });
  }
  try {
    for (const port of ports) {
      port.addEventListener("message", hear);
      port.start();
      port.postMessage(task);
    }
    while (done < values.length) {
      if (wanted) await yieldThread();
      throwIfAborted(signal);
      const index = next < exponents.length ? next++ : values.lastIndexOf(0n);
      if (index >= 0) values[index] = key.prepare(task.share).power(exponents[index], length);
      for (const found = values.filter(Boolean).length; done < found; ) progress(++done);
    }
    return values;
  } finally {
    for (const port of ports) port.removeEventListener("message", hear);
  }
}

// clients/js/src/selection.js
var CHALLENGES = 1n << BigInt(CHALLENGE_BITS);
var PAGE_BITS = 8;
var sum = (numbers) => numbers.reduce((total, x) => total + x, 0n);
var evaluate = (form, values) => sum([...form].map(([k, multiple]) => multiple * (values[k] ?? 0n)));
function spansOf({ clauses }) {
  let end = 0;
  return clauses.map(({ forms }) => [end, end += forms.length]);
}
async function challengeOf(statement, commitments) {
  const { key, election, contest, unit, weight, plan, ciphertexts } = statement;
  const numbers = [...ciphertexts, ...commitments].map((x) => ciphertextOf(key, x));
  const items = [election, utf8(contest), utf8(unit), u64be(weight), u32be(plan.forms.length), u32be(plan.digitBits)];
  return readNumber(
    await framedDigest("evote/v1/selection", [...items, writeNumber(key.n, key.bits / 8), ...numbers])
  );
}
async function proveSelection(place, answers, { draw = streamOf(newSeed()), progress, signal, helpers } = {}) {
  const { key, plan } = place;
  const { clauses, forms, multipleBits } = plan;
  const total = plan.ciphertexts + forms.length;
  const encrypt = async (m2, x, bits, before) => {
    const report = (done) => progress?.(before + done, total);
    const masks = await basePowers(key, x, { length: bits + multipleBits, total, progress: report, helpers, signal });
    return masks.map((mask, i) => mask * key.messagePower(m2[i]) % key.square);
  };
  const drawFrom = async (least) => {
    const response = await draw(key.responseBits);
    return response >= least ? response : drawFrom(least);
  };
  const spans = spansOf(plan);
  const picks = clauses.map(({ pick }, j) => spans[j][0] + pick(answers));
  const [messages, nonces] = [[1n], [0n]];
  for (const picked of picks.filter((_, j) => clauses[j].makes)) {
    const delta = await draw(key.exponentBits);
    messages.push(-evaluate(forms[picked], messages));
    nonces.push(delta - evaluate(forms[picked], nonces));
  }
  const ciphertexts = await encrypt(messages.slice(1), nonces.slice(1), key.exponentBits + PAGE_BITS, 0);
  const [m, nu] = [messages, nonces].map((values) => forms.map((form) => evaluate(form, values)));
  for (; ; ) {
    const [e, z] = (
      /** @type {bigint[][]} */
      [[], []]
    );
    for (const i of forms.keys()) e.push(picks.includes(i) ? 0n : await draw(CHALLENGE_BITS));
    for (const [j, span] of spans.entries()) for (const x of e.slice(...span)) z.push(await drawFrom(x * nu[picks[j]]));
    const a = await encrypt(m.map((x, i) => -e[i] * x), nu.map((x, i) => z[i] - e[i] * x), key.responseBits, plan.ciphertexts);
    const challenge = await challengeOf({ ...place, ciphertexts }, a);
    for (const [j, i] of picks.entries()) {
      e[i] = BigInt.asUintN(CHALLENGE_BITS, challenge - sum(e.slice(...spans[j])));
      z[i] += e[i] * nu[i];
    }
    if (z.every((x) => x >= 0n && x >> BigInt(key.responseBits) === 0n)) return { ciphertexts, proof: { a, e, z } };
  }
}

// clients/js/src/ballot.js
async function verifySlot(election, slot) {
  countingOf(election, slot);
  if (slot.voter || hasSeveralPlaces(election, slot)) await verifyPlace(election, slot);
}
async function encryptAt(election, slot, choice, means) {
  const { contest, plan } = countingOf(election, slot);
  const answers = readChoice(contest, choice);
  const { key, id } = election;
  const { ciphertexts, proof: { a, e, z } } = await proveSelection({ ...slot, key, election: id, plan }, answers, means);
  const texts = ciphertexts.map((x) => base64url(ciphertextOf(key, x)));
  const bytes2 = canonicalBytes({
    type: "evote/ballot",
    version: versionOf(contest),
    election: base64url(id),
    contest: slot.contest,
    unit: slot.unit,
    weight: slot.weight,
    ...contest.questions ? { ciphertexts: texts } : { ciphertext: texts[0] },
    proof: {
      a: a.map((x) => base64url(ciphertextOf(key, x))),
      e: e.map((x) => base64url(writeNumber(x, CHALLENGE_BITS / 8))),
      z: z.map((x) => base64url(writeNumber(x, key.responseBits / 8)))
    }
  });
  return { ...await preparedOf(election, bytes2), voter: slot.voter ?? "" };
}
async function preparedOf(election, bytes2) {
  const { contest, unit, weight } = readBallot(election, bytes2);
  const sections = sectionsOf(election, { contest, unit });
  const { leafHash: leaf, code } = await namesOf(election, bytes2);
  return { bytes: new Uint8Array(bytes2), voter: "", contest, unit, sections, weight, leafHash: leaf, code, commitment: writeCommitment(election, leaf) };
}
function sectionsOf(election, slot) {
  const { contest, rolls } = election.counting(slot.contest);
  const together = election.manifest.counting.units.find((one) => one.id === slot.unit)?.sections ?? [];
  return rolls.length === 1 ? [] : contest.sections.filter((one) => together.includes(one.id)).map((one) => one.name);
}
var versionOf = (contest) => contest.questions ? 2 : 1;
function readBallot(election, bytes2) {
  const ballot = readDocument(bytes2, BALLOT);
  require2(equal(readBase64url(ballot.election), election.id), "BAL-2", "The ballot belongs to a different election.");
  const contest = election.manifest.contests.find((one) => one.id === ballot.contest);
  require2(!contest || ballot.version === versionOf(contest), "BAL-3", "The contest takes another version of ballot.");
  return ballot;
}
function countingOf(election, { contest, unit, weight }, check2 = "MAN-1") {
  require2(!election.isProposed, "ACT-8", "The trustees have not signed this election yet.");
  const known = election.manifest.contests.some((one) => one.id === contest);
  require2(known, check2, "The election has no such contest.");
  const counting = election.counting(contest);
  const roll = counting.rolls.find((one) => one.unit === unit);
  const most = roll ? Math.min(roll.weight, roll.weight - roll.voters + 1) : 0;
  const right = positive(weight) && (roll?.weights ? roll.weights.some((one) => one.weight === weight) : weight <= most);
  require2(right, "BAL-3", "The contest has no such counting unit or weight.");
  return counting;
}
async function namesOf(election, bytes2) {
  const entry = `evote/ballot/v1 ${base64url(await sha256(bytes2))}
`;
  const leaf = await leafHash(utf8(entry));
  return { entry, leafHash: leaf, code: await shortCode(election.id, leaf) };
}

// clients/js/src/background.js
var STARTUP = 6e4;
var MOST_WORKERS = 4;
var newWorker = () => new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
var BackgroundClient = class {
  /** @type {Worker | undefined} */
  #worker;
  /** They share the work of a large ballot. @type {Worker[]} */
  #helpers = [];
  /** Messages that wait for the worker to start. @type {Message[]} */
  #queue = [];
  /** @type {(message: Message) => unknown} */
  #send = (message) => this.#queue.push(message);
  /** @type {Map<number, VoteOptions & { resolve: (result: any) => void, reject: (error: Error) => void }>} */
  #waiting = /* @__PURE__ */ new Map();
  #calls = 0;
  #headers;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #startup;
  /** Why the client has stopped. @type {DeviceError | undefined} */
  #ended;
  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {import("./settings.js").ClientOptions & { worker?: Worker }} [options] `worker` replaces the built-in worker with a
   *   new one of yours, whose script imports `@evote/client/worker`. It works alone, and `close` terminates it.
   */
  constructor(api, options = {}) {
    if (typeof options !== "object") throw new TypeError("The second argument must be the options. A worker cannot use your `fetch`.");
    const { worker, headers, ...settings } = options;
    verifySettings(api, { ...settings, headers });
    this.#headers = headers;
    if (typeof location === "undefined") {
      this.#end(new DeviceError("Unsupported", "BackgroundClient needs a browser. On a server, use Client."));
      return;
    }
    const start = { call: 0, method: "start", given: [new URL(api, location.href).href, { ...settings, hasHeaders: headers !== void 0 }] };
    this.#connect(start, worker).catch(() => this.#end(unsupported()));
  }
  /** Check that this browser can vote. Call it before showing a form. @type {Client["verifyDevice"]} */
  verifyDevice = () => this.#call("verifyDevice", []);
  /** Load the election and verify it against the announced id. @type {Client["open"]} */
  open = async (expected, options) => this.#call("open", [pinnedId(expected) ?? { unpinned: true }], options);
  /** List the signed-in person's ballots, with those held by proxy. @type {Client["contests"]} */
  contests = (options) => this.#call("contests", [], options);
  /** Return the voter's id and weight, to show before they confirm. @type {Client["place"]} */
  place = (contest, options) => this.#call("place", [contest], options);
  /** Encrypt a choice without sending it. @type {Client["prepare"]} */
  prepare = (contest, choice, progress, options) => this.#call("prepare", [contest, choice, options?.label ?? ""], { ...options, progress });
  /** Return a ballot's opening code. It can no longer be sent. @type {Client["audit"]} */
  audit = (ballot) => this.#call("audit", [ballot]);
  /** Return an opening code that names nobody. @type {Client["withoutLabel"]} */
  withoutLabel = (opening) => this.#call("withoutLabel", [opening]);
  /** Derive and keep the voter's key from their voting code. @type {Client["useCode"]} */
  useCode = (contest, code, options) => this.#call("useCode", [contest, code, options?.extractable], options);
  /** Keep the key that another client of this tab derived. @type {Client["useCredential"]} */
  useCredential = (contest, credential, options) => this.#call("useCredential", [contest, credential], options);
  /** Send a ballot and verify its receipt. Safe to repeat. @type {Client["cast"]} */
  cast = (ballot, options) => this.#call("cast", [ballot], options);
  /** Fetch and verify the receipt of a ballot sent earlier. @type {Client["receipt"]} */
  receipt = (ballot, options) => this.#call("receipt", [ballot], options);
  /** Find out whether the box holds a ballot sent earlier, also after the closing. @type {Client["outcome"]} */
  outcome = (ballot, options) => this.#call("outcome", [ballot], options);
  /** Rebuild a ballot from its stored bytes. @type {Client["restore"]} */
  restore = (bytes2) => this.#call("restore", [bytes2]);
  /** Prepare and cast a ballot. Safe to repeat. @type {Client["vote"]} */
  vote = (contest, choice, options) => this.#call("vote", [contest, choice], options);
  /** Verify a reference and look for its ballot in the log. @type {Client["check"]} */
  check = (given, options) => this.#call("check", [given], options);
  /** Look for the published ballots that have a short code. @type {Client["find"]} */
  find = (typed, options) => this.#call("find", [typed], options);
  /** Return those of some short codes that are in the log. @type {Client["findInLog"]} */
  findInLog = (typed, options) => this.#call("findInLog", [typed], options);
  /** Return the dispute file for a missing ballot. @type {Client["dispute"]} */
  dispute = (ballot, reference, options) => this.#call("dispute", [ballot, reference], options);
  /** Stop the workers. Pending and later calls reject with a `DeviceError` of kind `Closed`. */
  close() {
    this.#end(new DeviceError("Closed", "The client is closed."));
  }
  /**
   * Return a substitute for a built-in worker that did not start.
   *
   * @protected
   * @returns {Promise<typeof import("./dispatch.js").dispatcher>}
   */
  async fallback() {
    console.warn(
      `@evote/client: the worker did not start. Serve the client's scripts from the page's own origin, ${location.origin}, and allow worker-src 'self' in its Content-Security-Policy.`
    );
    throw unsupported();
  }
  /** @param {Message} start @param {Worker} [own] */
  async #connect(start, own) {
    try {
      const worker = own ?? newWorker();
      const helpers = own ? 0 : Math.min(navigator.hardwareConcurrency || 1, MOST_WORKERS) - 1;
      this.#worker = worker;
      await new Promise((resolve, reject) => {
        this.#startup = setTimeout(reject, STARTUP);
        worker.addEventListener("message", ({ data }) => data?.call === start.call ? resolve(data) : this.#hear(data ?? {}));
        worker.addEventListener("error", reject);
        worker.postMessage({ ...start, given: [...start.given, helpers] });
      }).finally(() => clearTimeout(this.#startup));
      worker.addEventListener("error", () => this.#end(unsupported()));
      this.#send = (message) => worker.postMessage(message);
    } catch (error) {
      if (own || this.#ended) throw error;
      this.#worker?.terminate();
      this.#send = (await this.fallback())((answer3) => this.#hear(answer3));
      this.#send(start);
    }
    for (const message of this.#queue.splice(0)) if (this.#waiting.has(message.call)) this.#post(message);
  }
  /** The page starts helpers, since a worker cannot in Safari 15. @param {MessagePort} port Leads to the first worker. */
  #startHelper(port) {
    if (this.#ended) return;
    try {
      const helper = newWorker();
      this.#helpers.push(helper);
      helper.addEventListener("error", (event) => event.preventDefault());
      helper.postMessage({ method: "help", given: [port] }, [port]);
    } catch {
      port.close();
    }
  }
  /** A function cannot cross to a worker, so the worker asks for its result. @param {number} call The worker's number. */
  async #sendHeaders(call) {
    try {
      const headers = await (typeof this.#headers === "function" ? this.#headers() : this.#headers);
      this.#send({ call, method: "headers", given: [headers instanceof Headers ? Object.fromEntries(headers) : headers] });
    } catch (error) {
      this.#send({ call, method: "headers", given: [void 0, String(
        /** @type {any} */
        error?.message ?? error
      )] });
    }
  }
  /** @param {DeviceError} reason */
  #end(reason) {
    this.#ended ??= reason;
    for (const [call, { reject }] of this.#waiting) {
      reject(reason);
      this.#abort(call);
    }
    clearTimeout(this.#startup);
    for (const worker of [this.#worker, ...this.#helpers]) worker?.terminate();
  }
  /** @param {number} call */
  #abort(call) {
    this.#waiting.delete(call);
    this.#send({ call, method: "abort", given: [] });
  }
  /** Send a call. An argument that cannot be cloned fails that call only. @param {Message} message */
  #post(message) {
    try {
      this.#send(message);
    } catch (error) {
      this.#hear({ call: message.call, error });
    }
  }
  /**
   * @param {string} method
   * @param {unknown[]} given
   * @param {VoteOptions} [options]
   * @returns {Promise<any>}
   */
  #call(method, given, options) {
    if (this.#ended) return Promise.reject(this.#ended);
    const call = ++this.#calls;
    const ask = () => new Promise((resolve, reject) => {
      this.#waiting.set(call, { ...options, resolve, reject });
      this.#post({ call, method, given });
    });
    return cancellable(options?.signal, ask, () => this.#abort(call));
  }
  /** @param {{ call: number, progress?: [number, number], copied?: string, error?: any, result?: any, helper?: MessagePort, needsHeaders?: number }} answer */
  #hear({ call, progress, copied, error, result, helper, needsHeaders }) {
    if (needsHeaders) return void this.#sendHeaders(needsHeaders);
    if (helper) return this.#startHelper(helper);
    const waiting = this.#waiting.get(call);
    if (progress) return waiting?.progress?.(...progress);
    if (copied) return waiting?.copied?.(copied);
    this.#waiting.delete(call);
    return error ? waiting?.reject(revived(error)) : waiting?.resolve(result);
  }
};
var unsupported = () => new DeviceError("Unsupported", "This browser cannot run the voting program.");
function revived({ name, message, check: check2, subject, kind, status, passing, receipt }) {
  if (passing) return new CouldNotCheck(status, kind, check2, message);
  if (name === "Refused") return new Refused(check2, message, subject);
  if (name === "ServiceError") return new ServiceError(status, kind, check2, message, receipt);
  if (name === "DeviceError") return new DeviceError(kind, message);
  return name === "TypeError" ? new TypeError(message) : Object.assign(new Error(message), { name });
}

// clients/js/src/credential.js
var ROUNDS = 2e5;
var MAX_TYPED = 100;
var MAX_VOTER_ID_LENGTH = 255;
var MAX_NOTE_BYTES2 = 4096;
var PKCS8 = "302e020100300506032b657004220420";
var readVotingCode = (typed) => citing("ELG-1", "The voting code is mistyped.", async () => readCode(typed.length > MAX_TYPED ? "" : typed).replaceAll("-", ""));
async function deriveCredential(symbols, issuer, voter, extractable) {
  const origin = (await readNoteKey(issuer)).name.replace(/\/issuer$/, "");
  const salt = await framedDigest("evote/v1/letter", [utf8(origin), utf8(voter)]);
  const password = await crypto.subtle.importKey("raw", utf8(symbols), "PBKDF2", false, ["deriveBits"]);
  const stretched = await crypto.subtle.deriveBits({ name: "PBKDF2", hash: "SHA-256", salt, iterations: ROUNDS }, password, 256);
  const seed = await framedDigest("evote/v1/letter-key", [new Uint8Array(stretched)]);
  return { publicKey: await getPublicKeyAsync(seed), secret: extractable ? seed : await importSeed(seed) };
}
async function importSeed(seed) {
  try {
    return structuredClone(await crypto.subtle.importKey("pkcs8", concat(readHex(PKCS8), seed), "Ed25519", false, ["sign"])) ?? seed;
  } catch {
    return seed;
  }
}
async function readIssuerNote(note2, issuer) {
  const wrong = "This is not a note of the election's issuer.";
  require2(note2.length <= MAX_NOTE_BYTES2, "ELG-9", wrong);
  const text2 = await citing("ELG-9", wrong, async () => openNote(note2, [await readNoteKey(issuer)]));
  const [kind, origin, voter, number, ...holders] = text2.slice(0, -1).split("\n");
  const key = holders.pop() ?? "";
  require2(kind === ["evote/letter/v1", "evote/proxy/v1"][holders.length], "ELG-9", wrong);
  const hasIds = origin && [voter, ...holders].every((id) => id && [...id].length <= MAX_VOTER_ID_LENGTH);
  require2(hasIds && /^([2-9]|[1-9][0-9]{1,5})$/.test(number), "ELG-9", wrong);
  require2(digest(key) && isUsableKey(readBase64url(key)), "ELG-9", wrong);
  return { origin, voter, number: Number(number), key: readBase64url(key), holder: holders[0] ?? "" };
}
var markMessage = (election, entry) => framedDigest("evote/v1/vote-mark", [election, entry]);
async function verifyOwnPlace(election, slot, { publicKey }, holder) {
  const entry = await verifyPlace(election, slot);
  const { issuer = "", origin } = election.manifest;
  const letter = slot.letter ?? "";
  const note2 = letter === "" ? void 0 : await readIssuerNote(utf8(typeof letter === "string" ? letter : ""), issuer);
  require2(!note2 || note2.origin === origin && note2.voter === slot.voter, "ELG-9", "The issuer's note is for another election or voter.");
  const intended = (note2?.holder || slot.voter) === (holder ?? slot.voter);
  const own = equal(note2?.key ?? readBase64url(String(slot.key)), publicKey);
  require2(intended && own, "ELG-6", "The voting code is somebody else's, or was replaced.");
  return entry;
}
async function signMark(election, slot, credential, holder) {
  const message = await markMessage(election.id, await verifyOwnPlace(election, slot, credential, holder));
  const { secret } = credential;
  if (secret instanceof Uint8Array) return base64url(await signAsync(message, secret));
  return base64url(new Uint8Array(await crypto.subtle.sign(
    "Ed25519",
    /** @type {CryptoKey} */
    secret,
    message
  )));
}

// clients/js/src/device.js
var KEY = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";
var SIGNATURE2 = "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e065224901555fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b";
async function verifyDevice() {
  if (globalThis.isSecureContext === false) throw new DeviceError("Unsupported", "Voting needs a page served over HTTPS or from localhost.");
  const right = await tryOut().catch(() => false);
  if (!right) throw new DeviceError("Unsupported", "This browser cannot vote: it is too old, or the page is not served over HTTPS.");
}
async function tryOut() {
  const { signal } = new AbortController();
  const random = crypto.getRandomValues(new Uint8Array(8));
  const body = new Response(random).body?.getReader();
  const digest2 = hex(await sha256(utf8("abc")));
  const signed = await verifyByPoints(readHex(KEY), new Uint8Array(), readHex(SIGNATURE2));
  const present = [globalThis.fetch, Object.hasOwn, "".replaceAll].every((one) => typeof one === "function");
  return present && body && !signal.aborted && power(2n, 10n, 1000n) === 24n && digest2.startsWith("ba7816bf") && signed;
}

// clients/js/src/log-reader.js
var MOST_AMENDMENTS = 100;
var PRESENCES = ["found", "pending", "missing", "unknown"];
var MOST_MATCHES = 8;
async function fetchAmendments(service) {
  const { amendments } = await service.json("election");
  const numbers = Array.from({ length: Math.min(amendments, MOST_AMENDMENTS) }, (_, i) => i + 1);
  return Promise.all(numbers.map((number) => service.file(`record/amendments/${number}.json`)));
}
async function readAmendments(service, election) {
  await election.amend(await fetchAmendments(service));
}
var LogReader = class {
  #election;
  /**
   * The last checkpoint that this device verified.
   *
   * @type {{ head: import("./notes.js").Checkpoint, note: Uint8Array } | undefined}
   */
  #seen;
  /** The last checkpoint received, valid or not. @type {Uint8Array | undefined} */
  #shown;
  /** The checkpoint up to which the amendments were compared with the log. @type {Uint8Array | undefined} */
  #compared;
  /** @param {() => Election} election Returns the election that is open. */
  constructor(election) {
    this.#election = election;
  }
  get hasCompared() {
    return this.#compared !== void 0;
  }
  /**
   * Compare the amendments with the log, if it is public: a withheld amendment may withdraw a stolen key.
   *
   * @param {Service} service
   */
  async compareAmendments(service) {
    await patiently(async () => {
      const note2 = await this.#head(service);
      if (!note2 || this.#compared && equal(note2, this.#compared)) return;
      await readAmendments(service, this.#election());
      this.#shown = note2;
      const head = await verifyAmendments(this.#election(), note2, service.ofLog, this.#seen?.head);
      if (head) this.#seen = { head, note: note2 };
      this.#compared = note2;
    }, isBeingWritten, service.signal);
  }
  /** See `Client.check`. @param {Service} service @param {string | Prepared} given */
  check(service, given) {
    return patiently(() => this.#look(service, given), isBeingWritten, service.signal);
  }
  /** @param {Service} service @param {string | Prepared} given @returns {Promise<Verdict>} */
  async #look(service, given) {
    const election = this.#election();
    await readAmendments(service, election);
    const named = typeof given === "string" ? await readReference(election, given) : void 0;
    const { contest, leafHash: leafHash2 } = named ?? /** @type {Prepared} */
    given;
    const { text: text2 = "", publishBy = 0 } = named ?? {};
    const cancelled = election.inForce.cancelled !== void 0;
    const keyLost = named?.withdrawn === "lost";
    const known = { contest, publishBy, ...cancelled && { cancelled }, ...keyLost && { keyLost } };
    const late = Date.now() / 1e3 > publishBy;
    const note2 = await this.#head(service);
    const ask = async () => text2 ? service.json("reference", { reference: text2 }) : {};
    if (!note2) {
      const told2 = await ask();
      const presence2 = PRESENCES.includes(told2.presence) ? told2.presence : "unread";
      const waiting = mayBeWaiting(presence2) ? waitingIn(told2) : "unknown";
      return { ...known, ...sectionIn(told2), presence: presence2, overdue: late && presence2 === "pending", by: "service", index: -1, ...unconfirmed(election), waiting };
    }
    const { index, closed, dated, confirmed, closingSigner, closingUnread } = await this.#locate(service, note2, leafHash2, async () => (await ask()).index);
    const missing = index < 0 && named && (closed || late && dated && await dated() > publishBy);
    const presence = index >= 0 ? "found" : !named || named.withdrawn === "stolen" || cancelled && !closed ? "unknown" : missing ? "missing" : "pending";
    const told = mayBeWaiting(presence) && !closed ? await ask().catch(unanswered) : {};
    return { ...known, ...sectionIn(told), presence, overdue: late && presence === "pending", by: "device", index, confirmed, closingSigner, closingUnread, waiting: waitingIn(told) };
  }
  /**
   * Look for a leaf hash in the log, and compare the log with the closing.
   *
   * @param {Service} service
   * @param {Uint8Array} note
   * @param {Uint8Array} leaf
   * @param {() => Promise<number>} place Where the service says it is.
   */
  async #locate(service, note2, leaf, place) {
    const [election, seen] = [this.#election(), this.#seen?.head];
    this.#shown = note2;
    const found = await proveBallot(election, leaf, note2, service.ofLog, seen, place) ?? await findBallot(election, leaf, note2, service.ofLog, seen);
    this.#seen = { head: found.head, note: note2 };
    return found;
  }
  /**
   * Say of each ballot that the service has found by a tracking code whether this device finds it in the closed box.
   *
   * @param {Service} service
   * @param {string} code
   * @param {Record<string, any>[]} ballots Untrusted.
   */
  confirm(service, code, ballots) {
    const election = this.#election();
    const attempt = async () => {
      await readAmendments(service, election);
      const note2 = await this.#head(service);
      const head = note2 && await readCheckpoint(note2, election.logKey);
      const confirmations = ballots.map(() => unconfirmed(election));
      for (const [match, ballot] of ballots.slice(0, MOST_MATCHES).entries()) {
        const index = ballot?.index;
        if (!note2 || !head || !Number.isInteger(index) || index < 0 || index >= head.size) continue;
        const leaf = await claimedLeaf(head, index, service.ofLog);
        if (await shortCode(election.id, leaf) !== code) continue;
        const { confirmed, closingSigner, closingUnread } = await this.#locate(service, note2, leaf, async () => index);
        confirmations[match] = { confirmed, closingSigner, closingUnread };
      }
      return confirmations;
    };
    return patiently(attempt, isBeingWritten, service.signal);
  }
  /** See `Client.findInLog`. @param {Service} service @param {string[]} codes In their printed form. */
  findInLog(service, codes) {
    const election = this.#election();
    const attempt = async () => {
      const note2 = await this.#head(service);
      if (!note2) return void 0;
      this.#shown = note2;
      const { head, leaves } = await readWholeLog(election, note2, service.ofLog, this.#seen?.head);
      this.#seen = { head, note: note2 };
      const logged = /* @__PURE__ */ new Set();
      for (const leaf of leaves) logged.add(await shortCode(election.id, leaf));
      return codes.filter((code) => logged.has(code));
    };
    return patiently(attempt, isBeingWritten, service.signal);
  }
  /** Fetch the checkpoint. Retry if it is older than the last one, since a replica may lag. @param {Service} service */
  async #head(service) {
    for (let attempt = 1; ; attempt++) {
      const note2 = await service.file("record/checkpoint").catch(absent);
      const size = note2 ? (await readCheckpoint(note2, this.#election().logKey)).size : 0;
      if (!this.#seen || size >= this.#seen.head.size) return note2;
      this.#shown = note2 ?? this.#shown;
      if (attempt === ATTEMPTS) throw new CouldNotCheck(503, "Unavailable", "BRD-15", "The service returned an older log than before.");
      await pause(attempt, service.signal);
    }
  }
  /** See `Client.dispute`. @param {Service} service @param {Prepared} ballot @param {string} reference */
  async dispute(service, ballot, reference) {
    const newest = await service.file("record/checkpoint").catch(() => void 0);
    throwIfAborted(service.signal);
    const checkpoints = /* @__PURE__ */ new Set();
    for (const note2 of [this.#seen?.note, this.#shown, newest]) {
      const head = note2 && await readCheckpoint(note2, this.#election().logKey).catch(() => void 0);
      if (head) checkpoints.add(base64url(note2));
    }
    return canonicalBytes({
      type: "evote/dispute",
      version: 1,
      election: base64url(this.#election().id),
      reference,
      ballot: JSON.parse(readText(ballot.bytes)),
      checkpoints: [...checkpoints]
    });
  }
};
var mayBeWaiting = (presence) => presence === "pending" || presence === "unknown";
var waitingIn = ({ presence, waiting }) => presence === "found" ? "found" : ["found", "absent"].includes(waiting) ? waiting : "unknown";
var sectionIn = ({ section }) => section && typeof section === "string" ? { section } : {};
function unanswered(error) {
  if (error instanceof ServiceError) return {};
  throw error;
}
var isBeingWritten = (error) => (error instanceof Refused || error instanceof CouldNotCheck) && ["ACT-7", "BRD-14"].includes(error.check);

// clients/js/src/sent.js
var SentBallots = class {
  /** @type {Map<string, SentBallot[]>} */
  #byContest = /* @__PURE__ */ new Map();
  /** @type {WeakMap<Prepared, string | undefined>} */
  #choices = /* @__PURE__ */ new WeakMap();
  /**
   * Return a contest's ballots, the latest last. The array grows until there is a receipt, and `forget` does not empty
   * it, so that a call which began before that receipt still finds its ballot.
   *
   * @param {string} contest
   */
  of(contest) {
    const sent = this.#byContest.get(contest) ?? [];
    this.#byContest.set(contest, sent);
    return sent;
  }
  /** Note the choice of a ballot that is about to be sent. @param {Prepared} ballot @param {string} [choice] */
  setChoice(ballot, choice) {
    this.#choices.set(ballot, choice);
  }
  /** Note a ballot once, however often it is sent. @param {Prepared} ballot @returns {SentBallot} */
  add(ballot) {
    const sent = this.of(ballot.contest);
    const place = sent.findIndex((one) => one.ballot.code === ballot.code);
    const [known] = place < 0 ? [] : sent.splice(place, 1);
    const entry = Object.assign(known ?? { choice: this.#choices.get(ballot) }, { ballot });
    sent.push(entry);
    return entry;
  }
  /** Forget the ballots of a voter who has a receipt. On a shared page, those of other voters stay. @param {Prepared} ballot */
  forget({ contest, voter }) {
    const ofOthers = this.of(contest).filter(({ ballot }) => voter && ballot.voter && ballot.voter !== voter);
    this.#byContest.set(contest, ofOthers);
  }
  /** Undo `forget`, since the receipt has not reached the voter. @param {string} contest @param {SentBallot[]} sent From `of`. */
  remember(contest, sent) {
    sent.push(...this.of(contest).filter((one) => !sent.includes(one)));
    this.#byContest.set(contest, sent);
  }
};
function choiceText(election, contestId, choice) {
  const contest = election.manifest.contests.find((one) => one.id === contestId);
  if (!contest) return void 0;
  try {
    const answers = readChoice(contest, choice);
    return JSON.stringify(answers.map((marks) => ({ ...marks, marked: [...marks.marked].sort() })));
  } catch (error) {
    if (error instanceof Refused) return void 0;
    throw error;
  }
}

// clients/js/src/unsent.js
var textOf = (bytes2) => new TextDecoder().decode(bytes2);
var UnsentBallots = class {
  /** @type {Map<string, { contest: string, opening: string }>} */
  #undecided = /* @__PURE__ */ new Map();
  /** @type {Set<string>} */
  #audited = /* @__PURE__ */ new Set();
  /**
   * Encrypt a choice from a new seed.
   *
   * @param {import("./election.js").Election} election
   * @param {import("./ballot.js").Slot} slot
   * @param {import("./questions.js").Choice} choice
   * @param {Omit<import("./selection.js").Means, "draw">} means
   * @param {string} [name] Of the person whose vote this is.
   */
  async prepare(election, slot, choice, means, name = "") {
    await verifySlot(election, slot);
    const [drawn, label] = [newSeed(), labelFor(name)];
    const seed = await streamSeed(drawn, label);
    const opening = writeOpening(election, slot, choice, drawn, label);
    const forget = () => [drawn, seed].forEach((secret) => secret.fill(0));
    const ballot = await encryptAt(election, slot, choice, { ...means, draw: streamOf(seed) }).finally(forget);
    if (!means.signal?.aborted) this.#undecided.set(textOf(ballot.bytes), { contest: slot.contest, opening });
    return ballot;
  }
  /** Return a ballot's opening code, once. @param {Uint8Array} bytes */
  open(bytes2) {
    const text2 = textOf(bytes2);
    const kept = this.#undecided.get(text2);
    require2(kept, "CHK-3", "A ballot can be audited only once, by the client that prepared it, and before it is sent.");
    this.#undecided.delete(text2);
    this.#audited.add(text2);
    return kept.opening;
  }
  /** Let a ballot leave the device. Its seed is forgotten, and so are the voter's other choices in that contest. @param {Uint8Array} bytes */
  release(bytes2) {
    const text2 = textOf(bytes2);
    require2(!this.#audited.has(text2), "CHK-3", "An audited ballot cannot be sent: prepare a new one.");
    const contest = this.#undecided.get(text2)?.contest;
    for (const [other, kept] of this.#undecided) if (kept.contest === contest) this.#undecided.delete(other);
  }
};

// clients/js/src/client.js
var WITHOUT_RECEIPTS = ["closed", "tallied"];
var MOVED = "The service changed the voter, counting unit or weight of this vote.";
var PLACE_LIFETIME = 1e4;
var Client = class {
  #service;
  #voter;
  #holder;
  #hasHeaders;
  #helpers;
  /** @type {Election | undefined} */
  #election;
  #log = new LogReader(() => this.#opened);
  #unsent = new UnsentBallots();
  /** The voter's key, and the places checked with it, by contest. @type {{ credential: Credential, slots: Map<string, Slot> } | undefined} */
  #signer;
  #sent = new SentBallots();
  /** The place shown to the voter, by contest. @type {Map<string, Slot>} */
  #told = /* @__PURE__ */ new Map();
  /** The last answer to `place`, until `prepare` takes it. @type {{ slot: Slot, expires: number } | undefined} */
  #recent;
  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {typeof fetch} [request]
   * @param {import("./settings.js").ClientOptions} [options]
   * @param {import("./powers.js").Helpers} [helpers] Internal: the further workers of a `BackgroundClient`.
   */
  constructor(api, request = (...given) => fetch(...given), options = {}, helpers) {
    verifySettings(api, options);
    const { voter, holder, timeout, headers } = options;
    if (typeof request !== "function") throw new TypeError("The second argument must be a fetch function. Options come third.");
    this.#service = new Service(api, (...given) => request(...given), timeout, headers);
    this.#voter = voter;
    this.#holder = holder;
    this.#hasHeaders = headers !== void 0;
    this.#helpers = helpers;
  }
  /**
   * Check that this browser can vote. Call it before showing a form.
   *
   * @throws {import("./errors.js").DeviceError} `kind` `Unsupported`: ask for another browser.
   */
  async verifyDevice() {
    await verifyDevice();
  }
  /**
   * Load and verify the election, and precompute the table that makes encryption fast. The key's certificate is left to
   * `Election.read`, since it protects the count and not the voter.
   *
   * @param {import("./settings.js").ExpectedElection} announced The election id in hexadecimal, as announced by the committee.
   *   `{ unpinned: true }` instead accepts any election, even one that the service made up.
   * @param {CallOptions} [options]
   * @returns {Promise<Opened>}
   * @throws {Refused} Something was altered: do not vote here.
   * @throws {ServiceError} `NotSignedIn` or `AnotherVoter`: the service refuses the option `headers`.
   * @throws {TypeError} The id is missing or malformed.
   */
  async open(announced, { signal } = {}) {
    const expected = pinnedId(announced);
    const service = this.#service.until(signal);
    await verifyDevice();
    const names = ["seal.json", "manifest.json", "keys.json"];
    const files = Promise.all(names.map((name) => service.file(name)));
    const amendments = fetchAmendments(service);
    amendments.catch(() => {
    });
    const [seal, manifest, keys] = await files;
    const election = await readUncertified({ seal, manifest, keys }, expected === void 0 ? void 0 : readHex(expected));
    await election.amend(await amendments);
    if (this.#hasHeaders) await this.#verifySignIn(service);
    election.key.prepare();
    this.#election = election;
    this.#recent = void 0;
    return { id: hex(election.id), manifest: election.manifest, inForce: election.inForce };
  }
  /** Find a refused token before the voter chooses. Somebody who is not on the roll may still check a receipt. @param {Service} service */
  async #verifySignIn(service) {
    const { phase } = await service.json("election");
    if ([...WITHOUT_RECEIPTS, "cancelled"].includes(phase)) return;
    try {
      await service.json("voter", void 0, this.#voter, this.#holder);
    } catch (refused) {
      if (!(refused instanceof ServiceError && refused.kind === "NotEligible")) throw refused;
    }
  }
  /**
   * List the signed-in person's ballots in a vote of `Elections`: their own, except those given away, and then those that they
   * hold by proxy. It needs no `open`.
   *
   * @param {CallOptions} [options]
   * @returns {Promise<VoterContest[]>}
   * @throws {ServiceError} `NotSignedIn`, `AnotherVoter`, or `NotEligible`: they are not on the roll.
   */
  async contests({ signal } = {}) {
    const { ballots } = await this.#service.until(signal).json("voter/ballots", void 0, this.#voter, this.#holder);
    if (!Array.isArray(ballots)) throw notUnderstood(200);
    return ballots;
  }
  get #opened() {
    if (!this.#election) throw new TypeError("Open the election first.");
    return this.#election;
  }
  /**
   * Encrypt and prove a choice. Nothing about the choice is sent.
   *
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {(done: number, of: number) => void} [progress]
   * @param {CallOptions & { label?: string }} [options] `label`: the full name of the person whose vote this is, which an audit
   *   shows. Without it, an audit cannot tell that the ballot is theirs alone. It is not sent.
   * @returns {Promise<Prepared>}
   * @throws {Refused} BAL-3: the service names a place that the voter cannot have, or one that differs from the result of
   *   `place` or from a ballot already sent. QST-8: the choice is not lawful.
   */
  async prepare(contest, choice, progress, { signal, label = "" } = {}) {
    if (typeof label !== "string") throw new TypeError("The label must be a string.");
    const service = this.#service.until(signal);
    const slot = this.#takeRecentSlot(contest) ?? await this.#slot(service, contest);
    require2(isSame(this.#told.get(contest) ?? slot, slot), "BAL-3", MOVED);
    return cancellable(signal, () => this.#unsent.prepare(this.#opened, slot, choice, { progress, signal, helpers: this.#helpers }, label));
  }
  /**
   * Return a ballot's opening code, which reveals the choice. Nothing is sent, and this client will never send that ballot.
   *
   * @param {Prepared} ballot
   * @returns {Promise<string>}
   * @throws {Refused} CHK-3: the ballot was sent, restored or audited, or comes from another client.
   */
  async audit(ballot) {
    return this.#unsent.open(ballot.bytes);
  }
  /**
   * Return an opening code for the same ballot that names nobody, and that checkers of every release read.
   *
   * @param {string} opening From `audit`.
   * @returns {Promise<string>}
   */
  async withoutLabel(opening) {
    return withoutLabel(this.#opened, opening);
  }
  /**
   * Derive the voter's key from their voting code, check it against their place, and keep it in memory. Nothing is signed yet.
   *
   * @param {string} contest Any of the voter's: the key then serves for all.
   * @param {string} code As typed. A proxy holder types their own.
   * @param {CallOptions & { extractable?: boolean }} [options] With `extractable`, the credential's `secret` is 32 bytes, which
   *   a site of several pages can encrypt for the next one.
   * @returns {Promise<Credential>} For `useCredential`.
   * @throws {Refused} ELG-1: mistyped. ELG-6: somebody else's, or replaced. WGT-4, ELG-9: do not vote here.
   */
  async useCode(contest, code, { signal, extractable } = {}) {
    const symbols = await readVotingCode(code);
    return this.#use(contest, (issuer, voter) => deriveCredential(symbols, issuer, voter, extractable), signal);
  }
  /**
   * Like `useCode`, with what it returned to another client of this tab.
   *
   * @param {string} contest
   * @param {Credential} credential
   * @param {CallOptions} [options]
   */
  async useCredential(contest, credential, { signal } = {}) {
    if (!credential?.publicKey || !credential.secret) throw new TypeError("Pass the credential that useCode returned.");
    return this.#use(contest, async () => credential, signal);
  }
  /** @param {string} contest @param {(issuer: string, voter: string) => Promise<Credential>} obtain @param {AbortSignal} [signal] */
  async #use(contest, obtain, signal) {
    const { issuer } = this.#opened.manifest;
    if (!issuer) throw new TypeError("This election has no voting codes.");
    const slot = await this.#slot(this.#service.until(signal), contest);
    const credential = await cancellable(signal, () => obtain(issuer, this.#holder ?? String(slot.voter)));
    await verifyOwnPlace(this.#opened, slot, credential, this.#holder);
    this.#signer = { credential, slots: /* @__PURE__ */ new Map([[contest, slot]]) };
    return credential;
  }
  /** Sign that the voter votes at a ballot's place, if there is a key. @param {Service} service @param {Prepared} ballot */
  async #sign(service, ballot) {
    if (!this.#signer) return void 0;
    const { credential, slots } = this.#signer;
    const fits = (slot2) => isSame({ ...ballot, voter: ballot.voter || slot2.voter }, slot2);
    const known = slots.get(ballot.contest);
    const slot = known && fits(known) ? known : await this.#slot(service, ballot.contest);
    require2(fits(slot), "BAL-3", MOVED);
    const mark = await signMark(this.#opened, slot, credential, this.#holder);
    slots.set(ballot.contest, slot);
    return mark;
  }
  /**
   * Return the voter's id and weight. Show them before the voter confirms.
   *
   * Spec: WGT-4
   *
   * @param {string} contest
   * @param {CallOptions} [options]
   * @returns {Promise<Place>}
   * @throws {Refused} As for `prepare`.
   */
  async place(contest, { signal } = {}) {
    const service = this.#service.until(signal);
    this.#recent = void 0;
    const slot = await this.#slot(service, contest);
    this.#told.set(contest, slot);
    if (this.#voter !== void 0) this.#recent = { slot, expires: Date.now() + PLACE_LIFETIME };
    const sections = sectionsOf(this.#opened, slot);
    return { voter: slot.voter || this.#voter || "", sections, weight: slot.weight, rare: isRare(this.#opened, slot) };
  }
  /**
   * Ask where the voter's ballot is counted, and verify that as far as the election's version allows.
   *
   * @param {Service} service
   * @param {string} contest
   * @returns {Promise<Slot>}
   */
  async #slot(service, contest) {
    const slot = (
      /** @type {Slot} */
      await service.json("slot", { contest }, this.#voter, this.#holder)
    );
    const own = this.#voter === void 0 || [void 0, this.#voter].includes(slot.voter);
    require2(own, "WGT-4", "The service returned another voter's entry on the roll.");
    require2([void 0, contest].includes(slot.contest), "WGT-4", "The service returned an entry of another contest.");
    if (this.#opened.manifest.version > 1) await verifyPlace(this.#opened, slot);
    this.#verifySameAsSent(contest, slot);
    return { ...slot, contest };
  }
  /** Return the slot that `place` has just verified, if any, and only once. @param {string} contest */
  #takeRecentSlot(contest) {
    const recent = this.#recent;
    this.#recent = void 0;
    if (recent?.slot.contest !== contest || Date.now() > recent.expires) return void 0;
    this.#verifySameAsSent(contest, recent.slot);
    return recent.slot;
  }
  /** Check that a slot counts as the voter's ballot that has no receipt yet. @param {string} contest @param {Slot} slot */
  #verifySameAsSent(contest, slot) {
    const sent = this.#sent.of(contest).at(-1)?.ballot;
    const same = !sent || sent.unit === slot.unit && sent.weight === slot.weight;
    require2(same || this.#isOfAnother(sent, slot), "BAL-3", MOVED);
  }
  /** Return whether the next voter has taken over a shared page. @param {Prepared} sent @param {Slot} slot */
  #isOfAnother = (sent, slot) => this.#voter === void 0 && sent.voter !== "" && sent.voter !== slot.voter;
  /**
   * Send a ballot, with retries, and verify the receipt. The same ballot is counted once, however often it is sent.
   *
   * @param {Prepared} ballot Keep it until there is a receipt.
   * @param {CallOptions} [options]
   * @returns {Promise<Receipt>}
   * @throws {ServiceError} The box does not hold this ballot; `check` BAL-4: somebody sent a copy of it, so prepare another.
   *   Or, if `passing`, the outcome is unknown: send the same ballot again. Or, with `kind` `NoReceipt`, this device found
   *   the ballot in the log of a closed vote.
   * @throws {Refused} The receipt does not match this ballot; or, before anything is sent, ACT or BRD: the log is invalid;
   *   CHK-3: the ballot was audited; ELG-7: call `useCode` first; or as `useCode`.
   */
  async cast(ballot, { signal } = {}) {
    const service = this.#service.until(signal);
    require2(this.#signer || !this.#opened.manifest.issuer, "ELG-7", "This election needs a voting code: call useCode first.");
    this.#unsent.release(ballot.bytes);
    await this.#log.compareAmendments(service);
    let sent;
    let answer3;
    try {
      const mark = await this.#sign(service, ballot);
      sent = this.#sent.add(ballot);
      answer3 = await service.json("ballot", ballot.bytes, this.#voter ?? (ballot.voter || void 0), this.#holder, mark);
    } catch (refused) {
      if (sent && isCopied(refused)) sent.isCopied = true;
      if (!isFinal(refused) || isCopied(refused)) throw refused;
      const { receipt, recorded } = refused.kind === "NotOpen" ? { receipt: await this.receipt(ballot, { signal }), recorded: false } : await this.outcome(ballot, { signal });
      if (receipt) return receipt;
      throw recorded ? noReceipt() : refused;
    }
    return this.#believe(service, ballot, answer3);
  }
  /**
   * Ask for the receipt of a ballot that was sent, whoever is signed in, and check it.
   *
   * @param {Prepared} ballot
   * @param {CallOptions} [options]
   * @returns {Promise<Receipt | undefined>} Undefined if the box does not hold this ballot, or no longer issues receipts because
   *   the vote is closed. `outcome` tells these apart.
   * @throws {ServiceError} There was no answer.
   * @throws {Refused} The receipt does not match this ballot; or ACT or BRD, as for `cast`.
   */
  async receipt(ballot, { signal } = {}) {
    const service = this.#service.until(signal);
    this.#unsent.release(ballot.bytes);
    if (!this.#log.hasCompared) await this.#log.compareAmendments(service);
    try {
      return await this.#believe(service, ballot, await service.json("receipt", ballot.bytes));
    } catch (refused) {
      if (refused instanceof ServiceError && refused.kind === "NotFound") return void 0;
      throw refused;
    }
  }
  /**
   * Find out whether the box holds a ballot that was sent: by its receipt or, once the vote is closed, in the log.
   *
   * @param {Prepared} ballot
   * @param {CallOptions} [options]
   * @returns {Promise<{ recorded: boolean, receipt?: Receipt }>}
   * @throws {CouldNotCheck} There was no answer, or the log of a closed vote cannot be read.
   * @throws {Refused} As for `receipt` and `check`.
   */
  async outcome(ballot, { signal } = {}) {
    const receipt = await this.receipt(ballot, { signal });
    if (receipt) return { recorded: true, receipt };
    const { phase } = await this.#service.until(signal).json("election");
    if (!WITHOUT_RECEIPTS.includes(phase)) return { recorded: false };
    const { presence } = await this.check(ballot, { signal });
    if (presence === "unread") throw new CouldNotCheck(503, "Unavailable", "WEB-5", "The vote is closed, and its log cannot be read.");
    return { recorded: presence === "found" };
  }
  /**
   * Read the bytes of a ballot that was sent, to ask for its receipt after the page was closed.
   *
   * @param {Uint8Array} bytes
   * @returns {Promise<Prepared>}
   * @throws {Refused} The bytes are not a ballot for this election.
   */
  async restore(bytes2) {
    this.#unsent.release(bytes2);
    const ballot = await preparedOf(this.#opened, bytes2);
    this.#sent.add(ballot);
    return ballot;
  }
  /**
   * Verify a receipt and return it. It may be newer than the amendments that were read.
   *
   * @param {Service} service
   * @param {Prepared} ballot
   * @param {Record<string, any>} answer
   * @returns {Promise<Receipt>}
   */
  async #believe(service, ballot, answer3) {
    const election = this.#opened;
    const receipt = { reference: String(answer3.reference), code: String(answer3.code) };
    const reference = await verifyReceipt(election, ballot, receipt).catch(async (refused) => {
      const signed = await readReference(election, receipt.reference).catch(() => void 0);
      if (signed?.withdrawn) throw refused;
      await readAmendments(service, election);
      return verifyReceipt(election, ballot, receipt);
    });
    this.#sent.forget(ballot);
    this.#told.delete(ballot.contest);
    return { contest: ballot.contest, code: ballot.code, reference: reference.text, publishBy: reference.publishBy };
  }
  /**
   * Encrypt, send, and check the receipt. If somebody sent a copy first, the choice is re-encrypted once.
   *
   * After a failure, call it again. If the box holds a ballot that this client has sent for the voter, and whose receipt
   * was lost, the result is that ballot's.
   *
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {VoteOptions} [options]
   * @returns {Promise<Receipt>}
   * @throws {ServiceError} As for `cast`. `AlreadyVoted` with a `receipt`: that earlier ballot counts, and it has another
   *   choice, or was not made by `vote`.
   */
  async vote(contest, choice, options = {}) {
    const wanted = this.#election && choiceText(this.#election, contest, choice);
    const sent = this.#sent.of(contest);
    options.onStart?.(() => this.#sent.remember(contest, sent));
    const earlier = wanted && await this.#earlierReceipt(sent, wanted, false, options);
    if (earlier) return earlier;
    try {
      return await this.#voteAnew(contest, choice, wanted, options);
    } catch (refused) {
      if (!wanted || !isFinal(refused) || refused.kind === "NoReceipt") throw refused;
      const late = await this.#earlierReceipt(sent, wanted, refused.kind === "AlreadyVoted", options);
      if (late) return late;
      throw refused;
    }
  }
  /**
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {string | undefined} wanted The choice, from `choiceText`.
   * @param {VoteOptions} options
   */
  async #voteAnew(contest, choice, wanted, { progress, copied, signal }) {
    const ballot = await this.prepare(contest, choice, progress, { signal });
    try {
      this.#sent.setChoice(ballot, wanted);
      return await this.cast(ballot, { signal });
    } catch (error) {
      if (!isCopied(error)) throw error;
      copied?.(ballot.code);
      const again = await this.prepare(contest, choice, progress, { signal });
      require2(isSame(ballot, again), "BAL-3", MOVED);
      this.#sent.setChoice(again, wanted);
      return this.cast(again, { signal });
    }
  }
  /**
   * Return the receipt of the voter's sent ballot that the box holds, if any; throw unless it has the wanted choice.
   *
   * @param {SentBallot[]} sent
   * @param {string} wanted From `choiceText`.
   * @param {boolean} hasVoted The service has said so of whoever is signed in.
   * @param {VoteOptions} options
   */
  async #earlierReceipt(sent, wanted, hasVoted, { copied, signal }) {
    for (const entry of sent.filter((one) => !one.isCopied)) {
      const { ballot, choice } = entry;
      if (!await this.#isOfThisVoter(entry, hasVoted, signal)) continue;
      const { recorded, receipt } = await this.outcome(ballot, { signal });
      if (!recorded) continue;
      if (receipt && await this.#wasCastByAnother(ballot, sent, signal)) {
        copied?.(ballot.code);
        continue;
      }
      if (receipt && choice === wanted) return receipt;
      if (!receipt && (choice === wanted || choice === void 0)) throw noReceipt();
      throw new ServiceError(409, "AlreadyVoted", "BOX-7", "A ballot that was sent earlier is in the box, and counts.", receipt);
    }
    return void 0;
  }
  /**
   * A receipt shows that the box holds these bytes, and not who cast them. Sending them again changes nothing, and tells.
   *
   * @param {Prepared} ballot
   * @param {SentBallot[]} sent
   * @param {AbortSignal} [signal]
   */
  async #wasCastByAnother(ballot, sent, signal) {
    this.#sent.remember(ballot.contest, sent);
    try {
      await this.cast(ballot, { signal });
      return false;
    } catch (refused) {
      if (isCopied(refused)) return true;
      throw refused;
    }
  }
  /**
   * Return whether a sent ballot is that of the person who now votes. The next person at a page must not take its receipt
   * for theirs, nor learn its choice by trying one.
   *
   * @param {SentBallot} entry
   * @param {boolean} hasVoted
   * @param {AbortSignal} [signal]
   */
  async #isOfThisVoter({ ballot, choice }, hasVoted, signal) {
    const voter = this.#voter ?? ballot.voter;
    if (!voter) return hasVoted && choice !== void 0;
    try {
      await this.#service.until(signal).json("slot", { contest: ballot.contest }, voter, this.#holder);
      return true;
    } catch (refused) {
      if (!isFinal(refused)) throw refused;
      const { status, kind, check: check2, message } = refused;
      if (kind === "NotSignedIn" && this.#voter === void 0) throw new CouldNotCheck(status, kind, check2, message);
      return kind !== "AnotherVoter";
    }
  }
  /**
   * Check a reference: who signed it, and whether the ballot is in the log.
   *
   * This device reads the log where it is public. Before that the service is asked, and the verdict says so.
   *
   * @param {string | Prepared} given A reference, or a sent ballot without one (whose absence proves nothing).
   * @param {CallOptions} [options]
   * @returns {Promise<Verdict>}
   * @throws {Refused} REF-1 to REF-3: this election did not issue it. BRD: the log is damaged. With the `subject`
   *   `close.json`: the closing is invalid, or closes another log (CKP-1).
   */
  async check(given, { signal } = {}) {
    return this.#log.check(this.#service.until(signal), given);
  }
  /**
   * Look for the published ballots that have a short code. A code is only a label, never evidence.
   *
   * @param {string} typed
   * @param {CallOptions} [options]
   * @returns {Promise<Found>}
   * @throws {Refused} REF-5: it is mistyped. Or as for `check`.
   */
  async find(typed, { signal } = {}) {
    const service = this.#service.until(signal);
    const code = readCode(typed);
    const found = await service.json("code", { code });
    const ballots = found?.ballots;
    if (!Array.isArray(ballots)) throw notUnderstood(200);
    const own = this.#election && ballots.length ? await this.#log.confirm(service, code, ballots) : [];
    return { ...found, code, ballots: ballots.map((ballot, i) => ({ ...ballot, ...own[i] ?? { confirmed: false } })) };
  }
  /**
   * Return those of some short codes that are in the log. The whole log is read, so the service can deny none of them.
   *
   * @param {string[]} typed
   * @param {CallOptions} [options]
   * @returns {Promise<string[] | undefined>} Undefined while the log is not public.
   * @throws {Refused} REF-5: one is mistyped. BRD: the log is damaged.
   */
  async findInLog(typed, { signal } = {}) {
    return this.#log.findInLog(this.#service.until(signal), typed.map(readCode));
  }
  /**
   * Return the file that a voter submits if their ballot is missing. It holds no secret.
   *
   * Spec: REF-9
   *
   * @param {Prepared} ballot
   * @param {string} reference
   * @param {CallOptions} [options]
   */
  async dispute(ballot, reference, { signal } = {}) {
    this.#unsent.release(ballot.bytes);
    return this.#log.dispute(this.#service.until(signal), ballot, reference);
  }
};
var isSame = (one, other) => one.unit === other.unit && one.weight === other.weight && (one.voter ?? "") === (other.voter ?? "");
var isFinal = (error) => error instanceof ServiceError && !error.passing;
var isCopied = (error) => error instanceof ServiceError && error.check === "BAL-4";
var noReceipt = () => new ServiceError(410, "NoReceipt", "BOX-6", "The ballot is in the box, but the vote closed before its receipt arrived.");

// src/evote/web/_hosting/screens/static/saved.js
var HASH_BYTES2 = 32;
var decoded2 = (text2) => Uint8Array.from(atob(text2), (character) => character.charCodeAt(0));
var answer = (told, status = 200) => new Response(JSON.stringify(told), { status });
var fetchSaved = ({ api, election, files }) => async (address, { body } = {}) => {
  const name = address.slice(api.length + 1);
  if (Object.hasOwn(files, name)) return new Response(decoded2(files[name]));
  if (name === "reference") return answer({ presence: "unread" });
  if (name !== "code") return answer({}, 404);
  const { code } = JSON.parse(new TextDecoder().decode(body));
  return answer({ ballots: await withCode(code, readHex(election), files) });
};
async function withCode(code, election, files) {
  const found = [];
  let index = 0;
  for (const tile of Object.keys(files).filter((name) => name.startsWith("record/tile/0/"))) {
    const hashes2 = decoded2(files[tile]);
    for (let at = 0; at < hashes2.length; at += HASH_BYTES2, index++)
      if (await shortCode(election, hashes2.subarray(at, at + HASH_BYTES2)) === code) found.push({ index });
  }
  return found;
}

// src/evote/web/_hosting/screens/static/proof.js
var find = (selector, within = document) => within.querySelector(selector);
var elections = JSON.parse(find("#settings").textContent);
var verdict = find("#verdict");
var field = find("#reference");
var fault = find("#reference-error");
var MOST_BYTES = 1 << 16;
var REFUSED = /\(BAL-4\)\W+(\w{4}-\w{4}-\w{4})/g;
var text = (kind) => find(`[data-for="${kind}"]`, find("#texts").content).cloneNode(true);
var note = (textContent) => Object.assign(document.createElement("p"), { className: "small", textContent });
function about(kind, ...details) {
  const said = text(kind);
  said.append(...details);
  return said;
}
var clients = elections.map((one) => {
  const client = one.files ? new Client(one.api, fetchSaved(one)) : new BackgroundClient(one.api);
  return { ...one, client, open: () => client.open(one.election), opened: client.open(one.election) };
});
var manifestOf = async (one) => (await (one.opened = one.opened.catch(one.open))).manifest;
async function unitAt(one, manifest, index) {
  const read = async () => (await (await fetch(`${document.body.dataset.path}proof/units.json`, { credentials: "omit" })).json())[one.election];
  const units = one.units ?? await read().catch(() => void 0);
  return manifest.counting.units[units?.[index]];
}
async function sectionOf(one, manifest, { contest, index, section }) {
  const { title: title2, sections = [] } = manifest.contests.find(({ id }) => id === contest) ?? {};
  if (sections.length === 1 && sections[0].name === title2) return "";
  if (section) return section;
  const units = manifest.counting.units.filter((unit2) => unit2.contest === contest);
  const unit = units.length === 1 ? units[0] : index >= 0 && await unitAt(one, manifest, index);
  if (unit?.contest !== contest) return "";
  return sections.flatMap(({ id, name }) => unit.sections.includes(id) ? [name] : []).join(", ");
}
async function factsOf(one, ballot) {
  const manifest = await manifestOf(one);
  const contest = ballot.contest ?? (await unitAt(one, manifest, ballot.index))?.contest;
  const { title: title2, college } = manifest.contests.find(({ id }) => id === contest) ?? {};
  const section = contest && await sectionOf(one, manifest, { ...ballot, contest });
  const facts = text("facts");
  const shown = /* @__PURE__ */ new Set();
  for (const [name, textContent] of Object.entries({ title: title2, event: manifest.event, college, section })) {
    const row = find(`[data-fact="${name}"]`, facts);
    if (textContent && !shown.has(textContent)) Object.assign(find("dd", row), { textContent, dir: "auto", lang: manifest.languages[0] });
    else row.remove();
    shown.add(textContent);
  }
  return facts;
}
function keepTrue(said, { counted, withheld }, { contest, closingSigner, waiting, due, keyLost }) {
  const states = {
    counted: !withheld ? "unknown" : withheld.includes(contest) ? "withheld" : counted,
    signer: closingSigner,
    waiting: waiting === "found",
    due,
    lost: Boolean(keyLost)
  };
  for (const [name, state] of Object.entries(states))
    for (const one of said.querySelectorAll(`[data-${name}]:not([data-${name}="${state}"])`)) one.remove();
}
var lacksClosing = ({ counted }, { confirmed, closingUnread }) => closingUnread || counted && !confirmed;
function kindOf(one, verdict2) {
  const { presence, overdue, confirmed, waiting } = verdict2;
  if (verdict2.cancelled && presence !== "missing") return "cancelled";
  if (presence === "pending" && waiting === "absent") return "absent";
  const restored = find(verdict2.keyLost ? '[data-for="restored"]' : "[data-interrupted]", find("#texts").content);
  if (restored && (presence === "pending" || presence === "unread") && waiting !== "found") return "restored";
  if ((presence === "found" || presence === "pending" || waiting === "found") && lacksClosing(one, verdict2)) return "unconfirmed";
  const doubt = overdue && doubtOf(verdict2);
  if (doubt === "overdue" || doubt && waiting !== "found") return doubt;
  if (presence === "found" || waiting === "found") return confirmed ? "found" : "listed";
  return presence;
}
async function keptCopies(one, receipt) {
  const codes = Array.from(receipt.matchAll(REFUSED), ([, code]) => code);
  if (!codes.length) return [];
  const warning = (kind) => (code) => {
    const said = text(kind);
    find("code", said).textContent = code;
    return said;
  };
  try {
    return (await one.client.findInLog(codes) ?? await admitted(one, codes)).map(warning("kept"));
  } catch {
    return codes.map(warning("kept-unchecked"));
  }
}
async function admitted({ client, counted }, codes) {
  if (counted) throw new Error("The log should be public.");
  const found = await Promise.all(codes.map((code) => client.find(code)));
  return codes.filter((_, i) => found[i].ballots.length);
}
async function check(typed) {
  if (!typed.trim()) return text("empty");
  if (typed.startsWith("%PDF")) return text("pdf");
  if (!/[\w-]{20}/.test(typed)) return checkCode(typed);
  for (const one of clients) {
    await manifestOf(one);
    try {
      const found = await one.client.check(typed);
      const kind = kindOf(one, found);
      const said = about(kind, ...await keptCopies(one, typed), await factsOf(one, found));
      const due = found.publishBy >= (await one.opened).inForce.graceEnds ? "closing" : "hour";
      keepTrue(said, one, { ...found, due });
      find("time", said)?.append(written(new Date(found.publishBy * 1e3)));
      if (found.by === "service" && !["cancelled", "unread", "listed", "absent", "unconfirmed"].includes(kind)) said.append(text("service"));
      return said;
    } catch (error) {
      if (!(error instanceof Refused && error.check.startsWith("REF"))) throw error;
    }
  }
  return text("invalid");
}
var doubtOf = ({ publishBy }) => now() <= 1e3 * publishBy ? "ahead" : "overdue";
async function checkCode(typed) {
  try {
    readCode(typed);
  } catch {
    return text(/^\d{8}(\d{8})?$/.test(typed.replace(/\s/g, "")) ? "sign-in" : "mistyped");
  }
  let cancelled = 0;
  for (const one of clients) {
    await manifestOf(one);
    if ((await one.opened).inForce.cancelled && ++cancelled === clients.length) return text("cancelled");
    const { ballots } = await one.client.find(typed);
    if (!ballots.length) continue;
    const listed = ballots.some((ballot) => lacksClosing(one, ballot)) ? "unconfirmed" : "listed-label";
    const kind = ballots.every(({ confirmed }) => confirmed) ? "label" : listed;
    const said = about(kind, ...await Promise.all(ballots.map((ballot) => factsOf(one, ballot))));
    keepTrue(said, one, { closingSigner: ballots[0].closingSigner });
    return said;
  }
  return text(clients.some(({ files }) => files && !files["record/checkpoint"]) ? "early" : "nothing");
}
var kindOfFailure = (error) => error.kind === "Unsupported" ? "unsupported" : isWrongClosing(error) ? "wrong" : "failed";
var failure = (error) => about(kindOfFailure(error), ...error.check ? [note(error.check)] : []);
var questions = 0;
async function answer2(typed = field.value) {
  const question2 = ++questions;
  verdict.replaceChildren(text("checking"));
  const said = await check(typed).catch(failure);
  if (question2 !== questions) return;
  dispatchEvent(new Event("news"));
  const wrong = said.matches("span");
  fault.replaceChildren(...wrong ? [said] : []);
  verdict.replaceChildren(...wrong ? [] : [said]);
  field.setAttribute("aria-invalid", wrong);
  field.parentElement.classList.toggle("wrong", wrong);
  (wrong ? field : verdict).focus({ preventScroll: true });
  if (wrong) fault.scrollIntoView({ block: "center" });
  else scrollTo(0, 0);
}
find("#saved")?.addEventListener("change", async ({ target }) => {
  if (!target.files.length) return;
  const read = await target.files[0].slice(0, MOST_BYTES).text();
  field.value = read.startsWith("%PDF") ? "" : read;
  target.value = "";
  answer2(read);
});
find("#check").addEventListener("submit", (event) => {
  event.preventDefault();
  answer2();
});
find("#check button").disabled = false;
verdict.replaceChildren();
for (const link of document.querySelectorAll("a[hreflang]"))
  link.addEventListener("click", () => window.name = field.value);
function take() {
  const given = location.hash.slice(1) || window.name;
  if (!given || given === "main") return;
  field.value = given;
  window.name = "";
  history.replaceState(null, "", location.pathname);
  answer2();
}
addEventListener("hashchange", take);
take();
