// SPDX-License-Identifier: GPL-3.0-or-later
// What every page does: it follows its voter and the vote, tells hours, changes the text size, and warns before it is left.

import { noteZones } from "./vote-state.js"; // and with it page-life.js

const { body } = document;
const find = (selector) => document.querySelector(selector);
const kiosk = body.classList.contains("kiosk");

// What cannot be had again, as a ballot without its receipt, has data-keep on <body>: such a page is not left unasked.
addEventListener("beforeunload", (event) => {
  if (!("keep" in body.dataset)) return;
  event.preventDefault();
  event.returnValue = true; // for browsers before 2023
});

noteZones(document);

for (const link of document.querySelectorAll("a[data-reference]")) link.hash = location.hash; // from a QR code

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
for (const one of document.querySelectorAll(".unreceived")) one.hidden = !(kiosk ? sessionStorage : localStorage).getItem(one.dataset.place);
