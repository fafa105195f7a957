// SPDX-License-Identifier: GPL-3.0-or-later
// The set-up page proposes the browser's time zone.

/** Return the browser's name for a zone, by default its own. It may be an older one, such as Asia/Calcutta. */
function browserName(timeZone) {
  try {
    return new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
  } catch {
    return null; // the zone is newer than the browser
  }
}

const menu = document.querySelector("select[name=zone]");
const offered = [...menu.options].map((option) => option.value);
const own = browserName();
const proposed = offered.includes(own) ? own : offered.find((zone) => browserName(zone) === own);
// A browser that hides its zone says UTC.
if (proposed && proposed !== "UTC" && menu.selectedOptions[0].defaultSelected) menu.value = proposed;
