// SPDX-License-Identifier: GPL-3.0-or-later
// A form that an officer lost with their session is put back after the sign-in. It comes back whole, with any lines
// that were added and the revision that it showed, so a page loads this before any script that looks at its forms.

const notice = /** @type {HTMLTemplateElement} */ (document.querySelector("#unsent"));
const forms = [...document.forms].filter((form) => form.closest("main"));

/** @param {HTMLFormElement} form */
function formName(form) {
  const first = form.querySelector("input:not([type=hidden], [type=file], [type=password]), textarea, select");
  return first && `${new URL(form.getAttribute("action") ?? "", location.href).pathname} ${first.getAttribute("name")}`;
}

/**
 * Return a form's content with what was typed, but for passwords.
 *
 * @param {HTMLFormElement} form
 */
function asTyped(form) {
  const copy = /** @type {HTMLFormElement} */ (form.cloneNode(true));
  const chosen = [...form.querySelectorAll("option")].map(({ selected }) => selected); // a copy forgets these
  copy.querySelectorAll("option").forEach((option, at) => option.toggleAttribute("selected", chosen[at]));
  for (const area of copy.querySelectorAll("textarea")) area.textContent = area.value;
  for (const input of copy.querySelectorAll("input")) {
    if (input.type === "file" || input.type === "password") continue;
    input.setAttribute("value", input.value);
    input.toggleAttribute("checked", input.checked);
  }
  for (const shown of copy.querySelectorAll("[data-unsent]")) shown.remove();
  return copy.innerHTML;
}

/**
 * @param {string} entry
 * @param {EventTarget | null} form
 */
function keep(entry, form) {
  if (!(form instanceof HTMLFormElement && formName(form))) return;
  sessionStorage.setItem(entry, JSON.stringify({ name: formName(form), content: asTyped(form) }));
}

/**
 * Put back the form that is kept under this entry, if it is on this page.
 *
 * @param {string} entry
 */
function putBack(entry) {
  const kept = JSON.parse(sessionStorage.getItem(entry) ?? "null");
  const form = kept && forms.find((each) => formName(each) === kept.name);
  if (!form) return;
  sessionStorage.removeItem(entry);
  const token = form.elements.csrfmiddlewaretoken.value;
  form.innerHTML = kept.content; // the site's own markup, in which the browser has escaped what was typed
  form.elements.csrfmiddlewaretoken.value = token;
  form.prepend(notice.content.cloneNode(true));
  form.toggleAttribute("data-typed", true);
  if ("guarded" in form.dataset) form.dataset.guarded = "changed";
  form.closest("[data-live]")?.setAttribute("data-filled", "");
  for (const folded of document.querySelectorAll("details")) folded.open ||= folded.contains(form);
  form.querySelector("[data-unsent]").focus();
}

try {
  // Somebody else may sign in at this tab, and must find nothing that the last organiser typed.
  const { organiser = "" } = notice.dataset;
  if (organiser && sessionStorage.getItem("organiser") !== organiser) {
    sessionStorage.clear();
    sessionStorage.setItem("organiser", organiser);
  }
  document.querySelector("form[action$='/sign-out/']")?.addEventListener("submit", (event) => {
    if (/** @type {SubmitEvent} */ (event).submitter?.getAttribute("name") === "idle") return;
    sessionStorage.clear();
    for (const form of forms) form.removeAttribute("data-typed");
  });
  if (organiser) {
    // A form that is sent too late leads to the sign-in, and straight back.
    if (document.referrer.includes("/office/sign-in/")) putBack("sent");
    sessionStorage.removeItem("sent");
    document.querySelector("main")?.addEventListener("submit", ({ target }) => keep("sent", target), { capture: true });

    // An idle page of the office leaves by itself (see page-life.js), so its form waits until it is opened again.
    putBack("interrupted");
    for (const form of forms) form.addEventListener("input", () => form.toggleAttribute("data-typed", true));
    addEventListener("signedout", () => keep("interrupted", document.querySelector("main form[data-typed]")));
  }
} catch {
  // The browser allows no storage.
}
