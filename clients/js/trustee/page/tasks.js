// SPDX-License-Identifier: Apache-2.0
// Chooses what the participant is asked to do, and stops it when the election has moved on.

import { readHex } from "../../src/bytes.js";
import { Refused } from "../../src/errors.js";
import { runDrill } from "../keys/index.js";
import { Wrong, recordReplacement, verifyElection, verifyKeyNotReplaced } from "../verify/index.js";
import { describeNewerKey } from "../verify/unrecorded-acts.js";
import { electionId, newerKeyNotice, signAct } from "./acts.js";
import { count } from "./count.js";
import { offerToDestroy } from "./destruction.js";
import { lead, notice } from "./dom.js";
import { meet } from "./meeting.js";
import { offerFinalMinutes, offerToEnd, signMinutes } from "./minutes.js";
import { printSheets, signCorrection } from "./paper.js";
import { present } from "./problems.js";
import { add, ask, busy, conclude, pause, show, shown, submit } from "./screen.js";
import { showStatus } from "./status.js";
import { exclusively, memory } from "./storage.js";
import { unlock } from "./unlock.js";
import { listed, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */

/**
 * @typedef {object} Task
 * @property {string} id The task is stopped when another id is due.
 * @property {(visit: Visit, signal: AbortSignal) => Promise<void>} run
 * @property {boolean} [optional] It is only an offer.
 * @property {boolean} [attended] Others wait for this page, so it must neither sleep nor be closed by accident (RMT-4).
 */

/** Milliseconds with nothing to do, after which the opened share is dropped. */
const UNATTENDED = 30 * 60_000;
/** Milliseconds after which a server that has not yet answered is mentioned. */
const FIRST_ANSWER = 3000;

/** @param {Visit} visit @returns {Task} */
function dueTask(visit) {
  const { stage, attempt, you } = visit.state;
  const act = visit.actToSign;
  if (you.role === "station") return { id: "station", run: refuseStation };
  if (stage === "key" && attempt && visit.state.meeting !== "laptop") return { id: `meeting ${attempt}`, run: meet, attended: true };
  if (visit.owes("drill")) return { id: `drill ${attempt}`, run: drill, attended: true };
  if (act === "minutes") return { id: `minutes ${visit.proposals.minutes}`, run: signMinutes };
  // The first paper count is signed with the closing.
  if (act && act !== "close" && act !== "paper-1") {
    const run = act.startsWith("paper-") ? signCorrection : signAct;
    return { id: `${act} ${visit.proposals[act]}`, run: (_, signal) => run(visit, signal, act) };
  }
  if (visit.owes("destroy") && !visit.owes("decrypt") && !act) return { id: `destroy ${visit.state.destruction_requested} ${visit.state.legal_hold}`, run: offerToDestroy, optional: true };
  // Between signing the closing and decrypting there is no duty, but the count goes on.
  const awaitsClosing = (stage === "closing" || stage === "paper") && you.role === "trustee" && !visit.state.destruction_requested && shown() !== "cancel";
  const awaitsFigures = visit.state.paper === "awaited";
  if (awaitsFigures && !act && (awaitsClosing || visit.owes("print")) && !visit.state.sealed?.checking) return { id: "sheets", run: awaitPaperCount, optional: true };
  if (act || awaitsClosing || visit.owes("decrypt")) return { id: `count ${visit.proposals.close} ${awaitsFigures || visit.proposals["paper-1"]}`, run: count, attended: true };
  if (visit.owes("check")) return { id: "check", run: checkShare };
  if (visit.owes("end")) return { id: "end", run: offerToEnd, optional: true };
  return { id: "wait", run: wait, optional: true };
}

/** Run a visit, until the server refuses the link or the signal ends it. @param {Visit} visit @param {AbortSignal} leave */
export async function attend(visit, leave) {
  const ended = new AbortController();
  const whole = AbortSignal.any([leave, ended.signal]);
  visit.addEventListener("change", () => visit.revoked && ended.abort());
  visit.watch(whole);
  lockDuringCheckingPeriod(whole);
  const slow = setTimeout(() => shown() || show("connecting", t("Connecting to the server")), FIRST_ANSWER);
  await visit.changed(whole).catch(() => {});
  clearTimeout(slow);
  while (!whole.aborted) {
    const task = dueTask(visit);
    const stop = new AbortController();
    const signal = AbortSignal.any([whole, stop.signal]);
    const stopIfOvertaken = () => {
      if (dueTask(visit).id === task.id) return;
      if (!task.optional && document.querySelector("form:not([aria-busy=true])")) {
        add(notice("plain", t("This step is no longer asked of you: the election has moved on.")));
      }
      stop.abort();
    };
    visit.addEventListener("change", stopIfOvertaken, { signal });
    await perform(task, visit, signal).then(() => settle(visit, signal)).catch(() => {});
    stop.abort();
  }
  visit.share = undefined;
  visit.pool.close();
}

/** Run a task until it succeeds. Rejects only on the signal. @param {Task} task @param {Visit} visit @param {AbortSignal} signal */
async function perform({ run, attended }, visit, signal) {
  for (let reread = false; ; ) {
    const running = new AbortController();
    const own = AbortSignal.any([signal, running.signal]);
    if (attended) keepAwake(visit, own);
    try {
      return await run(visit, own).finally(() => running.abort());
    } catch (error) {
      // A failure is often only the election moving on between two requests (ANS-1).
      await visit.refresh();
      signal.throwIfAborted();
      // One damaged answer is no verdict. The verifier has already read twice before it says `Wrong`.
      reread = !reread && error instanceof Refused && !(error instanceof Wrong);
      if (reread) continue;
      showStatus(visit.state);
      await present(error, signal);
    }
  }
}

/** After a task, wait for the server's next state. If the same task is still due then, it runs again. @param {Visit} visit @param {AbortSignal} signal */
async function settle(visit, signal) {
  await visit.refresh();
  signal.throwIfAborted();
  showStatus(visit.state);
  await visit.changed(signal);
}

/** @param {Visit} visit @param {AbortSignal} signal */
function keepAwake(visit, signal) {
  const losesWork = () => (visit.state.stage === "key" ? visit.joined === visit.state.attempt && !["attempt-ended", "place-taken"].includes(shown()) : visit.share && shown() !== "checking");
  addEventListener("beforeunload", (event) => losesWork() && event.preventDefault(), { signal });
  // The browser releases the lock whenever the page is hidden, and may refuse it.
  const request = async () => {
    const lock = await navigator.wakeLock?.request("screen").catch(() => undefined);
    if (signal.aborted) lock?.release();
    else signal.addEventListener("abort", () => lock?.release());
  };
  document.addEventListener("visibilitychange", () => document.hidden || request(), { signal });
  request();
}

/**
 * A checking period may last days. If its screen is left alone, load the page again, which drops the opened share.
 *
 * @param {AbortSignal} signal
 */
function lockDuringCheckingPeriod(signal) {
  let used = performance.now();
  for (const type of ["input", "click"]) addEventListener(type, () => (used = performance.now()), { signal });
  const timer = setInterval(() => {
    if (shown() !== "checking" || !document.querySelector("form, #awaits-paper")) used = performance.now();
    else if (performance.now() - used > UNATTENDED) location.reload();
  }, 1000);
  signal.addEventListener("abort", () => clearInterval(timer));
}

/** @param {Visit} visit @param {AbortSignal} signal */
function dropShareWhileIdle(visit, signal) {
  const forget = setInterval(() => (visit.share = undefined), UNATTENDED);
  signal.addEventListener("abort", () => clearInterval(forget));
}

/** @param {Visit} visit @param {AbortSignal} signal */
function awaitPaperCount(visit, signal) {
  dropShareWhileIdle(visit, signal);
  return printSheets(visit, signal);
}

/** @param {Visit} visit @param {AbortSignal} signal */
async function wait(visit, signal) {
  dropShareWhileIdle(visit, signal);
  const follow = async () => {
    for (; ; await visit.changed(signal)) {
      showStatus(visit.state);
      offerFinalMinutes(visit);
    }
  };
  await Promise.all([follow(), offerElectionId(visit, signal)]);
}

/**
 * A trustee who was not needed for the opening still has to compare the id, and to announce it. It is shown only once the seal
 * is verified under the trustee's own key: otherwise the server could have its own election announced.
 *
 * @param {Visit} visit
 * @param {AbortSignal} signal
 */
async function offerElectionId(visit, signal) {
  while (visit.state.stage !== "scheduled" && visit.state.stage !== "voting") await visit.changed(signal);
  if (visit.state.you.role !== "trustee" || document.getElementById("election-id")) return;
  if (!visit.share) await ask(signal, undefined, [submit(t("Show the election id"), "show-id", true)], () => {});
  const share = await unlock(visit, signal, t("With your code, this page checks that the election was sealed under your key."));
  const election = await verifyElection(visit.context(share, signal));
  const hasNewerKey = await verifyKeyNotReplaced(memory, share.keys.digest, true);
  add(hasNewerKey && newerKeyNotice(describeNewerKey(election, share.trustee.id)), electionId(election.id));
  showStatus(visit.state);
}

/** @param {Visit} _ @param {AbortSignal} signal */
function refuseStation(_, signal) {
  show("station", t("This link is for the ceremony's laptop"), lead(t("Paste it into the desk on that laptop. Each trustee has a link of their own for this page.")));
  return pause(signal);
}

/** @param {Visit} visit @param {AbortSignal} signal */
async function drill(visit, signal) {
  const share = await unlock(visit, signal, t("Every key share must be tested before the election is sealed."));
  await verifyKeyNotReplaced(memory, share.keys.digest, false);
  const testing = t("Testing your key share…");
  busy(testing);
  await runDrill(visit.api.until(signal), share, {
    pool: visit.pool,
    signal,
    onProgress: (done, total) => busy(testing, done / total),
    onWaiting: (names) => busy(t("Waiting for {names}…", { names: listed(names) })),
    beforeLastPost: () => exclusively(() => recordReplacement(memory, visit.api.address.href, share.keys, "tested")),
  });
}

/** KEY-10. @param {Visit} visit @param {AbortSignal} signal */
async function checkShare(visit, signal) {
  const share = await unlock(visit, signal, t("Please confirm that your code still opens your key share, so that a lost code is noticed in time."));
  const election = await verifyElection(visit.context(share, signal));
  await verifyKeyNotReplaced(memory, share.keys.digest, false);
  const { name, bytes } = await share.stateChecked(readHex(election.id), Math.floor(Date.now() / 1000));
  await visit.api.putInbox(name, bytes);
  conclude(notice("good", t("Your code opens your key share, and the committee can now see that it does.")));
}
