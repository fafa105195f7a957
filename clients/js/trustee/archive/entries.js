// SPDX-License-Identifier: Apache-2.0
// What the readers of tar files, zip files and folders share: entries, limits and failures (RMT-26).

/**
 * A file in an archive or a folder. Its content is read only on demand.
 *
 * @typedef {object} Entry
 * @property {string} path Untrusted.
 * @property {number} size In bytes, once unpacked.
 * @property {boolean} isPlain False for a link or a device.
 * @property {() => Promise<Uint8Array>} read Gives exactly `size` bytes. The caller limits `size` first.
 */

/** The most files and folders. An archive holds up to 100,000 events twice, and macOS adds an entry for each file. */
export const MAX_ENTRIES = 500_000;
export const MAX_TOTAL_BYTES = 16 * 2 ** 30;
export const MAX_PATH_BYTES = 1024;

/** @typedef {"not-an-archive" | "compressed" | "damaged" | "oversized" | "unsupported" | "unreadable" | "no-record" | "several-records"} ArchiveFault */

/** What was chosen gives no record. This is never a verdict on an election. */
export class ArchiveError extends Error {
  /** @param {ArchiveFault} code */
  constructor(code) {
    super(code);
    this.name = "ArchiveError";
    this.code = code;
  }
}

/** @param {unknown} holds @param {ArchiveFault} [code] @returns {asserts holds} */
export function expect(holds, code = "damaged") {
  if (!holds) throw new ArchiveError(code);
}

/** Read a part of a file, which must be there. @param {Blob} file @param {number} start @param {number} length */
export async function readPart(file, start, length) {
  expect(start >= 0 && start + length <= file.size);
  // A browser refuses to read a file that has changed since it was chosen.
  const buffer = await file.slice(start, start + length).arrayBuffer().catch(() => undefined); // prettier-ignore
  expect(buffer?.byteLength === length, "unreadable");
  return new Uint8Array(buffer);
}

const DECODER = new TextDecoder("utf-8", { ignoreBOM: true }); // that is, a byte order mark stays in the name

/** A record's names are ASCII, so any other encoding can only spoil names that do not matter. @param {Uint8Array} bytes */
export const decodeName = (bytes) => DECODER.decode(bytes);
