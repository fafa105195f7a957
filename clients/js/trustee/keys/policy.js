// SPDX-License-Identifier: Apache-2.0
// The rules on the key policy and on people's names.

import { ensure } from "./errors.js";
import { range } from "./numbers.js";

/**
 * @typedef {{index: number, id: string, name: string, role: string}} Member
 * @typedef {{id: string, threshold: number, members: Member[]}} Group
 * @typedef {{groups: Group[], shape_rules?: string[], accept_disjoint_quorums?: boolean}} Policy
 * @typedef {{mode: string, parameters: string, policy: Policy}} KeyPlan A manifest or an invitation.
 */

/** Return the number of key shares of a group; a substitute holds their delegate's. @param {Pick<Group, "members">} group */
export const sizeOf = (group) => new Set(group.members.map((member) => member.index)).size;

/** @param {unknown[]} values */
export const areDistinct = (values) => new Set(values).size === values.length;

/**
 * Map texts to one form exactly if Unicode's full case folding does, which JavaScript lacks.
 *
 * Going character by character avoids the rule on a final sigma. Folding leaves the dotless i alone.
 *
 * @param {string} text
 */
export const foldCase = (text) =>
  Array.from(text, (letter) => (letter === "\u0131" ? letter : letter.toLowerCase().toUpperCase().toLowerCase())).join("");

/**
 * Tell whether participants of a key generation have distinct names, and no observer has a trustee's (DKG-1, DKG-9).
 *
 * @param {{name: string, trustee: string}[]} participants
 * @param {{name: string}[]} trustees Present or absent.
 */
export const areNamesDistinct = (participants, trustees) =>
  areDistinct(participants.map(({ name }) => foldCase(name))) &&
  participants.every(({ name, trustee }) => trustee || trustees.every((other) => other.name !== name));

/** Tell whether trustees reach the threshold of every group (RES-3). @param {Group[]} groups @param {string[]} ids */
export const isQuorum = (groups, ids) =>
  groups.every(({ members, threshold }) => sizeOf({ members: members.filter(({ id }) => ids.includes(id)) }) >= threshold);

/** Tell whether a group's indices run from 1, each with one full holder, and reach its threshold. @param {Group} group */
export function isWellFormed(group) {
  const holders = group.members.filter(({ role }) => role !== "substitute").map(({ index }) => index);
  const size = sizeOf(group);
  return group.threshold <= size && holders.length === size && range(size, 1).every((index) => holders.includes(index));
}

/**
 * Check a key policy's groups, the composition that it requires, and the overlap of its quorums.
 *
 * Spec: MAN-7 to MAN-9
 *
 * @param {Policy} policy Of the right shape.
 * @throws {import("../../src/errors.js").Refused}
 */
export function verifyPolicy(policy) {
  for (const group of policy.groups) ensure(isWellFormed(group), "MAN-7", "invalid", group.id);
  const holds = shapeRules(policy.groups);
  for (const rule of policy.shape_rules ?? []) ensure(holds[rule], "MAN-8", "invalid", rule);
  ensure(!hasDisjointQuorums(policy) || policy.accept_disjoint_quorums, "MAN-9", "invalid", "policy");
}

/** Tell whether two quorums can have no key share in common (MAN-9). @param {Pick<Policy, "groups">} policy */
export const hasDisjointQuorums = ({ groups }) => groups.every((group) => 2 * group.threshold <= sizeOf(group));

/** Tell whether each rule of MAN-8 holds. @param {Group[]} groups @returns {Record<string, boolean>} */
function shapeRules(groups) {
  const everybody = groups.flatMap((group) => group.members);
  const people = everybody.map(personOf);
  const having = (/** @type {string} */ role) => people.filter((_, i) => everybody[i].role === role);
  const countsOnce = (/** @type {Group} */ { members }) =>
    new Set(members.map((member) => `${member.index} ${personOf(member)}`)).size === new Set(members.map(personOf)).size;
  return {
    "president-holds": having("president").length > 0,
    "secretary-holds": having("secretary").some((person) => !having("president").includes(person)),
    "delegates-two-thirds": 3 * having("delegate").length >= 2 * (everybody.length - having("substitute").length),
    "two-at-most": people.every((person) => people.filter((other) => other === person).length <= 2),
    "one-in-a-quorum": groups.every((group) => group.threshold === 1 || countsOnce(group)),
    "no-technician": having("technician").length === 0,
  };
}

/**
 * Return a name without word order, case, accents and punctuation.
 *
 * MAN-8 defines this by Unicode 3.2, whose tables browsers lack. The two agree on Latin, Greek and Cyrillic names.
 *
 * @param {Member} member
 */
function personOf({ name }) {
  const letters = foldCase(name.normalize("NFKD")).replace(/[\u0300-\u036f]/g, "");
  return letters.match(/[\p{L}\p{N}]+/gu)?.sort().join(" ") ?? name;
}
