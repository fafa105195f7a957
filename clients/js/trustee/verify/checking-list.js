// SPDX-License-Identifier: Apache-2.0
// The list of tracking codes that voters check before the count (CKP-4, CKP-5).
//
// The list has no free text. A voter's search finds a code that a tool would pass over, such as one with a soft hyphen in it, so a
// list passes only if a tool could have written it.

import { readHex } from "../../src/bytes.js";
import { shortCode } from "../../src/reference.js";
import { isDeadlineInWords } from "./deadline-in-words.js";
import { inTiles } from "./log.js";
import { NotDue } from "./outcomes.js";

/** @typedef {import("./index.js").ElectionFacts} ElectionFacts */

export const MAX_LIST_BYTES = 64 << 20;

/** These words are part of the format. They are not in the catalogue, where an edit would void lists that were sent. @type {Record<string, string[]>} */
const HEADINGS = {
  en: [
    "Tracking codes of the ballots in the closed box",
    "If your code is not here, tell two trustees before the deadline.",
    "",
    "Election: {id}",
    "Deadline: {local} ({utc})",
  ],
  fr: [
    "Codes de vérification des bulletins de l’urne close",
    "Si votre code n’y figure pas, prévenez deux détenteurs de la clé avant la date limite.",
    "",
    "Élection\u00a0: {id}",
    "Date limite\u00a0: {local} ({utc})",
  ],
};
/** @type {Record<string, string>} */
const FIELDS = { id: "[0-9a-f]{64}", local: "[^]{1,150}?", utc: "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ" };
/** Seconds by which a closing may be dated ahead of a trustee's clock (ACT-12). */
const MAX_CLOCK_SKEW = 300;

/** Only ASCII white space is ignored, so `trim` would not do. @param {string} text */
const withSingleSpaces = (text) => text.replace(/[ \t\n\v\f\r]+/g, " ").replace(/^ | $/g, "");

/** @param {number} seconds POSIX. */
const timestampOf = (seconds) => new Date(seconds * 1000).toISOString().replace(".000", "");

/** @param {ElectionFacts} election */
const periodOf = ({ manifest }) => 60 * (manifest.checking_minutes ?? 0);

/** @param {Pick<import("./record.js").VerifiedRecord, "election" | "log">} record A closing commits to all its ballots (ACT-10). */
export async function trackingCodes({ election, log }) {
  const codes = [];
  for (const leaves of inTiles([...(await log.ballotLeaves())])) codes.push(...(await Promise.all(leaves.map((leaf) => shortCode(election.id, readHex(leaf))))));
  return codes.sort();
}

/** Write a time as `2026-12-31 19:00 +01:00`. @param {number} seconds POSIX. @param {number} offset In minutes east of UTC. */
function inDigits(seconds, offset) {
  const [local, away] = [timestampOf(seconds + 60 * offset), timestampOf(60 * Math.abs(offset))];
  return `${local.slice(0, 10)} ${local.slice(11, 16)} ${offset < 0 ? "-" : "+"}${away.slice(11, 16)}`;
}

/**
 * Return a list in the election's first language. Its deadline is one period from now, or from the closing if that is dated later.
 *
 * @param {import("./index.js").Closed} closed
 * @param {number} now
 */
export async function writeList({ election, closing }, now) {
  const deadline = Math.max(Math.floor(now), closing.time) + periodOf(election);
  /** @type {Record<string, string>} */
  const values = { id: election.id, local: inDigits(deadline, -new Date(deadline * 1000).getTimezoneOffset()), utc: timestampOf(deadline) };
  const heading = HEADINGS[/** @type {any} */ (election.manifest).languages[0]].map((line) => line.replace(/\{(\w+)\}/g, (_, name) => values[name]));
  return { name: `tracking-codes-${election.id.slice(0, 8)}.txt`, text: [...heading, "", ...(await closing.trackingCodes()), ""].join("\n"), deadline };
}

/** Decode a list as an editor or a mail program may have saved it. @param {Uint8Array} bytes */
export function decodeList(bytes) {
  const mark = 256 * bytes[0] + bytes[1];
  if (mark === 0xfffe || mark === 0xfeff) return new TextDecoder(mark === 0xfffe ? "utf-16le" : "utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    // Windows-1252. A list has one character in which it differs from Latin-1.
    return new TextDecoder("latin1").decode(bytes).replaceAll("\x92", "’");
  }
}

/** @param {string} list Untrusted. */
function readHeading(list) {
  const text = withSingleSpaces(list.replace(/^\ufeff/, ""));
  for (const [language, lines] of Object.entries(HEADINGS)) {
    const words = withSingleSpaces(lines.join("\n")).replace(/[.()]/g, "\\$&");
    const heading = new RegExp(`^${words.replace(/\{(\w+)\}/g, (_, name) => `(?<${name}>${FIELDS[name]})`)}`).exec(text);
    if (!heading?.groups) continue;
    const { id, local, utc } = heading.groups;
    const deadline = Date.parse(utc) / 1000;
    // Browsers read 31 February as a day of March.
    if (Number.isNaN(deadline) || timestampOf(deadline) !== utc) break;
    const [, sign, hours, minutes] = / ([+-])(0\d|1[0-4]):([0-5]\d)$/.exec(local) ?? [];
    const isInDigits = Boolean(sign) && local === inDigits(deadline, (sign === "-" ? -1 : 1) * (60 * Number(hours) + Number(minutes)));
    if (isInDigits || isDeadlineInWords(local, deadline, language)) return { id, deadline, isInDigits, rest: text.slice(heading[0].length) };
  }
  throw new NotDue("CKP-5", "not-a-list");
}

/** Return the deadline that an untrusted list states. @param {string} text */
export const deadlineOfList = (text) => readHeading(text).deadline;

/**
 * Check a list as voters received it. A wrong one is no verdict on the server: it is replaced by a new one.
 *
 * @param {string} text Untrusted.
 * @param {Pick<import("./index.js").Closed, "election" | "closing">} closed
 * @param {number} now
 */
export async function verifyList(text, { election, closing }, now) {
  const { id, deadline, isInDigits, rest } = readHeading(text);
  if (id !== election.id) throw new NotDue("CKP-5", "list-of-another");
  if (rest !== (await closing.trackingCodes()).map((code) => ` ${code}`).join("")) throw new NotDue("CKP-5", "other-codes");
  if (election.manifest.mode === "TEST") return;
  // Tools that wrote the deadline in words counted from their own clock alone.
  const closed = isInDigits ? closing.time : closing.time - MAX_CLOCK_SKEW;
  if (deadline < Math.max(election.inForce.closes, closed) + periodOf(election)) throw new NotDue("CKP-5", "short-period");
  if (now < deadline) throw new NotDue("CKP-5", "checking", deadline);
}
