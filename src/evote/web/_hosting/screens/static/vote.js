// SPDX-License-Identifier: GPL-3.0-or-later
// The ballot page: it passes what the voter does to the controller, and draws the view of the state machine.
// The choice is encrypted here, and leaves this device in no other form.

import { BackgroundClient } from "../client/index.js";
import { choiceIn, restoreFields, statesOf } from "./choice.js";
import { KeptOrder, shuffleNames } from "./choice-shuffle.js";
import { Controller } from "./controller.js";
import { Kept, KeptCredential, KeptReceipt } from "./kept.js";
import { auditCode, drawAuditCode, drawRecap } from "./recap.js";
import { draw, drawQr, erase, markTaken, offer, rehearse } from "./receipt.js";
import { onDeliberatePress } from "./slips.js";
import { now } from "./time.js";
import { drawCodeField, listenToCode } from "./voting-code.js";

const MILLISECONDS_FOR_A_TOUCH = 100;
/** The parts of the page, each with its step. */
const STEPS = { starting: "choice", letter: "choice", choice: "choice", recap: "recap", opened: "recap", sent: "recap", receipt: "", state: "" };
const find = (selector, within = document) => within.querySelector(selector);
const all = (selector) => document.querySelectorAll(selector);
const settings = JSON.parse(find("#settings").textContent);
const form = find("#choice"); // while ballots are taken
/** In the sealed order, so that a choice that is carried over falls on the same names, in whatever order they are shown. */
const fields = form && [...form.querySelectorAll("input, select")];
const order = new KeptOrder(storage("sessionStorage"), settings.place);
if (form) order.keep(shuffleNames(form, order.read()));
if (settings.voted) order.forget();
const choice = form && choiceIn(form);
/** The parts that tell the choice. They leave the page when the ballot does, so that nobody who comes by sees it. */
const revealing = [...all("#choice, #recap, #opened")];
const kiosk = document.body.classList.contains("kiosk");
const kept = new Kept(storage(kiosk ? "sessionStorage" : "localStorage"), settings.place, settings.key); // a kiosk keeps nothing for long
const draft = new Kept(storage("sessionStorage"), "evote:draft", settings.draftKey);
/** The choice from the page in the other language. It leaves the storage at once, even if this page cannot use it. */
const carriedOver = draft.any ? draft.read().catch(() => []) : [];
draft.forget();

/** Let the browser draw, and answer touches, before more work. A tab in the background draws nothing. */
const drawn = () => new Promise((go) => (requestAnimationFrame(() => setTimeout(go)), setTimeout(go, 100)));
let touched = -Infinity;
addEventListener("pointerdown", () => (touched = performance.now()), { capture: true, passive: true });
/** Likewise, and let a touch that has just begun be shown first: it is several events, between which work would slip in. */
async function calm() {
  await drawn();
  const left = MILLISECONDS_FOR_A_TOUCH - (performance.now() - touched);
  if (left > 0) await new Promise((go) => setTimeout(go, left));
}

const greyConfirm = form && onDeliberatePress(find(".confirm"), () => controller.confirm());

/** The stage that the page shows. */
let shown;
/** Whether to go on to the recap as soon as the page can: the voter has asked for it, or was there in another language. */
let resumeAtRecap = false;
/** The form is never shown before this: the browser would submit it, with the choice in the address. */
const listening = form && listenToChoice();
let drawing = Promise.allSettled([listening]);

const controller = new Controller({ ...settings, label: find("#opened")?.dataset.label }, {
  kept,
  keptReceipt: new KeptReceipt(storage("sessionStorage"), settings.place, settings.receiptKey),
  credential: new KeptCredential(storage("sessionStorage"), settings.credentialKey),
  progress: (done, of) => find("#progress")?.setAttribute("value", done / of),
  changed: () => (drawing = drawing.then(render).catch(console.error)),
  hold: (held) => document.body.toggleAttribute("data-keep", held),
  announce: () => dispatchEvent(new Event("news")),
  async connect() {
    const client = new BackgroundClient(settings.api, { voter: settings.voter, holder: settings.holder ?? undefined });
    await Promise.all([listening, rehearse(), client.verifyDevice()]);
    offer(() => controller.taken());
    if (find("#letter")) listenToCode((code) => controller.enterCode(code));
    return client;
  },
  pause: (milliseconds) => new Promise((go) => (setTimeout(go, milliseconds), addEventListener("online", go, { once: true }))),
  reportCopy: () => fetch(`${document.body.dataset.path}copied/`, { method: "POST", headers: { "X-CSRFToken": find("[name=csrfmiddlewaretoken]").value } }),
});

