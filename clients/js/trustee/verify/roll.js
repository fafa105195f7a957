// SPDX-License-Identifier: Apache-2.0
// The bureau's list: whether it is the sealed roll, and whether it is the bureau's own (ATT-7, ATT-8, ATT-10, WGT-5).

import { base64url, hex, readBase64url, readHex, u64be, utf8 } from "../../src/bytes.js";
import { digest } from "../../src/documents.js";
import { framedDigest, leafHash } from "../../src/hashes.js";
import { rootOf } from "../../src/log.js";
import { readCsv } from "./csv.js";
import { mapBounded } from "./files.js";
import { total } from "./kinds.js";
import { inTiles } from "./log.js";
import { ensure } from "./outcomes.js";
import { plainWords, readRollFile } from "./roll-file.js";

/** @typedef {import("./roll-file.js").RollLine} RollLine */

const COLUMNS = ["voter_id", "name", "contest", "section", "weight", "minute", "salt"];
const MAX_VOTER_ID_LENGTH = 100;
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
  const lines = readList(list);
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
  for (const commitment of manifest.roll) await verifyUnit(commitment, members.get(commitment.unit) ?? []);
  if (roll) compareRolls(lines, readRollFile(manifest, roll));
  return lines.map(({ salt: _, ...line }) => line);
}

/** @param {RollLine} line */
const placeOf = ({ contest, voter }) => JSON.stringify([contest, voter]);

/** Spec: ATT-7. @param {Uint8Array} bytes */
function readList(bytes) {
  let text = "";
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
  const [header, ...rows] = readCsv(text, ",") ?? [];
  ensure(header?.length === COLUMNS.length && header.join() === COLUMNS.join(), "ATT-7", "", DIFFERS);
  return rows.map((row, i) => {
    const [voter, name, contest, section, weight, minute, salt] = row;
    const isValid = row.length === COLUMNS.length && voter && [...voter].length <= MAX_VOTER_ID_LENGTH && /^[0-9]{1,15}$/.test(weight);
    ensure(isValid && /^(\d{4}-\d\d-\d\dT\d\d:\d\dZ)?$/.test(minute) && digest(salt), "ATT-7", String(i + 2), DIFFERS);
    return { voter, name, contest, section, weight: Number(weight), salt };
  });
}

/** Spec: ATT-2, ATT-8, WGT-5. @param {import("./kinds.js").Commitment} commitment @param {(RollLine & { salt: string })[]} lines */
async function verifyUnit({ unit, voters, weight, weights = [], root }, lines) {
  ensure(lines.length === voters && total(lines.map((line) => line.weight)) === weight, "ATT-8", unit, DIFFERS);
  const byWeight = new Map();
  for (const line of lines) byWeight.set(line.weight, (byWeight.get(line.weight) ?? 0) + 1);
  ensure(weights.every((item) => byWeight.get(item.weight) === item.voters), "WGT-5", unit, DIFFERS);
  // One tile at a time, so that a long roll does not block the page.
  const entryOf = async (/** @type {typeof lines[number]} */ line) =>
    hex(await framedDigest("evote/v1/roll-entry", [utf8(unit), utf8(line.voter), utf8(line.section), u64be(line.weight), readBase64url(line.salt)]));
  const entries = (await mapBounded(inTiles(lines), 1, (tile) => Promise.all(tile.map(entryOf)))).flat().sort();
  const roots = await mapBounded(inTiles(entries), 1, async (tile) => rootOf(await Promise.all(tile.map((entry) => leafHash(readHex(entry))))));
  ensure(base64url(await rootOf(roots)) === root, "ATT-8", unit, DIFFERS);
}

/**
 * Names are compared by their words, whatever their order, accents and case. The subject is the first voter who differs.
 *
 * Spec: ATT-10
 *
 * @param {RollLine[]} sealed
 * @param {RollLine[]} own
 */
function compareRolls(sealed, own) {
  const contentOf = (/** @type {RollLine} */ { name, section, weight }) => JSON.stringify([[...plainWords(name)].sort(), section, weight]);
  const left = new Map(sealed.map((line) => [placeOf(line), line]));
  for (const line of own) {
    const match = left.get(placeOf(line));
    ensure(match && contentOf(match) === contentOf(line), "ATT-10", line.voter, DIFFERS);
    left.delete(placeOf(line));
  }
  for (const { voter } of left.values()) ensure(false, "ATT-10", voter, DIFFERS);
}
