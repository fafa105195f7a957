// SPDX-License-Identifier: Apache-2.0
// Share files: a key share and a signing key, encrypted under an activation code (KEY-9, KEY-13, RMT-6).

import { base64url, equal, readBase64url, utf8 } from "../../src/bytes.js";
import { canonicalBytes, readDocument } from "../../src/documents.js";
import { Refused } from "../../src/errors.js";
import { argon2id, chacha20poly1305 } from "../vendor/noble.js";
import { SHARE_FILE, SHARE_SECRET } from "./documents.js";
import { InputError, ensure, refusal } from "./errors.js";
import { KeyShare, isCommittedShare } from "./key-share.js";
import { randomBytes, range, toNumber } from "./numbers.js";
import { SigningKey } from "./signing.js";

/**
 * @typedef {import("./documents.js").Cost} Cost
 * @typedef {import("./key-record.js").KeyRecord} KeyRecord
 * @typedef {import("./work.js").Work} Work
 * @typedef {{share: bigint, seed: Uint8Array}} ShareSecret A key share, and the seed of its trustee's signing key.
 */

/** A quarter of the library's memory, which a browser fills slowly. A random code has strength to spare (RMT-6). */
const COST = { memory_kib: 64 << 10, passes: 3, lanes: 1 };
const TOY_COST = { memory_kib: 8 << 10, passes: 1, lanes: 1 };
const MOST_MEMORY_KIB = 1 << 20;
const [SALT_BYTES, NONCE_BYTES, TAG_BYTES] = [16, 12, 16];
const ALPHABET = "bcdefghjknprstuvxy";
/** What Python's `str.strip` removes. JavaScript's `trim` differs in U+001C to U+001F, U+0085 and U+FEFF. */
const SPACE = "[\\p{White_Space}\\x1c-\\x1f]";
const OUTER_SPACE = new RegExp(`^${SPACE}+|${SPACE}+$`, "gu");

/** Return a random activation code: 16 letters in groups of four, which gives 66 bits (KEY-13). */
export function randomCode() {
  const letter = () => {
    for (;;) {
      const index = randomBytes(1)[0] % 32;
      if (index < ALPHABET.length) return ALPHABET[index]; // reducing modulo 18 would favour some letters
    }
  };
  return range(4).map(() => range(4).map(letter).join("")).join(" ");
}

/** Return a typed code as it is hashed; undefined if it is too long or has a lone surrogate. @param {string} code */
export function normalizeCode(code) {
  if ([...code].length > 1024 || /\p{Surrogate}/u.test(code)) return undefined;
  return code.normalize("NFKC").replace(OUTER_SPACE, "");
}

/** Derive a share file's key. This runs in a worker. @param {string} code Normalised. @param {Uint8Array} salt @param {Cost} cost */
export const deriveFileKey = (code, salt, { memory_kib, passes, lanes }) =>
  argon2id(utf8(code), salt, { m: memory_kib, t: passes, p: lanes, dkLen: 32, maxmem: 1024 * MOST_MEMORY_KIB });

/** @param {KeyRecord} keys @param {import("./key-record.js").Trustee} trustee */
const headerOf = (keys, { id, name, role, group, member }) => ({ keys: base64url(keys.digest), trustee: id, name, role, group, member });

/**
 * Encrypt a trustee's secrets under their code, and return the share file.
 *
 * @param {KeyRecord} keys
 * @param {import("./key-record.js").Trustee} trustee
 * @param {ShareSecret} secret
 * @param {string} code From `randomCode`.
 * @param {Work} work
 * @param {{salt?: Uint8Array, nonce?: Uint8Array, cost?: Cost}} [fixed] For test vectors.
 * @throws {InputError} "unusable-code"
 */
