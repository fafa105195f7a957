// SPDX-License-Identifier: Apache-2.0
// The invitation to one attempt at a distributed key generation: who takes part, the key policy and the sizes (DKG-1).

import { hex, readBase64url } from "../../../src/bytes.js";
import { readDocument } from "../../../src/documents.js";
import { verifySignature } from "../../../src/ed25519.js";
import { sha256 } from "../../vendor/noble.js";
import { INVITATION } from "../documents.js";
import { ensure } from "../errors.js";
import { absenceStatement, modulusBits } from "../key-record.js";
import { areDistinct, areNamesDistinct, isQuorum, verifyPolicy } from "../policy.js";
import { isEncryptionKey } from "./encryption.js";
import { accessStructure, subsetsOf } from "./replicated-sharing.js";

/**
 * By the length of n: E, the mean number of candidates until one is a modulus, and T, the bound of trial division.
 *
 * @type {Record<number, {expected: number, trialBound: number}>}
 */
export const SEARCH_SIZES = {
  512: { expected: 460, trialBound: 2 ** 20 },
  2048: { expected: 7300, trialBound: 2 ** 21 },
  3072: { expected: 16_400, trialBound: 2 ** 24 },
  4096: { expected: 29_200, trialBound: 2 ** 25 },
};

/** A valid invitation, from `readInvitation`. A *seat* is a participant's number, from 1; seat 1 is the chair's. */
export class Invitation {
  /** @param {Uint8Array} bytes @param {import("../documents.js").InvitationDocument} document Read from these bytes. */
  constructor(bytes, document) {
    this.document = document;
    this.digest = sha256(bytes);
    /** The attempt's name on the relay. */
    this.name = hex(this.digest.subarray(0, 8));
    this.event = document.event;
    this.mode = document.mode;
    this.parameters = document.parameters;
    this.policy = document.policy;
    this.participants = document.participants;
    this.absent = document.absent;
    this.batch = document.batch;
    this.acceptsUnreviewed = document.accepts_unreviewed;
    this.bits = modulusBits(document.parameters);
    this.structure = accessStructure(document.participants.length);
    /** The trustees in the policy's order, each with the number of their group. */
    this.trustees = document.policy.groups.flatMap(({ members }, g) => members.map((member) => ({ ...member, group: g + 1 })));
  }

  /** @param {number} seat */
  nameAt(seat) {
    return this.participants[seat - 1].name;
  }

  /**
   * Return a person's seat: a trustee's by their id, an observer's by their name.
   *
   * @param {{id: string, name: string, role: string}} person
   * @throws {import("../../../src/errors.js").Refused} "not-invited"
   */
  seatOf({ id, name, role }) {
    const trustee = role === "observer" ? "" : id;
    const seat = 1 + this.participants.findIndex((other) => other.trustee === trustee && other.name === name);
    ensure(seat, "DKG-1", "not-invited", name);
    return seat;
  }

  /**
   * Return the smallest sets of seats that could take the key by cheating, and are no lawful quorum.
   *
   * Key generation tolerates a weighted minority whatever the policy is, so the bureau must be shown these.
   */
  unsafeCoalitions() {
    const { structure, participants } = this;
    const isTolerated = (/** @type {number[]} */ seats) => structure.weight(seats) <= structure.toleratedWeight;
    return subsetsOf(structure.participants).filter(
      (seats) =>
        !isTolerated(seats) &&
        seats.every((leaving) => isTolerated(seats.filter((seat) => seat !== leaving))) &&
        !isQuorum(this.policy.groups, seats.map((seat) => participants[seat - 1].trustee)),
    );
  }
}

/**
 * Read and verify an invitation.
 *
 * Spec: DKG-1, DKG-9, MAN-7 to MAN-9
 *
 * @param {Uint8Array} bytes Untrusted.
 * @throws {import("../../../src/errors.js").Refused}
 */
export async function readInvitation(bytes) {
  const invitation = new Invitation(bytes, readDocument(bytes, INVITATION));
  const { participants, absent, trustees } = invitation;
  const require = (/** @type {unknown} */ holds) => ensure(holds, "DKG-1", "invalid-invitation");
  verifyPolicy(invitation.policy);
  const present = participants.filter(({ trustee }) => trustee);
  const listed = [...present, ...absent].map(({ trustee }) => trustee);
  require(present.length && areDistinct(trustees.map(({ id }) => id)));
  require(listed.length === trustees.length && trustees.every(({ id }) => listed.includes(id)));
  require(present.every(({ trustee, name }) => trustees.some((member) => member.id === trustee && member.name === name)));
  require(areNamesDistinct(participants, trustees));
  require(areDistinct(absent.flatMap((keys) => [keys.box_key, keys.signing_key])));
  for (const { trustee, box_key, signing_key, signature } of absent) {
    require(isEncryptionKey(readBase64url(box_key)));
    require(await verifySignature(readBase64url(signing_key), absenceStatement(trustee), readBase64url(signature)));
  }
  require(invitation.batch <= 3 * SEARCH_SIZES[invitation.bits].expected);
  require(invitation.mode === "TEST" || invitation.parameters !== "toy-512");
  ensure(invitation.mode === "TEST" || invitation.acceptsUnreviewed, "DKG-9", "no-consent");
  return invitation;
}
