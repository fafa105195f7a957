// SPDX-License-Identifier: GPL-3.0-or-later
// Hours: those of the server, told by the clock of the election.

const { zone, zoneWords, here, days, months, pattern, offset, now: served } = /** @type {Record<string, string>} */ (document.body.dataset);
const french = document.documentElement.lang === "fr";
const DAY = 86_400_000;

/** Return by how many milliseconds the election's clock is ahead of UTC. `Intl` holds up a slow phone: the server says it for today. @param {Date} time */
function offsetAt(time) {
  if (offset && Math.abs(+time - 1000 * +served) < DAY) return 1000 * +offset;
  const [there, utc] = [zone, "UTC"].map((timeZone) => time.toLocaleString("sv", { timeZone }).replace(" ", "T"));
  return Date.parse(`${there}Z`) - Date.parse(`${utc}Z`);
}

/** Write a time as `time_formatting.py` does. @param {Date} time @param {number} ahead */
function tell(time, ahead) {
  const local = new Date(+time + ahead);
  const [day, hour, minute] = [local.getUTCDate(), local.getUTCHours(), local.getUTCMinutes()];
  const two = (/** @type {number} */ number) => `${number}`.padStart(2, "0");
  const clock = french ? `${hour}\u00a0h${minute ? `\u00a0${two(minute)}` : ""}` : `${two(hour)}:${two(minute)}`;
  const [weekday, month] = [days.split(",")[(local.getUTCDay() + 6) % 7], months.split(",")[local.getUTCMonth()]];
  const parts = [weekday, french && day === 1 ? "1er" : day, month, local.getUTCFullYear(), clock];
  return pattern.replace(/\$(\d)/g, (_, place) => `${parts[place]}`);
}

const clocks = () => [Date.now(), performance.now()]; // of the device: one may be set, the other one stops while it sleeps
const begun = clocks();

/** Return the server's time; a saved page has none but the device's. */
export const now = () =>
  new Date(served ? 1000 * +served + Math.max(...clocks().map((clock, i) => clock - begun[i])) : Date.now());

/** Return the zone in words, and the reader's own hour where it is another one. @param {Date} time */
export function zoneNote(time) {
  const own = -60_000 * time.getTimezoneOffset();
  return ` (${zoneWords}${own === offsetAt(time) ? "" : `${french ? "\u202f" : ""}; ${tell(time, own)} ${here}`})`;
}

/** Write a time as the other pages do. @param {Date} time */
export const written = (time) => tell(time, offsetAt(time)) + zoneNote(time);
