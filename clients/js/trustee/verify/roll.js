// SPDX-License-Identifier: Apache-2.0
// The bureau's list: whether it is the sealed roll with the closing's marks, and the bureau's own (ATT-7 to ATT-10, WGT-5).

import { base64url, hex, readBase64url, readHex, u64be, utf8 } from "../../src/bytes.js";
import { bytes, digest } from "../../src/documents.js";
import { framedDigest, leafHash } from "../../src/hashes.js";
import { rootOf } from "../../src/log.js";
import { readCsv } from "./csv.js";
import { mapBounded } from "./files.js";
import { total } from "./kinds.js";
import { inTiles } from "./log.js";
import { ensure } from "./outcomes.js";
import { plainWords, readRollFile } from "./roll-file.js";

/** @typedef {import("./roll-file.js").RollLine} RollLine */
/** @typedef {import("./kinds.js").Commitment} Commitment */

/**
 * A line of the list. `entry` (ATT-2) is in hexadecimal; `key` and `signature` are in base64url, or "" without voting codes.
 * `holder` is the id of whoever holds the voter's proxy, or ""; `lastName` is "" if unknown. Nothing sealed fixes them.
 *
 * @typedef {RollLine & { salt: string, voted: boolean, key: string, number: number, signature: string, holder: string, lastName: string, entry: string }} SealedLine
 */

const COLUMNS = ["voter_id", "name", "contest", "section", "weight", "minute", "salt"];
const CREDENTIAL_COLUMNS = ["key", "number", "signature"];
const SIGNATURE = bytes(64);
const MAX_VOTER_ID_LENGTH = 255;
const ESCAPE = /^'(?='* *[-=+@\t\r])/; // keeps a spreadsheet from running a cell
const DIFFERS = "list-differs";

/**
 * Check the bureau's list against the sealed roll (ATT-8) and, if given, against the bureau's own roll file (ATT-10).
 *
 * @param {import("../../src/kinds.js").Manifest} manifest Of a verified proposal.
 * @param {Uint8Array} list CSV, as in ATT-7. Untrusted.
 * @param {Uint8Array} [roll] CSV, as in BOX-1.
 * @returns {Promise<RollLine[]>} The lines of the list. Without `roll`, nothing has checked their names.
 */
export async function verifyRollList(manifest, list, roll) {
  const lines = await verifyList(manifest, list);
  if (roll) compareRolls(lines, readRollFile(manifest, roll));
  return lines.map(({ voter, name, contest, section, weight }) => ({ voter, name, contest, section, weight }));
}

/**
 * Check the bureau's list against the sealed roll (ATT-8) and, if given, against the closing (ATT-9).
 *
 * @param {import("../../src/kinds.js").Manifest} manifest
 * @param {Uint8Array} list Untrusted.
 * @param {{ id: Uint8Array, marks: Commitment[] }} [closing] The election id, and the verified closing's marks.
 * @returns {Promise<SealedLine[]>}
 */
export async function verifyList(manifest, list, closing) {
  const lines = readList(list, manifest);
  const unitOf = new Map(manifest.counting.units.flatMap((unit) => unit.sections.map((section) => [`${unit.contest} ${section}`, unit.id])));
  /** @type {Map<string | undefined, typeof lines>} */
  const members = new Map(manifest.roll.map(({ unit }) => [unit, []]));
  const seen = new Set();
  for (const line of lines) {
    const own = members.get(unitOf.get(`${line.contest} ${line.section}`));
    ensure(own && !seen.has(placeOf(line)), "ATT-8", line.voter, DIFFERS);
    seen.add(placeOf(line));
    own.push(line);
  }
  for (const commitment of manifest.roll) {
    const own = members.get(commitment.unit) ?? [];
    await mapLines(own, async (line) => (line.entry = hex(await entryOf(commitment.unit, line))));
    own.sort((one, other) => (one.entry < other.entry ? -1 : 1));
    await verifyCommitment("ATT-8", commitment, own, own.map(({ entry }) => readHex(entry)));
  }
  if (!closing) return lines;
  for (const commitment of closing.marks) {
    const own = members.get(commitment.unit) ?? [];
    const marks = await mapLines(own, (line) => markOf(closing.id, commitment.unit, line));
    await verifyCommitment("ATT-9", commitment, own.filter(({ voted }) => voted), marks);
  }
  return lines;
}

/** @param {RollLine} line */
const placeOf = ({ contest, voter }) => JSON.stringify([contest, voter]);