addEventListener("signedout", signedOut); // see page-life.js
addEventListener("pagehide", () => controller.left());
find("#evidence a").addEventListener("click", () => controller.taken());
for (const link of all("a[hreflang]")) link.addEventListener("click", changeLanguage);
controller.start();

/** Return a storage; none if the browser refuses it. */
function storage(name) {
  try {
    return window[name];
  } catch {
    return undefined;
  }
}

function signedOut() {
  controller.signedOut();
  if (controller.receipt) erase(); // at once: the next page may be slow to come
}

async function listenToChoice() {
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (!choice.check()) return;
    await drawn(); // the press is shown first
    review();
  });
  find(".back").addEventListener("click", back);
  history.replaceState("choice", "");
  addEventListener("popstate", ({ state }) => state === "choice" && back());
  // Not the second half of a double click on the button that was there before.
  for (const [button, action] of [["#audit", "audit"], ["#without-name", "hideName"], ["#after-audit", "again"]])
    find(button)?.addEventListener("click", ({ detail }) => detail < 2 && controller[action]());
  const [carried] = await carriedOver;
  if (!carried) return;
  restoreFields(fields, carried.subarray(1));
  form.dispatchEvent(new Event("input", { bubbles: true })); // see vote-state.js
  resumeAtRecap = Boolean(carried[0]);
}

function review() {
  if (controller.state.stage === "loading") {
    resumeAtRecap = true;
    find("#not-ready").hidden = false;
    find("#not-ready").scrollIntoView({ block: "nearest" });
    return;
  }
  if (controller.state.stage !== "choosing" || !choice.check()) return;
  find(".chosen").replaceChildren(...choice.recap());
  history.pushState("recap", ""); // so that a phone's «back» leads to the choice, and not out of the ballot
  controller.review(choice.value());
}

function back() {
  if (!controller.back()) return;
  history.replaceState("choice", "");
  drawing.then(() => (find("input:checked", form) ?? find("input", form)).focus());
}

/** Carry the choice over to the page in the other language. A receipt is shown there as after a reload. */
async function changeLanguage(event) {
  const { href } = event.currentTarget;
  const { part } = controller.view;
  if (!["choice", "recap", "opened", "receipt"].includes(part) || controller.state.signedOut) return;
  event.preventDefault();
  if (part === "receipt") {
    delete document.body.dataset.keep;
  } else {
    draft.forget();
    await draft.add(Uint8Array.of(part !== "choice", ...statesOf(fields)));
  }
  location.assign(href);
}

async function render() {
  const { state: { stage }, commitment, opening } = controller;
  const [commitmentCode, openingCode] = await Promise.all(settings.audit ? [commitment, opening].map(auditCode) : []);
  if (stage !== shown && stage === "reviewing") await calm();
  if (controller.state.stage !== stage) return; // the next drawing is already in line
  if (stage !== shown && controller.view.part === "receipt") await drawReceipt(stage === "recorded" ? now() : undefined);
  const { state, view } = controller;
  if (state.stage !== stage || controller.commitment !== commitment || controller.opening !== opening) return; // likewise
  if (["sent", "receipt", "state"].includes(view.part)) for (const one of revealing) one.remove();
  else if (!form.isConnected) find("#sent").before(...revealing.map((one) => Object.assign(one, { hidden: true }))); // CHK-4
  drawAuditCode("#commitment-code", commitmentCode);
  drawAuditCode("#opening-code", openingCode);
  find("#named")?.toggleAttribute("hidden", !controller.isOpeningNamed);
  drawCodeField(stage, sentences(view.codeFault));
  drawNotice(view);
  drawRefused(state.signedOut && state.evidence ? [] : controller.refused);
  drawPanel(view.panel);
  drawActivity(view.activity);
  find("#signed-out").hidden = !view.saysSignedOut;
  if (stage === shown && !find(`#${view.part}`).hidden) return;
  shown = stage;
  if (view.offersFile) find("#evidence a").href = URL.createObjectURL(new Blob([controller.ballot.bytes], { type: "application/json" }));
  find("#evidence").hidden = !view.offersFile;
  if (view.part === "recap") drawRecap(stage, controller.place);
  show(view.part);
  if (stage === "reviewing") greyConfirm();
  if (view.part === "receipt") receiptShown();
  if (stage === "choosing" && resumeAtRecap) {
    resumeAtRecap = false;
    find("#not-ready").hidden = true;
    review();
  }
}

