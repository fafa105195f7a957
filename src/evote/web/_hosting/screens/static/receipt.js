// SPDX-License-Identifier: GPL-3.0-or-later
// The acknowledgement: what the voter takes along.

import { qrText } from "../client/index.js";
import { qrPicture } from "./qr-picture.js";
import { now, written } from "./time.js";

const UNAUTHORIZED = 401;
const find = (selector) => document.querySelector(`#receipt ${selector}`);

/** As long as any: a browser that can draw this one can draw the voter's. */
const SAMPLE = { code: "0000-0000-0000", reference: "A".repeat(159), sections: ["–"], weight: 2 };

/**
 * Write an acknowledgement into the page, code and reference first.
 *
 * @param {{ code: string, reference: string, sections: string[], weight: number }} given
 * @param {Date} [time] Of the vote, if it is now.
 */
export function draw({ code, reference, sections, weight }, time) {
  find(".code").textContent = code;
  find(".reference").replaceChildren(...withHyphensKept(reference));
  find(".counted dd").textContent = sections.join(", ");
  find(".counted").hidden = !sections.length;
  find(".weighs dd").textContent = weight;
  find(".weighs").hidden = !(weight > 1);
  find(".when time").textContent = time ? written(time) : "";
  find(".when").hidden = !time;
  const facts = [...document.querySelectorAll("#receipt dl > :not([hidden], .own)")]; // neither the voter nor the minute
  const parts = [
    [document.querySelector(".organiser"), find(".voted-now p"), ...document.querySelectorAll(".test, .server-key")],
    [find(".code-label"), find(".code")],
    ...facts.map((one) => [...one.children]),
    [find(".where-to-check"), find(".left-out")],
    ...[...document.querySelectorAll("#refused:not([hidden])")].map((one) => [one]),
  ];
  const lines = parts.flatMap((part) => [...part.filter(Boolean).map((one) => one.textContent.trim()), ""]);
  URL.revokeObjectURL(find(".save").href);
  find(".save").href = URL.createObjectURL(new Blob(["\ufeff", lines.join("\n")], { type: "text/plain;charset=utf-8" }));
}

/** Draw the QR code of a reference. */
export async function drawQr({ reference }) {
  find(".qr").replaceChildren(); // never that of the rehearsal
  const text = qrText(reference, location.origin + document.body.dataset.path);
  find(".qr").replaceChildren(await qrPicture(text));
}

/** Have the browser find the font of codes, which it does once. */
function loadFont(kind) {
  const sample = Object.assign(document.createElement("p"), { className: `unseen ${kind}`, textContent: SAMPLE.code });
  document.body.appendChild(sample).getBoundingClientRect();
  sample.remove();
}

/** Let no line end in a hyphen: PDF readers take it for hyphenation, and drop it from what is copied. */
function withHyphensKept(reference) {
  const unbroken = (textContent) => Object.assign(document.createElement("span"), { textContent });
  return reference.split(/(-+.)/).map((part) => (part.startsWith("-") ? unbroken(part) : part));
}

/** Draw one that nobody sees, before anybody votes: what this browser lacks shows now, and not after the vote. */
export async function rehearse() {
  const fonts = ["code", "reference"].map((kind) => () => loadFont(kind));
  for (const part of [() => drawQr(SAMPLE), ...fonts, () => draw(SAMPLE, now())]) {
    await new Promise((go) => setTimeout(go, 20)); // each is slow the first time: a touch is answered in between
    await part();
  }
}

/** Take the acknowledgement off the page, with the file behind its button. */
export function erase() {
  URL.revokeObjectURL(find(".save")?.href);
  const section = document.querySelector("#receipt");
  section.hidden = true;
  section.replaceChildren();
}

/** The tab's name brings the reference along: addresses stay in histories. */
const openCheck = () => open(`${document.body.dataset.path}proof/`, find(".reference").textContent);

/** Let the way onward be the main action again. */
export function markTaken() {
  for (const one of document.querySelectorAll("#receipt .onward")) one.classList.remove("second");
}

/**
 * Let the voter take the acknowledgement along.
 *
 * @param {() => void} done Called once they have, or have said that they will not.
 */
export function offer(done) {
  const onward = [...document.querySelectorAll("#receipt .onward, #sign-out")];
  const labels = onward.map((one) => one.textContent);
  for (const one of document.querySelectorAll("#receipt .onward")) one.classList.add("second"); // one main action at a time
  const taken = () => {
    find(".unsaved")?.toggleAttribute("hidden", true);
    for (const [i, one] of onward.entries()) {
      one.textContent = labels[i];
      one.classList.remove("second");
    }
    done();
  };
  // Asked in the page, because phones do not ask before a page is left, and other browsers do not say why.
  for (const one of onward)
    one.addEventListener("click", (event) => {
      if (!("keep" in document.body.dataset) || document.querySelector("#receipt").hidden) return;
      if (!find(".unsaved").hidden && event.detail < 2) return done();
      event.preventDefault();
      one.closest("[popover]")?.togglePopover?.(false); // a phone's menu would cover the warning
      find(".unsaved").hidden = false;
      find(".unsaved").scrollIntoView({ block: "nearest" });
      one.textContent = one.dataset.unsaved;
      one.classList.add("second");
    });
  find(".save").addEventListener("click", () => {
    find(".saved").hidden = false;
    taken();
  });
  for (const one of document.querySelectorAll(".print")) one.addEventListener("click", () => print());
  addEventListener("beforeprint", () => find(".evidence")?.toggleAttribute("open", true)); // the reference must be on the paper
  // Browsers do not tell whether anything was printed, so the voter is asked.
  addEventListener("afterprint", () => find(".unsaved")?.replaceChildren(find(".unsaved").dataset.printed));
  find(".open").addEventListener("click", openCheck);
  for (const [button, place] of [[".copy", ".reference"], [".copy-code", ".code"]])
    find(button).addEventListener("click", async ({ target }) => {
      const copied = await copy(find(place));
      target.textContent = copied ? target.dataset.done : target.dataset.failed;
      if (copied && place === ".reference") taken(); // the code alone proves nothing
    });
  find(".attendance form")?.addEventListener("submit", sendAttendance);
}

/** Copy a text; or mark it, for the voter to copy. @param {HTMLElement} place */
async function copy(place) {
  try {
    await navigator.clipboard.writeText(place.textContent);
    return true;
  } catch {
    getSelection().selectAllChildren(place);
    return document.execCommand("copy");
  }
}

/** Ask for the proof of voting without leaving the receipt; say what the server says of it. */
async function sendAttendance(event) {
  event.preventDefault();
  const form = event.target;
  const [button, status] = [form.querySelector("button"), form.querySelector("[role=status]")];
  const text = (name) => form.querySelector("template").content.querySelector(name).cloneNode(true);
  if (button.ariaDisabled) return;
  button.ariaDisabled = "true";
  status.replaceChildren(text(".sending"));
  try {
    // A redirect leads to the sign-in, which may be on an origin that this page must not ask.
    const answer = await fetch(form.action, { method: "POST", body: new URLSearchParams(new FormData(form)), redirect: "manual" });
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    status.replaceChildren(answer.type === "opaqueredirect" || answer.status === UNAUTHORIZED ? text(".ended") : (page.querySelector("#mailing") ?? text(".unknown")));
  } catch {
    status.replaceChildren(text(".unknown"));
  }
  button.ariaDisabled = null;
}
