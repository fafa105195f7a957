// SPDX-License-Identifier: Apache-2.0
// Reading the roll file that the bureau keeps (BOX-1, docs/files.md), in CSV only, to compare it with the sealed roll.

import { readCsv } from "./csv.js";
import { Unchecked } from "./outcomes.js";

/** @typedef {{ voter: string, name: string, contest: string, section: string, weight: number }} RollLine */

const MAX_ROLL_BYTES = 256 << 20;
const HEADER_ROWS = 100;
/** The headings of each column, as `plainWords` gives them; a later one wins. */
const HEADINGS = {
  voter: ["voter", "id", "n electeur", "numero d electeur", "n adherent", "numero d adherent", "identifiant", "matricule", "voter id"],
  name: ["last name", "full name", "nom complet", "nom et prenom", "nom", "name"],
  firstName: ["prenom", "prenoms", "first name"],
  contests: ["contest", "scrutin", "scrutins", "contests"],
  section: ["section"],
  weight: ["poids", "weight"],
};

/** Return the words of a text, without accents or capitals. @param {string} text */
export const plainWords = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];

/** @param {string} cell */
const identifierOf = (cell) => (/^[a-z0-9-]+$/.test(cell.trim()) ? cell.trim() : plainWords(cell).join("-"));

/** Undo what spreadsheets do to a cell. @param {string} cell */
function tidy(cell) {
  const text = cell.normalize("NFC").replace(/[\u00ad\u061c\u200b\u200e\u200f\u202a-\u202d\u2060\u2066-\u2069\ufeff]/g, "").replace(/\s+/g, " ").trim();
  return /^(n\/[acd]|null|nan|\\n|[-?])$/i.test(text) ? "" : text.replace(/^="(.*)"$/, "$1").replace(/^'/, "");
}

/** Read text in the encodings that spreadsheets write. @param {Uint8Array} bytes */
export function decodeTable(bytes) {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder("utf-16le").decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder("utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/** Return the index of each column, or −1. @param {string[]} row */
function columnsOf(row) {
  const headings = row.map((cell) => plainWords(cell).join(" "));
  const indexOf = (/** @type {string[]} */ names) => names.reduce((found, name) => (headings.includes(name) ? headings.indexOf(name) : found), -1);
  return Object.fromEntries(Object.entries(HEADINGS).map(([column, names]) => [column, indexOf(names)]));
}

/** @param {string[]} row */
const isHeader = (row) => columnsOf(row).voter >= 0 && columnsOf(row).name >= 0;

/**
 * Return one line for each voter and contest. Contests and sections are not checked here: an unknown one matches nothing.
 *
 * @param {Pick<import("../../src/kinds.js").Manifest, "contests">} manifest
 * @param {Uint8Array} bytes
 * @returns {RollLine[]}
 * @throws {Unchecked} The file is not such a table, which says nothing about the sealed roll.
 */
export function readRollFile({ contests }, bytes) {
  const text = bytes.length <= MAX_ROLL_BYTES ? decodeTable(bytes) : "";
  for (const separator of ",;\t|") {
    const rows = readCsv(text, separator) ?? [];
    const header = rows.slice(0, HEADER_ROWS).findIndex(isHeader);
    if (header < 0) continue;
    const columns = columnsOf(rows[header]);
    if (columns.contests < 0 && contests.length > 1) break;
    return rows.flatMap((row, i) => {
      if (i <= header || row.every((cell) => !tidy(cell)) || row.join() === rows[header].join()) return [];
      const cells = Object.fromEntries(Object.entries(columns).map(([column, index]) => [column, tidy(row[index] ?? "")]));
      return linesOf(contests, cells, String(i + 1));
    });
  }
  throw new Unchecked("roll-format");
}

/** @param {import("../../src/kinds.js").Contest[]} contests @param {Record<string, string>} cells @param {string} row Its number. */
function linesOf(contests, cells, row) {
  const items = (cells.contests || contests[0].id).split(/;|,(?![0-9])/).filter((item) => item.trim());
  return items.map((item) => {
    const [written, ownSection = "", ownWeight = "", ...rest] = item.split(":").map((part) => part.trim());
    const weight = (ownWeight || cells.weight || "1").replaceAll(" ", "").replace(/[.,]0{1,2}$/, "");
    if (!cells.voter || rest.length > 0 || !/^[0-9]{1,7}$/.test(weight)) throw new Unchecked("roll-format", row);
    const contest = identifierOf(written);
    const sections = contests.find(({ id }) => id === contest)?.sections ?? [];
    const section = identifierOf(ownSection || (sections.length === 1 ? sections[0].id : cells.section));
    return { voter: cells.voter, name: `${cells.firstName} ${cells.name}`.trim(), contest, section, weight: Number(weight) };
  });
}
