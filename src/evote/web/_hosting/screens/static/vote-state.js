// SPDX-License-Identifier: GPL-3.0-or-later
// Keeps a page true when the vote's state changes: it is told at the top at once, and the page is asked for again as
// soon as that loses nothing. See parts/vote-state.html.

import { ask } from "./page-life.js";
import { now, zoneNote } from "./time.js";

const { body } = document;
const shown = /** @type {HTMLElement | null} */ (document.querySelector("#vote-state"));
const countdown = /** @type {HTMLElement | null} */ (document.querySelector(".countdown"));
const atLoad = { ...shown?.dataset };

/** Tell each time's zone, and the reader's own hour. @param {ParentNode} within */
export function noteZones(within) {
  for (const time of /** @type {NodeListOf<HTMLTimeElement>} */ (within.querySelectorAll("time[datetime]")))
    /** @type {Text} */ (time.lastChild).data = zoneNote(new Date(time.dateTime));
}

let news = -Infinity;
addEventListener("news", () => (news = Date.now()));
/** The form in which somebody has chosen or typed. @type {Element | null | undefined} */
let filled;
for (const event of ["input", "click"])
  addEventListener(event, ({ target }) => target instanceof Element && (filled = target.closest("main form") ?? filled));

/** @param {HTMLElement} state */
function mayReload(state) {
  if (body.classList.contains("left") || "posted" in body.dataset) return false;
  // The tab keeps a receipt through a reload, and neither a choice nor an answer is of use once the vote has no result.
  const own = document.querySelector("[data-election]")?.getAttribute("data-election") ?? "";
  const hasEnded = state.dataset.ended !== atLoad.ended && state.dataset.ended?.includes(own);
  if (hasEnded) return !("keep" in body.dataset) || Boolean(document.querySelector("#receipt:not([hidden])"));
  return !("keep" in body.dataset) && !filled?.isConnected && Date.now() - news > 1000 * Number(body.dataset.session);
}

/** @param {HTMLElement} state @param {string} html */
function tell(state, html) {
  const told = /** @type {HTMLElement} */ (new DOMParser().parseFromString(html, "text/html").querySelector("#vote-state"));
  if (told.dataset.state === state.dataset.state) return;
  noteZones(told);
  state.replaceChildren(...told.childNodes);
  for (const { name, value } of told.attributes) state.setAttribute(name, value);
}

/** @param {HTMLElement} units @param {number} seconds */
function drawCountdown(units, seconds) {
  const minutes = Math.ceil(seconds / 60);
  for (const [i, part] of [Math.floor(minutes / 1440), Math.floor(minutes / 60) % 24, minutes % 60].entries()) {
    const unit = /** @type {HTMLElement} */ (units.children[i]);
    if (unit.firstChild?.textContent === `${part}`) continue;
    const figure = Object.assign(document.createElement("strong"), { textContent: part });
    unit.replaceChildren(figure, ` ${unit.dataset[new Intl.PluralRules(document.documentElement.lang).select(part)]}`);
  }
  units.hidden = false;
}

/** @param {HTMLElement} state */
function follow(state) {
  let nextQuestion = 0;
  const tick = () => {
    const left = state.dataset.until ? Math.max(0, Number(state.dataset.until) - +now() / 1000) : Infinity;
    if (countdown && left < Infinity) drawCountdown(countdown, left);
    if (!left && Date.now() >= nextQuestion) {
      if (nextQuestion && !document.hidden) ask();
      nextQuestion = Date.now() + 5000 + 25_000 * Math.random(); // not everybody in the same second
    }
    if (state.dataset.state === atLoad.state || !mayReload(state)) return;
    clearInterval(timer);
    delete body.dataset.keep;
    location.reload();
  };
  const timer = setInterval(tick, 1000);
  tick();
  addEventListener("answer", (event) => {
    const { state: html } = /** @type {CustomEvent} */ (event).detail;
    if (html) tell(state, html);
  });
}

if (shown) follow(shown);
