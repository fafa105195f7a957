// SPDX-License-Identifier: GPL-3.0-or-later
// Signing in: two clicks send a form once, and the page says what became of a code.

const TWO_CLICKS = 3000;
const ASKED_AFTER = [2, 5, 10, 15, 25, 40];

for (const form of document.querySelectorAll("main form:not(.passkey)")) {
  let sent = -Infinity;
  form.addEventListener("submit", (event) => {
    if (performance.now() - sent < TWO_CLICKS) event.preventDefault();
    else sent = performance.now();
  });
}

const news = document.querySelector("#news");
for (const seconds of news ? ASKED_AFTER : []) {
  setTimeout(async () => {
    const page = await fetch("").then((answer) => answer.text(), () => "");
    const told = new DOMParser().parseFromString(page, "text/html").querySelector("#news");
    if (told && told.textContent !== news.textContent) news.replaceChildren(...told.childNodes);
  }, 1000 * seconds);
}
