// SPDX-License-Identifier: Apache-2.0
// Keeps a page's French catalogue in order, and compares it with the texts of the page's sources.

const STRING = String.raw`"(?:[^"\\\n]|\\.)*"`;
const ENTRY = new RegExp(`^  (${STRING}): (${STRING}),$`);
const CALL = new RegExp(String.raw`(?<![\w.$])t\(\s*(?:(${STRING})\s*[,)])?`, "g");

const placeholders = (text) => [...new Set(text.match(/\{\w+\}/g))].sort().join();

/** Split a catalogue into its opening, the lines of its entries, and its end. */
function split(catalogue) {
  const [, opening, entries, end] = catalogue.match(/^(.*?export default \{\n)(.*)(\};\n)$/s);
  return { opening, lines: entries.split("\n").filter(Boolean), end };
}

/** Sort the entries, so that two people who add texts seldom touch the same place. */
export function sortCatalogue(catalogue) {
  const { opening, lines, end } = split(catalogue);
  return opening + [...new Set(lines)].sort().map((line) => `${line}\n`).join("") + end;
}

/** Return one sentence for each fault. `sources` maps the names of the files that call `t` to their text. */
export function catalogueFaults(catalogue, sources) {
  const faults = [];
  const translations = new Map();
  for (const line of split(catalogue).lines) {
    const [english, french] = line.match(ENTRY)?.slice(1).map((literal) => JSON.parse(literal)) ?? [];
    if (!english || !french) faults.push(`Not of the form "English": "French", on one line: ${line}`);
    else if (translations.has(english)) faults.push(`Translated twice: ${english}`);
    else if (placeholders(english) !== placeholders(french)) faults.push(`The placeholders differ: ${english}`);
    if (english) translations.set(english, french);
  }
  const used = new Set();
  for (const [name, source] of Object.entries(sources)) {
    for (const [, literal] of source.matchAll(CALL)) {
      if (literal) used.add(JSON.parse(literal));
      else faults.push(`${name} calls t with something other than one string in double quotes.`);
    }
  }
  for (const english of used) if (!translations.has(english)) faults.push(`No translation: ${JSON.stringify(english)}`);
  for (const english of translations.keys()) if (!used.has(english)) faults.push(`Unused: ${JSON.stringify(english)}`);
  return faults;
}
