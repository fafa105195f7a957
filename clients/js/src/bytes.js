// SPDX-License-Identifier: Apache-2.0
// Bytes, texts and numbers in the forms of the specification (ENC, PAR-3).

import { Refused, require } from "./errors.js";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** @param {string} text */
export const utf8 = (text) => encoder.encode(text);

/**
 * Read bytes as UTF-8.
 *
 * @param {Uint8Array} bytes
 * @throws {Refused} ENC-5
 */
export function readText(bytes) {
  try {
    return decoder.decode(bytes);
  } catch {
    throw new Refused("ENC-5", "The data is not valid UTF-8.");
  }
}

/** @param {Uint8Array[]} parts */
export function concat(...parts) {
  const whole = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/**
 * @param {Uint8Array} one
 * @param {Uint8Array} other
 */
export const equal = (one, other) => one.length === other.length && one.every((byte, place) => byte === other[place]);

// The conversions below are loops: `from` with a function takes several times as long, and every number passes here.
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** @param {Uint8Array} bytes */
export const hex = (bytes) => {
  const pairs = new Array(bytes.length);
  for (let at = 0; at < bytes.length; at++) pairs[at] = HEX[bytes[at]];
  return pairs.join("");
};

/** @param {number} code Of a hexadecimal digit: only letters have bit 6 set. */
const digitValue = (code) => (code & 15) + 9 * (code >> 6);

/**
 * Read hexadecimal digits, ignoring white space.
 *
 * @param {string} text
 * @throws {Refused} ENC-5
 */
export function readHex(text) {
  const digits = text.replace(/\s/g, "");
  require(/^([0-9a-fA-F]{2})*$/.test(digits), "ENC-5", "This is not hexadecimal.");
  const bytes = new Uint8Array(digits.length / 2);
  for (let at = 0; at < bytes.length; at++)
    bytes[at] = 16 * digitValue(digits.charCodeAt(2 * at)) + digitValue(digits.charCodeAt(2 * at + 1));
  return bytes;
}

/** @param {Uint8Array} bytes */
export const base64 = (bytes) => {
  const step = 8192; // engines limit the number of a call's arguments
  let binary = "";
  for (let at = 0; at < bytes.length; at += step) binary += Reflect.apply(String.fromCharCode, null, bytes.slice(at, at + step));
  return btoa(binary);
};

/**
 * Read canonical base64 with padding; undefined if it is invalid.
 *
 * @param {string} text
 */
export function readBase64(text) {
  try {
    const binary = atob(text);
    const bytes = new Uint8Array(binary.length);
    for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
    return btoa(binary) === text ? bytes : undefined;
  } catch {
    return undefined;
  }
}

/** @param {Uint8Array} bytes */
export const base64url = (bytes) =>
  base64(bytes).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");

/**
 * Read canonical base64url without padding.
 *
 * @param {string} text
 * @throws {Refused} ENC-3
 */
export function readBase64url(text) {
  const standard = text.replaceAll("-", "+").replaceAll("_", "/");
  const bytes = readBase64(standard + "=".repeat((4 - (text.length % 4)) % 4));
  if (!bytes || base64url(bytes) !== text) throw new Refused("ENC-3", "This is not canonical base64url.");
  return bytes;
}

/**
 * Write a number below 2^32 in 4 big-endian bytes.
 *
 * @param {number} value
 */
export const u32be = (value) => writeNumber(BigInt(value), 4);

/**
 * Write a number below 2^53 in 8 big-endian bytes.
 *
 * @param {number} value
 */
export const u64be = (value) => writeNumber(BigInt(value), 8);

/** @param {Uint8Array} bytes Big-endian. */
export const readNumber = (bytes) => (bytes.length ? BigInt(`0x${hex(bytes)}`) : 0n);

/**
 * Write a non-negative number in big-endian bytes.
 *
 * @param {bigint} value
 * @param {number} width Number of bytes; the value fits.
 */
export const writeNumber = (value, width) => readHex(value.toString(16).padStart(2 * width, "0"));