export async function sealShare(keys, trustee, { share, seed }, code, { pool, signal }, fixed = {}) {
  const { salt = randomBytes(SALT_BYTES), nonce = randomBytes(NONCE_BYTES) } = fixed;
  const cost = fixed.cost ?? (keys.document.parameters === "toy-512" ? TOY_COST : COST);
  const password = normalizeCode(code) ?? "";
  if ([...password].length < 8) throw new InputError("KEY-9", "unusable-code");
  const header = headerOf(keys, trustee);
  const plaintext = canonicalBytes({
    type: SHARE_SECRET.type,
    version: 1,
    key_share: keys.writeNumber(share, keys.shareBits / 8),
    signing_seed: base64url(seed),
  });
  const key = await pool.run("deriveFileKey", [password, salt, cost], { signal });
  // The header is associated data, so the secret does not decrypt under another key's or trustee's header.
  const ciphertext = chacha20poly1305(key, nonce, canonicalBytes(header)).encrypt(plaintext);
  const sealed = { ...cost, salt: base64url(salt), nonce: base64url(nonce), ciphertext: base64url(ciphertext) };
  return canonicalBytes({ type: SHARE_FILE.type, version: 1, header, sealed });
}

/** Run a parser, and give its refusal a code. @template T @param {() => T} parse @param {(check: string) => Refused} refuse */
function parsing(parse, refuse) {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    throw Object.assign(refuse(error.check), "isOfLaterRelease" in error && { isOfLaterRelease: true });
  }
}

/** @param {Uint8Array} file */
const readShareFile = (file) => parsing(() => readDocument(file, SHARE_FILE), (check) => refusal(check, "not-a-share-file"));

/**
 * Read the public part of a share file. It is authentic only once `openShare` has succeeded.
 *
 * @param {Uint8Array} file Untrusted.
 * @throws {Refused} "not-a-share-file"
 */
export function readShareHeader(file) {
  const { header } = readShareFile(file);
  return { ...header, keys: readBase64url(header.keys) };
}

/**
 * Decrypt a share file that belongs to this key, without checking the key share.
 *
 * @param {Uint8Array} file Untrusted.
 * @param {string} code As typed.
 * @param {KeyRecord} keys
 * @param {Work} work
 */
export async function decryptShareFile(file, code, keys, { pool, signal }) {
  const { header, sealed } = readShareFile(file);
  // A power of the share modulo somebody else's number would reveal it, so the header pins the one key that it serves.
  const trustee = keys.trustee(header.trustee);
  const associated = canonicalBytes(header);
  ensure(trustee && equal(associated, canonicalBytes(headerOf(keys, trustee))), "KEY-8", "other-key", header.name);
  const [salt, nonce, ciphertext] = [sealed.salt, sealed.nonce, sealed.ciphertext].map(readBase64url);
  const { memory_kib, passes, lanes } = sealed;
  const affordable = memory_kib >= 8 << 10 && memory_kib <= MOST_MEMORY_KIB && [passes, lanes].every((x) => x >= 1 && x <= 16);
  const complete = salt.length === SALT_BYTES && nonce.length === NONCE_BYTES && ciphertext.length >= TAG_BYTES;
  ensure(affordable && complete, "KEY-9", "not-a-share-file");
  const password = normalizeCode(code);
  if (password === undefined) throw new InputError("KEY-9", "wrong-code");
  const key = await pool.run("deriveFileKey", [password, salt, { memory_kib, passes, lanes }], { signal });
  let plaintext;
  try {
    plaintext = chacha20poly1305(key, nonce, associated).decrypt(ciphertext);
  } catch {
    throw new InputError("KEY-9", "wrong-code");
  }
  const mismatch = () => refusal("KEY-5", "share-mismatch", trustee.name);
  const secret = parsing(() => readDocument(plaintext, SHARE_SECRET), mismatch);
  const share = readBase64url(secret.key_share);
  if (8 * share.length !== keys.shareBits) throw mismatch();
  return { trustee, share: toNumber(share), seed: readBase64url(secret.signing_seed) };
}

/**
 * Open a share file, and check the key share against the key's commitments.
 *
 * Spec: KEY-5, KEY-9
 *
 * @param {Uint8Array} file Untrusted.
 * @param {string} code As typed.
 * @param {KeyRecord} keys Must be the key whose fingerprint the file carries.
 * @param {Work} work
 * @throws {InputError} "wrong-code"
 * @throws {Refused} "not-a-share-file", "other-key" or "share-mismatch"
 */
export async function openShare(file, code, keys, work) {
  const { trustee, share, seed } = await decryptShareFile(file, code, keys, work);
  const signingKey = await SigningKey.of(seed);
  const matches = equal(signingKey.public, trustee.key) && (await isCommittedShare(keys, trustee, share, work));
  ensure(matches, "KEY-5", "share-mismatch", trustee.name);
  return new KeyShare(keys, trustee, share, signingKey);
}
