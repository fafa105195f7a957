// SPDX-License-Identifier: Apache-2.0
// Lists a zip file from its central directory, and unpacks single entries with the browser's own inflater.
// The offsets are those of PKWARE's APPNOTE.TXT, sections 4.3 and 4.5.3.

import { equal } from "../../src/bytes.js";
import { ArchiveError, MAX_ENTRIES, decodeName, expect, readPart } from "./entries.js";

const [LOCAL, CENTRAL, END, END_64, LOCATOR_64] = [0x04034b50, 0x02014b50, 0x06054b50, 0x06064b50, 0x07064b50];
const [LOCAL_BYTES, CENTRAL_BYTES, END_BYTES, END_64_BYTES, LOCATOR_64_BYTES] = [30, 46, 22, 56, 20];
const [STORED, DEFLATED] = [0, 8];
const IN_ZIP_64 = 0xffffffff;
const MAX_DIRECTORY_BYTES = 128 << 20;
/** Ballots are random, so a record hardly shrinks. A file that would grow more than this is refused unread. */
const [MAX_GROWTH, FREE_GROWTH_BYTES] = [20, 64 << 20];
/** The inflater gets little at a time, since it may turn each byte into a thousand before it can be stopped. */
const INFLATED_AT_ONCE = 16 << 10;

/** @typedef {{ name: Uint8Array, method: number, crc: number, size: number, packed: number, offset: number }} Member */

/** Read a little-endian number. Beyond 2^53 it is inexact, and beyond every limit. @param {Uint8Array} bytes @param {number} at @param {number} width */
function numberAt(bytes, at, width) {
  expect(at >= 0 && at + width <= bytes.length);
  return bytes.subarray(at, at + width).reduceRight((value, byte) => 256 * value + byte, 0);
}

/** @param {Uint8Array} start The first bytes of a file. */
export const isZip = (start) => start.length >= 4 && [LOCAL, END].includes(numberAt(start, 0, 4));

/** @param {Blob} file */
async function findDirectory(file) {
  const length = Math.min(file.size, LOCATOR_64_BYTES + END_BYTES + 0xffff);
  const tail = await readPart(file, file.size - length, length);
  let at = length - END_BYTES;
  while (numberAt(tail, at, 4) !== END || at + END_BYTES + numberAt(tail, at + 20, 2) !== length) at--;
  if (at < LOCATOR_64_BYTES || numberAt(tail, at - LOCATOR_64_BYTES, 4) !== LOCATOR_64) {
    return { count: numberAt(tail, at + 10, 2), size: numberAt(tail, at + 12, 4), start: numberAt(tail, at + 16, 4) };
  }
  const end = await readPart(file, numberAt(tail, at - LOCATOR_64_BYTES + 8, 8), END_64_BYTES);
  expect(numberAt(end, 0, 4) === END_64);
  return { count: numberAt(end, 32, 8), size: numberAt(end, 40, 8), start: numberAt(end, 48, 8) };
}

/** Replace the numbers that did not fit by those of the zip64 field. @param {number[]} numbers @param {Uint8Array} extra */
function widened(numbers, extra) {
  if (!numbers.includes(IN_ZIP_64)) return numbers;
  let at = 0;
  while (numberAt(extra, at, 2) !== 1) at += 4 + numberAt(extra, at + 2, 2);
  let taken = 0;
  return numbers.map((number) => (number === IN_ZIP_64 ? numberAt(extra, at + 4 + 8 * taken++, 8) : number));
}

