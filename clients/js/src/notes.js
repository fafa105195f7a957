// SPDX-License-Identifier: Apache-2.0
// Signed notes, their keys, and the log's checkpoints (BRD-4 to BRD-7).

import { base64, concat, equal, hex, readBase64, readText, utf8 } from "./bytes.js";
import { KEY_NAME } from "./characters.js";
import { isUsableKey, verifySignature } from "./ed25519.js";
import { require } from "./errors.js";
import { sha256 } from "./hashes.js";

const ED25519 = 1;
const MAX_NOTE_BYTES = 131_072;
const NAME = new RegExp(`^${KEY_NAME}$`, "u");
const PUBLISHED_KEY = new RegExp(`^(${KEY_NAME})\\+([0-9a-f]{8})\\+(.+)$`, "u");

/**
 * A key that signs notes.
 *
 * @typedef {object} NoteKey
 * @property {string} text As it is published.
 * @property {string} name
 * @property {Uint8Array} id 4 bytes.
 * @property {Uint8Array} publicKey 32 bytes.
 */

/**
 * Read the published text of a key.
 *
 * Spec: BRD-5
 *
 * @param {string} text
 * @returns {Promise<NoteKey>}
 */
export async function readNoteKey(text) {
  const wrong = "The key is malformed.";
  const parts = PUBLISHED_KEY.exec(text);
  const data = parts && readBase64(parts[3]);
  require(parts && data && data.length === 33 && data[0] === ED25519, "BRD-5", wrong);
  const [, name, written] = parts;
  const id = (await sha256(concat(utf8(`${name}\n`), data))).slice(0, 4);
  const publicKey = data.slice(1);
  require(hex(id) === written && isUsableKey(publicKey), "BRD-5", wrong);
  return { text, name, id, publicKey };
}

/**
 * Read a signed note; return the text that was signed.
 *
 * Spec: BRD-4, BRD-6
 *
 * @param {Uint8Array} note
 * @param {NoteKey[]} keys The trusted keys.
 */
export async function openNote(note, keys) {
  const malformed = "This is not a signed note.";
  require(note.length <= MAX_NOTE_BYTES, "BRD-4", malformed);
  const whole = readText(note);
  const end = whole.lastIndexOf("\n\n") + 1;
  const [text, lines] = [whole.slice(0, end), whole.slice(end + 1)];
  // eslint-disable-next-line no-control-regex
  require(end > 1 && text[0] !== "\n" && !/[\0-\x09\x0b-\x1f]/.test(text), "BRD-4", malformed);
  require(/^(— [^ \n]+ [^ \n]+\n){1,100}$/.test(lines), "BRD-4", malformed);
  const signed = new Set();
  for (const line of lines.split("\n").slice(0, -1)) {
    const [, name, written] = line.split(" ");
    const data = readBase64(written);
    require(NAME.test(name) && data && data.length > 4, "BRD-4", malformed);
    const key = keys.find((one) => one.name === name && equal(one.id, data.subarray(0, 4)));
    if (!key) continue;
    const right = !signed.has(key) && (await verifySignature(key.publicKey, utf8(text), data.subarray(4)));
    require(right, "BRD-6", "The note's signature is invalid.");
    signed.add(key);
  }
  require(signed.size, "BRD-6", "The note is not signed by a trusted key.");
  return text;
}

/** @typedef {{ size: number, root: Uint8Array }} Checkpoint Number of entries of the log, and the root over them. */

/**
 * Read a signed checkpoint.
 *
 * Spec: BRD-7
 *
 * @param {Uint8Array} note
 * @param {NoteKey} key The log's.
 * @returns {Promise<Checkpoint>}
 */
export async function readCheckpoint(note, key) {
  const [origin, size, written, ...rest] = (await openNote(note, [key])).split("\n");
  const root = readBase64(written ?? "");
  const right = origin === key.name && /^(0|[1-9][0-9]{0,15})$/.test(size) && Number.isSafeInteger(Number(size));
  require(right && rest.join() === "" && rest.length === 1, "BRD-7", "This is not a valid checkpoint for this log.");
  require(root?.length === 32, "BRD-7", "This is not a valid checkpoint for this log.");
  const isEmpty = base64(root) === base64(await sha256(new Uint8Array()));
  require(size !== "0" || isEmpty, "BRD-7", "This is not a valid checkpoint for this log.");
  return { size: Number(size), root };
}
