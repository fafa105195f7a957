// SPDX-License-Identifier: GPL-3.0-or-later
// Hours: those of the server, told by the clock of the election.

const { zone, zoneWords, here, now: served } = document.body.dataset;
const french = document.documentElement.lang === "fr";
const format = { weekday: "long", year: "numeric", month: "long", day: "numeric", hour: "2-digit", minute: "2-digit" };

const formats = new Map(); // each takes a slow phone long to make

/** Return the format of a zone; by default, of the device's. */
export function formatIn(timeZone) {
  if (!formats.has(timeZone)) formats.set(timeZone, new Intl.DateTimeFormat(french ? "fr-FR" : "en-GB", { ...format, timeZone }));
  return formats.get(timeZone);
}

/** Write a time as `hours.py` does. */
function tell(time, timeZone) {
  const parts = formatIn(timeZone).formatToParts(time);
  const { weekday, day, month, year, hour, minute } = Object.fromEntries(parts.map((one) => [one.type, one.value]));
  const clock = french ? `à ${+hour}\u00a0h${+minute ? `\u00a0${minute}` : ""}` : `at ${hour}:${minute}`;
  return `${weekday} ${day}${french && day === "1" ? "er" : ""}\u00a0${month} ${year} ${clock}`;
}

const clocks = () => [Date.now(), performance.now()]; // of the device: one may be set, the other one stops while it sleeps
const begun = clocks();

/** Return the server's time; a saved page has none but the device's. */
export const now = () =>
  new Date(served ? 1000 * served + Math.max(...clocks().map((clock, i) => clock - begun[i])) : Date.now());

/** Return the zone in words, and the reader's own hour where it is another one. */
export function zoneNote(time) {
  const differs = tell(time) !== tell(time, zone);
  return ` (${zoneWords}${differs ? `${french ? "\u202f" : ""}; ${tell(time)} ${here}` : ""})`;
}

/** Write a time as the other pages do. */
export const written = (time) => tell(time, zone) + zoneNote(time);
