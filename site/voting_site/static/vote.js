// SPDX-License-Identifier: GPL-3.0-or-later
// The three steps of a vote. The choice is encrypted here, and leaves this device in no other form.
// A ballot that was sent is kept until its acknowledgement is there: the page asks for it by itself, also after a reload.

import { BackgroundClient, Refused } from "/static/client/index.js";
import { choiceIn } from "/static/site/choice.js";
import { Kept } from "/static/site/kept.js";
import { draw, drawQr, offer, rehearse } from "/static/site/receipt.js";
import { now } from "/static/site/time.js";

const MILLISECONDS_BETWEEN_TRIALS = 10_000;
const MILLISECONDS_FOR_A_TOUCH = 100;
const find = (selector, within = document) => within.querySelector(selector);
const { api, election, contest, voter, voted, place, key } = JSON.parse(find("#settings").textContent);
const kept = new Kept(place, key);
const form = find("#choice"); // while ballots are taken
const kiosk = document.body.classList.contains("kiosk");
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
let client, opened;
/** The ballot that was sent. */
let ballot;

if (form || kept.any) start();

async function start() {
  try {
    client = new BackgroundClient(api, { voter });
    await rehearse();
    offer(taken);
    await client.verifyDevice();
  } catch {
    return tell({ kind: "Unsupported" });
  }
  opened = client.open(election); // meanwhile the voter reads the ballot
  if (kept.any) await recall().catch(tell);
  else opened.catch(tellUnsent);
  if (form && !ballot) choose();
}

/** Let the voter choose and confirm. */
function choose() {
  const choice = choiceIn(form);
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (!choice.check()) return;
    await drawn(); // the press is shown first
    if (form.hidden || !choice.check()) return;
    find(".chosen").replaceChildren(...choice.recap());
    history.pushState("recap", ""); // so that a phone's «back» leads to the choice, and not out of the ballot
    show("recap");
    introduce().catch(tell).finally(() => find(".preparing")?.toggleAttribute("hidden", true));
  });
  find(".back").addEventListener("click", back);
  history.replaceState("choice", "");
  addEventListener("popstate", ({ state }) => state === "choice" && back());
  // Not a double click on «Continue».
  find(".confirm").addEventListener("click", ({ detail }) => detail < 2 && confirmed(choice.value()));
  show("choice");
}

/** Go back to the choice, unless the vote is confirmed. */
function back() {
  if (!form.isConnected || !form.hidden || find(".back").disabled) return;
  history.replaceState("choice", "");
  show("choice");
  (find(":checked", form) ?? find("input", form)).focus();
}

/** Say in whose name the vote counts, and with which weight, before it can be confirmed. */
async function introduce() {
  find(".confirm").hidden = true;
  find(".preparing").hidden = false;
  const { voter: id, weight, rare } = await persistently(async () => {
    opened = opened.catch(() => client.open(election));
    await opened;
    return client.place(contest);
  });
  await calm();
  for (const one of document.querySelectorAll("#recap .as")) {
    one.hidden = one.classList.contains("heavy") !== weight > 1;
    find(".voter", one).textContent = id;
  }
  find("#recap .weight").textContent = weight;
  find("#recap .rare").hidden = !rare;
  find("#alert").hidden = true;
  find(".confirm").hidden = false;
}

async function confirmed(choice) {
  find("#alert").hidden = true;
  working(true);
  try {
    const progress = (done, of) => (find("#progress").value = done / of);
    ballot = await persistently(() => client.prepare(contest, choice, progress));
    await calm();
  } catch (error) {
    return tell(error); // nothing was sent
  } finally {
    working(false);
  }
  form.remove(); // nobody who comes by later sees the choice
  find("#recap").remove();
  show("sent");
  try {
    await receive(await send(choice), now());
  } catch (error) {
    if (error.kind === "AlreadyVoted") await account(error).catch(tell);
    else tell(error);
  }
}

/** Send the ballot; one that somebody copied on its way is encrypted afresh, and that is reported. */
async function send(choice) {
  const cast = async () => {
    await kept.add(ballot.bytes);
    document.body.dataset.keep = "";
    return client.cast(ballot);
  };
  try {
    return await persistently(cast);
  } catch (error) {
    if (error.check !== "BAL-4") throw error;
    const token = find("[name=csrfmiddlewaretoken]").value;
    await fetch("/copied/", { method: "POST", headers: { "X-CSRFToken": token } }).catch(() => {});
    ballot = await persistently(() => client.prepare(contest, choice));
    kept.forget();
    return persistently(cast);
  }
}

