// SPDX-License-Identifier: GPL-3.0-or-later
// On the desk and in the office: a form that was sent, or a link with `data-slow`, says so until its answer comes, and
// cannot be used again meanwhile. A page's `data-progress-from` names an address that tells which share is done.

const COOKIE = "awaiting-download"; // a download leaves the page in place, so the site deletes this with it
const SHOWN_AFTER = 500;
const pause = (milliseconds) => new Promise((go) => setTimeout(go, milliseconds));
const hasCookie = () => document.cookie.split("; ").includes(`${COOKIE}=1`);
let pending = null;

function end() {
  if (!pending) return;
  pending.notice.remove();
  for (const control of pending.controls) control.removeAttribute("aria-disabled");
  document.cookie = `${COOKIE}=; path=/; max-age=0`;
  pending = null;
}

/** Mark a form or a link as busy, and put a notice after `pressed`. */
async function begin(source, pressed) {
  end();
  const controls = source.matches("form") ? [...source.querySelectorAll("button:not([type=button])")] : [source];
  // A screen reader announces only what is put into a status that is already on the page.
  const [notice, bar] = [document.createElement("p"), document.createElement("progress")];
  notice.setAttribute("role", "status");
  notice.dataset.working = "";
  const row = pressed.closest("p, .buttons, .inline-list");
  if (row) row.after(notice);
  else (pressed.closest("form") ?? pressed.parentElement).append(notice);
  const own = (pending = { source, controls, notice });
  for (const control of controls) control.setAttribute("aria-disabled", "true"); // `disabled` would lose the focus
  document.cookie = `${COOKIE}=1; path=/; samesite=lax`;
  const [isWatched, page] = [hasCookie(), source.matches("form") && document.querySelector("[data-progress-from]")];
  for (let turn = 0; ; turn += 1) {
    await pause(SHOWN_AFTER / 5);
    if (pending !== own) return;
    if (isWatched && !hasCookie()) return end();
    if (turn % 100 === 99) dispatchEvent(new Event("news")); // whoever waits for an answer is there: see page-life.js
    if (turn === 4) {
      const text = (page && page.dataset.progressText) || document.querySelector("meta[name=working]").content;
      bar.setAttribute("aria-label", text);
      notice.className = "notice";
      notice.append(text, bar);
      notice.scrollIntoView({ block: "nearest" });
    }
    if (page && turn % 10 === 9) {
      const done = await fetch(page.dataset.progressFrom).then((answer) => answer.json()).catch(() => null);
      if (done) bar.value = done;
      else bar.removeAttribute("value");
    }
  }
}

function refuseRepeat(event, source) {
  if (!source || source !== pending?.source) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}

const slowLink = ({ target }) => target.closest("a[data-slow]");
addEventListener("submit", (event) => refuseRepeat(event, event.target), { capture: true });
addEventListener("click", (event) => refuseRepeat(event, slowLink(event)), { capture: true });

addEventListener("submit", (event) => {
  const form = event.target;
  if (event.defaultPrevented || form.getAttribute("target") || event.submitter?.formTarget) return;
  begin(form, event.submitter ?? form.lastElementChild);
  setTimeout(() => event.defaultPrevented && end()); // a later listener sends it by itself
});
addEventListener("click", (event) => {
  const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
  if (slowLink(event) && !event.defaultPrevented && !opensElsewhere) begin(slowLink(event), slowLink(event));
});

// The page stays although no answer will come: Back, Escape, or the question about unsaved changes.
addEventListener("pagehide", end);
addEventListener("keydown", ({ key }) => key === "Escape" && end());
addEventListener("beforeunload", (event) => setTimeout(() => event.defaultPrevented && end()));
