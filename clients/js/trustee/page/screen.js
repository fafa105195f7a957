// SPDX-License-Identifier: Apache-2.0
// The screen that is shown, its live status, and its forms.

import { buttons, byId, element, fill, p, update, working } from "./dom.js";
import { t } from "./words.js";

/** @typedef {import("./dom.js").Content} Content */
/** @typedef {import("./words.js").Phrase} Phrase */

/** The user can put this right, and press again. Nothing that was typed is lost. */
export class Mistake extends Error {
  /** @param {Phrase} phrase Empty if the form itself shows what happened. @param {HTMLElement} [input] @param {Node} [quotation] Of the server. */
  constructor(phrase, input, quotation) {
    super("Mistake");
    this.phrase = phrase;
    this.input = input;
    this.quotation = quotation;
  }
}

const KEY_STEPS = {
  join: t("Join"),
  number: t("Number"),
  code: t("Your code"),
  custody: t("Test"),
  seal: t("Seal"),
  open: t("Opening"),
};
const COUNT_STEPS = {
  fingerprints: t("Fingerprints"),
  decrypt: t("Count"),
  minutes: t("Minutes"),
};

const main = () => /** @type {HTMLElement} */ (document.querySelector("main"));
/** @type {HTMLElement} */
let status;
/** @type {HTMLProgressElement} */
let bar;
let fields = 0;

/** The name of the screen that is shown, or "". */
export const shown = () => main().dataset.screen?.split(" ")[0] ?? "";

/**
 * Show a new screen. `data-screen` holds its name and a serial number, so it changes even if the same kind is shown again.
 *
 * @param {string} name
 * @param {Phrase} title
 * @param {Content[]} content
 */
export function show(name, title, ...content) {
  const heading = element("h1", { tabindex: "-1" });
  status = element("div", { id: "status", class: "flow", role: "status", tabindex: "-1" });
  bar = element("progress", { "aria-labelledby": "status", hidden: "" });
  fill(byId("screen"), stepsAround(name === "checking" ? "decrypt" : name), heading, ...content, status, bar);
  retitle(title);
  main().dataset.screen = `${name} ${Number(main().dataset.screen?.split(" ")[1] ?? 0) + 1}`;
  scrollTo(0, 0);
  heading.focus({ preventScroll: true });
}

/** Show a notice below this and every later screen, in place of any earlier one. @param {HTMLElement} notice */
export function pin(notice) {
  document.getElementById("pinned")?.remove();
  notice.id = "pinned";
  byId("screen").after(notice);
}

/** Set the title of the screen that is shown. @param {Phrase} title */
export function retitle(title) {
  fill(/** @type {Element} */ (byId("screen").querySelector("h1")), title);
  fill(/** @type {Element} */ (document.querySelector("title")), title, " – evote");
}

/** @param {string} name */
function stepsAround(name) {
  const steps = [KEY_STEPS, COUNT_STEPS].find((some) => name in some);
  if (!steps) return undefined;
  const current = Object.keys(steps).indexOf(name);
  /** @param {number} place @returns {Record<string, string>} */
  const marks = (place) => (place === current ? { "aria-current": "step" } : place < current ? { class: "done" } : {});
  return element("ol", { class: "steps" }, Object.values(steps).map((label, place) => element("li", marks(place), label)));
}

/** Add to the screen, above its status. @param {Content[]} content */
export function add(...content) {
  const part = element("div", { class: "flow" }, ...content);
  status.before(part);
  return part;
}

/** Add the outcome of a press, and move the focus there, since the button is gone. @param {Content[]} content */
export function conclude(...content) {
  const part = add(...content);
  part.tabIndex = -1;
  part.focus();
  return part;
}

/** Replace the status, which screen readers announce. @param {Content[]} content */
export function report(...content) {
  update(status, ...content);
  bar.hidden = true;
}

/** Say what is being computed or awaited. @param {Phrase} what @param {number} [fraction] If it is known. */
export function busy(what, fraction) {
  update(status, working(what));
  bar.hidden = fraction === undefined;
  bar.value = fraction ?? 0;
}