/** Do something until there is an answer, however long that takes. */
async function persistently(act) {
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (!error.passing) throw error;
      tell({ kind: "Unreachable", passing: true });
      await new Promise((go) => {
        setTimeout(go, MILLISECONDS_BETWEEN_TRIALS);
        addEventListener("online", go, { once: true });
      });
    }
  }
}

/** Ballots were sent from here before, and the voter has no acknowledgement: say what became of them, first of all. */
async function recall() {
  opened = persistently(() => client.open(election));
  await opened;
  if (!form) return account({ kind: voted ? "AlreadyVoted" : "Lost" });
  if ((await sent()).length) tell({ kind: "Earlier" });
}

/** Return the ballots that were sent from here. The service can name no other place for the next one. */
async function sent() {
  const found = (await kept.read()).map((bytes) => client.restore(bytes).catch(() => undefined)); // somebody may have changed them
  return (await Promise.all(found)).filter(Boolean);
}

/** Say what became of the ballots that were sent from here; if nothing is known of them, what else is so. */
async function account(otherwise) {
  for (ballot of await sent()) {
    const receipt = await persistently(() => client.receipt(ballot));
    if (receipt) return receive(receipt);
    const { presence } = await persistently(() => client.check(ballot)); // the vote may be closed
    if (presence === "found") return tell({ kind: "Counted" });
  }
  tell(otherwise);
  if (otherwise.kind === "AlreadyVoted") kept.forget();
}

/** Show the acknowledgement, before anything else is done. */
async function receive(receipt, time) {
  document.body.dataset.keep = "";
  await calm();
  drawQr(receipt).catch(console.error);
  try {
    draw({ ...ballot, ...receipt }, time);
  } catch (error) {
    console.error(error); // code and reference are written by then
  }
  await calm();
  find("#receipt .evidence").hidden = true; // below the first screen, and slow to lay out
  show("receipt");
  calm().then(() => (find("#receipt .evidence").hidden = false));
  announce();
  if (kiosk) taken();
  addEventListener("pagehide", () => kept.forget()); // who leaves was asked
  const state = find("nav [aria-current]")?.parentElement.querySelector(".state");
  if (!state) return;
  state.className = "state voted";
  state.textContent = find("#receipt").dataset.voted;
}

/** Give the voter time to read, however long they have waited. */
function announce() {
  dispatchEvent(new Event("news"));
}

/** The voter has what they need: the page may be left. */
function taken() {
  announce(); // a print may have been cancelled
  delete document.body.dataset.keep;
  kept.forget();
}

/** Say what went wrong before anything was sent. */
const tellUnsent = (error) => tell(error.passing ? { kind: "Unsent" } : error);

/** Say what is so, and what to do. */
function tell(error) {
  const refused = error instanceof Refused;
  const doubt = error.check?.startsWith("REF-") ? "Receipt" : "Unverified"; // the latter before sending or after
  const kind = refused ? (ballot ? doubt : "Refused") : (error.kind ?? "Device");
  const texts = [...find("#texts").content.children];
  const text = [error.check, kind, "Other"].map((name) => texts.find((one) => one.dataset.for === name)).find(Boolean);
  find("#alert").replaceChildren(...text.cloneNode(true).childNodes, refused ? ` (${error.check})` : "");
  find("#alert").className = `notice ${error.passing ? "wait" : "good" in text.dataset ? "good" : "bad"}`;
  if (find("#alert").hidden) scrollTo(0, 0);
  find("#alert").hidden = false;
  find("#starting").hidden = true;
  if (error.passing) return;
  announce();
  find("#sent").hidden = true;
  if (refused) find(".confirm")?.remove();
  if (!refused || !ballot) return delete document.body.dataset.keep;
  const file = new Blob([ballot.bytes], { type: "application/json" });
  find("#evidence a").href = URL.createObjectURL(file);
  find("#evidence a").addEventListener("click", taken);
  find("#evidence").hidden = false;
}

function working(on) {
  find(".working").hidden = !on;
  for (const button of document.querySelectorAll("#recap button")) button.disabled = on;
}

/** Show one part of the page, and which step it is. */
function show(part) {
  find("#starting").hidden = true;
  find("#state")?.remove();
  if (part === "receipt") find("#alert").hidden = find("#heading").hidden = true;
  for (const one of ["choice", "recap", "sent", "receipt"]) find(`#${one}`)?.toggleAttribute("hidden", one !== part);
  const step = part === "sent" ? "recap" : part;
  for (const one of document.querySelectorAll("[data-step]")) one.removeAttribute("aria-current");
  find(`[data-step=${step}]`)?.setAttribute("aria-current", "step");
  find("[data-step=choice]")?.classList.toggle("done", part !== "choice");
  if (part !== "choice") scrollTo(0, 0);
  find(`#${part} [tabindex]`)?.focus({ preventScroll: true });
}
