// SPDX-License-Identifier: GPL-3.0-or-later
// What every page does: hours, text size, countdown, and signing out after some minutes without anybody.

import { now, zoneNote } from "/static/site/time.js";

const { body } = document;
const find = (selector) => document.querySelector(selector);
const kiosk = body.classList.contains("kiosk");
const kept = kiosk ? sessionStorage : localStorage;
if (kiosk) {
  for (const form of document.forms) {
    form.autocomplete = "off";
    if (form.action.endsWith("/sign-out/"))
      form.addEventListener("submit", () => addEventListener("pagehide", () => sessionStorage.clear()));
  }
  addEventListener("pagehide", () => body.remove()); // the next voter may click «back»
  addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
}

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

// Without this the form reloads the page, which a ballot or a receipt would not outlive.
find(".text-size").addEventListener("click", (event) => {
  const pressed = event.target.closest("button");
  if (!pressed) return;
  event.preventDefault();
  document.documentElement.dataset.text = pressed.value;
  document.cookie = `text=${pressed.value}; path=/; samesite=lax`;
  for (const one of pressed.form.elements) one.setAttribute("aria-pressed", one === pressed);
});

// A ballot was sent from this browser, and its receipt never came (see kept.js).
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

if (session) stayOrLeave();

/** Sign out once nobody has done anything for a while, in any tab. Programs, scrolling and reloading are nobody. */
function stayOrLeave() {
  const notice = find(".leaving");
  const button = find("#sign-out");
  const { who } = body.dataset; // of this sign-in; it tells nobody's name
  const active = () => kept.setItem("active", `${who} ${Date.now()}`);
  const last = () => (kept.getItem("active") ?? "").split(" "); // nothing once another tab has signed out
  const ended = () => last()[0] === who && kept.removeItem("active");
  const reloaded = performance.getEntriesByType("navigation")[0]?.type === "reload";
  if (!reloaded || last()[0] !== who) active();
  let told = Date.now(); // the server, which counts requests alone
  let seen = 0; // what a page shows that has signed out
  let exit; // where such a page goes in the end
  let asked = 0; // to sign out, here: the answer erases the storage before the next page has come
  addEventListener("submit", ({ target }) => target.action === button.form.action && (asked = Date.now()));
  const renew = () => {
    seen = Date.now();
    if (!exit && last()[0] === who) active();
  };
  for (const event of ["pointerdown", "click", "keydown", "wheel", "input"])
    addEventListener(event, ({ isTrusted }) => isTrusted && renew());
  addEventListener("news", () => {
    if (keeps()) look(); // timers may have slept
    renew();
  });
  const timer = setInterval(look, 1000);

  function look() {
    const [latest, since] = last();
    const idle = Date.now() - since;
    const left = latest !== who; // perhaps somebody else has signed in
    if (!left && idle < 0) return active(); // the clock was set
    const over = Boolean(exit) || left || idle > session;
    if (notice) notice.hidden = over || idle < session - Math.min(60_000, session / 2);
    if (over) return keeps() ? stay(left) : leave(left);
    if (idle < session / 4 && Date.now() - told > session / 4) {
      told = Date.now();
      fetch("/");
    }
  }

  /** Sign out, and leave on the page what cannot be had again: not who was there, nor their choice. */
  function stay(left) {
    if (exit) return;
    exit = left ? "/?left" : kiosk ? "/" : "/signed-out/?idle";
    body.classList.add("left");
    const fields = new FormData(button.form);
    fields.set("idle", "");
    if (!left) fetch(button.form.action, { method: "POST", body: fields }).then(({ ok }) => ok && ended());
    for (const one of document.querySelectorAll(".named, .chosen > *")) one.remove();
  }

  function leave(left) {
    if (exit && Math.abs(Date.now() - seen) <= session) return;
    if (left && Math.abs(Date.now() - asked) < 30_000) return;
    clearInterval(timer);
    if (left) return location.replace(exit ?? "/?left");
    ended();
    button.name = "idle"; // nobody asked for it: ballots without a receipt stay
    button.click();
  }
}