/**
 * @param {Phrase} label
 * @param {Phrase | undefined} hint
 * @param {Record<string, string>} attributes With `rows`, the field has several lines.
 */
export function field(label, hint, attributes) {
  const id = `field-${++fields}`;
  const own = { id, autocomplete: "off", ...(hint && { "aria-describedby": `${id}-hint` }), ...attributes };
  const input = /** @type {HTMLInputElement} */ (element(attributes.rows ? "textarea" : "input", own));
  const told = hint && element("p", { class: "hint", id: `${id}-hint` }, hint);
  return { input, node: element("div", { class: "field" }, element("label", { for: id }, label), told, input) };
}

/** Attributes of a field for something that must reach no spelling service. */
export const VERBATIM = { type: "text", spellcheck: "false", autocapitalize: "none", autocorrect: "off" };

/** @param {import("./dom.js").Content} label @param {string} name */
export function tick(label, name) {
  const input = element("input", { type: "checkbox", name });
  return { input, node: element("label", { class: "tick" }, input, element("span", {}, label)) };
}

/** @param {{ input: HTMLInputElement }[]} ticks @param {Phrase} otherwise */
export function requireTicked(ticks, otherwise) {
  const missing = ticks.find(({ input }) => !input.checked);
  if (missing) throw new Mistake(otherwise, missing.input);
}

/** @param {Phrase} label @param {string} value Tells the form's handler which button was pressed. @param {boolean} [second] */
export const submit = (label, value, second = false) =>
  element("button", { type: "submit", value, class: second ? "button second" : "button" }, label);

/**
 * Add a form, and wait until its handler has succeeded. The form is then removed, with what was typed into it.
 *
 * @template T
 * @param {AbortSignal} signal Removes the form.
 * @param {Content} content
 * @param {HTMLElement[]} actions
 * @param {(pressed: string) => T | Promise<T>} handle A `Mistake` keeps the form; any other error ends it.
 * @returns {Promise<T>}
 */
export function ask(signal, content, actions, handle) {
  signal.throwIfAborted();
  const error = element("div", { class: "error", role: "alert" });
  const form = element("form", { class: content ? "paper flow" : "flow", novalidate: "" }, content, error, buttons(actions));
  status.before(form);
  const finished = new AbortController();
  /** @type {Promise<T>} */
  const answer = new Promise((resolve, reject) => {
    // A running handler finishes first: its own post may be what moved the election on.
    const withdraw = () => signal.aborted && form.ariaBusy !== "true" && reject(signal.reason);
    signal.addEventListener("abort", withdraw, { signal: finished.signal });
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      // Not `disabled`, which would drop the keyboard's focus.
      if (form.ariaBusy === "true") return;
      form.ariaBusy = "true";
      fill(error);
      for (const input of form.querySelectorAll("[aria-invalid]")) input.removeAttribute("aria-invalid");
      try {
        resolve(await handle(event.submitter?.getAttribute("value") ?? ""));
      } catch (failure) {
        if (!(failure instanceof Mistake)) return reject(failure);
        fill(error, failure.phrase && p(failure.phrase), failure.quotation);
        failure.input?.setAttribute("aria-invalid", "true");
        failure.input?.focus();
      } finally {
        form.ariaBusy = "false";
        withdraw();
      }
    });
  });
  return answer.finally(() => {
    finished.abort();
    const focused = form.contains(document.activeElement);
    for (const input of form.querySelectorAll("input")) input.value = "";
    form.remove();
    if (focused) status.focus({ preventScroll: true });
  });
}

/** Add below the status, for what is rarely needed. @param {Content[]} content */
export function footnote(...content) {
  const part = element("div", { class: "flow" }, ...content);
  byId("screen").append(part);
  return part;
}

/** Wait, for ever if no time is given. @param {AbortSignal} signal @param {number} [milliseconds] @returns {Promise<void>} */
export const pause = (signal, milliseconds) =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort, { once: true });
    if (milliseconds) setTimeout(() => (signal.removeEventListener("abort", abort), resolve()), milliseconds);
  });
