// SPDX-License-Identifier: Apache-2.0
// The local deadline of a voters' list, as the tools of release 9c32cdc2 wrote it: in words, with the zone's name (CKP-5).

/** @type {Record<string, string>} */
const MONTHS = {
  en: "January February March April May June July August September October November December",
  fr: "janvier février mars avril mai juin juillet août septembre octobre novembre décembre",
};
/** @type {Record<string, string>} */
const WEEKDAYS = {
  en: "Sunday Monday Tuesday Wednesday Thursday Friday Saturday",
  fr: "dimanche lundi mardi mercredi jeudi vendredi samedi",
};
const ABBREVIATION = /^([A-Za-z]{3,5}|[+-]\d\d(\d\d)?)$/;
const WORDS = "[A-Za-zÀ-ÿ’.&, -]{1,60}";
const NAME = new RegExp(`^\\(((GMT|UTC)([+\u2212-]\\d\\d:\\d\\d)?|${WORDS} [Tt]ime|(heure|temps) ${WORDS})\\)$`);
/** A browser's search ignores case and accents, and finds "ss" in "ß". */
const LIKE_A_CODE = /[A-Za-zÀ-ÿ]{4}-[A-Za-zÀ-ÿ]{4}-[A-Za-zÀ-ÿ]{4}|[A-Z]{4}|- | -|[ßæÆ]/;

/**
 * Return whether an untrusted text gives this moment in some time zone, with a zone's name that looks like no code.
 *
 * @param {string} local
 * @param {number} deadline In POSIX seconds.
 * @param {string} language
 */
export function isDeadlineInWords(local, deadline, language) {
  for (let minutes = -12 * 60; minutes <= 14 * 60; minutes += 15) {
    const { byPython, byPage } = wordings(new Date((deadline + 60 * minutes) * 1000), language);
    if (local.startsWith(byPython)) return ABBREVIATION.test(local.slice(byPython.length));
    const wording = byPage.find((one) => local.startsWith(one));
    if (wording) return NAME.test(local.slice(wording.length)) && !LIKE_A_CODE.test(local.slice(wording.length));
  }
  return false;
}

/** Return what stands before the zone in Python's list, and in the page's. Browsers differ by a comma. @param {Date} time Read as UTC. @param {string} language */
function wordings(time, language) {
  const [weekday, month] = [WEEKDAYS[language].split(" ")[time.getUTCDay()], MONTHS[language].split(" ")[time.getUTCMonth()]];
  const [hour, minute] = [time.getUTCHours(), time.getUTCMinutes()].map((part) => String(part).padStart(2, "0"));
  const [day, year] = [time.getUTCDate(), time.getUTCFullYear()];
  if (language === "en") {
    const date = `${day} ${month} ${year}`;
    return { byPython: `${date} ${hour}:${minute} `, byPage: [",", ""].map((comma) => `${weekday}${comma} ${date} at ${hour}:${minute} `) };
  }
  const date = `${day === 1 ? "1er" : day} ${month} ${year} à`;
  return { byPython: `${date} ${hour}\u00a0h\u00a0${minute} `, byPage: [`${weekday} ${date} ${Number(hour)}\u00a0h\u00a0${minute} `] };
}