/** Spec: ATT-7, ELG-10. @param {Uint8Array} list @param {import("../../src/kinds.js").Manifest} manifest */
function readList(list, manifest) {
  let text = "";
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(list);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
  const [header, ...rows] = readCsv(text, ",") ?? [];
  const hasCodes = manifest.issuer !== undefined;
  const required = [...COLUMNS, ...(hasCodes ? CREDENTIAL_COLUMNS : [])];
  const hasHolders = manifest.paper && manifest.proxy_limit && header?.includes("holder");
  const hasLastNames = manifest.paper && header?.includes("last_name");
  const columns = [...required, ...(hasHolders ? ["holder"] : []), ...(hasLastNames ? ["last_name"] : [])];
  ensure(header?.length === columns.length && header.join() === columns.join(), "ATT-7", "", DIFFERS);
  return rows.map((cells, i) => {
    const row = cells.map((cell) => cell.replace(ESCAPE, ""));
    const [voter, name, contest, section, weight, minute, salt, key = "", number = "1", signature = ""] = row.slice(0, required.length);
    const holder = hasHolders ? row[required.length] : "";
    const lastName = hasLastNames ? row[row.length - 1] : "";
    const isValid = row.length === columns.length && voter && [...voter].length <= MAX_VOTER_ID_LENGTH && /^[0-9]{1,15}$/.test(weight);
    ensure(isValid && /^(\d{4}-\d\d-\d\dT\d\d:\d\dZ)?$/.test(minute) && digest(salt), "ATT-7", String(i + 2), DIFFERS);
    if (hasCodes) ensure(digest(key) && /^[1-9][0-9]{0,5}$/.test(number) && (minute ? SIGNATURE(signature) : !signature), "ATT-7", String(i + 2), DIFFERS);
    return { voter, name, contest, section, weight: Number(weight), salt, voted: minute !== "", key, number: Number(number), signature, holder, lastName, entry: "" };
  });
}

/** One tile at a time, so that a long roll does not block the page. @template R @param {SealedLine[]} lines @param {(line: SealedLine) => Promise<R>} compute */
const mapLines = async (lines, compute) => (await mapBounded(inTiles(lines), 1, (tile) => Promise.all(tile.map(compute)))).flat();

/** Spec: ATT-2, ELG-4. @param {string} unit @param {SealedLine} line */
const entryOf = (unit, { voter, section, weight, salt, key }) =>
  framedDigest("evote/v1/roll-entry", [utf8(unit), utf8(voter), utf8(section), u64be(weight), readBase64url(salt), ...(key ? [readBase64url(key)] : [])]);

/** Spec: ATT-3, ELG-10. @param {Uint8Array} election @param {string} unit @param {SealedLine} line */
const markOf = (election, unit, { voter, salt, voted, key, signature }) =>
  framedDigest("evote/v1/attendance", [election, utf8(unit), utf8(voter), readBase64url(salt), key ? readBase64url(signature) : Uint8Array.of(Number(voted))]);

/**
 * Spec: ATT-8, ATT-9, WGT-5
 *
 * @param {string} rule
 * @param {Commitment} commitment
 * @param {SealedLine[]} lines Those that it counts.
 * @param {Uint8Array[]} leaves One for each place of the unit.
 */
async function verifyCommitment(rule, { unit, voters, weight, weights = [], root }, lines, leaves) {
  ensure(lines.length === voters && total(lines.map((line) => line.weight)) === weight, rule, unit, DIFFERS);
  const byWeight = new Map();
  for (const line of lines) byWeight.set(line.weight, (byWeight.get(line.weight) ?? 0) + 1);
  ensure(weights.every((item) => byWeight.get(item.weight) === item.voters), "WGT-5", unit, DIFFERS);
  const roots = await mapBounded(inTiles(leaves), 1, async (tile) => rootOf(await Promise.all(tile.map(leafHash))));
  ensure(base64url(await rootOf(roots)) === root, rule, unit, DIFFERS);
}

/**
 * Names are compared by their words, whatever their order, accents and case. The subject is the first voter who differs.
 *
 * Spec: ATT-10
 *
 * @param {RollLine[]} sealed
 * @param {RollLine[]} own
 */
export function compareRolls(sealed, own) {
  const contentOf = (/** @type {RollLine} */ { name, section, weight }) => JSON.stringify([[...plainWords(name)].sort(), section, weight]);
  const left = new Map(sealed.map((line) => [placeOf(line), line]));
  for (const line of own) {
    const match = left.get(placeOf(line));
    ensure(match && contentOf(match) === contentOf(line), "ATT-10", line.voter, DIFFERS);
    left.delete(placeOf(line));
  }
  for (const { voter } of left.values()) ensure(false, "ATT-10", voter, DIFFERS);
}
