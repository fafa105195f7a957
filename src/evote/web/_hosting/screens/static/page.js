// SPDX-License-Identifier: GPL-3.0-or-later
// What every page does: hours, text size, countdown, and the warning before it is left.

import { now, zoneNote } from "./time.js";

const { body } = document;
const find = (selector) => document.querySelector(selector);
const kiosk = body.classList.contains("kiosk");
const kept = kiosk ? sessionStorage : localStorage;

// What cannot be had again, as a ballot without its receipt, has data-keep on <body>: such a page is not left unasked.
const keeps = () => "keep" in body.dataset;
addEventListener("beforeunload", (event) => {
  if (!keeps()) return;
  event.preventDefault();
  event.returnValue = true; // for browsers before 2023
});

// The event «news» says that there is something new to read: it has as long as a page that was just opened.
const session = 1000 * body.dataset.session;
let news = 0;
addEventListener("news", () => (news = Date.now()));

for (const time of document.querySelectorAll("time[datetime]")) time.lastChild.data = zoneNote(new Date(time.dateTime));

// Without this the form reloads the page, which a choice would not outlive.
find(".text-size").addEventListener("click", (event) => {
  const pressed = event.target.closest("button");
  if (!pressed) return;
  event.preventDefault();
  document.documentElement.dataset.text = pressed.value;
  document.cookie = `text=${pressed.value}; path=${body.dataset.cookiePath ?? "/"}; samesite=lax`;
  for (const one of pressed.form.elements) one.setAttribute("aria-pressed", one === pressed);
});

// A choice that was carried over for a ballot page (see vote.js), though the site has answered with another.
if (!find("#choice")) sessionStorage.removeItem("evote:draft");

// A ballot was sent from this browser, and its receipt never came or is not saved (see kept.js).
for (const one of document.querySelectorAll(".unreceived")) one.hidden = !kept.getItem(one.dataset.place);

// A page that is true until an hour is asked for again then.
const [until] = [...document.querySelectorAll("[data-until]")]
  .filter(({ dataset }) => dataset.until)
  .sort((one, other) => one.dataset.until - other.dataset.until);
if (until) {
  const countdown = find(".countdown");
  const plural = countdown && new Intl.PluralRules(document.documentElement.lang);
  const tick = () => {
    const left = Math.max(0, Math.ceil(until.dataset.until - now() / 1000));
    const minutes = Math.ceil(left / 60);
    for (const [i, part] of [Math.floor(minutes / 1440), Math.floor(minutes / 60) % 24, minutes % 60].entries()) {
      const unit = countdown?.children[i];
      if (!unit || unit.firstChild?.textContent === `${part}`) continue;
      const figure = Object.assign(document.createElement("strong"), { textContent: part });
      unit.replaceChildren(figure, ` ${unit.dataset[plural.select(part)]}`);
    }
    if (left > 0) return;
    clearInterval(timer);
    const again = () => {
      if (body.classList.contains("left") || !until.isConnected || keeps()) return;
      if (Date.now() - news < session) setTimeout(again, 1000);
      else location.reload();
    };
    setTimeout(again, 5000 + 25000 * Math.random()); // not everybody in the same second
  };
  if (countdown) countdown.hidden = false;
  const timer = setInterval(tick, 1000);
  tick();
}
