// SPDX-License-Identifier: GPL-3.0-or-later
// Signing in: a personal link fills in the voter ID, two clicks send a form once, and the page says what became of a code.

const TWO_CLICKS = 3000;
const MILLISECONDS_TO_KEEP_TYPED = 15 * 60 * 1000; // as long as a sign-in code works
const TO_CODE_PAGE = "evote:typed";
const TO_SIGN_IN_PAGE = "evote:typed-again";
const ASKED_AFTER = [2, 5, 10, 15, 25, 40, 70, 120, 240, 480, 860];

for (const form of document.querySelectorAll("main form:not(.passkey)")) {
  let sent = -Infinity;
  form.addEventListener("submit", (event) => {
    if (performance.now() - sent < TWO_CLICKS) event.preventDefault();
    else sent = performance.now();
  });
}

/** Take what the page before has left for this one. It leaves the storage at once, since others may use this browser. */
function takeTyped(key) {
  try {
    const typed = sessionStorage.getItem(key);
    sessionStorage.removeItem(key);
    return typed ?? "";
  } catch {
    return "";
  }
}

function leaveTyped(key, typed) {
  try {
    sessionStorage.setItem(key, typed);
  } catch {
    // without a storage, the voter types again
  }
}

/** Show a voter who asks for another code what they typed, which may be why none came. Not at a kiosk. */
function keepTypedFields() {
  const [forCode, forSignIn] = [takeTyped(TO_CODE_PAGE), takeTyped(TO_SIGN_IN_PAGE)];
  if (document.body.classList.contains("kiosk")) return;
  const kept = document.querySelector("[name=typed]"); // a field, so that it outlasts a wrong code
  if (kept) kept.value ||= forCode;
  // On the document, since the news of a code replace their link.
  document.addEventListener("click", ({ target, ctrlKey, metaKey, shiftKey }) => {
    if (ctrlKey || metaKey || shiftKey) return; // another tab would not take it
    if (target.closest("a.again")) leaveTyped(TO_SIGN_IN_PAGE, kept.value);
  });
  const form = document.querySelector("[name=identifier]")?.form;
  if (!form) return;
  const fields = [form.identifier, form.number].filter(Boolean);
  const typed = new URLSearchParams(forSignIn);
  if (Date.now() < Number(typed.get("until"))) for (const field of fields) field.value ||= typed.get(field.name) ?? "";
  form.addEventListener("submit", () => {
    const until = Date.now() + MILLISECONDS_TO_KEEP_TYPED;
    leaveTyped(TO_CODE_PAGE, new URLSearchParams([["until", until], ...fields.map(({ name, value }) => [name, value])]));
  });
}
keepTypedFields();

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
