// SPDX-License-Identifier: Apache-2.0
// Finds the record in a tar file, a zip file or a folder, without reading its files (RMT-26).

import { MAX_ENTRIES, MAX_PATH_BYTES, MAX_TOTAL_BYTES, expect, readPart } from "./entries.js";
import { isTar, listTar } from "./tar.js";
import { isZip, listZip } from "./zip.js";

export { ArchiveError } from "./entries.js";

/** @typedef {import("./entries.js").Entry} Entry */

/**
 * @typedef {object} ChosenRecord
 * @property {string} folder Its path within what was chosen, or "". Untrusted.
 * @property {Map<string, Entry>} files By their names in the record.
 * @property {number} ignored How many other files there are: leftovers in the record, and everything outside it.
 */

/** The names of ANS-3. */
const LEFTOVERS = [
  /^\.(DS_Store|AppleDouble|Spotlight-V100|fseventsd|TemporaryItems|localized|directory|stfolder)$/i,
  /^\.((_|Trash|nfs|~lock\.|dropbox).*|.*\.(swp|tmp|icloud))$/i,
  /^(__MACOSX|Icon\r|(eh)?Thumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information|lost\+found|@eaDir)$/i,
  /~$|:Zone\.Identifier$|^~\$|^#.*#$|\.sync-conflict-\d{8}-/i,
  /.(\([^()]+\)| (\d+|copy|copie))(\.\w+)*$/i,
];

/** @param {string} name Of one file or folder. */
export const isLeftover = (name) => LEFTOVERS.some((pattern) => pattern.test(name));

/** The first bytes of gzip, bzip2, xz and Zstandard. */
const COMPRESSIONS = ["\x1f\x8b", "BZh", "\xfd7zXZ", "\x28\xb5\x2f\xfd"];

/** @param {Uint8Array} start Of a file. */
const isCompressed = (start) => COMPRESSIONS.some((mark) => String.fromCharCode(...start).startsWith(mark));

/** @param {Blob} file Untrusted. @param {AbortSignal} [signal] @throws {import("./entries.js").ArchiveError} */
export async function openArchive(file, signal) {
  expect(file.size <= MAX_TOTAL_BYTES, "oversized");
  const start = await readPart(file, 0, Math.min(file.size, 512));
  expect(isZip(start) || isTar(start), isCompressed(start) ? "compressed" : "not-an-archive");
  return findRecord(isZip(start) ? await listZip(file) : await listTar(file, signal));
}

/** @param {(Blob & { webkitRelativePath: string })[]} files All those of a chosen folder. @throws {import("./entries.js").ArchiveError} */
export const openFolder = (files) =>
  findRecord(files.map((file) => ({ path: file.webkitRelativePath, size: file.size, isPlain: true, read: () => readPart(file, 0, file.size) })));

/** @param {Entry[]} entries @returns {ChosenRecord} */
function findRecord(entries) {
  expect(entries.length <= MAX_ENTRIES && entries.reduce((sum, { size }) => sum + size, 0) <= MAX_TOTAL_BYTES, "oversized");
  /** @type {Map<string, Entry>} */
  const byPath = new Map();
  for (const entry of entries) {
    const path = entry.path.replace(/^\.\//, "");
    // With a name that occurs twice or leaves its folder, another program would unpack other files than those verified here.
    expect(path.length <= MAX_PATH_BYTES && !byPath.has(path) && path.split("/").every((name) => !/^\.{0,2}$/.test(name)));
    byPath.set(path, entry);
  }
  const folder = recordFolder(byPath);
  const files = new Map();
  for (const [path, entry] of byPath) {
    const name = path.slice(folder.length);
    if (path.startsWith(folder) && !name.split("/").some(isLeftover)) files.set(name, entry);
  }
  return { folder, files, ignored: entries.length - files.size };
}

/**
 * Return the topmost folder that holds a record, with its final slash. An archive keeps replaced records further down, and an
 * election's folder keeps them beside `record`, under that name with a suffix.
 *
 * @param {Map<string, Entry>} byPath
 */
function recordFolder(byPath) {
  const marks = ["seal.json", "keys.json", "checkpoint"];
  const folders = new Set([...byPath.keys()].map((path) => path.slice(0, path.lastIndexOf("/") + 1)));
  // Two of the three suffice, so that a record without the third gets a verdict.
  const records = [...folders].filter((folder) => marks.filter((mark) => byPath.has(folder + mark)).length >= 2);
  expect(records.length > 0, "no-record");
  const depthOf = (/** @type {string} */ folder) => folder.split("/").length;
  const least = records.reduce((depth, folder) => Math.min(depth, depthOf(folder)), Infinity);
  const topmost = records.filter((folder) => depthOf(folder) === least);
  const current = topmost.length > 1 ? topmost.filter((folder) => !/(^|\/)record-[0-9a-f]{8}\/$/.test(folder)) : topmost;
  expect(current.length === 1, "several-records");
  return current[0];
}
