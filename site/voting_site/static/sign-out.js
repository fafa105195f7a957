// SPDX-License-Identifier: GPL-3.0-or-later
// What every page of the site does about the session: it signs out after some minutes without anybody, and leaves nothing behind.

import { IdleTimer } from "./session.js";

const { body } = document;
const find = (selector) => document.querySelector(selector);
const kiosk = body.classList.contains("kiosk");
const kept = kiosk ? sessionStorage : localStorage;
// Each vote has its own session and its own entries in the storage. An officer's session is the root's.
const { sessionPath } = body.dataset;
const prefix = sessionPath === "/" ? "" : sessionPath;
// The page after a sign-out says which ballots were cast. Whoever signs in next, in any tab, has no business with that.
addEventListener("storage", ({ key, newValue }) => {
  if (key === `${prefix}active` && newValue && !newValue.startsWith("ended ")) find("#at-sign-out")?.remove();
});
for (const link of document.querySelectorAll("a[data-reference]")) link.hash = location.hash; // from a QR code
if (kiosk) {
  for (const form of document.forms) {
    form.autocomplete = "off";
    if (form.action.endsWith("/sign-out/"))
      form.addEventListener("submit", () => addEventListener("pagehide", () => sessionStorage.clear()));
  }
  addEventListener("pagehide", () => body.remove()); // the next voter may click «back»
  addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
}

const keeps = () => "keep" in body.dataset; // see page.js
const session = 1000 * body.dataset.session;

// A voter's key and the tab's receipts do not outlast their session (see kept.js).
if (!body.dataset.session)
  for (const name of Object.keys(sessionStorage)) if (/^evote:(credential$|receipt:)/.test(name)) sessionStorage.removeItem(name);

if (session) stayOrLeave();

/** Sign out once nobody has done anything for a while. Programs, scrolling and reloading are nobody. */
function stayOrLeave() {
  const button = find("#sign-out");
  const signedOut = () => dispatchEvent(new Event("signedout")); // see vote.js
  // The network may be down, so the next request that arrives ends the session: see session_middleware.py.
  const noteSignOut = () => (document.cookie = `signed-out-${body.dataset.who}=1; path=/; max-age=${body.dataset.session}; samesite=lax`);
  const reloaded = performance.getEntriesByType("navigation")[0]?.type === "reload";
  const timer = new IdleTimer({ who: body.dataset.who, length: session, reloaded, prefix }, kept, {
    isHeld: () => keeps() && !find("#receipt:not([hidden])"), // a receipt leaves with its voter
    warn: (soon) => find(".leaving")?.toggleAttribute("hidden", !soon),
    keepAlive: () => fetch(sessionPath).catch(() => {}),
    signOut() {
      signedOut();
      button.name = "idle"; // nobody asked for it
      button.click();
    },
    signOutInPlace() {
      const fields = new FormData(button.form);
      fields.set("idle", "");
      return fetch(button.form.action, { method: "POST", body: fields }).finally(noteSignOut);
    },
    signedOut() { // what cannot be had again stays on the page: not who was there, nor their choice
      body.classList.add("left");
      for (const one of document.querySelectorAll(".named, .chosen > *, [name=page_voter]")) one.remove();
      signedOut();
    },
    leave(idle) {
      signedOut();
      location.replace(sessionPath + (kiosk ? "" : idle ? "signed-out/?idle" : "?left"));
    },
  });
  addEventListener("submit", ({ target }) => target.action === button.form.action && timer.asked());
  addEventListener("pagehide", () => timer.left() && noteSignOut());
  for (const event of ["pointerdown", "click", "keydown", "wheel", "input"])
    addEventListener(event, ({ isTrusted }) => isTrusted && timer.renew());
  addEventListener("news", () => timer.news());
  setInterval(() => timer.look(), 1000);
}
