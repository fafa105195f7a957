// SPDX-License-Identifier: GPL-3.0-or-later
// Signing in: a personal link fills in the voter ID, two clicks send a form once, and the page says what became of a code.

const TWO_CLICKS = 3000;
const ASKED_AFTER = [2, 5, 10, 15, 25, 40, 70, 120, 240, 480, 860];

for (const form of document.querySelectorAll("main form:not(.passkey)")) {
  let sent = -Infinity;
  form.addEventListener("submit", (event) => {
    if (performance.now() - sent < TWO_CLICKS) event.preventDefault();
    else sent = performance.now();
  });
}

function followPersonalLink() {
  const identifier = new URLSearchParams(location.hash.slice(1)).get("id");
  const field = document.querySelector("[name=identifier]");
  if (!identifier || !field) return;
  field.value = identifier;
  (field.form.number ?? field.form.querySelector("button")).focus();
  history.replaceState(null, "", location.pathname + location.search); // others may use this browser
}
followPersonalLink();
addEventListener("hashchange", followPersonalLink);

const news = document.querySelector("#news");
for (const seconds of news ? ASKED_AFTER : []) {
  setTimeout(async () => {
    const page = await fetch("?news").then((answer) => answer.text(), () => "");
    const told = new DOMParser().parseFromString(page, "text/html").querySelector("#news");
    if (told && told.textContent !== news.textContent) news.replaceChildren(...told.childNodes);
  }, 1000 * seconds);
}