/** Read the entry at the start of these bytes of the central directory. @param {Uint8Array} bytes */
function readMember(bytes) {
  const field = (/** @type {number} */ at, /** @type {number} */ width) => numberAt(bytes, at, width);
  expect(field(0, 4) === CENTRAL);
  const [isEncrypted, method] = [field(8, 2) & 1, field(10, 2)];
  expect(!isEncrypted && (method === STORED || method === DEFLATED), "unsupported");
  const nameEnd = CENTRAL_BYTES + field(28, 2);
  const extraEnd = nameEnd + field(30, 2);
  const [size, packed, offset] = widened([field(24, 4), field(20, 4), field(42, 4)], bytes.subarray(nameEnd, extraEnd));
  const isLink = field(5, 1) === 3 && field(40, 2) >> 12 === 0o12; // made on Unix, with the mode of a symbolic link
  return { name: bytes.subarray(CENTRAL_BYTES, nameEnd), method, crc: field(16, 4), size, packed, offset, isLink, length: extraEnd + field(32, 2) };
}

/** @param {Blob} file @returns {Promise<import("./entries.js").Entry[]>} */
export async function listZip(file) {
  const { count, size, start } = await findDirectory(file);
  expect(count <= MAX_ENTRIES && size <= MAX_DIRECTORY_BYTES, "oversized");
  const directory = await readPart(file, start, size);
  /** @type {ReturnType<typeof readMember>[]} */
  const members = [];
  let at = 0;
  while (at < size) {
    expect(members.length < MAX_ENTRIES, "oversized");
    const member = readMember(directory.subarray(at));
    members.push(member);
    at += member.length;
  }
  // macOS lets the count wrap around, where others turn to zip64.
  expect(at === size && members.length % 0x10000 === count % 0x10000);
  expect(members.reduce((sum, member) => sum + member.size, 0) <= FREE_GROWTH_BYTES + MAX_GROWTH * file.size, "oversized");
  members.sort((one, other) => one.offset - other.offset);
  const entries = members.map((member, i) => {
    const end = members[i + 1]?.offset ?? start;
    expect(member.offset + LOCAL_BYTES + member.packed <= end); // no two entries share their data
    // Windows PowerShell writes backslashes.
    return { path: decodeName(member.name).replaceAll("\\", "/"), size: member.size, isPlain: !member.isLink, read: () => unpack(file, member, end) };
  });
  return entries.filter(({ path }) => !path.endsWith("/"));
}

/** @param {Blob} file @param {Member} member @param {number} end Where the next entry begins. */
async function unpack(file, { name, method, crc, size, packed, offset }, end) {
  const header = await readPart(file, offset, LOCAL_BYTES + name.length);
  expect(numberAt(header, 0, 4) === LOCAL && numberAt(header, 26, 2) === name.length && equal(header.subarray(LOCAL_BYTES), name));
  const start = offset + header.length + numberAt(header, 28, 2);
  expect(start + packed <= end && packed <= 2 * size + 1024);
  const data = await readPart(file, start, packed);
  const bytes = method === STORED ? data : await inflate(data, size);
  expect(bytes.length === size && crc32(bytes) === crc);
  return bytes;
}

/** @param {Uint8Array} data @param {number} size The most bytes that may come out. */
async function inflate(data, size) {
  let [given, filled] = [0, 0];
  const input = new ReadableStream({
    pull(controller) {
      if (given >= data.length) return controller.close();
      controller.enqueue(data.subarray(given, given + INFLATED_AT_ONCE));
      given += INFLATED_AT_ONCE;
    },
  });
  const [bytes, reader] = [new Uint8Array(size), input.pipeThrough(new DecompressionStream("deflate-raw")).getReader()];
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      bytes.set(part.value, filled); // throws if there is more than was declared
      filled += part.value.length;
    }
  } catch {
    await reader.cancel().catch(() => {});
    throw new ArchiveError("damaged");
  }
  return bytes.subarray(0, filled);
}

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1;
  return value;
});

/** It tells a damaged file from a forged record. @param {Uint8Array} bytes */
function crc32(bytes) {
  let value = -1;
  for (let at = 0; at < bytes.length; at++) value = CRC_TABLE[(value ^ bytes[at]) & 0xff] ^ (value >>> 8);
  return ~value >>> 0;
}