function receiptShown() {
  order.forget();
  if (controller.state.taken) markTaken();
}

const text = (name) => find(`[data-for="${name}"]`, find("#texts").content).cloneNode(true);
const sentences = (names) => names.flatMap((name) => [text(name), " "]);

/** Name the ballots that were refused as copies, until the page is left. The check page reads this form in a saved receipt. */
function drawRefused(codes) {
  find("#refused").hidden = !codes.length;
  find("#refused code").textContent = codes.map((code) => `(BAL-4) ${code}`).join(", ");
}

function drawNotice({ tone, notice, check }) {
  const alert = find("#alert");
  const said = `${notice} ${check}`;
  if (alert.dataset.said === said) return; // or a screen reader would read it again
  alert.dataset.said = said;
  alert.replaceChildren(...sentences(notice), check ? `(${check})` : "");
  alert.className = `notice ${tone}`;
  alert.hidden = !notice.length;
  if (notice.length) scrollTo(0, 0);
  if (notice.includes("BOX-16")) drawSuspensionReason().catch(() => {}); // the notice is true without it
}

/** The suspension is newer than this page, so its reason is taken from a fresh copy. */
async function drawSuspensionReason() {
  const page = new DOMParser().parseFromString(await (await fetch(location.pathname)).text(), "text/html");
  find("#alert").append(find("#suspension-reason", page)?.textContent ?? "");
}

function drawActivity(activity) {
  find(".working")?.toggleAttribute("hidden", !activity.length);
  find(".working label")?.replaceChildren(...sentences(activity));
}

function drawPanel(panel) {
  if (panel) find("nav [aria-current]")?.parentElement.querySelector(".state").replaceWith(text(panel));
}

/** @param {Date} [time] Of the vote, if it is now. */
async function drawReceipt(time) {
  await calm();
  const [heading, line] = controller.view.headline.map(text);
  find(".voted-now h1").replaceChildren(heading);
  find(".voted-now p").replaceChildren(line);
  drawQr(controller.receipt).catch(console.error);
  try {
    draw(controller.receipt, time);
  } catch (error) {
    console.error(error); // code and reference are written by then
  }
  await calm();
}

/** Show one part of the page, and which step it is. */
function show(part) {
  if (!find(`#${part}`).hidden) return;
  const afterLetter = find("#letter")?.hidden === false;
  for (const one of Object.keys(STEPS)) find(`#${one}`)?.toggleAttribute("hidden", one !== part);
  find("#heading").hidden = part === "receipt";
  find(".steps")?.toggleAttribute("hidden", part === "state");
  const step = STEPS[part];
  find("#grace")?.toggleAttribute("hidden", !step);
  for (const one of all("[data-step]")) one.removeAttribute("aria-current");
  find(`[data-step="${step}"]`)?.setAttribute("aria-current", "step");
  find("[data-step=choice]")?.classList.toggle("done", step !== "choice");
  if (part !== "choice" || afterLetter) scrollTo(0, 0);
  find(part === "state" || afterLetter ? "#heading h1" : `#${part} [tabindex]`)?.focus({ preventScroll: true });
}
