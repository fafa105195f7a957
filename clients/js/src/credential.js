// SPDX-License-Identifier: Apache-2.0
// The key that a voting code gives, the issuer's notes, and the voter's signature (ELG).

import { base64url, concat, equal, readBase64url, readHex, utf8 } from "./bytes.js";
import { digest } from "./documents.js";
import { isUsableKey } from "./ed25519.js";
import { citing, require } from "./errors.js";
import { framedDigest } from "./hashes.js";
import { openNote, readNoteKey } from "./notes.js";
import { verifyPlace } from "./place.js";
import { readCode } from "./reference.js";
import { getPublicKeyAsync, signAsync } from "./vendor/noble-ed25519.js";

/** @typedef {import("./errors.js").Refused} Refused */
/** @typedef {import("./election.js").Election} Election */

/**
 * A voter's key. Never send it, or store it unencrypted.
 *
 * @typedef {{ readonly publicKey: Uint8Array, readonly secret: object }} Credential
 */

/**
 * @typedef {object} IssuerNote
 * @property {string} origin The election's.
 * @property {string} voter
 * @property {number} number
 * @property {Uint8Array} key
 * @property {string} holder Of the voter's proxy; "" in a letter note.
 */

const ROUNDS = 200_000;
const MAX_TYPED = 100;
const MAX_VOTER_ID_LENGTH = 255;
const MAX_NOTE_BYTES = 4096;
/** What precedes the seed in a private key (RFC 8410, section 7). WebCrypto imports no raw one. */
const PKCS8 = "302e020100300506032b657004220420";

/**
 * Return the twelve symbols of a voting code.
 *
 * @param {string} typed
 * @throws {Refused} ELG-1
 */
export const readVotingCode = (typed) =>
  citing("ELG-1", "The voting code is mistyped.", async () => readCode(typed.length > MAX_TYPED ? "" : typed).replaceAll("-", ""));

/**
 * Spec: ELG-2
 *
 * @param {string} symbols From `readVotingCode`.
 * @param {string} issuer The text of its key.
 * @param {string} voter The id of the letter's addressee.
 * @param {boolean} [extractable]
 * @returns {Promise<Credential>}
 */
export async function deriveCredential(symbols, issuer, voter, extractable) {
  const origin = (await readNoteKey(issuer)).name.replace(/\/issuer$/, "");
  const salt = await framedDigest("evote/v1/letter", [utf8(origin), utf8(voter)]);
  const password = await crypto.subtle.importKey("raw", utf8(symbols), "PBKDF2", false, ["deriveBits"]);
  const stretched = await crypto.subtle.deriveBits({ name: "PBKDF2", hash: "SHA-256", salt, iterations: ROUNDS }, password, 256);
  const seed = await framedDigest("evote/v1/letter-key", [new Uint8Array(stretched)]);
  return { publicKey: await getPublicKeyAsync(seed), secret: extractable ? seed : await importSeed(seed) };
}

/** Return a non-extractable key, or the seed if this browser cannot make one and pass it between workers. @param {Uint8Array} seed */
async function importSeed(seed) {
  try {
    return structuredClone(await crypto.subtle.importKey("pkcs8", concat(readHex(PKCS8), seed), "Ed25519", false, ["sign"])) ?? seed;
  } catch {
    return seed;
  }
}

/**
 * Read a letter note or a proxy note. The caller compares origin and voter.
 *
 * Spec: ELG-9, ELG-12
 *
 * @param {Uint8Array} note Untrusted.
 * @param {string} issuer The text of its key.
 * @returns {Promise<IssuerNote>}
 * @throws {Refused} ELG-9
 */
export async function readIssuerNote(note, issuer) {
  const wrong = "This is not a note of the election's issuer.";
  require(note.length <= MAX_NOTE_BYTES, "ELG-9", wrong);
  const text = await citing("ELG-9", wrong, async () => openNote(note, [await readNoteKey(issuer)]));
  const [kind, origin, voter, number, ...holders] = text.slice(0, -1).split("\n");
  const key = holders.pop() ?? "";
  require(kind === ["evote/letter/v1", "evote/proxy/v1"][holders.length], "ELG-9", wrong);
  const hasIds = origin && [voter, ...holders].every((id) => id && [...id].length <= MAX_VOTER_ID_LENGTH);
  require(hasIds && /^([2-9]|[1-9][0-9]{1,5})$/.test(number), "ELG-9", wrong);
  require(digest(key) && isUsableKey(readBase64url(key)), "ELG-9", wrong);
  return { origin, voter, number: Number(number), key: readBase64url(key), holder: holders[0] ?? "" };
}

/**
 * Return the only bytes that a voter's key signs.
 *
 * Spec: ELG-7
 *
 * @param {Uint8Array} election Its id.
 * @param {Uint8Array} entry The digest of ATT-2.
 */
export const markMessage = (election, entry) => framedDigest("evote/v1/vote-mark", [election, entry]);

/**
 * Check that a place is the credential's to vote at, and return its entry.
 *
 * Spec: ELG-6
 *
 * @param {Election} election Has an issuer.
 * @param {import("./ballot.js").Slot} slot Untrusted.
 * @param {Credential} credential
 * @param {string} [holder] Who means to vote by proxy.
 * @throws {Refused} WGT-4, ELG-9, ELG-6
 */
export async function verifyOwnPlace(election, slot, { publicKey }, holder) {
  const entry = await verifyPlace(election, slot);
  const { issuer = "", origin } = election.manifest;
  const letter = slot.letter ?? "";
  const note = letter === "" ? undefined : await readIssuerNote(utf8(typeof letter === "string" ? letter : ""), issuer);
  require(!note || (note.origin === origin && note.voter === slot.voter), "ELG-9", "The issuer's note is for another election or voter.");
  const intended = (note?.holder || slot.voter) === (holder ?? slot.voter); // or a holder's own choice could go to a giver's place
  const own = equal(note?.key ?? readBase64url(String(slot.key)), publicKey);
  require(intended && own, "ELG-6", "The voting code is somebody else's, or was replaced.");
  return entry;
}

/**
 * Check a place, and return the value of the header `Evote-Mark`.
 *
 * Spec: ELG-7
 *
 * @param {Election} election
 * @param {import("./ballot.js").Slot} slot Untrusted.
 * @param {Credential} credential
 * @param {string} [holder]
 * @throws {Refused} As `verifyOwnPlace`.
 */
export async function signMark(election, slot, credential, holder) {
  const message = await markMessage(election.id, await verifyOwnPlace(election, slot, credential, holder));
  const { secret } = credential;
  if (secret instanceof Uint8Array) return base64url(await signAsync(message, secret));
  return base64url(new Uint8Array(await crypto.subtle.sign("Ed25519", /** @type {CryptoKey} */ (secret), message)));
}
