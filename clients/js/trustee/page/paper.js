// SPDX-License-Identifier: Apache-2.0
// What a paper vote asks of a trustee: to print its sheets, to compare its figures with them, and to sign a correction (PAP-2, PAP-3).

import { NotDue, Unchecked, prepareSigning, verifyAttendance, verifyElection } from "../verify/index.js";
import { LIST_LIMIT, decline, earlierSignatures, sign, testNotice } from "./acts.js";
import { digits } from "./describe_election.js";
import { CLOSING_DIGEST, describeCorrection, describePaperAct } from "./describe_paper.js";
import { details, digest, element, facts, lead, notice, paper, small, strong } from "./dom.js";
import { actionButton, explain, sending } from "./problems.js";
import { ask, busy, conclude, field, requireTicked, show, submit, tick } from "./screen.js";
import { describeNames, layOutSheets } from "./sheets.js";
import { reportWaiting, showStatus } from "./status.js";
import { unlock } from "./unlock.js";
import { moment, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */
/** @typedef {import("../verify/index.js").Context} Context */
/** @typedef {import("../verify/index.js").Duty<any>} Duty */

const PRINT = t("Print the attendance list and count sheets");
const AGAIN = t("Print the sheets again");

/** Offer the sheets until the figures are proposed. @param {Visit} visit @param {AbortSignal} signal */
export async function printSheets(visit, signal) {
  if (!visit.owes("print") && !visit.share) {
    showStatus(visit.state);
    await ask(signal, undefined, [submit(AGAIN, "to-sheets", true)], () => {});
  }
  const purpose = t("The online vote has ended, and the sheets for the paper vote can be printed.");
  const context = visit.context(await unlock(visit, signal, purpose), signal);
  show(
    "sheets",
    t("Print the sheets for the paper vote"),
    lead(t("The list shows who has voted online, so that nobody votes twice. One trustee prints it. Nothing is signed or decrypted.")),
    sheetsOffer(visit, signal, context),
  );
  for (; ; await visit.changed(signal)) reportWaiting(visit.state);
}

/** The same offer inside the screens of the count, folded unless it is due. @param {Visit} visit @param {AbortSignal} signal @param {Context} context */
export function sheetsDuringCount(visit, signal, context) {
  if (visit.state.stage !== "paper") return undefined;
  const offer = sheetsOffer(visit, signal, context);
  return visit.owes("print") ? offer : details(AGAIN, offer);
}

/** @param {Visit} visit @param {AbortSignal} signal @param {Context} context */
function sheetsOffer(visit, signal, context) {
  const roll = field(t("The committee's own roll (optional)"), t("A CSV file. Only it can check the names. It is read on this computer, and sent nowhere."), { type: "file", name: "own-roll", accept: ".csv" });
  const bar = element("progress", { "aria-labelledby": "print-sheets", hidden: "" });
  /** @param {import("../verify/index.js").Progress} progress */
  const onProgress = ({ done, total }) => Object.assign(bar, { hidden: false, value: done / Math.max(1, total) });
  const discard = () => document.getElementById("sheets")?.remove();
  const press = async () => {
    discard();
    try {
      const own = await chosenRoll(roll.input);
      const attendance = await verifyAttendance(() => visit.api.until(signal).attendance(), own, { ...context, onProgress });
      signal.throwIfAborted();
      document.body.append(layOutSheets(attendance));
      print();
      return describeSheets(attendance);
    } catch (error) {
      const { tone, text, detail } = explain(error);
      return notice(tone, strong(t("No sheets were made")), text, detail && small(detail));
    } finally {
      bar.hidden = true;
    }
  };
  const offer = paper(
    visit.state.sheets_fetched && notice("wait", t("Somebody has already fetched the list. Use one copy only: with two, a person could vote twice.")),
    roll.node,
    actionButton(PRINT, "print-sheets", press),
    bar,
  );
  signal.addEventListener("abort", () => (discard(), (offer.closest("details") ?? offer).remove()));
  return offer;
}

/** @param {HTMLInputElement} input */
async function chosenRoll(input) {
  const file = input.files?.[0];
  if (!file) return undefined;
  const bytes = file.size <= LIST_LIMIT && (await file.arrayBuffer().catch(() => undefined));
  if (!bytes) throw new Unchecked("roll-format");
  return new Uint8Array(bytes);
}

/** @param {Awaited<ReturnType<typeof verifyAttendance>>} attendance */
const describeSheets = (attendance) =>
  notice(
    "good",
    strong(t("The list matches the closing")),
    describeNames(attendance.rollCompared),
    facts([CLOSING_DIGEST, digest(attendance.digest)]),
    t("If no print window has opened, use your browser's Print command. Keep the sheets for the count, after {ends}.", { ends: moment(attendance.election.inForce.paper?.ends ?? 0) }),
  );

/** @typedef {{ act: import("../verify/kinds.js").PaperAct, duty?: Duty }} Figures With a duty, the trustee is asked to sign them. */

/**
 * Verify the figures that go with a closing: those in force, or else the proposed ones.
 *
 * @param {Visit} visit
 * @param {import("../keys/index.js").KeyShare} share
 * @param {Duty} closing
 * @returns {Promise<Figures | undefined>}
 */
export async function prepareFigures(visit, share, { subject, context }) {
  if (!subject.election.manifest.paper || visit.state.paper === "awaited") return undefined;
  /** @type {Duty | undefined} */
  const duty = await prepareSigning("paper-1", share, context, visit.answers).catch((error) => (error instanceof NotDue && error.code === "in-force" ? undefined : Promise.reject(error)));
  const act = duty?.subject.act ?? (await verifyElection(context)).paperActs.at(-1);
  // The two were read at different moments, and one tick vouches for both.
  if (!act || digits(act.closing) !== subject.closing.digest) throw new Unchecked("changed");
  return { act, duty: visit.owes("sign", "paper-1") ? duty : undefined };
}

/** The statement without which no paper count is signed. @param {Duty} duty */
export function sheetsStatement(duty) {
  const matches = tick(t("Both match the sheets"), "paper-sheets");
  return {
    content: [
      strong(t("Compare the fingerprint of the closing, and the figures, with the signed sheets.")),
      matches.node,
      small(t("If anything is wrong, do not sign, and tell the organiser.")),
    ],
    confirm() {
      requireTicked([matches], t("Compare with the sheets first, then tick the box."));
      return sending(() => duty.stateSheetsMatch());
    },
  };
}

/** @param {Visit} visit @param {AbortSignal} signal @param {string} name `paper-<n>`, from 2 on. */
export async function signCorrection(visit, signal, name) {
  const share = await unlock(visit, signal, t("A correction of the paper count awaits your signature."));
  busy(t("Checking what you are asked to sign…"));
  const duty = await prepareSigning(name, share, visit.context(share, signal), visit.answers);
  if (duty.subject.kind !== "paper") throw new TypeError("Another act was verified.");
  const { act, election, warnings } = duty.subject;
  const earlier = await earlierSignatures(duty);
  signal.throwIfAborted();
  show(
    "correction",
    t("Correct the paper count"),
    lead(t("With enough signatures, the results are worked out from these figures. The former ones stay in the published record and in the minutes.")),
    testNotice(election),
    describeCorrection(election, act),
    describePaperAct(election.manifest, act, warnings),
    earlier,
  );
  const statement = sheetsStatement(duty);
  const actions = [submit(t("Sign the correction"), "sign-correction"), submit(t("Do not sign"), "decline", true)];
  const signed = await ask(signal, statement.content, actions, async (pressed) => {
    if (pressed === "decline") return false;
    await statement.confirm();
    await sending(() => sign(visit, duty));
    return true;
  });
  if (signed) conclude(notice("good", t("You have signed the correction. It takes effect once enough trustees have signed.")));
  else decline(visit, name);
}
