// SPDX-License-Identifier: Apache-2.0
// Reading CSV (RFC 4180), with any line endings.

/**
 * Return the rows of a table; undefined if a quotation mark is misplaced or never closed.
 *
 * @param {string} text
 * @param {string} separator One character.
 */
export function readCsv(text, separator) {
  /** @type {string[][]} */
  const rows = [];
  /** @type {string[]} */
  let row = [];
  for (let at = 0; at < text.length || row.length > 0; ) {
    let end = at;
    if (text[at] === '"') {
      do end = text.indexOf('"', end + 1) + 1;
      while (end > 0 && text[end] === '"');
      if (end === 0) return undefined;
      row.push(text.slice(at + 1, end - 1).replaceAll('""', '"'));
    } else {
      while (end < text.length && text[end] !== separator && text[end] !== "\n" && text[end] !== "\r") end++;
      row.push(text.slice(at, end));
    }
    at = end + (text.startsWith("\r\n", end) ? 2 : 1);
    if (text[end] === separator) continue;
    if (end < text.length && text[end] !== "\n" && text[end] !== "\r") return undefined;
    rows.push(row);
    row = [];
  }
  return rows;
}
