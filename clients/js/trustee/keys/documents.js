// SPDX-License-Identifier: Apache-2.0
// The objects of key generation, share files, the drill and decryption shares, as they are written (ENC).

import {
  Kind, bytes, count, digest, either, flag, identifier, integer, list, matching, object, oneOf, words,
} from "../../src/documents.js"; // prettier-ignore

/** @typedef {import("../../src/documents.js").Shape} Shape */

export const DRILL_VALUES = 48;

/** The fields of version 1 of a kind that exists only in version 2. */
const NO_SUCH_VERSION = { version: () => false };
const INDEX = integer(1, 20);
const SIGNATURE = bytes(64);
const TRUSTEE_OR_OBSERVER = matching(/^.{0,64}$/su);

/** @param {string} type @param {Record<string, Shape>} fields @param {number} [limit] */
const secondVersion = (type, fields, limit) => new Kind(type, NO_SUCH_VERSION, limit, { 2: fields });

const POLICY = object({
  groups: list(object({
    id: identifier, name: words, threshold: INDEX,
    members: list(object({
      index: INDEX, id: identifier, name: words,
      role: oneOf("president", "secretary", "delegate", "substitute", "trustee", "technician"),
    }), 1, 60),
  }), 1, 10),
  shape_rules: list(oneOf("president-holds", "secretary-holds", "delegates-two-thirds", "two-at-most", "one-in-a-quorum",
                          "no-technician"), 0, 6),
  accept_disjoint_quorums: flag,
}); // prettier-ignore

const ABSENT_KEYS = secondVersion("evote/circle-expected", {
  trustee: identifier, box_key: bytes(32), signing_key: bytes(32), signature: SIGNATURE,
}); // prettier-ignore

/**
 * @typedef {object} InvitationDocument
 * @property {string} event
 * @property {"REAL" | "TEST"} mode
 * @property {string} parameters
 * @property {import("./policy.js").Policy} policy
 * @property {{name: string, trustee: string}[]} participants
 * @property {{trustee: string, box_key: string, signing_key: string, signature: string}[]} absent
 * @property {number} batch
 * @property {boolean} accepts_unreviewed
 */

/** @type {Kind<InvitationDocument>} */
export const INVITATION = secondVersion("evote/circle-invitation", {
  nonce: digest, event: words, mode: oneOf("REAL", "TEST"), policy: POLICY,
  parameters: oneOf("evote-2048", "evote-3072", "evote-4096", "toy-512"),
  participants: list(object({ name: words, trustee: TRUSTEE_OR_OBSERVER }), 3, 9),
  absent: list(ABSENT_KEYS.shape, 0, 600), batch: integer(1, 87_600), accepts_unreviewed: flag,
}); // prettier-ignore

/**
 * @typedef {object} Circle
 * @property {string} attempt
 * @property {string} keys
 * @property {boolean} accepts_unreviewed
 * @property {{name: string, trustee: string, key: string, signature: string}[]} participants `trustee` is "" for an observer.
 * @property {{trustee: string, signature: string}[]} absent
 */

/** @type {Kind<Circle>} */
export const CIRCLE = secondVersion("evote/circle", {
  attempt: digest, keys: digest, accepts_unreviewed: flag,
  participants: list(object({ name: words, trustee: TRUSTEE_OR_OBSERVER, key: bytes(32), signature: SIGNATURE }), 3, 9),
  absent: list(object({ trustee: identifier, signature: SIGNATURE }), 0, 600),
}); // prettier-ignore

/**
 * @typedef {{keys: string, trustee: string, name: string, role: string, group: number, member: number}} ShareHeader
 * @typedef {{memory_kib: number, passes: number, lanes: number}} Cost
 * @typedef {Cost & {salt: string, nonce: string, ciphertext: string}} Sealed
 */

/** @type {Kind<{header: ShareHeader, sealed: Sealed}>} */
export const SHARE_FILE = new Kind("evote/key-share", {
  header: object({ keys: digest, trustee: identifier, name: words, role: words, group: INDEX, member: INDEX }),
  sealed: object({ salt: bytes(), memory_kib: count, passes: count, lanes: count, nonce: bytes(), ciphertext: bytes() }),
}, 64 << 10); // prettier-ignore

/** @type {Kind<{key_share: string, signing_seed: string}>} */
export const SHARE_SECRET = new Kind("evote/key-share-secret", { key_share: bytes(), signing_seed: bytes(32) });

/** @typedef {{share: string, value_commitment: string, key_commitment: string, response: string}} ProvenShare */
const PROVEN = object({ share: bytes(), value_commitment: bytes(), key_commitment: bytes(), response: bytes() });

/** @typedef {{keys: string, group: number, member: number, value: string}} Contribution */
/** @type {Kind<Contribution>} */
export const CONTRIBUTION = new Kind("evote/drill-contribution", { keys: digest, group: INDEX, member: INDEX, value: digest });

/** @typedef {{keys: string, seed: string, group: number, member: number, values: ProvenShare[]}} DrillShares */
/** @type {Kind<DrillShares>} */
export const DRILL_SHARES = new Kind("evote/drill-shares", {
  keys: digest, seed: digest, group: INDEX, member: INDEX, values: list(PROVEN, DRILL_VALUES, DRILL_VALUES),
}, 4 << 20); // prettier-ignore

/** @type {Kind<{keys: string, contributions: Contribution[], shares: DrillShares[], roots: string[]}>} */
export const DRILL = new Kind("evote/drill", {
  keys: digest, contributions: list(CONTRIBUTION.shape, 0, 200), shares: list(DRILL_SHARES.shape, 0, 200),
  roots: list(bytes(), DRILL_VALUES, DRILL_VALUES),
}, 64 << 20); // prettier-ignore

/**
 * @typedef {object} DecryptionShare
 * @property {1 | 2} version
 * @property {string} election
 * @property {number} closing_size
 * @property {string} closing_root
 * @property {string} unit
 * @property {string} trustee
 * @property {"own" | "common"} machine
 * @property {ProvenShare} proven
 * @property {string} signature
 */

const SHARE_FIELDS = {
  election: digest, closing_size: count, closing_root: digest, unit: identifier, trustee: identifier,
  machine: oneOf("own", "common"), proven: PROVEN, signature: either(SIGNATURE, shorterThan(64)),
}; // prettier-ignore
/** @type {Shape} */
const DOTTED_NAME = (value) => typeof value === "string" && list(identifier, 1, 2)(value.split("."));

/** @type {Kind<DecryptionShare>} */
export const DECRYPTION_SHARE = new Kind("evote/share", SHARE_FIELDS, 1 << 20, { 2: { ...SHARE_FIELDS, unit: DOTTED_NAME } });

/** @param {number} length In bytes. @returns {Shape} */
function shorterThan(length) {
  return (value) => bytes()(value) && 3 * String(value).length < 4 * length;
}
